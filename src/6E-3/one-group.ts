/**
 * One group: a sidecar that records a cutover belongs to exactly one raft group, since an index means something in one log only.
 *
 * Implements step 9 of 6E-3/start-up-order (spec/6E-3/start-up-guards.md). The call refuses the same: 6E-1/single-group.
 *
 * Sources: Not in the design document. Behaviour as in elastickv main.go.
 */
import { checkCutoverKey } from '../6E-2/start-up.js';
import { refuse } from '../base/errors.js';
import type { RaftIndex } from '../base/ids.js';
import type { StartUp } from './guard-facts.js';

/**
 * 9. "If a cutover is recorded, there is an active raft key, and exactly one Raft group uses the sidecar."
 *
 * @clause 6E-3/start-up-order
 */
export function cutoverHasKeyAndOneGroup(design: { checkOneGroup: typeof checkOneGroup }, facts: StartUp): void {
  const sidecar = facts.sidecar();
  if (sidecar === null) return;
  checkCutoverKey(sidecar);
  design.checkOneGroup(sidecar.raftEnvelopeCutover, facts.groups);
}

/**
 * Refuses a recorded cutover in a sidecar of no group, or of several.
 *
 * @clause 6E-3/start-up-order
 * @throws Refusal `more-than-one-group`
 */
export function checkOneGroup(recorded: RaftIndex, groups: number): void {
  if (recorded !== 0n && groups !== 1) {
    refuse('more-than-one-group', { clause: '6E-3/start-up-order', field: 'raft groups', expected: `one, for the cutover at ${recorded}`, got: `${groups}` });
  }
}
