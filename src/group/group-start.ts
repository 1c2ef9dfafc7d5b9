/**
 * Helpers of `GroupNode.open`: the initial membership, and the errors that an operator sees if a member stops.
 *
 * Invariant: the configured voters apply only to an empty log. Otherwise, new voters with empty logs could form a
 * quorum, and overwrite acknowledged writes.
 *
 * Uses base/leader-role (spec/base/leader.md).
 */
import { withRemedy } from '../6E-3/remedies.js';
import { Refusal } from '../base/errors.js';
import { deriveNodeId, type RaftIndex } from '../base/ids.js';
import { encodeMembers } from '../ports/raft-core-members.js';
import type { KeptMembers } from './core-start.js';
import type { GroupOptions } from './group-options.js';
import type { Replica, ReplicaPorts } from '../node/replica.js';
import { replicaPaths } from '../node/replica-paths.js';
import { confirmedAndLost } from './log-terms.js';

/** The initial membership, for a data directory that has none stored. @clause base/leader-role */
export async function firstMembers(
  replica: Replica, { raftId, joins }: GroupOptions, voters: readonly string[], log: ReplicaPorts['tell'],
): Promise<KeptMembers> {
  const withVoters = (names: readonly string[]): KeptMembers =>
    ({ index: 0n as RaftIndex, members: encodeMembers({ voters: names.map(deriveNodeId), learners: [] }) });
  if (replica.last === 0n) return await joins?.() ?? withVoters(voters);
  // A log without a stored membership was written by a single node, which stays the only voter.
  if (voters.length > 1) {
    log?.('this directory has the log of a single node, which stays the only voter; '
      + 'others join it with --join and "admin add-member"');
  }
  return withVoters([raftId]);
}

/** Adds the remedy to a refused start or a halt, with the path of this node's sidecar. @clause 6E-3/start-up-remedy */
export const forOperator = <Thrown>(error: Thrown, { directory }: GroupOptions): Thrown | Refusal =>
  error instanceof Refusal ? withRemedy(error, replicaPaths(directory).sidecar) : error;

/** The panic of raft-rs on a follower that has lost entries which it had acknowledged. */
const LOST_ENTRIES = /to_commit \d+ is out of range/;

/**
 * Converts a failure of the Raft core into the reason for the halt.
 *
 * @clause base/halted-replica base/log-append
 * @param panicMessage empty if the core did not panic
 */
export const notGoingOn = (panicMessage: string, error: unknown): Refusal => {
  if (LOST_ENTRIES.test(panicMessage)) return withRemedy(confirmedAndLost());
  return new Refusal('replica-halted', {
    clause: 'base/halted-replica', field: 'raft core', expected: 'no panic',
    got: panicMessage === '' && error instanceof Error ? error.message : panicMessage,
  });
};
