/**
 * Replica checks: what a replica is asked before it does anything: that it runs, and that its log reaches as far as it is committed.
 *
 * Implements base/log-append and base/halted-replica as far as they refuse (spec/base/replica.md).
 */
import { refuse } from '../base/errors.js';
import { greater, type RaftIndex } from '../base/ids.js';

/**
 * The commit index after the raft core has named one: one below it changes nothing.
 *
 * @clause base/log-append
 * @throws Refusal `commit-beyond-log`
 */
export function movedCommit(before: RaftIndex, to: RaftIndex, last: RaftIndex): RaftIndex {
  if (to > last) refuse('commit-beyond-log', { clause: 'base/log-append', field: 'commit index', expected: `at most ${last}`, got: `${to}` });
  return greater(to, before);
}

/**
 * A replica that halted applies nothing more until it is opened again; to one that runs nothing has happened.
 *
 * @main base/halted-replica
 * @throws Refusal `replica-halted`
 */
export function refuseHalted(halted: { readonly index: RaftIndex } | null): null {
  if (halted !== null) refuse('replica-halted', { clause: 'base/halted-replica', field: 'replica', expected: 'one that runs', got: `one that halted before ${halted.index}` });
  return null;
}
