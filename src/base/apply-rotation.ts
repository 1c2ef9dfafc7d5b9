/**
 * Applying a rotation with sub-tag 01: a new active key of one purpose.
 *
 * Implements base/apply-rotation (spec/base/apply-entries.md).
 */
import {
  APPLIED, appliedBefore, checkProposerKey, createdText, neededParts, readNeeded, recordSidecar, storageView, type Applied, type ApplierParts,
  type ReplayRule,
} from './applier.js';
import { registerWriter } from './apply-registration.js';
import { PURPOSE, type Rotation } from './fsm-entries.js';
import type { LocalEpoch, RaftIndex } from './ids.js';
import type { Purpose, SidecarState } from './sidecar.js';

const CLAUSE = 'base/apply-rotation';

/**
 * Applies a rotation.
 *
 * @main base/apply-rotation
 * @clause repair/replay repair/replay-total repair/key-present
 * @throws Refusal of any step: then the replica halts, and the effects of the earlier steps stay
 */
export function applyRotation(design: ReplayRule, parts: ApplierParts, entry: Rotation, index: RaftIndex): Applied {
  // 1. A part is missing.
  const { kek, keys, sidecar } = neededParts(parts, CLAUSE);
  // 2. The proposer registers for another key.
  checkProposerKey(entry, CLAUSE);
  // 3. The key is loaded. It stays loaded if a later step refuses.
  keys.set(entry.dekId, kek.unwrap(entry.wrapped));
  // 4. The sidecar, which must be there.
  const before = readNeeded(sidecar, CLAUSE);
  // 5. The key becomes the active one of its purpose. If the entry was applied before, the sidecar does not change.
  const purpose = entry.purpose === PURPOSE.raft ? 'raft' : 'storage';
  const replayed = appliedBefore(design, index, before.raftAppliedIndex);
  const after = replayed ? before : rotated(before, entry, purpose, createdText(parts.clock), parts.epochs[purpose]);
  if (replayed) parts.keepView(storageView(after));
  else recordSidecar(parts, sidecar, after, index);
  // 6. The row of the proposer.
  if (!appliedBefore(design, index, parts.rows.mark)) registerWriter(parts.rows, entry.proposer);
  // 7. After the cutover, the wrapper of proposals takes the new raft key.
  if (purpose === 'raft' && after.raftEnvelopeCutover !== 0n) parts.installer?.(after.raftEnvelopeCutover, after.active.raft);
  return APPLIED;
}

/** The sidecar after a rotation: the entries of older keys stay. */
const rotated = (before: SidecarState, { dekId, wrapped }: Rotation, purpose: Purpose, created: string, localEpoch: LocalEpoch): SidecarState => ({
  ...before,
  active: { ...before.active, [purpose]: dekId },
  keys: new Map([...before.keys ?? [], [`${dekId}`, { purpose, wrapped: Uint8Array.from(wrapped), created, localEpoch }]]),
});
