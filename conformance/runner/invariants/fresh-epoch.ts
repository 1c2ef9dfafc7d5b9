/**
 * Watches that no two runs of a node share a nonce epoch, and that no run goes back to an earlier one (I32).
 *
 * I14 sees only a nonce that repeats in a log. A counter that starts at random hides a reused epoch from it.
 */
import type { StateMessage } from '../../protocol/operations.js';
import { BOTH_PURPOSES, type Purpose } from './log-state.js';
import type { Rule } from './rule.js';

export function watchEpochs(): Rule {
  /** By node, its last state. */
  const lastStates = new Map<string, StateMessage>();
  return function* ({ moment: { node, op, states } }) {
    const [before, state] = [lastStates.get(node), states.at(-1)];
    if (state === undefined) return;
    lastStates.set(node, state);
    if (before?.epochs === undefined || state.epochs === undefined) return;
    for (const purpose of BOTH_PURPOSES) {
      const key = activeKey(before, purpose);
      if (key === undefined) continue;
      const [earlier, epoch] = [before.epochs[purpose], state.epochs[purpose]];
      const got = `the ${purpose} epoch is ${epoch}`;
      if (op === 'open' && epoch <= earlier) {
        yield { expected: `a ${purpose} epoch above ${earlier}, which the node had before its restart`, got };
      }
      else if (epoch < earlier && activeKey(state, purpose) === key) {
        yield { expected: `a ${purpose} epoch of at least ${earlier}, which the node has had under this key`, got };
      }
    }
  };
}

const activeKey = ({ keys }: StateMessage, purpose: Purpose): number | undefined =>
  keys?.find((key) => key.active && key.purpose === purpose)?.id;
