/**
 * What a start-up guard is, and what it sees. Each guard is in the file of its clause, and node/start-replica.ts has
 * their order (spec/6E-3/start-up-guards.md).
 */
import type { RegistryRows } from '../base/applier.js';
import type { FullNodeId, LocalEpoch, RaftIndex } from '../base/ids.js';
import type { Kek } from '../base/kek.js';
import type { Purpose, SidecarState } from '../base/sidecar.js';
import type { checkRestoredCutover, checkNewestSnapshot } from './cutover-divergence.js';
import type { checkEncryptionFlag } from './flag-and-sidecar.js';
import type { checkWrappedKeys } from './kek-mismatch.js';
import type { checkEpochsLeft, EpochMoment, EpochOfKey, checkRaftEpoch } from './local-epoch.js';
import type { checkMemberIds } from './node-id-collision.js';
import type { checkOneGroup } from './one-group.js';
import type { checkSidecarLag, Gap } from './sidecar-behind-log.js';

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
