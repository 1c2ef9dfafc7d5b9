/** Finds a halt that the answer to its request does not admit (I2). Pure. */
import type { Followed } from '../../suite/scenarios/follow.js';
import { outcomeText, reasonsOf } from '../cluster/nodes.js';
import type { Moment } from '../cluster/played.js';
import type { Violation } from '../cluster/violation.js';
import type { Watched } from './watched.js';

/** Null if the node runs, had halted before, has edited files, or was started on a faulty disk. */
export function hiddenHalt(moment: Moment, { last, edited }: Watched, steps: readonly Followed[]): Violation | null {
  const { node, op, outcome, states } = moment;
  const refusesAsHalted = reasonsOf(outcome).includes('replica-halted');
  const reasons = states.at(-1)?.halted ?? (refusesAsHalted ? ['replica-halted'] : null);
  if (reasons === null || edited || (op !== 'open' && last?.halted)) return null;
  if (steps.some((one) => one.step.on === node && one.number <= moment.step && 'fails' in one.step)) return null;
  const got = `a halt (${reasons.join(' + ')}), where "${op}" returns ${outcomeText(outcome)}`;
  return { invariant: 'I2', expected: 'a node that does not halt', got };
}
