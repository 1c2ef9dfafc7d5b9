/** `cutcheck/base/raft-envelope` as released: its functions take their steps from the record of operations. */
import { ENVELOPE_VERSION } from '../../../src/base/aead-envelope.js';
import type { KeyId } from '../../../src/base/ids.js';
import type { KeyStore } from '../../../src/base/key-store.js';
import * as now from '../../../src/base/raft-envelope.js';
import { NONCE_LENGTH } from '../../../src/ports/aead.js';
import type { RaftUnwrapParts, RaftWrapParts } from '../parts.js';

export * from '../../../src/base/raft-envelope.js';
export type { RaftWrapParts, RaftUnwrapParts };

export function raftWrap(steps: RaftWrapParts, keys: KeyStore, keyId: KeyId, nonce: Uint8Array, payload: Uint8Array): Uint8Array {
  // The reference refuses such a nonce before any step.
  if (nonce.length !== NONCE_LENGTH) return now.raftWrap(keys, keyId, nonce, payload);
  return steps.seal(keys, keyId, nonce, steps.raftAad(ENVELOPE_VERSION, keyId), payload, steps.envelopeHead(ENVELOPE_VERSION, 0, keyId, nonce));
}

export function raftUnwrap(steps: RaftUnwrapParts, keys: KeyStore, envelope: Uint8Array): Uint8Array {
  const { version, keyId, nonce, body } = steps.viewEnvelope(envelope);
  return steps.open(keys, keyId, nonce, steps.raftAad(version, keyId), body);
}
