/**
 * Key-encryption key: data keys leave the process only wrapped under it.
 *
 * Implements base/kek-wrap-layout, base/kek-wrap-checks, base/kek-wrap-fresh-nonce and base/kek-unwrap-checks
 * (spec/base/kek.md). Neither the id nor the purpose of a data key is bound to its wrapped form. The KEK file is in
 * kek-file.ts.
 */
import { KEY_LENGTH, NONCE_LENGTH, TAG_LENGTH, type Aead, type AeadKey } from '../ports/aead.js';
import type { RandomBytes } from '../ports/random.js';
import { refuse } from './errors.js';

/** @clause base/kek-wrap-layout */
export const WRAPPED_LENGTH = NONCE_LENGTH + KEY_LENGTH + TAG_LENGTH; // 60
const NO_AAD = new Uint8Array();

/** A KEK as a program hands it to a node. `Formats.loadKek` makes a {@link Kek} of it. */
export type GivenKek = Pick<Kek, 'provider' | 'key'>;

/**
 * A KEK that is loaded, over the provider that the data keys use too.
 *
 * @clause base/kek-file-checks base/kek-wrap-layout base/kek-wrap-checks base/kek-wrap-fresh-nonce base/kek-unwrap-checks
 */
export class Kek {
  readonly aead: Aead;
  /** Where it comes from, for messages. */
  readonly provider: string;
  readonly key: AeadKey;

  /** @throws Refusal `kek-length` for other than 32 bytes */
  constructor(aead: Aead, provider: string, bytes: Uint8Array) {
    if (bytes.length !== KEY_LENGTH) {
      // A reader of a file reads one byte more than the key has, so that the real length of a longer one is not known.
      const got = bytes.length < KEY_LENGTH ? `${bytes.length}` : 'more';
      refuse('kek-length', { clause: 'base/kek-file-checks', field: `KEK ${provider}`, expected: `${KEY_LENGTH} bytes`, got });
    }
    this.aead = aead;
    this.provider = provider;
    this.key = aead.importKey(bytes);
  }

  /**
   * A data key under the KEK: nonce ‖ ciphertext ‖ tag. The nonce is drawn anew for every wrap.
   *
   * @main base/kek-wrap-layout base/kek-wrap-fresh-nonce
   * @throws Refusal `dek-length`
   */
  wrap(dek: Uint8Array, random: RandomBytes): Uint8Array {
    if (dek.length !== KEY_LENGTH) refuse('dek-length', { clause: 'base/kek-wrap-checks', field: 'data key', expected: `${KEY_LENGTH} bytes`, got: `${dek.length}` });
    const nonce = random(NONCE_LENGTH);
    return this.aead.seal(this.key, nonce, NO_AAD, dek, nonce);
  }

  /**
   * The data key in a wrapped one. No value of it is refused, all zeros included.
   *
   * @throws Refusal `unwrap-length`, `kek-unwrap-failed`
   */
  unwrap(wrapped: Uint8Array): Uint8Array {
    const clause = 'base/kek-unwrap-checks';
    // 1. Length.
    if (wrapped.length !== WRAPPED_LENGTH) refuse('unwrap-length', { clause, field: 'wrapped key', expected: `${WRAPPED_LENGTH} bytes`, got: `${wrapped.length}` });
    // 2. Tag.
    return this.aead.open(this.key, wrapped.subarray(0, NONCE_LENGTH), NO_AAD, wrapped.subarray(NONCE_LENGTH))
      ?? refuse('kek-unwrap-failed', { clause, field: 'wrapped key', expected: `a key under ${this.provider}`, got: 'another tag' });
  }
}
