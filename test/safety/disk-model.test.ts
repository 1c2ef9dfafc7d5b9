/** The parser of strace's output and the model of the disk (spec/safety/disk.md), against real directories. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import fc from 'fast-check';
import { packageRoot } from '../../spec/common/package-root.js';
import { underStrace } from '../../conformance/driver/process/strace.js';
import { Content, PAGE } from '../../conformance/safety/crash/content.js';
import type { Disk } from '../../conformance/safety/crash/disk.js';
import { FileSystem } from '../../conformance/safety/crash/file-system.js';
import type { Inode } from '../../conformance/safety/crash/inodes.js';
import { digestAt, firstDifference, writeImage } from '../../conformance/safety/crash/image.js';
import { isUnlinked, NotModelled, STRACE_FLAGS, TraceParser } from '../../conformance/safety/crash/trace.js';
import { CRASH_KINDS, type CrashKind } from '../../conformance/safety/suite/scenario.js';
import { runs } from '../long.js';
import { withStrace } from '../support/strace.js';
import { hasPython, PYTHON } from './crash-states/check.js';

const home = realpathSync(mkdtempSync(join(tmpdir(), 'cutcheck-disk "é" ')));
test.after.always(() => rmSync(home, { recursive: true, force: true }));
const newDirectory = (): string => mkdtempSync(join(home, 'run-'));

const RANDOM_CALLS = join(packageRoot(), 'test/safety/crash-states/random-calls.py');

function traceOf(cwd: string, ...args: string[]): string {
  const file = join(home, 'trace');
  const [strace = '', ...rest] = underStrace(STRACE_FLAGS, file, [PYTHON, '-I', '-S', ...args]);
  const { status, stderr } = spawnSync(strace, rest, { cwd, encoding: 'utf8' });
  if (status !== 0) throw new Error(stderr);
  return readFileSync(file, 'latin1');
}

const PRELUDE = `import os, ctypes, mmap
PAGE, libc = 4096, ctypes.CDLL(None)
def put(name, text, sync=False, flags=os.O_APPEND):
    fd = os.open(name, os.O_RDWR | os.O_CREAT | flags)
    os.write(fd, text.encode())
    if sync: os.fsync(fd)
    return fd
def sync(name='.'): os.fsync(os.open(name, os.O_RDONLY))
os.chdir('n1')
`;

/** Runs lines of Python in the directory of a node. */
function modelOf(program: string, reorder = (trace: string): string => trace):
{ files: FileSystem; disk: Disk; directory: string; words: string[] } {
  const root = newDirectory();
  const directory = join(root, 'n1');
  mkdirSync(directory);
  const files = new FileSystem(root, ['n1']);
  const calls = new TraceParser().parse(reorder(traceOf(home, '-c', PRELUDE.replace('n1', directory) + program)));
  const words = calls.flatMap((call) => files.apply(call)).map((change) => change.words);
  return { files, disk: files.disks.get('n1') as Disk, directory, words };
}

const left = (disk: Disk, kind: CrashKind): Record<string, string | null> => Object.fromEntries(
  [...disk.image(kind)].map(([path, content]) => [path, content?.slice(0, content.size).toString() ?? null]));

/** The sizes that each file has had. */
class Sizes {
  readonly #had = new Map<Inode | undefined, Set<number>>();
  /** The sync of a range may save a size that ends with a page, if a longer append is still dirty. */
  readonly #withRangeSync = new Set<Disk>();

  note(disk: Disk, isRangeSync: boolean): void {
    if (isRangeSync) this.#withRangeSync.add(disk);
    for (const [path, content] of disk.image()) {
      const file = disk.find(path);
      this.#had.set(file, (this.#had.get(file) ?? new Set([0])).add(content?.size ?? 0));
    }
  }

  /** The files to which a power loss gives another size. Only a torn append may. */
  invented(disk: Disk): string[] {
    return (['names-kept', 'first-pages', 'last-pages'] as const).flatMap((kind) => [...disk.image(kind)]
      .map(([path, content]) => ({ path, size: content?.size ?? 0 }))
      .filter(({ path, size }) => this.#had.get(disk.find(path))?.has(size) !== true)
      .filter(({ size }) => size % PAGE !== 0 || !this.#withRangeSync.has(disk))
      .map(({ path, size }) => `${kind}: ${path} has ${size} bytes`));
  }
}

withStrace('after seeded random system calls, the model equals the real directory', (t) => {
  const root = newDirectory();
  const seeds = Array.from({ length: runs(40) }, (_, seed) => `${seed}`);
  const trace = traceOf(home, RANDOM_CALLS, root, `${seeds.length}`);
  const calls = new TraceParser().parse(trace);
  const files = new FileSystem(root, seeds);
  let filesSynced = 0;
  const sizes = new Sizes();
  for (const call of calls) {
    const change = files.apply(call).at(-1);
    if (change === undefined) continue;
    const disk = files.disks.get(change.disk) as Disk;
    const isFsync = /^f(data)?sync$/.test(call.name);
    sizes.note(disk, change.isSync && !isFsync);
    t.deepEqual(sizes.invented(disk), [], `seed ${change.disk}, ${change.words}`);
    if (!isFsync || isUnlinked(call.args[0])) continue;
    // A power loss keeps what was just synced. After an fdatasync, that need not include the name.
    const kinds = CRASH_KINDS.filter((kind) => call.name === 'fsync' || kind !== 'power-loss');
    const digests = kinds.map((kind) => digestAt(disk.image(kind), change.path));
    t.is(new Set(digests).size, 1, `seed ${change.disk}, ${change.words}`);
    filesSynced += 1;
  }
  t.true(filesSynced > 0);
  for (const name of ['msync', 'linkat', 'fallocate']) t.true(calls.some((call) => call.name === name), name);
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
  }), { numRuns: 20 });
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

/** The first byte of each page, and a dot for a zero. */
const pagesLeft = (disk: Disk, kind: CrashKind, path = 'f'): string =>
  (left(disk, kind)[path] ?? '').replace(/([^])[^]{0,4095}/g, '$1').replaceAll('\0', '.');
const pagesByKind = (program: string): string[] => {
  const { disk } = modelOf(program);
  return (['power-loss', 'torn-append', 'first-pages', 'last-pages'] as const).map((kind) => pagesLeft(disk, kind));
};

withStrace('unsynced overwrites survive in whole pages, and never mix with pages from before a truncation', (t) => {
  const old = "fd = put('f', 'a' * 4 * PAGE, True, 0)\n";
  t.deepEqual(pagesByKind(`${old}os.pwrite(fd, b'b' * 4 * PAGE, 0)`), ['aaaa', 'aaaa', 'bbaa', 'aabb']);
  t.deepEqual(pagesByKind(`${old}os.ftruncate(fd, 0); os.ftruncate(fd, 4 * PAGE); os.pwrite(fd, b'b' * 4 * PAGE, 0)`),
    ['aaaa', '....', 'bb..', '..bb']);
  t.deepEqual(pagesByKind(`${old}put('f', 'b' * 4 * PAGE, flags=os.O_TRUNC)`), ['aaaa', 'aaaa', '', '']);
}, hasPython);

withStrace('a file that was extended keeps a size that it had, and may lose its pages', (t) => {
  for (const extend of ['os.ftruncate(fd, 5 * PAGE)', 'os.posix_fallocate(fd, 0, 5 * PAGE)']) {
    t.deepEqual(pagesByKind(`fd = put('f', 'a' * PAGE, True, 0); ${extend}; os.write(fd, b'b' * 2 * PAGE)`),
      ['a', 'a....', 'ab...', 'a.b..']);
  }
}, hasPython);

withStrace('O_DSYNC and msync save only their pages, and the size that is needed to read them', (t) => {
  const synced = (program: string): string => pagesLeft(modelOf(program).disk, 'power-loss');
  const header = "os.pwrite(os.open('f', os.O_RDWR | os.O_DSYNC), b'h', PAGE)";
  const overwritten = "fd = put('f', 'a' * 3 * PAGE, True, 0); os.pwrite(fd, b'b' * 3 * PAGE, 0)\n";
  t.is(synced(overwritten + header), 'aha');
  t.is(synced(`put('f', 'b' * 3 * PAGE); ${header}`), '.h');
  const readOnlyMap = `${overwritten}libc.mmap.restype = ctypes.c_void_p
at = ctypes.c_void_p(libc.mmap(None, 2 * PAGE, mmap.PROT_READ, mmap.MAP_SHARED, fd, ctypes.c_long(PAGE)))
MS_ASYNC, MS_SYNC = 1, 4\n`;
  t.is(synced(`${readOnlyMap}libc.msync(at, PAGE, MS_SYNC)`), 'aba');
  t.is(synced(`${readOnlyMap}libc.msync(at, PAGE, MS_ASYNC)`), 'aaa');
  t.deepEqual(modelOf("put('f', 'x', flags=os.O_DSYNC)").words,
    ['the creation of f', 'the write to f', 'the sync of the write to f']);
}, hasPython);

withStrace('an fsync covers what was written when it began', (t) => {
  const program = "fd = put('f', 'a'); os.write(fd, b'b'); os.fsync(fd)";
  // A real race would be rare, so this moves the start of the fsync before the second write, in another thread.
  const withRace = (trace: string): string => trace.replace(/^(\d+ +write\(.*\n)\d+ +(fsync\([^\n]*)\) += 0$/m,
    '1 $2 <unfinished ...>\n$11 <... fsync resumed>) = 0');
  t.deepEqual(left(modelOf(program).disk, 'power-loss'), { f: 'ab' });
  t.deepEqual(left(modelOf(program, withRace).disk, 'power-loss'), { f: 'a' });
}, hasPython);

withStrace('a write through a map is read from the file, and counts as synced if its request syncs it', (t) => {
  const adopted = (program: string): [string, string, boolean] => {
    const { files: { maps }, disk } = modelOf(`fd = put('f', 'a' * 2 * PAGE, True, 0)\n${program}`);
    maps.adopt(maps.read() ?? new Map());
    return [pagesLeft(disk, 'process-crash'), pagesLeft(disk, 'power-loss'), maps.hasAssumedOrder];
  };
  const written = "m = mmap.mmap(fd, 0); m[:] = b'b' * 2 * PAGE\n";
  t.deepEqual(adopted(written), ['bb', 'aa', false]);
  t.deepEqual(adopted(`${written}m.flush(PAGE, PAGE)`), ['bb', 'ab', true]);
  t.deepEqual(adopted(`${written}os.fsync(fd)`), ['bb', 'bb', true]);
  // A child that unmaps its copy leaves the parent's map in place.
  t.deepEqual(adopted(`${written}if os.fork() == 0: m.close(); os._exit(0)\nos.wait(); m.flush()`), ['bb', 'bb', true]);
}, hasPython);

withStrace('a socket, the chdir of a child, a reused descriptor and a named O_TMPFILE are followed', (t) => {
  const { disk, directory } = modelOf(`
import socket
socket.socket(socket.AF_UNIX).bind('socket')
fd = put('f', 'a', flags=0); copy = os.dup(fd); os.close(fd)
os.read(os.open('/dev/zero', os.O_RDONLY), 10); os.write(copy, b'b'); os.fsync(copy)
if os.fork() == 0: os.chdir('/'); os._exit(0)
os.wait(); os.rename('f', 'g')
fd = os.open('.', os.O_RDWR | os.O_TMPFILE); os.write(fd, b'c'); os.fsync(fd)
assert libc.linkat(-100, b'/proc/self/fd/%d' % fd, -100, b'h', 0x400) == 0
sync()`);
  t.is(firstDifference(directory, disk.image()), undefined);
  t.deepEqual(left(disk, 'power-loss'), { g: 'ab', h: 'c' });
}, hasPython);

withStrace('syncfs syncs only its own file system', (t) => {
  const synced = (path: string): unknown =>
    left(modelOf(`put('f', 'x'); libc.syncfs(os.open('${path}', os.O_RDONLY))`).disk, 'power-loss');
  t.deepEqual([synced('.'), synced('/proc')], [{ f: 'x' }, {}]);
}, hasPython);

test('a content behaves like a plain buffer, and its digest depends only on its bytes', (t) => {
  // The second range lies where one group of pages ends.
  const position = fc.oneof(fc.nat(3 * PAGE), fc.integer({ min: 127 * PAGE, max: 130 * PAGE }));
  const edit = fc.tuple(fc.constantFrom('write', 'resize', 'zero'), position, fc.nat(2 * PAGE), fc.nat(2));
  const resized = (bytes: Buffer, size: number): Buffer => Buffer.concat([bytes], size);
  fc.assert(fc.property(fc.array(edit, { maxLength: 12 }), (edits) => {
    let [content, plain]: [Content, Buffer] = [new Content(), Buffer.alloc(0)];
    const versions = edits.map(([verb, at, length, byte]) => {
      const end = at + length + 1;
      if (verb === 'write') {
        content = content.written(at, Buffer.alloc(end - at, byte));
        plain = resized(plain, Math.max(plain.length, end)).fill(byte, at, end);
      } else if (verb === 'resize') {
        content = content.resized(at);
        plain = resized(plain, at);
      } else {
        content = content.zeroed(at, end);
        plain = Buffer.from(plain).fill(0, Math.min(at, plain.length), Math.min(end, plain.length));
      }
      return [content, plain] as const;
    });
    return versions.every(([one, bytes]) =>
      one.slice(0, one.size).equals(bytes) && one.digest === new Content().written(0, bytes).digest);
  }), { numRuns: runs(100) });
  t.pass();
});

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
import errno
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

test('a file is written even if the image lacks its directory', (t) => {
  const [directory, content] = [newDirectory(), new Content().written(0, Buffer.from('x'))];
  writeImage(directory, new Map([['d/f', content]]));
  t.is(readFileSync(join(directory, 'd/f'), 'utf8'), 'x');
});
