/** A store is not blamed for what its released kit omits. `released-kits-whole` shows that for every kit. */
import { cutcheck, json } from '../support/released-files.js';
import { failuresOfKit, firstGoStoreOn, KIT_FAULTS, STORES_ON_KITS } from '../support/released-kits.js';
import { PRESUBMIT_KITS } from '../support/releases.js';
import { withProgram } from '../support/with-program.js';

for (const store of STORES_ON_KITS.filter(({ kit }) => PRESUBMIT_KITS.includes(kit))) {
  withProgram(store.needs, `${store.title} is not blamed at an install or a compaction`, async (t) => {
    const { report, ofKit } = await failuresOfKit(store, [...KIT_FAULTS, 'catch-up/*/*']);
    t.true(report.summary.passed > 0);
    t.deepEqual(ofKit, []);
  });
}

withProgram('go', 'the run passes a store on the Go kit of 0ccedc5, and says to update the kit', async (t) => {
  const adapter = firstGoStoreOn('0ccedc5').build(false);
  const selection = KIT_FAULTS.flatMap((pattern) => ['--run', pattern]);
  const options = ['--profile', 'repaired', '--seed', '01', '--jobs', '1', '--slow', '10', '--out', 'older-kit'];
  const { code, stdout } = await cutcheck('run', ...selection, ...options, '--', ...adapter);
  t.is(code, 0);
  t.like(json('older-kit/report.json'), { verdict: 'conformant', failures: [] });
  t.regex(stdout, /does not end the term at a snapshot install.*cutcheck init --update/);
  t.regex(stdout, /4 checks whose situation did not arise/);
});
