/**
 * The list of known failures, as people edit it: a line for each check, with how it fails, and a remark after `#`.
 *
 *     raft-envelope/unwrap-rejects/raft-unwrap-checks answer authentication-failed  # the order of the checks, to be corrected in 2.3
 *
 * A line with a check alone takes any failure of it.
 */
import { existsSync, realpathSync, renameSync, writeFileSync } from 'node:fs';
import { isReason, reasons } from '../../../spec/reasons.js';
import { InputError } from '../../../spec/common/errors.js';
import { didYouMean } from '../../shared/nearest.js';
import { readText } from '../../shared/read-text.js';
import { ONLY, wordsOf, type Compared } from './baseline.js';
import { failureKind, SYNCS_CHECK, type KnownFailure } from './events.js';
import { printable } from '../../../spec/common/text.js';

const HEAD = '# Known failures of cutcheck: a check, how it fails, and after "#" your remark.';
const KINDS = ['', ...Object.values(ONLY)].flatMap((place) => failureKind.options.map((kind) => `${place}${kind}`));

interface Line { readonly text: string; readonly known: KnownFailure | null; readonly remark: string }

export interface BaselineFile { readonly path: string; readonly lines: readonly Line[]; readonly end: string }

/** @throws InputError naming the line, what was expected and what came */
export function parseBaseline(path: string, text: string, checks: readonly string[]): BaselineFile {
  const ids = new Set([...checks, SYNCS_CHECK]);
  const at = new Map<string, { readonly fails: string; readonly number: number }>();
  const lines = text.replace(/(\r\n?|\n)$/, '').split(/\r\n?|\n/).map((line, index): Line => {
    const hash = line.search(/(^|\s)#/);
    const entry = (hash < 0 ? line : line.slice(0, hash)).trimEnd();
    const remark = hash < 0 ? '' : line.slice(entry.length);
    const [check = '', ...words] = entry.trim().toLowerCase().split(/\s+/);
    if (check === '') return { text: line, known: null, remark };
    const where = `${path}, line ${index + 1}`;
    const wrong = words.find((word) => !KINDS.includes(word) && !isReason(word));
    if (wrong !== undefined) throw new InputError(`${where}: expected a check, its kinds of failure and reasons, and "#" before a remark, got "${printable(wrong, 60)}"${didYouMean(wrong.slice(0, 60), [...KINDS, ...Object.keys(reasons)])}`);
    const fails = wordsOf(words.filter((word) => !isReason(word)), words.filter(isReason));
    const before = at.get(check);
    if (before !== undefined && before.fails !== fails) throw new InputError(`${where}: ${printable(check)} is in line ${before.number} too, with another failure: delete one of them`);
    at.set(check, { fails, number: index + 1 });
    // What a user adds belongs to some runs only.
    return { text: line, known: { check, fails, remark: remark.replace(/^\s*#\s*/, '').trim(), ...(!ids.has(check) && !check.startsWith('extra/') && { gone: true }) }, remark };
  });
  return { path, lines: text === '' ? [] : lines, end: text.includes('\r\n') ? '\r\n' : '\n' };
}

/** `record`: the file need not be there yet. */
export function readBaseline(path: string, there: boolean, checks: readonly string[]): BaselineFile {
  return there ? parseBaseline(path, readText(path), checks) : { path, lines: [{ text: HEAD, known: null, remark: '' }], end: '\n' };
}

export const knownIn = ({ lines }: BaselineFile): KnownFailure[] => lines.flatMap(({ known }) => known ?? []);

/** The file as the run has it: lines of checks that differ are corrected or left out, new failures come last, and all other lines stay. */
export function baselineText({ lines, end }: BaselineFile, { differing }: Compared): string {
  const by = new Map(differing.map((one) => [one.check, one]));
  const kept = lines.flatMap(({ text, known, remark }) => {
    const now = known === null ? undefined : by.get(known.check);
    return now === undefined ? [text] : now.now === undefined ? [] : [`${now.check} ${now.now}${remark}`];
  });
  return [...kept, ...differing.filter(({ is }) => is === 'new').map(({ check, now }) => `${check} ${now}`)].map((line) => `${line}${end}`).join('');
}

/** Writes to another file first, so that the user keeps the remarks in the old one when the disk is full. */
export function writeBaseline(file: BaselineFile, compared: Compared): void {
  try {
    const path = existsSync(file.path) ? realpathSync(file.path) : file.path;
    writeFileSync(`${path}.part`, baselineText(file, compared));
    renameSync(`${path}.part`, path);
  } catch (error) {
    throw new InputError(`--baseline: expected a file that can be written, and ${file.path} cannot be (${(error as NodeJS.ErrnoException).code ?? ''}); it is as it was`);
  }
}
