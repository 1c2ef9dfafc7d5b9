/** What `--figures` adds to the summary: how to close each gap, and the detailed counts. Pure. */
import { count } from '../../../spec/common/text.js';
import { excusedList } from './excuse-text.js';
import { hasBasicBug } from '../report/basic-bug.js';
import { failedFindings } from '../report/findings.js';
import { gapsOf } from '../report/gaps.js';
import { declarationLine } from '../report/headline.js';
import { skippedWords } from '../report/milestones.js';
import type { Report } from '../../driver/report-schema.js';
import { isFailing, type Tally } from '../report/tally.js';
import { labelled } from './wrap.js';

const SHOWN_CASES = 3;
const SHOWN_CLAUSES = 5;

export function figureLines(tallied: Tally, report: Report): string[] {
  const gaps = gapsOf(tallied).flatMap(({ what, remedy }) => labelled('  - ', `${what}: ${remedy}`));
  const undeclared = report.undeclared.map(({ what, checks }) => `${what} (${count(checks, 'check')})`);
  return [
    ...gaps.length === 0 ? [] : ['To test more ("cutcheck book adapter-guide" explains each declaration):', ...gaps],
    ...labelled('declared: ', declarationLine(tallied)),
    ...undeclared.length === 0 ? [] : labelled('not declared: ', undeclared.join(', ')),
    ...overlapLines(tallied),
    ...raceDetectorLines(tallied),
    requiredLine(tallied, report),
    ...missingClauses(tallied, report),
    ...unrequiredLines(tallied, report),
    ...scenarioLines(report, tallied),
    ...excusedList(report.excused ?? []),
  ];
}

const BESIDE_LOOP = [['apply.beside-loop', 'an apply'], ['compact.beside-loop', 'a compaction']] as const;

/** They are no gap of a store that does all this in its Raft loop. */
function overlapLines({ hello }: Tally): string[] {
  if (hello?.caps.includes('preempt.pairs') !== true) return [];
  return BESIDE_LOOP.filter(([capability]) => !hello.caps.includes(capability)).flatMap(([capability, what]) =>
    labelled('not played: ', `races in which ${what} overlaps a step of the Raft loop. `
      + `If any part of it runs beside that loop, declare "${capability}" in "caps"`));
}

/** It is no gap of the run, since one build has the detector and another plays the rest. */
function raceDetectorLines({ hello }: Tally): string[] {
  if (hello?.level !== 'L2' || hello.kit?.name !== 'Go kit' || hello.kit.raceDetector === true) return [];
  const state = hello.kit.raceDetector === false ? 'not looked for' : 'this kit does not report the detector';
  return labelled('data races: ', `${state}. Build with -race too, and run 'race/**', 'preempt/**' and 'barrier/**'`);
}

function requiredLine({ end }: Tally, { summary, clauses, vectors, scenarios, unjudged }: Report): string {
  const verdicts = (['passed', 'failed', 'unsupported', 'deselected'] as const)
    .filter((each) => each === 'passed' || summary[each] > 0)
    .map((each) => `${summary[each]} ${each === 'deselected' ? skippedWords(end) : each}`);
  return [
    `${count(summary.total, 'required check')}: ${verdicts.join(', ')}`,
    `clauses ${clauses.exercised}/${clauses.required} exercised`,
    `vectors ${vectors.passed}/${vectors.cases}`,
    ...scenarios.run === 0 ? [] : [`scenarios ${scenarios.passed}/${scenarios.run}`],
    ...unjudged.length === 0 ? []
      : [`not judged yet: ${count(vectors.not_judged, 'case')} in ${count(unjudged.length, 'group')}`],
  ].join(' · ');
}

/** Left out if a selection or an undeclared format explains them. */
function missingClauses({ checks }: Tally, { clauses: { missing }, partial }: Report): string[] {
  const lacksFormat = checks.some(({ check }) => check.kind === undefined && check.run === 'unsupported');
  if (missing.length === 0 || partial !== null || lacksFormat) return [];
  const rest = missing.length > SHOWN_CLAUSES ? ` and ${missing.length - SHOWN_CLAUSES} more, in report.json` : '';
  return [`not exercised: ${missing.slice(0, SHOWN_CLAUSES).join(', ')}${rest}`];
}

function unrequiredLines(tallied: Tally, { notRequired }: Report): string[] {
  const { held, exposed, not_tried: untried } = notRequired;
  const ran = held + exposed + untried;
  const counts = `${held} passed, ${exposed} failed${untried === 0 ? '' : `, ${untried} failed in their set-up`}`;
  // Only the checks of repairs expose findings.
  const looked = tallied.checks.some((each) =>
    each.check.clause.startsWith('repair/') && (each.verdict === 'passed' || isFailing(each)));
  const findings = failedFindings(tallied).join(' ') || (looked ? 'none' : 'none looked for');
  return [
    ...ran === 0 ? [] : [`${count(ran, 'check')} that this profile does not require: ${counts}`],
    ...hasBasicBug(tallied) ? [] : labelled('findings exposed: ', findings),
  ];
}

/** The number of scenarios that requested fsyncs, and the crashes. Empty if the run has played no scenario. */
function scenarioLines({ scenarios, crashes }: Report, { run, crashes: made }: Tally): string[] {
  if (scenarios.run + crashes.run === 0) return [];
  const syncs = scenarios.run === 0 ? '' : `fsyncs requested in ${scenarios.synced} of ${count(scenarios.run, 'scenario')} · `;
  // --last-failed refuses another value of --crash.
  const advice = run.repeats === undefined ? ' (--crash all runs them in crashable scenarios)' : '';
  if (crashes.asked === 'none') return [`${syncs}crash points: not run${advice}`];
  if (crashes.run === 0) return [`${syncs}no crash was tested`];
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
