/** Stores that test the oracle: correct ones that it might accuse, and faulty ones that it might miss. */
import { createCipheriv, randomBytes } from 'node:crypto';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import type { NodeAdapter } from '../../conformance/index.js';
import { open, seal } from './safety-designs.js';

type Crypt = (key: Uint8Array, bytes: Buffer) => Buffer;
const ctr = (key: Uint8Array, iv: Buffer, bytes: Buffer) => createCipheriv('aes-256-ctr', key, iv).update(bytes);
const CIPHERS: Record<string, [Crypt, Crypt]> = {
  'fixed nonce': [(key, bytes) => seal(key, bytes, Buffer.alloc(12)), open],
  'base64 for encryption': [
    (_, bytes) => Buffer.from(bytes.toString('base64')), (_, bytes) => Buffer.from(`${bytes}`, 'base64'),
  ],
  'deflate for encryption': [(_, bytes) => deflateRawSync(bytes), (_, bytes) => inflateRawSync(bytes)],
  'key beside the ciphertext': [
    (_, bytes) => ((key) => Buffer.concat([key, seal(key, bytes)]))(randomBytes(32)),
    (_, bytes) => open(bytes.subarray(0, 32), bytes.subarray(32)),
  ],
  'CTR without a MAC': [
    (key, bytes) => ((iv) => Buffer.concat([iv, ctr(key, iv, bytes)]))(randomBytes(16)),
    (key, bytes) => ctr(key, bytes.subarray(0, 16), bytes.subarray(16)),
  ],
};

/** A store that tags its entries, with one trait. */
export const withTrait = (trait: string): NodeAdapter => ({
  name: trait, proposalsOutliveTerm: true, encryptsState: trait !== 'encrypts only its log',
  async open({ directory, masterKey, raft }) {
    const is = (name: string) => trait === name;
    const [stateFile, temporary] = [join(directory, 'state'), join(directory, 'tmp')];
    let count = 0;
    const counting: Crypt = (key, bytes) => seal(key, bytes, Buffer.alloc(12, count += 1));
    const [encrypt, decrypt] = CIPHERS[trait] ?? [is('nonce counter that restarts') ? counting : seal, open];
    const packs = trait.startsWith('compresses');
    const trailer = Buffer.alloc(is('unauthenticated trailer') ? 4 : 0);
    const encode = (on: boolean, value: unknown) => {
      const plain = packs ? deflateRawSync(JSON.stringify(value)) : Buffer.from(JSON.stringify(value));
      return Buffer.concat([Buffer.of(Number(on)), on ? encrypt(masterKey, plain) : plain, trailer]);
    };
    const decode = (bytes: Uint8Array) => {
      const body = Buffer.from(bytes.subarray(1, bytes.length - trailer.length));
      const plain = bytes[0] ? decrypt(masterKey, body) : body;
      return JSON.parse(`${packs ? inflateRawSync(plain) : plain}`);
    };
    const busy = new Set<Promise<unknown>>();
    const io = <T>(work: Promise<T>) => (busy.add(work), work.finally(() => busy.delete(work)));

    const keepsState = is('real file I/O') || is('encrypts only its log') || is('plaintext state, claimed encrypted');
    const persists = keepsState || is('applies entries twice');
    const hidesState = !is('encrypts only its log') && !is('plaintext state, claimed encrypted');
    let state = persists && existsSync(stateFile) ? decode(readFileSync(stateFile))
      : { on: false, applied: 0, values: {} };
    const save = () => persists ? writeFile(stateFile, encode(state.on && hidesState, state)) : undefined;
    let checkpoint: { index: number; data: Uint8Array } | null = null;
    let [registered, offers] = [false, 0];
    return {
      applied: keepsState ? state.applied : 0,
      read: (key) => state.values[key],
      onLeadership() { registered = false; },
      async write(key, value) {
        if (is('refuses the first write of a term') && !registered) {
          raft.propose(encode(false, {})).then(() => { registered = true; }, () => {});
          throw new Error('try again');
        }
        if (is('never takes a write after the cutover') && state.on) throw new Error('the gate is closed');
        if (!trait.endsWith('does not wait')) await raft.barrier();
        const data = encode(state.on, { key, value });
        if (is('real file I/O')) await io(writeFile(temporary, data).then(() => readFile(temporary)));
        if (is('own entry before a write')) raft.append(encode(false, {})).catch(() => {});
        await raft.propose(data);
      },
      async enableEncryption() {
        if (is('three entries to enable')) for (const phase of [1, 2]) await raft.propose(encode(false, { phase }));
        await raft.propose(encode(false, { on: true }));
      },
      async apply(index, data) {
        if (is('plaintext temporary file')) rmSync(temporary, { force: true });
        const entry = decode(data);
        state.on ||= entry.on === true;
        if (entry.key) state.values[entry.key] = entry.value;
        state.applied = index;
        if (is('snapshot of an earlier index') && index % 2 === 0) {
          checkpoint = { index, data: encode(state.on, state) };
        }
        await save();
      },
      snapshot() {
        if (is('plaintext temporary file')) writeFileSync(temporary, encode(false, state));
        return is('snapshot of an earlier index') ? checkpoint : encode(state.on && hidesState, state);
      },
      async restore({ index, data }) {
        const fromLeader = () => raft.callLeader(Buffer.alloc(0)).then(() => true, () => false);
        if (is('defers a snapshot') && await fromLeader() && (offers += 1) % 2 === 1) return 'later';
        if (is('refuses every snapshot') && await fromLeader()) return 'later';
        [state, checkpoint] = [{ ...decode(data), applied: index }, null];
        return await save();
      },
      onCall: (request) => request,
      async idle() { while (busy.size > 0) await Promise.allSettled(busy); },
    };
  },
});
