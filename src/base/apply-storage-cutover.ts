/**
 * Applying the storage cutover, the rotation entry with sub-tag 04: from its index on, values are stored sealed.
 *
 * Implements base/apply-storage-cutover (spec/base/apply-entries.md).
 */
import {
  APPLIED, appliedBefore, checkProposerKey, checkPurpose, checkWrapsNothing, neededParts, readNeeded, recordSidecar, storageView, type Applied,
  type ApplierParts, type ReplayRule,
} from './applier.js';
import { registerWriter } from './apply-registration.js';
import { PURPOSE, type Rotation } from './fsm-entries.js';
import type { RaftIndex } from './ids.js';

const CLAUSE = 'base/apply-storage-cutover';

/**
 * Applies a storage cutover.
 *
 * @main base/apply-storage-cutover
 * @clause repair/replay
 * @throws Refusal of any step: then the replica halts, and the effects of the earlier steps stay
 */
export function applyStorageCutover(design: ReplayRule, parts: ApplierParts, entry: Rotation, index: RaftIndex): Applied {
  // 1. A part is missing.
  const { sidecar } = neededParts(parts, CLAUSE);
  // 2. Another purpose.
  checkPurpose(entry, PURPOSE.storage, CLAUSE);
  // 3. A wrapped key.
  checkWrapsNothing(entry, CLAUSE);
  // 4. The proposer registers for another key.
  checkProposerKey(entry, CLAUSE);
  // 5. The sidecar, which must be there.
  const before = readNeeded(sidecar, CLAUSE);
  const replayed = appliedBefore(design, index, before.raftAppliedIndex);
  const rowsDone = appliedBefore(design, index, parts.rows.mark);
  const own = before.storageEnvelopeActive && index !== 0n && before.storageEnvelopeCutover === index;
  // 6. If the entry does not name the active storage key, or the storage envelope is active already, only the applied index moves. But if this is
  // the entry that made it active, and the store has lost its batch, the entry writes its registry row again. All later rows are missing too then,
  // so it overwrites none.
  if (replayed || before.storageEnvelopeActive || entry.dekId !== before.active.storage) {
    if (own && index > parts.rows.mark) registerWriter(parts.rows, entry.proposer);
    if (replayed) parts.keepView(storageView(before));
    else recordSidecar(parts, sidecar, before, index);
    return APPLIED;
  }
  // 7. The row of the proposer, before the sidecar.
  if (!rowsDone) registerWriter(parts.rows, entry.proposer);
  // 8. The cutover.
  recordSidecar(parts, sidecar, { ...before, storageEnvelopeActive: true, storageEnvelopeCutover: index }, index);
  return APPLIED;
}
