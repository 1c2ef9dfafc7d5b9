/**
 * The reference with another layout of its log entries: other bytes around a payload, and another envelope. Keys, sidecar and registry are as they were.
 * The translator of the kit stands between it and the suite.
 */
import { referenceAdapter } from '../../conformance/adapters/reference/adapter.js';
import type { AdapterHandlers, OperationHandlers } from '../../conformance/adapters/serve.js';
import { Translator, type Content, type OwnFormat } from '../../conformance/adapters/templates/typescript/cutcheck/entries.js';
import type { LogEntryMessage } from '../../conformance/protocol/operations.js';
import { open, seal } from '../../src/base/cipher.js';
import { Refusal, unlessRefused } from '../../src/base/errors.js';
import { specFormats, type Formats } from '../../src/base/formats.js';
import { keyId, proposalId, type KeyId } from '../../src/base/ids.js';
import { KeyStore } from '../../src/base/key-store.js';
import type { Aead } from '../../src/ports/aead.js';
import { designOf, type Design } from '../../src/node/design.js';

const AAD = Buffer.from('a log entry of another store');
const NONCE = 12;
const END = 0xee;
/** By these two bytes the reference tells an envelope from plaintext. The bytes after them do not matter for that (no-early-index.ts). */
const HEAD = Uint8Array.of(1, 0);
const no = (): Refusal => new Refusal('authentication-failed', { clause: 'base/raft-unwrap', field: 'envelope', expected: 'one of this store', got: 'another' });

/** P, payload, id; of an envelope: head, ciphertext, nonce, key id, end. All integers are little-endian. */
export const ownLayout: Formats = {
  ...specFormats,
  encodeProposal: ({ id, payload }) => {
    const tail = Buffer.alloc(8);
    tail.writeBigUInt64LE(id);
    return Buffer.concat([Buffer.from('P'), payload, tail]);
  },
  decodeProposal: (data) => {
    const bytes = Buffer.from(data);
    if (bytes.length < 9 || bytes[0] !== 0x50) throw no();
    return { id: proposalId(bytes.readBigUInt64LE(bytes.length - 8)), payload: bytes.subarray(1, -8) };
  },
  raftWrap: (keys, id, nonce, payload) => {
    const tail = Buffer.alloc(5, END);
    tail.writeUInt32LE(id);
    return Buffer.concat([HEAD, seal(keys, id, nonce, AAD, payload, new Uint8Array()), nonce, tail]);
  },
  raftUnwrap: (keys, envelope) => {
    const { id, nonce, body } = takenApart(envelope);
    return open(keys, id, nonce, AAD, body);
  },
};

function takenApart(envelope: Uint8Array): { readonly id: KeyId; readonly nonce: Buffer; readonly body: Buffer } {
  const bytes = Buffer.from(envelope);
  if (bytes.length < HEAD.length + 16 + NONCE + 5 || bytes.at(-1) !== END) throw no();
  return { id: keyId(bytes.readUInt32LE(bytes.length - 5)), nonce: bytes.subarray(-5 - NONCE, -5), body: bytes.subarray(HEAD.length, -5 - NONCE) };
}

/** The layout for the translator, made of the same functions. */
export function formatOf(aead: Aead): OwnFormat {
  const storeWith = (id: KeyId, key: Uint8Array): KeyStore => {
    const keys = new KeyStore(aead);
    keys.set(id, key);
    return keys;
  };
  const opened = (payload: Uint8Array, keysOf: (id: number) => readonly Uint8Array[]): Pick<Content, 'payload' | 'sealed'> => {
    const parts = unlessRefused(() => takenApart(payload));
    for (const key of parts === null ? [] : keysOf(parts.id)) {
      const plain = parts && unlessRefused(() => ownLayout.raftUnwrap(storeWith(parts.id, key), payload));
      if (plain) return { payload: plain, sealed: { keyId: parts.id, key, nonce: parts.nonce } };
    }
    return { payload, sealed: null };
  };
  return {
    write: (_index, { id, payload, sealed }) => ownLayout.encodeProposal({
      id: proposalId(id), payload: sealed === null ? payload : ownLayout.raftWrap(storeWith(keyId(sealed.keyId), sealed.key), keyId(sealed.keyId), sealed.nonce, payload),
    }),
    read: (_index, data, keysOf) => {
      const { id, payload } = ownLayout.decodeProposal(data);
      return { id, ...opened(payload, keysOf) };
    },
  };
}

/** The adapter of the reference with that layout. */
export function ownLayoutAdapter(aead: Aead, replaced: Partial<Design> = {}): AdapterHandlers {
  const design = designOf(undefined, { formats: ownLayout, ...replaced });
  const adapter = referenceAdapter(aead, design, { name: 'reference with another entry layout', virtual: true });
  let translator: Translator | undefined;
  const translated = (entry: LogEntryMessage, way: 'toStore' | 'toSuite'): LogEntryMessage =>
    entry.type !== 'normal' || translator === undefined ? entry : { ...entry, data: Buffer.from(translator[way](BigInt(entry.index), Buffer.from(entry.data, 'hex'))).toString('hex') };
  const asked = <Name extends keyof OperationHandlers>(name: Name): NonNullable<OperationHandlers[Name]> => {
    const handler = adapter.operations?.[name];
    if (handler === undefined) throw new Error(`the reference does not answer "${name}"`);
    return handler;
  };
  return {
    ...adapter,
    hello: async (args) => {
      translator = new Translator(formatOf(aead), Buffer.from(args.kek, 'hex'), args.dataRoot);
      return { ...await adapter.hello(args), formats: {}, wire: 'own' };
    },
    operations: {
      ...adapter.operations,
      'append': ({ entries }, node) => asked('append')({ entries: entries.map((entry) => translated(entry, 'toStore')) }, node),
      'role': async (args, node) => withEntry(await asked('role')(args, node)),
      'cutover.step': async (args, node) => withEntry(await asked('cutover.step')(args, node)),
      'race': async (args, node) => withEntries(await asked('race')(args, node)),
      'preempt': async (args, node) => {
        const tail = args.tail?.map((entry) => translated(entry, 'toStore'));
        return withEntries(await asked('preempt')({ ...args, ...tail && { tail } }, node));
      },
      'admit': async (args, node) => {
        const admitted = await asked('admit')(args, node);
        return 'data' in admitted ? { ...admitted, data: translated({ index: admitted.index, term: admitted.term, type: 'normal', data: admitted.data }, 'toSuite').data } : admitted;
      },
    },
  };

  function withEntries<Answer extends { readonly entries: readonly LogEntryMessage[] }>(answer: Answer): Answer {
    return { ...answer, entries: answer.entries.map((entry) => translated(entry, 'toSuite')) };
  }

  function withEntry<Answer extends object>(answer: Answer): Answer {
    const { entry } = answer as { readonly entry?: LogEntryMessage };
    return entry === undefined ? answer : { ...answer, entry: translated(entry, 'toSuite') };
  }
}
