/** Shrinks a failing scenario to the fewest steps that fail with the same message. */
import { shrink, shrinkBudget } from '../../shared/faults/shrink.js';
import { MOST_EARLIER_GENERATIONS, type SafetyScenario, type Step } from '../suite/scenario.js';
import type { Played, Player } from '../cases/play.js';
import type { Violation } from '../oracle/properties.js';

const MOST_TRIES = 300;

export interface ShrinkOptions {
  readonly slow: number;
  /** Does a violation count as the same failure? */
  readonly isSame: (violation: Violation) => boolean;
  /** Gets each smaller scenario at once, so that a signal loses nothing. */
  readonly onSmaller: (played: Played) => void;
  /** Gets each play in which the steps of a crash failure fail before any crash. That is another bug. */
  readonly onWithoutCrash: (played: Played) => void;
}

/** If the recovery only led to the failure, its steps are shrunk too. @throws NotDriven, Interrupted */
export async function shrinkFailure(
  player: Pick<Player, 'play'>, { scenario, recovery }: Played, options: ShrinkOptions,
): Promise<void> {
  const { slow, isSame, onSmaller, onWithoutCrash } = options;
  const isOverBudget = shrinkBudget(slow);
  let smallest = scenario;
  const fails = async (candidate: SafetyScenario, stepsOnly: boolean): Promise<boolean> => {
    if (isOverBudget()) return false;
    const played = await player.play(candidate, { stepsOnly });
    if (scenario.crash !== undefined && played.scenario.crash === undefined) {
      onWithoutCrash(played);
      return false;
    }
    if (played.violation === null || !isSame(played.violation)) return false;
    smallest = played.scenario;
    onSmaller(played);
    return true;
  };

  const { ends, offset: _offset, sweep: _sweep, ...withoutEnding } = scenario;
  const stepsOnly = await fails({ ...withoutEnding, steps: [...scenario.steps, ...recovery] }, true);
  if (!stepsOnly && ends !== undefined) await fails(withoutEnding, false);
  const failsWith = (steps: readonly Step[]): Promise<boolean> => fails({ ...smallest, steps }, stepsOnly);
  await shrink(smallest.steps, failsWith, MOST_TRIES);

  // The latest generation from which it still fails needs the fewest upgrades.
  const { generation = Infinity, ...inTheNewest } = smallest;
  for (let later = MOST_EARLIER_GENERATIONS; later > generation; later -= 1) {
    const start = later === MOST_EARLIER_GENERATIONS ? inTheNewest : { ...inTheNewest, generation: later };
    if (!await fails(start, stepsOnly)) continue;
    await shrink(smallest.steps, failsWith, MOST_TRIES);
    break;
  }

  // Options that play no part would mislead the reader of the file.
  for (const field of ['required', 'patient', 'tickMs', 'long']) {
    if (!smallest.steps.some((step) => field in step)) continue;
    await failsWith(smallest.steps.map((step) =>
      Object.fromEntries(Object.entries(step).filter(([name]) => name !== field)) as Step));
  }
}
