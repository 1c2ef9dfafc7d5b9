/** Short histories in which a permitted alternative shows, and their parts. */
import { bootstrapOf } from '../../../conformance/suite/scenarios/beginning.js';
import type { Edit, NodeName, Payload, Step } from '../../../conformance/suite/scenarios/schema.js';

export const may: ('ok' | 'refused')[] = ['ok', 'refused'];
export const on = 'n1';
export const bootstrap = bootstrapOf([on]);
const rotationTo = (key: string, purpose: 'raft' | 'storage' = 'raft', epoch = 1): Payload =>
  ({ rotation: { key, purpose, proposer: { node: on, epoch } } });
export const rotation = rotationTo('raft-2');

export const entries = {
  'boot': { plain: bootstrap }, 'one': { plain: { text: 'one' } }, 'two': { plain: { text: 'two' } },
  'as-raft': { plain: rotation }, 'raft-back': { plain: rotationTo('raft-1') },
  'as-storage': { plain: rotationTo('raft-2', 'storage') },
  'storage-back': { plain: rotationTo('storage-1', 'storage') },
};

export const sync = (node: NodeName = on): Step[] =>
  [{ on: node, op: 'commit', to: 'last' }, { on: node, op: 'apply' }];
export const elect = (entry: string, node: NodeName = on): Step => ({ on: node, op: 'role', is: 'leader', entry });
export const stepDown: Step = { on, op: 'role', is: 'follower' };
const receive = (...names: (keyof typeof entries)[]): Step => ({ on, op: 'append', entries: names });

type Source = 'rotation' | 'registration' | 'bootstrap' | 'client-write';
const append = (source: Source, payload?: Payload): Step[] => [
  { on, op: 'propose', source, ticket: `t-${source}`, may, ...payload && { payload } },
  { on, op: 'admit', ticket: `t-${source}`, if: `t-${source}`, entry: source, may },
];
export const propose = (source: Source, payload?: Payload): Step[] => [...append(source, payload), ...sync()];
export const restart = (edit: Edit, file: 'sidecar' | 'fsm' = 'sidecar'): Step[] =>
  [{ on, op: 'close' }, { on, file, edit }, { on, op: 'open', may }];
export const start: Step[] = [{ on, op: 'open' }, receive('boot', 'one'), ...sync()];
const lead: Step[] = [elect('first'), ...sync(), { on, op: 'members', voters: [on] }];
const call = 'call';
const proposer = { proposer_node_id: { $node: on } };

export const STATE_FROM_BEFORE_A_COMPACTION: Step[] = [
  ...start, ...restart({ keep: 'old' }, 'fsm'), ...sync(),
  { on, op: 'compact' }, ...restart({ restore: 'old' }, 'fsm'),
];

export const HALT: Step[] = [
  ...start, receive('as-raft'), { on, op: 'commit', to: 'last' },
  { on, op: 'disk.fail', what: 'sidecar', from: 1 }, { on, op: 'apply', may: ['halted'] }, { on, op: 'disk.heal' },
  { on, op: 'apply', may: ['halted', 'refused'] }, { on, op: 'admin', rpc: 'GetCapability', call },
];

export const UNWRITTEN_EPOCH: Step[] = [
  ...start, elect('first'), { on, op: 'commit', to: 'last' },
  { on, op: 'disk.fail', what: 'sidecar', from: 1 }, { on, op: 'apply', may: ['ok', 'halted'] },
  ...append('registration'), { on, op: 'disk.heal' }, { on, op: 'close' }, { on, op: 'open' }, ...sync(),
];

export const REPEATED_BOOTSTRAP: Step[] = [...start, ...lead, ...propose('bootstrap', bootstrap)];

export const REPEATED_BOOTSTRAP_RPC: Step[] = [
  ...start, ...lead,
  {
    on, op: 'admin', rpc: 'BootstrapEncryption', call,
    request: {
      storage_dek_id: { $key: 'storage-1' }, wrapped_storage_dek: { $wrapped: 'storage-1' },
      raft_dek_id: { $key: 'raft-1' }, wrapped_raft_dek: { $wrapped: 'raft-1' },
      writer_batch: [{ full_node_id: { $node: on }, local_epoch: 0 }],
    },
  },
  { on, op: 'admit', ticket: call, if: call, entry: 'again', may },
];

export const INHERITED_KEY_ENTRY: Step[] =
  [...start, receive('as-raft'), elect('first'), ...propose('rotation', rotationTo('raft-3'))];

export const REJECTED_ROTATION: Step[] = [...start, ...lead, ...propose('rotation', rotationTo('storage-1'))];

export const DEPOSED: Step[] = [...start, ...lead, ...append('client-write', { text: 'kept' }), stepDown, ...sync()];

export const CANCELLED_CUTOVER: Step[] = [
  ...start, ...lead, { on, op: 'cutover.begin', call }, { on, op: 'cutover.step', call, until: 'drained' },
  { on, op: 'cutover.expire', call },
];

export const CUTOVER_RPC: Step[] =
  [...start, ...lead, { on, op: 'admin', rpc: 'EnableRaftEnvelope', call, request: proposer }];

const leadBeforeNoOp: Step[] = [...start, elect('first'), { on, op: 'members', voters: [on] }];
export const CUTOVER_BEFORE_THE_NO_OP: Step[] =
  [...leadBeforeNoOp, { on, op: 'admin', rpc: 'EnableRaftEnvelope', call, request: proposer }];

const promoteItself: Step = { on, op: 'members.add', member: on, call };
export const OWN_PROMOTION: Step[] = [...start, ...lead, promoteItself];
export const OWN_PROMOTION_BEFORE_THE_NO_OP: Step[] = [...leadBeforeNoOp, promoteItself];

export const CUTOVER_BEHIND_A_ROTATION: Step[] = [
  ...start, ...lead, ...append('rotation', rotation),
  { on, op: 'admin', rpc: 'EnableRaftEnvelope', call, request: proposer },
];

const encrypted: Step[] = [
  ...start, ...lead, { on, op: 'cutover.begin', call },
  { on, op: 'cutover.step', call, until: 'proposed', entry: 'cut' },
  ...sync(), { on, op: 'cutover.step', call, until: 'idle' },
];
const write = propose('client-write', { text: 'next' });

const drain: Step[] = [{ on, op: 'cutover.begin', call }, { on, op: 'cutover.step', call, until: 'drained' }];
export const DRAIN_OF_AN_APPENDED_WRITE: Step[] =
  [...start, ...lead, ...append('client-write', { text: 'next' }), ...drain];
export const DRAIN_OF_AN_ACCEPTED_WRITE: Step[] =
  [...start, ...lead, { on, op: 'propose', source: 'client-write', ticket: 'w', payload: { text: 'next' } }, ...drain];

export const WRITE_AFTER_OWN_ROTATION: Step[] = [...encrypted, ...propose('rotation', rotation), ...write];

export const BEHIND_A_REGISTRATION: Step[] =
  [...encrypted, ...append('registration'), ...append('rotation', rotation), ...write];

const rotateTo = (key: string): Step[] => [
  {
    on, op: 'admin', rpc: 'RotateDEK', call: 'rotate',
    request: { purpose: 2, new_dek_id: { $key: key }, wrapped_new_dek: { $wrapped: key }, ...proposer },
  },
  { on, op: 'admit', ticket: 'rotate', if: 'rotate', entry: 'rotated', may },
];

export const ROTATION_RPC: Step[] = [...start, ...lead, ...rotateTo('raft-2')];
export const REJECTED_ROTATION_RPC: Step[] = [...start, ...lead, ...rotateTo('storage-1')];
export const SECOND_ROTATION_RPC: Step[] = [...start, ...lead, ...append('rotation', rotation), ...rotateTo('raft-3')];

export const ROTATION_WHILE_ASKING: Step[] = [
  ...start, ...lead, { on, op: 'members', voters: [on, 'n2'] },
  { on, op: 'admin', rpc: 'EnableRaftEnvelope', call, request: proposer }, ...rotateTo('raft-2'),
];

const join: Step = { on, op: 'members.add', member: 'n2', call };
export const JOIN_WITHOUT_KEYS: Step[] = [{ on, op: 'open' }, ...lead, join];
export const JOIN_BEHIND_A_BOOTSTRAP: Step[] =
  [{ on, op: 'open' }, ...lead, { on, op: 'propose', source: 'bootstrap', ticket: 'keys', payload: bootstrap }, join];

export const OWN_ROWS: Step[] =
  [...start, ...lead, { on, op: 'admin', rpc: 'ResyncSidecar', call, request: { caller_full_node_id: { $node: on } } }];

export const RESYNC_OF_A_STRANGER: Step[] =
  [...start, ...lead, { on, op: 'admin', rpc: 'ResyncSidecar', call, request: { caller_full_node_id: '77' } }];

const catchUp: Step[] = [
  { on, op: 'snapshot.take', snapshot: 'state' },
  { on, op: 'admin', rpc: 'ResyncSidecar', call, request: { caller_full_node_id: { $node: 'n2' } } },
  { on: 'n2', op: 'sidecar.resync', from: call }, { on: 'n2', op: 'snapshot.install', snapshot: 'state' },
];

export const REPEATED_INSTALL: Step[] = [
  ...start, ...lead, { on: 'n2', op: 'open' }, ...catchUp, { on: 'n2', op: 'snapshot.install', snapshot: 'state', may },
];

/** n2 knows a key as a raft key, and misses its time as a storage key. */
export const RESYNC_OF_A_REUSED_KEY: Step[] = [
  ...start, receive('as-raft', 'raft-back'), ...sync(),
  { on: 'n2', op: 'open' }, { on: 'n2', op: 'replicate', from: on, apply: true },
  receive('as-storage', 'storage-back'), ...lead, ...catchUp,
];
