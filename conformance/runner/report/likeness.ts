/**
 * Matches a store's failures with the known mutants: a store that fails the same checks with the same answers probably
 * has the same bug. Pure.
 *
 * `test/runner/diagnosis/causes.test.ts` measures how often the guess is right on mutants that the record does not
 * have.
 */
import type { TalliedCheck } from './tally.js';

/** A mutant of the reference. `wrong` describes its bug, and `caught` has each `<check> <answer>` that kills it. */
export interface KnownFault {
  readonly id: string;
  readonly wrong: string;
  readonly clause: string;
  readonly caught: ReadonlySet<string>;
}

/** With fewer failures than this, a match would be chance. */
const MIN_FAILURES = 3;
/** The similarity that a match needs, and its required lead over the best mutant of another clause. */
const [MIN_SIMILARITY, MIN_LEAD] = [0.75, 0.2];

/** Returns a store's failures in the form of `KnownFault.caught`. */
export const answersOf = (failing: readonly TalliedCheck[]): ReadonlySet<string> => new Set(failing.flatMap(({ check, cases }) =>
  cases.flatMap(({ failure }) => failure?.answer === undefined ? [] : [`${check.id} ${[failure.answer.result, failure.answer.reasons.join('+')].filter((part) => part !== '').join(' ')}`])));

/** Returns the mutant that best matches these failures, or null if the match is weak or ambiguous. */
export function looksLike(failed: ReadonlySet<string>, known: readonly KnownFault[]): KnownFault | null {
  if (failed.size < MIN_FAILURES) return null;
  const ranked = known.map((fault) => ({ fault, like: similarity(failed, fault.caught) })).sort((left, right) => right.like - left.like);
  const [first] = ranked;
  if (first === undefined || first.like < MIN_SIMILARITY) return null;
  const other = ranked.find(({ fault }) => fault.clause !== first.fault.clause);
  return other !== undefined && first.like - other.like < MIN_LEAD ? null : first.fault;
}

/** The Jaccard index: the size of the intersection divided by that of the union. */
function similarity(left: ReadonlySet<string>, right: ReadonlySet<string>): number {
  const same = [...left].filter((one) => right.has(one)).length;
  return same / (left.size + right.size - same);
}
