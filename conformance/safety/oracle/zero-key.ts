/** safety/no-plaintext: finds a data key of all zeros, as a key that was never filled in, or was wiped too early. */
import { chacha20, xchacha20 } from '@noble/ciphers/chacha.js';
import { xsalsa20 } from '@noble/ciphers/salsa.js';
import { LONG_VALUE } from './history.js';
import { KnownPlaintext } from './known-plaintext.js';

const ZERO_KEY = Buffer.alloc(32);
const AES_KEY_SIZES = [32, 24, 16];
/** Wherever a long value is, one of these offsets is well inside it. */
const everyHalfValue = (length: number): number[] =>
  Array.from({ length: Math.floor(2 * length / LONG_VALUE) }, (_, nth) => nth * LONG_VALUE / 2);
/** Of longer data, so much is tried at each end. */
const TRIED_END = 64 << 10;

/** Is the constant value in these bytes, under an AES key of zeros? */
export function hasZeroAesKey(bytes: Buffer): boolean {
  if (bytes.length < LONG_VALUE) return false;
  const ends = bytes.length <= 2 * TRIED_END ? [bytes] : [bytes.subarray(0, TRIED_END), bytes.subarray(-TRIED_END)];
  const known = new KnownPlaintext(ends, everyHalfValue);
  return AES_KEY_SIZES.some((size) => known.fits(ZERO_KEY.subarray(0, size)));
}

/** The ciphers of ChaCha20-Poly1305, XChaCha20-Poly1305 and secretbox, with the lengths of their nonces. */
const STREAM_CIPHERS = [[chacha20, 12], [xchacha20, 24], [xsalsa20, 24]] as const;
const STREAM_BLOCK = Buffer.alloc(64);
/** The block of the key stream that encrypts the middle of the value. */
const MIDDLE_BLOCK = LONG_VALUE / 2 / STREAM_BLOCK.length;
/** The nonce is looked for in so many bytes at each end of an entry. A pretty-printed plaintext may be missed. */
const NONCE_RANGE = 128;
/** In every encoding, the constant value repeats after so many bytes. */
const PERIOD = 12;

/** The constant cancels out, so this is the same for its ciphertext as for the key stream. */
const differencesOf = (bytes: Uint8Array): Buffer =>
  Buffer.from(bytes.subarray(PERIOD).map((byte, at) => byte ^ (bytes[at] as number)));

/**
 * Is the constant value in this entry, under a ChaCha20 or Salsa20 key of zeros? Unlike AES, these ciphers cannot be
 * run backwards, so the nonce must be guessed. A file has too many places for one.
 */
export function hasZeroStreamKey(entry: Buffer): boolean {
  if (entry.length < LONG_VALUE) return false;
  const differences = differencesOf(entry.subarray(0, TRIED_END));
  const ends = Buffer.concat([entry.subarray(0, NONCE_RANGE), entry.subarray(-NONCE_RANGE)]);
  for (const [cipher, nonceLength] of STREAM_CIPHERS) {
    for (let at = 0; at + nonceLength <= ends.length; at += 1) {
      const keyStream = cipher(ZERO_KEY, ends.subarray(at, at + nonceLength), STREAM_BLOCK, undefined, MIDDLE_BLOCK);
      if (differences.includes(differencesOf(keyStream))) return true;
    }
  }
  return false;
}
