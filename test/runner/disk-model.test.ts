/** The parser of strace's output and the model of the disk (spec/safety/disk.md), against real directories. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import fc from 'fast-check';
import { packageRoot } from '../../spec/common/package-root.js';
import { underStrace } from '../../conformance/runner/process/strace.js';
import { Content } from '../../conformance/runner/safety/crash/content.js';
import type { Disk } from '../../conformance/runner/safety/crash/disk.js';
import { FileSystem } from '../../conformance/runner/safety/crash/file-system.js';
import { digestAt, firstDifference, writeImage } from '../../conformance/runner/safety/crash/image.js';
import { isUnlinked, NotModelled, STRACE_FLAGS, TraceParser } from '../../conformance/runner/safety/crash/trace.js';
import { CRASH_KINDS, type CrashKind } from '../../conformance/suite/safety/scenario.js';
import { runs } from '../long.js';
import { withStrace } from '../support/strace.js';

const home = realpathSync(mkdtempSync(join(tmpdir(), 'cutcheck-disk "é" ')));
test.after.always(() => rmSync(home, { recursive: true, force: true }));
const newDirectory = (): string => mkdtempSync(join(home, 'run-'));

const hasPython = spawnSync('python3', ['--version']).status === 0;
const RANDOM_CALLS = join(packageRoot(), 'test/runner/crash-states/random-calls.py');

function traceOf(cwd: string, ...args: string[]): string {
  const file = join(home, 'trace');
  const [strace = '', ...rest] = underStrace(STRACE_FLAGS, file, ['python3', '-I', '-S', ...args]);
  const { status, stderr } = spawnSync(strace, rest, { cwd, encoding: 'utf8' });
  if (status !== 0) throw new Error(stderr);
  return readFileSync(file, 'latin1');
}

const PRELUDE = `import os, ctypes
def put(name, text, sync=False, flags=os.O_APPEND):
    fd = os.open(name, os.O_RDWR | os.O_CREAT | flags)
    os.write(fd, text.encode())
    if sync: os.fsync(fd)
    return fd
def sync(name='.'): os.fsync(os.open(name, os.O_RDONLY))
os.chdir('n1')
`;

/** Runs lines of Python in the directory of a node. */
function modelOf(program: string): { disk: Disk; directory: string; words: string[] } {
  const root = newDirectory();
  const directory = join(root, 'n1');
  mkdirSync(directory);
  const files = new FileSystem(root, ['n1']);
  const calls = new TraceParser().parse(traceOf(home, '-c', PRELUDE.replace('n1', directory) + program));
  const words = calls.flatMap((call) => files.apply(call)).map((change) => change.words);
  return { disk: files.disks.get('n1') as Disk, directory, words };
}

const left = (disk: Disk, kind: CrashKind): Record<string, string | null> => Object.fromEntries(
  [...disk.image(kind)].map(([path, content]) => [path, content?.slice(0, content.size).toString() ?? null]));

withStrace('after seeded random system calls, the model equals the real directory', (t) => {
  const root = newDirectory();
  const seeds = Array.from({ length: runs(40) }, (_, seed) => `${seed}`);
  const trace = traceOf(home, RANDOM_CALLS, root, `${seeds.length}`);
  const calls = new TraceParser().parse(trace);
  const files = new FileSystem(root, seeds);
  let filesSynced = 0;
  for (const call of calls) {
    const [change] = files.apply(call);
    if (change?.isSync !== true || isUnlinked(call.args[0])) continue;
    // A power loss keeps what was just synced.
    const disk = files.disks.get(change.disk) as Disk;
    const digests = CRASH_KINDS.map((kind) => digestAt(disk.image(kind), change.path));
    t.is(new Set(digests).size, 1, `seed ${change.disk}, ${change.words}`);
    filesSynced += 1;
  }
  t.true(filesSynced > 0);
  for (const [seed, disk] of files.disks) {
    t.is(firstDifference(join(root, seed), disk.image()), undefined, `seed ${seed}`);
    for (const kind of CRASH_KINDS) {
      const copy = newDirectory();
      writeImage(copy, disk.image(kind));
      t.is(firstDifference(copy, disk.image(kind)), undefined, `seed ${seed}`);
    }
    disk.beginSyncAll()();
    t.is(firstDifference(join(root, seed), disk.image('power-loss')), undefined, `seed ${seed}`);
  }

  // strace may be read at any byte.
  t.regex(trace, /<unfinished \.\.\.>/);
  const part = trace.slice(0, trace.indexOf('\n', 300_000) + 1);
  const whole = JSON.stringify(new TraceParser().parse(part));
  fc.assert(fc.property(fc.array(fc.nat(part.length), { maxLength: 50 }), (cuts) => {
    const ends = [...cuts.sort((one, other) => one - other), part.length];
    const parser = new TraceParser();
    return JSON.stringify(ends.flatMap((end, at) => parser.parse(part.slice(ends[at - 1] ?? 0, end)))) === whole;
  }), { seed: 1, numRuns: 20 });
}, hasPython);

withStrace('a power loss drops unsynced data, may keep its name, and may tear an append', (t) => {
  const { disk, words } = modelOf(`
put('log', 'ab', True); put('log', 'cdef')
put('state', 'old', True); put('tmp', 'new!'); os.rename('tmp', 'state')
put('page', 'aaaa', True); put('page', 'bbbbbb', flags=0)
put('direct', 'x', flags=os.O_DSYNC)
fd = put('wal', '', flags=0); os.posix_fallocate(fd, 0, 4); os.fsync(fd); os.write(fd, b'zz')`);
  const same = { direct: 'x', page: 'aaaa', wal: '\0\0\0\0' };
  t.deepEqual(left(disk, 'process-crash'),
    { direct: 'x', log: 'abcdef', page: 'bbbbbb', state: 'new!', wal: 'zz\0\0' });
  t.deepEqual(left(disk, 'power-loss'), { ...same, log: 'ab', state: 'old' });
  t.deepEqual(left(disk, 'names-kept'), { ...same, log: 'ab', state: '' });
  t.deepEqual(left(disk, 'torn-append'), { ...same, log: 'abcd', state: 'ne' });
  t.deepEqual(words.slice(0, 3), ['the creation of log', 'the write to log', 'fsync(log)']);
  t.true(words.includes('rename(tmp, state)'));
}, hasPython);

withStrace('an fsync saves the path to its file, and a rename is atomic', (t) => {
  const synced = (program: string): unknown => left(modelOf(program).disk, 'power-loss');
  t.deepEqual(synced("os.makedirs('a/b'); put('a/b/f', 'x', True); put('g', 'y')"),
    { 'a': null, 'a/b': null, 'a/b/f': 'x' });
  t.deepEqual(synced("put('f', 'x'); sync()"), { f: '' });
  t.deepEqual(synced("put('log', 'x', True); os.rename('log', 'log.1'); put('log', 'y', True)"),
    { 'log': 'y', 'log.1': 'x' });
  t.deepEqual(synced("os.mkdir('a'); os.mkdir('b'); put('a/f', 'x', True); os.rename('a/f', 'b/f'); sync('a')"),
    { 'a': null, 'b': null, 'b/f': 'x' });
  t.deepEqual(
    synced("os.makedirs('a/b/c'); sync('a/b/c'); os.rename('a/b', 'b'); os.rename('a', 'b/c/a'); sync('b/c')"),
    { 'b': null, 'b/c': null, 'b/c/a': null });
  t.deepEqual(synced("fd = put('t', 'x'); os.link('t', 'f'); os.unlink('t'); put('t', ''); os.fsync(fd)"),
    { f: 'x', t: 'x' });
}, hasPython);

withStrace('two processes may use one descriptor for different files', (t) => {
  const { disk, directory } = modelOf(`
fd = put('parent', 'a')
if os.fork() == 0:
    os.close(fd); put('child', 'b'); os._exit(0)
os.wait(); os.write(fd, b'c'); os.fsync(fd)`);
  t.is(firstDifference(directory, disk.image()), undefined);
  t.deepEqual(left(disk, 'power-loss'), { parent: 'ac' });
}, hasPython);

withStrace('what the model cannot follow is named, and io_uring is refused', (t) => {
  for (const [program, message] of [
    ["os.symlink('a', 'current')", 'n1 makes a symbolic link'],
    ["put('../lock', '')", 'a node uses lock, next to its own directory'],
    ["put('../../outer', 'x'); os.rename('../../outer', 'f')", /^n1 calls rename between f and a path outside/],
    ["os.sendfile(put('f', '', flags=0), put('../../source', 'x'), 0, 1)", 'n1 fills f from outside, with sendfile'],
  ] as const) t.throws(() => modelOf(program), { instanceOf: NotModelled, message });
  t.notThrows(() => modelOf(`
import errno, mmap
mmap.mmap(put('db', 'abcd'), 4, prot=mmap.PROT_READ)
IO_URING_SETUP = 425
ctypes.CDLL(None, use_errno=True).syscall(IO_URING_SETUP, 1, ctypes.create_string_buffer(120))
assert ctypes.get_errno() == errno.ENOSYS`));
}, hasPython);

test('the comparison finds a changed byte, a missing file and a further file', (t) => {
  const directory = newDirectory();
  const content = new Content(1 << 26).written(0, Buffer.from('abc'));
  const image = new Map([['d', null], ['d/f', content], ['link', content]]);
  writeImage(directory, image);
  t.is(firstDifference(directory, image), undefined);
  t.like(statSync(join(directory, 'link')), { nlink: 2, size: 1 << 26, mode: 0o100600 });
  t.is(firstDifference(directory, new Map([...image, ['d/f', content.written(5, Buffer.from('x'))]])), 'd/f');
  t.is(firstDifference(directory, new Map([...image, ['gone', null]])), 'gone');
  writeFileSync(join(directory, 'more'), '');
  t.is(firstDifference(directory, image), 'more');
});
