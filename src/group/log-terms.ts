/**
 * Detects a follower whose committed log differs from its leader's. It records the first index of each term, including
 * compacted ones, and compares each message of the leader with them.
 *
 * The Raft core does not check this. It acknowledges an append below its commit index without comparing terms. The
 * leader would then count this member towards a quorum for entries that it never got. The core also accepts a ReadIndex
 * reply without checking the term at that index.
 *
 * Invariant: a committed entry has the same term here as on the leader. A member that finds a mismatch must halt.
 *
 * Uses base/log-append (spec/base/replica.md) and base/leader-role (spec/base/leader.md).
 */
import { join, u64be, view } from '../base/bytes.js';
import { Refusal } from '../base/errors.js';
import type { Replica } from '../node/replica.js';
import type { LeaderMessage, LogPoint } from '../ports/raft-core-message.js';
import type { StoreChange } from '../ports/store.js';

/** The row holds u64s: the last index that it covers, then the index and term of each term's first entry. */
const TERMS = new TextEncoder().encode('terms');
const U64 = 8;

/** @clause base/leader-role */
export class LogTerms {
  /** The first known entry of each term, in log order. The terms of earlier entries are unknown. */
  #termStarts: readonly LogPoint[];

  /** @param inLog the first entry of each term in the log */
  constructor(replica: Pick<Replica, 'base' | 'baseTerm' | 'beside'>, inLog: readonly LogPoint[]) {
    const { base: index, baseTerm: term } = replica;
    this.#termStarts = readStoredTerms(replica) ?? [{ index, term }];
    this.appended(inLog);
  }

  /** Records appended entries. They replace all entries from their first index on. */
  appended(entries: readonly LogPoint[]): void {
    const [next] = entries;
    if (next === undefined) return;
    const starts = this.#termStarts.filter(({ index }) => index < next.index);
    for (const { index, term } of entries) if (starts.at(-1)?.term !== term) starts.push({ index, term });
    this.#termStarts = starts;
  }

  /** Records a snapshot install. A snapshot gives only the term of its last entry, so earlier terms become unknown. */
  installed({ index, term }: LogPoint): void {
    this.#termStarts = [{ index, term }];
  }

  /**
   * Compares the terms in a leader's message with this log. An entry whose term is unknown here passes.
   *
   * @param commit this member's commit index. Entries above it may differ, since the leader can overwrite them
   * @returns the reason to halt, or null if there is no mismatch
   */
  differing({ after, entries }: LeaderMessage, commit: bigint, leader: string): Refusal | null {
    for (const { index, term } of [after, ...entries()]) {
      const ownTerm = index <= commit ? this.#termAt(index) : null;
      if (ownTerm === null || ownTerm === term) continue;
      return new Refusal('state-differs', {
        clause: 'base/log-append', field: `term of the entry at ${index}`,
        expected: `${term}, as on the leader ${leader}`, got: `${ownTerm}`,
      });
    }
    return null;
  }

  /** The row to persist before a compaction: the term boundaries up to the applied index. */
  row(applied: bigint): StoreChange {
    const starts = this.#termStarts.filter(({ index }) => index <= applied);
    return { key: TERMS, value: join([applied, ...starts.flatMap(({ index, term }) => [index, term])].map(u64be)) };
  }

  #termAt(at: bigint): bigint | null {
    return this.#termStarts.findLast(({ index }) => index <= at)?.term ?? null;
  }
}

/** The reason to halt a member that has lost entries which it had acknowledged. @clause base/log-append */
export const confirmedAndLost = (): Refusal => new Refusal('state-differs', {
  clause: 'base/log-append', field: 'log', expected: 'all that this member has confirmed', got: 'less',
});

/**
 * The term boundaries of the compacted entries. Null if the row is missing or stale: a snapshot install does not update
 * it, nor does a compaction by an earlier version.
 */
function readStoredTerms(replica: Pick<Replica, 'base' | 'baseTerm' | 'beside'>): readonly LogPoint[] | null {
  const { base, baseTerm } = replica;
  const row = replica.beside(TERMS);
  if (row === null || row.length < U64 || view(row).getBigUint64(0) < base) return null;
  const stored: LogPoint[] = [];
  for (let at = U64; at + 2 * U64 <= row.length; at += 2 * U64) {
    stored.push({ index: view(row).getBigUint64(at), term: view(row).getBigUint64(at + U64) });
  }
  const starts = stored.filter(({ index }) => index <= base);
  return starts.at(-1)?.term === baseTerm ? starts : null;
}
