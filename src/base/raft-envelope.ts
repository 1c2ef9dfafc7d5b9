/**
 * Raft envelope: the form of a proposal's payload above the cutover index.
 *
 * Implements base/raft-aad, base/raft-wrap, base/raft-wrap-checks, base/raft-unwrap, base/raft-unwrap-checks,
 * base/raft-unwrap-authenticates and base/raft-flag-ignored (spec/base/raft-envelope.md).
 */
import { NONCE_LENGTH } from '../ports/aead.js';
import { ENVELOPE_VERSION, envelopeHead, viewEnvelope } from './aead-envelope.js';
import { putU32 } from './bytes.js';
import { open, seal } from './cipher.js';
import { refuse } from './errors.js';
import type { KeyId } from './ids.js';
import type { KeyStore } from './key-store.js';

const PURPOSE = 0x52; // R
const AAD_LENGTH = 6;
const FLAG = 0x00;

/**
 * The additional data: purpose byte, version, key id. Without the flag; and without a place in the log, since the index
 * has already decided whether an entry is opened. It differs from that of the storage layer on purpose, so that an
 * envelope moved between the layers does not open.
 *
 * @clause base/raft-aad
 * @example hex(raftAad(1, keyId(0xcafebabe))) // 5201cafebabe
 */
export function raftAad(version: number, keyId: KeyId): Uint8Array {
  // From the platform's pool, all six bytes written: it lives for one call, and is made on every one.
  const aad = Buffer.allocUnsafe(AAD_LENGTH);
  aad[0] = PURPOSE;
  aad[1] = version;
  putU32(aad, 2, keyId);
  return aad;
}

/**
 * Seals a payload. The nonce must never have been used under this key.
 *
 * @main base/raft-wrap
 * @clause base/raft-wrap-checks
 * @throws Refusal `nonce-length`, `key-id-reserved`, `key-not-loaded`
 * @example
 * ```ts
 * import assert from 'node:assert/strict';
 * import * as ref from 'cutcheck/reference';
 *
 * const keys = new ref.KeyStore(ref.nodeAead);
 * keys.set(ref.keyId(8), Uint8Array.from({ length: 32 }, (_, at) => at));
 * const pin = { nodeId16: ref.narrowNodeId(ref.deriveNodeId('n1')), localEpoch: ref.localEpoch(1) };
 * const envelope = ref.raftWrap(keys, ref.keyId(8), new ref.NonceFactory(pin).next(), Buffer.from('hello'));
 * // Version, flag, key id, nonce, ciphertext, tag.
 * const fields = ['01', '00', '00000008', 'd4c000010000000000000001', '05ab38642f', 'e814ea8a30651812b8991ae028eb277c'];
 * assert.equal(Buffer.from(envelope).toString('hex'), fields.join(''));
 * assert.equal(Buffer.from(ref.raftUnwrap(keys, envelope)).toString(), 'hello');
 * ```
 */
export function raftWrap(keys: KeyStore, keyId: KeyId, nonce: Uint8Array, payload: Uint8Array): Uint8Array {
  // 1. The nonce is checked before the key id. The cipher alone would check the key id first.
  if (nonce.length !== NONCE_LENGTH) {
    refuse('nonce-length', { clause: 'base/raft-wrap-checks', field: 'nonce', expected: `${NONCE_LENGTH} bytes`, got: `${nonce.length}` });
  }
  // 2. and 3. The cipher does these checks. It also gets the head, so that head, ciphertext and tag are joined only once.
  return seal(keys, keyId, nonce, raftAad(ENVELOPE_VERSION, keyId), payload, envelopeHead(ENVELOPE_VERSION, FLAG, keyId, nonce));
}

/**
 * Opens an envelope and gives back the payload.
 *
 * @main base/raft-unwrap
 * @clause base/raft-unwrap-checks base/raft-unwrap-authenticates base/raft-flag-ignored
 * @throws Refusal `envelope-too-short`, `envelope-version-unknown`, `key-id-reserved`, `key-not-loaded`, `authentication-failed`
 */
export function raftUnwrap(keys: KeyStore, envelope: Uint8Array): Uint8Array {
  // 1. and 2. Length, then version. The flag is not looked at.
  const { version, keyId, nonce, body } = viewEnvelope(envelope);
  // 3. to 5. The cipher checks key id, key and tag.
  return open(keys, keyId, nonce, raftAad(version, keyId), body);
}
