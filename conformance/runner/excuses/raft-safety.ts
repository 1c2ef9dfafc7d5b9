/**
 * Where a played history stops being one that Raft allows. A history is drawn for the logs of the reference. If a store
 * has appended other entries, or if steps were removed, the same commits and elections can break Raft.
 */
import type { Standing } from '../../suite/scenarios/standing.js';
import type { Played } from '../cluster/played.js';

const identityOf = ({ term, data }: Standing): string => `${term} ${data}`;

/** The number of the first step that Raft forbids; Infinity if there is none. */
export function firstIllegalStep({ moments }: Played): number {
  const committed = new Map<bigint, string>();
  const leaders = new Set<string>();
  for (const { step, node, op, log, commit, made } of moments) {
    const isElected = op === 'role' && made !== null;
    if (op === 'role' || op === 'open') leaders.delete(node);
    if (isElected) leaders.add(node);
    // Leader Append-Only: a leader takes no entries from another node.
    if (op === 'append' && leaders.has(node)) return step;
    if (log === null) continue;

    // Leader Completeness: a new leader has every committed entry.
    const own = new Map(log.map((entry) => [entry.index, identityOf(entry)]));
    if (isElected && [...committed].some(([index, entry]) => own.get(index) !== entry)) return step;

    // State Machine Safety: no two nodes commit different entries at an index.
    for (const [index, entry] of own) {
      if (index > commit) break;
      if ((committed.get(index) ?? entry) !== entry) return step;
      committed.set(index, entry);
    }
  }
  return Infinity;
}
