/** The reference is raced through the loop of the server. `mutants` shows that these races can fail. */
import test from 'ava';
import { runReference } from '../support/reference-run.js';

test('the reference passes four races, and reaches all their forced schedules', async (t) => {
  const races = ['cutover-first-1', 'cutover-x-write', 'cutover-x-step-down', 'install-x-apply'];
  const { report } = await runReference([], { run: races.map((race) => `race/${race}/**`) });

  t.deepEqual(report.failures, []);
  t.is(report.summary.passed, races.length + 1, 'the install also restarts');
  t.true((report.schedules?.played ?? 0) > races.length);
  t.is(report.schedules?.not_reached, 0);
});
