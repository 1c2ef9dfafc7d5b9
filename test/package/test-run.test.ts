/** The test command itself: it loses no failure, names the command that repeats each, and times each worker. */
import {
  mkdirSync, mkdtempSync, readFileSync, realpathSync, renameSync, rmSync, symlinkSync, writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import fc from 'fast-check';
import { packageRoot } from '../../spec/common/package-root.js';
import { SEED } from '../support/seed.js';
import { runAva } from '../tools/test-run/ava.js';
import { FAILURE_LOG } from '../tools/test-run/failure-log.js';
import { watchSources } from '../tools/test-run/rebuild.js';
import { Results } from '../tools/test-run/results.js';
import { writeSharedWorkers } from '../tools/test-run/shared-workers.js';

/** A project with built test files, at a path with a space. */
function project(t: ExecutionContext, sources: Record<string, string>) {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'cutcheck test run-')));
  t.teardown(() => rmSync(root, { recursive: true }));
  symlinkSync(join(packageRoot(), 'node_modules'), join(root, 'node_modules'));
  writeFileSync(join(root, 'package.json'), '{ "type": "module" }');
  mkdirSync(join(root, 'dist/test/unit'), { recursive: true });
  const files = Object.entries(sources).map(([name, text]) => {
    writeFileSync(join(root, `dist/test/unit/${name}.test.js`), `import test from 'ava'; ${text}`);
    return `dist/test/unit/${name}.test.js`;
  });
  return { root, files };
}

test('the last lines name each failed test and crashed file with its command, also in a shared worker', async (t) => {
  const { root, files } = project(t, {
    crashed: "throw new Error('at load');",
    killed: "test('d', () => new Promise(() => setTimeout(() => process.kill(process.pid, 'SIGKILL'), 100)));",
    bad: "test('one is two', (t) => t.is(1, 2));",
    // It passes only if the other failure is logged while the run goes on.
    good: `import { readFile } from 'node:fs/promises';
      test('a', async (t) => {
        t.timeout(120_000);
        while (!(await readFile('${FAILURE_LOG}', 'utf8').catch(() => '')).includes('one is two')) {
          await new Promise((resolve) => setTimeout(resolve, 20));
        }
        t.pass();
      });
      test.skip('b', () => {});`,
  });
  const printed: string[] = [];
  const results = new Results();
  const workers = [...files.slice(0, 2), ...writeSharedWorkers(root, files.slice(2))];
  await runAva(root, workers, results, { print: (line) => printed.push(line) });
  const summary = results.summaryLines().join('\n');
  t.true(summary.includes("failed: one is two\n  npx ava test/unit/bad.test.ts --match 'one is two'\n"), summary);
  for (const name of ['crashed', 'killed']) t.true(summary.includes(`  npx ava test/unit/${name}.test.ts\n`), name);
  t.regex(summary, /\n1 passed, [3-9] failed, 1 skipped$/);
  t.regex(printed.join('\n'), /at load/);
  t.regex(readFileSync(join(root, FAILURE_LOG), 'utf8'), /one is two\nDifference.*\n- 1\n\+ 2\n[^]*bad\.test\.js/);
  t.true(results.times.some(({ name, cpuSeconds }) => name === 'shared-unit' && cpuSeconds > 0));
});

test('a file without tests fails the run', async (t) => {
  const { root, files } = project(t, { empty: '' });
  const results = new Results();
  await runAva(root, files, results, { print: () => {} });
  t.not(results.failures.length, 0);
});

test('the most expensive file is listed first', (t) => {
  const results = new Results();
  results.times.push({ name: 'waits', seconds: 9, cpuSeconds: 1 }, { name: 'works', seconds: 3, cpuSeconds: 2 });
  t.deepEqual(results.timeLines().map((line) => line.trim().replace(/ +/g, ' ')),
    ['2.0 s of CPU 3.0 s works', '1.0 s of CPU 9.0 s waits']);
});

test('a property test takes the seed of the run', (t) => {
  t.is(fc.check(fc.property(fc.nat(), () => true)).seed, SEED);
});

test('watch mode sees every save by rename, also in a new directory', async (t) => {
  t.timeout(120_000);
  const { root } = project(t, {});
  const changed = new Set<string>();
  watchSources(root, (path) => changed.add(path));
  for (const folder of ['dist/test', 'dist/test', 'dist/test', 'new/deep', 'new/deep', 'new/deep']) {
    const source = join(root, folder, 'source.ts');
    changed.clear();
    mkdirSync(join(root, folder), { recursive: true });
    writeFileSync(`${source}~`, '');
    renameSync(`${source}~`, source);
    while (changed.size === 0) await setTimeout(20);
    t.deepEqual([...changed], [source]);
  }
});
