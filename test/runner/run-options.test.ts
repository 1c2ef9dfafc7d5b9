/** An option of a run has the same effect on every path: from a file or a pipe, in scenarios and in histories. */
import { execFileSync, spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'ava';
import { runSuite } from '../../conformance/run-suite.js';
import { home } from '../support/puppet-run.js';

/** It declines all work, and appends each data root that it gets to the file in its argument. */
const NOTES_ROOTS = `require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { id, op, args } = JSON.parse(line);
  if (op === 'hello') require('node:fs').appendFileSync(process.argv[1], args.dataRoot + '\\n');
  const hello = { protocol: 1, implementation: { name: 'stub' }, level: 'L1', profile: 'repaired', formats: {} };
  const ok = { hello, reset: {}, bye: {} }[op];
  console.log(JSON.stringify(ok === undefined ? { id, unsupported: { what: op } } : { id, ok }));
});`;

test.serial('the random histories keep their nodes below --data too', async (t) => {
  const [data, file] = [join(home, 'chosen'), join(home, 'roots')];
  await runSuite({ command: [process.execPath, '-e', NOTES_ROOTS, file], profile: 'repaired', data, slow: 30 });
  const roots = new Set(readFileSync(file, 'utf8').trim().split('\n'));
  t.true(roots.delete(data));
  t.deepEqual([...roots].map((root) => dirname(root)), [data]);
});

test.serial('patterns from a file or a pipe choose the same cells as options do', async (t) => {
  const command = [process.execPath, '-e', NOTES_ROOTS, join(home, 'unused')];
  const summaryOf = async (run: string) =>
    (await runSuite({ command, profile: 'repaired', run: [run], slow: 30 })).summary;
  const [file, pipe] = [join(home, 'patterns.txt'), join(home, 'patterns.pipe')];
  writeFileSync(file, 'race/**\n');
  const expected = await summaryOf('race/**');
  t.deepEqual(await summaryOf(`@${file}`), expected);

  execFileSync('mkfifo', [pipe]);
  const writer = spawn('cp', [file, pipe]);
  t.teardown(() => writer.kill());
  t.deepEqual(await summaryOf(`@${pipe}`), expected);
});
