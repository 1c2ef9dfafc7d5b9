/** The profile `safety` on the command line: its console summary, and its part of `explore`. */
import { join } from 'node:path';
import { UsageError } from '../../spec/common/errors.js';
import { count } from '../../spec/common/text.js';
import { referenceFlags, safetyReferenceCommand, type ReferenceFlags } from '../driver/process/bundled.js';
import { comparedLines } from '../driver/known-failures.js';
import { exitCodeOf } from '../driver/known-failures.js';
import { schedules } from '../safety/cases/cases.js';
import { MOST_GROUPS } from '../safety/failures/counterexamples.js';
import { nameOf } from '../safety/oracle/properties.js';
import { optInWords } from '../safety/report/gaps.js';
import { countRows, failureLines, noteText, numbered, propertyRow } from '../safety/report/report.js';
import { lacksPlaintextTest, shortMessage, stackLines, withoutCrashLines } from '../safety/report/report.js';
import type { SafetyReport } from '../safety/report/report.js';
import { runSafety, type SafetyRun } from '../safety/run.js';
import { tell } from '../shared/exit.js';
import { pagePath } from '../shared/manual.js';
import { palette, printLines, tellText } from '../shared/print.js';
import { withSignals } from '../shared/processes.js';
import { heartbeat, progressBar } from './progress.js';

/** One failure of each message, with its counterexample. */
function counterexampleLines({ failures }: SafetyReport): string[] {
  const { red } = palette();
  const groups = failures.filter(({ known, same_as: like }) => like === undefined && known !== true);
  const shrunk = groups.filter(({ steps }, at) => at < MOST_GROUPS || steps.length > 0);
  const left = groups.length - shrunk.length;
  return [
    ...shrunk.flatMap((failure) => {
      const { others = 0 } = failure;
      return [
        `${red('FAIL')} ${failure.case}`, ...failureLines(failure),
        ...failure.again === undefined ? [] : [`  again: ${failure.again}`],
        ...others > 0 ? [`  ${count(others, 'more case fails', 'more cases fail')} with this message.`] : [],
        ...withoutCrashLines(failure), '',
      ];
    }),
    ...left === 0 ? []
      : [`A run shrinks ${MOST_GROUPS} failures. The report lists ${count(left, 'other message')}.`, ''],
  ];
}

/** First what the reader can change. The reports have the whole list of what the profile never tests. */
function gapLines({ not_tested_by_cause: gaps }: SafetyReport): string[] {
  if (gaps === undefined) return [];
  const { adapter, run, profile } = gaps;
  const width = Math.max(0, ...adapter.map(({ what }) => what.length)) + 2;
  const section = (title: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [] : [title, ...lines.map((line) => `  ${line}`)];
  return [
    ...section('Not tested until you switch it on:', adapter.map((one) => one.what.padEnd(width) + optInWords(one))),
    ...section('Not tested in this run:', run),
    `Never tested: membership changes, client reads, and ${profile.length - 2} more. `
    + `See ${pagePath('spec/safety/properties.md')}#never-tested`,
  ];
}

/**
 * A failing or filtered run is a step in a repair, so its coverage takes one line. Only if the headline says that
 * something was not tested do the reasons follow.
 */
function coverageLines(report: SafetyReport): string[] {
  const { summary, crash_states: crashes, not_tested: gaps, not_tested_by_cause: causes } = report;
  const parts = [
    `${summary.passed + summary.failed} of ${count(summary.total, 'case')}`,
    ...crashes === undefined ? [] : [
      `${crashes.checked} of ${count(crashes.found, 'crash state')}`,
      `${crashes.shapes_checked} of ${count(crashes.shapes, 'shape')}`,
    ],
  ];
  const isInPart = report.headline.includes('; crash states: in part');
  const explains = (gap: string): boolean =>
    gap.startsWith('crash states') || (isInPart && /^a crash in the operation| of crash states: /.test(gap))
    || (lacksPlaintextTest(report) && gap.startsWith('plaintext'));
  const reasons = report.verdict === 'conformant' ? causes?.run.filter(explains) ?? [] : [];
  return [
    `Coverage: ${parts.join(', ')}. The report lists ${count(gaps.length, 'thing')} that this run has not tested.`,
    ...reasons.map((reason) => `  ${reason}`),
  ];
}

function noteLines({ notes, case_notes: caseNotes = [] }: SafetyReport): string[] {
  const commands = new Map(caseNotes.map((note) => [noteText(note), note.again]));
  return notes.flatMap((note) => commands.get(note) === undefined ? note : [note, `  again: ${commands.get(note)}`]);
}

/** The counterexamples, then the verdict with what it rests on. @param records the differences go into the list */
export function printSafety(report: SafetyReport, out: string, records = false): void {
  const { bold, green, red } = palette();
  const { verdict, counts, baseline, stderr: [stderr, ...moreStderr] = [] } = report;
  const row = ([name, text]: readonly string[]): string => `  ${name?.padEnd(15)}${text}`;
  const isBrief = verdict === 'nonconformant' || (verdict === 'conformant' && report.summary.deselected > 0);
  const reached = counts === undefined ? [] : ['Reached:', ...countRows(counts, report.crash_states).map(row)];
  printLines([
    ...stackLines(report.stack),
    ...counterexampleLines(report),
    ...(report.bad_replies ?? []).flatMap(({ steps, problem, again }) => [
      `${red('BAD REPLY')} after a crash`, ...numbered(steps), `  Not driven: ${problem}`,
      ...again === undefined ? [] : [`  again: ${again}`], '',
    ]),
    bold((verdict === 'conformant' ? green : red)(report.headline)),
    ...report.implementation === null ? [] : [
      ...report.properties.map(propertyRow).map(row),
      ...isBrief ? coverageLines(report) : [...reached, ...gapLines(report)],
      ...noteLines(report), ...(report.strict_failures ?? []).map((why) => `${red('FAIL')} with --strict: ${why}`),
    ],
    ...baseline === undefined || records ? [] : comparedLines(baseline),
    ...stderr === undefined || verdict === 'conformant' ? []
      : [`The adapter's stderr: ${stderr}${moreStderr.length > 0 ? `, and ${moreStderr.length} more beside it` : ''}`],
    `Report: ${join(out, 'report.html')}`,
  ]);
}

/** Prints each failure when it is found, and at a signal the counterexamples as far as they are shrunk. */
export function watchFailures(
  isJson: boolean, onStatus: (status: string) => void,
): Pick<SafetyRun, 'onFailure' | 'onInterrupt' | 'onStatus'> {
  const print = (lines: readonly string[]): void => isJson ? lines.forEach(tellText) : printLines(lines);
  return {
    onFailure: ({ case: id, property, got, scenario }) =>
      print([`Found in ${id}, "${nameOf(property)}": ${shortMessage({ got })}`, `  saved as ${scenario}`]),
    onInterrupt: (report) => print(counterexampleLines(report)),
    onStatus,
  };
}

interface ExploreFlags extends ReferenceFlags {
  readonly histories: number;
  readonly out: string;
  readonly slow: number;
}

/** A run holds the ids and results of all its schedules. */
const MOST_SCHEDULES = 100_000;

/** Plays the schedules from a seed on. @returns the exit code */
export async function exploreSafety(
  command: readonly string[] | null, from: number, flags: ExploreFlags,
): Promise<number> {
  const { histories, out, slow } = flags;
  if (histories > MOST_SCHEDULES) {
    throw new UsageError(`--histories: expected at most ${MOST_SCHEDULES} under the profile safety, got ${histories}; `
      + 'go on with --seed in another run');
  }
  const { onProgress, stop } = progressBar();
  const report = await withSignals((signal) => runSafety({
    target: command ?? safetyReferenceCommand(flags), cases: schedules(from, histories), out, slow, signal, onProgress,
    replayWith: command === null ? referenceFlags(flags) : undefined, ...watchFailures(false, heartbeat()),
  })).finally(stop);
  if (report.problem !== null) tell(report.problem);
  printSafety(report, out);
  printLines([`Seeds ${from} to ${from + histories - 1}; --seed ${from + histories} goes on.`]);
  return exitCodeOf(report.verdict);
}
