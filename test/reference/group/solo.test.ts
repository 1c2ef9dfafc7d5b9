/** A node that many callers write to at once, in this process: what they share, what is there after a crash, and what its files still hold. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import type { ReplicaPorts } from '../../../src/node/replica.js';
import { SoloNode, type SoloOptions } from '../../../src/group/solo.js';
import { posixFiles } from '../../../src/ports/files-posix.js';
import { systemRandom } from '../../../src/ports/random.js';
import type { OpenStore } from '../../../src/ports/store.js';
import { openUnsyncedLevelStore } from '../../../src/ports/store-level.js';
import { encrypted } from '../../support/encrypted.js';
import { kek, machine, sound } from '../../support/replica-logs.js';

const DIRECTORY = '/n1';
const text = (value: string): Uint8Array => new TextEncoder().encode(value);
const open = (ports: ReplicaPorts, options: Partial<SoloOptions> = {}): Promise<SoloNode> => SoloNode.open(sound, ports, { directory: DIRECTORY, raftId: 'n1', kek, ...options });

/** A store port that counts what is synced, and takes its time for it. */
function synced(openStore: OpenStore, ms = 0): { readonly openStore: OpenStore; readonly count: () => number } {
  let syncs = 0;
  return {
    count: () => syncs,
    openStore: async (path) => {
      const store = await openStore(path);
      return {
        get: (key) => store.get(key), rows: (from, to) => store.rows(from, to), close: () => store.close(),
        batch: async (changes, options) => {
          if (options.sync) syncs += 1;
          if (ms > 0) await after(ms);
          await store.batch(changes, options);
        },
      };
    },
  };
}

/** So many callers at once, each of which writes so many values, one after the other. */
const written = async (node: SoloNode, callers: number, each: number): Promise<void> => {
  await Promise.all(Array.from({ length: callers }, async (_, caller) => {
    for (let at = 0; at < each; at += 1) await node.put({ key: text(`${caller}.${at}`), value: text(`value ${caller}.${at}`) });
  }));
};

const allThere = (t: ExecutionContext, node: SoloNode, callers: number, each: number): void => {
  const missing = Array.from({ length: callers * each }, (_, at) => `${at % callers}.${Math.floor(at / callers)}`)
    .filter((key) => Buffer.from(node.get(text(key)) ?? []).toString() !== `value ${key}`);
  t.deepEqual(missing, []);
};

test('callers that write at once share their syncs', async (t) => {
  const { ports } = machine();
  const { openStore, count } = synced(ports.openStore);
  const node = await open({ ...ports, openStore });
  const before = count();
  await written(node, 32, 20);
  const perWrite = (count() - before) / (32 * 20);
  t.true(perWrite <= 0.1, `${perWrite} syncs for each write`);
  allThere(t, node, 32, 20);
  await node.close();
});

test('no write is refused because many wait, however slow the disk is', async (t) => {
  const { ports } = machine();
  const node = await open({ ...ports, openStore: synced(ports.openStore, 5).openStore });
  await written(node, 400, 3);
  allThere(t, node, 400, 3);
  await node.close();
});

test('what was acknowledged is there after a crash, also what no batch of the state has', async (t) => {
  for (const powerFails of [false, true]) {
    const { ports, stores } = machine();
    const node = await open(ports);
    await written(node, 4, 3);
    await encrypted(node);
    await written(node, 4, 5);
    if (powerFails) stores.losePower(0);
    else stores.crash();
    const next = await open(ports);
    allThere(t, next, 4, 5);
    await next.close();
  }
});

test('a log of any length is cut off while the node runs', async (t) => {
  const { ports } = machine();
  const node = await open(ports, { longestLog: 50 });
  await written(node, 20, 20);
  await node.close();
  const log = await ports.openStore(join(DIRECTORY, 'log'));
  const { length } = await log.rows(text('e'), text('f'));
  t.true(length > 0 && length <= 50 + 20, `${length} entries`);
  await log.close();
  const next = await open(ports);
  allThere(t, next, 20, 20);
  await next.close();
});

test('after both envelopes and a compaction no overwritten text is in any file', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'cutcheck-solo-'));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  const found = (what: string): readonly string[] =>
    readdirSync(directory, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name)).filter((file) => readFileSync(file).includes(what));
  const ports = { ...machine().ports, files: posixFiles, random: systemRandom, openStore: openUnsyncedLevelStore };
  const node = await open(ports, { directory });
  const key = text('card');
  await node.put({ key, value: text('written in the clear') });
  await encrypted(node);
  await node.put({ key, value: text('written in secret') });
  t.not(found('written in the clear').length, 0);
  await node.compact();
  t.deepEqual(found('written in the clear'), []);
  t.deepEqual(found('written in secret'), []);
  t.is(Buffer.from(node.get(key) ?? []).toString(), 'written in secret');
  await node.close();
  const next = await open(ports, { directory });
  t.is(Buffer.from(next.get(key) ?? []).toString(), 'written in secret');
  await next.close();
  t.deepEqual(found('written in the clear'), []);
});
