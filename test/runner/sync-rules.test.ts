/** `--strace` accepts each correct way to make the sidecar durable, and judges only what it can see. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { SYNC_RULES } from '../../conformance/driver/process/sync-rules.js';
import { systemCallsIn } from '../../conformance/driver/process/system-calls.js';
import { WatchedRequests } from '../../conformance/driver/process/watched-requests.js';

const callsIn = (lines: readonly string[]) => systemCallsIn(lines.map((line) => `7 1.5 ${line}`).join('\n'));
const judged = (lines: readonly string[], files = 'keys/ring') =>
  SYNC_RULES.sidecar.judge({ op: 'apply', directory: '/n1', calls: callsIn(lines) }, files)?.join() ?? 'not judged';

const write = (name: string) => `write(3</n1/keys/${name}>, "{\\n  \\"ver"..., 683) = 683`;
const fsync = (name: string) => `fdatasync(3</n1/keys/${name}>) = 0`;
const RENAME = 'rename("/n1/keys/new", "/n1/keys/ring") = 0';
const RENAME_AT = 'renameat(4</n1/keys>, "new", AT_FDCWD</n1>, "keys/ring") = 0';
const SYNC_DIRECTORY = 'fsync(4</n1/keys>)       = 0';
const OPEN_SYNCHRONOUS = [
  'openat(AT_FDCWD</>, "/n1/keys/new", O_WRONLY|O_CREAT|O_SYNC, 0600 <unfinished ...>',
  '<... openat resumed>) = 3</n1/keys/new>',
];
const mmap = (path: string) => `mmap(NULL, 8192, PROT_READ|PROT_WRITE, MAP_SHARED, 6</n1/${path}>, 0) = 0x7f0000`;
const MSYNC = 'msync(0x7f1000, 4096, MS_SYNC) = 0';

for (const [title, lines, expected] of [
  ['the steps of the spec', [write('new'), fsync('new'), RENAME, SYNC_DIRECTORY], /^$/],
  ['names relative to a descriptor', [write('new'), fsync('new'), RENAME_AT, SYNC_DIRECTORY], /^$/],
  ['O_SYNC', [...OPEN_SYNCHRONOUS, write('new'), RENAME, SYNC_DIRECTORY], /^$/],
  ['syncfs', [write('new'), 'syncfs(5</n1>) = 0', RENAME, 'sync() = 0'], /^$/],
  ['a synced write in place', [write('ring'), fsync('ring')], /^$/],
  ['a write through a memory map', [RENAME], /^not judged$/],
  ['a rename that fails', [write('new'), RENAME.replace('= 0', '= -1 EIO (Input/output error)')], /^not judged$/],
  ['O_SYNC without the directory', [...OPEN_SYNCHRONOUS, write('new'), RENAME], /its directory was synced$/],
  ['an fsync of the directory too early', [write('new'), fsync('new'), SYNC_DIRECTORY, RENAME], /its directory/],
  ['an fsync of the file too late', [write('new'), RENAME, fsync('ring'), SYNC_DIRECTORY], /before the file/],
  ['a flush after the fsync', [write('new'), fsync('new'), write('new'), RENAME, SYNC_DIRECTORY], /before the file/],
  ['an msync in place of the directory', [mmap('keys/new'), write('new'), MSYNC, RENAME, MSYNC], /^[^,]*, before its/],
  ['an unsynced write in place', [write('ring')], /before keys\/ring was synced$/],
] as const) {
  test(`the sidecar under strace: ${title}`, (t) => {
    t.regex(judged(lines), expected);
  });
}

const open = (name: string, flags: string, descriptor = 3) =>
  `openat(AT_FDCWD</>, "/n1/keys/${name}", ${flags}) = ${descriptor}</n1/keys/${name}>`;
const REPLACE = [write('new'), fsync('new'), RENAME];
const APPEND = [write('ring'), fsync('ring')];
const UNSYNCED = /before keys\/ring was synced$/;
const DIRECTORY = /rename to keys\/ring, before its directory was synced$/;

for (const [title, earlier, lines, expected] of [
  ['a durable rename', [], [...REPLACE, SYNC_DIRECTORY], /^$/],
  ['an fsync under the new name', [], [write('new'), RENAME, fsync('ring'), SYNC_DIRECTORY], /^$/],
  ['a flush after the fsync', [], [write('new'), fsync('new'), write('new'), RENAME, SYNC_DIRECTORY], UNSYNCED],
  ['an fsync after each write', APPEND, [write('new'), fsync('new'), ...REPLACE, SYNC_DIRECTORY], /^$/],
  ['a rename without the directory', [...REPLACE, SYNC_DIRECTORY], REPLACE, DIRECTORY],
  ['an append after such a rename', REPLACE, APPEND, DIRECTORY],
  ['an append after a durable rename', [...REPLACE, SYNC_DIRECTORY], APPEND, /^$/],
  ['a full segment is renamed', APPEND, [...APPEND, 'rename("/n1/keys/ring", "/n1/keys/closed") = 0'], /^$/],
  ['reopened without O_SYNC', [open('ring', 'O_SYNC'), open('ring', 'O_WRONLY')], [write('ring')], UNSYNCED],
  ['a reader beside O_SYNC', [open('ring', 'O_DSYNC'), open('ring', 'O_RDONLY', 5)], [write('ring')], /^$/],
  ['O_SYNC across a rename', [open('new', 'O_SYNC'), RENAME, SYNC_DIRECTORY], [write('ring')], /^$/],
  ['a duplicate with O_SYNC', [open('ring', 'O_SYNC', 5), 'fcntl(5</n1/keys/ring>, F_DUPFD, 3) = 3</n1/keys/ring>'],
    [write('ring')], /^$/],
  ['its msync', [mmap('keys/ring')], [write('ring'), MSYNC], /^$/],
  ['its msync after moves', [mmap('old/ring'), 'rename("/n1/old", "/n1/keys") = 0',
    'mremap(0x7f0000, 8192, 16384, MREMAP_MAYMOVE) = 0x8f0000'], [write('ring'), MSYNC.replace('7f1', '8f3')], /^$/],
  ['the msync of another file', [mmap('keys/ring'), mmap('state')], [write('ring'), MSYNC], UNSYNCED],
  ['MS_ASYNC', [mmap('keys/ring')], [write('ring'), MSYNC.replace('MS_', 'MS_A')], UNSYNCED],
] as const) {
  test(`the log under strace: ${title}`, (t) => {
    const calls = callsIn([...earlier, ...lines]).slice(callsIn(earlier).length);
    const request = { op: 'append', directory: '/n1', calls, addsEntries: true };
    for (const files of ['keys/*', 'keys/ring']) {
      const missing = SYNC_RULES.log.judge(request, files)?.join() ?? 'not judged';
      t.regex(missing, expected);
    }
  });
}

test('a file that replaces the log is synced before its rename', (t) => {
  const calls = callsIn([...APPEND, write('new'), RENAME, fsync('ring'), SYNC_DIRECTORY]).slice(APPEND.length);
  const request = { op: 'append', directory: '/n1', calls, addsEntries: true };
  t.deepEqual(SYNC_RULES.log.judge(request, 'keys/ring'),
    ['append replaced keys/ring by a rename before the new file was synced']);
});

test('a renamed file vouches for no smaller write in place, unless the role leaves that file out', (t) => {
  const calls = callsIn([write('wal').replaceAll('683', '60'), ...REPLACE, SYNC_DIRECTORY]);
  const request = { op: 'append', directory: '/n1', calls };
  t.deepEqual(SYNC_RULES.log.judge(request, 'keys/{ring,wal}'), ['append was answered before keys/wal was synced']);
  t.deepEqual(SYNC_RULES.log.judge(request, 'keys/ring'), []);
});

for (const [title, lines, expected, earlier = []] of [
  ['an unsynced hint', [write('hint'), MSYNC], /^not judged$/],
  ['an unsynced hint, and no msync', [write('hint')], /before keys\/hint was synced$/],
  ['a write to it after the msync', [MSYNC, write('map')], /before keys\/map was synced$/],
  ['a rename without the directory', [write('hint'), MSYNC, ...REPLACE], DIRECTORY],
  ['a rename of an unsynced file', [MSYNC, write('new'), RENAME, SYNC_DIRECTORY], UNSYNCED],
  ['a write after an earlier rename without the directory', [write('ring'), MSYNC], UNSYNCED, REPLACE],
  ['a write after an earlier durable rename', [write('ring'), MSYNC], /^not judged$/, [...REPLACE, SYNC_DIRECTORY]],
] as const) {
  test(`a mapped log under strace: ${title}`, (t) => {
    const calls = callsIn([...earlier, mmap('keys/map'), ...lines]).slice(callsIn(earlier).length);
    const request = { op: 'append', directory: '/n1', calls, addsEntries: true };
    for (const files of ['keys/*', 'keys/{map,hint,ring}']) {
      t.regex(SYNC_RULES.log.judge(request, files)?.join() ?? 'not judged', expected);
    }
  });
}

test('a lock file that matches the pattern of the sidecar needs no fsync', (t) => {
  t.is(judged([write('lock'), write('new'), fsync('new'), RENAME, SYNC_DIRECTORY], 'keys/*'), '');
});

test('a reply may use any descriptor, and a line that the store prints is no reply', (t) => {
  t.like(callsIn(['write(5<socket:[9]>, "{\\"id\\":12"..., 40 <unfinished ...>']), [{ does: 'reply' }]);
  t.deepEqual(callsIn(['write(1<socket:[8]>, "saving t"..., 19) = 19']), []);
});

test('a rename is read although its directory is removed while the path is resolved', (t) => {
  const { realpathSync } = fs;
  const directory = realpathSync(fs.mkdtempSync(join(tmpdir(), 'cutcheck-rename-')));
  const removeAndResolve = (path: string) => {
    fs.rmSync(directory, { recursive: true, force: true });
    return realpathSync(path);
  };
  Object.assign(fs, { realpathSync: removeAndResolve });
  syncBuiltinESMExports();
  try {
    t.is(callsIn([RENAME.replaceAll('/n1/keys', directory)])[0]?.path, join(directory, 'ring'));
    t.false(fs.existsSync(directory));
  } finally {
    Object.assign(fs, { realpathSync });
    syncBuiltinESMExports();
  }
});

test('a path may have accents, quotes and angle brackets', (t) => {
  t.like(callsIn([String.raw`fsync(3</donn\303\251es/\76>) = 0`]), [{ path: '/données/>' }]);
  t.like(callsIn([String.raw`rename("/\303\251/\"a", "/\303\251/\\b") = 0`]), [{ oldPath: '/é/"a', path: '/é/\\b' }]);
});

test('an entry that is acknowledged before any write fails, unless strace may have missed the write', (t) => {
  const request = { op: 'append', directory: '/n1', calls: [], addsEntries: true, written: new Set(['/n1/log/1']) };
  const judge = (changes = {}) => SYNC_RULES.log.judge({ ...request, ...changes }, 'log/*');
  t.deepEqual(judge(), ['append was answered before its entry was written to the log (log/1)']);
  t.is(judge({ addsEntries: false }), null);
  t.is(judge({ written: new Set(['/n1/state']) }), null);
  t.is(judge({ calls: callsIn([mmap('log/1'), MSYNC]) }), null);
  t.deepEqual(judge({ calls: callsIn([mmap('state'), MSYNC]) }), judge());
  t.is(judge({ calls: callsIn(['io_uring_enter(5<anon_inode:[io_uring]>, 2, 2, 1, NULL, 0) = 2']) }), null);
});

test('an append must write only if the log cannot have had its entries', (t) => {
  const requests = new WatchedRequests();
  const send = (op: string, args = {}) => requests.take(JSON.stringify({ op, node: 'n1', args }))?.addsEntries;
  const append = (index: string) => send('append', { entries: [{ index }] });
  send('open', { disk: 'dir', directory: '/no-such-directory', sync: true });
  t.deepEqual(['1', '1', '2'].map(append), [true, false, true]);
  t.deepEqual([send('role', { is: 'leader' }), send('admit'), append('3')], [true, true, false]);
});
