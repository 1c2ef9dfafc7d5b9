/** What only a newer Go kit exposes. Such a failure is marked as new against an older list of known failures. Pure. */
import { KEPT_CALLERS_SINCE } from '../../driver/check-versions.js';
import type { Failure } from '../../driver/events.js';
import type { StateMessage } from '../../protocol/operations.js';
import type { Invariant } from '../../suite/scenarios/schema.js';
import type { Played } from '../cluster/played.js';
import type { Broken } from '../cluster/violation.js';
import { filePointSince } from '../report/file-points.js';

/** A check's failure is new if the adapter broke at a file operation, or if it is about callers and one was kept. */
export function withKitVersion(failure: Failure, played: Played): Failure {
  const { kind, member, expected } = failure;
  const step = failure.step?.number ?? played.stopped?.step ?? 0;
  const ofStop = played.stopped?.step === step ? filePointSince(played.stopped.schedule) : undefined;
  // A failure of `never` or `any_of` has no member, and quotes its patterns.
  const isAboutCallers = kind === 'answer' && /\b(tickets|in_flight)\b/.test(member ?? expected);
  const since = isAboutCallers && hasKeptCaller(played, step) ? KEPT_CALLERS_SINCE : ofStop;
  return since === undefined ? failure : { ...failure, since };
}

/** A violation is new if it is about the answer to a caller, and one was kept. */
export function goKitSince(invariant: Invariant, { step, about }: Broken, played: Played): string | undefined {
  const isAboutCallers = invariant === 'I20' || about === 'acknowledgement';
  return isAboutCallers && hasKeptCaller(played, step) ? KEPT_CALLERS_SINCE : undefined;
}

/** Has a caller outlived its term by this step? */
function hasKeptCaller({ kit, moments }: Played, step: number): boolean {
  if (kit !== 'Go kit') return false;
  const endsOfTerms = moments.filter(({ op, outcome }) => 'ok' in outcome && ['role', 'snapshot.install'].includes(op));
  return endsOfTerms.some((end) => end.step <= step && end.states.some(hasCaller));
}

const hasCaller = ({ tickets = [] }: StateMessage): boolean => tickets.some(({ state }) => state === 'admitted');
