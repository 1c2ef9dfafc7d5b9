/** The Stage 6E suite as named tests of a test runner. */
import { UsageError } from '../../spec/common/errors.js';
import type { Profile } from '../protocol/messages.js';
import { palette } from '../shared/print.js';
import { checkOptions, type SuiteOptions } from '../driver/options.js';
import { newsOf, noLongerRun } from './report/baseline.js';
import { isGuarded } from './report/guarded.js';
import { causesOf } from './report/causes.js';
import { consoleOf } from './output/console.js';
import { isTranscript, type EventOf, type PlannedCheck, type RunEvent } from '../driver/events.js';
import { causeBlocks } from './output/failure-text.js';
import { stage6EExitCode } from './report/report-json.js';
import type { Report } from '../driver/report-schema.js';
import { isFailing, tally, type TalliedCheck, type Tally } from './report/tally.js';
import { judgeStage6E } from './run-suite.js';
import { declareTest, type TestFunction } from '../driver/test-function.js';

type Options = Omit<SuiteOptions, 'command' | 'adapter' | 'profile' | 'strict'>
  & { readonly command: readonly string[]; readonly profile?: Profile | undefined };

interface Plan { readonly checks: readonly PlannedCheck[]; readonly baseline: EventOf<'run'>['baseline'] }
interface Result {
  readonly report: Report;
  readonly tallied: Tally;
  /** The failures that nothing excuses. */
  readonly failures: readonly TalliedCheck[];
  readonly lapsed: readonly TalliedCheck[];
}

/**
 * Declares one test for each scenario and each vector group of Stage 6E, and a last one that fails whenever
 * `cutcheck run` would. All tests share one run, which the first of them starts; `run` and `skip` shorten it.
 * With ava, call it before any other test or hook of the file.
 *
 * @param test the function `test` of node:test, ava or vitest
 * @param options those of `runSuite`, with the `command` of your adapter
 * @throws for a wrong option or file, and if the adapter does not start
 */
export async function testStage6E(test: TestFunction, options: Options): Promise<void> {
  checkOptionsOfTests(options);
  const { checks, baseline } = await planOf(options);
  let running: Promise<Result> | undefined;
  const result = (): Promise<Result> => {
    running ??= runOnce(options);
    return running;
  };
  for (const [name, own] of checksByTest(checks)) {
    const sent = own.filter(({ run }) => run === 'sent');
    if (sent.some((check) => isGuarded(check, baseline))) {
      declareTest(test, name, async () => judgeTest(name, await result()));
    } else {
      test.skip(`${name} (${sent.length > 0 ? 'the profile does not require it' : needsOf(own)})`, () => {});
    }
  }
  declareTest(test, 'the verdict of the whole run', async () => {
    const { report, tallied } = await result();
    if (stage6EExitCode(report) === 0) return undefined;
    throw new Error(report.problem ?? consoleOf(tallied, report, options.out ?? null, palette(false)));
  });
}

function checkOptionsOfTests(options: SuiteOptions): void {
  checkOptions(options);
  if (options.profile === 'safety' || options.adapter !== undefined) {
    throw new UsageError('expected a command under "proposal" or "repaired", got the profile safety; use testSafety');
  }
  // The default of runSuite is the reference, whose tests would pass in the place of the store's.
  if (options.command === undefined) {
    throw new UsageError('command: expected the command of your adapter, such as [\'./adapter\'], got nothing');
  }
}

async function judge(options: Options, onEvent: (event: RunEvent) => void): Promise<Report> {
  const { profile = 'repaired', signal = new AbortController().signal } = options;
  try {
    return await judgeStage6E({ ...options, profile, signal }, { onEvent });
  } finally {
    signal.throwIfAborted();
  }
}

/** Starts a run, and stops it after the handshake, which decides the checks that apply. */
async function planOf(options: Options): Promise<Plan> {
  const planned = new AbortController();
  const signal = AbortSignal.any([planned.signal, ...options.signal === undefined ? [] : [options.signal]]);
  let checks: Plan['checks'] = [];
  let baseline: Plan['baseline'];
  const onEvent = (event: RunEvent): void => {
    if (event.type === 'run') baseline = event.baseline;
    if (event.type !== 'plan') return;
    checks = event.checks;
    planned.abort();
  };
  const withoutOutput = { ...options, signal, jobs: 1, out: undefined, data: undefined, onProgress: undefined };
  const report = await judge(withoutOutput, onEvent).catch((error: unknown) => {
    if (!planned.signal.aborted) throw error;
  });
  if (report !== undefined) throw new Error(report.problem ?? report.headline);
  return { checks, baseline };
}

async function runOnce(options: Options): Promise<Result> {
  const events: RunEvent[] = [];
  const report = await judge(options, (event) => {
    if (!isTranscript(event)) events.push(event);
  });
  const tallied = tally(events);
  return { report, tallied, failures: newsOf(tallied), lapsed: noLongerRun(tallied) };
}

/** The scenario or vector group of a check. An invariant has none: it fails the scenario in which it breaks. */
const testOf = ({ id, kind, scenario }: PlannedCheck): string | undefined =>
  kind === undefined ? `vectors ${id.slice(0, id.lastIndexOf('/'))}` : scenario;

function checksByTest(checks: readonly PlannedCheck[]): Map<string, PlannedCheck[]> {
  const tests = new Map<string, PlannedCheck[]>();
  for (const check of checks.filter(({ run }) => run !== 'deselected')) {
    const name = testOf(check);
    if (name !== undefined) tests.set(name, [...tests.get(name) ?? [], check]);
  }
  return tests;
}

function needsOf(checks: readonly PlannedCheck[]): string {
  const needs = checks.flatMap((check) => check.lacks ?? `the class ${check.class} of ${check.format}`);
  return `needs ${[...new Set(needs)].join(', ')}`;
}

/** @returns why the test is no pass, although nothing fails it */
function judgeTest(name: string, { report, tallied, failures, lapsed }: Result): string | undefined {
  if (report.problem !== null) throw new Error(report.problem);
  const isOwn = ({ check }: TalliedCheck): boolean => testOf(check) === name;
  const failed = failures.flatMap((one) => {
    if (isOwn(one)) return one;
    const cases = one.cases.filter(({ id, failure }) => id === name && failure !== undefined);
    return cases.length === 0 ? [] : { ...one, cases };
  });
  if (failed.length > 0) {
    throw new Error(causeBlocks(causesOf(failed, tallied), tallied, palette(false), []).join('\n\n'));
  }
  const lost = lapsed.find(isOwn);
  if (lost !== undefined) throw new Error(`${lost.check.id} is no longer run: ${lost.why ?? ''}`);

  const own = tallied.checks.filter(isOwn);
  const guarded = own.filter(({ check }) => isGuarded(check, tallied.run.baseline));
  const known = guarded.filter(isFailing).map(({ check }) => check.id);
  if (known.length > 0) return `known failure: ${known.join(', ')}`;
  if (guarded.some(({ verdict }) => verdict === 'passed')) return undefined;
  return `not tested: ${own.find(({ why }) => why !== undefined)?.why ?? 'the run has stopped before it'}`;
}
