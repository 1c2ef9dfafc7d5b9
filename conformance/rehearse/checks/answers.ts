/**
 * Classifies a violation of linearizability for the report: a stale read, a rollback to an older value, or a lost
 * value.
 */
import { firstUnexplained, grouped, type ClientCall, type Unexplained } from '../../shared/faults/history.js';
import { count } from '../../../spec/common/text.js';

/** A read that returned a value which had already been overwritten. */
interface OldRead {
  readonly read: ClientCall;
  /**
   * The newer value, and the time from which it was certainly stored: its write was acknowledged, or a read returned
   * it.
   */
  readonly newer: string | null;
  readonly since: number;
  /** When a later read returned the newer value again; null if none did. */
  readonly again: number | null;
  /** No write of the key began after this read had begun. */
  readonly stayed: boolean;
}

export interface Told { readonly kind: 'stale' | 'older' | 'lost' | 'other'; readonly what: string }

const SHOWN = 10;
const shown = (value: string | null): string => value === null ? 'no value' : value.length > SHOWN ? `${value.slice(0, SHOWN)}…` : value;
const endOf = ({ end }: ClientCall): number => end ?? Infinity;

/** Describes a violation. @param time formats a timestamp of the calls */
export function told(calls: readonly ClientCall[], { key, why, calls: contradict }: Unexplained, time: (at: number) => string): Told {
  const old = [...grouped(calls, (call) => call.key).values()].flatMap(oldReads);
  const sentence = ({ read, newer, since }: OldRead): string => `${read.key} had ${shown(read.value)} at ${time(endOf(read))}, though ${shown(newer)} was already stored at ${time(since)}`;
  const gone = old.find(({ stayed, again }) => stayed && again === null);
  if (gone !== undefined) return gone.read.value === null ? { kind: 'lost', what: `a value is lost: ${sentence(gone)}, and it did not come back` } : { kind: 'older', what: `an older value came back, and stayed: ${sentence(gone)}` };
  const stale = old.find(({ again }) => again !== null);
  if (stale !== undefined) return { kind: 'stale', what: `${count(old.length, 'stale read')}: ${sentence(stale)}, and was read again at ${time(stale.again ?? 0)}` };
  const [first] = old;
  if (first !== undefined) return { kind: 'other', what: `an older value came back: ${sentence(first)}; no later read returned the newer value` };
  const turns = backAndForth(contradict);
  if (turns !== null) return { kind: 'stale', what: `a stale read: ${key} had ${turns.map((call) => `${shown(call.value)} at ${time(endOf(call))}`).join(', then ')}` };
  return { kind: 'other', what: `the history of ${key} is inconsistent: ${why}` };
}

/** Finds the reads of one key that returned an overwritten value, in the order of their starts. */
function oldReads(calls: readonly ClientCall[]): readonly OldRead[] {
  const done = calls.filter(({ end }) => end !== null).toSorted((left, right) => endOf(left) - endOf(right));
  // The time from which each value was certainly written. The absence of a value holds from the start.
  const there = new Map<string | null, number>([[null, -Infinity]]);
  const lastRead = new Map<string | null, number>();
  for (const { does, value, start, end } of done) {
    if (!there.has(value)) there.set(value, end ?? Infinity);
    if (does === 'read') lastRead.set(value, Math.max(start, lastRead.get(value) ?? -Infinity));
  }
  const writes = calls.filter(({ does, value }) => does === 'write' && there.has(value)).map(({ value, start }) => ({ value, start, since: there.get(value) ?? Infinity })).toSorted((left, right) => left.since - right.since);
  const lastWrite = calls.reduce((last, { does, start }) => does === 'write' ? Math.max(last, start) : last, -Infinity);
  const found: OldRead[] = [];
  // Among the values that were certainly written when a read began, the one whose write began last.
  let [latest, next]: [typeof writes[number] | undefined, number] = [undefined, 0];
  for (const read of done.filter(({ does }) => does === 'read').toSorted((left, right) => left.start - right.start)) {
    for (let write = writes[next]; write !== undefined && write.since <= read.start; write = writes[next += 1]) if (latest === undefined || write.start > latest.start) latest = write;
    if (latest === undefined || latest.start < (there.get(read.value) ?? Infinity)) continue;
    const again = lastRead.get(latest.value) ?? -Infinity;
    found.push({ read, newer: latest.value, since: latest.since, again: again >= endOf(read) ? again : null, stayed: lastWrite < read.start });
  }
  return found;
}

/**
 * Finds three consecutive calls that saw the values A, B and A, as with two concurrent writes. Null if there are none.
 */
function backAndForth(calls: readonly ClientCall[]): readonly ClientCall[] | null {
  const done = calls.toSorted((left, right) => endOf(left) - endOf(right));
  for (const value of new Set(calls.map((call) => call.value))) {
    const first = done.find((call) => call.value === value);
    const other = first && done.find((call) => call.value !== value && call.start >= endOf(first));
    const again = other && done.find((call) => call.value === value && call.start >= endOf(other));
    if (first !== undefined && other !== undefined && again !== undefined && endOf(again) < Infinity) return [first, other, again];
  }
  return null;
}

/** Describes the earliest violation of linearizability, or returns null. */
export function wrongAnswer(calls: readonly ClientCall[], time: (at: number) => string): Told | null {
  const found = firstUnexplained(calls);
  return found && told(calls, found, time);
}

/**
 * Relaxes a history for a store with stale reads: each read is stretched back to the write of its value. Only the final
 * reads must return the latest value.
 *
 * @param settled the time from which the clients wrote nothing
 */
export function forgiven(calls: readonly ClientCall[], settled: number): readonly ClientCall[] {
  const written = new Map(calls.flatMap(({ key, does, value, start }) => does === 'write' ? [[`${key} ${value}`, start] as const] : []));
  return calls.map((call) => call.does === 'write' || call.start >= settled ? call : { ...call, start: Math.min(call.start, call.value === null ? 0 : written.get(`${call.key} ${call.value}`) ?? call.start) });
}
