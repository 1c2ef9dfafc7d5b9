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

export const CUTOVER_BEHIND_A_ROTATION: Step[] = [
  ...start, ...lead, ...append('rotation', rotation),
  { on, op: 'admin', rpc: 'EnableRaftEnvelope', call, request: { proposer_node_id: { $node: on } } },
];

export const WRITE_AFTER_OWN_ROTATION: Step[] = [
  ...start, ...lead, { on, op: 'cutover.begin', call },
  { on, op: 'cutover.step', call, until: 'proposed', entry: 'cut' },
  ...sync(), { on, op: 'cutover.step', call, until: 'idle' },
  ...propose('rotation', rotation), ...propose('client-write', { text: 'next' }),
];

/** n2 knows a key as a raft key, and misses its time as a storage key. */
export const RESYNC_OF_A_REUSED_KEY: Step[] = [
  ...start, receive('as-raft', 'raft-back'), ...sync(),
  { on: 'n2', op: 'open' }, { on: 'n2', op: 'replicate', from: on, apply: true },
  receive('as-storage', 'storage-back'), ...lead, { on, op: 'snapshot.take', snapshot: 'state' },
  { on, op: 'admin', rpc: 'ResyncSidecar', call, request: { caller_full_node_id: { $node: 'n2' } } },
  { on: 'n2', op: 'sidecar.resync', from: call }, { on: 'n2', op: 'snapshot.install', snapshot: 'state' },
];
