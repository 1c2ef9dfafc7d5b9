/** What follows the steps of every scenario. */
import { printable } from '../../../spec/common/text.js';
import { type Step } from '../suite/scenario.js';
import { NODE_IDS } from '../../protocol/safety.js';
import { Wait } from './client.js';
import type { Cluster } from './cluster.js';
import { Violation } from '../oracle/properties.js';
import { isUpToDate, type Node } from './raft.js';

/** Takes a step, and records it. */
export type Take = (step: Step) => Promise<unknown>;

const mostUpToDate = ({ nodes }: Cluster): Node =>
  nodes.find((node) => nodes.every((other) => isUpToDate(node, other))) as Node;

/**
 * The faults end, and an upgrade is completed. The cutover must complete, each node must lead and write, and no
 * acknowledged write may be missing, before or after all nodes restart.
 *
 * @returns the last leader
 * @throws Violation
 */
export async function recover(cluster: Cluster, take: Take): Promise<Node> {
  for (const on of NODE_IDS) for (const op of ['heal', 'resume', 'deliver'] as const) await take({ on, op });
  await finishUpgrade(cluster, take);

  const first = mostUpToDate(cluster);
  for (const leader of [first, ...cluster.othersOf(first)]) await leadAndWrite(cluster, take, leader);
  await checkNoneLost(cluster);
  for (const on of NODE_IDS) await take({ on, op: 'restart' });
  await leadAndWrite(cluster, take, first);
  await checkNoneLost(cluster);
  for (const node of cluster.nodes) cluster.searchFiles(node, true);
  return first;
}

/** An old node may refuse a new snapshot, so a change that has begun is completed before anybody must catch up. */
async function finishUpgrade(cluster: Cluster, take: Take): Promise<void> {
  const { generations, nodes } = cluster;
  for (;;) {
    for (const node of nodes) if (generations.mayUpgrade(node)) await take({ on: node.id, op: 'upgrade' });
    if (generations.allRunTheNewest) return;
    const leader = mostUpToDate(cluster);
    await take({ on: leader.id, op: 'elect' });
    await take({ on: leader.id, op: 'sync' });
    await catchUp(cluster, leader);
    generations.allowNext();
  }
}

/** @throws Violation */
export async function leadAndWrite(cluster: Cluster, take: Take, leader: Node): Promise<void> {
  const on = leader.id;
  await take({ on, op: 'elect' });
  if (cluster.history.cutoverTerm === null) await take({ on, op: 'cutover', retry: true, required: true });
  await take({ on, op: 'write', retry: true, required: true });
  await catchUp(cluster, leader);
}

/** @throws Violation */
export async function checkNoneLost(cluster: Cluster): Promise<void> {
  for (const node of cluster.nodes) cluster.history.checkNoneLost(node.id, await cluster.read(node));
}

/** A follower may defer a snapshot, but not for ever. */
export async function catchUp(cluster: Cluster, leader: Node): Promise<void> {
  const { commit } = leader;
  const wait = new Wait(cluster, leader, true);
  for (let waits = 0; ; waits += 1) {
    const lagging = cluster.nodes.find(({ applied }) => applied < commit);
    if (lagging === undefined) return wait.end();
    if (!wait.allows(waits)) {
      const detail = lagging.installError === undefined ? undefined : printable(lagging.installError, 4_000);
      throw new Violation('progress', `${lagging.id} keeps refusing the snapshot of ${leader.id}`, { detail });
    }
    await wait.pass();
  }
}
