/**
 * The dropped rules of a start: for every row of spec/rules-guards.ts, what the reference does when the design leaves that rule out. Nothing here
 * implements a clause.
 */
import { guardRules } from '../../../../spec/rules-guards.js';
import { asProposed, type Dropped } from './dropped-as-proposed.js';

const passes = (): void => {};

export const droppedGuardRules: Readonly<Record<keyof typeof guardRules, Dropped>> = {
  ...asProposed(guardRules),
  'start-compares-snapshot': () => ({ checkNewestSnapshot: passes, checkRestoredCutover: passes }),
  'flag-fits-sidecar': () => ({ checkEncryptionFlag: passes }),
  'keys-open-at-start': () => ({ checkWrappedKeys: passes }),
  'epochs-left-at-start': () => ({ checkEpochsLeft: passes }),
  'members-apart': () => ({ checkMemberIds: passes }),
  'storage-epoch-above-row': () => ({ checkStorageEpoch: passes }),
  'one-group-behind-cutover': () => ({ checkOneGroup: passes }),
  'sidecar-not-behind-log': () => ({ checkSidecarLag: () => Promise.resolve() }),
  'raft-epoch-above-row': () => ({ checkRaftEpoch: passes }),
};
