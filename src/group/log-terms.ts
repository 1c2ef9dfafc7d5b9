/**
 * Log terms: where each term began in the log of a member, also in the part that was cut off. So a member finds out at the first message that it differs from
 * its leader.
 *
 * The raft core does not: it compares nothing up to its commit index, and answers "I have these entries". The leader counts that for entries that this member
 * never got, and confirms writes that only the leader has. The core also takes the index of a read from the leader without a look at its term.
 *
 * Uses base/log-append (spec/base/replica.md) and base/leader-role (spec/base/leader.md).
 */
import { join, u64be, view } from '../base/bytes.js';
import { Refusal } from '../base/errors.js';
import type { Replica } from '../node/replica.js';
import type { LeaderMessage, LogPoint } from '../ports/raft-core-message.js';
import type { StoreChange } from '../ports/store.js';

const TERMS = new TextEncoder().encode('terms'); // up to where they are known, then the first entry of each term: index, term
const U64 = 8;

/** @clause base/leader-role */
export class LogTerms {
  /** The first entry of each term. Before the first of them, nothing is known. */
  #first: readonly LogPoint[];

  /** @param inLog the first entry of each term in the log */
  constructor(replica: Pick<Replica, 'base' | 'baseTerm' | 'beside'>, inLog: readonly LogPoint[]) {
    const { base: index, baseTerm: term } = replica;
    this.#first = keptTerms(replica) ?? [{ index, term }];
    this.appended(inLog);
  }

  /** These entries are in the log; what stood there and above is gone. */
  appended(entries: readonly LogPoint[]): void {
    const [next] = entries;
    if (next === undefined) return;
    const first = this.#first.filter(({ index }) => index < next.index);
    for (const { index, term } of entries) if (first.at(-1)?.term !== term) first.push({ index, term });
    this.#first = first;
  }

  /** A snapshot stands for the log up to this entry. It does not say where earlier terms began. */
  installed({ index, term }: LogPoint): void {
    this.#first = [{ index, term }];
  }

  /**
   * Why this member may not go on; null: nothing speaks against it. Entries that are not known here cannot be compared, and pass.
   *
   * @param commit up to here entries stay. Later ones may rightly differ
   */
  differing({ after, entries }: LeaderMessage, commit: bigint, leader: string): Refusal | null {
    for (const { index, term } of [after, ...entries()]) {
      const here = index <= commit ? this.#termAt(index) : null;
      if (here === null || here === term) continue;
      return new Refusal('state-differs', { clause: 'base/log-append', field: `term of the entry at ${index}`, expected: `${term}, as on the leader ${leader}`, got: `${here}` });
    }
    return null;
  }

  /** What is kept of it, before the log is cut off up to an applied entry or an earlier one. */
  row(applied: bigint): StoreChange {
    const first = this.#first.filter(({ index }) => index <= applied);
    return { key: TERMS, value: join([applied, ...first.flatMap(({ index, term }) => [index, term])].map(u64be)) };
  }

  #termAt(at: bigint): bigint | null {
    return this.#first.findLast(({ index }) => index <= at)?.term ?? null;
  }
}

/** Why a member stops whose leader knows of entries that it had confirmed and has no more. @clause base/log-append */
export const confirmedAndLost = (): Refusal =>
  new Refusal('state-differs', { clause: 'base/log-append', field: 'log', expected: 'all that this member has confirmed', got: 'less' });

/** The terms of the part that was cut off; null: a released version has cut off more since, or a snapshot came. */
function keptTerms(replica: Pick<Replica, 'base' | 'baseTerm' | 'beside'>): readonly LogPoint[] | null {
  const { base, baseTerm } = replica;
  const row = replica.beside(TERMS);
  if (row === null || row.length < U64 || view(row).getBigUint64(0) < base) return null;
  const kept: LogPoint[] = [];
  for (let at = U64; at + 2 * U64 <= row.length; at += 2 * U64) kept.push({ index: view(row).getBigUint64(at), term: view(row).getBigUint64(at + U64) });
  const first = kept.filter(({ index }) => index <= base);
  return first.at(-1)?.term === baseTerm ? first : null;
}
