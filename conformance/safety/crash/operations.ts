/** The requests of the protocol, as the operations that a crash can interrupt. */
import type { SafetyArgs, SafetyOperation } from '../../protocol/safety.js';
import type { NodeId } from '../suite/scenario.js';
import type { Node } from '../cluster/raft.js';
import type { Occasion } from './state.js';

export type Request = {
  [Op in SafetyOperation]: { readonly op: Op; readonly args: SafetyArgs<Op>; readonly id: NodeId };
}[SafetyOperation];

const range = (from: number, to: number): string => from === to ? `entry ${to}` : `entries ${from} to ${to}`;

/** Does it put entries into the node's log? */
export const appends = (request: Request): boolean =>
  request.op === 'append' || request.op === 'admit' || (request.op === 'role' && request.args.is === 'leader');

/** @param node as it is when the request is sent @param isUpgrade it last started in another generation */
export function describe(request: Request, node: Node, isUpgrade: boolean): Pick<Occasion, 'operation' | 'words'> {
  switch (request.op) {
    case 'open':
      return isUpgrade ? { operation: 'upgrade', words: 'starts in its next generation' }
        : { operation: 'start', words: 'starts' };
    case 'append':
      return { operation: 'append', words: `stores ${range(Number(request.args.entries[0]?.index), node.log.length)}` };
    case 'admit': return { operation: 'append', words: `appends entry ${node.log.length + 1}` };
    case 'role':
      return appends(request) ? { operation: 'append', words: 'becomes the leader' }
        : { operation: 'call', words: 'becomes a follower' };
    case 'apply': return { operation: 'apply', words: `applies ${range(node.applied + 1, Number(request.args.to))}` };
    case 'compact': return { operation: 'compaction', words: 'takes a snapshot' };
    case 'deliver': return { operation: 'compaction', words: 'does its delayed work' };
    case 'snapshot.install':
      return { operation: 'install', words: `installs the snapshot at index ${request.args.index}` };
    case 'tick': return { operation: 'timer', words: 'runs its timers' };
    case 'propose':
      return { operation: 'call', words: `begins a ${request.args.source === 'rotation' ? 'key rotation' : 'write'}` };
    case 'cutover.begin': return { operation: 'call', words: 'begins the cutover' };
    case 'close': return { operation: 'call', words: 'is closed' };
    default: return { operation: 'call', words: `answers "${request.op}"` };
  }
}
