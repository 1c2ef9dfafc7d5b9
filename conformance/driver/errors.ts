/**
 * Decides which errors count, for `run`, `replay`, `explore` and `trace verify`. Pure.
 *
 * An error is an exception, a hang, a deadlock, a death, or a reply that the protocol does not allow. It is recorded
 * where it arrives, in whatever kind of play. So code that drops a play, or judges only a part of it, cannot hide one.
 */
import {
  DEATHS_CHECK, STEPS_CHECK, type EventOf, type Excused, type FailureKind, type RunEvent,
} from './events.js';
import { ONCE_MORE } from './transcripts.js';

export interface RunError {
  /** The check that fails for it, unless another one reports it. */
  readonly check: typeof DEATHS_CHECK | typeof STEPS_CHECK;
  readonly case: string;
  readonly kind: FailureKind;
  readonly got: string;
  readonly isDataRace?: boolean;
  /** Absent: it counts. A list of known failures can still accept it, like any failure. */
  readonly excuse?: 'old-kit' | 'skip';
}

/** Every error of a run, in the order of arrival. */
export function errorsIn(events: readonly RunEvent[]): RunError[] {
  const errors: RunError[] = [];
  for (const event of events) {
    const error = errorOf(event);
    if (error !== null) errors.push({ ...error, case: error.case.replace(ONCE_MORE, '') });
    if (event.type === 'excused') excuseOldKit(errors, event.excused);
  }
  const skipped = new Set(skippedIn(events).map(keyOf));
  const isSkipped = (error: RunError): boolean => error.isDataRace !== true && skipped.has(keyOf(error));
  return errors.map((error) => isSkipped(error) ? { excuse: 'skip', ...error } : error);
}

export const counts = ({ excuse }: RunError): boolean => excuse === undefined;

/** The events that a command without a log must keep for `errorsIn`, from whatever process. */
export const isAboutError = (
  event: { readonly type: string },
): event is EventOf<'error' | 'fault' | 'excused' | 'breakdown'> =>
  ['error', 'fault', 'excused'].includes(event.type) || (event.type === 'breakdown' && 'case' in event);

const keyOf = (one: RunError | Excused): string => `${one.case} ${one.kind}`;

function errorOf(event: RunEvent): RunError | null {
  if (event.type === 'error') return { check: STEPS_CHECK, case: event.case, kind: event.kind, got: event.got };
  if (event.type === 'fault' && event.panic === true) {
    const isDataRace = event.data_race !== undefined;
    return { check: DEATHS_CHECK, case: event.case, kind: 'fault', got: event.exception.message, isDataRace };
  }
  if (event.type !== 'breakdown' || event.case === undefined) return null;
  const got = `the adapter ${event.detail}, during or after this case`;
  return { check: DEATHS_CHECK, case: event.case, kind: event.kind, got };
}

/** The excuse `old-kit` covers one exception: the one that came just before it, unless that is a panic. */
function excuseOldKit(errors: RunError[], { case: played, kind, excuse }: Excused): void {
  if (excuse !== 'old-kit' || kind !== 'fault') return;
  const id = played.replace(ONCE_MORE, '');
  const at = errors.findLastIndex((error) => error.case === id && error.isDataRace !== true);
  const last = errors[at];
  if (last?.check === STEPS_CHECK && last.kind === kind) errors[at] = { ...last, excuse };
}

/** `--skip` has excused the step that ended a scenario, or the check of a race. It never excuses a death. */
const skippedIn = (events: readonly RunEvent[]): Excused[] => events
  .flatMap((event) => event.type === 'scenario' ? event.excused ?? [] : [])
  .filter(({ excuse, what, kind }) => excuse === 'skip' && what === (kind === 'answer' ? 'check' : 'step'));
