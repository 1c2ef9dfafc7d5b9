/** Steps for a store that takes snapshots on its own schedule, such as every so many entries, and not when asked. */
import type { Step } from '../suite/scenario.js';
import type { Cluster } from './cluster.js';
import { leads, type Node } from './raft.js';

/** A scenario makes at most so many writes to get one snapshot. */
export const MOST_WRITES = 100;
/** After so many of them, a minute passes at the node, since its schedule may count time. */
const WRITES_PER_MINUTE = 10;

export const snapshotIndex = ({ snapshot }: Node): number => snapshot?.index ?? 0;

/** Writes until the node has a snapshot of all that it has applied now. @returns the number of writes */
export function* writeUntilSnapshot(cluster: Cluster, node: Node): Generator<Step, number> {
  const wanted = node.applied;
  for (let writes = 0; ; writes += 1) {
    yield { on: node.id, op: 'compact' };
    const leader = cluster.nodes.find((one) => leads(one) && one.term === cluster.term);
    if (snapshotIndex(node) >= wanted || writes === MOST_WRITES || leader === undefined) return writes;

    const appliedBefore = node.applied;
    yield { on: leader.id, op: 'write', retry: true, patient: true };
    if (node.applied === appliedBefore) return writes;
    if ((writes + 1) % WRITES_PER_MINUTE === 0) yield { on: node.id, op: 'tick', ms: 60_000 };
  }
}

/** The steps, with as many writes at each `compact` as the store needs to take its snapshot. */
export function* awaitingSnapshots(steps: Iterable<Step>, cluster: Cluster): Generator<Step> {
  for (const step of steps) {
    if (step.op === 'compact') yield* writeUntilSnapshot(cluster, cluster.node(step.on));
    else yield step;
  }
}
