/**
 * The TypeScript example in all cells of the tables, beside the list of known failures that cutcheck 0.9.0 recorded for
 * it with `--profile proposal --cells all`. Never record that list again.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import test from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { cutcheck } from '../support/command.js';
import { FamilyTranscripts } from '../support/family-transcripts.js';
import { judge } from '../support/judge.js';
import { built, example, home, type Edit } from '../support/stores.js';

test.serial('the example passes every required cell, meets its list of 0.9.0, and replays alike', async (t) => {
  const list = readFileSync(join(packageRoot(), 'test/adapters/example-known-failures-0.9.0.txt.gz'));
  writeFileSync(join(home, 'known.txt'), gunzipSync(list));
  const families = new FamilyTranscripts(home);
  const { failures, baseline, notes } =
    await judge(example, [], [], { cells: 'all', baseline: join(home, 'known.txt'), slow: 30, onEvent: families.see });
  t.deepEqual(failures.filter(({ required }) => required), []);

  t.deepEqual(baseline?.differing, []);
  t.regex(notes.join(), /is older than \d+ failures/);

  const { folder, command } = built(example);
  const transcripts = families.write();
  t.true(['admin', 'barrier', 'tables'].every((family) => transcripts.has(family)));
  for (const [family, file] of transcripts) {
    const { stdout } = await cutcheck(['replay', file, '--', ...command], { cwd: folder });
    t.regex(stdout, / · 0 of \d+ answers differ from the recording$/m, family);
  }
});

const noSwitch: Edit = ['6E-2/barrier.js', 'coordinator.wrapOnPropose = true;', ''];

test.serial('without step 5 of the barrier, the wrap switch is blamed, and no missing cutover entry', async (t) => {
  const { causes = [], failures } = await judge(example, [noSwitch], ['tables/waits/call-gated/storage-cutover/*']);
  t.regex(causes[0]?.expected ?? '', /^the wrap switch on, since the cutover call returned/);
  t.true(failures.some(({ check }) => check.endsWith('seal-matches-index')));
  t.notRegex(JSON.stringify(causes.map(({ expected }) => expected)), /appends the cutover entry/);
});

test.serial('a second call may answer early, but the wrap switch must be on once the first has ended', async (t) => {
  const run = ['tables/waits/call-switched/call/**', 'tables/waits/call-switched/retry/**'];
  const violations = async (...edits: Edit[]) => (await judge(example, edits, run)).failures
    .filter(({ check }) => check.endsWith('ok-means-writable')).map(({ required }) => required);
  const noDrain: Edit = ['6E-2/barrier.js', 'await engine.whileLeading(gate.drained(), signal);', ''];
  t.deepEqual(await violations(), [false, false]);
  t.deepEqual(await violations(noDrain), [false, false]);
  t.deepEqual(await violations(noSwitch), [false, false, true, true]);
});
