/** The steps of a scenario on a cluster, and their sentences. */
import { canTake } from '../suite/features.js';
import type { Step } from '../suite/scenario.js';
import { checkAcknowledged, complete, isHealthy, mayRefuse, sync, syncWithTicks, tickAfterCall } from './client.js';
import type { Cluster, Sentence } from './cluster.js';
import { leads, type Node } from './raft.js';

type CallStep = Extract<Step, { op: 'write' | 'cutover' | 'rotate' }>;

/** Takes a step, and returns it as a sentence. Null: it is skipped. @throws Violation */
export async function take(cluster: Cluster, step: Step): Sentence {
  const node = cluster.node(step.on);
  if (!canTake(cluster.declared, step.op)) return null;
  switch (step.op) {
    case 'elect': return await cluster.elect(node, step.voter && cluster.node(step.voter));
    case 'write': case 'cutover': case 'rotate': return leads(node) ? await call(cluster, node, step) : null;
    case 'forward': {
      if (leads(node)) return null;
      const begun = await cluster.call(node, 'write', step);
      return `a client begins ${cluster.history.describe(begun)} at the follower ${node.id}`;
    }
    case 'cancel': return await cluster.cancel(node);
    case 'admit': return await cluster.admit(node, step.nth ?? 1);
    case 'drop': {
      const ticket = cluster.pendingAt(node)[(step.nth ?? 1) - 1]?.ticket;
      if (ticket === undefined) return null;
      cluster.coverage.note(node, 'drops a proposal');
      await cluster.ask(node, 'drop', { ticket }, 'when a proposal is dropped');
      return intentOf(cluster, step);
    }
    case 'replicate': return await cluster.replicate(node, cluster.node(step.to), step.entries);
    case 'commit': return await cluster.commit(node);
    case 'apply': return await cluster.apply(node, 1);
    case 'sync': {
      if (!leads(node)) return null;
      const { tickMs } = step;
      const hasMoved = await (tickMs === undefined ? sync(cluster, node) : syncWithTicks(cluster, node, tickMs));
      return hasMoved ? intentOf(cluster, step) : null;
    }
    case 'compact': return await cluster.compact(node);
    case 'restart': return await cluster.restart(node);
    case 'upgrade': return await cluster.upgrade(node);
    case 'tick':
      return await (step.afterCall === true ? tickAfterCall(cluster, node, step.ms) : cluster.tick(node, step.ms));
    case 'partition': case 'heal':
      if (cluster.isolated !== (step.op === 'heal' ? node : null)) return null;
      await cluster.isolate(step.op === 'heal' ? null : node);
      return intentOf(cluster, step);
    case 'pause': case 'resume':
      if (node.paused === (step.op === 'pause')) return null;
      node.paused = !node.paused;
      return intentOf(cluster, step);
    case 'delay':
      if (node.delayed !== null) return null;
      node.delayed = new Set();
      await cluster.ask(node, 'delay', {}, 'when its library delays work');
      return intentOf(cluster, step);
    case 'deliver': return await cluster.deliver(node);
  }
}

/** Patience and `required` hold only without faults. So they stay sound when shrinking removes other steps. */
async function call(cluster: Cluster, node: Node, step: CallStep): Sentence {
  const { op, retry = false, patient = false, required = false } = step;
  const options = { ...step.op === 'write' && step, tickMs: step.tickMs };
  const isPatient = (patient || required) && isHealthy(cluster, node) && !mayRefuse(cluster, op);
  const last = await (retry ? complete(cluster, node, op, options, isPatient) : cluster.call(node, op, options));
  if (retry && required && isPatient) checkAcknowledged(cluster, node, op, last);
  if (last === null) return `${node.id} learns of a later term, and steps down`;
  const begins = `a client begins ${cluster.history.describe(last)} at ${node.id}`;
  return retry ? `${begins}, and Raft runs until it is answered` : begins;
}

/** A step that has sent a request, and has not moved Raft. The store may remember it, so a replay needs it too. */
export const deferralOf = ({ on, op }: Step): string => op === 'compact'
  ? `${on} is asked for a snapshot, and has no new one` : `${on} offers its snapshot, and the follower defers it`;

/** A step that has begun as a sentence, whatever came of it. */
export function intentOf(cluster: Cluster, step: Step): string {
  const { on } = step;
  switch (step.op) {
    case 'elect': return `${on} is elected for term ${cluster.term}`;
    case 'write': case 'cutover': case 'rotate': {
      const what = { write: 'a write', cutover: 'the cutover', rotate: 'a key rotation' }[step.op];
      return `a client begins ${what} at ${on}${step.retry === true ? ', and Raft runs' : ''}`;
    }
    case 'forward': return `a client begins a write at the follower ${on}`;
    case 'cancel': return `a call times out at ${on}`;
    case 'admit': return `${on} appends a pending proposal`;
    case 'drop': return `Raft drops a pending proposal of ${on}, which keeps its term`;
    case 'replicate': return `${on} replicates to ${step.to}`;
    case 'commit': return `${on} commits`;
    case 'apply': return `${on} applies the next entry`;
    case 'sync': return `Raft runs at ${on}: it appends, replicates and commits, and the replicas apply`;
    case 'compact': return `${on} takes a snapshot`;
    case 'restart': return `${on} crashes and restarts`;
    case 'upgrade': return `${on} restarts in ${cluster.generations.nameOf(cluster.node(on))}`;
    case 'tick': return `${step.ms / 1000} s pass at ${on}`;
    case 'partition': return `${on} is partitioned from the others`;
    case 'heal': return `the partition of ${on} heals`;
    case 'pause': return `${on} stalls: it stores entries, and applies none`;
    case 'resume': return `${on} applies entries again`;
    case 'delay': return `the library of ${on} delays its background work from now on`;
    case 'deliver': return `the library of ${on} does its delayed work`;
  }
}
