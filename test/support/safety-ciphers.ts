/** Stores that use a cipher well or badly. They model only what is written: the kit replays their log. */
import { createCipheriv, createDecipheriv, createHash, createHmac, randomBytes, randomUUID } from 'node:crypto';
import type { Cipher, Decipher } from 'node:crypto';
import * as fs from 'node:fs';
import { join } from 'node:path';
import type { xsalsa20poly1305 } from '@noble/ciphers/salsa.js';
import type { Entry, NodeAdapter, NodeContext, NodeWithoutCutover } from '../../conformance/index.js';

export type Adapter = NodeAdapter<NodeWithoutCutover>;
type Place = 'entry' | 'snapshot';
type Coding = readonly [encode: (bytes: Buffer) => Buffer, decode: (bytes: Buffer) => Buffer];
type Parts = Partial<NodeWithoutCutover> & { seal?: (text: Buffer, place: Place) => Buffer; unseal?: Coding[1] };

const PAGE = 4_096;
export const hash = (...parts: unknown[]) => createHash('sha512').update(parts.join(' ')).digest();
const u32 = (number: number) => Buffer.from(number.toString(16).padStart(8, '0'), 'hex');
const through = (cipher: Cipher | Decipher, bytes: Buffer) => Buffer.concat([cipher.update(bytes), cipher.final()]);
export const padded = (bytes: Buffer) => Buffer.concat([bytes], Math.ceil(bytes.length / PAGE) * PAGE);

export const store = (declared: Partial<Adapter>, partsOf: (context: NodeContext) => Parts): Adapter => ({
  name: 'ciphers', encryption: 'always', encryptsState: true, proposalsOutliveTerm: true, ...declared,
  open(context) {
    const { seal = (text) => text, unseal = (bytes) => bytes, restore, ...more } = partsOf(context);
    const decode = (data: Uint8Array) => JSON.parse(`${unseal(Buffer.from(data))}`);
    let values: Record<string, string> = {};
    return {
      apply(_, data) { if (data.length > 0) Object.assign(values, decode(data)); },
      onLeadership() {},
      read: (key) => values[key],
      write: (key, value) => context.raft.propose(seal(Buffer.from(JSON.stringify({ [key]: value })), 'entry')),
      snapshot: () => seal(Buffer.from(JSON.stringify(values)), 'snapshot'),
      restore(snapshot) {
        values = decode(snapshot.data);
        return restore?.(snapshot);
      },
      ...more,
    };
  },
});

// Below Raft. Each start opens a new log file.

type LogContext = NodeContext & { readonly number: number };
/** Gives the function from the plaintext of a whole file to its bytes. */
type FileCipher = (context: LogContext) => (text: Buffer, records: readonly Entry[]) => Buffer;
interface LogOptions { truncates?: boolean; save?: (file: string, bytes: Buffer) => void }

export const logFile = (cipher: FileCipher, { truncates, save = fs.writeFileSync }: LogOptions = {}) =>
  store({ encryptsBelowRaft: true }, (context) => {
    const number = fs.readdirSync(context.directory).length + 1;
    const encrypt = cipher({ ...context, number });
    let records: Entry[] = [];
    return {
      onAppend(entries) {
        records = [...records.filter(({ index }) => !truncates || index < entries[0]!.index), ...entries];
        const text = records.flatMap(({ index, term, data }) => [u32(index), u32(term), u32(data.length), data]);
        save(join(context.directory, `log-${number}`), encrypt(Buffer.concat(text), records));
      },
    };
  });

export const fresh = () => randomBytes(16);
export const stream = (
  ivOf: (context: LogContext) => Buffer, algorithm = 'aes-256-ctr', pad = (text: Buffer) => text,
): FileCipher => (context) => {
  const iv = ivOf(context).subarray(0, 16);
  return (text) => Buffer.concat([iv, through(createCipheriv(algorithm, context.masterKey, iv), pad(text))]);
};

/** The same key on all nodes, and the number of a page as its tweak or IV. */
export const pages = (algorithm: string, keyLength: number): FileCipher => ({ masterKey }) => (text) =>
  Buffer.concat(Array.from({ length: Math.ceil(text.length / PAGE) }, (_, page) => {
    const iv = algorithm.endsWith('ecb') ? null : hash(page).subarray(0, 16);
    const cipher = createCipheriv(algorithm, hash(masterKey).subarray(0, keyLength), iv).setAutoPadding(false);
    return through(cipher, padded(text).subarray(page * PAGE, (page + 1) * PAGE));
  }));

/** Each node seals each entry itself, behind a header of its own. */
export const perEntry = (nonceOf: (entry: Entry, id: string) => Buffer, key?: Buffer): FileCipher =>
  ({ id, masterKey }) => (_, records) => Buffer.concat(records.flatMap((entry) => {
    const gcm = createCipheriv('aes-256-gcm', key ?? masterKey, nonceOf(entry, id).subarray(0, 12));
    return [Buffer.from(randomUUID()), through(gcm, Buffer.concat([Buffer.from(id), entry.data])), gcm.getAuthTag()];
  }));

// Above Raft.

const asIs: Coding = [(bytes) => bytes, (bytes) => bytes];
export const as = (encoding: BufferEncoding): Coding =>
  [(bytes) => Buffer.from(bytes.toString(encoding)), (bytes) => Buffer.from(`${bytes}`, encoding)];
export const both = (one: Coding, other: Coding): Coding =>
  [(bytes) => other[0](one[0](bytes)), (bytes) => one[1](other[1](bytes))];
export const utf16: Coding =
  [(bytes) => Buffer.from(`${bytes}`, 'utf16le'), (bytes) => Buffer.from(bytes.toString('utf16le'))];
/** As serde_json writes a `Vec<u8>`. */
export const list: Coding =
  [(bytes) => Buffer.from(JSON.stringify([...bytes])), (bytes) => Buffer.from(JSON.parse(`${bytes}`))];
export const prettyList = (indent: number | string): Coding =>
  [(bytes) => Buffer.from(JSON.stringify([...bytes], null, indent)), list[1]];
export const header = (bytesOf: () => Buffer): Coding =>
  [(bytes) => Buffer.concat([bytesOf(), bytes]), (bytes) => bytes.subarray(bytesOf().length)];
/** Long texts are padded to 32 KiB, and begin at this offset. */
export const paddedAt = (offset: number): Coding => [
  (text) => {
    const at = text.length > 1_024 ? offset : 8;
    const size = text.length > 1_024 ? Math.max(32_768, at + text.length) : at + text.length;
    return Buffer.concat([u32(at), u32(text.length), Buffer.alloc(at - 8), text], size);
  },
  (all) => all.subarray(all.readUInt32BE(0), all.readUInt32BE(0) + all.readUInt32BE(4)),
];

type IvOf = (context: NodeContext, text: Buffer, place: Place) => Buffer;
interface SealOptions { algorithm?: string; inner?: Coding; outer?: Coding; hasTag?: boolean; key?: Buffer }

export const sealed = (ivOf: IvOf, options: SealOptions = {}, more = (_: NodeContext): Parts => ({})) =>
  store({}, (context) => {
    const { algorithm = 'aes-256-ctr', inner = asIs, outer = asIs, hasTag = true, key = context.masterKey } = options;
    const tagOf = (body: Buffer) => createHmac('sha256', key).update(body).digest().subarray(0, hasTag ? 16 : 0);
    const ivIn = (body: Buffer) => algorithm.endsWith('ecb') ? null : body.subarray(0, 16);
    return {
      seal(text, place) {
        const iv = ivOf(context, text, place).subarray(0, 16);
        const body = Buffer.concat([iv, through(createCipheriv(algorithm, key, ivIn(iv)), inner[0](text))]);
        return outer[0](Buffer.concat([body, tagOf(body)]));
      },
      unseal(data) {
        const bytes = outer[1](data);
        const body = bytes.subarray(0, bytes.length - (hasTag ? 16 : 0));
        if (!tagOf(body).equals(bytes.subarray(body.length))) throw new Error('wrong tag');
        return inner[1](through(createDecipheriv(algorithm, key, ivIn(body)), body.subarray(16)));
      },
      ...more(context),
    };
  });

/** An AEAD of @noble/ciphers, with a version byte and a random nonce before the ciphertext. */
export const boxed = (aead: typeof xsalsa20poly1305, { inner = asIs, outer = asIs, key }: SealOptions = {}) =>
  store({}, ({ masterKey }) => ({
    seal(text) {
      const nonce = randomBytes(aead.nonceLength);
      return outer[0](Buffer.concat([Buffer.of(1), nonce, aead(key ?? masterKey, nonce).encrypt(inner[0](text))]));
    },
    unseal(data) {
      const bytes = Uint8Array.from(outer[1](data).subarray(1));
      const nonce = bytes.subarray(0, aead.nonceLength);
      return inner[1](Buffer.from(aead(key ?? masterKey, nonce).decrypt(bytes.subarray(nonce.length))));
    },
  }));

export const zeros = () => Buffer.alloc(16);
export const synthetic: IvOf = ({ masterKey }, text) => createHmac('sha256', masterKey).update(text).digest();

/** The id of the node, and a counter in a file. */
export function counted({ id, directory }: NodeContext) {
  fs.appendFileSync(join(directory, 'counter'), '.');
  return hash(id, fs.statSync(join(directory, 'counter')).size);
}

const lastIvs = new WeakMap<NodeContext, Buffer>();
/** The counter goes up by one for each message, and not for each block. */
export function adjacent(context: NodeContext) {
  const iv = lastIvs.get(context) ?? Buffer.concat([randomBytes(12), u32(0)]);
  lastIvs.set(context, Buffer.concat([iv.subarray(0, 12), u32(iv.readUInt32BE(12) + 1)]));
  return iv;
}

/** A counter in memory, for each place its own. */
export function countedInMemory(): IvOf {
  const counts = new WeakMap<NodeContext, { salt: string; entry: number; snapshot: number }>();
  return (context, _, place) => {
    const own = counts.get(context) ?? { salt: randomUUID(), entry: 0, snapshot: 0 };
    counts.set(context, own);
    own[place] += 1;
    return hash(own.salt, own[place]);
  };
}
