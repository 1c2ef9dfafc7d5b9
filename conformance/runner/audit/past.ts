/** What the earlier steps of a play say about a node that is audited. Pure. */
import type { Moment } from '../cluster/played.js';
import type { Leeway } from './differences.js';

export interface Past extends Leeway {
  readonly role: 'leader' | 'follower';
}

const catchesUp = ({ op, outcome }: Moment): boolean =>
  (op === 'apply' && !('refused' in outcome)) || (op === 'snapshot.install' && 'ok' in outcome);

/** @param moments those of the node */
export function pastOf(moments: readonly Moment[], applied: bigint): Past {
  const start = moments.findLastIndex(({ op }) => op === 'open');
  const earlier = moments.slice(0, start).filter(catchesUp);
  const thisRun = moments.slice(start).filter(({ outcome }) => 'ok' in outcome);
  const isBehind = earlier.some(({ commit }) => commit > applied);
  // An install ends the term of a leader.
  const lastChange = thisRun.findLast(({ op }) => op === 'role' || op === 'snapshot.install');
  return {
    awaitsReplay: isBehind || (earlier.length > 0 && !thisRun.some(catchesUp)),
    hasResynced: moments.some(({ op }) => op === 'sidecar.resync'),
    role: (lastChange?.made ?? null) === null ? 'follower' : 'leader',
  };
}
