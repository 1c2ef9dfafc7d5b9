/** What a report adds to the failure of a race. Pure. */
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
