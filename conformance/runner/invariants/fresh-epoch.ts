/**
 * Watches that no two runs of a node share a nonce epoch (I32).
 *
 * I14 sees only a nonce that repeats in a log. A counter that starts at random hides a reused epoch from it.
 */
import type { StateMessage } from '../../protocol/operations.js';
import { BOTH_PURPOSES } from './log-state.js';
import type { Rule } from './rule.js';

export function watchEpochs(): Rule {
  /** By node, its last state. */
  const lastStates = new Map<string, StateMessage>();
  return function* ({ moment: { node, op, states } }) {
    const [before, state] = [lastStates.get(node), states.at(-1)];
    if (state === undefined) return;
    lastStates.set(node, state);
    if (op !== 'open' || before?.epochs === undefined || state.epochs === undefined) return;
    for (const purpose of BOTH_PURPOSES) {
      const hadKey = before.keys?.some((key) => key.active && key.purpose === purpose) === true;
      if (!hadKey || state.epochs[purpose] > before.epochs[purpose]) continue;
      const expected = `a ${purpose} epoch above ${before.epochs[purpose]}, which the node had before its restart`;
      yield { expected, got: `the ${purpose} epoch is ${state.epochs[purpose]}` };
    }
  };
}
