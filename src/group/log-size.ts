/**
 * The policy for log compaction: tracks the size of the Raft log, and chooses the index up to which to compact it.
 * Sizes are in bytes, or in entries if an entry limit is configured.
 *
 * Invariant: only applied entries are compacted. Entries that a follower still needs are kept, up to a bound, so that
 * it can catch up without a snapshot.
 *
 * Uses base/compaction (spec/base/replica.md), which leaves the policy to the node.
 */
import { greater, type RaftIndex } from '../base/ids.js';
import type { LogEntry } from '../base/log-entry.js';
import type { CoreProgress } from '../ports/raft-core.js';

/** The default limit. It bounds the time of a restart, which reads the whole log. */
const MAX_BYTES = 64 << 20;
/** The fixed cost of reading one entry at a restart, expressed in bytes. */
const ENTRY_OVERHEAD = 1_000;
/** For a follower that is catching up, the log may grow to this multiple of its limit. */
const CATCH_UP_FACTOR = 8;

/**
 * The size of one member's log.
 *
 * @clause base/compaction
 */
export class LogSize {
  /** The index of the last compacted entry. */
  #base: RaftIndex;
  /** Prefix sums of the entries' sizes: element `i` ends at index `#base + i`. Only their differences matter. */
  #sums: number[] = [0];
  /** Null if the limit is `MAX_BYTES`. */
  readonly #maxEntries: number | null;

  constructor(base: RaftIndex, maxEntries: number | null) {
    this.#base = base;
    this.#maxEntries = maxEntries;
  }

  /** Counts appended entries. They replace all entries from their first index on. */
  add(entries: readonly LogEntry[]): void {
    for (const { index, data } of entries) {
      this.#sums.length = Math.min(this.#offsetOf(index), this.#sums.length);
      this.#sums.push((this.#sums.at(-1) ?? 0) + (this.#maxEntries === null ? data.length + ENTRY_OVERHEAD : 1));
    }
  }

  /** After a compaction or a snapshot install, the log has only the entries above `base`, up to `last`. */
  cut(base: RaftIndex, last: RaftIndex): void {
    const rest = this.#sums.slice(this.#offsetOf(base), this.#offsetOf(last) + 1);
    this.#sums = rest.length === 0 ? [0] : rest;
    this.#base = base;
  }

  /** The size of the entries above an index; infinite if some of them are compacted. */
  after(index: RaftIndex): number {
    return index < this.#base ? Infinity : this.#total - (this.#sums[this.#offsetOf(index)] ?? this.#total);
  }

  /** Has a follower at this index nearly caught up? It may lag by an eighth of the limit. */
  near(index: RaftIndex): boolean {
    return this.after(index) <= (this.#maxEntries ?? MAX_BYTES) / 8;
  }

  /**
   * The index up to which to compact now; null if there is nothing to compact. A log over its limit shrinks to half the
   * limit, unless a follower needs more.
   *
   * @param followers the match index of each member whose missing entries should be kept
   */
  due(applied: RaftIndex, followers: readonly Pick<CoreProgress, 'has'>[]): RaftIndex | null {
    const limit = this.#maxEntries ?? MAX_BYTES;
    if (this.after(this.#base) <= limit) return null;
    const wanted = followers.reduce((lowest, { has }) => has < lowest ? has : lowest, this.#indexKeeping(limit / 2));
    const cut = greater(wanted, this.#indexKeeping(limit * CATCH_UP_FACTOR));
    const to = cut < applied ? cut : applied;
    return to > this.#base ? to as RaftIndex : null;
  }

  /** The lowest index above which the log has at most this size. */
  #indexKeeping(size: number): bigint {
    return this.#base + BigInt(this.#sums.findIndex((sum) => this.#total - sum <= size));
  }

  get #total(): number {
    return this.#sums.at(-1) ?? 0;
  }

  #offsetOf(index: bigint): number {
    return Number(index - this.#base);
  }
}
