/** The verdict by milestone: a row each for base, 6E-1, 6E-2, 6E-3 and the repairs. Pure. */
import { count } from '../../../spec/common/text.js';
import { COLUMNS } from '../../shared/fit-line.js';
import { ROWS } from './events.js';
import type { MilestoneRow } from './schema.js';
import { shelfOf, type TalliedCheck, type Tally } from './tally.js';

/** Empty if the adapter never answered the handshake. */
export function milestoneRows({ run, plan, checks }: Tally): MilestoneRow[] {
  if (plan === null) return [];
  return ROWS.map((name) => {
    const own = checks.filter(({ check }) => check.row === name);
    const passed = own.filter(({ verdict }) => verdict === 'passed');
    const failed = own.filter(({ verdict }) => verdict === 'failed' || verdict === 'unsupported');
    const undeclared = own.filter(({ verdict }) => verdict === 'not-declared');
    return {
      name,
      required: own.length > 0 && (name !== 'repairs' || run.profile === 'repaired'),
      passed: passed.length,
      failed: failed.length,
      not_run: own.length - passed.length - failed.length,
      undeclared: undeclared.length,
      needs: needsOf(undeclared),
      by_kit: passed.filter(({ check }) => check.kit === true).length,
    };
  });
}

/** What the adapter would have to declare; the need of most checks comes first, and the formats last. */
function needsOf(undeclared: readonly TalliedCheck[]): string[] {
  const counts = new Map<string, number>();
  const formats = new Set<string>();
  for (const { check } of undeclared) {
    if (check.kind === undefined && check.lacks === undefined) formats.add(`format ${shelfOf(check)}`);
    for (const need of check.lacks ?? []) counts.set(need, (counts.get(need) ?? 0) + 1);
  }
  const needs = [...counts].sort(([, left], [, right]) => right - left).map(([need]) => need);
  return [...needs, ...formats];
}

/** Names the required rows in which the adapter cannot run every check. Empty if there is none. */
export function partlyTested(rows: readonly MilestoneRow[]): string {
  const required = rows.filter((row) => row.required);
  const partial = required.filter((row) => row.undeclared > 0).map((row) => row.name);
  if (partial.length === 0) return '';
  if (partial.length === required.length && partial.length > 2) return 'every milestone tested in part';
  return `${partial.join(', ')} tested in part`;
}

/** What a row says beside its numbers. */
export function remarksOn(row: MilestoneRow, { milestone }: Tally['run']): string[] {
  const isEmpty = row.passed + row.failed + row.not_run === 0;
  if (isEmpty) return [milestone === undefined ? 'no checks' : `not required at milestone ${milestone}`];
  const remarks: string[] = [];
  if (!row.required) remarks.push('not required by this profile');
  if (row.needs.length > 0) remarks.push(`needs ${withFoldedFormats(row.needs).join(', ')}`);
  if (row.not_run > row.undeclared) remarks.push(`${row.not_run - row.undeclared} not selected`);
  if (row.by_kit > 0) remarks.push(`the kit answered ${row.by_kit}`);
  return remarks;
}

/** More than two formats are given as a number; report.json has their names. */
function withFoldedFormats(needs: readonly string[]): readonly string[] {
  const others = needs.filter((need) => !need.startsWith('format '));
  const formats = needs.length - others.length;
  return formats > 2 ? [...others, count(formats, 'format')] : needs;
}

/** The rows as a table for the console. */
export function milestoneTable(rows: readonly MilestoneRow[], run: Tally['run']): string[] {
  if (rows.every((row) => row.passed + row.failed + row.not_run === 0)) return [];
  const cells = (name: string, ...numbers: readonly (string | number)[]): string =>
    `  ${name.padEnd(7)}${numbers.map((number) => String(number).padStart(9)).join('')}`;
  const head = cells('', 'passed', 'failed', 'not run');
  const indent = head.length + 3;
  const pieces = new RegExp(`\\S.{0,${COLUMNS - indent - 2}}(?:[,;](?= )|$)|\\S+`, 'g');
  return [head, ...rows.flatMap((row) => {
    const [first = '', ...more] = remarksOn(row, run).join('; ').match(pieces) ?? [];
    const line = `${cells(row.name, row.passed, row.failed, row.not_run)}   ${first}`.trimEnd();
    return [line, ...more.map((piece) => ' '.repeat(indent) + piece)];
  })];
}
