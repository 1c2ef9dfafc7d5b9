/** A store is not blamed for what its released kit omits. `released-kits-whole` shows that for larger runs. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { editFile } from '../support/example-project.js';
import { failuresOf, judge } from '../support/judge.js';
import { cutcheck, home, json } from '../support/released-files.js';
import { exampleOf, failuresOfKit, firstGoStoreOn, KIT_FAULTS, STORES_ON_KITS } from '../support/released-kits.js';
import { program } from '../support/stores.js';
import { withProgram } from '../support/with-program.js';

for (const store of STORES_ON_KITS) {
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

for (const release of ['f4d7b6f', 'ef697f3', '79508d9'] as const) {
  test.serial(`a key change may outlive its caller on the TypeScript kit of ${release}`, async (t) => {
    const [node = '', adapter = ''] = exampleOf(release).build(false);
    const copy = join(home, `outlives-caller-${release}`);
    cpSync(join(adapter, '../..'), copy, { recursive: true });
    editFile(join(copy, 'dist/6E-2/wrap-on-propose.js'), 'proposal.applied(signal)',
      "proposal.applied(sourceTagOf(caller) === 'user' ? signal : undefined)");
    const run = ['intake/appended-proposals/*', 'tables/waits/rotation-appended/cancel/*'];
    const report = await judge(program(node, join(copy, 'dist/adapter.js')), [], run, { profile: 'proposal' });
    t.deepEqual(failuresOf(report), []);
    t.is(report.verdict, 'conformant');
  });
}
