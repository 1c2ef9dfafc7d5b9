/**
 * Derives from a node's earlier operations (`Moment`s) what the audit must expect of it: its role, and the ways in
 * which its state may legitimately lag or lead. Pure.
 */
import type { Moment } from '../cluster/played.js';
import type { Leeway } from './differences.js';

export interface Past extends Leeway {
  readonly role: 'leader' | 'follower';
}

const advancesApplied = ({ op, outcome }: Moment): boolean =>
  (op === 'apply' && !('refused' in outcome)) || (op === 'snapshot.install' && 'ok' in outcome);

/**
 * @param moments the operations on this node, the oldest first
 * @param applied the node's current applied index
 */
export function pastOf(moments: readonly Moment[], applied: bigint): Past {
  const lastOpen = moments.findLastIndex(({ op }) => op === 'open');
  const earlierApplies = moments.slice(0, lastOpen).filter(advancesApplied);
  const sinceOpen = moments.slice(lastOpen).filter(({ outcome }) => 'ok' in outcome);
  const isBehind = earlierApplies.some(({ commit }) => commit > applied);
  // A snapshot install ends a leader's term. Only a change to leader appends an entry, the no-op in `made`.
  const lastChange = sinceOpen.findLast(({ op }) => op === 'role' || op === 'snapshot.install');
  return {
    awaitsReplay: isBehind || (earlierApplies.length > 0 && !sinceOpen.some(advancesApplied)),
    hasResynced: moments.some(({ op }) => op === 'sidecar.resync'),
    role: (lastChange?.made ?? null) === null ? 'follower' : 'leader',
  };
}
