/**
 * Key check values: they tell whether two keys are the same, and nothing else about them.
 *
 * The usual check value, an encrypted block of zeros, must not be used here: under AES-GCM it is the GHASH key, with
 * which tags can be forged. These values are SHA-256 digests instead.
 */
import { createHash } from 'node:crypto';
import { NONCE_LENGTH } from '../ports/aead.js';
import { Kek } from './kek.js';

/** @clause repair/log-decides */
export const CHECK_VALUE_LENGTH = 16;
const LABEL = new TextEncoder().encode('cutcheck key check value');
const EMPTY = new Uint8Array();

/** The check value of a data key. @clause repair/log-decides */
export const checkValue = (secret: Uint8Array): Uint8Array =>
  createHash('sha256').update(LABEL).update(secret).digest().subarray(0, CHECK_VALUE_LENGTH);

/**
 * The check value of a KEK. A loaded KEK hides its bytes, so this digests its tag of a fixed message.
 *
 * @clause repair/bound-evidence
 * @returns no bytes if it is unknown: there is no KEK, or a program unwraps keys in its own way, for example in a KMS
 */
export function kekCheckValue(kek: Kek | null): Uint8Array {
  if (kek === null || kek.unwrap !== Kek.prototype.unwrap) return EMPTY;
  return checkValue(kek.aead.seal(kek.key, new Uint8Array(NONCE_LENGTH), LABEL, EMPTY, EMPTY));
}
