/**
 * Likeness: a store that fails the same checks with the same answers as a known mutant probably has the same fault. Pure.
 *
 * `test/runner/diagnosis/causes.test.ts` measures how often the guess is right on mutants that the record does not have.
 */
import type { TalliedCheck } from './tally.js';

/** A known fault: a mutant of the reference, what is wrong with it, and each `<check> <answer>` by which it was caught. */
export interface KnownFault {
  readonly id: string;
  readonly wrong: string;
  readonly clause: string;
  readonly caught: ReadonlySet<string>;
}

/** Fewer failures say too little. */
const FEWEST = 3;
/** So much of what the two failed is the same, and so much less of it with every fault of another clause. */
const [LIKE, AHEAD] = [0.75, 0.2];

/** What a store has failed, in the words of the record. */
export const answersOf = (failing: readonly TalliedCheck[]): ReadonlySet<string> => new Set(failing.flatMap(({ check, cases }) =>
  cases.flatMap(({ failure }) => failure?.answer === undefined ? [] : [`${check.id} ${[failure.answer.result, failure.answer.reasons.join('+')].filter((part) => part !== '').join(' ')}`])));

/** The known fault that it looks like; null where that is not sure. */
export function looksLike(failed: ReadonlySet<string>, known: readonly KnownFault[]): KnownFault | null {
  if (failed.size < FEWEST) return null;
  const ranked = known.map((fault) => ({ fault, like: likeness(failed, fault.caught) })).sort((left, right) => right.like - left.like);
  const [first] = ranked;
  if (first === undefined || first.like < LIKE) return null;
  const other = ranked.find(({ fault }) => fault.clause !== first.fault.clause);
  return other !== undefined && first.like - other.like < AHEAD ? null : first.fault;
}

/** The part of both that is the same. */
function likeness(left: ReadonlySet<string>, right: ReadonlySet<string>): number {
  const same = [...left].filter((one) => right.has(one)).length;
  return same / (left.size + right.size - same);
}
