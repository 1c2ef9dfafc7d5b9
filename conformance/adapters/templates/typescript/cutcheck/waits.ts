/**
 * The waits that a store's state explains. The kit reports only those to the suite. A call that waits for anything
 * else, such as a socket, gets time to go on, and then fails as a fault of the adapter.
 */
import type { Caller } from './leader.ts';
import { PATIENCE_MS } from './pending-work.ts';
import { AdapterFault } from './serve.ts';

/** What a call can be waiting for. */
export interface Obstacles {
  readonly applied: bigint;
  /** The gate is closed for users. */
  readonly isGated: boolean;
  readonly isGatedForAdmins: boolean;
  /** Another call has not returned, or the store counts a proposal as in flight. */
  readonly hasInFlight: boolean;
  readonly hasUnapplied: boolean;
  readonly isNoOpUnapplied: boolean;
  /** Another call's proposal waits for its append, or another write for its apply. A queue waits for those. */
  readonly isBehindProposal: boolean;
  /** A user's proposal waits for its append. */
  readonly isBehindUser: boolean;
}

/** Tells the suite that the store proposes in order, so that one call cannot overtake another. */
export const QUEUED = 'behind-earlier-proposal';

const USERS: readonly Caller[] = ['client-write', 'forwarded-write', 'lease-renewal'];

export const isUser = (caller: Caller | undefined): boolean => USERS.some((user) => user === caller);

/** A leader may run cutovers and key changes one at a time. */
export const delaysAdmin = ({ isGated, isGatedForAdmins, hasInFlight, hasUnapplied }: Obstacles): boolean =>
  isGated || isGatedForAdmins || hasInFlight || hasUnapplied;

export function delaysProposal(caller: Caller, obstacles: Obstacles): boolean {
  if (!isUser(caller)) return delaysAdmin(obstacles);
  return obstacles.isGated || obstacles.isNoOpUnapplied || obstacles.isBehindProposal;
}

export function unexplainedWait(expected: string): AdapterFault {
  return new AdapterFault(`expected ${expected}, but it still waits after ${PATIENCE_MS / 1000} s, and no closed gate, `
    + 'proposal in flight or unapplied entry explains that. Look for a promise that never resolves, and check "gate" '
    + 'and "in_flight" in state(). If the store is only slow, set "graceMs" and run with --slow');
}
