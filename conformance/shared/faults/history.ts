/**
 * Judges what clients were answered: is there one order of all writes and reads of a key that explains the answers, and keeps to their times?
 *
 * Each write has a value that no other has. Then a write and the reads of its value belong together, and the zones of Gibbons and Korach ("Testing shared
 * memories", 1997) decide a key in the time that sorting takes.
 */
import { greatest, least } from './extremes.js';

/** One call of a client. Times may be of any clock that all clients share. */
export interface ClientCall {
  readonly key: string;
  readonly does: 'write' | 'read';
  /** What was written or read; null: the read found nothing. */
  readonly value: string | null;
  readonly start: number;
  /** Null: the client does not know whether the write took effect. Leave out writes that were refused, and reads without an answer. */
  readonly end: number | null;
}

/** Why no order explains the answers of a key. */
export interface Unexplained {
  readonly key: string;
  readonly why: string;
  readonly calls: readonly ClientCall[];
}

/** A write with the reads of its value. */
interface Cluster {
  readonly value: string | null;
  readonly calls: readonly ClientCall[];
  /** All of its calls were over only after this, the first end; and the last start. */
  readonly firstEnd: number;
  readonly lastStart: number;
}

/** The first key whose answers have no explanation; null: all have one. */
export function judgeHistory(calls: readonly ClientCall[]): Unexplained | null {
  for (const [key, ofKey] of grouped(calls, (call) => call.key)) {
    const found = judgeKey(ofKey);
    if (found !== null) return { key, ...found };
  }
  return null;
}

/** The same for the first answer that has no explanation by what was known when it came, and that moment. */
export function firstUnexplained(calls: readonly ClientCall[]): Unexplained & { readonly at: number } | null {
  const ends = calls.flatMap(({ end }) => end === null ? [] : [end]).sort((left, right) => left - right);
  const judgedAt = (now: number): Unexplained | null => judgeHistory(calls.flatMap((call) => {
    if (call.start > now) return [];
    return call.end !== null && call.end <= now ? [call] : call.does === 'write' ? [{ ...call, end: null }] : [];
  }));
  // If the calls so far have no explanation, later calls do not give them one.
  let [explained, not] = [-1, ends.length - 1];
  if (judgeHistory(calls) === null) return null;
  while (not - explained > 1) {
    const middle = Math.floor((explained + not) / 2);
    if (judgedAt(ends[middle] ?? Infinity) === null) explained = middle;
    else not = middle;
  }
  const at = ends[not] ?? Infinity;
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
    if (value !== null && write === undefined) return { why: `${value} was read, and nobody wrote it`, calls: reads };
    const early = reads.find(({ end }) => write !== undefined && end !== null && end < write.start);
    if (early !== undefined) return { why: `${value} was read before it was written`, calls: ofValue };
    // A write that no client has read, and whose end is not known, explains nothing and hinders nothing.
    if (reads.length === 0 && write?.end === null) continue;
    clusters.push({ value, calls: ofValue, firstEnd: value === null ? -Infinity : least(ofValue.map(({ end }) => end ?? Infinity)), lastStart: greatest(ofValue.map(({ start }) => start)) });
  }
  // Without a read of it, the absence of a value stands before everything.
  return overlap(clusters);
}

/** By what a function returns for each. */
export function grouped<Name>(calls: readonly ClientCall[], nameOf: (call: ClientCall) => Name): Map<Name, ClientCall[]> {
  const groups = new Map<Name, ClientCall[]>();
  for (const call of calls) {
    const group = groups.get(nameOf(call));
    if (group === undefined) groups.set(nameOf(call), [call]);
    else group.push(call);
  }
  return groups;
}

/** Two clusters of which each would have to come before the other. */
function overlap(clusters: readonly Cluster[]): Omit<Unexplained, 'key'> | null {
  const broken = (one: Cluster, other: Cluster): Omit<Unexplained, 'key'> =>
    ({ why: `${one.value ?? 'nothing'} and ${other.value ?? 'nothing'} cannot be linearized: each would have to precede the other`, calls: [...one.calls, ...other.calls] });
  // Forward zones: the value was there from the first end to the last start. No two of them may meet.
  const forward = clusters.filter(({ firstEnd, lastStart }) => firstEnd < lastStart).sort((left, right) => left.firstEnd - right.firstEnd);
  for (const [at, zone] of forward.entries()) {
    const next = forward[at + 1];
    if (next !== undefined && next.firstEnd < zone.lastStart) return broken(zone, next);
  }
  // Backward zones: all calls of the cluster ran at one moment. None may lie within a forward one.
  const backward = clusters.filter(({ firstEnd, lastStart }) => firstEnd >= lastStart).sort((left, right) => left.lastStart - right.lastStart);
  let at = -1;
  for (const zone of backward) {
    while ((forward[at + 1]?.firstEnd ?? Infinity) < zone.lastStart) at += 1;
    const around = forward[at];
    if (around !== undefined && zone.firstEnd < around.lastStart) return broken(around, zone);
  }
  return null;
}
