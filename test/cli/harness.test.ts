/** The harness of the other tests: a command ends in process as it does in its own, and leaves nothing behind. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { cutcheck, cutcheckProcess } from '../support/command.js';

const cwd = mkdtempSync(join(tmpdir(), 'cutcheck-harness-'));
test.after.always(() => rmSync(cwd, { recursive: true, force: true }));

test.serial('output and exit code are those of a real process', async (t) => {
  for (const [args, code] of [[['audit', '--help'], 0], [['audit', 'missing.jsonl'], 2]] as const) {
    const result = await cutcheck(args, { cwd });
    t.is(result.code, code);
    t.deepEqual(result, await cutcheckProcess(args, { cwd }));
  }
});

test.serial('a failing command leaves the process as it was, and does not affect the next one', async (t) => {
  const state = () => [process.cwd(), process.argv, process.exitCode, process.stdout.fd, process.env['ADDED']];
  const before = state();
  const [failed, next] = await Promise.all([
    cutcheck(['run', '--composition', 'upstream', '--run', 'holes/h2/**'], { cwd, env: { ADDED: '1' } }),
    cutcheck(['show', 'holes/h2']),
  ]);
  t.deepEqual([failed.code, next.code], [1, 0]);
  t.regex(next.stdout, /^scenario holes\/h2 /);
  t.true(existsSync(join(cwd, 'cutcheck-report/report.json')));
  t.deepEqual(state(), before);
});

test.serial('a crash on real files is an error of the test, and never reads as a failure of the store', async (t) => {
  const args = ['run', '--run', 'holes/h6-restart/**'];
  await t.throwsAsync(cutcheck(args, { cwd }), { message: /process\.exit\(86\).*adapterProcess/ });
});
