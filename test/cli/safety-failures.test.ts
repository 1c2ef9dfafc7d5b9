/** Under the profile `safety` no failure hides, and each leads to its line: adapters as processes. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import test from 'ava';
import { runSuite, testSafety } from '../../conformance/index.js';
import { mutantCommand } from '../../conformance/selftest/listed-mutants.js';
import { packageRoot, packageVersion } from '../../spec/common/package-root.js';
import { manyCommands } from '../support/many-commands.js';
import { served } from '../support/safety-command.js';
import { withMistakes } from '../support/safety-mistakes.js';
import { gapsOf, outcomeOf } from '../support/safety-run.js';
import { withTimers, type Traits } from '../support/safety-timers.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-failures-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const built = (file: string) => join(packageRoot(), 'dist', file);
const read = (file: string) => readFileSync(join(home, file), 'utf8');
const mistaken = (...mistakes: string[]) => ['--', ...served('safety-mistakes', 'withMistakes', ...mistakes)];
const cutcheck = async (...lines: string[][]) =>
  (await manyCommands(lines, home)).map(({ code, stdout, stderr }) => ({ code, text: stdout + stderr }));
const only = (id: string) => ['--jobs', '1', '--run', `safety/${id}`];

test.serial('a known hang hides no later case, and a failure of a new case says so', async (t) => {
  const run = ['run', '--slow', '0.15', ...only('{cutover/twice,leader/unapplied}'), '--baseline', 'hang.txt'];
  const hang = 'hangs at a second cutover';
  const [recorded, same, leaking] = await cutcheck(
    [...run, '--record', ...mistaken(hang)], [...run, ...mistaken(hang)], [...run, ...mistaken(hang, 'no barrier')]);
  t.deepEqual([recorded?.code, same?.code, leaking?.code], [0, 0, 1]);
  t.regex(same!.text, /held in 1 scenario/);
  t.regex(leaking!.text, /^new failure: safety\/leader\/unapplied\/no-plaintext \(answer\)$/m);
  t.true(read('hang.txt').includes(`\n# Recorded with cutcheck ${packageVersion()}\n`));

  writeFileSync(join(home, 'old.txt'), '# Written by 0.1.0, which had no stamp.\n');
  const newCase = (list: string) => ['run', ...only('leader/returns'), '--baseline', list, ...mistaken('no barrier')];
  const [older, current] = await cutcheck(newCase('old.txt'), newCase('hang.txt'));
  t.deepEqual([older?.code, current?.code], [1, 1]);
  t.regex(older!.text, /its case is new in cutcheck 0\.5\.0/);
  t.notRegex(current!.text, /case is new/);
});

test.serial('--record reads back any name of a scenario file, and one name hides no other', async (t) => {
  const steps = ['n1 elect', 'n2 pause', 'n1 cutover', 'n2 elect', 'n2 write', 'n2 admit']
    .map((words) => words.split(' '))
    .map(([on, op]) => ({ on, op, ...op === 'cutover' && { retry: true } }));
  const save = (name: string) => writeFileSync(join(home, 'mine', `${name}.json`),
    JSON.stringify({ $schema: 'urn:cutcheck:schema:safety-scenario:1', title: name, steps }));
  mkdirSync(join(home, 'mine'));
  for (const name of ['Issue-42', 'issue 42', 'issue%2042', 'Größe #1\t', 'issue_42']) save(name);
  const run = (...more: string[]) =>
    ['run', '--jobs', '1', '--scenarios', 'mine', '--run', 'extra/*', '--baseline', 'mine.txt', ...more,
      ...mistaken('no barrier')];
  const [recorded, again] = await cutcheck(run('--record'), run());
  t.deepEqual([recorded?.code, again?.code], [0, 0], again?.text);
  t.regex(again!.text, /5 known failures, and nothing else/);
  save('ISSUE_42');
  t.regex((await cutcheck(run()))[0]!.text, /^new failure: .*\n.*\n.*\nmine.txt: 5 known failures, 1 to look at/m);
});

test.serial('an exception leads to its line, and users of the kit see no wire JSON', async (t) => {
  const inHelper = /a mistake of the user\n.*TypeError.*\n +at .*brokenHelper .*safety-mistakes/;
  const expected = Object.entries({
    'throws in open': [1, /Violated "no halt": n1 halts at its start/, inHelper],
    'throws in write': [1, /Violated "progress"/, inHelper],
    'snapshot is a string': [4, /snapshot: expected a Uint8Array, \{ index, data \} or null, got a string/],
    'read gives bytes': [4, /read: expected a string, null or undefined, got bytes/],
    'proposes a string': [1, /Violated "no halt": .*\(propose: expected a Uint8Array, got a string, which the kit/],
    'no await': [1, /Violated "no halt": .*unhandled rejection \(is an await missing\?\)/],
    'throws in apply': [1, /Violated "no halt"/, inHelper],
  } as const);
  const results =
    await cutcheck(...expected.map(([mistake]) => ['run', ...only('leader/uncommitted-write'), ...mistaken(mistake)]));
  for (const [at, [mistake, [code, ...patterns]]] of expected.entries()) {
    const { text, code: got } = results[at]!;
    t.is(got, code, `${mistake}: ${text}`);
    for (const pattern of patterns) t.regex(text, pattern);
    t.notRegex(text, /\{"|raft-node\.js|node:internal/);
  }
  // Nothing on this command line names the profile.
  const [unnamed] = await cutcheck(['run', '--out', 'unnamed', ...mistaken('throws in open')]);
  t.is(unnamed!.code, 1);
  t.regex(unnamed!.text, inHelper);
  t.regex(JSON.parse(read('cutcheck-report/report.json')).failures[0].stack, /at .*brokenHelper/);
  t.regex(read('cutcheck-report/report.html'), /<pre>TypeError: a mistake of the user\n +at .*brokenHelper/);
});

test.serial('replay shows the stderr of the adapter, and run says where it is', async (t) => {
  const adapter = mistaken('logs', 'no barrier');
  const [replay, run] = await cutcheck(['replay', 'safety/leader/unapplied', ...adapter],
    ['run', ...only('leader/unapplied'), ...adapter]);
  t.regex(replay!.text, /^ +stderr: n2 logs term 2$/m);
  t.regex(read(/^The adapter's stderr: (.*)$/m.exec(run!.text)![1]!), /n2 logs term 2/);
  t.regex(read('cutcheck-report/report.html'),
    /violating" [^>]*><b>4 · term 2 · violation<\/b><i>from the write of k01</);
  t.regex(read('cutcheck-report/report.html'), /<i>from the cutover<\/i>/);

  const [install] = await cutcheck(['replay', 'safety/snapshot/at-the-cutover', ...mistaken()],
    ['run', ...only('restart/all'), ...mistaken()]);
  t.regex(install!.text, /Raft runs at n1: .* n3 installs the snapshot of n1 at index 3\./);
  const passing = read('cutcheck-report/report.html');
  for (const fact of [`${new Date().getUTCFullYear()}-`, packageVersion(), 'All nodes restart: passed']) {
    t.true(passing.includes(fact), fact);
  }
});

test.serial('large data passes, the limit is named, and an exit at a wrong key is not tested', async (t) => {
  const run = (traits: Traits, id: string) =>
    runSuite({ command: served('safety-timers', 'withTimers', traits), run: [`safety/${id}`], slow: 10,
      jobs: 1, profile: 'safety' });
  const large =
    await run({ entryPadding: 200_000, snapshotPadding: 5_000_000 }, '{write/concurrent,snapshot/overwritten}');
  t.deepEqual([outcomeOf(large), large.counts?.snapshots_installed], ['conformant', 1]);
  t.regex(outcomeOf(await run({ snapshotPadding: 33 << 20 }, 'snapshot/own')), /"compact" is too long.* 64 MiB/);

  const exiting = await run({ habit: 'exits at a wrong key' }, 'keys/{right-master-key-again,wrong-master-key}');
  t.deepEqual([outcomeOf(exiting), exiting.summary.passed], ['conformant', 1]);
  t.regex(gapsOf(exiting), /^a start with the right master key after .*: the wrong key ended the adapter$/m);
});

/** Starts a process, and sends it a signal once it has printed a text. */
async function interrupted(args: string[], printed: RegExp, signal: NodeJS.Signals, TMPDIR = tmpdir()) {
  const child = spawn(process.execPath, args, { cwd: home, env: { ...process.env, TMPDIR } });
  let [text, isSent] = ['', false];
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk) => {
      text += chunk;
      isSent ||= printed.test(text) && child.kill(signal);
    });
  }
  const [code] = await once(child, 'close');
  return { code, text };
}

test.serial('a failure is printed and saved when it is found, and a signal keeps it, in both profiles', async (t) => {
  const main = built('conformance/cli/main.js');
  const safety = await interrupted([main, 'explore', '--profile', 'safety', '--out', 'a', '--slow', '10',
    ...mistaken('throws in apply', 'is slow')], /saved as/, 'SIGTERM');
  t.is(safety.code, 143, safety.text);
  t.regex(safety.text, /^Found in safety\/random\/seed-10\d[^]*^FAIL [^]*Violated "no halt"/m);
  t.is(JSON.parse(read('a/report.json')).verdict, 'nonconformant');
  const [replayed] = await cutcheck(['replay', /saved as (.*)/.exec(safety.text)![1]!, ...mistaken('throws in apply')]);
  t.is(replayed?.code, 1);

  const stage6E = await interrupted([main, 'explore', '--seed', '2', '--histories', '1', '--out', 'b', '--slow', '10',
    '--', ...mutantCommand('uncommitted-key-stays')], /saved as/, 'SIGTERM');
  t.is(stage6E.code, 143, stage6E.text);
  t.regex(stage6E.text, /^Found in seed-2: [^]*replay: cutcheck replay b\/scenarios\/explored\/seed-2.json/m);
  t.true(existsSync(join(home, 'b/scenarios/explored/seed-2.json')));
});

test.serial('Ctrl-C leaves no temporary directory in a process without a signal handler', async (t) => {
  const temporary = join(home, 'tmp');
  mkdirSync(temporary);
  const from = (file: string) => `await import(${JSON.stringify(pathToFileURL(built(file)).href)})`;
  const script = `const { runSuite } = ${from('conformance/index.js')};
    const { withMistakes } = ${from('test/support/safety-mistakes.js')};
    await runSuite({ adapter: withMistakes('is slow'), onProgress: () => console.log('running') });`;
  await interrupted(['--input-type=module', '-e', script], /running/, 'SIGINT', temporary);
  for (let tries = 0; tries < 200 && readdirSync(temporary).length > 0; tries += 1) await sleep(50);
  t.deepEqual(readdirSync(temporary), []);
});

test.serial('testSafety lifts the timeout of a test, and skips a scenario that misses its state', async (t) => {
  const declared = new Map<string, [(context: unknown) => Promise<void>, number]>();
  const declare = (name: string, ...rest: unknown[]) => declared.set(name.split(':')[0]!, rest as never);
  await testSafety(Object.assign(declare, { skip() {} }), withTimers({ bug: 'never takes a snapshot' }));
  const skipped: string[] = [];
  for (const id of ['safety/snapshot/own', 'safety/restart/all']) {
    const [body, timeoutMs] = declared.get(id)!;
    t.true(timeoutMs > 600_000);
    await body({ skip: (reason: string) => skipped.push(reason) });
  }
  t.deepEqual(skipped, ['not tested: its state, since it never happened that n2 takes a snapshot']);
  await testSafety(Object.assign(declare, { skip() {} }), withMistakes('throws in open'));
  await t.throwsAsync(declared.get('safety/restart/all')![0]({}),
    { message: /halts at its start: a mistake of the user\n[^]*at brokenHelper/ });
});
