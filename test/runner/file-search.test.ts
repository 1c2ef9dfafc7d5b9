/** The search for plaintext reads the files of a running node. */
import { closeSync, ftruncateSync, mkdirSync, mkdtempSync, openSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { CHUNK_BYTES, chunksOf, searchFile, searchFiles } from '../../conformance/runner/cluster/file-search.js';
import type { Nodes } from '../../conformance/runner/cluster/nodes.js';

const SECRET = Buffer.from('9b41c07e5ad2386f1e7c40db');

function newDirectory(t: ExecutionContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'cutcheck-file-search-'));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

test('the search finds a text wherever it lies in a file of several chunks', async (t) => {
  const directory = newDirectory(t);
  const size = 2 * CHUNK_BYTES + 100;
  for (const offset of [0, CHUNK_BYTES - SECRET.length, CHUNK_BYTES - 1, CHUNK_BYTES, size - SECRET.length]) {
    const content = Buffer.alloc(size);
    SECRET.copy(content, offset);
    writeFileSync(join(directory, 'file'), content);
    t.is(await searchFile(join(directory, 'file'), [SECRET]), SECRET, `at ${offset}`);
  }
  writeFileSync(join(directory, 'file'), Buffer.concat([Buffer.alloc(size), SECRET.subarray(1)]));
  t.is(await searchFile(join(directory, 'file'), [SECRET]), undefined);
});

test('the search skips a file and a directory that vanish after they were listed', async (t) => {
  const directory = newDirectory(t);
  for (const folder of ['c', 'd']) mkdirSync(join(directory, folder));
  for (const file of ['a', 'b', 'c/file', 'd/file']) writeFileSync(join(directory, file), SECRET);
  const nodes: Pick<Nodes, 'disk' | 'directoryOf'> = { disk: 'dir', directoryOf: () => directory };
  const leaks: string[] = [];
  for await (const { path, found } of searchFiles(nodes as Nodes, 'n1', [SECRET])) {
    if (found !== undefined) leaks.push(path);
    for (const name of ['b', 'c']) rmSync(join(directory, name), { recursive: true, force: true });
  }
  t.deepEqual(leaks, ['a', 'd/file']);
});

test('the search reads little of a sparse file of 2 GiB, and still finds a text between holes', async (t) => {
  const path = join(newDirectory(t), 'file');
  const file = openSync(path, 'w+');
  t.teardown(() => closeSync(file));
  ftruncateSync(file, 2 ** 31);
  writeSync(file, 'header', 0);
  writeSync(file, 'footer', 2 ** 31 - 6);
  t.is([...chunksOf(file, SECRET.length)].length, 3);
  writeSync(file, SECRET.toString(), 20 * CHUNK_BYTES - 5);
  t.is(await searchFile(path, [SECRET]), SECRET);
});
