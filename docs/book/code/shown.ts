/**
 * Which code is shown with a clause. What the file of the same name has comes first; other files come in where it has nothing, with what
 * implements few other clauses before what implements many.
 */
import type { ClauseTag } from './traceability.js';
import type { Lines } from './pieces.js';

/** So many declarations of other files are shown; the others are named. */
const OTHERS = 3;
/** A longer one is shown only where there is nothing else. */
const LONG = 60;

export interface Shown {
  /** Best first. */
  readonly code: readonly ClauseTag[];
  /** Those that are only named. */
  readonly named: readonly ClauseTag[];
}

/** A rule in one line is the heart of its clause; a function that keeps seven clauses is where the line is used. */
const byWeight = (left: ClauseTag, right: ClauseTag): number => left.clauses.length - right.clauses.length || (left.to - left.line) - (right.to - right.line);

/**
 * @param own the file that has the name of the page, or null
 * @param hasSteps true if the clause is a step or lists steps. Then the order of the file counts, which has its steps first
 */
export function shownCode(operations: readonly ClauseTag[], own: string | null, hasSteps = false): Shown {
  const here = operations.filter(({ file }) => file === own).sort(hasSteps ? (left, right) => left.line - right.line : byWeight);
  const others = operations.filter(({ file }) => file !== own).sort(byWeight);
  if (here.length > 0) return { code: here, named: others };
  const short = others.filter(({ line, to }) => to - line < LONG);
  const code = (short.length > 0 ? short : others).slice(0, OTHERS);
  return { code, named: others.filter((tag) => !code.includes(tag)) };
}

/**
 * The lines to highlight for a clause, by file. Where a function has numbered comments and the text names the steps of the clause, only the lines of
 * those steps are lit.
 */
export function litLines({ from, to }: Lines, steps: readonly (readonly number[])[], wanted: readonly number[]): Lines[] {
  const lit: Lines[] = [];
  for (let line = from; line <= to; line += 1) {
    if (!(steps[line - 1] ?? []).some((step) => wanted.includes(step))) continue;
    const last = lit.at(-1);
    if (last !== undefined && last.to === line - 1) lit[lit.length - 1] = { from: last.from, to: line };
    else lit.push({ from: line, to: line });
  }
  return lit.length === 0 ? [{ from, to }] : lit;
}
