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
  directories.done(directories.next(), false);
  disk.bavail = 50;
  t.throws(() => directories.done(directories.next(), true), { message: FULL });
  t.notThrows(() => new DiskSpace(cwd).throwIfFull('a write is lost'));
  t.throws(() => new DiskSpace(cwd).throwIfFull('fallocate: no space left on device'), { message: FULL });
  disk.bavail = 5_000;
  t.notThrows(() => new DiskSpace(cwd).throwIfFull('fallocate: no space left on device'));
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
