/** Turns the errors that no check reports into failures of the adapter's own checks. Pure. */
import { ERRORS_SINCE } from '../../driver/check-versions.js';
import { counts, type RunError } from '../../driver/errors.js';
import { DEATHS_CHECK, type Failure, type FailureKind } from '../../driver/events.js';
import { isDeath } from '../../driver/process/deaths.js';

interface Case { readonly id: string; readonly failure: Failure | undefined }
type FailedCase = Case & { readonly verdict: 'failed' };

/**
 * For each case, the first error of each kind that counts. Data races are left to data-races.ts.
 *
 * @param reported the cases of the checks that may stand for an error
 */
export function unreportedErrors(errors: readonly RunError[], reported: readonly Case[]): FailedCase[] {
  const accounted = new Set(reported.flatMap(errorOfCase));
  const unreported: FailedCase[] = [];
  for (const error of errors.filter(counts)) {
    const key = keyOf(error.case, error.kind);
    if (error.isDataRace === true || accounted.has(key)) continue;
    accounted.add(key);
    unreported.push({ id: error.case, verdict: 'failed', failure: failureOfError(error) });
  }
  return unreported;
}

export function failureOfError({ check, kind, got }: RunError): Failure {
  if (check === DEATHS_CHECK) return { kind, expected: 'an adapter that still works', got };
  return { kind, expected: 'a valid answer to every request', got, since: ERRORS_SINCE };
}

const keyOf = (id: string, kind: FailureKind): string => `${id} ${isDeath(kind) ? 'death' : kind}`;

/** A hang in a race has the kind of a wrong answer, and only the verdict on that race stands for it. */
function errorOfCase({ id, failure }: Case): string[] {
  if (failure === undefined) return [];
  return failure.kind !== 'answer' || failure.race !== undefined ? [keyOf(id, failure.kind)] : [];
}
