/** A full disk, or a second run in the same directory, is no verdict on a store. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { Directories } from '../../conformance/driver/directories.js';
import { DiskSpace } from '../../conformance/driver/disk-space.js';
import { cutcheck } from '../support/command.js';
import { runReference } from '../support/reference-run.js';
import { filtered } from '../support/reply-filter.js';

const cwd = fs.mkdtempSync(join(tmpdir(), 'cutcheck-environment-'));
test.after.always(() => fs.rmSync(cwd, { recursive: true }));

// The disk only reports that it is full. The failures come from the published design.
const disk = { blocks: 2 ** 20, bsize: 2 ** 20, bavail: 0, files: 0, ffree: 0 };
Object.assign(fs, { statfsSync: () => disk });
syncBuiltinESMExports();

const FULL = /the disk of the nodes .* is full, so there is no verdict/;
const FAULTY = ['--composition', 'proposal', '--slow', '20'];
const RECORD = ['--baseline', 'list', '--record', '--out', 'out', '--jobs', '1'];

for (const args of [
  ['run', '--profile', 'repaired', '--run', 'holes/h2/*', ...RECORD],
  ['run', '--profile', 'safety', ...RECORD],
  ['explore', '--profile', 'repaired', '--out', 'out'],
  ['replay', '--profile', 'repaired', 'holes/h2'],
]) {
  test.serial(`${args.slice(0, 3).join(' ')} gives no verdict after a failure on a full disk`, async (t) => {
    fs.writeFileSync(join(cwd, 'list'), '# remarks\n');
    const { code, stdout, stderr } = await cutcheck([...args, ...FAULTY], { cwd });
    t.is(code, 2, stdout);
    t.regex(stderr, FULL);
    t.notRegex(stdout, /conformant|saved as/);
    t.is(fs.readFileSync(join(cwd, 'list'), 'utf8'), '# remarks\n');
    t.false(fs.existsSync(join(cwd, 'out', 'report.json')));
  });
}

test.serial('a play that passes needs no spare room', async (t) => {
  t.is((await cutcheck(['replay', 'holes/h2', '--slow', '20'], { cwd })).code, 0);
});

test.serial('a disk counts as full if another play has made room since, or a large allocation has failed', (t) => {
  const directories = Directories.below(null, null, cwd);
  directories.done(directories.next());
  disk.bavail = 50;
  t.throws(() => directories.done(directories.next(), ''), { message: FULL });
  t.notThrows(() => new DiskSpace(cwd).throwIfFull('a write is lost'));
  t.throws(() => new DiskSpace(cwd).throwIfFull('fallocate: no space left on device'), { message: FULL });
  disk.bavail = 5_000;
  t.notThrows(() => new DiskSpace(cwd).throwIfFull('fallocate: no space left on device'));
});

/** An adapter that refuses every start with the message in its argument. */
const REFUSES = `require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { id, op } = JSON.parse(line);
  const hello = { protocol: 1, implementation: { name: 'refuses' }, level: 'L1', profile: 'repaired', formats: {},
    caps: ['disk.dir'], reasons: { EDQUOT: 'write-failed' } };
  const refused = { reasons: ['write-failed'], detail: process.argv[1] };
  const reply = { hello: { ok: hello }, open: { refused }, reset: { ok: {} }, bye: { ok: {} } }[op];
  console.log(JSON.stringify({ id, ...reply ?? { unsupported: { what: op } } }));
});`;

for (const [message, megabytes, expected] of [
  ['write: no space left on device', 5_000, 1], ['write: no space left on device', 50, 2], ['EDQUOT', 5_000, 2],
] as const) {
  test.serial(`a store that returns "${message}" with ${megabytes} MiB free gets exit code ${expected}`, async (t) => {
    const withStore = (args: readonly string[], said: string) =>
      cutcheck([...args, '--slow', '20', '--', process.execPath, '-e', REFUSES, said], { cwd });
    const run = ['run', '--run', 'start/applies-nothing/*', '--out'];
    disk.bavail = megabytes;
    t.is((await withStore([...run, 'recorded'], 'another error')).code, 1);
    for (const args of [
      [...run, 'out'],
      // With a verdict, it would spend its time on shrinking.
      ...expected === 2 ? [['explore', '--histories', '1', '--out', 'out']] : [],
      ['replay', 'start/applies-nothing'],
      ['replay', 'recorded/fail/start_applies-nothing.ndjson'],
    ]) {
      const { code, stderr } = await withStore(args, message);
      t.deepEqual([code, FULL.test(stderr)], [expected, expected === 2], args.join(' '));
    }
  });
}

test.serial('an injected write error is judged on a small disk too', async (t) => {
  disk.bavail = 50;
  const args = ['run', '--profile', 'repaired', '--run', 'snapshot/disk-fails-on-the-way/*', '--out', 'out', ...FAULTY];
  t.is((await cutcheck(args, { cwd })).code, 1);
  t.regex(fs.readFileSync(join(cwd, 'out/events.ndjson'), 'utf8'), /"disk":"dir"[^]*ENOSPC/);
});

test.serial('--data keeps the last failed play, and an optional failure displaces no required one', (t) => {
  const directories = Directories.below(join(cwd, 'kept'));
  const severities = ['optional', 'optional', 'required', 'optional', 'none', 'required'] as const;
  const kept = severities.map((severity) => {
    const directory = directories.next();
    fs.mkdirSync(directory);
    directories.release(directory, severity);
    return fs.readdirSync(directories.root).join().match(/(?<=run-0+)[1-9]/g)?.join();
  });
  directories.end();
  t.deepEqual(kept, ['1', '2', '3', '3', '3', '6']);
});

test.serial('a run keeps the play of its required failure, although optional ones follow', async (t) => {
  const start = filtered(({ op }, ok, earlier) => {
    const isFirstPlay = earlier.some(({ args }) => String(args?.['directory']).includes('run-00001'));
    if (op === 'state' && isFirstPlay) ok['applied'] = '99';
  });
  const data = join(cwd, 'required');
  const command = ['cutcheck', 'reference', '--composition', 'proposal'];
  const run = ['cutover/recorded/*', 'holes/{h1,h2}/*'];
  const { report } = await runReference([], { command, start, profile: 'proposal', run, data });
  t.like(report, { verdict: 'nonconformant', holesExposed: ['H1', 'H2'] });
  t.deepEqual(fs.readdirSync(data), ['.cutcheck-data', 'run-00001']);
});

test.serial('a second run with the same --data is refused, until the first is killed', async (t) => {
  const module = new URL('../../conformance/driver/directories.js', import.meta.url).href;
  const holds = `import(${JSON.stringify(module)}).then(({ Directories }) => {
    fs.mkdirSync(Directories.below('data').next()); console.log('ready'); process.stdin.resume(); })`;
  const first = spawn(process.execPath, ['-e', holds], { cwd });
  t.teardown(() => { first.kill(); });
  await once(first.stdout, 'data');
  const second = () => cutcheck(['run', '--run', 'holes/h2/*', '--data', 'data', '--slow', '20'], { cwd });
  const refused = await second();
  t.is(refused.code, 2);
  t.regex(refused.stderr, /--data: .* another run is using/);
  t.true(fs.existsSync(join(cwd, 'data', 'run-00001')));
  first.kill('SIGKILL');
  await once(first, 'close');
  t.is((await second()).code, 0);
  t.deepEqual(fs.readdirSync(join(cwd, 'data')), ['.cutcheck-data']);
});
