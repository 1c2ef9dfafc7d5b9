/**
 * Finds the entries of exported logs that count. An entry that a later leader has replaced does not count: it is no mistake of the store.
 *
 * Of all logs the newest has every committed entry: the one with the highest last term, and of these the longest. A higher term alone says nothing: the lower one may
 * have been committed, and the entry with the higher one never (the Raft paper, figure 8).
 */
import type { Entry, Logs } from './log-entry.js';

type Log = readonly Entry[];
const termOf = ({ term = 0n }: Entry): bigint => term;

/** Each log without what cannot have been committed, by index. */
export function committed(exported: Logs): Logs {
  const logs = new Map([...exported].map(([node, entries]) => [node, standing(entries)]));
  const known = knownLog([...logs.values()]);
  return new Map([...logs].map(([node, entries]) => {
    const end = departure(entries, known);
    return [node, end < 0 ? entries : entries.slice(0, end)];
  }));
}

/** A store may print its newest entry first, or all that its files still have. Of what was written again only the last counts. */
function standing(printed: Log): Log {
  const before = (one: Entry, other: Entry): number => one.index === other.index ? Number(termOf(other) - termOf(one)) : one.index < other.index ? -1 : 1;
  const sorted = printed.every((entry, at) => at === 0 || before(printed[at - 1] ?? entry, entry) <= 0) ? printed : [...printed].sort(before);
  let newest = 0n;
  return sorted.filter(({ term = newest }) => {
    const stands = term >= newest;
    if (stands) newest = term;
    return stands;
  });
}

/** The newest log. Where it begins late, those that share an entry with it tell what came before: two logs that have one entry with the same term agree on all before it. */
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

/** The first entry of a log that cannot stand in the known one, in which terms never fall; -1: there is none. */
function departure(log: Log, known: Log): number {
  let at = 0;
  return log.findIndex(({ index, term }) => {
    while ((known[at]?.index ?? index) < index) at += 1;
    const [before, next] = [known[at - 1]?.term, known[at]];
    if (term === undefined) return false;
    return (before !== undefined && term < before) || (next?.term !== undefined && (next.index === index ? term !== next.term : term > next.term));
  });
}
