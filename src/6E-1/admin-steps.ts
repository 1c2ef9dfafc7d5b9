/**
 * The steps of an admin call. Each call is a generator, from its first check to its answer. It yields when it needs something from the server.
 *
 * Implements the part of 6E-1/admin-checks (spec/6E-1/admin-service.md) that all calls share.
 */
import { Refusal, refuse } from '../base/errors.js';
import type { RaftIndex } from '../base/ids.js';
import type { AdminNeed } from './admin-answers.js';
import type { AdminResponse, AdminRpc } from './admin-messages.js';
import type { AdminCaller, AdminNode, Proposer } from './admin-node.js';

/** Why a call goes on: the server polls it, or its caller has left. */
export type Resumed = 'polled' | 'caller-gone';

/** The steps of a call. They yield what they need, and return the result. */
export type Steps<Result> = AsyncGenerator<AdminNeed, Result, Resumed>;

/** The result of a call. A refusal is thrown instead. */
export type Told<Rpc extends AdminRpc = AdminRpc> =
  | {
    readonly outcome: 'not-appended' | 'applied'; readonly response: AdminResponse<Rpc>;
    /** The pair that the entry registered; null if the request named the same one. */
    readonly registered?: Proposer | null;
  }
  | { readonly outcome: 'unknown' };

/**
 * The pair that an entry has registered; null if the caller named the same one.
 *
 * @clause repair/derived-identity
 */
export const unlessNamed = (named: Proposer, registered: Proposer | null): Proposer | null =>
  registered?.fullNodeId === named.fullNodeId && registered.localEpoch === named.localEpoch ? null : registered;

/**
 * Waits until the condition holds. If the caller leaves before, the call ends, and nothing was appended.
 *
 * @clause 6E-1/admin-checks repair/honest-outcomes
 * @throws Refusal `call-expired`
 */
export async function* until(isSo: () => boolean, need: () => AdminNeed): Steps<void> {
  while (!isSo()) {
    if ((yield need()) === 'caller-gone') {
      refuse('call-expired', { clause: 'repair/honest-outcomes', field: 'caller', expected: 'one that waits', got: 'none' });
    }
  }
}

/**
 * Appends an entry that changes keys. It waits until the leader has applied the first entry of its term and all earlier entries of this
 * kind. If the leader must register before it can wrap the entry, it registers first.
 *
 * @clause 6E-1/admin-entries repair/refuse-before-append repair/registers-itself
 * @param registration the payload that registers this run of the leader. Without it, a leader that is not registered refuses the call
 * @param atAppend as in `AdminNode.propose`
 * @throws Refusal as `bring`; `call-expired`
 */
export async function* inTurn(
  node: AdminNode, caller: AdminCaller, payload: () => Uint8Array, registration: (() => Uint8Array) | null = null, atAppend?: () => void,
): Steps<RaftIndex | null> {
  yield* itsTurn(node);
  try {
    return yield* bring(node, caller, payload(), atAppend);
  } catch (error) {
    if (registration === null || !(error instanceof Refusal && error.reason === 'writer-not-registered')) throw error;
    // If the outcome of the registration is unknown, the entry of the call itself was still not appended.
    if ((yield* bring(node, 'registration', registration())) === null) throw error;
  }
  yield* itsTurn(node);
  return yield* bring(node, caller, payload(), atAppend);
}

/** Waits until the leader may append an entry that changes keys. @clause 6E-1/admin-checks */
export const itsTurn = (node: AdminNode): Steps<void> =>
  until(() => node.keysSettled, () => ({ is: 'waits', for: node.ownTermApplied ? 'turn' : 'own-term-entry', cutover: null }));

/**
 * Proposes one entry and waits for its outcome. Returns the index at which it was applied, or null if the outcome is unknown. If the caller
 * leaves, the proposal is cancelled only if it is not appended yet.
 *
 * @clause 6E-1/admin-checks repair/honest-outcomes
 * @throws Refusal: the entry has no effect, and never will
 */
export async function* bring(node: AdminNode, caller: AdminCaller, payload: Uint8Array, atAppend?: () => void): Steps<RaftIndex | null> {
  const ticket = await node.propose(caller, payload, atAppend);
  for (;;) {
    const fate = node.fate(ticket);
    switch (fate.is) {
      case 'applied': return fate.index;
      case 'not-appended': throw fate.refusal;
      case 'unknown': return null;
      case 'accepted': case 'appended': {
        const need: AdminNeed = fate.is === 'accepted' ? { is: 'ticket', ticket } : { is: 'waits', for: 'apply', cutover: null };
        if ((yield need) === 'caller-gone') await node.cancel(ticket);
      }
    }
  }
}
