/**
 * Groups the lines that `--record` adds to a list of known failures, so that a person can review them. Pure.
 *
 *     #
 *     # Cause (2 checks): a node refused to start. H13a: After its first log compaction, no node of a cluster can start
 *     holes/h13a/starts answer log-range
 *     invariants/i2-no-halt answer
 *     #case invariants/i2-no-halt holes/h13a answer
 *
 * The heading is a comment, and the place of a line has no meaning. So every version reads a grouped list alike.
 */
import { count, printable } from '../../spec/common/text.js';
import { isByCase, listedCase } from './known-failures.js';

export interface ListedCause {
  /** What is wrong. */
  readonly summary: string;
  readonly checks: readonly string[];
  readonly cases: readonly string[];
}

const HEADING = /^# Cause \((\d+) checks?\): /;
/** Stands above each heading. */
const RULE = '#';
const LONGEST_SUMMARY = 300;

/**
 * Moves the added lines to the end, below the headings of their causes. All other lines keep their order.
 *
 * @param before the list as the user had it
 * @param after the list with the results of this run
 */
export function groupedByCause(
  before: readonly string[], after: readonly string[], causes: readonly ListedCause[],
): string[] {
  const listed = new Set(before.flatMap((line) => entryOf(line)?.key ?? []));
  const causeOfCheck = firstCauses(causes, ({ checks }) => checks);
  const causeOfCase = firstCauses(causes, ({ cases }) => cases.map(listedCase));
  const groups = new Map(causes.map((cause): [ListedCause, string[]] => [cause, []]));
  const kept: string[] = [];
  for (const line of after) {
    const entry = entryOf(line);
    const isAdded = entry !== null && !listed.has(entry.key);
    const cause = isAdded ? causeOfCase.get(entry.case ?? '') ?? causeOfCheck.get(entry.check) : undefined;
    (cause === undefined ? kept : groups.get(cause))?.push(line);
  }
  const added = [...groups].filter(([, lines]) => lines.length > 0)
    .flatMap(([{ summary }, lines]) => [RULE, heading(checksIn(lines), printable(summary, LONGEST_SUMMARY)), ...lines]);
  return [...withCurrentHeadings(before, kept), ...added];
}

const heading = (checks: number, summary: string): string => `# Cause (${count(checks, 'check')}): ${summary}`;

function firstCauses(
  causes: readonly ListedCause[], keysOf: (cause: ListedCause) => readonly string[],
): Map<string, ListedCause> {
  return new Map(causes.toReversed().flatMap((cause) => keysOf(cause).map((key) => [key, cause] as const)));
}

interface Entry {
  readonly check: string;
  readonly case?: string;
  /** The problems and messages of a check have its key, so they stay with it. */
  readonly key: string;
  readonly isCheck: boolean;
}

/** Null for a comment or a mark. */
function entryOf(line: string): Entry | null {
  const [first = '', second = '', third = ''] = line.trim().toLowerCase().split(/\s+/);
  if (first === '#case') return { check: second, case: third, key: `${second} ${third}`, isCheck: false };
  if (first === '#problem' || first === '#message') return { check: second, key: second, isCheck: false };
  return first === '' || first.startsWith('#') ? null : { check: first, key: first, isCheck: true };
}

/** An invariant counts for the group that has its line. Another group counts it only if it has nothing else. */
function checksIn(lines: readonly string[]): number {
  const entries = lines.flatMap((line) => entryOf(line) ?? []);
  const own = entries.filter(({ isCheck }) => isCheck);
  return new Set((own.length > 0 ? own : entries).map(({ check }) => check)).size;
}

/** The lines below each heading, in the order of the headings. A group ends at a blank line too. */
function groupsIn(lines: readonly string[]): string[][] {
  return lines.flatMap((line, at) => {
    if (!HEADING.test(line)) return [];
    const end = lines.findIndex((next, nextAt) => nextAt > at && (HEADING.test(next) || next.trim() === ''));
    return [lines.slice(at + 1, end < 0 ? undefined : end).filter((next) => entryOf(next) !== null)];
  });
}

/** The cause of a group is fixed, and what is left are invariants that other causes break too. */
const REMAINDER = 'invariants whose failing cases stand under other causes';

const isRemainder = (lines: readonly string[]): boolean =>
  lines.flatMap((line) => entryOf(line) ?? []).every(({ check, isCheck }) => isCheck && isByCase(check));

/** If this run has deleted lines of an earlier group, its heading gets the new count, or goes with the last line. */
function withCurrentHeadings(before: readonly string[], after: readonly string[]): string[] {
  const earlier = groupsIn(before);
  const current = groupsIn(after);
  const lines: string[] = [];
  for (const line of after) {
    const [was = [], now = []] = HEADING.test(line) ? [earlier.shift(), current.shift()] : [];
    const summary = isRemainder(now) ? REMAINDER : line.replace(HEADING, '');
    if (now.length >= was.length) lines.push(line);
    else if (now.length > 0) lines.push(heading(checksIn(now), summary));
    else if (lines.at(-1) === RULE) lines.pop();
  }
  return lines;
}
