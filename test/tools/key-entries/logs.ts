/** Every kind of key entry, and the situations in which a replica may meet one. Each pair of them makes a log. */
import {
  type Bootstrap, encodeBootstrap, encodeRotation, OPCODE, PURPOSE, registrationPayload, type Rotation, SUB_TAG,
  type WriterRow,
} from '../../../src/base/fsm-entries.js';
import { type FullNodeId, keyId, localEpoch } from '../../../src/base/ids.js';
import { Kek } from '../../../src/base/kek.js';
import { nodeAead } from '../../../src/ports/aead-node.js';
import { dataKey, kek, n1, NEXT, RAFT, STORAGE, wrapped } from '../../support/replica-logs.js';

export const GROUP_KEK = Buffer.alloc(32, 0x42);
const OTHER_KEK = Buffer.alloc(32, 1);
const UNUSED = 20;
/** Shares its 16-bit id with n1. */
const TWIN = n1 + 0x1_0000n as FullNodeId;

const zeros = (length: number): Uint8Array => new Uint8Array(length);
const underOtherKek = (id: number): Uint8Array => new Kek(nodeAead, 'other', OTHER_KEK).wrap(dataKey(id), zeros);
const row = (id: number, epoch = 1, fullNodeId = n1): WriterRow =>
  ({ dekId: keyId(id), fullNodeId, localEpoch: localEpoch(epoch) });

const bootstrap = (changed: Partial<Bootstrap> = {}): Uint8Array => Uint8Array.of(OPCODE.bootstrap, ...encodeBootstrap({
  storageDekId: STORAGE, wrappedStorage: wrapped(STORAGE), raftDekId: RAFT, wrappedRaft: wrapped(RAFT),
  rows: [row(STORAGE), row(RAFT)], ...changed,
}));
const rotation = (id: number, purpose: number, changed: Partial<Rotation> = {}): Uint8Array =>
  Uint8Array.of(OPCODE.rotation, ...encodeRotation({
    subTag: SUB_TAG.rotateDek, dekId: keyId(id), purpose, wrapped: wrapped(id), proposer: row(id), ...changed,
  }));
const storageCutover = (id: number, changed: Partial<Rotation> = {}): Uint8Array =>
  rotation(id, PURPOSE.storage, { subTag: SUB_TAG.enableStorageEnvelope, wrapped: zeros(0), ...changed });
const raftCutover = (id: number, changed: Partial<Rotation> = {}): Uint8Array =>
  rotation(id, PURPOSE.raft, { subTag: SUB_TAG.enableRaftEnvelope, wrapped: zeros(0), ...changed });

const cutovers = (name: string, cutover: typeof raftCutover, id: number, otherPurpose: number) => ({
  [name]: cutover(id),
  [`${name}, stale key`]: cutover(UNUSED),
  [`${name}, key 0`]: cutover(0),
  [`${name}, other purpose`]: cutover(id, { purpose: otherPurpose }),
  [`${name}, with a wrapped key`]: cutover(id, { wrapped: wrapped(id) }),
  [`${name}, row of another key`]: cutover(id, { proposer: row(UNUSED) }),
  [`${name}, lower epoch`]: cutover(id, { proposer: row(id, 0) }),
  [`${name}, 16-bit id taken`]: cutover(id, { proposer: row(id, 1, TWIN) }),
});

export const ENTRIES: Readonly<Record<string, Uint8Array>> = {
  'bootstrap': bootstrap(),
  'bootstrap, no writers': bootstrap({ rows: [] }),
  'bootstrap, other keys': bootstrap({ wrappedStorage: wrapped(30), wrappedRaft: wrapped(31) }),
  'bootstrap, other ids': bootstrap({ storageDekId: keyId(30), raftDekId: keyId(31), rows: [row(30), row(31)] }),
  'bootstrap, equal ids': bootstrap({ raftDekId: STORAGE, rows: [row(STORAGE)] }),
  'bootstrap, key 0': bootstrap({ storageDekId: keyId(0), rows: [row(RAFT)] }),
  'bootstrap, row of another key': bootstrap({ rows: [row(UNUSED)] }),
  'bootstrap, 16-bit id taken': bootstrap({ rows: [row(RAFT), row(RAFT, 1, TWIN)] }),
  'bootstrap, short key': bootstrap({ wrappedRaft: zeros(59) }),
  'bootstrap, one key under another KEK': bootstrap({ wrappedRaft: underOtherKek(RAFT) }),
  'bootstrap, another KEK': bootstrap({ wrappedStorage: underOtherKek(STORAGE), wrappedRaft: underOtherKek(RAFT) }),
  'bootstrap, truncated': bootstrap().subarray(0, 20),
  'rotation of the storage key': rotation(UNUSED, PURPOSE.storage),
  'rotation of the raft key': rotation(UNUSED, PURPOSE.raft),
  'rotation to the first key': rotation(STORAGE, PURPOSE.storage),
  'rotation, rewrapped key': rotation(STORAGE, PURPOSE.storage, { wrapped: kek.wrap(dataKey(STORAGE), zeros) }),
  'rotation, other purpose': rotation(STORAGE, PURPOSE.raft),
  'rotation, id of the first key': rotation(STORAGE, PURPOSE.storage, { wrapped: wrapped(30) }),
  'rotation, id of a later key': rotation(NEXT, PURPOSE.storage, { wrapped: wrapped(30) }),
  'rotation, key 0': rotation(0, PURPOSE.storage),
  'rotation, short key': rotation(UNUSED, PURPOSE.storage, { wrapped: zeros(59) }),
  'rotation, another KEK': rotation(UNUSED, PURPOSE.storage, { wrapped: underOtherKek(UNUSED) }),
  'rotation, row of another key': rotation(UNUSED, PURPOSE.storage, { proposer: row(RAFT) }),
  'rotation, lower epoch': rotation(STORAGE, PURPOSE.storage, { proposer: row(STORAGE, 0) }),
  'rotation, unknown purpose': rotation(UNUSED, 9),
  'rotation, unknown sub-tag': rotation(UNUSED, PURPOSE.storage, { subTag: 9 }),
  'rotation, unknown version': rotation(UNUSED, PURPOSE.storage).fill(9, 1, 2),
  ...cutovers('storage cutover', storageCutover, STORAGE, PURPOSE.raft),
  ...cutovers('raft cutover', raftCutover, RAFT, PURPOSE.storage),
  'registration': registrationPayload(row(RAFT, 2)),
  'registration, same epoch': registrationPayload(row(RAFT)),
  'registration, lower epoch': registrationPayload(row(RAFT, 0)),
  'registration, last epoch': registrationPayload(row(RAFT, 0xffff)),
  'registration, unknown key': registrationPayload(row(UNUSED)),
  'registration, 16-bit id taken': registrationPayload(row(RAFT, 1, TWIN)),
  'registration, truncated': registrationPayload(row(RAFT)).subarray(0, 5),
  'reserved opcode': Uint8Array.of(0x06, 0x01),
};

export interface Situation {
  /** The entries before the one under test. */
  readonly before: readonly Uint8Array[];
  /** True if the entry under test is in a raft envelope. */
  readonly isWrapped?: boolean;
  /** Default: that of the group. */
  readonly kek?: Uint8Array | null;
  /** The replica begins with the sidecar that these entries of another log have left. */
  readonly adopts?: readonly Uint8Array[];
}

const rotated = rotation(NEXT, PURPOSE.storage);

export const SITUATIONS: Readonly<Record<string, Situation>> = {
  'empty log': { before: [] },
  'no KEK': { before: [], kek: null },
  'bootstrapped': { before: [bootstrap()] },
  'rotated': { before: [bootstrap(), rotated] },
  'retired key without a writer': { before: [bootstrap({ rows: [] }), rotated] },
  'cut over': { before: [bootstrap(), storageCutover(STORAGE), raftCutover(RAFT)], isWrapped: true },
  'envelope before the cutover': { before: [bootstrap()], isWrapped: true },
  'adopted sidecar': { before: [], adopts: [bootstrap()] },
  'foreign key': { before: [bootstrap()], adopts: [bootstrap(), rotated, rotation(STORAGE, PURPOSE.storage)] },
};
