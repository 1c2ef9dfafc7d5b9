/**
 * Start-up order: the guards of a start, one after the other. The first guard that refuses gives the reason.
 *
 * Implements 6E-3/start-up-order (spec/6E-3/start-up-guards.md). A number is that of the step in its table. Each guard is in the file of its clause.
 * This file calls them in order, with what they need. Step 10 is no guard: it raises the epochs. Some guards come before it, and some after it.
 */
import type { RegistryRows } from '../base/applier.js';
import type { FullNodeId, KeyId, LocalEpoch, RaftIndex } from '../base/ids.js';
import type { Kek } from '../base/kek.js';
import type { Purpose, SidecarState } from '../base/sidecar.js';
import type { checkRestoredCutover, checkNewestSnapshot } from './cutover-divergence.js';
import type { checkEncryptionFlag } from './flag-and-sidecar.js';
import type { checkWrappedKeys } from './kek-mismatch.js';
import { checkWriterRegistration, type checkEpochsLeft, type EpochMoment, type EpochOfKey, type checkRaftEpoch } from './local-epoch.js';
import type { checkMemberIds } from './node-id-collision.js';
import type { checkOneGroup } from './one-group.js';
import type { checkSidecarLag, Gap } from './sidecar-behind-log.js';
import { checkCutoverKey } from '../6E-2/start-up.js';

/** The raft group of this start, once its log and its state are open. */
export interface OpenedGroup {
  /** @throws Refusal `engine-absent` */
  applied(): RaftIndex;
  /** Looks for a change of keys in the log; null if the log cannot be read. */
  readonly scan: ((gap: Gap) => Promise<RaftIndex | null>) | null;
  /** The cutover index that the state machine restored; 0 if there is none, null if it does not know. */
  restored(): RaftIndex | null;
}

/** What the guards of a start check. Functions read a file only when the first guard calls them. */
export interface StartUp {
  /** Is encryption switched on? */
  readonly encryption: boolean;
  readonly kekConfigured: boolean;
  /** Null if no KEK is configured or loaded. @throws Refusal of the KEK file */
  kek(): Kek | null;
  sidecarThere(): boolean;
  /** Null if there is none. @throws Refusal if it cannot be read */
  sidecar(): SidecarState | null;
  /** The first bytes of the newest snapshot; null if there is none. */
  newestSnapshot(): Uint8Array | null;
  /** @throws Refusal `unsupported-filesystem`, `write-failed` */
  probeFilesystem(): void;
  readonly members: readonly FullNodeId[];
  /** How many raft groups share the sidecar. */
  readonly groups: number;
  readonly nodeId: FullNodeId;
  readonly rows: Pick<RegistryRows, 'get'>;
  /** The epochs of this run. From step 10 on they are raised. */
  readonly epochs: Readonly<Record<Purpose, LocalEpoch>>;
  /** Null if this process does not run the group. */
  readonly group: OpenedGroup | null;
}

/** The guards that a design can leave out. */
export interface Guards {
  readonly checkNewestSnapshot: typeof checkNewestSnapshot;
  readonly checkEncryptionFlag: typeof checkEncryptionFlag;
  readonly checkWrappedKeys: typeof checkWrappedKeys;
  readonly checkEpochsLeft: typeof checkEpochsLeft;
  readonly checkMemberIds: typeof checkMemberIds;
  readonly checkStorageEpoch: (moment: EpochMoment, of: EpochOfKey, storageActive: boolean) => void;
  readonly checkOneGroup: typeof checkOneGroup;
  readonly checkSidecarLag: typeof checkSidecarLag;
  readonly checkRestoredCutover: typeof checkRestoredCutover;
  readonly checkRaftEpoch: typeof checkRaftEpoch;
}

/** One guard of a start. */
export interface Guard {
  /** Its number in the table. */
  readonly step: number;
  /** It runs also where encryption is switched off. */
  readonly always?: true;
  readonly check: (guards: Guards, start: StartUp) => void | Promise<void>;
}

/** With the sidecar, where there is one. */
function ofSidecar(start: StartUp, check: (sidecar: SidecarState) => void): void {
  const sidecar = start.sidecar();
  if (sidecar !== null) check(sidecar);
}

/** With the active storage key, where there is one, and the epoch that it has in the sidecar. */
const ofStorageKey = (start: StartUp, check: (key: { readonly id: KeyId; readonly epoch: LocalEpoch; readonly sealing: boolean }) => void): void =>
  ofSidecar(start, ({ active: { storage: id }, keys, storageEnvelopeActive: sealing }) => {
    if (id !== 0) check({ id, epoch: keys?.get(`${id}`)?.localEpoch ?? 0 as LocalEpoch, sealing });
  });

const epochOf = ({ nodeId: fullNodeId, rows }: StartUp, dekId: KeyId, epoch: LocalEpoch): EpochOfKey => ({ dekId, fullNodeId, epoch, rows });

/**
 * The numbered guards of a start, in their order. `startReplica` runs the checks of the repairs between them.
 *
 * @clause 6E-3/start-up-order
 */
export const startUpGuards: readonly Guard[] = [
  // The newest snapshot names the cutover that the sidecar records.
  { step: 1, check: (guards, start) => guards.checkNewestSnapshot(start.newestSnapshot(), () => start.sidecar()?.raftEnvelopeCutover ?? 0n as RaftIndex) },
  // The KEK can be read.
  { step: 2, always: true, check: (_, start) => void start.kek() },
  // No sidecar without the flag, and no flag without a KEK.
  { step: 3, always: true, check: (guards, start) => {
    const { encryption, kekConfigured } = start;
    guards.checkEncryptionFlag({ encryption, kekConfigured, sidecarThere: start.sidecarThere() });
  } },
  // The wrapped keys open under the KEK.
  { step: 4, check: (guards, start) => ofSidecar(start, (sidecar) => {
    const kek = start.kek();
    if (kek !== null) guards.checkWrappedKeys(kek, sidecar);
  }) },
  // The active keys have an epoch left.
  { step: 5, check: (guards, start) => ofSidecar(start, (sidecar) => guards.checkEpochsLeft(sidecar)) },
  // The file system can sync files and directories.
  { step: 6, check: (_, start) => start.probeFilesystem() },
  // No two members share a node_id16.
  { step: 7, check: (guards, start) => ofStorageKey(start, () => guards.checkMemberIds(start.members)) },
  // The epoch of the storage key is not below its registry row.
  { step: 8, check: (guards, start) => ofStorageKey(start, ({ id, epoch, sealing }) => guards.checkStorageEpoch('before-raise', epochOf(start, id, epoch), sealing)) },
  // A recorded cutover has a raft key, and one group.
  { step: 9, check: (guards, start) => ofSidecar(start, (sidecar) => {
    checkCutoverKey(sidecar);
    guards.checkOneGroup(sidecar.raftEnvelopeCutover, start.groups);
  }) },

  // 10. The start loads the keys, and raises the epochs of this run.

  // The raised epoch of the storage key is above its registry row.
  { step: 11, check: (guards, start) => ofStorageKey(start, ({ id, sealing }) => guards.checkStorageEpoch('after-raise', epochOf(start, id, start.epochs.storage), sealing)) },
  // The sidecar has missed no change of keys.
  { step: 12, check: async (guards, { group, ...start }) => {
    if (group === null) return;
    const applied = group.applied();
    const seen = start.sidecar()?.raftAppliedIndex ?? 0n;
    // An applied index of 0 means that it is unknown.
    if (seen !== 0n) await guards.checkSidecarLag({ seen: seen as RaftIndex, applied, scan: group.scan });
  } },
  // The state machine has restored the same cutover index that the sidecar records.
  { step: 13, check: (guards, start) => ofSidecar(start, ({ raftEnvelopeCutover }) => {
    if (start.group !== null) guards.checkRestoredCutover(start.group.restored(), raftEnvelopeCutover);
  }) },
  // The raised epoch of the raft key is above its registry row.
  { step: 14, check: (guards, start) => ofSidecar(start, ({ active, raftEnvelopeCutover }) => {
    if (raftEnvelopeCutover !== 0n && active.raft !== 0) guards.checkRaftEpoch(epochOf(start, active.raft, start.epochs.raft));
  }) },
  // The registry row of the storage key is not above the epoch of this run. Otherwise this run could never register, and never encrypt a value.
  { step: 15, check: (_, start) => ofStorageKey(start, ({ id, sealing }) => {
    if (sealing) checkWriterRegistration(epochOf(start, id, start.epochs.storage));
  }) },
];

/**
 * Runs the guards from one step to another, both included.
 *
 * @clause 6E-3/start-up-order
 * @throws Refusal of the first that refuses
 */
export async function runGuards(guards: Guards, start: StartUp, from: number, to: number): Promise<void> {
  for (const { step, always, check } of startUpGuards) {
    if (step < from || step > to || (!start.encryption && always !== true)) continue;
    await check(guards, start);
  }
}
