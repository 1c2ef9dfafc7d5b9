/** The profile `safety` as named tests of a test runner. */
import type { AdapterOfAnyKind } from '../../adapters/safety/node-adapter.js';
import { checkAdapter } from '../options.js';
import { isSchedule, safetyCases } from './cases/cases.js';
import { failureLines, stackLines, type SafetyReport } from './report/report.js';
import { runSafety } from './run.js';

/** `test` of node:test, ava or vitest. */
interface TestFunction {
  (name: string, body: (...context: unknown[]) => Promise<void>): unknown;
  skip(name: string, body: () => void): unknown;
}

/** What one or another of them passes to a test. */
interface TestContext {
  pass?(): void;
  log?(message: string): void;
  skip?(reason: string): void;
  timeout?(ms: number): void;
}

/** The suite limits each request and the shrinking itself. A runner's own limit would only cost the counterexample. */
const TIMEOUT_MS = 3_600_000;

const problemText = ({ problem, stack }: SafetyReport): string => [problem, ...stackLines(stack)].join('\n');

/**
 * Declares one test for each scenario and each random schedule of the profile `safety`. A test plays its case when it
 * runs, so filters and timings work as usual. What the store does not support is a skipped test, and so is a scenario
 * that does not reach its state. With ava, call it before any other test or hook of the file.
 *
 * @param test the function `test` of node:test, ava or vitest
 * @throws if the store does not start
 */
export async function testSafety(test: TestFunction, adapter: AdapterOfAnyKind): Promise<void> {
  checkAdapter(adapter);
  const all = safetyCases();
  const memo = {};
  // One case at a time: test runners may start them all at once, and a store may have global state.
  let last: Promise<unknown> = Promise.resolve();
  const run = (id: string): Promise<SafetyReport> => {
    const cases = new Map([...all].filter(([one]) => one === id));
    const report = last.then(() => runSafety({ target: adapter, cases, memo }));
    last = report.catch(() => {});
    return report;
  };
  const plan = await runSafety({ target: adapter, cases: all, selected: new Set(), memo });
  if (plan.problem !== null) throw new Error(problemText(plan));

  const play = (id: string) => async (...[given]: unknown[]): Promise<void> => {
    const context = given as TestContext | undefined;
    if (typeof context?.timeout === 'function') context.timeout(TIMEOUT_MS);
    const report = await run(id);
    const { failures: [failure], cases: [{ untested, missing } = {}] } = report;
    if (failure !== undefined) throw new Error(['The store fails:', ...failureLines(failure)].join('\n'));
    if (report.problem !== null) throw new Error(problemText(report));
    // ava fails a test that asserts nothing, and cannot skip one that has begun.
    context?.pass?.();
    const gap = untested ?? (missing && `its state, since it never happened that ${missing}`);
    if (gap !== undefined) (context?.skip ?? context?.log)?.call(context, `not tested: ${gap}`);
  };
  for (const gap of plan.not_tested.filter((one) => one.startsWith('plaintext'))) {
    test.skip(`not tested: ${gap}`, () => {});
  }
  // vitest takes the timeout as a third argument, and the others ignore it.
  const declare: (name: string, body: ReturnType<typeof play>, timeoutMs: number) => unknown = test;
  for (const { id, title, needs } of plan.cases) {
    const name = isSchedule(id) ? id : `${id}: ${title}`;
    if (needs === undefined) declare(name, play(id), TIMEOUT_MS);
    else test.skip(`${name} (needs ${needs})`, () => {});
  }
}
