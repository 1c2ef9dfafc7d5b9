/**
 * Foreign keys: a key that only this node holds never decides whether an entry is rejected. If it is in the way of an
 * entry, this replica halts alone.
 *
 * Implements repair/foreign-keys (spec/repair/log-decides.md).
 *
 * Sources: Not in the design document.
 */
import { REPLACE_MEMBER, THEN_REPLACE } from '../../spec/reasons.js';
import type { ApplierParts } from '../base/applier.js';
import { Refusal, unlessRefused } from '../base/errors.js';
import { classifyPayload } from '../base/fsm-dispatch.js';
import { decodeBootstrap } from '../base/fsm-entries.js';
import { WRAPPED_LENGTH } from '../base/kek.js';
import { KeyStore } from '../base/key-store.js';
import type { ReplicatedKeys } from '../base/replicated-keys.js';

const FOREIGN_KEY = `The sidecar has a key of another log. ${REPLACE_MEMBER}`;
const FOREIGN_KEK = 'Start this node with the KEK of its cluster. If it has that KEK, the other members have rejected '
  + `this entry under version 0.7.0 or older: run "cutcheck admin compact" on each of them, and then ${THEN_REPLACE}`;

/**
 * The loaded keys that the log has named: the active ones, and those with a registry row.
 *
 * @clause repair/foreign-keys
 */
export function keysOfLog(
  { keys, registeredKeyIds }: Pick<ApplierParts, 'keys' | 'registeredKeyIds'>, { active }: ReplicatedKeys,
): KeyStore | null {
  if (keys === null || registeredKeyIds === undefined) return keys;
  const registered = registeredKeyIds();
  const named = new KeyStore(keys.aead);
  for (const id of keys.ids()) {
    const key = keys.get(id);
    const isNamed = id === active.storage || id === active.raft || registered.has(id);
    if (isNamed && key !== null) named.set(id, key);
  }
  return named;
}

/**
 * Is this the log's first bootstrap, and does the node's KEK authenticate neither of its keys? A replica cannot tell
 * whether its own KEK is wrong or the proposer's was. Later entries need no such test: the first keys confirm the KEK.
 *
 * @clause repair/foreign-keys
 */
export function hasForeignKek({ kek, replicatedRaftKey }: ApplierParts, payload: Uint8Array): boolean {
  if (kek === null || classifyPayload(payload) !== 'bootstrap' || replicatedRaftKey?.() !== 0) return false;
  const entry = unlessRefused(() => decodeBootstrap(payload.subarray(1)));
  const failsAuthentication = (wrapped: Uint8Array): boolean =>
    wrapped.length === WRAPPED_LENGTH && unlessRefused(() => kek.unwrap(wrapped)) === null;
  return entry !== null && failsAuthentication(entry.wrappedStorage) && failsAuthentication(entry.wrappedRaft);
}

/** Does the sidecar have active keys although the log has brought none? */
const hasAdoptedKeys = ({ sidecar, replicatedRaftKey }: ApplierParts): boolean =>
  replicatedRaftKey?.() === 0 && (unlessRefused(() => sidecar?.read())?.active.raft ?? 0) !== 0;

/**
 * A leader's refusal of a key entry, with the remedy if its sidecar is adopted.
 *
 * @clause repair/foreign-keys
 */
export function withAdoptionRemedy(refusal: Refusal, parts: ApplierParts): Refusal {
  if (!hasAdoptedKeys(parts)) return refusal;
  // The trial hides an adopted sidecar, and so reports that there is none.
  const detail = refusal.field === 'sidecar' && { expected: 'the keys of this log', got: 'adopted ones' };
  const reworded = new Refusal(refusal.reason, { ...refusal, ...detail }, refusal.marks);
  return reworded.remediedBy('The sidecar has the keys of another log, and this log has none. Keep the sidecar, '
    + 'and bring its keys into this log with "cutcheck admin bootstrap --adopted-keys"');
}

/**
 * The cause of a halt at an entry, with the remedy if a foreign key or KEK is at fault.
 *
 * @clause repair/foreign-keys
 */
export function withForeignKeyRemedy(refusal: Refusal, parts: ApplierParts, payload: Uint8Array): Refusal {
  if (hasForeignKek(parts, payload)) return refusal.remediedBy(FOREIGN_KEK);
  const isAtBootstrap = refusal.clause === 'base/apply-bootstrap' && hasAdoptedKeys(parts);
  if (!isAtBootstrap && refusal.reason !== 'key-id-rebound') return refusal;
  return refusal.remediedBy(FOREIGN_KEY);
}

/**
 * The refusal of a leader's keys, with the remedy if a foreign key has the id of one of them.
 *
 * @clause repair/foreign-keys
 */
export const withResyncRemedy = (refusal: Refusal): Refusal =>
  refusal.reason === 'key-id-rebound' ? refusal.remediedBy(FOREIGN_KEY) : refusal;
