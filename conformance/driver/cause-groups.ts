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
 * Each group stands alone: a user may delete it, and the other lines mean what they meant.
 */
import { count, printable } from '../../spec/common/text.js';
import { dataRaceIn, isByCase, listedCase, raceKey, STAMP } from './known-failures.js';

export interface ListedCause {
  /** What is wrong. Causes with the same summary share a group, also with those of an earlier recording. */
  readonly summary: string;
  readonly checks: readonly string[];
  readonly cases: readonly string[];
  readonly dataRace?: string | undefined;
}

/** A group, or the lines before or between groups. */
interface Section {
  /** The heading, and the rule above it. Empty outside a group. */
  head: readonly string[];
  lines: string[];
}

const HEADING = /^# Cause \((\d+) checks?\): /;
/** Stands above each heading. */
const RULE = '#';
const LONGEST_SUMMARY = 300;

/** The summary of the failures for want of one repair. */
export const missingRepair = (clause: string, rule: string): string => `a missing repair: ${clause}. ${rule}`;

/** The titles of findings, each with the repair that the store lacks if the run shows that. */
export const findingSummary = (repairs: ReadonlyMap<string, string | undefined>): string =>
  [...repairs].map(([title, clause]) => clause === undefined ? title : `${title} (${clause})`).join('. Also ');

/**
 * A missing repair goes by its clause, since another recording may word the rest otherwise. Findings go by the first
 * title, since older lists name nothing else.
 */
const identityOf = (summary: string): string => /^a missing repair: \S+\.(?= |$)/.exec(summary)?.[0]
  ?? summary.replace(/(\b[HN]\d+[a-z]?: .*?)( \(repair\/|\. Also ).*/, '$1');

/** A heading that gains the lines of another finding gains its title too. */
function withFindingOf(summary: string, line: string): string {
  const [, title, id = ''] = /^a missing repair: \S+\. (([HN]\d+[a-z]?): .*)/.exec(summary) ?? [];
  return title === undefined || line.split(/\W/).includes(id) ? line : `${line} ${title}`;
}

/**
 * Moves the added lines below the headings of their causes. The user's lines keep their order.
 *
 * @param before the list as the user had it
 * @param after the list with the results of this run, and with the same headings
 */
export function groupedByCause(
  before: readonly string[], after: readonly string[], causes: readonly ListedCause[],
): string[] {
  const sections = sectionsOf(after);
  const added = takeAddedLines(sections, before, causes);
  for (const [summary, lines] of added) sectionFor(summary, sections).lines.push(...lines);
  placeInvariantLines(sections);

  const earlier = sectionsOf(before).filter(isGroup);
  return sections.flatMap((section) => isGroup(section) ? groupLines(section, earlier.shift()) : section.lines);
}

const isGroup = ({ head }: Section): boolean => head.length > 0;
const summaryOf = ({ head }: Section): string | undefined => head.at(-1)?.replace(HEADING, '');
const heading = (checks: number, summary: string): string => `# Cause (${count(checks, 'check')}): ${summary}`;

/** The first section is never a group. A group ends at a blank line too. */
function sectionsOf(lines: readonly string[]): Section[] {
  let current: Section = { head: [], lines: [] };
  const sections = [current];
  for (const line of lines) {
    if (HEADING.test(line)) {
      const rule = current.lines.at(-1) === RULE ? current.lines.splice(-1) : [];
      current = { head: [...rule, line], lines: [] };
    } else if (isGroup(current) && line.trim() === '') current = { head: [], lines: [line] };
    else current.lines.push(line);
    if (current !== sections.at(-1)) sections.push(current);
  }
  return sections;
}

/** Takes the new lines out of the sections, and sorts them by summary. Null stands for the lines without a cause. */
function takeAddedLines(
  sections: readonly Section[], before: readonly string[], causes: readonly ListedCause[],
): Map<string | null, string[]> {
  const listed = new Set([...before, ...entriesIn(before).map(({ key }) => key)]);
  const ofCheck = firstSummaries(causes, ({ checks, dataRace }) =>
    dataRace === undefined ? checks : [raceKey(dataRace)]);
  const ofCase = firstSummaries(causes, ({ cases }) => cases.map(listedCase));

  /** Undefined: the line stays where it is. */
  const placeOf = (line: string): string | null | undefined => {
    const entry = entryOf(line);
    if (listed.has(entry?.key ?? line)) return undefined;
    // A mark such as `#repairs` is about the whole list, so it must not go with a group.
    if (entry === null) return STAMP.test(line) ? undefined : null;
    const summary = ofCase.get(entry.case ?? '') ?? ofCheck.get(entry.check);
    return summary ?? (listed.has(entry.check) ? undefined : null);
  };
  const added = new Map([null, ...causes.map(shownSummary)].map((summary): [string | null, string[]] => [summary, []]));
  for (const section of sections) {
    for (const line of section.lines.splice(0)) {
      const place = placeOf(line);
      (place === undefined ? section.lines : added.get(place))?.push(line);
    }
  }
  return new Map([...added].filter(([, lines]) => lines.length > 0));
}

const shownSummary = ({ summary }: ListedCause): string => printable(summary, LONGEST_SUMMARY).trimEnd();

function firstSummaries(
  causes: readonly ListedCause[], keysOf: (cause: ListedCause) => readonly string[],
): Map<string, string> {
  return new Map(causes.toReversed()
    .flatMap((cause) => keysOf(cause).map((key) => [key.toLowerCase(), shownSummary(cause)] as const)));
}

/** Adds a group if no section has this summary. Lines without a cause stand above all groups. */
function sectionFor(summary: string | null, sections: Section[]): Section {
  const found = summary === null ? sections[0]
    : sections.find((section) => isGroup(section) && identityOf(summaryOf(section) ?? '') === identityOf(summary));
  if (found !== undefined) {
    found.head = found.head.map((line) => line === RULE ? line : withFindingOf(summary ?? '', line));
    return found;
  }
  const group = { head: [RULE, heading(0, summary ?? '')], lines: [] };
  sections.push(group);
  return group;
}

/**
 * Puts the line of an invariant into each section that has its cases, and into no other. Cases count only with that
 * line, and without cases it would accept every case.
 */
function placeInvariantLines(sections: readonly Section[]): void {
  const all = sections.flatMap(({ lines }) => lines);
  const withCases = new Set(entriesIn(all).filter((entry) => entry.case !== undefined).map(({ check }) => check));
  for (const check of withCases) {
    const isLine = (line: string): boolean => entryOf(line)?.key === check;
    const isCase = (line: string): boolean => entryOf(line)?.check === check && !isLine(line);
    const copy = all.find(isLine)?.replace(REMARK, '');
    if (copy === undefined) continue;

    let remarks = '';
    for (const section of sections.filter(({ lines }) => !lines.some(isCase))) {
      remarks += section.lines.filter(isLine).map((line) => REMARK.exec(line)?.[0] ?? '').join('');
      section.lines = section.lines.filter((line) => !isLine(line));
    }
    for (const section of sections.filter(({ lines }) => lines.some(isCase))) {
      if (!section.lines.some(isLine)) section.lines.splice(section.lines.findIndex(isCase), 0, copy);
      // The first line that stays inherits the remarks of those that went.
      section.lines[section.lines.findIndex(isLine)] += remarks;
      remarks = '';
    }
  }
}

const REMARK = /\s+#.*/;

/** If this run has changed a group, its heading gets the new count, or goes with the last line. */
function groupLines(group: Section, earlier: Section | undefined): string[] {
  const { head, lines } = group;
  if (earlier !== undefined && keysIn(earlier) === keysIn(group)) return [...head, ...lines];
  if (checksIn(group) === 0) return lines;
  return [...head.slice(0, -1), heading(checksIn(group), summaryOf(group) ?? ''), ...lines];
}

const keysIn = ({ lines }: Section): string => entriesIn(lines).map(({ key }) => key).join('\n');
const checksIn = ({ lines }: Section): number => new Set(entriesIn(lines).map(({ check }) => check)).size;

interface Entry {
  /** For a data race, its name. */
  readonly check: string;
  readonly case?: string;
  /** The problems and messages of a check have its key, so they stay with it. */
  readonly key: string;
}

const entriesIn = (lines: readonly string[]): Entry[] => lines.flatMap((line) => entryOf(line) ?? []);

/** Null for a comment or a mark. */
function entryOf(line: string): Entry | null {
  const [first = '', second = '', third = ''] = line.trim().toLowerCase().split(/\s+/);
  if (first === '#case' && isByCase(second)) return { check: second, case: third, key: `${second} ${third}` };
  if (first === '#problem' || first === '#message') return { check: second, key: second };
  const name = first.startsWith('#') ? dataRaceIn(line) : first;
  return name === undefined || name === '' ? null : { check: name, key: name };
}
