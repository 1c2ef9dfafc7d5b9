/**
 * Replicated view: the parts of a replica as the earlier entries of its log have left them.
 *
 * Implements the verdict on a key entry in repair/replay (spec/repair/replay.md) and repair/replicated-verdict
 * (spec/repair/refuse-before-append.md). A sidecar can be ahead of the state, or come from another log. If it decided
 * whether an entry is rejected, a replay could accept an entry that was rejected before, and replicas could disagree.
 *
 * Sources: Not in the design document.
 */
import type { JudgedKey } from '../6E-1/apply-cutover-entry.js';
import { appliedBefore, type ApplierParts, type ReplayRule } from '../base/applier.js';
import type { KeyId, RaftIndex } from '../base/ids.js';
import { KeyStore } from '../base/key-store.js';
import type { ReplicatedKeys } from '../base/replicated-keys.js';
import type { SidecarState } from '../base/sidecar.js';
import type { Complete } from '../base/optional-rules.js';
import { keysOfLog } from './foreign-keys.js';

/** What the view needs of the design. */
export interface ViewRules extends ReplayRule {
  readonly ignoresForeignKeys?: () => boolean;
}

/**
 * The parts on which the entry at `index` is tried, to decide whether it is rejected. The trial changes only a copy.
 *
 * @main repair/replicated-verdict
 * @clause repair/replay
 */
export function replicatedView(design: Complete<ViewRules>, parts: ApplierParts, index: RaftIndex): ApplierParts {
  const { sidecar, keys } = parts;
  const replicated = parts.replicatedKeys?.();
  // The replicated keys of a store that has taken this entry already are not those from before it.
  if (replicated === undefined || sidecar === null || appliedBefore(design, index, parts.rows.mark)) return parts;
  const write = (state: SidecarState): void => sidecar.write(state);
  // Before its first bootstrap a log has no keys, whatever this node holds.
  if (replicated.active.raft === 0) {
    return { ...parts, keys: keys && new KeyStore(keys.aead), sidecar: { read: () => null, write } };
  }
  const read = (): SidecarState | null => {
    const state = sidecar.read();
    return state && sidecarBefore(index, state, replicated);
  };
  const known = design.ignoresForeignKeys() ? keysOfLog(parts, replicated) : keys;
  return { ...parts, keys: known, sidecar: { read, write } };
}

/** The sidecar without the effects of the entries from `index` on. It keeps their wrapped keys, which are inactive. */
function sidecarBefore(index: RaftIndex, state: SidecarState, replicated: ReplicatedKeys): SidecarState {
  const { active, storageCutover } = replicated;
  const keys = new Map(state.keys ?? []);
  for (const purpose of ['storage', 'raft'] as const) {
    // A later rotation may have given this key the other purpose.
    const key = keys.get(`${active[purpose]}`);
    if (key !== undefined) keys.set(`${active[purpose]}`, { ...key, purpose });
  }
  return {
    ...state,
    raftAppliedIndex: 0n as RaftIndex,
    active,
    keys,
    storageEnvelopeActive: storageCutover !== 0n,
    storageEnvelopeCutover: storageCutover,
    raftEnvelopeCutover: state.raftEnvelopeCutover < index ? state.raftEnvelopeCutover : 0n as RaftIndex,
  };
}

/**
 * The active raft key that follows from the entries of the log. If the state machine does not keep it,
 * the active raft key of the sidecar.
 *
 * @clause repair/replicated-verdict
 */
export const judgedKey = (inSidecar: KeyId, replicated: KeyId | null): JudgedKey =>
  ({ key: replicated ?? inSidecar, replicated: replicated !== null });
