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
  ['an unsynced write in place', [write('ring')], /before keys\/ring was synced$/],
] as const) {
  test(`the sidecar under strace: ${title}`, (t) => {
    t.regex(judged(lines), expected);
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
  t.is(judge({ calls: callsIn(['msync(0x7f00, 4096, MS_SYNC) = 0']) }), null);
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
