/** The summary on the console, made from the events of a run: a block for each cause of failures, then the closing lines. Pure. */
import type { Palette } from '../../shared/print.js';
import { comparedLines, listNotes, newsOf } from './baseline.js';
import { causesOf, type Cause } from './causes.js';
import { causeBlocks } from './failure-text.js';
import { verdictDetails, verdictLine } from './headline.js';
import { answersOf, looksLike, type KnownFault } from './likeness.js';
import { milestoneTable } from './milestones.js';
import type { Report } from './schema.js';
import { shelfOf, type Tally } from './tally.js';
import { count } from '../../../spec/common/text.js';

const SHOWN_CASES = 3;
const SHOWN_CLAUSES = 5;

export interface ConsoleOptions {
  /** Asked for when there are failures. */
  readonly known?: () => readonly KnownFault[];
  /** The list of known failures is being written. */
  readonly records?: boolean;
  /** Also what only those need who work on an adapter or on the suite. */
  readonly figures?: boolean;
}

/** The text for stdout. `out`: where the reports lie; null when none were written. */
export function consoleOf(tallied: Tally, report: Report, out: string | null, colors: Palette, { known = () => [], records = false, figures = false }: ConsoleOptions = {}): string {
  const failing = newsOf(tallied);
  const { absent = [] } = tallied.end;
  const causes = causesOf(failing, tallied);
  const like = causes.length === 0 ? null : looksLike(answersOf(failing.filter(({ verdict }) => verdict === 'failed')), known());
  const hint = like === null ? [] : [`     looks like: ${like.wrong} (${like.clause}; "cutcheck explain ${like.id}" has more)`];
  const blocks = [...causeBlocks(causes, tallied, colors, hint), ...absentParts(causes, absent)];
  return [...blocks, closing(tallied, report, out, colors, { records, figures })].join('\n\n') + '\n';
}

/** Says which failures come from a part of the design that the store lacks, and not from a bug. */
function absentParts(causes: readonly Cause[], absent: readonly string[]): string[] {
  const checks = causes.filter((one) => one.isOfAbsent).reduce((sum, one) => sum + one.checks.length, 0);
  return checks === 0 ? [] : [[
    `The store shows no ${absent.map((field) => `"${field}"`).join(', ')} in its state. `
      + `That probably fails ${count(checks, 'check')}, listed last.`,
    'This profile demands the design of Stage 6E. To test another design, use the profile safety.',
  ].join('\n')];
}

/** What the verdict means, for a user who sees it for the first time. */
function meaning({ verdict, milestone, summary: { passed, failed, unsupported, deselected } }: Report): string {
  if (verdict !== 'conformant') return failed + unsupported === 0 ? 'No required check has passed, so this run says nothing about your store.' : `${count(failed + unsupported, 'required check')} did not pass. Begin with the first cause above.`;
  const scope = milestone === undefined ? '' : ` up to ${milestone}`;
  return deselected === 0 ? `All ${count(passed, 'required check')}${scope} passed.` : `${count(passed, 'required check')} passed, and none failed. The others were left out of this run.`;
}

/** The verdict, what it means, and how much was tested. */
function closing(tallied: Tally, report: Report, out: string | null, colors: Palette, { records, figures }: { readonly records: boolean; readonly figures: boolean }): string {
  const { hello, plan, end, crashes } = tallied;
  const { summary, clauses, vectors, unjudged } = report;
  const lines = [(report.verdict === 'conformant' ? colors.green : colors.red)(verdictLine(tallied, report)), ...verdictDetails(tallied, report)];
  if (report.baseline !== undefined && !records) lines.push(...comparedLines(report.baseline));
  else if (report.problem === null) lines.push(meaning(report));
  if (hello !== null) {
    lines.push(...milestoneTable(report.milestones ?? [], tallied.run));
    const verdicts = (['passed', 'failed', 'unsupported', 'deselected'] as const)
      .filter((each) => each === 'passed' || summary[each] > 0).map((each) => `${summary[each]} ${each}`);
    lines.push([
      plan?.level ?? hello.level, `${count(summary.total, 'check')}: ${verdicts.join(', ')}`,
      `clauses ${clauses.exercised}/${clauses.required} exercised`, `vectors ${vectors.passed}/${vectors.cases}`,
      ...(report.scenarios.run > 0 ? [`scenarios ${report.scenarios.passed}/${report.scenarios.run}`] : []),
      ...unjudged.length === 0 ? [] : [`not judged yet: ${count(vectors.not_judged, 'case')} in ${count(unjudged.length, 'group')}`],
    ].join(' · '));
    if (figures || report.crashes.asked !== 'none') lines.push(...scenarioLines(report, crashes, hello));
    if (figures) lines.push(...figureLines(tallied, report));
    else if (report.holesExposed.length > 0) lines.push(`findings exposed: ${report.holesExposed.join(' ')}`);
  }
  const settled = records ? listNotes(tallied) : [];
  lines.push(...report.notes.filter((note) => !settled.includes(note)).map((note) => `note: ${note}`));
  if (end.stopped === 'fail-fast') lines.push('stopped at the first failure (--fail-fast)');
  const reports = out === null ? [] : [`reports: ${out}/report.html, report.json, junit.xml, events.ndjson`];
  lines.push([...reports, `seed ${report.seed}`, `${(report.duration_ms / 1000).toFixed(1)} s`].join(' · '));
  return lines.join('\n');
}

/** How the checks are spread over chapters, capabilities and formats. */
function figureLines({ plan, checks }: Tally, { chapters, holesExposed, notRequired, undeclared, clauses, partial }: Report): string[] {
  const lines: string[] = [];
  // Only checks of the chapter repair expose holes. If none of them has run, the run has not looked for holes.
  const there = checks.some(({ check, verdict }) => check.clause.startsWith('repair/') && verdict !== 'not-declared');
  const looked = checks.some(({ check, verdict }) => check.clause.startsWith('repair/') && verdict !== 'not-declared' && verdict !== 'deselected');
  lines.push([
    `proposal ${chapters.proposal.passed}/${chapters.proposal.run}`, `repair ${chapters.repair.passed}/${chapters.repair.run}${looked ? '' : there ? ' (none run)' : ' (none at this level)'}`,
    `findings exposed: ${holesExposed.join(' ') || (looked ? 'none' : `none looked for${there ? '' : ' at this level'}`)}`,
  ].join(' · '));
  const { held, exposed, unsupported, not_tried: untried } = notRequired;
  if (held + exposed + unsupported + untried > 0) {
    lines.push([
      `not required: ${held} held`, `${exposed} exposed`, ...(untried > 0 ? [`${untried} not tried (set-up failed)`] : []), `${unsupported} unsupported (what it does not declare)`,
    ].join(', '));
  }
  if (undeclared.length > 0) lines.push(`not declared: ${undeclared.map(({ what, checks: n }) => `${what} (${count(n, 'check')})`).join(', ')}`);
  const formats = (of: 'all' | 'declared'): Set<string> =>
    new Set((plan?.checks ?? []).filter(({ kind, required }) => kind === undefined && (of === 'all' || required)).map(shelfOf));
  const missing = [...formats('all')].filter((format) => !formats('declared').has(format));
  if (missing.length > 0) lines.push(`formats not declared: ${missing.join(', ')}`);
  // What is missing of formats that were not declared is no news.
  if (clauses.missing.length > 0 && partial === null && missing.length === 0) {
    const rest = clauses.missing.length - SHOWN_CLAUSES;
    lines.push(`not exercised: ${clauses.missing.slice(0, SHOWN_CLAUSES).join(', ')}${rest > 0 ? ` and ${rest} more, in report.json` : ''}`);
  }
  return lines;
}

/** What was done about the disk: how often it was asked to sync, and the crashes. Nothing of a run without scenarios. */
function scenarioLines({ scenarios, crashes }: Report, made: Tally['crashes'], hello: NonNullable<Tally['hello']>): string[] {
  if (scenarios.run + crashes.run === 0) return [];
  const syncs = scenarios.run === 0 ? '' : `syncs asked for in ${scenarios.synced} of ${count(scenarios.run, 'scenario')} · `;
  if (crashes.asked === 'none') return [`${syncs}crash points: not run (--crash all runs them)`];
  if (crashes.run === 0) return [`${syncs}crash points: ${hello.caps.includes('crash.points') && hello.crashPoints.length > 0 ? 'none was reached' : 'the adapter declares none'}`];
  const points = new Set(crashes.points.map(({ point }) => point));
  type Point = Report['crashes']['points'][number];
  const kinds: readonly (readonly [(point: Point) => boolean, string])[] = [
    [({ disk, twice }) => disk === 'dir' && twice !== true, 'process killed'],
    [({ disk, power, twice }) => disk === 'virtual' && !power && twice !== true, 'node crash'],
    [({ power }) => power, 'power failure'],
    [({ twice }) => twice === true, 'second crash during recovery'],
  ];
  const byKind = kinds.flatMap(([isOf, words]) => {
    const of = crashes.points.filter(isOf);
    const sum = (member: 'run' | 'survived'): number => of.reduce((total, each) => total + each[member], 0);
    return of.length === 0 ? [] : [`${words} ${sum('survived')}/${sum('run')}`];
  });
  const lost = made.filter(({ survived }) => !survived).map(({ scenario, point, nth, case: id }) => id ?? `${scenario}@${point}#${nth}`);
  const more = lost.length > SHOWN_CASES ? ` and ${lost.length - SHOWN_CASES} more` : '';
  const named = lost.length === 0 ? [] : [`not survived: ${lost.slice(0, SHOWN_CASES).join(', ')}${more}`];
  return [`${syncs}crashes at ${count(points.size, 'point')}: ${crashes.survived} of ${crashes.run} survived (${byKind.join(', ')})`, ...named];
}
