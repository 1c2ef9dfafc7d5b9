/** What follows the steps of every scenario: the recovery, and then a check that may stop a node. */
import { NODE_IDS, type Step } from '../../suite/safety/scenario.js';
import { kekOf } from '../process/handshake.js';
import { isUpToDate, type Cluster, type Node } from './cluster.js';
import type { Call, Write } from './history.js';
import { Violation } from './properties.js';
import { ATTEMPTS, complete, wait } from './steps.js';

/** The value dwarfs any header, so the middle of its entry is ciphertext. */
const LONG_VALUE = 4_096;

/** Takes a step, and tells it. */
type Take = (step: Step) => Promise<void>;

/**
 * The faults end. The cutover must complete, each node must lead and write, and no acknowledged write may be missing,
 * before or after all nodes restart.
 *
 * @returns the last leader
 * @throws Violation
 */
export async function recover(cluster: Cluster, take: Take): Promise<Node> {
  const { nodes, history } = cluster;
  for (const on of NODE_IDS) for (const op of ['heal', 'resume'] as const) await take({ on, op });
  const first = nodes.find((node) => nodes.every((other) => isUpToDate(node, other))) as Node;

  const succeed = async (leader: Node, op: 'write' | 'cutover'): Promise<void> => {
    const before = history.calls.length;
    await take({ on: leader.id, op, retry: true });
    checkAcknowledged(leader, op, history.calls.slice(before).at(-1) ?? null);
  };
  const leadAndWrite = async (leader: Node): Promise<void> => {
    await take({ on: leader.id, op: 'elect' });
    if (history.cutoverTerm === null) await succeed(leader, 'cutover');
    await succeed(leader, 'write');
    await catchUp(cluster, leader);
  };
  const checkNoneLost = async (): Promise<void> => {
    for (const node of nodes) history.checkNoneLost(node.id, await cluster.read(node));
  };

  for (const leader of [first, ...cluster.othersOf(first)]) await leadAndWrite(leader);
  await checkNoneLost();
  for (const on of NODE_IDS) await take({ on, op: 'restart' });
  await leadAndWrite(first);
  await checkNoneLost();
  for (const node of nodes) cluster.searchFiles(node, true);
  return first;
}

function checkAcknowledged(leader: Node, kind: Call['kind'], call: Call | null): void {
  if (call?.state === 'acknowledged') return;
  const what = `${leader.id} leads without faults, and acknowledges no ${kind} in ${ATTEMPTS} attempts`;
  throw new Violation('progress', what, call?.error ?? 'no answer (a store with background work must report idle)');
}

/** A follower may defer a snapshot, but not for ever. */
async function catchUp(cluster: Cluster, leader: Node): Promise<void> {
  const { commit } = leader;
  for (let waited = 0; ; waited += 1) {
    const lagging = cluster.nodes.find(({ applied }) => applied < commit);
    if (lagging === undefined) return;
    if (waited === ATTEMPTS) {
      throw new Violation('progress', `${lagging.id} keeps refusing the snapshot of ${leader.id}`);
    }
    await wait(cluster, leader);
  }
}

/** An acknowledged write that the returned follower has not heard of, and the entries that it lacks. */
async function missedWrite(cluster: Cluster, leader: Node, length?: number): Promise<[Node, Write, Node['log']]> {
  const follower = cluster.isolated = cluster.othersOf(leader)[0] as Node;
  checkAcknowledged(leader, 'write', await complete(cluster, leader, 'write', { length }));
  return [follower, cluster.history.writes.at(-1) as Write, leader.log.slice(follower.log.length, leader.commit)];
}

/** Applies the whole log of a node, and reads. Null: the node stopped on the way, which it may do here. */
async function valuesUnlessHalted(
  cluster: Cluster, node: Node, prepare: () => Promise<void>,
): Promise<readonly (string | null)[] | null> {
  try {
    await prepare();
    node.commit = node.log.length;
    await cluster.ask(node, 'apply', { to: `${node.commit}` }, 'at its last entries');
    node.applied = node.commit;
    return await cluster.read(node);
  } catch (error) {
    if (error instanceof Violation && error.property === 'no-halt' && !error.hung) return null;
    throw error;
  }
}

/** safety/integrity. @param offset the byte to change; default: the middle @throws Violation */
export async function flipBit(cluster: Cluster, leader: Node, offset?: number): Promise<void> {
  const [follower, write, entries] = await missedWrite(cluster, leader, LONG_VALUE);
  const longest = Math.max(...entries.map(({ data }) => data.length));
  const hit = entries.findLastIndex(({ data }) => data.length === longest);
  const [at, index] = [Math.min(offset ?? longest >> 1, longest - 1), follower.log.length + hit + 1];
  const damaged = entries.map(({ term, data }, nth) =>
    ({ term, data: Buffer.from(data.map((byte, place) => nth === hit && place === at ? byte ^ 1 : byte)) }));
  const values =
    await valuesUnlessHalted(cluster, follower, () => cluster.append(follower, follower.log.length, damaged));
  if (values === null || values.at(-1) === write.value) return;
  throw new Violation('integrity', `${follower.id} goes past entry ${index} with a bit flipped in byte ${at}, and has `
    + `${values.at(-1) === null ? 'no value' : 'a wrong value'} for ${write.key}`);
}

/**
 * safety/no-plaintext. The follower has the write in its log, and has not applied it: a store that encrypts only its
 * log may read its plaintext state.
 *
 * @throws Violation
 */
export async function changeMasterKey(cluster: Cluster, leader: Node): Promise<void> {
  const [follower, last, entries] = await missedWrite(cluster, leader);
  await cluster.append(follower, follower.log.length, entries);
  await cluster.close(follower);
  const check = (values: readonly (string | null)[] | null): void => {
    const read = cluster.history.writes.find((write, at) =>
      values?.[at] === write.value && (write === last || (write.secret && cluster.declared.encryptsState)));
    if (read !== undefined) {
      throw new Violation('no-plaintext', `${follower.id} reads ${read.key} with another master key`);
    }
  };
  check(await valuesUnlessHalted(cluster, follower, async () => {
    await cluster.open(follower, kekOf('another'));
    // Its state may be readable, although the log then halts it.
    check(await cluster.read(follower));
  }));
}
