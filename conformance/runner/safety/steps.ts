/** The steps of a scenario on a cluster: the single steps of Raft, and those that run Raft for a while. */
import { canTake, type Step } from '../../suite/safety/scenario.js';
import { leads, type Cluster, type Node } from './cluster.js';
import type { Call, WriteOptions } from './history.js';

/** A store may propose for ever, each time that it has applied an entry. Raft runs for this many rounds then. */
const MOST_ROUNDS = 30;
/** A correct store may refuse a few calls, for example until it has registered as a writer. */
export const ATTEMPTS = 5;
/** The time that passes while a client waits. */
const WAIT_MS = 1_000;

/** Runs Raft at a leader until nothing moves. Partitions and paused nodes stay. @returns whether anything moved */
export async function sync(cluster: Cluster, leader: Node): Promise<boolean> {
  for (let round = 0; round < MOST_ROUNDS; round += 1) {
    const done: (string | null)[] = [];
    for (let left = cluster.pendingAt(leader).length; left > 0; left -= 1) done.push(await cluster.admit(leader, 1));
    for (const follower of cluster.othersOf(leader)) done.push(await cluster.replicate(leader, follower));
    done.push(cluster.commit(leader));
    for (const node of cluster.nodes) done.push(await cluster.apply(node));
    if (done.every((sentence) => sentence === null)) return round > 0;
  }
  return true;
}

/** Lets time pass on every node, and runs Raft. */
export async function wait(cluster: Cluster, leader: Node): Promise<void> {
  if (cluster.declared.timers) for (const node of cluster.nodes) await cluster.tick(node, WAIT_MS);
  await sync(cluster, leader);
}

/** Repeats a call as a patient client does. @returns the last attempt; null if the node does not lead */
export async function complete(
  cluster: Cluster, node: Node, kind: Call['kind'], options: WriteOptions,
): Promise<Call | null> {
  let call: Call | null = null;
  await sync(cluster, node);
  for (let attempt = 0; attempt < ATTEMPTS && leads(node) && call?.state !== 'acknowledged'; attempt += 1) {
    if (attempt > 0) await wait(cluster, node);
    call = await cluster.call(node, kind, options);
    await sync(cluster, node);
    for (let waited = 0; waited < ATTEMPTS && call.state === 'running'; waited += 1) await wait(cluster, node);
    if (call.state === 'running') await cluster.cancel(node);
  }
  return call;
}

/** Takes a step, and returns it as a sentence. Null: it is skipped. @throws Violation */
export async function take(cluster: Cluster, step: Step): Promise<string | null> {
  const node = cluster.node(step.on);
  if (!canTake(cluster.declared, step.op)) return null;
  switch (step.op) {
    case 'elect': return await cluster.elect(node, step.voter && cluster.node(step.voter));
    case 'write': case 'cutover': case 'rotate': {
      if (!leads(node)) return null;
      const options = step.op === 'write' ? step : {};
      const call =
        await (step.retry === true ? complete(cluster, node, step.op, options) : cluster.call(node, step.op, options));
      if (call === null) return `${node.id} learns of a later term, and steps down`;
      const begins = `a client begins ${cluster.history.describe(call)} at ${node.id}`;
      return step.retry === true ? `${begins}, and Raft runs until it is answered` : begins;
    }
    case 'cancel': return await cluster.cancel(node);
    case 'admit': return await cluster.admit(node, step.nth ?? 1);
    case 'replicate': return await cluster.replicate(node, cluster.node(step.to), step.entries);
    case 'commit': return cluster.commit(node);
    case 'apply': return await cluster.apply(node, 1);
    case 'sync': return leads(node) && await sync(cluster, node) ? intentOf(step) : null;
    case 'compact': return await cluster.compact(node);
    case 'restart': return await cluster.restart(node);
    case 'tick': return await cluster.tick(node, step.ms);
    case 'partition': case 'heal':
      if ((cluster.isolated === node) !== (step.op === 'heal')) return null;
      if (cluster.isolated !== null && step.op === 'partition') return null;
      cluster.isolated = step.op === 'heal' ? null : node;
      return intentOf(step);
    case 'pause': case 'resume':
      if (node.paused === (step.op === 'pause')) return null;
      node.paused = !node.paused;
      return intentOf(step);
  }
}

/** A step as a sentence, whatever came of it. */
export function intentOf(step: Step): string {
  const { on } = step;
  switch (step.op) {
    case 'elect': return `${on} is elected`;
    case 'write': case 'cutover': case 'rotate': {
      const what = { write: 'a write', cutover: 'the cutover', rotate: 'a key rotation' }[step.op];
      return `a client begins ${what} at ${on}${step.retry === true ? ', and Raft runs' : ''}`;
    }
    case 'cancel': return `a call times out at ${on}`;
    case 'admit': return `${on} appends a pending proposal`;
    case 'replicate': return `${on} replicates to ${step.to}`;
    case 'commit': return `${on} commits`;
    case 'apply': return `${on} applies the next entry`;
    case 'sync': return `Raft runs at ${on}: it appends, replicates and commits, and the replicas apply`;
    case 'compact': return `${on} takes a snapshot`;
    case 'restart': return `${on} crashes and restarts`;
    case 'tick': return `${step.ms / 1000} s pass at ${on}`;
    case 'partition': return `${on} is partitioned from the others`;
    case 'heal': return `the partition of ${on} heals`;
    case 'pause': return `${on} stalls: it stores entries, and applies none`;
    case 'resume': return `${on} applies entries again`;
  }
}
