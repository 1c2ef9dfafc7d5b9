/**
 * One node of the reference, and what its answers have in common: a refusal is the outcome `refused`, and on a virtual disk a
 * planned crash is an answer.
 */
import { Refusal } from '../../../src/base/errors.js';
import type { Admin } from '../../../src/node/admin-node.js';
import type { Leader } from '../../../src/node/leader.js';
import type { Replica } from '../../../src/node/replica.js';
import { Refused, type Reasons } from '../serve.js';
import type { Passages } from './crash-points.js';
import type { DroppingLogEnd } from './dropping-log-end.js';
import type { FailingWrites } from './failing-writes.js';
import type { Disk, VirtualDisk } from './machine.js';

/** What the replicas of one node share, one for each of its Raft groups: a process and a disk. */
export interface Machine {
  readonly passages: Passages;
  readonly writes: FailingWrites;
  readonly virtual: VirtualDisk;
  /** The disk of the last start. */
  disk: Disk | null;
  readonly groups: Set<Node>;
}

/** A replica, open or not, with what of it outlives a start. */
export interface Node {
  readonly machine: Machine;
  running: Running | null;
  /** So many it had, so that each of them gives tickets and calls of its own. */
  starts: number;
}

/** A node that is open: a replica, what leads on it, and what an operator talks to. */
export interface Running {
  readonly replica: Replica;
  readonly leader: Leader;
  readonly admin: Admin;
  readonly logEnd: DroppingLogEnd;
}

/** A node that an operation needs to be open. */
export interface OpenNode extends Running {
  readonly node: Node;
}

export const reasonsOf = ({ reason, marks }: Refusal): Reasons => [reason, ...marks];

/** What a node answers. @throws Refused for what it refuses */
export async function answered<Ok>(step: () => Ok | Promise<Ok>): Promise<Ok> {
  try {
    return await step();
  } catch (error) {
    if (error instanceof Refusal) throw new Refused(reasonsOf(error), error.message);
    throw error;
  }
}

/** The process of a machine is gone, and with it the replicas of all groups. */
export function died({ groups }: Machine): void {
  for (const node of groups) node.running = null;
}

/** The same where the machine of the node may die on the way. Then the node is gone, also when the step succeeded, and the answer says so. */
export async function lived<Ok extends object>(node: Node, step: () => Promise<Ok>): Promise<Ok | { crashed: string }> {
  const outcome = await answered(step).then((ok) => ({ ok }), (error: unknown) => ({ error }));
  const { dead } = node.machine.passages;
  if (dead !== null) {
    died(node.machine);
    return { crashed: dead.point };
  }
  if ('error' in outcome) throw outcome.error;
  return outcome.ok;
}
