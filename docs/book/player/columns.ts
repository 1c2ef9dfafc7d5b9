/** The columns in which logs are drawn. A long log keeps the entries that matter, and folds the runs between. Pure. */
import type { Cell, Frame } from './frames.js';

/** One index, or a folded run of them. */
export interface Column { readonly from: number; readonly to: number }

/** More columns do not fit beside the story of a report. */
const MOST = 14;
/** Fewer in a folded log, whose indexes have more digits. */
const MOST_IF_FOLDED = 11;

function columnsShowing(shown: readonly number[], length: number): Column[] {
  const starts = [...new Set([1, ...shown.flatMap((index) => [index, index + 1])])]
    .filter((index) => index >= 1 && index <= length).sort((left, right) => left - right);
  return starts.map((from, at) => ({ from, to: (starts[at + 1] ?? length + 1) - 1 }));
}

/** The indexes that a reader looks for, the most important first. */
function landmarks(frames: readonly Frame[], length: number, failures: readonly string[]): number[] {
  const logs = frames.flatMap(({ lanes }) => lanes.map(({ log }) => log));
  const first = (has: (cell: Cell) => boolean): number[] => logs.flatMap((log) => log.find(has)?.index ?? []);
  const named = failures.flatMap((words) => /\b(?:entry|index|at) (\d+)\b/.exec(words)?.slice(1).map(Number) ?? []);
  const marks = [
    ...first(({ reached }) => reached === 'halts'), ...named, ...first(({ reached }) => reached === 'lost'),
    ...frames.flatMap(({ cutover }) => cutover?.index ?? []),
  ];
  return [
    ...marks, length, ...marks.flatMap((index) => [index + 1, index - 1]),
    ...first(({ reached }) => reached === 'appended' || reached === 'committed').flatMap((index) => [index, index - 1]),
    ...first(({ fresh }) => fresh), 1, ...marks.map((index) => index + 2), length - 1,
  ];
}

/**
 * The columns for the indexes 1 to `length`. Frames that are drawn one below the other share them.
 *
 * @param failures messages of a run; an index that one of them names is shown
 */
export function columnsOf(frames: readonly Frame[], length: number, failures: readonly string[] = []): Column[] {
  if (length <= MOST) return columnsShowing(Array.from({ length }, (_, at) => at + 1), length);
  const shown: number[] = [];
  for (const index of landmarks(frames, length, failures)) {
    if (columnsShowing([...shown, index], length).length <= MOST_IF_FOLDED) shown.push(index);
  }
  return columnsShowing(shown, length);
}
