/** Shows a test the parts that a node opens inside itself: its state machine, and its leader side. */
import { Leader } from '../../src/node/leader.js';
import type { Design } from '../../src/node/design.js';
import type { Replica } from '../../src/node/replica.js';
import { ReplicaStateMachine } from '../../src/node/state-machine.js';

export interface Shown {
  readonly machine?: (machine: ReplicaStateMachine) => void;
  readonly leader?: (leader: Leader, replica: Replica) => void;
}

const shownTo = new WeakMap<Design, Shown>();

/** The same design, and each node of it shows its parts as soon as they are open. */
export function showing(design: Design, to: Shown): Design {
  const own = { ...design };
  shownTo.set(own, { ...shownTo.get(design), ...to });
  return own;
}

const [openMachine, openLeader] = [ReplicaStateMachine.open.bind(ReplicaStateMachine), Leader.open.bind(Leader)];
ReplicaStateMachine.open = async (design, ...more) => {
  const machine = await openMachine(design, ...more);
  shownTo.get(design)?.machine?.(machine);
  return machine;
};
Leader.open = async (design, replica, ...more) => {
  const leader = await openLeader(design, replica, ...more);
  shownTo.get(design)?.leader?.(leader, replica);
  return leader;
};
