/** What a report adds to the failure of a race. Pure. */
import { isAdapterCheck } from '../../driver/events.js';
import type { FailedCase } from './failed-cases.js';
import { lacksValidAnswer } from './symptoms.js';
import type { Tally } from './tally.js';

/** The forced schedule in which a case got no valid answer, as a field of its cause. A wrong answer has it in `got`. */
export function failedSchedule({ id, checks }: FailedCase, { scenarios }: Tally): { schedule?: string } {
  const isUnanswered = checks.flatMap(({ cases }) => cases)
    .some((one) => one.id === id && one.failure !== undefined && lacksValidAnswer(one.failure));
  const schedule = isUnanswered ? scenarios.find(({ scenario }) => scenario === id)?.last_schedule : undefined;
  return schedule === undefined ? {} : { schedule };
}

/**
 * The scenario that has failed, if it is a race.
 *
 * @param failed a check, or a pattern that selects the case `id`
 */
export function raceOf({ checks }: Tally, failed: string, id = ''): string | undefined {
  const isOfCase = isAdapterCheck(failed) || failed.startsWith(`${id}/`);
  const races = checks.map(({ check }) => check).filter(({ race }) => race === true);
  return races.find((check) => check.id === failed || (isOfCase && check.scenario === id))?.scenario;
}
