/** The profile `safety` as named tests of a test runner. */
import type { NodeAdapter } from '../../adapters/safety/node-adapter.js';
import { checkAdapter } from '../options.js';
import { isSchedule, lackedBy, safetyCases } from './cases.js';
import { failureLines, type SafetyReport } from './report.js';
import { runSafety } from './run.js';

/** `test` of node:test, ava or vitest. */
interface TestFunction {
  (name: string, body: (...context: unknown[]) => Promise<void>): unknown;
  skip(name: string, body: () => void): unknown;
}

/**
 * Declares one test for each scenario and each random schedule of the profile `safety`. A test plays its case when it
 * runs, so filters and timings work as usual. What the store does not support is a skipped test. With ava, call it
 * before any other test or hook of the file.
 *
 * @param test the function `test` of node:test, ava or vitest
 * @throws if the store does not start
 */
export async function testSafety(test: TestFunction, adapter: NodeAdapter): Promise<void> {
  checkAdapter(adapter);
  const cases = safetyCases();
  // One case at a time: test runners may start them all at once, and a store may have global state.
  let last: Promise<unknown> = Promise.resolve();
  const run = (...ids: readonly string[]): Promise<SafetyReport> => {
    const report = last.then(() => runSafety({ target: adapter, cases, selected: new Set(ids) }));
    last = report.catch(() => {});
    return report;
  };
  const { implementation, problem, not_tested: gaps } = await run();
  if (implementation === null) throw new Error(problem ?? '');

  for (const gap of gaps.filter((one) => one.startsWith('plaintext'))) test.skip(`not tested: ${gap}`, () => {});
  for (const [id, script] of cases) {
    const name = isSchedule(id) ? id : `${id}: ${script.title}`;
    const lacked = lackedBy(implementation.safety, script);
    if (lacked !== undefined) test.skip(`${name} (needs ${lacked})`, () => {});
    else {
      test(name, async (...[context]) => {
        const { failures: [failure], problem: broken } = await run(id);
        if (failure !== undefined) throw new Error(['The store fails:', ...failureLines(failure)].join('\n'));
        if (broken !== null) throw new Error(broken);
        // ava fails a test that asserts nothing.
        (context as { pass?: () => void } | undefined)?.pass?.();
      });
    }
  }
}
