/**
 * How the other admin calls append an entry that changes keys. The cutover entry takes the barrier instead.
 * The Stage 6E design document assumes these calls, and has no section on them.
 *
 * The leader appends one such entry at a time, so that it can try each on the state in which the replicas will apply
 * it. An entry that does not fit would halt every replica (finding H9).
 *
 * Implements a part of 6E-1/admin-checks (spec/6E-1/admin-service.md).
 *
 * Sources: Not in the design document. Repairs §2.1. Behaviour as in elastickv encryption_admin.go.
 */
import { Refusal } from '../base/errors.js';
import type { RaftIndex } from '../base/ids.js';
import type { AdminNeed } from './admin-answers.js';
import type { AdminCaller, AdminNode } from './admin-node.js';
import { until, type Steps } from './admin-steps.js';

/**
 * Appends an entry that changes keys. It waits until the leader has applied the first entry of its term and all earlier entries of this
 * kind. If the leader must register before it can wrap the entry, it registers first.
 *
 * @main repair/registers-itself
 * @clause 6E-1/admin-entries repair/refuse-before-append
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
 * @main 6E-1/admin-entries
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
