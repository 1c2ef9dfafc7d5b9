/** All mutants: first those that vectors judge, in the order of their formats, then those that scenarios do. */
import { adminCallMutants } from './admin-calls.js';
import { adminMemberMutants } from './admin-members.js';
import { adminRequestMutants } from './admin-requests.js';
import { aeadEnvelopeMutants } from './aead-envelope.js';
import { appendRuleMutants } from './append-rule.js';
import { applyHookMutants } from './apply-hook.js';
import { auditMutants } from './audit.js';
import { barrierMutants } from './barrier.js';
import { boundaryMutants } from './boundaries.js';
import { callerMutants } from './callers.js';
import { catchUpMutants } from './catch-up.js';
import { logDecidesMutants } from './log-decides.js';
import { compactionMutants } from './compaction.js';
import { cutoverEntryMutants } from './cutover-entry.js';
import { durableWriteMutants } from './durable-write.js';
import { entryMutants } from './entries.js';
import { failedWriteMutants } from './failed-writes.js';
import { fileMutants } from './files.js';
import { applierMutants } from './appliers.js';
import { firstByteMutants } from './fsm-dispatch.js';
import { freshEpochLeaderMutants } from './fresh-epoch-leader.js';
import { fsmEntriesMutants } from './fsm-entries.js';
import { gateMutants } from './gate.js';
import { groupMutants } from './groups.js';
import { incidentMutants } from './incidents.js';
import { overlookedCaseMutants } from './overlooked-cases.js';
import { intakeMutants } from './intake.js';
import { keyEntryMutants } from './key-entries.js';
import { kekWrapMutants } from './kek-wrap.js';
import { keyMutants } from './keys.js';
import { leaderCaseMutants } from './leader-cases.js';
import { leaderFormMutants } from './leader-form.js';
import { leadershipMutants } from './leadership.js';
import { milestoneMutants } from './milestones.js';
import type { EditedMutant } from './edit.js';
import type { Mutant } from './mutant.js';
import { proposalEnvelopeMutants } from './proposal-envelope.js';
import { earlyCheckMutants } from './early-checks.js';
import { raceMutants } from './races.js';
import { silentDamageMutants } from './silent-damage.js';
import { raftDispatchMutants } from './raft-dispatch.js';
import { raftEnvelopeMutants } from './raft-envelope.js';
import { replayMutants } from './replay.js';
import { replicaCaseMutants } from './replica-cases.js';
import { replicaMutants } from './replica.js';
import { requiredInvariantMutants } from './required-invariants.js';
import { ruleMutants } from './rules.js';
import { sidecarMutants } from './sidecar.js';
import { snapshotHeaderMutants } from './snapshot-header.js';
import { snapshotInstallMutants } from './snapshot-install.js';
import { staleValueMutants } from './stale-values.js';
import { startGuardMutants } from './start-guards.js';
import { startMutants } from './start.js';
import { startUpMutants } from './start-up.js';
import { storageEnvelopeMutants } from './storage-envelope.js';
import { storeMistakeMutants } from './store-mistakes.js';
import { writerRegistryMutants } from './writer-registry.js';

/** @throws Error when an id is used twice: it is what the record of kills and the command line go by */
function distinct<T extends { readonly id: string }>(all: readonly T[]): readonly T[] {
  const seen = new Set<string>();
  for (const { id } of all) {
    if (seen.has(id)) throw new Error(`two mutants are called "${id}"`);
    seen.add(id);
  }
  return all;
}

export const mutants: readonly (Mutant | EditedMutant)[] = distinct([
  ...proposalEnvelopeMutants,
  ...aeadEnvelopeMutants,
  ...raftEnvelopeMutants,
  ...storageEnvelopeMutants,
  ...fsmEntriesMutants,
  ...firstByteMutants,
  ...applierMutants,
  ...sidecarMutants,
  ...kekWrapMutants,
  ...snapshotHeaderMutants,
  ...writerRegistryMutants,
  ...raftDispatchMutants,
  ...startGuardMutants,
  ...fileMutants,
  ...ruleMutants,
  ...applyHookMutants,
  ...cutoverEntryMutants,
  ...entryMutants,
  ...replicaMutants,
  ...failedWriteMutants,
  ...replayMutants,
  ...startUpMutants,
  ...startMutants,
  ...compactionMutants,
  ...durableWriteMutants,
  ...intakeMutants,
  ...callerMutants,
  ...barrierMutants,
  ...gateMutants,
  ...leadershipMutants,
  ...leaderFormMutants,
  ...appendRuleMutants,
  ...snapshotInstallMutants,
  ...freshEpochLeaderMutants,
  ...milestoneMutants,
  ...keyMutants,
  ...adminRequestMutants,
  ...adminMemberMutants,
  ...adminCallMutants,
  ...keyEntryMutants,
  ...incidentMutants,
  ...overlookedCaseMutants,
  ...storeMistakeMutants,
  ...boundaryMutants,
  ...groupMutants,
  ...catchUpMutants,
  ...logDecidesMutants,
  ...leaderCaseMutants,
  ...replicaCaseMutants,
  ...raceMutants,
  ...earlyCheckMutants,
  ...silentDamageMutants,
  ...auditMutants,
  ...staleValueMutants,
  ...requiredInvariantMutants,
]);
