/** The verdict by milestone: a row each for base, 6E-1, 6E-2, 6E-3 and the repairs. Pure. */
import { count } from '../../../spec/common/text.js';
import { ROWS } from '../../driver/events.js';
import type { MilestoneRow } from '../../driver/report-schema.js';
import { shelfOf, type TalliedCheck, type Tally } from './tally.js';

const isRequiredRow = (row: MilestoneRow['name'] | undefined, { profile }: Tally['run']): boolean =>
  row !== undefined && (row !== 'repairs' || profile === 'repaired');

/** The selected checks of the profile, including those that the adapter cannot run. */
export const selectedChecks = ({ run, checks }: Tally): TalliedCheck[] =>
  checks.filter(({ check }) => check.run !== 'deselected' && (check.required || isRequiredRow(check.row, run)));

/** The adapter can run no check of the milestone that `--milestone` names, whatever is selected. */
export const isMilestoneUntested = ({ run: { milestone }, plan }: Tally): boolean =>
  milestone !== undefined && plan?.checks.some(({ row, required }) => row === milestone && required) === false;

const isUntested = (row: MilestoneRow): boolean => row.passed + row.failed === 0;

/** Empty if the adapter never answered the handshake. */
export function milestoneRows({ run, plan, checks }: Tally): MilestoneRow[] {
  if (plan === null) return [];
  return ROWS.map((name) => {
    const own = checks.filter(({ check }) => check.row === name);
    const passed = own.filter(({ verdict }) => verdict === 'passed');
    const failed = own.filter(({ verdict }) => verdict === 'failed' || verdict === 'unsupported');
    const undeclared = own.filter(({ verdict }) => verdict === 'not-declared');
    const unjudged = own.filter(({ verdict }) => verdict === 'not-run');
    return {
      name,
      required: own.length > 0 && isRequiredRow(name, run),
      passed: passed.length,
      failed: failed.length,
      not_run: own.length - passed.length - failed.length,
      undeclared: undeclared.length,
      ...(unjudged.length > 0 && { unjudged: unjudged.length }),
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
  const lacking = required.filter((row) => row.undeclared + (row.unjudged ?? 0) > 0);
  const partial = lacking.filter((row) => !isUntested(row));
  if (partial.length === required.length && partial.length > 2) return 'every milestone tested in part';
  const named = (of: readonly MilestoneRow[], words: string): string[] =>
    of.length === 0 ? [] : [`${of.map(({ name }) => name).join(', ')} ${words}`];
  return [...named(partial, 'tested in part'), ...named(lacking.filter(isUntested), 'not tested')].join('; ');
}

/** What a row says beside its numbers. */
export function remarksOn(row: MilestoneRow, { run: { milestone }, end }: Tally): string[] {
  const isEmpty = row.passed + row.failed + row.not_run === 0;
  if (isEmpty) return [milestone === undefined ? 'no checks' : `not required at milestone ${milestone}`];
  const remarks = isUntested(row) ? ['not tested'] : [];
  if (!row.required) remarks.push('not required by this profile');
  if (row.needs.length > 0) remarks.push(`needs ${withFoldedFormats(row.needs).join(', ')}`);
  const { unjudged = 0 } = row;
  const deselected = row.not_run - row.undeclared - unjudged;
  if (unjudged > 0) remarks.push(`the situation of ${unjudged} did not arise`);
  if (deselected > 0) remarks.push(`${deselected} ${skippedWords(end)}`);
  if (row.by_kit > 0) remarks.push(`the kit answered ${row.by_kit}`);
  return remarks;
}

/** A check that a run has not reached before it stopped has the same verdict as one that was not selected. */
export const skippedWords = ({ stopped }: Tally['end']): string =>
  stopped === null ? 'not selected' : 'not selected or not reached';

/** More than two formats are given as a number; report.json has their names. */
function withFoldedFormats(needs: readonly string[]): readonly string[] {
  const others = needs.filter((need) => !need.startsWith('format '));
  const formats = needs.length - others.length;
  return formats > 2 ? [...others, count(formats, 'format')] : needs;
}

/** The required rows as a table for the console. */
export function milestoneTable(rows: readonly MilestoneRow[]): string[] {
  const cells = (name: string, ...numbers: readonly (string | number)[]): string =>
    `  ${name.padEnd(7)}${numbers.map((number) => String(number).padStart(9)).join('')}`;
  const remarkOn = (row: MilestoneRow): string => {
    if (isUntested(row)) return '   not tested';
    return row.by_kit === 0 ? '' : `   the kit answered ${row.by_kit} in the store's place`;
  };
  const lines = rows.filter((row) => row.required)
    .map((row) => cells(row.name, row.passed, row.failed, row.not_run) + remarkOn(row));
  return lines.length === 0 ? [] : [cells('', 'passed', 'failed', 'not run'), ...lines];
}
