/** The histories in which a bit is flipped. Key ids of one purpose are one bit apart, so a flip can swap them. */
import { encodeBootstrap, encodeRotation, OPCODE, PURPOSE, SUB_TAG } from '../../../src/base/fsm-entries.js';
import { deriveNodeId, keyId, localEpoch } from '../../../src/base/ids.js';
import type { Purpose } from '../../../src/base/sidecar.js';
import { wrapped } from '../../support/replica-logs.js';
import type { Group, Member } from './group.js';

export type Step = (group: Group) => Promise<unknown>;

const rowOf = ({ name }: Member, id: number, epoch = 0) =>
  ({ dekId: keyId(id), fullNodeId: deriveNodeId(name), localEpoch: localEpoch(epoch) });

export const write: Step = (group) => group.write();
export const raftCutover: Step = (group) => group.cutOver();

const bootstrap: Step = (group) => {
  const rows = [group.victim, group.healthy].flatMap((member) => [rowOf(member, 1), rowOf(member, 2)]);
  const keys = { storageDekId: keyId(1), wrappedStorage: wrapped(1), raftDekId: keyId(2), wrappedRaft: wrapped(2) };
  return group.propose('bootstrap', Uint8Array.of(OPCODE.bootstrap, ...encodeBootstrap({ ...keys, rows })));
};

const rotation = (purpose: Purpose, id: number): Step => (group) => {
  const proposer = rowOf(group.leading, id, group.leading.replica.sealing.epochs[purpose]);
  const key = { dekId: keyId(id), purpose: PURPOSE[purpose], wrapped: wrapped(id) };
  const body = encodeRotation({ subTag: SUB_TAG.rotateDek, ...key, proposer });
  return group.propose('rotation', Uint8Array.of(OPCODE.rotation, ...body));
};

/** The leader names the storage key that its own sidecar calls active, as the admin service does. */
const storageCutover: Step = (group) => {
  const { keys, epochs } = group.leading.replica.state();
  const id = keys.find(({ active, purpose }) => active && purpose === 'storage')?.id ?? 0;
  const key = { dekId: keyId(id), purpose: PURPOSE.storage, wrapped: new Uint8Array() };
  const proposer = rowOf(group.leading, id, epochs.storage);
  const body = encodeRotation({ subTag: SUB_TAG.enableStorageEnvelope, ...key, proposer });
  return group.propose('storage-cutover', Uint8Array.of(OPCODE.rotation, ...body));
};

const compaction: Step = (group) => group.victim.replica.compact();

export interface Situation {
  /** The victim has applied these steps when it is stopped and damaged. */
  readonly applied: readonly Step[];
  /** It has these in its log. */
  readonly unapplied: readonly Step[];
  /** These follow its restart, with a write before and after each. */
  readonly later: readonly Step[];
}

const ROTATIONS = [rotation('storage', 3), rotation('raft', 6)];
const LATER_ROTATIONS = [rotation('storage', 7), rotation('raft', 4)];
const KEYS = [write, bootstrap, ...ROTATIONS];
const CUTOVERS = [storageCutover, write, raftCutover, write];

export const BETWEEN_CUTOVERS: Situation =
  { applied: [...KEYS, storageCutover, write], unapplied: [], later: [raftCutover] };

export const SITUATIONS: Readonly<Record<string, Situation>> = {
  'before the cutovers': { applied: KEYS, unapplied: [], later: [storageCutover, raftCutover] },
  'after the storage cutover': BETWEEN_CUTOVERS,
  'after the Raft cutover': { applied: [...KEYS, raftCutover, write], unapplied: [], later: [storageCutover] },
  'after both cutovers': { applied: [...KEYS, ...CUTOVERS], unapplied: [], later: LATER_ROTATIONS },
  'compacted before the cutovers':
    { applied: [...KEYS, compaction], unapplied: [], later: [storageCutover, raftCutover] },
  'compacted after both cutovers':
    { applied: [...KEYS, ...CUTOVERS, compaction], unapplied: [], later: LATER_ROTATIONS },
  // A flip can give the retired key 1 the id that the later rotation takes.
  'with values under a retired key':
    { applied: [write, bootstrap, ...CUTOVERS, ...ROTATIONS, write], unapplied: [], later: [rotation('storage', 5)] },
  'with unapplied cutovers': { applied: KEYS, unapplied: CUTOVERS, later: [] },
  'with unapplied rotations': { applied: [write, bootstrap, ...CUTOVERS], unapplied: [...ROTATIONS, write], later: [] },
};
