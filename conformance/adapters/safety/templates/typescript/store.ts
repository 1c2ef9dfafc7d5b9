/** An example store. The first byte of an entry says whether the rest is encrypted. */
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import type { NodeAdapter } from 'cutcheck';

type Command = { readonly key: string; readonly value: string } | 'cutover';
interface State { encrypted: boolean; values: Record<string, string> }

/** A tag, then JSON as it is, or nonce, ciphertext and authentication tag. */
function encode(key: Uint8Array | null, content: Command | State): Uint8Array {
  const json = Buffer.from(JSON.stringify(content));
  if (key === null) return Buffer.concat([Buffer.of(0), json]);
  const nonce = randomBytes(12);
  const cipher = createCipheriv('aes-256-gcm', key, nonce);
  return Buffer.concat([Buffer.of(1), nonce, cipher.update(json), cipher.final(), cipher.getAuthTag()]);
}

/** @throws if the bytes do not authenticate. That halts the replica. */
function decode(key: Uint8Array, bytes: Uint8Array): unknown {
  if (bytes[0] === 0) return JSON.parse(Buffer.from(bytes.subarray(1)).toString());
  const cipher = createDecipheriv('aes-256-gcm', key, bytes.subarray(1, 13)).setAuthTag(bytes.subarray(-16));
  return JSON.parse(Buffer.concat([cipher.update(bytes.subarray(13, -16)), cipher.final()]).toString());
}

export const adapter: NodeAdapter = {
  name: 'my-store',
  proposalsOutliveTerm: true,
  encryptsState: true,
  open({ masterKey, raft }) {
    let state: State = { encrypted: false, values: {} };
    let term = 0;
    const keyInUse = (): Uint8Array | null => state.encrypted ? masterKey : null;
    return {
      apply(_index, data) {
        const command = decode(masterKey, data) as Command;
        if (command === 'cutover') state.encrypted = true;
        else state.values[command.key] = command.value;
      },
      onLeadership(_leads, newTerm) {
        term = newTerm;
      },
      async write(key, value) {
        const termAtStart = term;
        // The read barrier: a new leader may have a cutover in its log that it has not applied yet.
        // Remove the next line to see a failure.
        await raft.barrier();
        // This function runs atomically with the append. The read barrier holds for one term only: if the node has
        // been deposed and elected again since, another leader may have committed the cutover.
        await raft.propose(() => {
          if (term !== termAtStart) throw new Error('the term has changed');
          return encode(keyInUse(), { key, value });
        });
      },
      read: (key) => state.values[key],
      enableEncryption: () => raft.propose(encode(null, 'cutover')),
      snapshot: () => encode(keyInUse(), state),
      restore({ data }) {
        state = decode(masterKey, data) as State;
      },
    };
  },
};
