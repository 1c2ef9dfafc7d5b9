/**
 * Checks that a history of client reads and writes is linearizable, key by key.
 *
 * Every write must have a unique value, so that each read identifies its write. The zone algorithm of Gibbons and
 * Korach ("Testing shared memories", 1997) then decides a key in O(n log n).
 */
import { greatest, least } from './extremes.js';

/** One call of a client. Times may be of any clock that all clients share. */
export interface ClientCall {
  readonly key: string;
  readonly does: 'write' | 'read';
  /** The value that was written or read; null if the read found nothing. */
  readonly value: string | null;
  readonly start: number;
  /** Null if the outcome of a write is unknown. Leave refused writes and unanswered reads out of a history. */
  readonly end: number | null;
}

/** A violation of linearizability, with the calls that contradict each other. */
export interface Unexplained {
  readonly key: string;
  readonly why: string;
  readonly calls: readonly ClientCall[];
}

/** A write with the reads of its value. */
interface Cluster {
  readonly value: string | null;
  readonly calls: readonly ClientCall[];
  /** The earliest end and the latest start among its calls. The interval between the two is its zone. */
  readonly firstEnd: number;
  readonly lastStart: number;
}

/** Returns the violation of the first key that has one, or null if the history is linearizable. */
export function judgeHistory(calls: readonly ClientCall[]): Unexplained | null {
  for (const [key, ofKey] of grouped(calls, (call) => call.key)) {
    const found = judgeKey(ofKey);
    if (found !== null) return { key, ...found };
  }
  return null;
}

/** Like `judgeHistory`, for the shortest prefix that has a violation. `at` is the time at which that prefix ends. */
export function firstUnexplained(calls: readonly ClientCall[]): Unexplained & { readonly at: number } | null {
  const ends = calls.flatMap(({ end }) => end === null ? [] : [end]).sort((left, right) => left - right);
  const judgedAt = (now: number): Unexplained | null => judgeHistory(calls.flatMap((call) => {
    if (call.start > now) return [];
    return call.end !== null && call.end <= now ? [call] : call.does === 'write' ? [{ ...call, end: null }] : [];
  }));
  // Bisect: once a prefix has a violation, every longer prefix has one too.
  let [explained, violated] = [-1, ends.length - 1];
  if (judgeHistory(calls) === null) return null;
  while (violated - explained > 1) {
    const middle = Math.floor((explained + violated) / 2);
    if (judgedAt(ends[middle] ?? Infinity) === null) explained = middle;
    else violated = middle;
  }
  const at = ends[violated] ?? Infinity;
  const found = judgedAt(at);
  return found && { ...found, at };
}

function judgeKey(calls: readonly ClientCall[]): Omit<Unexplained, 'key'> | null {
  const clusters: Cluster[] = [];
  for (const [value, ofValue] of grouped(calls, (call) => call.value)) {
    const writes = ofValue.filter(({ does }) => does === 'write');
    const reads = ofValue.filter(({ does }) => does === 'read');
    const [write] = writes;
    if (writes.length > 1) throw new RangeError(`the value ${value} was written twice: a history can be judged only where each write has a value of its own`);
    if (value !== null && write === undefined) return { why: `${value} was read, but never written`, calls: reads };
    const early = reads.find(({ end }) => write !== undefined && end !== null && end < write.start);
    if (early !== undefined) return { why: `${value} was read before it was written`, calls: ofValue };
    // A write with an unknown outcome that no read returned may never have happened, so it constrains nothing.
    if (reads.length === 0 && write?.end === null) continue;
    clusters.push({ value, calls: ofValue, firstEnd: value === null ? -Infinity : least(ofValue.map(({ end }) => end ?? Infinity)), lastStart: greatest(ofValue.map(({ start }) => start)) });
  }
  // The initial absence of a value precedes every write, so it needs a cluster only if a read returned it.
  return findConflict(clusters);
}

/** Groups calls by a key function. */
export function grouped<Name>(calls: readonly ClientCall[], nameOf: (call: ClientCall) => Name): Map<Name, ClientCall[]> {
  const groups = new Map<Name, ClientCall[]>();
  for (const call of calls) {
    const group = groups.get(nameOf(call));
    if (group === undefined) groups.set(nameOf(call), [call]);
    else group.push(call);
  }
  return groups;
}

/** Finds two clusters of which each would have to precede the other. */
function findConflict(clusters: readonly Cluster[]): Omit<Unexplained, 'key'> | null {
  const violation = (one: Cluster, other: Cluster): Omit<Unexplained, 'key'> =>
    ({ why: `${one.value ?? 'nothing'} and ${other.value ?? 'nothing'} cannot be linearized: each would have to precede the other`, calls: [...one.calls, ...other.calls] });
  // A forward zone has firstEnd < lastStart: its value was current throughout. No two forward zones may overlap.
  const forward = clusters.filter(({ firstEnd, lastStart }) => firstEnd < lastStart).sort((left, right) => left.firstEnd - right.firstEnd);
  for (const [at, zone] of forward.entries()) {
    const next = forward[at + 1];
    if (next !== undefined && next.firstEnd < zone.lastStart) return violation(zone, next);
  }
  // In a backward zone, all calls overlap in time. It must not lie inside a forward zone.
  const backward = clusters.filter(({ firstEnd, lastStart }) => firstEnd >= lastStart).sort((left, right) => left.lastStart - right.lastStart);
  let at = -1;
  for (const zone of backward) {
    while ((forward[at + 1]?.firstEnd ?? Infinity) < zone.lastStart) at += 1;
    const around = forward[at];
    if (around !== undefined && zone.firstEnd < around.lastStart) return violation(around, zone);
  }
  return null;
}
