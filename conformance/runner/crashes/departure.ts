/** Compares the rest of a crash run with the run without a crash. Pure. */
import { kindOf, outcomeText } from '../cluster/nodes.js';
import type { Played } from '../cluster/played.js';
import type { Broken } from '../cluster/violation.js';
import type { BrokenInvariants } from '../invariants/index.js';
import { sameState } from './compare.js';
import { momentsAt } from './recovery.js';
import { asUnexpected } from '../cluster/unexpected.js';

/** The run without a crash, and what is broken in it already. */
export interface Uncrashed { readonly played: Played; readonly broken: BrokenInvariants }

/** Where the run goes another way than the uncrashed one, from the step on that was done again. */
export function firstDeparture(uncrashed: Uncrashed, played: Played, from: number): Broken | null {
  for (const moment of played.moments) {
    const { step, node, op } = moment;
    const without = momentsAt(uncrashed.played, step, node).find((one) => one.op === op);
    if (step < from || without === undefined) continue;
    if (kindOf(moment.outcome) !== kindOf(without.outcome)) {
      const expected = `${outcomeText(without.outcome)}, as without the crash`;
      return { step, node, op, expected, got: outcomeText(moment.outcome), ...asUnexpected(moment.outcome) };
    }
    const [is, was] = [moment.states.at(-1), without.states.at(-1)];
    const found = is === undefined || was === undefined ? null : sameState(was, is, !uncrashed.broken.has('I8'));
    if (found !== null) return { step, node, op, ...found };
  }
  return null;
}
