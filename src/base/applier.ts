/**
 * Applier: what applying an encryption entry works on, the parts of one node that it reads and changes, and the steps that
 * the entries share.
 *
 * Implements what spec/base/apply-entries.md says in common of bootstrap and all rotations: the parts that are needed, the
 * raft index, `created` and the node's view; and the two marks of repair/replay. The appliers themselves are one file an
 * entry: apply-registration, apply-bootstrap, apply-rotation, apply-storage-cutover, and apply-cutover-entry of 6E-1.
 */
import type { ClauseId } from '../../spec/clauses.js';
import type { Clock } from '../ports/clock.js';
import { refuse } from './errors.js';
import type { WriterRow } from './fsm-entries.js';
import { greater, type KeyId, type LocalEpoch, type RaftIndex } from './ids.js';
import type { Kek } from './kek.js';
import type { KeyStore } from './key-store.js';
import type { ReplicatedKeys } from './replicated-keys.js';
import type { Purpose, SidecarState } from './sidecar.js';

/** The rows of the writer registry, by their exact keys. Their owner makes them durable: in a replica, the batch of the entry does. */
export interface RegistryRows {
  /** The value of a row, or null. @throws the errors of the store */
  get(key: Uint8Array): Uint8Array | null;
  /** @throws the errors of the store */
  put(key: Uint8Array, value: Uint8Array): void;
  /** The row index of repair/replay: the last entry whose rows are in the store. 0 if the store keeps no such index. */
  readonly mark: RaftIndex;
}

/** The sidecar of a node at its path. */
export interface SidecarAtPath {
  /** Null when there is none. @throws Refusal when it cannot be read */
  read(): SidecarState | null;
  /** Durable when it returns. @throws Refusal */
  write(state: SidecarState): void;
}

/** Gives the wrapper of proposals the cutover that was applied, or the raft key of a later rotation. @throws Refusal: then the replica halts */
export type WrapInstaller = (cutover: RaftIndex, raftKey: KeyId) => void;

/** The part of the sidecar that a node keeps in memory for writing values: the active storage key, and whether the storage envelope is active. */
export interface StorageView {
  /** Null when there is none. */
  readonly storageKey: KeyId | null;
  readonly storageActive: boolean;
}

/** The parts of one node. KEK, key store and sidecar are null if the node has none. */
export interface ApplierParts {
  readonly kek: Kek | null;
  readonly keys: KeyStore | null;
  readonly sidecar: SidecarAtPath | null;
  readonly rows: RegistryRows;
  /** The active raft key that follows from the earlier entries alone, not from the sidecar. Missing if the state machine does not keep it. */
  readonly replicatedRaftKey?: () => KeyId;
  /** The keys that follow from the earlier entries alone. Missing if the state machine does not keep them. */
  readonly replicatedKeys?: () => ReplicatedKeys;
  /** Scans the registry for the keys that have a row. Missing if the state machine cannot list its rows. */
  readonly registeredKeyIds?: () => ReadonlySet<KeyId>;
  /** The epochs of this run. */
  readonly epochs: Readonly<Record<Purpose, LocalEpoch>>;
  readonly clock: Clock;
  readonly installer: WrapInstaller | null;
  /** Takes the new view after every write of the sidecar, also if a later step refuses. */
  readonly keepView: (view: StorageView) => void;
}

/** The result of an entry. When the effects of the entry are durable, the node updates its memory from it. */
export interface Applied {
  /**
   * The recorded cutover index, if the entry is a cutover entry that recorded it or found it recorded. The node then sets its dispatch boundary
   * and its wrap switch. Null if the entry changes neither.
   */
  readonly cutover: RaftIndex | null;
}

/** @clause base/apply-bootstrap base/apply-rotation base/apply-storage-cutover */
export const APPLIED: Applied = { cutover: null };

/** What replay needs of the design. */
export interface ReplayRule {
  readonly doneBefore: (index: RaftIndex, mark: RaftIndex) => boolean;
}

/**
 * The view that a node keeps of a sidecar: at its start, and after every write.
 *
 * @main base/storage-view
 * @param sidecar null where there is none
 */
export const storageView = (sidecar: Pick<SidecarState, 'active' | 'storageEnvelopeActive'> | null): StorageView => ({
  storageKey: sidecar === null || sidecar.active.storage === 0 ? null : sidecar.active.storage,
  storageActive: sidecar?.storageEnvelopeActive ?? false,
});

/**
 * The sidecar's applied index after an entry. 0 means that the index of the entry is not known.
 *
 * @clause base/apply-bootstrap base/apply-rotation base/apply-storage-cutover
 */
export const raiseAppliedIndex = (before: RaftIndex, index: RaftIndex): RaftIndex => greater(index, before);

/**
 * Was the entry applied before? `mark` is one of the two indices of repair/replay. If the index of the entry is unknown, the answer is no.
 *
 * @clause repair/replay repair/replay-total
 */
export const appliedBefore = (design: ReplayRule, index: RaftIndex, mark: RaftIndex): boolean => index !== 0n && design.doneBefore(index, mark);

/**
 * Two indexes tell which entries were applied before: the sidecar's applied index for the content of the sidecar, and
 * the store's row index for the registry. Applying such an entry again only rebuilds what is in memory.
 *
 * @clause repair/replay repair/replay-total
 */
export const doneBefore = (index: RaftIndex, mark: RaftIndex): boolean => index <= mark;

/**
 * The parts that bootstrap and rotations need.
 *
 * @clause base/apply-bootstrap base/apply-rotation base/apply-storage-cutover
 * @throws Refusal `kek-not-configured`
 */
export function neededParts(
  { kek, keys, sidecar }: ApplierParts, clause: ClauseId,
): { readonly kek: Kek; readonly keys: KeyStore; readonly sidecar: SidecarAtPath } {
  const missing = kek === null ? 'no KEK' : keys === null ? 'no key store' : 'no sidecar path';
  if (kek === null || keys === null || sidecar === null) {
    return refuse('kek-not-configured', { clause, field: 'parts of the node', expected: 'KEK, key store and sidecar path', got: missing });
  }
  return { kek, keys, sidecar };
}

/**
 * The sidecar, where an entry needs that there is one.
 *
 * @clause base/apply-rotation base/apply-storage-cutover 6E-1/cutover-recorded
 * @throws Refusal `apply-refused`, and what reading it throws
 */
export const readNeeded = (sidecar: SidecarAtPath, clause: ClauseId): SidecarState =>
  sidecar.read() ?? refuse('apply-refused', { clause, field: 'sidecar', expected: 'one', got: 'none' });

/**
 * Writes the sidecar that an entry leaves, its index raised, and refreshes the node's view.
 *
 * @clause base/apply-bootstrap base/apply-rotation base/apply-storage-cutover 6E-1/cutover-recorded
 * @throws Refusal of the checks before a write, or `write-failed`
 */
export function recordSidecar(
  parts: Pick<ApplierParts, 'keepView'>, sidecar: SidecarAtPath, state: SidecarState, index: RaftIndex,
): void {
  sidecar.write({ ...state, raftAppliedIndex: raiseAppliedIndex(state.raftAppliedIndex, index) });
  parts.keepView(storageView(state));
}

/**
 * The row of a proposer is one for the key that the entry names.
 *
 * @clause base/apply-rotation base/apply-storage-cutover 6E-1/cutover-recorded
 * @throws Refusal `apply-refused`
 */
export function checkProposerKey({ dekId, proposer }: { readonly dekId: KeyId; readonly proposer: WriterRow }, clause: ClauseId): void {
  if (proposer.dekId !== dekId) refuse('apply-refused', { clause, field: 'dek_id of the proposer row', expected: `${dekId}`, got: `${proposer.dekId}` });
}

/**
 * A switch wraps no key.
 *
 * @clause base/apply-storage-cutover 6E-1/cutover-recorded
 * @throws Refusal `apply-refused`
 */
export function checkWrapsNothing({ wrapped }: { readonly wrapped: Uint8Array }, clause: ClauseId): void {
  if (wrapped.length > 0) refuse('apply-refused', { clause, field: 'wrapped key', expected: 'none', got: `${wrapped.length} bytes` });
}

/**
 * Is the purpose of the entry that of its sub-tag?
 *
 * @clause base/apply-storage-cutover 6E-1/cutover-recorded
 * @throws Refusal `apply-refused`
 */
export function checkPurpose({ purpose }: { readonly purpose: number }, expected: number, clause: ClauseId): void {
  if (purpose !== expected) refuse('apply-refused', { clause, field: 'purpose', expected: `${expected}`, got: `${purpose}` });
}

/**
 * The time of applying: UTC in whole seconds.
 *
 * @clause base/apply-bootstrap base/apply-rotation
 */
export const createdText = (clock: Clock): string => clock.now().toISOString().replace(/\.\d+Z$/, 'Z');
