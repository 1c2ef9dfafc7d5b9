/**
 * Fails the run for each error that no check reports. Pure.
 *
 * An error is recorded where it arrives, in whatever kind of play. So code that drops a play, or judges only a part of
 * it, cannot hide one.
 */
import {
  DEATHS_CHECK, ERRORS_SINCE, STEPS_CHECK, type EventOf, type Failure, type RunEvent,
} from '../../driver/events.js';
import { ONCE_MORE } from '../../driver/transcripts.js';

const EXPECTED = 'a valid answer to every request';

interface Case { readonly id: string; readonly failure: Failure | undefined }
type FailedCase = Case & { readonly verdict: 'failed' };

/**
 * The errors that have no excuse, and that none of these checks reports: for each case, the first of each kind.
 *
 * @param failing the checks that count in this run, with their failed cases
 */
export function unreportedErrors(
  events: readonly RunEvent[], failing: readonly { readonly cases: readonly Case[] }[],
): FailedCase[] {
  const reported = failing.flatMap(({ cases }) => cases).flatMap(errorOfCase);
  const accounted = new Set([...reported, ...skippedErrors(events)]);
  const unreported: FailedCase[] = [];
  for (const { case: played, kind, got } of errorsOfStore(events)) {
    const id = played.replace(ONCE_MORE, '');
    if (accounted.has(`${id} ${kind}`)) continue;
    accounted.add(`${id} ${kind}`);
    const failure = { kind, expected: EXPECTED, got, since: ERRORS_SINCE };
    unreported.push({ id, verdict: 'failed', failure });
  }
  return unreported;
}

export interface AdapterError { readonly check: string; readonly case: string; readonly failure: Failure }

/** For `explore` and `replay`, which have no tally: every death, panic and other error. */
export function errorsIn(events: readonly RunEvent[]): AdapterError[] {
  const errorOf = (check: string, id: string, kind: Failure['kind'], got: string): AdapterError =>
    ({ check, case: id, failure: { kind, expected: EXPECTED, got } });
  const deaths = events.flatMap((event) => {
    if (event.type === 'fault' && event.panic) {
      return errorOf(DEATHS_CHECK, event.case, 'fault', event.exception.message);
    }
    if (event.type !== 'breakdown' || event.case === undefined) return [];
    return errorOf(DEATHS_CHECK, event.case, event.kind, `the adapter ${event.detail}`);
  });
  return [...deaths, ...errorsOfStore(events).map((error) => errorOf(STEPS_CHECK, error.case, error.kind, error.got))];
}

/** The events that must reach this file, from whatever process. */
export const isAboutError = (
  event: { readonly type: string },
): event is EventOf<'error' | 'fault' | 'excused' | 'breakdown'> =>
  ['error', 'fault', 'excused'].includes(event.type) || (event.type === 'breakdown' && 'case' in event);

/** A hang in a race has the kind of a wrong answer, and only the verdict on that race stands for it. */
function errorOfCase({ id, failure }: Case): string[] {
  if (failure === undefined) return [];
  return failure.kind !== 'answer' || failure.race !== undefined ? [`${id} ${failure.kind}`] : [];
}

/** `--skip` has excused the step that ended a scenario, or the check of a race. */
const skippedErrors = (events: readonly RunEvent[]): string[] => events
  .flatMap((event) => event.type === 'scenario' ? event.excused ?? [] : [])
  .filter(({ excuse, what, kind }) => excuse === 'skip' && what === (kind === 'answer' ? 'check' : 'step'))
  .map((one) => `${one.case} ${one.kind}`);

/** The excuse `old-kit` takes back one exception: the one that came just before it. */
function errorsOfStore(events: readonly RunEvent[]): EventOf<'error'>[] {
  const errors: EventOf<'error'>[] = [];
  for (const event of events) {
    if (event.type === 'error') errors.push(event);
    if (event.type !== 'excused' || event.excused.excuse !== 'old-kit' || event.excused.kind !== 'fault') continue;
    const last = errors.findLastIndex((error) => error.case === event.excused.case);
    if (last !== -1) errors.splice(last, 1);
  }
  return errors;
}
