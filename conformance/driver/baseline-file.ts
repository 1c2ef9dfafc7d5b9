/**
 * Reads and writes the list of known failures. Users edit it: each line has a check, how it fails, and a remark after `#`.
 *
 *     raft-envelope/unwrap-rejects/raft-unwrap-checks answer authentication-failed  # the order of the checks, to be corrected in 2.3
 *
 * A line with a check alone accepts any failure of it. An invariant also has a line for each failing case, which earlier
 * versions read as a comment:
 *
 *     invariants/i2-no-halt answer
 *     #case invariants/i2-no-halt holes/h2 answer
 */
import { existsSync, realpathSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { isReason, reasons } from '../../spec/reasons.js';
import { InputError } from '../../spec/common/errors.js';
import { didYouMean } from '../shared/nearest.js';
import { groupedByCause, type ListedCause } from './cause-groups.js';
import { readText } from '../shared/read-text.js';
import {
  dataRaceIn, failingCases, isByCase, ONLY, raceKey, STAMP, wordsOf, type Compared,
} from './known-failures.js';
import {
  ADAPTER_CHECKS, DRAWN, failureKind, raceProblemName, type KnownFailure, type RaceProblemName,
} from './events.js';
import { SYNCED_ROLES } from './process/sync-checks.js';
import { printable } from '../../spec/common/text.js';

const HEAD = '# Known failures of cutcheck: a check, how it fails, and after "#" your remark.';
const KINDS = ['', ...Object.values(ONLY)].flatMap((place) => failureKind.options.map((kind) => `${place}${kind}`));

const CASE = '#case';

interface Line {
  readonly text: string;
  readonly known: KnownFailure | null;
  readonly ofCase?: { readonly check: string; readonly case: string; readonly fails: string };
  readonly ofProblem?: { readonly check: string; readonly problem: RaceProblemName };
  readonly remark: string;
}

const PROBLEM = /^\s*#problem\s+([^\s#]+\/\S+)\s*([^#]*)/i;

/** Reads `#problem CHECK NAME`, which narrows the line of a race. Null for any other line. @throws InputError */
function problemLine(text: string, where: string): Line | null {
  const [, check, name = ''] = PROBLEM.exec(text.toLowerCase()) ?? [];
  if (check === undefined) return null;
  const { data: problem } = raceProblemName.safeParse(name.trim());
  if (problem !== undefined) return { text, known: null, ofProblem: { check, problem }, remark: '' };
  throw new InputError(`${where}: expected one of ${raceProblemName.options.join(', ')} after the check, `
    + `got "${printable(name.trim(), 60)}"${didYouMean(name.trim().slice(0, 60), raceProblemName.options)}`);
}

export interface BaselineFile {
  readonly path: string;
  readonly lines: readonly Line[];
  readonly end: string;
  /** The text as it was read. Null: there was no file. */
  readonly source: string | null;
}

const CONFLICT_MARKER = /^\s*(<{7,}|={7,}|>{7,}|\|{7,})(\s|$)/;

/** @throws InputError */
function refuseConflict(path: string, lines: readonly string[]): void {
  const at = lines.findIndex((line) => CONFLICT_MARKER.test(line));
  if (at < 0) return;
  throw new InputError(`${path}, line ${at + 1}: expected a known failure, got "${printable(lines[at] ?? '', 60)}", `
    + 'the marker of a merge conflict: resolve the conflict, and delete its markers');
}

/** @throws InputError naming the line, and the expected and the actual text */
export function parseBaseline(path: string, text: string, checks: readonly string[]): BaselineFile {
  const ids = new Set([...checks, ...SYNCED_ROLES.keys(), ...ADAPTER_CHECKS.map(({ id }) => id)]);
  const at = new Map<string, { readonly fails: string; readonly number: number }>();
  const texts = text.replace(/(\r\n?|\n)$/, '').split(/\r\n?|\n/);
  refuseConflict(path, texts);
  const lines = texts.map((line, index): Line => {
    const where = `${path}, line ${index + 1}`;
    const ofRace = problemLine(line, where);
    if (ofRace !== null) return ofRace;
    const [first, second = ''] = line.trim().toLowerCase().split(/\s+/);
    const isCase = first === CASE && isByCase(second);
    const body = isCase ? line.trimStart().slice(CASE.length) : line;
    const hash = body.search(/(^|\s)#/);
    const entry = (hash < 0 ? body : body.slice(0, hash)).trimEnd();
    const remark = hash < 0 ? '' : body.slice(entry.length);
    const [check = '', ...words] = entry.trim().toLowerCase().split(/\s+/);
    if (check === '') return { text: line, known: null, remark };
    const id = isCase ? words.shift() : '';
    if (id === undefined) throw new InputError(`${where}: expected a case after "${CASE} ${printable(check, 60)}", got nothing`);
    const wrong = words.find((word) => !KINDS.includes(word) && !isReason(word));
    if (wrong !== undefined) throw new InputError(`${where}: expected a check, its kinds of failure and reasons, and "#" before a remark, got "${printable(wrong, 60)}"${didYouMean(wrong.slice(0, 60), [...KINDS, ...Object.keys(reasons)])}`);
    const fails = wordsOf(words.filter((word) => !isReason(word)), words.filter(isReason));
    if (isCase) return { text: line, known: null, ofCase: { check, case: id, fails }, remark };
    const before = at.get(check);
    if (before !== undefined && before.fails !== fails) throw new InputError(`${where}: ${printable(check)} is in line ${before.number} too, with another failure: delete one of them`);
    at.set(check, { fails, number: index + 1 });
    // A check of the user's own scenarios is never reported as gone, since only some runs load it.
    return { text: line, known: { check, fails, remark: remark.replace(/^\s*#\s*/, '').trim(), ...(!ids.has(check) && !check.startsWith('extra/') && { gone: true }) }, remark };
  });
  return { path, lines: text === '' ? [] : lines, end: text.includes('\r\n') ? '\r\n' : '\n', source: text };
}

/** Reads the list. @param there false if the file does not exist yet, which gives an empty list */
export function readBaseline(path: string, there: boolean, checks: readonly string[]): BaselineFile {
  if (there) return parseBaseline(path, readText(path), checks);
  return { path, lines: [{ text: HEAD, known: null, remark: '' }], end: '\n', source: null };
}

/**
 * Returns the known failures. A line of a case or problem counts only if its check has a line too, which may be
 * repeated.
 */
export function knownIn({ lines }: BaselineFile): KnownFailure[] {
  const checks = new Map<string, KnownFailure>();
  for (const known of lines.flatMap((line) => line.known ?? [])) {
    checks.set(known.check, { ...known, remark: checks.get(known.check)?.remark || known.remark });
  }
  return [...checks.values()].map((known) => {
    const cases = lines.flatMap(({ ofCase }) =>
      ofCase?.check === known.check ? [{ case: ofCase.case, fails: ofCase.fails }] : []);
    const problems = lines.flatMap(({ ofProblem }) => ofProblem?.check === known.check ? [ofProblem.problem] : []);
    return { ...known, ...cases.length > 0 && { cases }, ...problems.length > 0 && { problems } };
  });
}

/**
 * Adds a line for each check of which the list has only cases. A list of 0.11.0 has that line only in the first group
 * of causes, so deleting that group loses it.
 */
export function withLinesOfCases(file: BaselineFile): BaselineFile {
  const listed = new Set(file.lines.flatMap(({ known }) => known?.check ?? []));
  const lines = file.lines.flatMap((line): Line[] => {
    if (line.ofCase === undefined || listed.has(line.ofCase.check)) return [line];
    const { check, case: id, fails: kinds } = line.ofCase;
    listed.add(check);
    const place = id.startsWith(DRAWN) ? ONLY.drawn : id.includes('@') ? ONLY.crash : '';
    const fails = kinds.replace(/\S+/g, (word) => failureKind.safeParse(word).success ? place + word : word);
    return [{ text: `${check} ${fails}`.trimEnd(), known: { check, fails, remark: '' }, remark: '' }, line];
  });
  return { ...file, lines };
}

/** The list without its failures in random histories. A check that has no other failure loses its own line too. */
export function withoutHistories(file: BaselineFile): BaselineFile {
  const cases = file.lines.flatMap(({ ofCase }) => ofCase ?? []);
  const isOfHistories = ({ check, fails }: KnownFailure): boolean => {
    const own = cases.filter((one) => one.check === check);
    return own.length === 0 ? fails.startsWith(ONLY.drawn) : own.every((one) => one.case.startsWith(DRAWN));
  };
  const lines = file.lines.filter(({ known, ofCase }) =>
    known === null ? ofCase?.case.startsWith(DRAWN) !== true : !isOfHistories(known));
  return { ...file, lines };
}

/** The version of the suite that has recorded the list, if it says so. */
export const versionOf = ({ lines }: BaselineFile): string | undefined =>
  lines.map(({ text }) => STAMP.exec(text)?.[1]).find((version) => version !== undefined);

/** Returns the list with this version in its line "Recorded with". */
export function stamped(file: BaselineFile, version: string): BaselineFile {
  const stamp = { text: `# Recorded with cutcheck ${version}`, known: null, remark: '' };
  const old = file.lines.findIndex(({ text }) => STAMP.test(text));
  const text = file.lines[old]?.text.replace(STAMP, stamp.text);
  if (text !== undefined) return { ...file, lines: file.lines.with(old, { ...stamp, text }) };
  return { ...file, lines: file.lines.toSpliced(file.lines[0]?.text === HEAD ? 1 : 0, 0, stamp) };
}

const REPAIRS = /^\s*#repairs(?:\s+([^\s#]+\/\S+))?\s*(?:#.*)?$/i;

/** The checks of repairs that the list covers under `proposal`: `#repairs` means all, and `#repairs CHECK` one. */
export function repairsIn({ lines }: BaselineFile): 'all' | string[] {
  const marks = lines.map(({ text }) => REPAIRS.exec(text)).filter((mark) => mark !== null);
  const checks = marks.flatMap(([, check]) => check?.toLowerCase() ?? []);
  return checks.length < marks.length ? 'all' : checks;
}

const hasRemark = (mark: string): boolean => mark.indexOf('#') !== mark.lastIndexOf('#');

/** The list, extended to cover these checks of repairs. */
export function withRepairs(file: BaselineFile, added: 'all' | readonly string[]): BaselineFile {
  const covered = repairsIn(file);
  if (covered === 'all') return file;
  const kept = file.lines.filter(({ text }) => added !== 'all' || !REPAIRS.test(text) || hasRemark(text));
  const marks = added === 'all' ? ['#repairs']
    : added.filter((check) => !covered.includes(check)).map((check) => `#repairs ${check}`);
  return { ...file, lines: [...kept, ...marks.map((text) => ({ text, known: null, remark: '' }))] };
}

const NOT_RUN = /^\s*#not-run(?:\s+([^\s#]+\/\S+))?\s*(?:#.*)?$/i;

/** The checks marked `#not-run`, whose situation did not arise. A bare mark gives none; without any mark, undefined. */
export function notRunIn({ lines }: BaselineFile): string[] | undefined {
  const marks = lines.map(({ text }) => NOT_RUN.exec(text)).filter((mark) => mark !== null);
  return marks.length === 0 ? undefined : marks.flatMap(([, check]) => check?.toLowerCase() ?? []);
}

/** The list with exactly these checks marked as not run. Marks that stay keep their place and remark. */
export function withNotRun(file: BaselineFile, checks: readonly string[]): BaselineFile {
  const kept = file.lines.filter(({ text }) => {
    const check = NOT_RUN.exec(text)?.[1];
    return check === undefined || checks.includes(check.toLowerCase());
  });
  const listed = notRunIn({ ...file, lines: kept });
  const marks = checks.filter((check) => listed?.includes(check) !== true).map((check) => `#not-run ${check}`);
  if (listed === undefined && marks.length === 0) marks.push('#not-run');
  return { ...file, lines: [...kept, ...marks.map((text) => ({ text, known: null, remark: '' }))] };
}

const PREEMPTIONS = /^\s*#preemptions\s*(?:#.*)?$/i;

export const hasPreemptions = ({ lines }: BaselineFile): boolean => lines.some(({ text }) => PREEMPTIONS.test(text));

/** The list with or without the mark that its adapter was built with preemptions. */
export function withPreemptions(file: BaselineFile, isMarked: boolean): BaselineFile {
  if (hasPreemptions(file) === isMarked) return file;
  if (isMarked) return { ...file, lines: [...file.lines, { text: '#preemptions', known: null, remark: '' }] };
  return { ...file, lines: file.lines.filter(({ text }) => !PREEMPTIONS.test(text)) };
}

/** The list with these problems of a race, below its line. A race without a line gets one. */
export function withProblems(file: BaselineFile, check: string, problems: readonly RaceProblemName[]): BaselineFile {
  const isListed = file.lines.some(({ known }) => known?.check === check);
  // Problems whose race the user has deleted must not come back with it.
  const lines = isListed ? file.lines : [
    ...file.lines.filter(({ ofProblem }) => ofProblem?.check !== check),
    { text: `${check} answer`, known: { check, fails: 'answer', remark: '' }, remark: '' },
  ];
  const added = problems
    .filter((problem) => !lines.some(({ ofProblem }) => ofProblem?.check === check && ofProblem.problem === problem))
    .map((problem) => ({ check, problem }))
    .map((ofProblem) => ({ text: `#problem ${check} ${ofProblem.problem}`, known: null, ofProblem, remark: '' }));
  const last = lines.findLastIndex(({ known, ofProblem }) => (known ?? ofProblem)?.check === check);
  return { ...file, lines: lines.toSpliced(last + 1, 0, ...added) };
}

export const dataRacesIn = ({ lines }: BaselineFile): string[] => lines.flatMap(({ text }) => dataRaceIn(text) ?? []);

/** The list with a line for this data race. It needs no line of a check, so it excuses no panic. */
export function withDataRace(file: BaselineFile, name: string): BaselineFile {
  if (dataRacesIn(file).includes(raceKey(name))) return file;
  return { ...file, lines: [...file.lines, { text: `#data-race ${name}`, known: null, remark: '' }] };
}

/** The failures of a run, as in report.json. */
type Failures = readonly {
  readonly check: string; readonly case: string; readonly kind: string; readonly data_race?: string | undefined;
}[];

/**
 * Updates the lines from a run. The lines of differing checks are corrected or removed, new failures are appended, and
 * all other lines stay. An invariant gets a line for each of its `failures`.
 */
function recordedLines({ lines }: BaselineFile, compared: Compared, failures: Failures): string[] {
  const differing = compared.differing.filter((one) => one.data_race === undefined);
  const failingOf = (check: string): Map<string, string> =>
    failingCases(isByCase(check) ? failures.filter((one) => one.check === check && one.data_race === undefined) : []);
  const checks = new Set(lines.flatMap(({ known }) => known?.check ?? []));
  const cases = lines.flatMap(({ ofCase }) => ofCase ?? []);
  const listed = new Set(cases.map((one) => `${one.check} ${one.case}`));
  const addedCases = (check: string): string[] => [...failingOf(check)]
    .flatMap(([id, fails]) => listed.has(`${check} ${id}`) ? [] : `${CASE} ${check} ${id} ${fails}`);
  const isOver = (check: string, id?: string): boolean => differing.some((one) => one.check === check
    && one.now === undefined && (one.cases === undefined || (id !== undefined && one.cases.includes(id))));
  /** Without its last case, the line of a check would accept every case. */
  const losesLastCase = (check: string): boolean => {
    const own = cases.filter((one) => one.check === check);
    return own.length > 0 && own.every((one) => isOver(check, one.case)) && addedCases(check).length === 0;
  };

  const extended = new Set<string>();
  const kept = lines.flatMap(({ text, known, ofCase, remark }): string[] => {
    if (ofCase !== undefined) {
      const { check, case: id, fails } = ofCase;
      const now = failingOf(check).get(id) ?? fails;
      if (isOver(check, id)) return [];
      return [fails === '' || now === fails ? text : `${CASE} ${check} ${id} ${now}${remark}`];
    }
    if (known === null) return [text];
    if (isOver(known.check) || losesLastCase(known.check)) return [];
    const now = differing.find((one) => one.check === known.check && one.now !== undefined)?.now;
    const added = extended.has(known.check) ? [] : addedCases(known.check);
    extended.add(known.check);
    return [now === undefined ? text : `${known.check} ${now}${remark}`, ...added];
  });
  const added = differing.filter(({ check, is }) => is === 'new' && !checks.has(check))
    .flatMap(({ check, now }) => [`${check} ${now}`, ...addedCases(check)]);
  return [...kept, ...added];
}

/** The text of the list after a recording, with the added lines grouped by their causes. */
export function baselineText(
  file: BaselineFile, compared: Compared, failures: Failures = [], causes: readonly ListedCause[] = [],
): string {
  const before = file.source?.split(/\r\n?|\n/) ?? [HEAD];
  return groupedByCause(before, recordedLines(file, compared, failures), causes)
    .map((line) => `${line}${file.end}`).join('');
}

/**
 * Replaces the list, unless someone has changed it since it was read. Writes to another file first, so that the user
 * keeps the remarks in the old one when the disk is full.
 *
 * @throws InputError
 */
export function writeBaselineText(file: BaselineFile, text: string): void {
  const path = existsSync(file.path) ? realpathSync(file.path) : file.path;
  const part = `${path}.${process.pid}.part`;
  let target = path;
  try {
    writeFileSync(part, text);
    if (hasChanged(file)) target = unusedPath(`${path}.new`);
    renameSync(part, target);
  } catch (error) {
    if (existsSync(part)) rmSync(part);
    throw new InputError(`--baseline: cannot write ${file.path} (${(error as NodeJS.ErrnoException).code ?? ''}); the file is unchanged`);
  }
  if (target === path) return;
  throw new InputError(`--record: ${file.path} has changed during the run, so it is left as it is. `
    + `The result of this run is in ${target}: merge the two, or record again`);
}

function hasChanged({ path, source }: BaselineFile): boolean {
  try {
    return (existsSync(path) ? readText(path) : null) !== source;
  } catch (error) {
    // The file was readable at the start, so it has changed.
    if (error instanceof InputError) return true;
    throw error;
  }
}

/** Finds a name that is not taken, so that an earlier unmerged result is not overwritten. */
function unusedPath(start: string): string {
  let path = start;
  for (let number = 2; existsSync(path); number += 1) path = `${start}${number}`;
  return path;
}
