/** The checks that may follow the recovery. They damage a node, or may stop it, so nothing comes after them. */
import { spawnSync } from 'node:child_process';
import { readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { NODE_IDS, type Ending } from '../../../suite/safety/scenario.js';
import { kekOf } from '../../process/handshake.js';
import { checkAcknowledged, complete } from '../cluster/client.js';
import type { Cluster } from '../cluster/cluster.js';
import { AdapterFault, MASTER_KEY } from '../adapter/connection.js';
import type { Write, WriteOptions } from '../oracle/history.js';
import type { KeySearch } from '../oracle/key-search.js';
import { Violation } from '../oracle/properties.js';
import type { Entry, Node } from '../cluster/raft.js';
import { checkNoneLost, leadAndWrite } from '../cluster/recovery.js';
import { judgedPlaces } from '../oracle/search.js';
import { take } from '../cluster/steps.js';

const OTHER_KEY = kekOf('another');

export interface Scene {
  readonly cluster: Cluster;
  readonly leader: Node;
  /** The byte that `bit-flip` changes. Default: the middle. */
  readonly offset: number | undefined;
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

/** The result of some work; null if the node stopped on the way, which it may do here. */
async function unlessHalted<T>(work: () => Promise<T>): Promise<T | null> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof Violation && error.property === 'no-halt' && !error.hung) return null;
    throw error;
  }
}

async function applyAllAndRead(cluster: Cluster, node: Node): Promise<readonly (string | null)[]> {
  node.commit = node.log.length;
  await cluster.ask(node, 'apply', { to: `${node.commit}` }, 'at its last entries');
  node.applied = node.commit;
  return await cluster.read(node);
}

/** safety/integrity. */
async function flipBit(scene: Scene): Promise<void> {
  const { cluster, offset } = scene;
  const follower = followerOf(scene);
  const [{ key, value }, entries] = await missedWrite(scene, { long: true });
  const longest = entries.reduce((most, { data }) => Math.max(most, data.length), 0);
  const hit = entries.findLastIndex(({ data }) => data.length === longest);
  const [at, index] = [Math.min(offset ?? longest >> 1, longest - 1), follower.log.length + hit + 1];
  const damaged = entries.map((entry, nth) =>
    nth === hit ? { ...entry, data: Buffer.from(entry.data.with(at, entry.data.readUInt8(at) ^ 1)) } : entry);
  const values = await unlessHalted(async () => {
    await cluster.append(follower, follower.log.length, damaged);
    return await applyAllAndRead(cluster, follower);
  });
  if (values === null || values.at(-1) === value) return;
  throw new Violation('integrity', `${follower.id} goes past entry ${index} with a bit flipped in byte ${at}, and has `
    + `${values.at(-1) === null ? 'no value' : 'a wrong value'} for ${key}`, { entry: { node: follower.id, index } });
}

/**
 * safety/no-plaintext. The follower has the write in its log, and has not applied it: a store that encrypts only its
 * log may read its plaintext state. Below Raft it is the reverse: the kit's log and snapshot are plaintext, so the
 * follower applies the write first, and gets nothing after its restart.
 */
async function changeMasterKey(scene: Scene): Promise<void> {
  const { cluster } = scene;
  const { encryptsState, encryptsBelowRaft = false } = cluster.declared;
  const follower = followerOf(scene);
  const [last, entries] = await (encryptsBelowRaft ? write(scene, {}) : missedWrite(scene, {}));
  if (!encryptsBelowRaft) await cluster.append(follower, follower.log.length, entries);
  await cluster.close(follower);
  const check = (values: readonly (string | null)[]): void => {
    const read = cluster.history.writes.find((one, at) =>
      values[at] === one.value && (one === last || (one.secret && encryptsState && !encryptsBelowRaft)));
    if (read !== undefined) {
      throw new Violation('no-plaintext', `${follower.id} reads ${read.key} with another master key`);
    }
  };
  await unlessHalted(async () => {
    await cluster.open(follower, OTHER_KEY);
    // Its state may be readable, although the log then halts it.
    check(await cluster.read(follower));
    if (!encryptsBelowRaft) check(await applyAllAndRead(cluster, follower));
  });
}

const LOCK_FILE = /(^|[/._-])(lock|lck|pid)(file)?$/i;
const lockFilesIn = (directory: string): string[] =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((name) => LOCK_FILE.test(name));

/**
 * safety/no-halt. The first start may do anything. A real process would then exit, and release its locks. Here it lives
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
    await connection.request(op, args, follower.id).catch((error: unknown) => {
      if (!(error instanceof AdapterFault)) throw error;
    });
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
  const incomplete = keys.run(entries.map(({ data }) => data), Buffer.from(MASTER_KEY, 'hex'), places);
  if (incomplete !== null) return `unwrapped data keys: ${incomplete}`;
}
