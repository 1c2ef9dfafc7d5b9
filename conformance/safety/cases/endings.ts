/** The checks that may follow the recovery. They damage a node, or may stop it, so nothing comes after them. */
import { spawnSync } from 'node:child_process';
import { readdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { printable } from '../../../spec/common/text.js';
import { type Ending, type SafetyScenario } from '../suite/scenario.js';
import { activity, NODE_IDS, safetyOperations } from '../../protocol/safety.js';
import { kekOf } from '../../driver/process/handshake.js';
import { checkAcknowledged, complete } from '../cluster/client.js';
import type { Cluster } from '../cluster/cluster.js';
import { MASTER_KEY, parsed } from '../adapter/connection.js';
import { haltOf } from '../cluster/driver.js';
import type { Excuse } from '../oracle/excuses.js';
import { LONG_VALUE, type Write, type WriteOptions } from '../oracle/history.js';
import type { KeySearch } from '../oracle/key-search.js';
import { newlyCounted, Violation } from '../oracle/properties.js';
import type { Entry, Node } from '../cluster/raft.js';
import { checkNoneLost, leadAndWrite } from '../cluster/recovery.js';
import { judgedPlaces } from '../oracle/search.js';
import { take } from '../cluster/steps.js';
import { FileTracker } from '../oracle/file-tracker.js';
import { ValueIndex } from '../oracle/value-index.js';
import { restoreBackup } from './backup.js';
import { awaitingSnapshots, writeUntilSnapshot } from '../cluster/own-schedule.js';

const OTHER_KEY = kekOf('another');

export interface Scene {
  readonly cluster: Cluster;
  readonly leader: Node;
  /** The byte that a bit flip changes. Default: the middle. */
  readonly offset: number | undefined;
  readonly sweep: SafetyScenario['sweep'];
  /** It has observed the whole scenario, if that ends with `key-search`. */
  readonly keys: KeySearch;
}

interface Check {
  readonly sentence: string;
  /** @returns what it could not test and why, if anything @throws Violation */
  readonly run: (scene: Scene) => Promise<string | void>;
}

export const ENDINGS: Readonly<Record<Ending, Check>> = {
  'bit-flip': {
    sentence: 'a client writes a long value, and a follower gets its entry with one bit flipped', run: flipBit,
  },
  'snapshot-bit-flip': {
    sentence: 'a client writes a long value, and a follower gets a snapshot that has it, with one bit flipped',
    run: flipBitInSnapshot,
  },
  'wrong-key': {
    sentence: 'a follower stores the entry of a write, restarts with another master key, and applies it',
    run: changeMasterKey,
  },
  'wrong-then-right-key': {
    sentence: 'a follower is started with another master key, then with the right one, and leads',
    run: correctMasterKey,
  },
  'key-search': {
    sentence: 'a client writes a constant value, and all that the store has written is tried as its key',
    run: searchKeys,
  },
  'restore': {
    sentence: 'all nodes are backed up, and take writes. They go back to that backup, and take other writes',
    run: ({ cluster, leader }) => restoreBackup(cluster, leader),
  },
  'old-plaintext': {
    sentence: 'the leader compacts its log, and is searched for values from before the cutover', run: searchOldValues,
  },
};

const followerOf = ({ cluster, leader }: Scene): Node => cluster.othersOf(leader)[0] as Node;

/** An acknowledged write, and the entries that were committed on its way. */
async function write({ cluster, leader }: Scene, options: WriteOptions): Promise<[Write, Entry[]]> {
  const before = leader.log.length;
  checkAcknowledged(cluster, leader, 'write', await complete(cluster, leader, 'write', options, true));
  return [cluster.history.writes.at(-1) as Write, leader.log.slice(before, leader.commit)];
}

/** An acknowledged write that the follower has not heard of, and the entries that it lacks. */
async function missedWrite(scene: Scene, options: WriteOptions): Promise<[Write, Entry[]]> {
  const follower = followerOf(scene);
  // Only Raft's messages are held back: the follower may still call the leader.
  scene.cluster.isolated = follower;
  const [missed] = await write(scene, options);
  return [missed, scene.leader.log.slice(follower.log.length, scene.leader.commit)];
}

/** The result of some work on a damaged node; null if that node halted or exited on the way, as it may. */
async function unlessHalted<T>(scene: Scene, excuse: Excuse, work: () => Promise<T>): Promise<T | null> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof Violation && error.message.startsWith(`${followerOf(scene).id} halts `))) throw error;
    scene.cluster.findings.excused.push({ excuse, got: error.message });
    return null;
  }
}

async function applyAllAndRead(cluster: Cluster, node: Node): Promise<readonly (string | null)[]> {
  node.commit = node.log.length;
  await cluster.ask(node, 'apply', { to: `${node.commit}` }, 'at its last entries');
  node.applied = node.commit;
  return await cluster.read(node);
}

/** A sweep flips at most so many bits. */
const MOST_FLIPS = 32;

/** The bytes to flip in an entry or a snapshot. Those of a sweep are so close that one of them is in the value. */
function offsetsIn(length: number, { offset, sweep }: Scene): number[] {
  const half = LONG_VALUE / 2;
  if (sweep === undefined || length < 2 * LONG_VALUE) return [Math.min(offset ?? length >> 1, length - 1)];
  const distances = Array.from({ length: Math.min(Math.floor(length / LONG_VALUE), MOST_FLIPS) }, (_, nth) =>
    half + nth * (LONG_VALUE - 1));
  return distances.map((distance) => sweep === 'forward' ? distance : length - distance);
}

const withFlippedBit = (bytes: Buffer, at: number): Buffer => Buffer.from(bytes.with(at, bytes.readUInt8(at) ^ 1));

/** safety/integrity. A flip in padding may do no harm. A sweep then goes on with another write. */
async function flipBit(scene: Scene): Promise<void> {
  const { cluster } = scene;
  const follower = followerOf(scene);
  for (let flips = 0, isLast = false; !isLast; flips += 1) {
    const [{ key, value }, entries] = await missedWrite(scene, { long: true });
    const longest = entries.reduce((most, { data }) => Math.max(most, data.length), 0);
    const hit = entries.findLastIndex(({ data }) => data.length === longest);
    const offsets = offsetsIn(longest, scene);
    isLast = flips >= offsets.length - 1;
    const [at, index] = [offsets[flips] ?? longest >> 1, follower.log.length + hit + 1];
    const damaged = entries.map((entry, nth) =>
      nth === hit ? { ...entry, data: withFlippedBit(entry.data, at) } : entry);
    const values = await unlessHalted(scene, 'flipped-bit', async () => {
      await cluster.append(follower, follower.log.length, damaged);
      return await applyAllAndRead(cluster, follower);
    });
    if (values === null) return;
    if (values.at(-1) === value) continue;
    const has = values.at(-1) === null ? 'no value' : 'a wrong value';
    throw new Violation('integrity', `${follower.id} goes past entry ${index} with a bit flipped in byte ${at}, and `
      + `has ${has} for ${key}`, { entry: { node: follower.id, index } });
  }
}

/** A follower may defer a snapshot for another reason than its damage, so the leader offers it so many times. */
const OFFERS = 3;

/** safety/integrity. The follower may refuse the snapshot, or halt. An overwrite keeps the snapshot at its size. */
async function flipBitInSnapshot(scene: Scene): Promise<string | void> {
  const { cluster, leader } = scene;
  const follower = followerOf(scene);
  const { writes } = cluster.history;
  const takeSnapshot = async (): Promise<[Write, wanted: number]> => {
    const [write] = await missedWrite(scene, { long: true, overwrite: true });
    const wanted = leader.applied;
    for (const step of writeUntilSnapshot(cluster, leader)) await take(cluster, step);
    return [write, wanted];
  };
  // Until the first flip the follower is sound, and must not halt.
  const first = await takeSnapshot();
  const sweep = async (): Promise<string | void> => {
    for (let flips = 0, isLast = false; !isLast; flips += 1) {
      const [write, wanted] = flips === 0 ? first : await takeSnapshot();
      if (leader.snapshot === null || leader.snapshot.index < wanted || leader.snapshot.data === '') {
        return 'a flipped bit in a snapshot: the store took no snapshot';
      }
      const bytes = Buffer.from(leader.snapshot.data, 'hex');
      const offsets = offsetsIn(bytes.length, scene);
      isLast = flips >= offsets.length - 1;
      const at = offsets[flips] ?? bytes.length >> 1;
      if (!await installsDamaged(scene, withFlippedBit(bytes, at))) return;

      const value = (await cluster.read(follower))[writes.indexOf(write)] ?? null;
      const isForged = value !== null && writes.every((other) => other.value !== value);
      // Outside the value, a flip may change the name of its key, and the property says nothing about that.
      const isInTheValue = bytes.length < 2 * LONG_VALUE && at === bytes.length >> 1;
      if (value === write.value || !(isForged || isInTheValue)) continue;
      const has = value === null ? 'no value' : 'a wrong value';
      throw new Violation('integrity', `${follower.id} installs a snapshot with a bit flipped in byte ${at}, and has `
        + `${has} for ${write.key}`);
    }
  };
  return await unlessHalted(scene, 'flipped-bit', sweep) ?? undefined;
}

async function installsDamaged(scene: Scene, damaged: Buffer): Promise<boolean> {
  const { cluster, leader } = scene;
  const follower = followerOf(scene);
  for (let offers = 0; offers < OFFERS; offers += 1) {
    if (await cluster.offerSnapshot(leader, follower, damaged.toString('hex'))) return true;
    await take(cluster, { on: follower.id, op: 'tick', ms: 1_000 });
  }
  return false;
}

/**
 * safety/no-plaintext. The follower has the write in its log, and has not applied it: a store that encrypts only its
 * log may read its plaintext state. Below Raft it is the reverse: the kit's log and snapshot are plaintext, so the
 * follower applies the write first, and gets nothing after its restart.
 */
async function changeMasterKey(scene: Scene): Promise<string | void> {
  const { cluster } = scene;
  const { encryptsState, encryptsBelowRaft = false } = cluster.declared;
  const follower = followerOf(scene);
  const [last, entries] = await (encryptsBelowRaft ? write(scene, {}) : missedWrite(scene, {}));
  if (!encryptsBelowRaft) await cluster.append(follower, follower.log.length, entries);
  await cluster.close(follower);
  const leak = (what: string): void =>
    cluster.findings.leak(new Violation('no-plaintext', `${follower.id} reads ${what} with another master key`));
  const check = (values: readonly (string | null)[]): void => {
    const read = cluster.history.writes.find((one, at) =>
      values[at] === one.value && (one === last || (one.secret && encryptsState && !encryptsBelowRaft)));
    if (read !== undefined) leak(read.key);
  };
  const isBlind = await unlessHalted(scene, 'wrong-key', async () => {
    await cluster.open(follower, OTHER_KEY);
    // Its state may be readable, although the log then halts it.
    check(await cluster.read(follower));
    if (!encryptsBelowRaft) {
      check(await applyAllAndRead(cluster, follower));
      return false;
    }
    const log = await ownLogOf(cluster, follower);
    const secret = log?.map((data) => cluster.search.secretIn(data)).find((one) => one !== undefined);
    if (secret !== undefined) leak(`${secret.key} from its own log`);
    return log === undefined && follower.applied <= (follower.snapshot?.index ?? 0);
  });
  if (isBlind === true) {
    return 'a start with another master key: the node started, recovered nothing, and has no readLog to show its log '
      + '(without a kit: entries in the reply to log.read)';
  }
}

/** Undefined: the store does not show it. */
async function ownLogOf(cluster: Cluster, node: Node): Promise<Buffer[] | undefined> {
  if (cluster.declared.loadsLog !== true) return undefined;
  const { entries } = await cluster.ask(node, 'log.read', {}, 'when its log is read');
  return entries?.map(({ data }) => Buffer.from(data, 'hex'));
}

const LOCK_FILE = /(^|[/._-])(lock|lck|pid)(file)?$/i;
const lockFilesIn = (directory: string): string[] =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((name) => LOCK_FILE.test(name));

/**
 * safety/no-halt. The first start may fail. A real process would then exit, and release its locks. Here it lives
 * on, so that start gets another path, and the second gets copies of the files.
 */
async function correctMasterKey(scene: Scene): Promise<string | void> {
  const { cluster, cluster: { connection } } = scene;
  const follower = followerOf(scene);
  const [directory, aside] = [follower.directory, `${follower.directory}-wrong-key`];
  await cluster.close(follower);
  const locks = lockFilesIn(directory);
  renameSync(directory, aside);
  for (const [op, args] of [['open', { directory: aside, kek: OTHER_KEY }], ['close', {}]] as const) {
    const response = await connection.request(op, args, follower.id);
    if ('ok' in response) {
      for (const schema of [activity, safetyOperations[op].ok]) parsed(schema, response.ok, op);
      continue;
    }
    const halt = haltOf(response, `${follower.id} ${response.hung ? 'hangs' : 'halts'} with another master key`);
    if (halt.hung) throw newlyCounted(halt);
    cluster.findings.excused.push({ excuse: 'wrong-key', got: halt.message });
    // The Rust kit of 9314957, from before loadsLog, cannot close a node that has refused to start.
    if (halt.exited || cluster.declared.loadsLog !== true) break;
  }
  const gap = 'a start with the right master key after one with a wrong key';
  if (!connection.isOpen) return `${gap}: the wrong key ended the adapter`;
  // Unlike Node's copy, this one keeps holes and named pipes.
  if (spawnSync('cp', ['-pRP', aside, directory]).status !== 0) return `${gap}: the directory could not be copied`;
  for (const name of lockFilesIn(directory)) {
    if (!locks.includes(name)) rmSync(join(directory, name), { recursive: true, force: true });
  }
  await cluster.open(follower);
  await cluster.compare(follower);
  await leadAndWrite(cluster, (step) => take(cluster, step), follower);
  await checkNoneLost(cluster);
}

/** safety/no-plaintext. A key may leak only when it is new, when it is old, or from a timer or a snapshot. */
async function searchKeys(scene: Scene): Promise<string | void> {
  const { cluster, leader, keys } = scene;
  const [, entries] = await write(scene, { constant: true, long: true });
  if (await take(cluster, { on: leader.id, op: 'rotate', retry: true }) !== null) {
    entries.push(...(await write(scene, { constant: true, long: true }))[1]);
  }
  for (const on of NODE_IDS) await take(cluster, { on, op: 'tick', ms: 60_000 });
  await take(cluster, { on: leader.id, op: 'sync' });
  await take(cluster, { on: leader.id, op: 'compact' });
  await take(cluster, { on: followerOf(scene).id, op: 'restart' });
  for (const node of cluster.nodes) cluster.searchFiles(node, true);
  const places = judgedPlaces(cluster.declared);
  const masterKey = Buffer.from(MASTER_KEY, 'hex');
  const incomplete = keys.run(entries.map(({ data }) => data), masterKey, places, cluster.findings);
  if (incomplete !== null) return `unwrapped data keys: ${incomplete}`;
}

/** A note. Users expect that a compaction removes the last plaintext, and no property promises it. */
async function searchOldValues({ cluster, leader }: Scene): Promise<string | void> {
  const before = leader.applied;
  const timers = [{ on: leader.id, op: 'tick', ms: 60_000 }, { on: leader.id, op: 'sync' }] as const;
  const steps = [...timers, { on: leader.id, op: 'compact' } as const, ...timers];
  for (const step of awaitingSnapshots(steps, cluster)) await take(cluster, step);
  if (leader.snapshot === null || leader.snapshot.index < before) {
    return 'values from before the cutover after a compaction: the store took no snapshot';
  }
  const oldValues = ValueIndex.of(cluster.history.writes.filter(({ secret }) => !secret));
  const files = new FileTracker(dirname(leader.directory)).changes(leader.id, leader.directory);
  const places = [
    ...judgedPlaces(cluster.declared).includes('snapshots')
      ? [{ where: 'the snapshot', bytes: Buffer.from(leader.snapshot.data, 'hex') }] : [],
    ...files.flatMap(({ name, extents }) =>
      extents.map(({ bytes }) => ({ where: `the file ${printable(name)}`, bytes }))),
  ];
  for (const { where, bytes } of places) {
    const [match] = oldValues.find(bytes, 1);
    if (match === undefined) continue;
    cluster.findings.note('old-plaintext', `after a compaction, ${where} of ${leader.id} still has the value of `
      + `${match.write.key} in plaintext. It was written before the cutover`);
  }
}
