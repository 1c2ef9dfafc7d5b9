/**
 * Refuse before append: before a leader appends an entry that changes keys, it applies the entry to a copy of its state. If the copy
 * refuses, the leader does not append it. At most one such entry is unapplied at a time, so the copy gives the same result as every replica
 * later.
 *
 * Implements repair/refuse-before-append (spec/repair/refuse-before-append.md). A number in a comment is that of the step.
 *
 * Sources: Not in the design document.
 */
import type { Applied, ApplierParts, SidecarAtPath } from '../base/applier.js';
import { entryHandlers, type ApplierRules } from '../6E-1/apply-entries.js';
import { hex } from '../base/bytes.js';
import { IO_FAILURES, Refusal, refuse, unlessRefused } from '../base/errors.js';
import { causeOf, classifyPayload, dispatchPayload } from '../base/fsm-dispatch.js';
import { decodeRotation, PURPOSE, SUB_TAG } from '../base/fsm-entries.js';
import type { RaftIndex } from '../base/ids.js';
import { KeyStore } from '../base/key-store.js';
import { checkReady } from '../base/leader-role.js';
import { serialiseSidecar } from '../base/sidecar-text.js';
import type { SidecarState } from '../base/sidecar.js';
import type { Complete } from '../base/optional-rules.js';
import type { Reason } from '../../spec/reasons.js';
import { checkInstall } from '../6E-2/proposal-wrapper.js';
import { hasForeignKek, withAdoptionRemedy } from './foreign-keys.js';
import { replicatedView, type ViewRules } from './replicated-view.js';

/** What may keep a leader from appending an entry that changes keys. */
export interface KeysInFlight {
  /** Has the leader applied the first entry of its term? */
  readonly ownTermApplied: boolean;
  /** How many other entries that change keys the leader has accepted or appended, but not applied. */
  readonly unapplied: number;
}

/**
 * 1. The leader must have applied the first entry of its term, and all earlier entries that change keys. Before that first entry, it does
 * not know which ones are unapplied.
 *
 * @clause repair/refuse-before-append
 */
export const mayAppendKeyEntry = ({ ownTermApplied, unapplied }: KeysInFlight): boolean => ownTermApplied && unapplied === 0;

/** Applies the entry to a copy of the state. Returns the refusal, or null. */
export type Trial = () => Refusal | null;

/**
 * 2. The leader refuses the entry if the copy refuses it.
 *
 * @clause repair/refuse-before-append
 */
export const faultAtAppend = (trial: Trial): Refusal | null => trial();

/** The decisions at the append of an entry that changes keys. */
export interface KeyEntryRules {
  readonly mayAppendKeyEntry: (inFlight: KeysInFlight) => boolean;
  readonly faultAtAppend: (trial: Trial) => Refusal | null;
}

/**
 * Refuses an entry that changes keys, in one step with its append.
 * If a conflicting entry commits all the same, `rejectedEntry` makes every replica reject it without halting.
 *
 * @main repair/refuse-before-append
 * @clause repair/no-halt
 * @param inFlight null for a cutover entry, which need not wait: after a rotation it has no effect, and its caller learns that
 * @throws Refusal `leader-not-ready`, `key-change-pending`, or the one on which the replicas would halt: then nothing is appended
 */
export function checkKeyEntry(design: KeyEntryRules, inFlight: KeysInFlight | null, trial: Trial): void {
  // 1. Earlier entries that change keys must be applied.
  if (inFlight !== null && !design.mayAppendKeyEntry(inFlight)) {
    checkReady(inFlight.ownTermApplied, 'repair/refuse-before-append');
    refuse('key-change-pending', { clause: 'repair/refuse-before-append', field: 'log', expected: 'no unapplied entry that changes keys', got: 'one' });
  }
  // 2. The copy of the state must accept the entry.
  const fault = design.faultAtAppend(trial);
  if (fault !== null) throw fault;
}

/**
 * Applies an entry that changes keys to a copy of the state.
 *
 * @clause repair/refuse-before-append
 */
export function tryEntry(design: ApplierRules, parts: ApplierParts, payload: Uint8Array, index: RaftIndex): Refusal | null {
  const nothing = (): Applied => ({ cutover: null });
  const tried = dispatchPayload({ request: nothing, lease: nothing, entries: entryHandlers(design, copyOf(parts)) }, payload, index);
  return tried.verdict === 'answered' ? null : tried.refusal;
}

/** What a leader's trial needs of the design. */
export interface TrialRules extends ApplierRules, ViewRules {
  readonly refusesRepeatedBootstrap?: () => boolean;
}

/**
 * 2. The trial of a leader: the replicas must not reject the entry, and this node must not halt on it.
 *
 * @clause repair/refuse-before-append
 */
export function tryAsLeader(
  rules: Complete<TrialRules>, own: ApplierParts, entry: Uint8Array, index: RaftIndex,
): Refusal | null {
  const shared = replicatedView(rules, own, index);
  const refusal = tryEntry(rules, own, entry, index) ?? tryEntry(rules, shared, entry, index);
  if (refusal !== null) return withAdoptionRemedy(refusal, own);
  // Only a sidecar could judge a repeated bootstrap, and sidecars may differ.
  const isRepeated = classifyPayload(entry) === 'bootstrap' && (own.replicatedRaftKey?.() ?? 0) !== 0;
  if (!isRepeated || !rules.refusesRepeatedBootstrap()) return null;
  return new Refusal('apply-refused', {
    clause: 'repair/refuse-before-append', field: 'bootstrap', expected: 'the first of this log', got: 'a repeated one',
    remedy: 'Add a writer with RegisterEncryptionWriter, and change a key with RotateDEK',
  });
}

function copyOf(parts: ApplierParts): ApplierParts {
  const rows = new Map<string, Uint8Array>();
  return {
    ...parts,
    keys: parts.keys && copiedKeys(parts.keys),
    sidecar: parts.sidecar && copiedSidecar(parts.sidecar),
    rows: { mark: parts.rows.mark, get: (key) => rows.get(hex(key)) ?? parts.rows.get(key), put: (key, value) => { rows.set(hex(key), value); } },
    installer: (cutover, raftKey) => checkInstall(cutover, raftKey),
    keepView: () => {},
  };
}

function copiedKeys(keys: KeyStore): KeyStore {
  const copy = new KeyStore(keys.aead);
  for (const id of keys.ids()) copy.set(id, keys.get(id) ?? new Uint8Array());
  return copy;
}

/** Reads a sidecar without keys as none. Only some replicas have such a sidecar (repair/kept-yes), and an entry must have the same effect on all. */
const withKeys = (state: SidecarState | null): SidecarState | null => (state?.keys?.size ?? 0) === 0 ? null : state;

/** A copy of the sidecar in memory, with the same checks when it is written. */
function copiedSidecar(sidecar: SidecarAtPath): SidecarAtPath {
  let written: SidecarState | null = null;
  return {
    read: () => written ?? withKeys(sidecar.read()),
    write: (state) => {
      serialiseSidecar(state);
      written = state;
    },
  };
}

/** Reasons that follow only from the entry and from earlier entries of the log. So every replica refuses with the same one. */
const REPLICATED: ReadonlySet<Reason> = new Set<Reason>([
  'apply-refused', 'key-id-reserved', 'key-id-rebound', 'sidecar-active-purpose-mismatch', 'unwrap-length',
  'kek-unwrap-failed', 'argument-zero',
]);

/**
 * 3. If no replica can apply the values of the entry, each refuses it as an ordinary answer. If the entry has a form that no leader writes,
 * or the fault belongs to this replica alone, the replica halts.
 *
 * @clause repair/refuse-before-append
 * @param asWritten true if purpose, wrapped key and registry row of the entry have the form that every leader writes
 */
export const rejectsAtApply = (fault: Refusal, asWritten: boolean): boolean =>
  asWritten && REPLICATED.has(causeOf(fault));

/** What `rejectedEntry` needs of the design. */
export interface RejectionParts extends ApplierRules, ViewRules {
  readonly rejectsAtApply: (fault: Refusal, asWritten: boolean) => boolean;
}

/**
 * Returns the refusal if a replica answers an entry of the log with an ordinary refusal and changes nothing. Returns null if the replica
 * applies the entry, or halts on it. A leader without this rule may have appended such an entry.
 * The trial sees only `keysOfLog`, so a foreign key cannot cause a rejection.
 *
 * @main repair/foreign-keys
 * @clause repair/refuse-before-append
 * @throws Refusal `apply-refused` after an I/O error: the replica must halt, since the others may reject the entry
 */
export function rejectedEntry(
  design: Complete<RejectionParts>, parts: ApplierParts, payload: Uint8Array, index: RaftIndex,
): Refusal | null {
  const kind = classifyPayload(payload);
  if (kind !== 'registration' && kind !== 'bootstrap' && kind !== 'rotation') return null;
  const fault = tryEntry(design, replicatedView(design, parts, index), payload, index);
  if (fault !== null && IO_FAILURES.has(causeOf(fault))) throw fault;
  // Like a foreign key, a foreign KEK must halt the replica, and not make it reject the entry.
  if (fault !== null && design.ignoresForeignKeys() && hasForeignKek(parts, payload)) return null;
  return fault !== null && design.rejectsAtApply(fault, kind !== 'rotation' || isAsWritten(payload)) ? fault : null;
}

function isAsWritten(payload: Uint8Array): boolean {
  const entry = unlessRefused(() => decodeRotation(payload.subarray(1)));
  if (entry === null) return false;
  const { subTag, purpose, wrapped, dekId, proposer } = entry;
  const switches = wrapped.length === 0 && purpose === (subTag === SUB_TAG.enableRaftEnvelope ? PURPOSE.raft : PURPOSE.storage);
  return proposer.dekId === dekId && (subTag === SUB_TAG.rotateDek || switches);
}
