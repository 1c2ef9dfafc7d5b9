/** The verdicts of a rehearsal, and its files: report.json, junit.xml and report.html. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { newJunit } from '../../shared/junit-builder.js';
import type { Check } from '../checks/check.js';
import { rehearsalPage } from './page.js';
import { lastLinesText } from './round-lines.js';
import type { Timeline } from './timeline.js';
import type { Rehearsal, RehearsalVerdict } from './schema.js';

export const exitCodeOf = (verdict: RehearsalVerdict): number => ({ 'conformant': 0, 'nonconformant': 1, 'undecided': 3, 'not-driven': 4, 'nothing-ran': 5 })[verdict];

export function verdictOfChecks(checks: readonly Check[]): RehearsalVerdict {
  const has = (verdict: Check['verdict']): boolean => checks.some((check) => check.verdict === verdict);
  return has('failed') ? 'nonconformant' : has('undecided') ? 'undecided' : has('passed') ? 'conformant' : 'nothing-ran';
}

/** Returns the worst of several verdicts. */
export function verdictOf(each: readonly RehearsalVerdict[]): RehearsalVerdict {
  return (['nonconformant', 'not-driven', 'undecided', 'conformant'] as const).find((verdict) => each.includes(verdict)) ?? 'nothing-ran';
}

export function writeReports(directory: string, report: Rehearsal, timelines: readonly Timeline[]): void {
  writeFileSync(join(directory, 'report.json'), `${JSON.stringify(report, null, 2)}\n`);
  writeFileSync(join(directory, 'junit.xml'), junitOf(report));
  writeFileSync(join(directory, 'report.html'), rehearsalPage(report, timelines));
}

function junitOf({ name, problem, rounds, last_lines: lastLines, duration_ms: ms }: Rehearsal): string {
  const root = newJunit();
  if (problem !== null) {
    const text = [problem, ...lastLinesText(lastLines)].join('\n');
    const rest = Math.max(rounds.reduce((left, round) => left - (round.duration_ms ?? 0), ms), 0);
    root.testSuite().name(name).testCase().className(name).name('can be run').time(rest / 1_000)
      .failure(text, 'not-driven').stacktrace(text);
  }
  for (const { fault, seed, checks, again, quotes = [], last_lines: ofRound, duration_ms: took = 0 } of rounds) {
    const suite = root.testSuite().name(`${fault}, seed ${seed}`);
    for (const { check, verdict, what } of checks) {
      // All checks judge the same run, so they share its time equally.
      const one = suite.testCase().className(fault).name(check).time(took / checks.length / 1_000);
      const text = [what, ...lastLinesText(ofRound), ...quotes, `again: ${again}`].join('\n');
      // Some CI systems show the attribute, and some the content of the element.
      if (verdict === 'failed') one.failure(text, verdict).stacktrace(text);
      // The builder cannot put a reason into a `skipped` element.
      else if (verdict !== 'passed') one.skipped().standardOutput(`${verdict}: ${what}`);
    }
  }
  return root.build();
}
