/** The test command itself: it loses no failure, times each file, and starts more jobs only on idle processors. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as turn, setTimeout as after } from 'node:timers/promises';
import test from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { Results, runAva } from '../tools/test-run/ava.js';
import { batchesOf, runJobs } from '../tools/test-run/pool.js';

test('failed, skipped and crashed tests are counted, and each file has its time', async (t) => {
  const root = mkdtempSync(join(tmpdir(), 'cutcheck-test-run-'));
  t.teardown(() => rmSync(root, { recursive: true }));
  symlinkSync(join(packageRoot(), 'node_modules'), join(root, 'node_modules'));
  writeFileSync(join(root, 'package.json'), '{ "type": "module", "ava": { "cache": false, "timeout": "10m" } }');
  mkdirSync(join(root, 'test'));
  const files = Object.entries({
    good: "test('a', (t) => t.pass()); test.skip('b', () => {});",
    bad: "test('c', (t) => t.is(1, 2));",
    crashed: "throw new Error('at load');",
  }).map(([name, text]) => {
    writeFileSync(join(root, `test/${name}.test.js`), `import test from 'ava'; ${text}`);
    return `test/${name}.test.js`;
  });
  const printed: string[] = [];
  const results = new Results((line) => printed.push(line));
  await runAva(root, files, results);
  t.like(results, { passed: 1, skipped: 1 });
  t.true(results.failed >= 2, printed.join('\n'));
  t.true(printed.includes('not ok - bad › c'));
  t.regex(printed.join('\n'), /at load/);
  for (const name of ['good', 'bad']) t.true((results.times.get(name)?.seconds ?? 0) > 0, name);
});

test('the slowest file is listed first', (t) => {
  const results = new Results();
  results.spent('quick', 2, 0);
  results.spent('slow', 1.5, 0.5);
  results.spent('slow', 1.5, 0.5);
  t.deepEqual(results.timeLines().map((line) => line.trim().replace(/ +/g, ' ')),
    ['slow 3.0 s 1.0 s of CPU', 'quick 2.0 s']);
});

test('every job runs: two at a time on a busy machine, and five on an idle one', async (t) => {
  for (const [idle, expected] of [[false, 2], [true, 5]] as const) {
    let [running, most, done] = [0, 0, 0];
    const job = async (): Promise<void> => {
      running += 1;
      most = Math.max(most, running);
      await after(1);
      running -= 1;
      done += 1;
    };
    await runJobs(Array.from({ length: 12 }, () => job), idle ? () => Promise.resolve(true) : () => turn(false));
    t.deepEqual({ most, done }, { most: expected, done: 12 });
  }
});

test('the batches hold every file once', (t) => {
  const files = Array.from({ length: 90 }, (_, at) => at);
  t.deepEqual(batchesOf(files).flat(), files);
  t.is(batchesOf(files).at(-1)?.length, 1);
});
