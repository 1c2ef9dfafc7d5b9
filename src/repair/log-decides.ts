/**
 * The log decides: a node whose sidecar contradicts its log stops alone, with the remedy.
 *
 * Implements repair/log-decides (spec/repair/log-decides.md). A number in a comment is that of the step. The same rule
 * for keys is in foreign-keys.ts, and for damaged entries in stray-envelope.ts.
 *
 * Sources: Not in the design document. Repairs §4.
 */
import type { Applied, ApplierParts, SidecarAtPath } from '../base/applier.js';
import { refuse, unlessRefused } from '../base/errors.js';
import { classifyPayload, type EntryHandlers } from '../base/fsm-dispatch.js';
import { decodeRotation, SUB_TAG } from '../base/fsm-entries.js';
import type { KeyId, RaftIndex } from '../base/ids.js';
import type { ReplicatedKeys } from '../base/replicated-keys.js';
import type { SidecarState } from '../base/sidecar.js';
import { checkStorageEnvelope, sidecarInLog } from './log-identity.js';

/** What the store has made of the log so far. */
export interface AppliedLog {
  readonly applied: RaftIndex;
  readonly replicatedKeys: ReplicatedKeys;
}

/** What log and store say about the sidecar at a start. */
export interface LogEvidence extends AppliedLog {
  /** The cutover indices of the store and of its newest snapshot; 0 for none. */
  readonly cutovers: readonly RaftIndex[];
  /** The last applied entry that writes the sidecar. */
  readonly keyIndex: RaftIndex;
  /** The end of the log. */
  readonly last: RaftIndex;
  /** The payload of an entry, as the log has it; null if the log has no proposal there. */
  readonly payloadAt: (index: RaftIndex) => Uint8Array | null;
}

/**
 * 1. to 3. Refuses the start of a node whose sidecar contradicts its log.
 *
 * @main repair/log-decides
 * @returns true if the sidecar is ahead, so that the replica must take steps 4 and 5
 * @throws Refusal `cutover-divergence`
 */
export function confirmSidecar(found: SidecarState, log: LogEvidence): boolean {
  const sidecar = sidecarInLog(found, log.last) ?? found;
  // 1. The cutover index.
  const cutover = sidecar.raftEnvelopeCutover;
  if (cutover !== 0n && !isCutoverConfirmed(sidecar, log)) {
    contradiction('raft_envelope_cutover_index', 'a cutover that the log confirms', `${cutover}`);
  }
  // 2. and 3.
  confirmKeys(sidecar, log);
  return isAhead(sidecar, log);
}

const isAhead = (sidecar: SidecarState, { applied }: AppliedLog): boolean => sidecar.raftAppliedIndex > applied;

function isCutoverConfirmed(sidecar: SidecarState, log: LogEvidence): boolean {
  const cutover = sidecar.raftEnvelopeCutover;
  if (log.cutovers.includes(cutover)) return true;
  // A stale cutover entry moves the key index and records nothing. If a plaintext proposal was applied after it,
  // repair/no-early-index has refused the start already.
  const wasStale = log.keyIndex === cutover;
  return !wasStale && cutover <= sidecar.raftAppliedIndex && subTagAt(log, cutover) === SUB_TAG.enableRaftEnvelope;
}

/**
 * Compares the sidecar with the replicated keys: at a start, and in step 5 while the store catches up with the sidecar.
 * An adopted sidecar may have active keys or a storage cutover where the log has none.
 *
 * @clause repair/log-decides
 * @throws Refusal `cutover-divergence`
 */
function confirmKeys(sidecar: SidecarState, log: AppliedLog): void {
  // 2. The active keys. A sidecar that is ahead may have seen later rotations.
  for (const purpose of ['storage', 'raft'] as const) {
    const inLog = log.replicatedKeys.active[purpose];
    const inSidecar = sidecar.active[purpose];
    const agrees = isAhead(sidecar, log) ? inSidecar !== 0 : inSidecar === inLog;
    if (inLog !== 0 && !agrees) contradiction(`active.${purpose}`, `${inLog}, as in the log`, `${inSidecar}`);
  }
  // 3. The storage envelope.
  checkStorageEnvelope(sidecar, log.replicatedKeys.storageCutover, 'repair/log-decides');
}

/**
 * 4. Wraps the handlers of key entries. They skip an entry at or below the sidecar's applied index, which may be
 * damaged. So if the sidecar lacks the entry's effect, this first lowers that index to just below the entry.
 *
 * @clause repair/log-decides
 */
export function withConfirmedReplay(handlers: EntryHandlers<Applied>, parts: ApplierParts): EntryHandlers<Applied> {
  const confirmIndex = (index: RaftIndex, hasEffect: (state: SidecarState) => boolean): void => {
    const state = parts.sidecar?.read() ?? null;
    if (state === null || state.raftAppliedIndex < index || hasEffect(state)) return;
    parts.sidecar?.write({ ...state, raftAppliedIndex: index - 1n as RaftIndex });
  };
  return {
    ...handlers,
    bootstrap: (entry, index) => {
      confirmIndex(index, (state) => hasKey(state, entry.storageDekId) && hasKey(state, entry.raftDekId));
      return handlers.bootstrap(entry, index);
    },
    rotation: (entry, index) => {
      const { subTag, dekId } = entry;
      if (subTag === SUB_TAG.rotateDek) confirmIndex(index, (state) => hasKey(state, dekId));
      if (subTag === SUB_TAG.enableStorageEnvelope && dekId === parts.replicatedKeys?.().active.storage) {
        confirmIndex(index, (state) => state.storageEnvelopeActive);
      }
      return handlers.rotation(entry, index);
    },
  };
}

/**
 * 5. Returns the check that follows each entry and each snapshot. It repeats 2 and 3 until the store has caught up with
 * the sidecar, and throws the refusal on which the replica halts.
 *
 * @clause repair/log-decides
 */
export function confirmUntilCaughtUp(file: Pick<SidecarAtPath, 'read'>, log: AppliedLog): () => void {
  let hasCaughtUp = false;
  return () => {
    const sidecar = hasCaughtUp ? null : file.read();
    if (sidecar === null) return;
    confirmKeys(sidecar, log);
    hasCaughtUp = !isAhead(sidecar, log);
  };
}

/**
 * Refuses to adopt a sidecar that has the storage cutover of another log. The replica would ignore that of this log.
 *
 * @clause repair/log-identity
 * @throws Refusal `log-identity-missing`
 */
export function checkAdoption(sidecar: SidecarState, log: LogEvidence): void {
  if (!sidecar.storageEnvelopeActive || log.replicatedKeys.storageCutover !== 0n) return;
  const index = sidecar.storageEnvelopeCutover;
  if (subTagAt(log, index) === SUB_TAG.enableStorageEnvelope) return;
  refuse('log-identity-missing', {
    clause: 'repair/log-identity', field: 'identity of the log',
    expected: `one, for the storage cutover at ${index}`, got: 'none',
  });
}

const hasKey = ({ keys }: SidecarState, id: KeyId): boolean => keys?.has(`${id}`) === true;

/** The sub-tag of the plaintext rotation entry at an index; null for anything else. */
function subTagAt(log: LogEvidence, index: RaftIndex): number | null {
  const payload = log.payloadAt(index);
  if (payload === null || classifyPayload(payload) !== 'rotation') return null;
  return unlessRefused(() => decodeRotation(payload.subarray(1)).subTag);
}

function contradiction(field: string, expected: string, got: string): never {
  refuse('cutover-divergence', { clause: 'repair/log-decides', field, expected, got });
}
