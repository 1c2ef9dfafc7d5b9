/**
 * Keeps the steps that test only a repair from damaging the node for the steps that `proposal` requires.
 *
 * A store without the repair may do anything at such a step: begin a cutover, leave its gate closed, or throw. So under
 * `proposal` the scenario is played without them, and they get a play of their own.
 */
import type { Profile } from '../../protocol/messages.js';
import { isAuditOp } from '../../suite/scenarios/audit-steps.js';
import type { Followed } from '../../suite/scenarios/follow.js';
import type { LoadedScenario } from '../../suite/scenarios/load.js';
import { opOf } from '../cluster/played.js';
import { checkNames, type Replayable } from './audit-blame.js';
import { checkResults, failuresWhere, joinResults, type JudgedPlay } from './play-failures.js';

/** The steps of the main play. */
export const mainSteps = (
  steps: readonly Followed[], { repairSteps = [] }: LoadedScenario, profile: Profile,
): readonly Followed[] => profile === 'repaired' ? steps : steps.filter(({ number }) => !repairSteps.includes(number));

/**
 * The main play with the verdicts on the steps that it has left out.
 *
 * @param all the steps of the scenario
 * @throws NotDriven, Interrupted
 */
export async function withRepairSteps(
  main: JudgedPlay, all: readonly Followed[], { batch, followed, play }: Replayable,
): Promise<JudgedPlay> {
  const leftOut = all.filter((step) => !followed.includes(step));
  const names = checkNames(leftOut);
  const isOpen = batch.checks.some(({ spec: { check } }) => names.has(check) && !main.verdicts.get(check));
  if (!isOpen) return main;

  const numbers = leftOut.map(({ number }) => number);
  const isNeeded = ({ number, step }: Followed): boolean =>
    numbers.includes(number) || (number < Math.max(...numbers) && !isAuditOp(opOf(step)));
  const own = await play(all.filter(isNeeded));
  // After the first of these steps, the others may meet a damaged node.
  const undamaged = failuresWhere(own, ({ of, step }) =>
    step < Math.min(...numbers) || (of === 'invariant' && numbers.includes(step)));
  const moments = [...main.moments, ...own.moments.filter(({ step }) => numbers.includes(step))]
    .sort((left, right) => left.step - right.step);
  return { ...main, ...joinResults(main, checkResults(own, names), undamaged), moments };
}
