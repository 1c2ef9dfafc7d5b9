/**
 * Applying a bootstrap: the first storage key and raft key, and the writers that exist already.
 *
 * Implements base/apply-bootstrap (spec/base/apply-entries.md).
 */
import {
  APPLIED, appliedBefore, createdText, neededParts, recordSidecar, storageView, type Applied, type ApplierParts, type ReplayRule,
} from './applier.js';
import { registerWriter } from './apply-registration.js';
import { equal } from './bytes.js';
import { refuse } from './errors.js';
import type { Bootstrap } from './fsm-entries.js';
import type { KeyId, LocalEpoch, RaftIndex } from './ids.js';
import { SIDECAR_VERSIONS, type Purpose, type SidecarEntry, type SidecarState } from './sidecar.js';

/** What applying a bootstrap needs of the design. */
export interface BootstrapParts extends ReplayRule {
  readonly bootstrapEpoch: (before: LocalEpoch | null) => LocalEpoch;
}

/**
 * The content that a missing sidecar counts as.
 *
 * @clause base/apply-bootstrap
 */
export const NO_SIDECAR: SidecarState = {
  version: SIDECAR_VERSIONS.last,
  raftAppliedIndex: 0n as RaftIndex,
  storageEnvelopeActive: false,
  storageEnvelopeCutover: 0n as RaftIndex,
  raftEnvelopeCutover: 0n as RaftIndex,
  active: { storage: 0 as KeyId, raft: 0 as KeyId },
  keys: new Map(),
};

const CLAUSE = 'base/apply-bootstrap';

/**
 * Applies a bootstrap.
 *
 * @main base/apply-bootstrap
 * @clause repair/replay repair/fresh-epoch-at-start
 * @throws Refusal of any step: then the replica halts, and the effects of the earlier steps stay
 */
export function applyBootstrap(design: BootstrapParts, parts: ApplierParts, entry: Bootstrap, index: RaftIndex): Applied {
  // 1. A part is missing.
  const { kek, keys, sidecar } = neededParts(parts, CLAUSE);
  // 2. One id for both keys.
  if (entry.storageDekId === entry.raftDekId) {
    refuse('apply-refused', { clause: CLAUSE, field: 'raft dek_id', expected: 'another than that of the storage key', got: `${entry.raftDekId}` });
  }
  // 3. A row for a key that is neither.
  const stranger = entry.rows.find(({ dekId }) => dekId !== entry.storageDekId && dekId !== entry.raftDekId);
  if (stranger !== undefined) {
    refuse('apply-refused', { clause: CLAUSE, field: 'dek_id of a row', expected: `${entry.storageDekId} or ${entry.raftDekId}`, got: `${stranger.dekId}` });
  }
  // 4. The sidecar, or an empty one.
  const before = sidecar.read() ?? NO_SIDECAR;
  const replayed = appliedBefore(design, index, before.raftAppliedIndex);
  // 5. Refuse a second bootstrap. If this entry was applied before, later entries may have changed its keys, so it is not checked again.
  if (!replayed) checkSecondBootstrap(before, entry);
  // 6. Unwrap both keys before one of them is loaded.
  const [storageKey, raftKey] = [kek.unwrap(entry.wrappedStorage), kek.unwrap(entry.wrappedRaft)];
  keys.set(entry.storageDekId, storageKey);
  keys.set(entry.raftDekId, raftKey);
  // 7. Write the sidecar. If the entry was applied before, the sidecar does not change.
  if (replayed) parts.keepView(storageView(before));
  else recordSidecar(parts, sidecar, bootstrapped(design, before, entry, createdText(parts.clock)), index);
  // 8. The rows, in order.
  if (!appliedBefore(design, index, parts.rows.mark)) for (const row of entry.rows) registerWriter(parts.rows, row);
  return APPLIED;
}

/**
 * If keys are active already, only the bootstrap that made them active may be applied again. It has the same ids and the same wrapped bytes.
 *
 * @clause base/apply-bootstrap
 * @throws Refusal `apply-refused`
 */
export function checkSecondBootstrap({ active, keys }: Pick<SidecarState, 'active' | 'keys'>, entry: Bootstrap): void {
  if (active.storage === 0 && active.raft === 0) return;
  const differs = (field: string, expected: string, got: string): never => refuse('apply-refused', { clause: CLAUSE, field, expected, got });
  const asked = [['storage', entry.storageDekId, entry.wrappedStorage], ['raft', entry.raftDekId, entry.wrappedRaft]] as const;
  for (const [purpose, id] of asked) if (active[purpose] !== id) differs(`${purpose} dek_id`, `${active[purpose]}, which is active`, `${id}`);
  for (const [purpose, id, wrapped] of asked) {
    const held = keys?.get(`${id}`)?.wrapped;
    if (held === undefined || held === null || !equal(held, wrapped)) differs(`wrapped ${purpose} key`, 'the one in the sidecar', 'another');
  }
}

/** The sidecar after the bootstrap: other entries and members stay as they are. */
function bootstrapped(design: Pick<BootstrapParts, 'bootstrapEpoch'>, before: SidecarState, entry: Bootstrap, created: string): SidecarState {
  const keyEntry = (purpose: Purpose, id: KeyId, wrapped: Uint8Array): [string, SidecarEntry] =>
    [`${id}`, { purpose, wrapped: Uint8Array.from(wrapped), created, localEpoch: design.bootstrapEpoch(before.keys?.get(`${id}`)?.localEpoch ?? null) }];
  return {
    ...before,
    active: { storage: entry.storageDekId, raft: entry.raftDekId },
    keys: new Map([
      ...before.keys ?? [],
      keyEntry('storage', entry.storageDekId, entry.wrappedStorage),
      keyEntry('raft', entry.raftDekId, entry.wrappedRaft),
    ]),
  };
}
