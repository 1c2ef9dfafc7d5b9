/**
 * Which failures of races a list of known failures covers. Pure.
 *
 * One bug loses another round of the races in each run. So a listed race stands for all races of its clause, but only
 * with the problems that the list names for it. The cells of the table share one clause, so each stands only for itself.
 */
import { UNNAMED_PROBLEMS, WRONG_STATE_SINCE } from '../../driver/check-versions.js';
import type { Failure, KnownFailure, PlannedCheck, RaceProblemName } from '../../driver/events.js';
import { isRaceCell } from '../../suite/tables/race-scenarios.js';
import { isOlder } from '../../shared/versions.js';

/** A line of the list, with the check that it names. */
export interface ListedRace { readonly check: PlannedCheck; readonly line: KnownFailure }

/** The problems that races could find before problems had names. */
const FOUND_WITHOUT_NAMES: readonly RaceProblemName[] = [
  'plaintext', 'early-ciphertext', 'second-cutover', 'undecryptable', 'repeated-nonce', 'lost-write', 'halt',
  'shared-proposal-id', 'closed-gate',
];

/** The problems that a race could not show when it was added, with the version that first looked for them. */
export const PROBLEMS_SINCE: Partial<Record<RaceProblemName, string>> = { 'wrong-state': WRONG_STATE_SINCE };

const isNewer = ({ since = UNNAMED_PROBLEMS }: PlannedCheck): boolean => isOlder(UNNAMED_PROBLEMS, since);

/** The lines that can cover a failure of this race. */
export function listedRaces(
  check: PlannedCheck, planned: readonly PlannedCheck[], known: ReadonlyMap<string, KnownFailure>,
): ListedRace[] {
  const isAlike = ({ id, race, clause }: PlannedCheck): boolean =>
    race === true && clause === check.clause && id !== check.id && !isRaceCell(id);
  const alike = isRaceCell(check.id) ? [] : planned.filter(isAlike);
  return [check, ...alike].flatMap((one) => {
    const line = known.get(one.id);
    return line === undefined ? [] : [{ check: one, line }];
  });
}

const hasKind = ({ fails }: KnownFailure, kind: string): boolean => fails === '' || fails.split(' ').includes(kind);

function coversProblem(listed: ListedRace, check: PlannedCheck, problem: RaceProblemName): boolean {
  if (listed.line.problems !== undefined) return listed.line.problems.includes(problem);
  if (!hasKind(listed.line, 'answer')) return false;
  // A user has written this line by hand, since a recording would have named the problem.
  if (isNewer(listed.check)) return listed.check.id === check.id;
  return !isNewer(check) && FOUND_WITHOUT_NAMES.includes(problem);
}

/** The problems of a failed race that no line covers. */
export const unknownProblems = (
  check: PlannedCheck, { race }: Failure, lines: readonly ListedRace[],
): RaceProblemName[] =>
  (race?.problems ?? []).filter((problem) => !lines.some((listed) => coversProblem(listed, check, problem)));

export function isKnownRace(check: PlannedCheck, failure: Failure, lines: readonly ListedRace[]): boolean {
  if (failure.race !== undefined) return unknownProblems(check, failure, lines).length === 0;
  // Such a failure, an exception for example, has only its kind.
  return lines.some((listed) => hasKind(listed.line, failure.kind) && (isNewer(listed.check) || !isNewer(check)));
}
