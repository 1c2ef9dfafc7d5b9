/**
 * Decodes key entries: the payloads that introduce keys and register writers. If your store has its own entries for
 * these, build them from a `KeyEntry`. spec/base/fsm-entries.md has the bytes, and spec/base/apply-entries.md the
 * effects.
 */

/** Registers a node to encrypt with a key, from the given epoch on. */
export interface Writer { readonly keyId: number; readonly node: bigint; readonly epoch: number }
/** A data key, wrapped under the key-encryption key (KEK) of the run. */
export interface WrappedKey { readonly id: number; readonly wrapped: Uint8Array }

export type KeyEntry =
  | { readonly is: 'registration'; readonly writer: Writer }
  /** Introduces the first two keys. */
  | { readonly is: 'bootstrap'; readonly storage: WrappedKey; readonly raft: WrappedKey; readonly writers: readonly Writer[] }
  /** `cutover` is the cutover of the log. Both cutovers name an existing key, so their `key.wrapped` is empty. */
  | { readonly is: 'rotation' | 'storage-cutover' | 'cutover'; readonly purpose: 'storage' | 'raft'; readonly key: WrappedKey; readonly writer: Writer };

const ROTATIONS = new Map([[0x01, 'rotation'], [0x04, 'storage-cutover'], [0x05, 'cutover']] as const);

/** Decodes a key entry. Returns null for any other payload, and for a truncated or overlong key entry. */
export function keyEntry(payload: Uint8Array): KeyEntry | null {
  const bytes = Buffer.from(payload);
  let at = 2;
  const integer = (size: number): number => bytes.readUIntBE((at += size) - size, size);
  const u64 = (): bigint => bytes.readBigUInt64BE((at += 8) - 8);
  const writer = (): Writer => ({ keyId: integer(4), node: u64(), epoch: integer(2) });
  const key = (id: number): WrappedKey => {
    const size = integer(4);
    if (at + size > bytes.length) throw new RangeError('cut short');
    return { id, wrapped: bytes.subarray(at, at += size) };
  };
  const read = (): KeyEntry | null => {
    if (bytes[0] === 0x03) return { is: 'registration', writer: writer() };
    if (bytes[0] === 0x04) {
      const [storage, raft] = [key(integer(4)), key(integer(4))];
      const count = integer(4);
      const writers: Writer[] = [];
      while (writers.length < count) writers.push(writer());
      return { is: 'bootstrap', storage, raft, writers };
    }
    const is = bytes[0] === 0x05 ? ROTATIONS.get(integer(1) as 1 | 4 | 5) : undefined;
    if (is === undefined) return null;
    const id = integer(4);
    const purpose = integer(1) === 1 ? 'storage' : 'raft';
    return { is, purpose, key: key(id), writer: writer() };
  };
  try {
    const entry = bytes[1] === 0x01 ? read() : null;
    return at === bytes.length ? entry : null;
  } catch (error) {
    // A RangeError means that the entry is truncated: Buffer throws one for a read past its end.
    if (error instanceof RangeError) return null;
    throw error;
  }
}

/** Returns the wrapped keys in a payload. */
export function keysIn(payload: Uint8Array): readonly WrappedKey[] {
  const entry = keyEntry(payload);
  return entry?.is === 'bootstrap' ? [entry.storage, entry.raft] : entry !== null && 'key' in entry ? [entry.key] : [];
}
