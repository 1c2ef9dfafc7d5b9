/** report.json of the profile `safety`: a statement for the users of a store. */
import { z } from 'zod';
import { count, printable, visible } from '../../../spec/common/text.js';
import { safetyDeclaration, safetyHello, type SafetyHello } from '../../protocol/safety.js';
import { pagePath } from '../../shared/manual.js';
import type { Ending } from '../suite/scenario.js';
import { ownScheduleId } from '../suite/scenarios.js';
import { exitCodeOf } from '../../driver/known-failures.js';
import { report, verdict } from '../../driver/report-schema.js';
import { isSchedule } from '../cases/cases.js';
import { counts, type Counts } from '../oracle/coverage.js';
import { CRASH_CASES, crashCounts, type CrashCounts } from '../crash/coverage.js';
import { EXCUSE_NAMES } from '../oracle/excuses.js';
import { LEAK_TOPICS, NOTE_TOPICS } from '../oracle/findings.js';
import { blindness, gapLines, gapsOf, type Evidence } from './gaps.js';
import { nameOf, PROPERTIES, PROPERTY_IDS, type Property } from '../oracle/properties.js';
import { judgedPlaces } from '../oracle/search.js';

const n = z.int().min(0);
const property = z.enum(PROPERTY_IDS);

export const safetyReport = z.object({
  schema: z.literal(1),
  profile: z.literal('safety'),
  suite: z.object({ version: z.string() }),
  started: z.string(),
  duration_ms: z.number().min(0),
  command: z.array(z.string()).nullable().describe('Null for an adapter in the process of the suite.'),
  implementation: safetyHello.shape.implementation.extend({ safety: safetyDeclaration }).nullable(),
  verdict,
  headline: z.string(),
  problem: z.string().nullable().describe('Why the adapter could not be driven.'),
  stack: z.string().optional().describe('Where in the adapter that problem was thrown.'),
  stderr: z.array(z.string()).optional().describe("The files that have the adapter's stderr."),
  summary: z.object({ total: n, passed: n, failed: n, unsupported: n, deselected: n }).describe('Of the cases.'),
  properties: z.array(z.object({
    property, verdict: z.enum(['held', 'violated', 'not-tested']),
    scenarios: n.describe('The scenarios in which it held, or was violated.'), schedules: n,
    crash_cases: n.optional().describe('The cases of crash states in which it was violated.'),
    notes: n.optional().describe('The notes that show a weakness in it, although it held.'),
  })),
  counts: counts.optional().describe('What happened in the cases, without control runs and shrinking.'),
  crash_states: crashCounts.optional().describe('With `--crash all`.'),
  not_tested: z.array(z.string()),
  not_tested_by_cause: z.object({
    adapter: z.array(z.object({
      what: z.string(), field: z.string(),
      protocol: z.string().optional().describe('What an adapter without a kit needs, if `field` names a method.'),
    })).describe('What it could still switch on.'),
    run: z.array(z.string()).describe('What this store did not do, or this run left out.'),
    profile: z.array(z.string()).describe('What the profile cannot test.'),
  }).optional().describe('The same as `not_tested`, by who can change it.'),
  notes: z.array(z.string()),
  case_notes: z.array(z.object({
    topic: z.enum(NOTE_TOPICS), message: z.string(),
    case: z.string().describe('The first case that has it.'), cases: n,
    scenario: z.string().optional(), again: z.string().optional(),
  })).optional().describe('Weaknesses that no property forbids. `notes` has them as text too.'),
  strict_failures: z.array(z.string()).optional().describe('With `--strict`: what it does not accept.'),
  cases: z.array(z.object({
    id: z.string(), title: z.string(), ms: z.number().min(0),
    verdict: z.enum(['passed', 'failed', 'unsupported', 'deselected']),
    needs: z.string().optional().describe('Of an unsupported case: what the store lacks.'),
    untested: z.string().optional().describe('Of an unsupported case that was played: what it could not test.'),
    reached: z.boolean().optional().describe('Of a fixed scenario that passed: did it reach the state that it is for?'),
    missing: z.string().optional().describe('If not: the first event of that state that did not happen.'),
  })),
  failures: z.array(z.object({
    check: z.string().describe('The case and the property, as a list of known failures has it.'),
    case: z.string(), property, clause: z.string(), expected: z.string(), got: z.string(),
    steps: z.array(z.string()).describe('The shrunk counterexample. Only one failure of each message has it.'),
    same_as: z.string().optional().describe('The case that stands for all failures with this message.'),
    others: n.optional().describe('The number of other failures that this one stands for.'),
    known: z.boolean().optional().describe('True: the list of known failures has it.'),
    repeats: z.boolean().optional().describe('False: a second play of the same steps did not fail in the same way.'),
    stack: z.string().optional().describe("Of the store's exception or panic."),
    entry: z.object({ node: z.string(), index: n }).optional().describe('The entry that violates the property.'),
    scenario: z.string().optional().describe('The file with the counterexample.'),
    crashed: z.string().optional().describe('The folder with the directories of the nodes, as a crash has left them.'),
    again: z.string().optional().describe('The command that plays it again, for a POSIX shell.'),
    without_crash: z.object({
      got: z.string(), steps: z.array(z.string()), scenario: z.string().optional(), again: z.string().optional(),
    }).optional().describe('Another bug, which some of these steps have shown without any crash.'),
  })),
  excused: z.array(z.object({ excuse: z.enum(EXCUSE_NAMES), case: z.string(), got: z.string() })).optional()
    .describe('What did not fail the run, by the name of its excuse: the first of each message in each case.'),
  bad_replies: z.array(z.object({
    problem: z.string(), steps: z.array(z.string()), scenario: z.string().optional(), again: z.string().optional(),
  })).optional().describe('Crash states after which the adapter could not be driven: one for each message.'),
  baseline: report.shape.baseline,
}).meta({ id: 'SafetyReport' });

/** The result of a run of the profile `safety`. */
export type SafetyReport = z.infer<typeof safetyReport>;
export type SafetyFailure = SafetyReport['failures'][number];
export type CaseNote = NonNullable<SafetyReport['case_notes']>[number];
export type CaseExcuse = NonNullable<SafetyReport['excused']>[number];
export type BadReply = NonNullable<SafetyReport['bad_replies']>[number];

export type CaseResult = SafetyReport['cases'][number] & {
  /** The ending that it has played. */
  readonly ending?: Ending | undefined;
};

/** What a run has learnt, before it is put into words. */
interface Outcome
  extends Pick<Evidence, 'largeFiles' | 'foreignLinks' | 'untested' | 'crashCoverage' | 'endedEarly' | 'hidesLog'> {
  readonly hello: SafetyHello | null;
  readonly control: Evidence['control'] | null;
  readonly results: ReadonlyMap<string, CaseResult>;
  readonly counts: Counts;
}

type CaseCounts = Pick<SafetyReport['properties'][number], 'scenarios' | 'schedules' | 'crash_cases'>;

function split(cases: readonly CaseResult[]): CaseCounts {
  const schedules = cases.filter(({ id }) => isSchedule(id)).length;
  const crashes = cases.filter(({ id }) => CRASH_CASES.has(id)).length;
  return { scenarios: cases.length - schedules - crashes, schedules, ...crashes > 0 && { crash_cases: crashes } };
}

export const lacksPlaintextTest = ({ properties }: Pick<SafetyReport, 'properties'>): boolean =>
  properties.some((one) => one.property === 'no-plaintext' && one.verdict === 'not-tested');

/** What `--strict` does not accept. A list of known failures excuses none of it. */
export function strictFailuresOf(
  { properties, case_notes: notes = [] }: Pick<SafetyReport, 'properties' | 'case_notes'>,
): string[] {
  return [
    ...lacksPlaintextTest({ properties }) ? ['"no plaintext" was not tested'] : [],
    ...notes.filter(({ topic }) => LEAK_TOPICS.includes(topic))
      .map((note) => `the note ${note.topic}, in ${note.case}, shows a leak`),
  ];
}

/** As under the other profiles. But a run that was asked for crash states, and has checked none, is no pass. */
export function safetyExitCode(run: SafetyReport): number {
  const { verdict, baseline, crash_states: crashes, strict_failures: strict = [] } = run;
  const code = exitCodeOf(verdict, baseline);
  const hasVerdict = run.problem === null && verdict !== 'nothing-ran';
  if (hasVerdict && strict.length > 0) return exitCodeOf('nonconformant');
  return code === 0 && crashes?.checked === 0 ? exitCodeOf('nothing-ran') : code;
}

/** The headline has so much of the store's name, however long the rest of it is. */
const LONGEST_NAME = 60;

export function statementOf(
  outcome: Outcome, problem: string | null, failures: readonly SafetyFailure[], caseNotes: CaseNote[],
): Pick<SafetyReport, 'verdict' | 'headline' | 'summary' | 'properties' | 'counts' | 'crash_states' | 'not_tested'
| 'not_tested_by_cause' | 'notes' | 'case_notes' | 'cases'> {
  const { hello, control, crashCoverage } = outcome;
  const crashes = hello && crashCoverage?.counts(hello.safety);
  const results = [...outcome.results.values()];
  const having = (is: CaseResult['verdict']): CaseResult[] => results.filter((one) => one.verdict === is);
  const [passed, failed] = [having('passed').filter(({ id }) => !CRASH_CASES.has(id)), having('failed')];
  const summary = {
    total: results.length, passed: having('passed').length, failed: failed.length,
    unsupported: having('unsupported').length, deselected: having('deselected').length,
  };
  // The case that writes until the store takes a snapshot has a result of its own.
  const hasStandIn = (id: string): boolean =>
    [...passed, ...failed].some((one) => one.id === ownScheduleId(id));
  const evidence: Evidence | null = hello && control && {
    ...outcome, declared: hello.safety, control, deselected: summary.deselected,
    counts: passed.length + failed.length > 0 ? outcome.counts : null,
    searchedKeys: passed.some(({ ending }) => ending === 'key-search'),
    unreached: passed.flatMap(({ id, missing }) => missing === undefined || hasStandIn(id) ? [] : { id, missing }),
  };

  // The first place is the log: in entries, or below Raft in files.
  const isBlind = evidence === null || blindness(evidence, judgedPlaces(evidence.declared)[0] ?? 'entries') !== null;
  const properties = PROPERTY_IDS.map((id): SafetyReport['properties'][number] => {
    const violated = failed.filter((one) => failures.some((own) => own.case === one.id && own.property === id));
    if (violated.length > 0) return { property: id, verdict: 'violated', ...split(violated) };
    const held = id === 'no-plaintext' && isBlind ? []
      : passed.filter(({ ending }) => ending?.endsWith('bit-flip') === true || id !== 'integrity');
    const notes = caseNotes.filter(({ topic }) => propertyOfNote(topic) === id).length;
    const result = held.length > 0 ? 'held' : 'not-tested';
    return { property: id, verdict: result, ...split(held), ...notes > 0 && { notes } };
  });
  const verdict = failed.length > 0 ? 'nonconformant' : problem !== null ? 'not-driven'
    : passed.length > 0 ? 'conformant' : 'nothing-ran';

  const names = (is: 'violated' | 'not-tested'): string[] =>
    properties.filter((one) => one.verdict === is).map((one) => nameOf(one.property));
  const isWhole = summary.deselected === 0;
  const lacksInstalls = isWhole && hello?.safety.snapshots === true && outcome.counts.snapshots_installed === 0;
  const untested = [...names('not-tested'), ...lacksInstalls ? ['snapshots'] : [],
    ...crashes?.checked === 0 ? ['crash states'] : []].join(', ');
  const flaky = failures.filter(({ repeats }) => repeats === false).length;
  const violated = `; violated: ${names('violated').join(', ')}${flaky > 0 ? '; not deterministic' : ''}`;
  const crashedInPart = crashes && crashes.checked > 0 && Boolean(crashes.unmodelled || crashes.not_crashed?.length);
  const held = `, ${casesText(split(passed))}${crashedInPart ? '; crash states: in part' : ''}`
    + notesInHeadline(caseNotes) + (untested === '' ? '' : `; ${untested}: not tested`);
  const says = verdict === 'nonconformant' ? violated : verdict === 'conformant' ? held : '';
  const letters = [...visible(hello?.implementation.name ?? 'the adapter')];
  const name = letters.slice(0, LONGEST_NAME).join('') + (letters.length > LONGEST_NAME ? '…' : '');
  const gaps = evidence && gapsOf(evidence);
  const part = verdict === 'conformant' && !isWhole ? 'in part, ' : '';
  return {
    verdict, summary, properties,
    headline: `${verdict}: ${part}${name}, profile safety${says}`,
    counts: outcome.counts, ...crashes && { crash_states: crashes },
    not_tested: gaps === null ? [] : gapLines(gaps), ...gaps && { not_tested_by_cause: gaps },
    notes: [
      ...hello?.safety.proposalsOutliveTerm === false ? [FENCED] : [], ...flakyNote(flaky),
      ...crashCoverage?.notes ?? [], ...caseNotes.map(noteText),
    ],
    ...caseNotes.length > 0 && { case_notes: caseNotes },
    cases: results.map(({ ending: _ending, ...listed }) => listed),
  };
}

function propertyOfNote(topic: CaseNote['topic']): Property {
  if (topic === 'changed-entry') return 'no-lost-write';
  return topic === 'refusal-after-restore' ? 'progress' : 'no-plaintext';
}

function notesInHeadline(notes: readonly CaseNote[]): string {
  if (notes.length === 0) return '';
  const leaks = notes.filter(({ topic }) => LEAK_TOPICS.includes(topic)).length;
  const all = count(notes.length, 'note');
  if (leaks === 0) return `; ${all}`;
  return leaks === notes.length ? `; ${all} of a leak` : `; ${all}, ${leaks} of a leak`;
}

const FENCED = 'Assumed, as the adapter declares: a pending proposal is dropped when its node loses the term.';

export const noteText = ({ message, case: id, cases }: CaseNote): string =>
  `Note, in ${id}${cases > 1 ? ` and ${count(cases - 1, 'more case')}` : ''}: ${message}.`;

const flakyNote = (failures: number): string[] => failures === 0 ? [] : [
  `The store is not deterministic under the suite: ${count(failures, 'failure')} did not repeat. `
  + `${pagePath('docs/debugging.md')} has the usual causes.`,
];

const sizeText = (bytes: number): string =>
  bytes < 1e3 ? `${bytes} B` : bytes < 1e6 ? `${Math.round(bytes / 1e3)} kB` : `${(bytes / 1e6).toFixed(1)} MB`;

const crashText = ({ checked, found, shapes, shapes_checked: shapesChecked, scenarios }: CrashCounts): string =>
  `${checked} checked of ${found} found in ${count(scenarios, 'scenario')}; `
  + `${shapesChecked} of ${count(shapes, 'shape')}`;

/** What the run has reached, as rows of a name and a text. */
export function countRows(all: Counts, crashes?: CrashCounts): [string, string][] {
  const { bytes_searched: { entries, snapshots, files } } = all;
  const optional = ([
    [all.upgrades, 'upgrade'], [all.batches, 'batch', 'batches'], [all.late_snapshots, 'late snapshot'],
    [all.late_notifications, 'late notification'], [all.dropped_proposals, 'drop'], [all.forwarded_writes, 'forward'],
  ] satisfies Parameters<typeof count>[]).filter(([times]) => times > 0)
    .map(([times, one, many]) => count(times, one, many));
  return [
    ['calls', `${count(all.writes, 'write')}, ${count(all.cutovers, 'cutover')} and `
      + `${count(all.rotations, 'rotation')} acknowledged`],
    ...all.rotations === 0 ? []
      : [['rotations', 'the suite cannot see whether they have changed the key'] satisfies [string, string]],
    ['Raft', `${count(all.elections, 'election')}, ${count(all.restarts, 'restart')}, `
      + `${count(all.snapshots_taken, 'snapshot')} taken, ${all.snapshots_installed} installed, `
      + `${count(all.timer_entries, 'entry', 'entries')} from timers`],
    ...optional.length > 0 ? [['further events', optional.join(', ')] satisfies [string, string]] : [],
    ['searched', `${sizeText(entries)} of entries, ${sizeText(snapshots)} of snapshots, ${sizeText(files)} of files`],
    ['longest wait', `${all.longest_wait_ms / 1000} s of simulated time without faults`],
    ...crashes === undefined ? [] : [['crash states', crashText(crashes)] satisfies [string, string]],
  ];
}

export const casesText = ({ scenarios, schedules, crash_cases: crashes = 0 }: CaseCounts): string => [
  ...scenarios > 0 ? [count(scenarios, 'scenario')] : [], ...schedules > 0 ? [count(schedules, 'schedule')] : [],
  ...crashes > 0 ? [`${count(crashes, 'case')} of crash states`] : [],
].join(' and ');

/** A row of the table of properties: its name, and its result in words. */
export function propertyRow(one: SafetyReport['properties'][number]): [string, string, string] {
  const result = one.verdict === 'not-tested' ? 'not tested' : `${one.verdict} in ${casesText(one)}`;
  const notes = one.notes === undefined ? '' : `, but see ${count(one.notes, 'note')} below`;
  return [nameOf(one.property), result + notes, PROPERTIES[one.property]];
}

export const numbered = (steps: readonly string[]): string[] =>
  steps.map((sentence, at) => `${String(at + 1).padStart(3)}. ${sentence}`);

/** A failure as its numbered steps, and the violated property. */
export const failureLines = ({ property, steps, got, stack, repeats, crashed }: SafetyFailure): string[] => [
  ...numbered(steps),
  `  Violated "${nameOf(property)}": ${got}`,
  ...stackLines(stack),
  ...crashed === undefined ? [] : [`  crashed directories: ${crashed}`],
  ...repeats === false ? ['  It did not repeat: the store is not deterministic under the suite.'] : [],
];

export const WITHOUT_CRASH = 'Shrinking has found another failure, which needs no crash';

export const withoutCrashLines = ({ without_crash: other }: SafetyFailure): string[] => other === undefined ? [] : [
  `  ${WITHOUT_CRASH}:`, ...numbered(other.steps), `  Violated: ${other.got}`,
  ...other.again === undefined ? [] : [`  again: ${other.again}`],
];

const MOST_STACK_LINES = 30;

/** Text from the store, indented, in which a terminal obeys nothing. */
export const stackLines = (stack: string | undefined): string[] => (stack?.trimEnd().split(/\r?\n/) ?? [])
  .slice(0, MOST_STACK_LINES).map((line) => `    ${printable(line.replaceAll('\t', '    '))}`);

/** A long message stands whole once, in its counterexample. */
export const shortMessage = ({ got }: Pick<SafetyFailure, 'got'>): string =>
  got.length <= 200 ? got : `${got.slice(0, 200).toWellFormed()}…`;
