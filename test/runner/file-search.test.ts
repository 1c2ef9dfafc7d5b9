/** The search for plaintext reads the files of a running node. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { CHUNK_BYTES, searchDirectory } from '../../conformance/runner/cluster/file-search.js';

const SECRET = Buffer.from('9b41c07e5ad2386f1e7c40db');

function newDirectory(t: ExecutionContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'cutcheck-file-search-'));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

test('the search finds a text wherever it lies in a file of several chunks', (t) => {
  const directory = newDirectory(t);
  const size = 2 * CHUNK_BYTES + 100;
  for (const offset of [0, CHUNK_BYTES - SECRET.length, CHUNK_BYTES - 1, CHUNK_BYTES, size - SECRET.length]) {
    const content = Buffer.alloc(size);
    SECRET.copy(content, offset);
    writeFileSync(join(directory, 'file'), content);
    t.deepEqual([...searchDirectory(directory, [SECRET])], [{ path: 'file', found: SECRET }], `at ${offset}`);
  }
  writeFileSync(join(directory, 'file'), Buffer.concat([Buffer.alloc(size), SECRET.subarray(1)]));
  t.deepEqual([...searchDirectory(directory, [SECRET])], [{ path: 'file', found: undefined }]);
});

test('the search skips a file and a directory that vanish after they were listed', (t) => {
  const directory = newDirectory(t);
  for (const folder of ['c', 'd']) mkdirSync(join(directory, folder));
  for (const file of ['a', 'b', 'c/file', 'd/file']) writeFileSync(join(directory, file), SECRET);
  const search = searchDirectory(directory, [SECRET]);
  t.like(search.next().value, { path: 'a' });
  for (const path of ['b', 'c']) rmSync(join(directory, path), { recursive: true });
  t.deepEqual([...search], [{ path: 'd/file', found: SECRET }]);
});
