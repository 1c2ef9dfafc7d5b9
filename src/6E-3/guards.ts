/**
 * What a start-up guard is, and which a design can replace. Each guard is in the file of its clause, and node/start-replica.ts has
 * their order (spec/6E-3/start-up-guards.md).
 *
 * Sources: Not in the design document. Behaviour as in elastickv main.go.
 *
 * @clause 6E-3/start-up-order
 */
import type { checkRestoredCutover, checkNewestSnapshot } from './cutover-divergence.js';
import type { checkEncryptionFlag } from './flag-and-sidecar.js';
import type { StartUp } from './guard-facts.js';
import type { checkWrappedKeys } from './kek-mismatch.js';
import type { checkEpochsLeft, EpochMoment, EpochOfKey, checkRaftEpoch } from './local-epoch.js';
import type { checkMemberIds } from './node-id-collision.js';
import type { checkOneGroup } from './one-group.js';
import type { checkSidecarLag } from './sidecar-behind-log.js';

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
