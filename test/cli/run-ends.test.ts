/** How `cutcheck run` ends: its exit codes, and what is left when a signal ends it, or when it cannot print. */
import { spawnSync } from 'node:child_process';
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import test from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { shellWords } from '../../spec/common/text.js';
import { COMMAND } from '../tools/kills/process.js';
import { manyCommands } from '../support/many-commands.js';
import { cutcheckProcess, type CommandResult as Ran } from '../support/command.js';
import { alive, home, marker, puppet } from '../support/puppet-run.js';

const ENVELOPES = { formats: { 'proposal-envelope': ['codec'] } };

test('exit codes of a run', async (t) => {
  const out = join(home, 'cli-out');
  // The puppet answers no vector of the suite rightly, so that its declared formats decide.
  const liar = puppet('well', ENVELOPES);
  const skeleton = join(packageRoot(), 'dist/conformance/adapters/skeleton/skeleton.js');
  const ran = await manyCommands([
    ['--run', 'proposal-envelope/decode/**', '--', ...liar], ['--', ...puppet('well', { formats: {} })], ['--', join(home, 'no-such-command')],
    ['--json', '--', process.execPath, skeleton], ['--run', 'proposal-envelope/**', '--json', '--profile', 'proposal', '--aead', 'noble'],
  ].map((args) => ['run', '--out', out, ...args]), home);
  const [wrong, nothing, gone, copied, json] = ran as [Ran, Ran, Ran, Ran, Ran];

  t.is(json.code, 0);
  t.deepEqual(JSON.parse(json.stdout), JSON.parse(readFileSync(join(out, 'report.json'), 'utf8')));
  t.like(JSON.parse(json.stdout), { profile: 'proposal', verdict: 'conformant' });

  t.is(wrong.code, 1);
  t.regex(wrong.stdout, /^FAIL proposal-envelope\/decode\/proposal-decode   base\/proposal-decode$/m);
  const target = shellWords(['--out', join(out, 'again'), '--', ...liar]);
  t.true(wrong.stdout.includes(`again: cutcheck run --run proposal-envelope/decode/proposal-decode ${target}`));

  t.is(nothing.code, 5);
  t.is(copied.code, 5);
  t.like(JSON.parse(copied.stdout), { verdict: 'nothing-ran', problem: null, summary: { total: 0 } }, 'the skeleton can be driven, and nothing of it is scored');
  t.is(gone.code, 4);
  t.regex(gone.stderr, /^cutcheck: the command ".*no-such-command" could not be started: there is no such command \(ENOENT\)\.\n$/);
  t.regex(gone.stdout, /^not-driven: /);
});

for (const [signal, expected] of [['SIGINT', 130], ['SIGTERM', 143], ['SIGHUP', 129]] as const) {
  test(`${signal} to the runner ends every process of the adapter, and leaves no result`, async (t) => {
    const out = join(home, `out-${signal}`);
    const mark = marker();
    let pid: number | undefined;
    const ran = cutcheckProcess(['run', '--out', out, '--', ...puppet('ignores-sigterm-always', ENVELOPES, mark)],
      { onStart: (child) => { pid = child.pid; } });
    const asked = (): boolean => existsSync(join(out, 'events.ndjson')) && readFileSync(join(out, 'events.ndjson'), 'utf8').includes('"op":"vec"');
    let over = false;
    void ran.then(() => { over = true; });
    while (!over && !asked()) await after(50);
    t.true(alive(mark).length > 0);
    // As `timeout` and `npx` do it.
    for (const wait of [20, 0]) {
      process.kill(pid ?? 0, signal);
      await after(wait);
    }
    const { code, stdout, stderr } = await ran;
    t.is(code, expected, stderr);
    t.is(stdout, '');
    // On a busy machine, the run has time to say that its adapter hangs.
    const ending = stderr.replace(/^cutcheck: (waiting for the adapter|the adapter hangs).*\n/gm, '');
    t.is(ending, `cutcheck: ended by ${signal}; no report was written.\n`);
    t.deepEqual(alive(mark), []);
    t.false(existsSync(join(out, 'report.json')) || existsSync(join(out, 'junit.xml')));
  });
}

// Only Linux has a file that is always full.
(existsSync('/dev/full') ? test : test.skip)('a report that cannot be printed is an error', (t) => {
  const full = openSync('/dev/full', 'w');
  const { status, stderr } = spawnSync(process.execPath, [COMMAND, 'run', '--out', join(home, 'unwritten'), '--run', 'proposal-envelope/**', '--json'], { stdio: ['ignore', full, 'pipe'], encoding: 'utf8' });
  closeSync(full);
  t.deepEqual([status, stderr], [2, 'cutcheck: stdout: expected a writable file, and writing failed (ENOSPC)\n']);
});
