/** The command of each step of the tutorial rejects wrong answers to that step. `tutorial` runs the solutions. */
import test from 'ava';
import { tutorialRuns } from '../tools/tutorial/follow.js';
import { MISTAKES } from '../tools/tutorial/mistakes.js';

test('each step fails with each mistake', async (t) => {
  const runs = await tutorialRuns('mistakes');
  t.is(runs.length, Object.values(MISTAKES).flat().length);
  const wrong = runs.filter(({ code, expectedCode }) => code !== expectedCode);
  t.deepEqual(wrong.map(({ command, mistake }) => `${mistake}: ${command}`), []);
});
