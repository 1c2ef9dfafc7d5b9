/**
 * Damaged files: after any damage to any file of a node, a start has every value that was acknowledged, or it refuses and says why. What a process
 * leaves when it dies is no damage.
 */
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import fc from 'fast-check';
import { Refusal } from '../../../src/base/errors.js';
import { SoloNode, type SoloOptions } from '../../../src/group/solo.js';
import { posixFiles } from '../../../src/ports/files-posix.js';
import { systemRandom } from '../../../src/ports/random.js';
import { openLevelStore } from '../../../src/ports/store-level.js';
import { DamagedStore, type Store } from '../../../src/ports/store.js';
import { encrypted } from '../../support/encrypted.js';
import { clock, kek, sound } from '../../support/replica-logs.js';

// Nothing here is about a loss of power, and a sync costs nothing in memory.
const home = mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'cutcheck-damaged-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));
let made = 0;
const place = (): string => join(home, `${made += 1}`);
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

const start = (directory: string, options: Partial<SoloOptions> = {}, said: string[] = []): Promise<SoloNode> => SoloNode.open(
  sound, { files: posixFiles, openStore: openLevelStore, clock, random: systemRandom, sync: true, tell: (line) => said.push(line) },
  { directory, raftId: 'n1', kek, ...options });

/** What a node leaves that is killed, and what it had acknowledged. */
interface Left {
  readonly directory: string;
  readonly values: ReadonlyMap<string, string>;
}

interface Life extends Partial<SoloOptions> {
  readonly sealed: boolean;
  readonly writes: number;
  /** Of each value, at most. */
  readonly length: number;
}

/** Two loads, so that some is in tables and some in the logs; the second is killed. */
async function killed({ sealed, writes, length, ...options }: Life): Promise<Left> {
  const [live, directory] = [place(), place()];
  const values = new Map<string, string>();
  for (const load of [1, 2]) {
    const node = await start(live, options);
    if (sealed && load === 1) await encrypted(node);
    for (let at = 0; at < writes; at += 50) {
      await Promise.all(Array.from({ length: 50 }, async (_, one) => {
        const [key, value] = [`k${(at + one) % 200}`, `${load}.${at + one} ${'v'.repeat((at * 31 + one * 7) % length)}`];
        values.set(key, value);
        await node.put({ key: bytes(key), value: bytes(value) });
      }));
    }
    if (load === 2) cpSync(live, directory, { recursive: true });
    await node.close();
  }
  rmSync(live, { recursive: true });
  return { directory, values };
}

const missing = (node: SoloNode, values: Left['values']): readonly string[] =>
  [...values].filter(([key, value]) => Buffer.from(node.get(bytes(key)) ?? []).toString() !== value).map(([key]) => key);

const PAGE = 4_096;
type Damage = readonly [what: string, change: (whole: Buffer) => Buffer];

/** A flipped bit at some places, a lost page, and an end that is missing. */
const damagesOf = (length: number): readonly Damage[] => [
  ...[0, 0.3, 0.6, 0.99].map((part): Damage => [`a bit at ${Math.floor(part * length)}`, (whole) => {
    whole.writeUInt8(whole.readUInt8(Math.floor(part * length)) ^ 1 << Math.floor(part * 7), Math.floor(part * length));
    return whole;
  }]),
  ...[0, Math.floor((length - 1) / PAGE / 2), Math.floor((length - 1) / PAGE)].map((page): Damage => [`page ${page}`, (whole) =>
    whole.fill(0, page * PAGE, Math.min(length, (page + 1) * PAGE))]),
  ...[1, 30, length].filter((cut) => cut <= length).map((cut): Damage => [`the last ${cut} bytes`, (whole) => whole.subarray(0, length - cut)]),
];

/** The files of a node that say anything. */
const filesOf = (directory: string): readonly string[] => readdirSync(directory, { recursive: true, encoding: 'utf8' })
  .filter((name) => statSync(join(directory, name)).isFile() && statSync(join(directory, name)).size > 0 && !/\/LOG(\.old)?$/.test(name)).sort();

/** Damages each file in each way, and starts. @returns how each start ended */
async function damageAll(t: ExecutionContext, { directory, values }: Left, options: Partial<SoloOptions> = {}): Promise<ReadonlyMap<string, string>> {
  const ends = new Map<string, string>();
  for (const name of filesOf(directory)) {
    const { size } = statSync(join(directory, name));
    for (const [what, change] of [...damagesOf(size), ['all of it', null] as const]) {
      const damaged = place();
      cpSync(directory, damaged, { recursive: true });
      if (change === null) rmSync(join(damaged, name));
      else writeFileSync(join(damaged, name), change(readFileSync(join(damaged, name))));
      const where = `${name} lost ${what}`;
      try {
        const node = await start(damaged, options);
        t.deepEqual(missing(node, values), [], where);
        await node.close();
        ends.set(where, 'whole');
      } catch (error) {
        if (!(error instanceof Refusal)) throw error;
        // Who reads it learns what is at fault, and what to do.
        t.true(error.remedy !== undefined, `${where}: ${error.message}`);
        ends.set(where, error.message);
      }
      rmSync(damaged, { recursive: true });
    }
  }
  return ends;
}

for (const sealed of [false, true]) {
  test(`any file of a node with ${sealed ? 'sealed' : 'plain'} values may be damaged: no start misses or changes a value`, async (t) => {
    t.timeout(600_000);
    const ends = await damageAll(t, await killed({ sealed, writes: 200, length: 200 }));
    for (const [where, end] of ends) {
      if (where.startsWith('fsm/')) t.is(end, 'whole', where);
      // The log is all that a node cannot do without. Up to where it was synced stands there twice.
      else if (where.startsWith('log/') && !where.startsWith('log/LOG.synced')) t.regex(end, /^log-unreadable: \S+\/log\/[\w.-]+: expected the bytes that were written, got .*cutcheck book backup/, where);
    }
  });
}

test('a state that is damaged is made again as far as the log reaches back; where that is too late, the start refuses and changes no value', async (t) => {
  t.timeout(600_000);
  const left = await killed({ sealed: true, writes: 600, length: 100, longestLog: 300 });
  const ends = await damageAll(t, left, { longestLog: 300 });
  const refused = [...ends].filter(([where, end]) => where.startsWith('fsm/') && end !== 'whole');
  t.true(refused.length > 10);
  for (const [where, end] of refused) t.regex(end, /^log-unreadable: \S+\/fsm\/[\w.-]+: expected the bytes that were written, got .*cutcheck book backup/, where);
});

test('what a start did about a damaged state is told, and nothing is thrown away', async (t) => {
  const { directory, values } = await killed({ sealed: false, writes: 100, length: 100 });
  const table = readdirSync(join(directory, 'fsm')).find((name) => name.endsWith('.ldb')) ?? '';
  const damaged = readFileSync(join(directory, 'fsm', table)).fill(0, 10, 20);
  writeFileSync(join(directory, 'fsm', table), damaged);
  const said: string[] = [];
  const node = await start(directory, {}, said);
  t.deepEqual(missing(node, values), []);
  await node.close();
  t.deepEqual(said, [`${directory}/fsm/${table}: expected the bytes that were written, got corrupt data in the block at 0. All of fsm is made again from the log; the damaged one is kept as ${directory}/fsm.damaged`]);
  t.deepEqual(readFileSync(join(directory, 'fsm.damaged', table)), damaged);
});

// ── The store alone ─────────────────────────────────────────────────────────────────────────────────────────

const put = (store: Store, at: number, length: number, sync = true): Promise<void> =>
  store.batch([{ key: bytes(`k${at}`), value: Buffer.alloc(length, `${at}.`) }, { key: bytes('last'), value: bytes(`${at}`) }], { sync });

/** The number of the last batch. @throws DamagedStore */
async function lastOf(path: string): Promise<number> {
  const store = await openLevelStore(path);
  const last = Number(Buffer.from(store.get(bytes('last')) ?? []).toString());
  for (let at = 1; at <= last; at += 1) if (store.get(bytes(`k${at}`)) === null) throw new Error(`${at} is missing`);
  await store.close();
  return last;
}

test('store: a write that was cut short is no damage, wherever the process died in it and whatever the power took of it', async (t) => {
  const [whole, at] = [place(), place()];
  await fc.assert(fc.asyncProperty(
    fc.array(fc.integer({ min: 1, max: 3_000 }), { minLength: 1, maxLength: 8 }), fc.integer({ min: 1, max: 80_000 }), fc.double({ min: 0, max: 1, noNaN: true }),
    fc.array(fc.boolean(), { minLength: 1, maxLength: 12 }),
    async (lengths, last, part, lost) => {
      const store = await openLevelStore(whole);
      for (const [one, length] of lengths.entries()) await put(store, one + 1, length);
      const log = join(whole, readdirSync(whole).find((name) => name.endsWith('.log')) ?? '');
      const synced = statSync(log).size;
      // No client is told that this one is stored.
      await put(store, lengths.length + 1, last, false);
      const { size } = statSync(log);
      for (const powerFails of [false, true]) {
        cpSync(whole, at, { recursive: true });
        const file = join(at, log.slice(whole.length));
        if (!powerFails) truncateSync(file, synced + Math.floor(part * (size - synced)));
        else {
          // The new length is there, and of the sectors those that the disk had written.
          const written = readFileSync(file);
          for (let from = synced, sector = 0; from < size; from += 512 - from % 512, sector += 1) {
            if (lost[sector % lost.length]) written.fill(0, from, Math.min(size, from + 512 - from % 512));
          }
          writeFileSync(file, written);
        }
        t.true(await lastOf(at) >= lengths.length);
        rmSync(at, { recursive: true });
      }
      await store.close();
      rmSync(whole, { recursive: true });
    },
  ), { numRuns: 60 });
});

test('store: what was synced is missed, though the file ends as if a write had been cut short', async (t) => {
  const path = place();
  const store = await openLevelStore(path);
  for (let at = 1; at <= 5; at += 1) await put(store, at, 100);
  await store.close();
  const log = join(path, readdirSync(path).find((name) => name.endsWith('.log')) ?? '');
  truncateSync(log, statSync(log).size - 1);
  const error = await t.throwsAsync(openLevelStore(path), { instanceOf: DamagedStore });
  await error?.damage.goBack?.();
  t.is(await lastOf(path), 4);
});

test('store: it may be closed twice, and while a batch still syncs', async (t) => {
  const path = place();
  const store = await openLevelStore(path);
  const batch = put(store, 1, 100);
  await store.close();
  await store.close();
  await batch;
  t.is(await lastOf(path), 1);
});

test('store: one that another handle has open is in use, and never damaged', async (t) => {
  const path = place();
  const store = await openLevelStore(path);
  const writes = (async () => { for (let at = 1; at <= 400; at += 1) await put(store, at, 60_000); })();
  for (let tries = 0; tries < 30; tries += 1) await t.throwsAsync(openLevelStore(path), { code: 'LEVEL_LOCKED' });
  await writes;
  await store.close();
  t.is(await lastOf(path), 400);
});

test('a store whose creation a power loss has cut short is created again, unless it has rows', async (t) => {
  const unfinished = (manifest: string): string => {
    const store = mkdtempSync(join(home, 'unfinished-'));
    writeFileSync(join(store, 'CURRENT'), 'MANIFEST-000001\n');
    writeFileSync(join(store, 'MANIFEST-000001'), manifest, 'latin1');
    return store;
  };
  for (const manifest of ['', '\x95\x7c\xb9\xc5\x22\x00\x01\x01\x1aleveldb.Byt']) {
    const store = await openLevelStore(unfinished(manifest));
    t.deepEqual(await store.rows(bytes('a'), null), []);
    await store.close();
  }
  for (const file of ['000003.log', '000005.ldb']) {
    const store = unfinished('');
    writeFileSync(join(store, file), 'rows');
    await t.throwsAsync(openLevelStore(store), { instanceOf: DamagedStore });
    t.true(existsSync(join(store, 'CURRENT')));
  }
});
