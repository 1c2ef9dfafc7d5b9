/** Starts nodes from their directories in a kit that has none of their logs, as after a crash of the whole cluster. */
import { type NodeId } from '../suite/scenario.js';
import { NODE_IDS } from '../../protocol/safety.js';
import { NotDriven } from '../../driver/process/sessions.js';
import { Violation } from '../oracle/properties.js';
import type { Cluster } from './cluster.js';
import { loadLog } from './log-load.js';
import { compareOwnLog, violationOf } from './own-log.js';
import { hasStateAt, type Node } from './raft.js';

/** The node whose refused start is this violation, if it is one. */
export const refuserOf = ({ message }: Violation): NodeId | undefined =>
  NODE_IDS.find((id) => message.startsWith(`${id} halts at its start`));

export function crashAll(cluster: Cluster): void {
  for (const call of cluster.history.calls) if (call.state === 'running') call.state = 'cancelled';
  for (const node of cluster.nodes) Object.assign(node, { leader: null, paused: false, delayed: null });
  cluster.isolated = null;
}

/**
 * Gives the kit the log that Raft has, and starts the node.
 *
 * @param sender the leader whose snapshot the node was installing, if its library has not saved that
 * @returns the snapshot that Raft has for the node
 */
export async function start(cluster: Cluster, node: Node, sender: Node | null): Promise<Node['snapshot']> {
  const { snapshot, commit } = node;
  cluster.hadColdStart = true;
  if (cluster.declared.ownSnapshot === true) node.snapshot = null;
  await loadLog(cluster, node);
  // The store may be ahead of its library. The leader then sends the snapshot again, before any entry.
  node.commit = sender?.snapshot?.index ?? commit;
  await cluster.open(node);
  node.commit = commit;
  if (sender === null || node.applied <= commit) {
    await cluster.compare(node);
    return snapshot;
  }
  if (await cluster.install(sender, node) === null) throw new NotDriven('the store is ahead of its log.');
  return node.snapshot;
}

/**
 * safety/no-lost-write: what the store keeps itself must be in its own files.
 *
 * @param compacted the store's own log may lack the entries up to here
 * @returns false if it keeps a log, and does not show it
 */
export async function checkRecovered(
  cluster: Cluster, node: Node, snapshot: Node['snapshot'], compacted: number,
): Promise<boolean> {
  const { ownLog = false } = cluster.declared;
  const hasSnapshot = snapshot !== null && hasStateAt(node, snapshot.index);
  // A store may lose its snapshot as long as its own log has the entries.
  if (snapshot !== null && !hasSnapshot && !ownLog) {
    throw new Violation('no-lost-write', `${node.id} has lost its own snapshot at index ${snapshot.index}`);
  }
  if (snapshot !== null && snapshot.index <= node.applied) node.snapshot = snapshot;
  if (!ownLog) return true;
  const covered = Math.max(node.applied, hasSnapshot ? snapshot.index : 0);
  const differences = await compareOwnLog(cluster, node, covered);
  if (differences === null) return false;
  const dropped = differences.find(({ index }) => index <= compacted);
  if (dropped !== undefined) {
    cluster.findings.excused.push({ excuse: 'log-before-snapshot', got: violationOf(node, dropped).message });
  }
  const first = differences.find(({ index }) => index > compacted);
  if (first === undefined) return true;
  if (snapshot === null || first.index > snapshot.index) throw violationOf(node, first);
  throw new Violation('no-lost-write', `${node.id} has lost its own snapshot at index ${snapshot.index}`);
}
