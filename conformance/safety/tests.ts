/** The profile `safety` as named tests of a test runner. */
import type { AdapterOfAnyKind } from '../adapters/safety/node-adapter.js';
import { checkAdapter } from '../driver/options.js';
import { declareTest, type TestFunction } from '../driver/test-function.js';
import { isSchedule, safetyCases } from './cases/cases.js';
import { WATCHED_CASES } from './cases/halt-watch.js';
import { failureLines, stackLines, type SafetyReport } from './report/report.js';
import { runSafety } from './run.js';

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

  const play = async (id: string): Promise<string | undefined> => {
    // The plan has played the control runs, and lists their case only if it has failed.
    const report = WATCHED_CASES.has(id) ? plan : await run(id);
    const { failures: [failure], cases: [{ untested, missing } = {}] } = report;
    if (failure !== undefined) throw new Error(['The store fails:', ...failureLines(failure)].join('\n'));
    if (report.problem !== null) throw new Error(problemText(report));
    const gap = untested ?? (missing && `its state, since it never happened that ${missing}`);
    return gap === undefined ? undefined : `not tested: ${gap}`;
  };
  for (const gap of plan.not_tested.filter((one) => one.startsWith('plaintext'))) {
    test.skip(`not tested: ${gap}`, () => {});
  }
  for (const { id, title, needs } of plan.cases) {
    const name = isSchedule(id) ? id : `${id}: ${title}`;
    if (needs === undefined) declareTest(test, name, () => play(id));
    else test.skip(`${name} (needs ${needs})`, () => {});
  }
}
