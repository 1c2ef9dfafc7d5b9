/** The verdict and what it covers, as one sentence for report.json. Pure. */
import { count, printable, shellWords } from '../../../spec/common/text.js';
import { DISKS_CHECK } from '../../driver/events.js';
import { SYNCED_ROLES } from '../../driver/process/sync-checks.js';
import { milestoneRows, partlyTested } from './milestones.js';
import type { Report, Verdict } from '../../driver/report-schema.js';
import { shelfOf, type Tally } from './tally.js';

/** What a verdict holds for. A text is empty where there is nothing to say. */
interface Scope {
  readonly name: string;
  /** The level that was tested. */
  readonly level: string;
  readonly claimedLevel: string;
  readonly claimedProfile: string;
  /** Such as `2 of 11 formats`. A verdict holds for the declared formats alone. */
  readonly formatCount: string;
  /** Their names, unless all or none are declared. */
  readonly formats: string;
  readonly untestedClasses: string;
  /** Capabilities that checks need and the adapter lacks. */
  readonly lacking: string;
  readonly durability: string;
  /** The options that left checks out. */
  readonly selection: string;
}

function scopeOf({ run, plan, checks }: Tally, hello: NonNullable<Tally['hello']>): Scope {
  const { name, version } = hello.implementation;
  const level = plan?.level ?? hello.level;
  const vectors = plan?.checks.filter(({ kind }) => kind === undefined) ?? [];
  const all = new Set(vectors.map(shelfOf)).size;
  const declared = [...new Set(vectors.filter(({ required }) => required).map(shelfOf))];
  // Capabilities count from L1 on. Checks without a row are for other stores, such as those of another kit.
  const counted = level === 'L0' ? [] : plan?.checks.filter(({ row }) => row !== undefined) ?? [];
  const lacking = [...new Set(counted.flatMap(({ lacks }) => lacks ?? []))]
    .filter((what) => !what.startsWith('level ') && what !== 'groups');
  const synced = checks.filter(({ verdict }) => verdict === 'passed')
    .flatMap(({ check }) => SYNCED_ROLES.get(check.id) ?? []).join(' and the ');
  const { run: only, skip, fail_fast: failFast } = run.selection;
  return {
    name: printable([name, version].filter((word) => word !== undefined).join(' '), 100),
    level,
    claimedLevel: level === hello.level ? '' : `it claims ${hello.level}, which this version cannot test`,
    claimedProfile: hello.profile === run.profile ? '' : `it claims ${hello.profile}`,
    formatCount: formatCount(declared.length, all),
    formats: declared.length === all ? '' : declared.join(', '),
    untestedClasses: [...new Set(vectors.flatMap(({ class: of, format, lacks }) =>
      lacks === undefined ? [] : [`class ${of} of ${format} (${lacks.join()})`]))].join(', '),
    lacking: lacking.join(', '),
    // Only a virtual disk loses what was not synced.
    durability: !lacking.includes('disk.virtual') ? ''
      : synced !== '' ? `durability tested only by the syncs of the ${synced}` : 'durability not tested',
    selection: run.repeats !== undefined ? '--last-failed' : shellWords([
      ...only.flatMap((pattern) => ['--run', pattern]), ...skip.flatMap((pattern) => ['--skip', pattern]),
      ...failFast ? ['--fail-fast'] : [],
    ]),
  };
}

function formatCount(declared: number, all: number): string {
  if (all === 0) return '';
  if (declared === 0) return 'no format';
  if (declared < all) return `${declared} of ${count(all, 'format')}`;
  return all === 1 ? 'its one format' : `all ${all} formats`;
}

/** Did the run ask for the search for plaintext, and have nothing to search? */
export const isUnsearched = ({ checks, end }: Tally): boolean => end.problem === null
  && checks.some(({ check, verdict }) => check.id === DISKS_CHECK && check.run === 'sent' && verdict === 'not-declared');

const unsearched = (tallied: Tally): string => isUnsearched(tallied) ? 'disks not searched for plaintext' : '';

/** A text between two others; nothing if the text is empty. */
const around = (before: string, text: string, after = ''): string => text === '' ? '' : `${before}${text}${after}`;

const upTo = ({ milestone }: Tally['run']): string => around('up to ', milestone ?? '', ', ');

/** `headline` of report.json: one sentence of any length. */
export function headline(tallied: Tally, verdict: Verdict, { total, deselected }: Report['summary']): string {
  const { run, hello, end } = tallied;
  const ending = (end.stopped === 'interrupted' ? ', interrupted' : '')
    + (end.crashes_left === undefined ? '' : ', with a part of the crashes');
  if (hello === null) return `${verdict}: ${shellWords(run.command)}${ending}`;
  const scope = scopeOf(tallied, hello);
  const part = `, in part: ${total - deselected} of ${total} required checks were run${around(' (', scope.selection, ')')}`;
  return [
    `${verdict}: ${upTo(run)}${declaration(scope, run)}`, scope.level === 'L1' ? `, ${levelLimit(tallied)}` : '',
    around(', without ', scope.lacking), around(', ', scope.durability), around(', ', unsearched(tallied)),
    deselected === 0 ? '' : part, ending, around('; ', partlyTested(milestoneRows(tallied))),
  ].join('');
}

/** Below L2, the suite never sees a cutover from the side of the leader. Empty at L2. */
export function levelLimit({ plan }: Tally): string {
  if (plan?.level === 'L1') return 'no leader was tested';
  return plan?.level === 'L0' ? 'no node was tested' : '';
}

/** Name, level, profile and formats, as the adapter has declared them. */
export function declarationLine(tallied: Tally): string {
  return tallied.hello === null ? '' : declaration(scopeOf(tallied, tallied.hello), tallied.run);
}

const declaration = (scope: Scope, { profile }: Tally['run']): string => [
  `${scope.name}, level ${scope.level}`, around(' (', scope.claimedLevel, ')'),
  `, profile ${profile}`, around(' (', scope.claimedProfile, ')'),
  around(', ', scope.formatCount), around(': ', scope.formats), around(', not tested: ', scope.untestedClasses),
].join('');
