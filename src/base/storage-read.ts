/**
 * Reading stored values: what a read does with each state, and the guard against a sealed value passed off as clear.
 *
 * Implements base/read-clear, base/read-sealed, base/read-without-cipher, base/open-before-visibility,
 * base/rebadge-guard and base/read-visibility (spec/base/storage-read.md). Gates of the writing side play no part.
 */
import { NONCE_LENGTH } from '../ports/aead.js';
import { ENVELOPE_HEAD_LENGTH, ENVELOPE_OVERHEAD, ENVELOPE_VERSION, viewEnvelope } from './aead-envelope.js';
import { open } from './cipher.js';
import { Refusal, refuse } from './errors.js';
import type { Millis } from './ids.js';
import type { KeyStore } from './key-store.js';
import { decodeValue, encodeValueHeader, storageAad, storeKey, VALUE_HEADER_LENGTH, VALUE_STATE, type StoredValue } from './storage-envelope.js';

const NONCE_AT = ENVELOPE_HEAD_LENGTH - NONCE_LENGTH;
const FLAG = 0x00;
const NEVER = 0n as Millis;

/** One version of a user key, and when it is read. */
export interface Read {
  readonly userKey: Uint8Array;
  readonly commitTs: Millis;
  readonly stored: Uint8Array;
  readonly readTs: Millis;
}

/** Not found is an answer, not a refusal. */
export type ReadResult = { readonly found: true; readonly value: Uint8Array } | { readonly found: false };

const NOT_FOUND: ReadResult = { found: false };

/**
 * Reads one version. The value of a clear one is a view into the stored bytes.
 *
 * @main base/read-visibility
 * @clause base/read-clear base/read-sealed base/open-before-visibility
 * @param keys null for a store without a cipher
 * @throws Refusal as the steps do
 */
export function readValue(keys: KeyStore | null, { userKey, commitTs, stored, readTs }: Read): ReadResult {
  // 1. Skip a version after the read timestamp, without decrypting it.
  if (commitTs > readTs) return NOT_FOUND;
  // 2. The header.
  const value = decodeValue(stored);
  const key = storeKey(userKey, commitTs);
  // 3. and 4. Decrypt the value, or check that it really is plaintext. This comes before 5, so that a changed header does not count as a deletion.
  let plaintext = value.body;
  if (value.state === VALUE_STATE.sealed) plaintext = openValue(keys, key, stored, value.body);
  else guardRebadged(keys, key, value);
  // 5. Deleted or expired.
  if (!isVisible(value, readTs)) return NOT_FOUND;
  // 6. Found.
  return { found: true, value: plaintext };
}

/**
 * Neither deleted nor expired at a timestamp. An expiry that equals it has passed.
 *
 * @clause base/read-visibility
 */
export const isVisible = ({ tombstone, expireAt }: StoredValue, at: Millis): boolean => !tombstone && (expireAt === NEVER || expireAt > at);

/**
 * The plaintext of a sealed value.
 *
 * @main base/read-sealed
 * @clause base/read-without-cipher
 * @throws Refusal `cipher-absent`, `envelope-too-short`, `envelope-version-unknown`, `key-id-reserved`, `key-not-loaded`, `stored-value-integrity`
 */
export function openValue(keys: KeyStore | null, key: Uint8Array, stored: Uint8Array, body: Uint8Array): Uint8Array {
  // 1. No cipher, before the body is looked at.
  if (keys === null) return refuse('cipher-absent', { clause: 'base/read-without-cipher', field: 'cipher', expected: 'one, for an encrypted value', got: 'none' });
  // 2. The envelope.
  const envelope = viewEnvelope(body);
  // 3. The key. 4. The tag, over the header as it is stored and over the place that it was read from.
  const aad = storageAad(envelope, stored.subarray(0, VALUE_HEADER_LENGTH), key);
  try {
    return open(keys, envelope.keyId, envelope.nonce, aad, envelope.body);
  } catch (error) {
    // The refusal of the read takes the place of the cipher's; all others pass through.
    if (error instanceof Refusal && error.reason === 'authentication-failed') return integrity('base/read-sealed', 'tag', 'one that verifies', 'another');
    throw error;
  }
}

const integrity = (clause: 'base/read-sealed' | 'base/rebadge-guard', field: string, expected: string, got: string): never =>
  refuse('stored-value-integrity', { clause, field, expected, got });

/**
 * Refuses an encrypted value whose state was changed to plaintext. Such a value is recognised because it can be decrypted.
 *
 * @clause base/rebadge-guard
 * @throws Refusal `stored-value-integrity`
 */
export function guardRebadged(keys: KeyStore | null, key: Uint8Array, { expireAt, body }: StoredValue): void {
  if (keys === null || body.length < ENVELOPE_OVERHEAD) return;
  // 1. Take nonce and ciphertext from their places. The bytes before them may have been changed, so they are not read.
  const nonce = body.subarray(NONCE_AT, ENVELOPE_HEAD_LENGTH);
  const sealed = body.subarray(ENVELOPE_HEAD_LENGTH);
  // 2. Try every key, with the stored expiry and with none.
  const expiries = expireAt === NEVER ? [NEVER] : [expireAt, NEVER];
  const headers = expiries.map((expiry) => encodeValueHeader({ tombstone: false, state: VALUE_STATE.sealed, expireAt: expiry }));
  for (const keyId of keys.ids()) {
    const aeadKey = keys.aeadKey(keyId);
    if (aeadKey === null) continue;
    for (const header of headers) {
      const aad = storageAad({ version: ENVELOPE_VERSION, flag: FLAG, keyId }, header, key);
      // 3. If it can be decrypted, it was encrypted.
      if (keys.aead.open(aeadKey, nonce, aad, sealed) !== null) integrity('base/rebadge-guard', 'state', '1, for a body that opens', '0');
    }
  }
}
