/**
 * Group start: with whom a member begins, and why it does not go on.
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

/** With whom a node begins whose directory does not say it. @clause base/leader-role */
export async function firstMembers(replica: Replica, { raftId, joins }: GroupOptions, voters: readonly string[], tell: ReplicaPorts['tell']): Promise<KeptMembers> {
  const of = (names: readonly string[]): KeptMembers => ({ index: 0n as RaftIndex, members: encodeMembers({ voters: names.map(deriveNodeId), learners: [] }) });
  if (replica.last === 0n) return await joins?.() ?? of(voters);
  // It was alone: others, who have nothing of its log, could outvote what it has confirmed.
  if (voters.length > 1) tell?.('this directory has the log of a node that was alone, and goes on so; others join it with --join and "admin add-member"');
  return of([raftId]);
}

/** Adds the remedy to a refused start or a halt, with the path of this node's sidecar. @clause 6E-3/start-up-remedy */
export const forOperator = <Thrown>(error: Thrown, { directory }: GroupOptions): Thrown | Refusal =>
  error instanceof Refusal ? withRemedy(error, replicaPaths(directory).sidecar) : error;

/** What the core says when the leader knows of entries that this member had confirmed and has no more. */
const LOST = /to_commit \d+ is out of range/;

/** @clause base/halted-replica base/log-append */
export const notGoingOn = (said: string, error: unknown): Refusal => LOST.test(said)
  ? withRemedy(confirmedAndLost())
  : new Refusal('replica-halted', { clause: 'base/halted-replica', field: 'raft core', expected: 'one that goes on', got: said === '' && error instanceof Error ? error.message : said });
