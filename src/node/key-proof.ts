/**
 * Decides whether a key in the sidecar belongs to this log, when it does not match the stored key check value (its
 * digest). That value may itself be wrong, if it was recorded during a start with the wrong sidecar.
 *
 * Invariant: only the log or the stored ciphertext can overrule a check value. Without such evidence, the key fails.
 *
 * Implements that part of "Key check values" in spec/repair/log-decides.md.
 */
import { viewEnvelope } from '../base/aead-envelope.js';
import { equal } from '../base/bytes.js';
import { Refusal, refusingSystemLater, unlessRefused } from '../base/errors.js';
import { classifyPayload } from '../base/fsm-dispatch.js';
import { decodeBootstrap, decodeRotation, SUB_TAG } from '../base/fsm-entries.js';
import type { KeyId, RaftIndex } from '../base/ids.js';
import type { Kek } from '../base/kek.js';
import type { KeyStore } from '../base/key-store.js';
import { raftUnwrap } from '../base/raft-envelope.js';
import type { ReplicaLog } from '../base/replica-log.js';
import { decodeValue, VALUE_STATE } from '../base/storage-envelope.js';
import { openValue } from '../base/storage-read.js';
import type { Store } from '../ports/store.js';
import type { Design } from './design.js';
import { storedValues } from './key-values.js';

/** The keys of the sidecar, and the data that they are tried on. */
export interface KeyEvidence {
  readonly design: Design;
  readonly kek: Kek;
  readonly keys: KeyStore;
  readonly cutover: RaftIndex;
  readonly log: ReplicaLog;
  readonly applied: RaftIndex;
  readonly stateStore: Store;
}

/**
 * Compares the key with the applied bootstrap and rotation entries for its id. If those are compacted, or disagree
 * because one was rejected, the ciphertext decides: there must be some under this id, and the key must decrypt it all.
 *
 * @clause repair/log-decides
 * @throws Refusal `log-unreadable`
 */
export async function isKeyProven(evidence: KeyEvidence, id: KeyId): Promise<boolean> {
  const byEntries = new Set<boolean>();
  for await (const isSame of compareWithKeyEntries(evidence, id)) byEntries.add(isSame);
  if (byEntries.size === 1) return byEntries.has(true);
  return await refusingSystemLater(() => decryptsAll(evidence, id), (got) => new Refusal('log-unreadable', {
    clause: 'repair/log-decides', field: 'stored values', expected: 'ones that can be read', got,
  }));
}

/** For each applied entry that gives this id to a key: is that the sidecar's key? */
async function* compareWithKeyEntries(evidence: KeyEvidence, id: KeyId): AsyncGenerator<boolean> {
  const { kek, keys, applied } = evidence;
  const own = keys.get(id);
  for await (const { index, payload, isWrapped } of proposals(evidence)) {
    if (index > applied) return;
    const key = unlessRefused(() => {
      const wrapped = wrappedKeyIn(isWrapped ? raftUnwrap(keys, payload) : payload, id);
      return wrapped && kek.unwrap(wrapped);
    });
    if (key !== null) yield own !== null && equal(key, own);
  }
}

/** The key that a bootstrap or a rotation gives this id; null for any other payload. @throws Refusal if malformed */
function wrappedKeyIn(payload: Uint8Array, id: KeyId): Uint8Array | null {
  const kind = classifyPayload(payload);
  if (kind === 'bootstrap') {
    const { storageDekId, wrappedStorage, raftDekId, wrappedRaft } = decodeBootstrap(payload.subarray(1));
    if (storageDekId === id) return wrappedStorage;
    if (raftDekId === id) return wrappedRaft;
  }
  if (kind === 'rotation') {
    const { subTag, dekId, wrapped } = decodeRotation(payload.subarray(1));
    if (subTag === SUB_TAG.rotateDek && dekId === id) return wrapped;
  }
  return null;
}

async function decryptsAll(evidence: KeyEvidence, id: KeyId): Promise<boolean> {
  let hasDecrypted = false;
  for await (const { envelope, decrypt } of ciphertexts(evidence)) {
    if (unlessRefused(() => viewEnvelope(envelope).keyId) !== id) continue;
    if (unlessRefused(decrypt) === null) return false;
    hasDecrypted = true;
  }
  return hasDecrypted;
}

/** The wrapped entries of the log, and the encrypted values of the state. */
async function* ciphertexts(evidence: KeyEvidence): AsyncGenerator<{ envelope: Uint8Array; decrypt: () => unknown }> {
  const { keys, stateStore } = evidence;
  for await (const { payload, isWrapped } of proposals(evidence)) {
    if (isWrapped) yield { envelope: payload, decrypt: () => raftUnwrap(keys, payload) };
  }
  for await (const { key, value } of storedValues(stateStore)) {
    const stored = unlessRefused(() => decodeValue(value));
    if (stored?.state !== VALUE_STATE.sealed) continue;
    yield { envelope: stored.body, decrypt: () => openValue(keys, key, value, stored.body) };
  }
}

async function* proposals(
  { design, log, cutover }: KeyEvidence,
): AsyncGenerator<{ index: RaftIndex; payload: Uint8Array; isWrapped: boolean }> {
  const boundary = design.dispatchBoundary(cutover);
  for await (const entries of log.entries(log.base.index + 1n as RaftIndex, log.last)) {
    for (const { index, type, data } of entries) {
      const proposal = type === 'normal' ? unlessRefused(() => design.formats.decodeProposal(data)) : null;
      if (proposal !== null) yield { index, payload: proposal.payload, isWrapped: design.mustUnwrap(index, boundary) };
    }
  }
}
