/**
 * Value rows: the rows in which a state machine keeps what clients have written, as bytes. Snapshots between the members of a group carry them as they are stored, so
 * that what is encrypted stays so.
 *
 * Implements what repair/snapshot-adoption (spec/repair/snapshot-adoption.md) leaves to a store that has values.
 */
import { join, u32be, u64be, view } from '../base/bytes.js';
import { refuse } from '../base/errors.js';
import type { RaftIndex } from '../base/ids.js';
import type { StoreRow } from '../ports/store.js';

const HEAD_LENGTH = 20; // index, term, length of the data
const LENGTH = 4;

/** Takes bytes apart from the front. @throws Refusal `snapshot-body` where they end too early */
class Parts {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  get over(): boolean {
    return this.#at === this.#bytes.length;
  }

  take(length: number): Uint8Array {
    const part = this.#bytes.subarray(this.#at, this.#at + length);
    if (part.length < length) refuse('snapshot-body', { clause: 'repair/snapshot-adoption', field: 'values', expected: `${length} more bytes`, got: `${part.length}` });
    this.#at += length;
    return part;
  }

  rest(): Uint8Array {
    return this.take(this.#bytes.length - this.#at);
  }

  part(): Uint8Array {
    return this.take(view(this.take(4)).getUint32(0));
  }
}

const lengthFirst = (part: Uint8Array): readonly Uint8Array[] => [u32be(part.length), part];

/** Key and value of each row, each after its length. */
function rowsBytes(rows: readonly StoreRow[]): Uint8Array {
  const bytes = new Uint8Array(rows.reduce((sum, [key, value]) => sum + key.length + value.length + 2 * LENGTH, 0));
  const lengths = view(bytes);
  let at = 0;
  for (const row of rows) {
    for (const part of row) {
      lengths.setUint32(at, part.length);
      bytes.set(part, at + LENGTH);
      at += LENGTH + part.length;
    }
  }
  return bytes;
}

/** The first key of some rows, and the one after the last. */
export interface RowRange {
  readonly from: Uint8Array;
  readonly to: Uint8Array;
}

/** All rows from one key up to another, which is not among them. */
export interface ValueRows extends RowRange {
  readonly rows: readonly StoreRow[];
}

/** The same in pages, which are read when they are asked for. */
export interface ValuePages extends RowRange {
  readonly pages: AsyncIterableIterator<readonly StoreRow[]>;
}

/** @clause repair/snapshot-adoption */
export const encodeValues = ({ from, to, rows }: ValueRows): Uint8Array => rowsBytes([[from, to], ...rows]);

/** @clause repair/snapshot-adoption @throws Refusal `snapshot-body` */
export function decodeValues(bytes: Uint8Array): ValueRows {
  const parts = new Parts(bytes);
  const [from, to] = [parts.part(), parts.part()];
  const rows: StoreRow[] = [];
  while (!parts.over) rows.push([parts.part(), parts.part()]);
  return { from, to, rows };
}

/**
 * The rows of values that come in parts, each page when it is there. The first row is none: it has both ends of the range.
 *
 * @clause repair/snapshot-adoption
 * @throws Refusal `snapshot-body`
 */
export async function* decodeInParts(parts: AsyncIterable<Uint8Array>): AsyncGenerator<readonly StoreRow[]> {
  let rest = new Uint8Array();
  for await (const part of parts) {
    const bytes = rest.length === 0 ? part : join([rest, part]);
    const lengths = view(bytes);
    const rows: StoreRow[] = [];
    /** Where the part ends that begins there; infinite: its length is not there yet. */
    const endOf = (begin: number): number => begin + LENGTH > bytes.length ? Infinity : begin + LENGTH + lengths.getUint32(begin);
    let at = 0;
    for (;;) {
      const middle = endOf(at);
      const end = endOf(middle);
      if (end > bytes.length) break;
      rows.push([bytes.subarray(at + LENGTH, middle), bytes.subarray(middle + LENGTH, end)]);
      at = end;
    }
    rest = Uint8Array.from(bytes.subarray(at));
    if (rows.length > 0) yield rows;
  }
  if (rest.length > 0) refuse('snapshot-body', { clause: 'repair/snapshot-adoption', field: 'values', expected: 'whole rows', got: `${rest.length} bytes of another` });
}

const headBytes = ({ index, term, data }: Snapshot): Uint8Array => join([u64be(index), u64be(term), ...lengthFirst(data)]);

/** A snapshot with its values, as one member sends it to another. @clause repair/snapshot-adoption */
export const encodeSnapshot = (snapshot: Snapshot): Uint8Array => join([headBytes(snapshot), ...snapshot.values === undefined ? [] : [encodeValues(snapshot.values)]]);

/** The same bytes in parts, each made when it is asked for. @clause repair/snapshot-adoption */
export async function* encodeInParts(snapshot: Snapshot, values: ValuePages | null): AsyncGenerator<Uint8Array> {
  yield headBytes(snapshot);
  if (values === null) return;
  yield rowsBytes([[values.from, values.to]]);
  for await (const rows of values.pages) yield rowsBytes(rows);
}

function headOf(parts: Parts): Snapshot {
  const [index, term] = [view(parts.take(8)).getBigUint64(0) as RaftIndex, view(parts.take(8)).getBigUint64(0)];
  return { index, term, data: parts.part() };
}

/** @clause repair/snapshot-adoption @throws Refusal `snapshot-body` */
export function decodeSnapshot(bytes: Uint8Array): Snapshot {
  const parts = new Parts(bytes);
  const snapshot = headOf(parts);
  return { ...snapshot, ...(!parts.over && { values: decodeValues(parts.rest()) }) };
}

/** The snapshot that stands in front of its values, and how many bytes those have; null: it is not whole yet. @clause repair/snapshot-adoption */
export function splitSnapshot(bytes: Uint8Array): { readonly snapshot: Snapshot; readonly values: Uint8Array } | null {
  if (bytes.length < HEAD_LENGTH || bytes.length < HEAD_LENGTH + view(bytes).getUint32(HEAD_LENGTH - 4)) return null;
  const parts = new Parts(bytes);
  return { snapshot: headOf(parts), values: parts.rest() };
}

/** A snapshot as the raft core hands it over: index and term of the last entry in it, and its bytes. */
export interface Snapshot {
  readonly index: RaftIndex;
  readonly term: bigint;
  readonly data: Uint8Array;
  /** The values of clients; left out: the snapshot says nothing of them, and those that are there stay. */
  readonly values?: ValueRows;
  /** They came in parts, which the store has put aside already (values-aside.ts). */
  readonly inParts?: boolean;
}
