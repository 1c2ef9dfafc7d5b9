/**
 * Replica log: the entries of a replica, in a store. It begins after the last snapshot that has replaced entries.
 *
 * Implements base/log-append (spec/base/replica.md), and the log's part of repair/snapshot-adoption.
 */
import { scanRows, type Store, type StoreChange, type StoreRow } from '../ports/store.js';
import { concat, equal, u64be, view } from './bytes.js';
import { Refusal, refuse, refusingSystem, refusingSystemLater } from './errors.js';
import type { RaftIndex } from './ids.js';
import type { LogEntry } from './log-entry.js';

const CLAUSE = 'base/log-append';
const KEY_TAG = 0x65; // e
const HEAD_LENGTH = 9; // term, type
const TYPES = ['normal', 'conf-change'] as const;
/** How many entries are read from the store at a time. */
const CHUNK = 256n;

const keyOf = (index: bigint): Uint8Array => concat(Uint8Array.of(KEY_TAG), u64be(index));
/** After the keys of all entries. */
const END = Uint8Array.of(KEY_TAG + 1);
/** The key of the base. */
const BASE = new TextEncoder().encode('base');
const BASE_LENGTH = 16; // index, term

/** Index and term of an entry. */
export interface LogPoint {
  readonly index: RaftIndex;
  readonly term: bigint;
}

/** Before the first entry that there ever is. */
const BEGINNING: LogPoint = { index: 0n as RaftIndex, term: 0n };

const valueOf = ({ term, type, data }: LogEntry): Uint8Array => concat(u64be(term), Uint8Array.of(TYPES.indexOf(type)), data);

const unreadable = (field: string, expected: string, got: string): never => refuse('log-unreadable', { clause: CLAUSE, field, expected, got });

function entryOf([key, value]: StoreRow): LogEntry {
  const type = TYPES[value[HEAD_LENGTH - 1] ?? TYPES.length];
  if (key.length !== 9 || type === undefined) return unreadable('row of the log', 'an entry under its index', 'something else');
  return { index: view(key).getBigUint64(1) as RaftIndex, term: view(value).getBigUint64(0), type, data: value.subarray(HEAD_LENGTH) };
}

function baseOf(store: Store): LogPoint {
  const found = refusingSystem(() => store.get(BASE), unread);
  if (found === null) return BEGINNING;
  if (found.length !== BASE_LENGTH) unreadable('base of the log', `${BASE_LENGTH} bytes`, `${found.length}`);
  return { index: view(found).getBigUint64(0) as RaftIndex, term: view(found).getBigUint64(8) };
}

/**
 * The log of one replica. A snapshot replaces the entries up to its base. If nothing was cut off, the base is at index 0.
 *
 * @clause base/log-append repair/snapshot-adoption
 */
export class ReplicaLog {
  readonly #store: Store;
  #base: LogPoint;
  #last: RaftIndex;

  private constructor(store: Store, base: LogPoint, last: RaftIndex) {
    this.#store = store;
    this.#base = base;
    this.#last = last;
  }

  /**
   * The log that a store holds.
   *
   * @throws Refusal `log-unreadable` when it has a hole, a row that is no entry, or cannot be read
   */
  static async open(store: Store): Promise<ReplicaLog> {
    const base = baseOf(store);
    if ((await readRows(store, keyOf(0n), keyOf(base.index + 1n))).length > 0) unreadable('log', `its beginning after ${base.index}`, 'entries before it');
    let last: bigint = base.index;
    for await (const rows of read(scanRows(store, keyOf(last + 1n), END))) {
      for (const row of rows) {
        const { index } = entryOf(row);
        if (index !== last + 1n) unreadable('log', `an entry at ${last + 1n}`, `one at ${index}`);
        last = index;
      }
    }
    return new ReplicaLog(store, base, last as RaftIndex);
  }

  /** Index and term of the last entry that a snapshot replaces; 0 and 0 if there is none. */
  get base(): LogPoint {
    return this.#base;
  }

  /** The index of the first entry. If there is none after the base, the index that the next entry will get; 0 if the log never had one. */
  get first(): RaftIndex {
    return (this.#last === 0n ? 0n : this.#base.index + 1n) as RaftIndex;
  }

  /** The index of the last entry, or that of the base if there is none after it. */
  get last(): RaftIndex {
    return this.#last;
  }

  /**
   * The term at an index; null before the base and after the end of the log.
   *
   * @throws Refusal `log-unreadable`
   */
  termAt(index: RaftIndex): bigint | null {
    if (index === this.#base.index) return this.#base.term;
    if (index < this.#base.index || index > this.#last) return null;
    const stored = refusingSystem(() => this.#store.get(keyOf(index)), unread);
    return stored === null || stored.length < HEAD_LENGTH ? unreadable('log', `an entry at ${index}`, 'none') : view(stored).getBigUint64(0);
  }

  /**
   * Appends entries. They are durable when this returns the index of the last entry.
   *
   * @main base/log-append
   * @param fixed the index up to which entries are committed or applied. Entries up to the base always are
   * @param beside rows of the raft core, which become durable in the same batch
   * @throws Refusal `log-gap`, `log-committed`: then nothing has changed; `store-failure`: then it is unknown what the store has written
   */
  async append(entries: readonly LogEntry[], fixed: RaftIndex, sync: boolean, beside: readonly StoreChange[] = []): Promise<RaftIndex> {
    // 1. The indices must have no gap, also not between the end of the log and the first entry.
    let before = (entries[0]?.index ?? 1n) - 1n;
    if (before < 0n || before > this.#last) {
      refuse('log-gap', { clause: CLAUSE, field: 'first index', expected: `1 to ${this.#last + 1n}`, got: `${before + 1n}` });
    }
    for (const { index } of entries) {
      if (index !== before + 1n) refuse('log-gap', { clause: CLAUSE, field: 'index', expected: `${before + 1n}`, got: `${index}` });
      before = index;
    }
    // 2. Committed and applied entries stay. The same bytes again are no conflict.
    let same = 0;
    for (const entry of entries) {
      if (entry.index > this.#base.index && (entry.index > fixed || entry.index > this.#last)) break;
      same += 1;
      // The log no longer has the entries up to its base, so it cannot compare them.
      if (entry.index <= this.#base.index) continue;
      const stored = refusingSystem(() => this.#store.get(keyOf(entry.index)), failed);
      if (stored === null || !equal(stored, valueOf(entry))) {
        refuse('log-committed', { clause: CLAUSE, field: `entry at ${entry.index}`, expected: 'the bytes that the log has there', got: 'others' });
      }
    }
    const taken = entries.slice(same);
    const last = taken.at(-1)?.index ?? this.#last;
    // 3. One batch writes the new entries, and removes all old ones after them.
    const changes: StoreChange[] = [...beside, ...taken.map((entry) => ({ key: keyOf(entry.index), value: valueOf(entry) }))];
    for (let index = last + 1n; index <= this.#last; index += 1n) changes.push({ key: keyOf(index), value: null });
    if (changes.length > 0) await refusingSystemLater(() => this.#store.batch(changes, { sync }), failed);
    this.#last = last;
    return last;
  }

  /** The entry at an index between the base and the end of the log. @throws Refusal `log-unreadable` */
  entryAt(index: RaftIndex): LogEntry {
    const stored = refusingSystem(() => this.#store.get(keyOf(index)), unread);
    return stored === null ? unreadable('log', `an entry at ${index}`, 'none') : entryOf([keyOf(index), stored]);
  }

  /** A row of the raft core, which is stored with the entries; null if there is none. @throws Refusal `log-unreadable` */
  beside(key: Uint8Array): Uint8Array | null {
    return refusingSystem(() => this.#store.get(key), unread);
  }

  /**
   * What stays of the log after a snapshot at this point. If the entry at the index has the same term, the later entries stay, because two
   * logs that agree at one entry agree on all earlier ones. Otherwise no entry stays.
   *
   * @throws Refusal `log-unreadable`
   */
  behind(point: LogPoint): { readonly last: RaftIndex; readonly keepsTail: boolean } {
    const keepsTail = this.termAt(point.index) === point.term;
    return { last: keepsTail ? this.#last : point.index, keepsTail };
  }

  /**
   * Removes the log up to a snapshot, durably. If the log already begins after the snapshot, nothing changes.
   *
   * @throws Refusal `log-unreadable`; `store-failure`: then it is unknown what the store has written
   */
  async cut(point: LogPoint, sync: boolean): Promise<void> {
    if (point.index <= this.#base.index) return;
    const { last, keepsTail } = this.behind(point);
    const changes: StoreChange[] = [{ key: BASE, value: concat(u64be(point.index), u64be(point.term)) }];
    const removedTo = keepsTail ? point.index : this.#last;
    for (let index = this.#base.index + 1n; index <= removedTo; index += 1n) changes.push({ key: keyOf(index), value: null });
    await refusingSystemLater(() => this.#store.batch(changes, { sync }), failed);
    this.#base = point;
    this.#last = last;
  }

  /** Entries that were cut off are in no file any more. @throws Refusal `store-failure` */
  async compactFiles(): Promise<void> {
    await refusingSystemLater(async () => this.#store.compact?.(), failed);
  }

  /**
   * The entries from one index up to another, both included, so many at a time.
   *
   * @throws Refusal `log-unreadable`, also where an entry is missing
   */
  async* entries(from: RaftIndex, to: RaftIndex, atATime: bigint = CHUNK): AsyncGenerator<readonly LogEntry[]> {
    let next: bigint = from;
    for await (const rows of read(pagesOf(this.#store, from, to, atATime))) {
      const entries = rows.map(entryOf);
      const before = entries.findIndex(({ index }, at) => index !== next + BigInt(at));
      const whole = before === -1 ? entries : entries.slice(0, before);
      next += BigInt(whole.length);
      if (whole.length > 0) yield whole;
      if (before !== -1) break;
    }
    if (next <= to) unreadable('log', `an entry at ${next}`, 'none');
  }
}

const failed = (got: string): Refusal => new Refusal('store-failure', { clause: CLAUSE, field: 'store of the log', expected: 'one that works', got });

const unread = (got: string): Refusal => new Refusal('log-unreadable', { clause: CLAUSE, field: 'log', expected: 'a store that can be read', got });

/** The rows from one index up to another: as much at a time as the store gives, or so many. */
async function* pagesOf(store: Store, from: bigint, to: bigint, atATime: bigint): AsyncGenerator<readonly StoreRow[]> {
  if (store.scan !== undefined) return yield* store.scan(keyOf(from), keyOf(to + 1n));
  for (let first = from; first <= to; first += atATime) yield await store.rows(keyOf(first), keyOf(first + atATime <= to ? first + atATime : to + 1n));
}

/** @throws Refusal `log-unreadable` for what the store throws */
async function* read(pages: AsyncIterable<readonly StoreRow[]>): AsyncGenerator<readonly StoreRow[]> {
  try {
    yield* pages;
  } catch (error) {
    refusingSystem(() => { throw error; }, unread);
  }
}

/** @throws Refusal `log-unreadable` for what the store throws */
const readRows = (store: Store, from: Uint8Array, to: Uint8Array): Promise<readonly StoreRow[]> => refusingSystemLater(() => store.rows(from, to), unread);
