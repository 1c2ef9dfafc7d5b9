/**
 * The wire format of a snapshot with the clients' values. It can be encoded and decoded whole, or as a stream.
 *
 *     head     u64 index, u64 term, data
 *     range    from, to       (only if the snapshot has values)
 *     rows     key, value     (repeated to the end)
 *
 * Integers are big-endian, and every other field has a u32 length prefix.
 *
 * Invariant: values are sent exactly as they are stored, so encrypted values stay encrypted.
 *
 * Uses repair/snapshot-adoption (spec/repair/snapshot-adoption.md), which leaves this format to the store.
 */
import { join, u32be, u64be, view } from '../base/bytes.js';
import { refuse } from '../base/errors.js';
import type { RaftIndex } from '../base/ids.js';
import type { StoreRow } from '../ports/store.js';

const HEAD_LENGTH = 20; // index, term, length of the data
const LENGTH_BYTES = 4;

/** Reads fields in sequence. @throws Refusal `snapshot-body` if the bytes are truncated */
class ByteReader {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  get atEnd(): boolean {
    return this.#at === this.#bytes.length;
  }

  take(length: number): Uint8Array {
    const field = this.#bytes.subarray(this.#at, this.#at + length);
    if (field.length < length) {
      refuse('snapshot-body', {
        clause: 'repair/snapshot-adoption', field: 'values', expected: `${length} more bytes`, got: `${field.length}`,
      });
    }
    this.#at += length;
    return field;
  }

  rest(): Uint8Array {
    return this.take(this.#bytes.length - this.#at);
  }

  /** Reads a length-prefixed field. */
  field(): Uint8Array {
    return this.take(view(this.take(4)).getUint32(0));
  }
}

const lengthPrefixed = (field: Uint8Array): readonly Uint8Array[] => [u32be(field.length), field];

function encodeRows(rows: readonly StoreRow[]): Uint8Array {
  const size = rows.reduce((sum, [key, value]) => sum + key.length + value.length + 2 * LENGTH_BYTES, 0);
  const bytes = new Uint8Array(size);
  const lengths = view(bytes);
  let at = 0;
  for (const row of rows) {
    for (const field of row) {
      lengths.setUint32(at, field.length);
      bytes.set(field, at + LENGTH_BYTES);
      at += LENGTH_BYTES + field.length;
    }
  }
  return bytes;
}

/** A key range, which includes `from` and excludes `to`. */
export interface RowRange {
  readonly from: Uint8Array;
  readonly to: Uint8Array;
}

/** All rows of a key range, in memory. */
export interface ValueRows extends RowRange {
  readonly rows: readonly StoreRow[];
}

/** All rows of a key range, read lazily in pages. */
export interface ValuePages extends RowRange {
  readonly pages: AsyncIterableIterator<readonly StoreRow[]>;
}

/** @clause repair/snapshot-adoption */
export const encodeValues = ({ from, to, rows }: ValueRows): Uint8Array => encodeRows([[from, to], ...rows]);

/** @clause repair/snapshot-adoption @throws Refusal `snapshot-body` */
export function decodeValues(bytes: Uint8Array): ValueRows {
  const reader = new ByteReader(bytes);
  const [from, to] = [reader.field(), reader.field()];
  const rows: StoreRow[] = [];
  while (!reader.atEnd) rows.push([reader.field(), reader.field()]);
  return { from, to, rows };
}

/**
 * Decodes a stream of values, whose chunks may end inside a row. Yields the rows that each chunk completes. The first
 * row of the stream holds the bounds of the key range.
 *
 * @clause repair/snapshot-adoption
 * @throws Refusal `snapshot-body`
 */
export async function* decodeInParts(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<readonly StoreRow[]> {
  let rest = new Uint8Array();
  for await (const chunk of chunks) {
    const bytes = rest.length === 0 ? chunk : join([rest, chunk]);
    const lengths = view(bytes);
    const rows: StoreRow[] = [];
    /** The end of the field at this offset; infinite if its length prefix has not arrived yet. */
    const endOf = (begin: number): number =>
      begin + LENGTH_BYTES > bytes.length ? Infinity : begin + LENGTH_BYTES + lengths.getUint32(begin);
    let at = 0;
    for (;;) {
      const keyEnd = endOf(at);
      const end = endOf(keyEnd);
      if (end > bytes.length) break;
      rows.push([bytes.subarray(at + LENGTH_BYTES, keyEnd), bytes.subarray(keyEnd + LENGTH_BYTES, end)]);
      at = end;
    }
    rest = Uint8Array.from(bytes.subarray(at));
    if (rows.length > 0) yield rows;
  }
  if (rest.length > 0) {
    refuse('snapshot-body', {
      clause: 'repair/snapshot-adoption', field: 'values',
      expected: 'whole rows', got: `${rest.length} bytes of another`,
    });
  }
}

const encodeHead = ({ index, term, data }: Snapshot): Uint8Array =>
  join([u64be(index), u64be(term), ...lengthPrefixed(data)]);

/** Encodes a snapshot with its values into one buffer. @clause repair/snapshot-adoption */
export const encodeSnapshot = (snapshot: Snapshot): Uint8Array =>
  join([encodeHead(snapshot), ...snapshot.values === undefined ? [] : [encodeValues(snapshot.values)]]);

/** Yields the bytes of `encodeSnapshot` in chunks, one page of rows at a time. @clause repair/snapshot-adoption */
export async function* encodeInParts(snapshot: Snapshot, values: ValuePages | null): AsyncGenerator<Uint8Array> {
  yield encodeHead(snapshot);
  if (values === null) return;
  yield encodeRows([[values.from, values.to]]);
  for await (const rows of values.pages) yield encodeRows(rows);
}

function decodeHead(reader: ByteReader): Snapshot {
  const index = view(reader.take(8)).getBigUint64(0) as RaftIndex;
  const term = view(reader.take(8)).getBigUint64(0);
  return { index, term, data: reader.field() };
}

/** @clause repair/snapshot-adoption @throws Refusal `snapshot-body` */
export function decodeSnapshot(bytes: Uint8Array): Snapshot {
  const reader = new ByteReader(bytes);
  const snapshot = decodeHead(reader);
  return { ...snapshot, ...(!reader.atEnd && { values: decodeValues(reader.rest()) }) };
}

/**
 * Splits the start of a stream into the decoded head and the bytes after it. Null if the head is still incomplete.
 *
 * @clause repair/snapshot-adoption
 */
export function splitSnapshot(bytes: Uint8Array): { readonly snapshot: Snapshot; readonly values: Uint8Array } | null {
  if (bytes.length < HEAD_LENGTH || bytes.length < HEAD_LENGTH + view(bytes).getUint32(HEAD_LENGTH - 4)) return null;
  const reader = new ByteReader(bytes);
  return { snapshot: decodeHead(reader), values: reader.rest() };
}

/** A Raft snapshot: the index and term of its last entry, and in `data` the encoded state without clients' values. */
export interface Snapshot {
  readonly index: RaftIndex;
  readonly term: bigint;
  readonly data: Uint8Array;
  /** The clients' values. If neither this nor `inParts` is set, an install keeps the existing values. */
  readonly values?: ValueRows;
  /** True if the values were streamed, and are already in the staging area (values-aside.ts). */
  readonly inParts?: boolean;
}
