/**
 * Drops the uncommitted entries from exported logs. An entry that a later leader has replaced is no mistake of the
 * store.
 *
 * The most up-to-date log has every committed entry: the one with the highest last term, and of these the longest. A
 * higher term at one index proves nothing, since the entry of the lower term may be the committed one (the Raft paper,
 * figure 8).
 */
import type { Entry, Logs } from './log-entry.js';

type Log = readonly Entry[];
const termOf = ({ term = 0n }: Entry): bigint => term;

/** Returns each log sorted by index, without the entries that cannot have been committed. */
export function committed(exported: Logs): Logs {
  const logs = new Map([...exported].map(([node, entries]) => [node, withoutOverwritten(entries)]));
  const known = knownLog([...logs.values()]);
  return new Map([...logs].map(([node, entries]) => {
    const end = firstConflict(entries, known);
    return [node, end < 0 ? entries : entries.slice(0, end)];
  }));
}

/**
 * Sorts a log, and drops overwritten entries: a store may export in any order, and include stale parts of its files.
 */
function withoutOverwritten(printed: Log): Log {
  const before = (one: Entry, other: Entry): number => one.index === other.index ? Number(termOf(other) - termOf(one)) : one.index < other.index ? -1 : 1;
  const sorted = printed.every((entry, at) => at === 0 || before(printed[at - 1] ?? entry, entry) <= 0) ? printed : [...printed].sort(before);
  let newest = 0n;
  return sorted.filter(({ term = newest }) => {
    const isCurrent = term >= newest;
    if (isCurrent) newest = term;
    return isCurrent;
  });
}

/**
 * Returns the most up-to-date log. If it is compacted, logs that share an entry with it supply the earlier part, since
 * two logs with the same index and term agree on all before it.
 */
function knownLog(logs: readonly Log[]): Log {
  const isNewer = (one: Entry | undefined, other: Entry | undefined): boolean =>
    one !== undefined && (other === undefined || (termOf(one) === termOf(other) ? one.index > other.index : termOf(one) > termOf(other)));
  let known = logs.reduce<Log>((newest, log) => isNewer(log.at(-1), newest.at(-1)) ? log : newest, []);
  for (let earlier: Log | undefined = known; earlier !== undefined;) {
    const [first] = known;
    earlier = first && logs.find((log) => log[0] !== undefined && log[0].index < first.index && shares(log, known));
    if (first !== undefined && earlier !== undefined) known = [...earlier.filter(({ index }) => index < first.index), ...known];
  }
  return known;
}

function shares(log: Log, known: Log): boolean {
  let at = 0;
  return log.some(({ index, term }) => {
    while ((known[at]?.index ?? index) < index) at += 1;
    return term !== undefined && known[at]?.index === index && known[at]?.term === term;
  });
}

/** Returns the position of the first entry that conflicts with the known log, in which terms never decrease, or -1. */
function firstConflict(log: Log, known: Log): number {
  let at = 0;
  return log.findIndex(({ index, term }) => {
    while ((known[at]?.index ?? index) < index) at += 1;
    const [before, next] = [known[at - 1]?.term, known[at]];
    if (term === undefined) return false;
    return (before !== undefined && term < before) || (next?.term !== undefined && (next.index === index ? term !== next.term : term > next.term));
  });
}
