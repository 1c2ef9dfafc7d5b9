/** Mutants of the wrapping under the KEK. */
import { edited, type Edit } from './edit.js';

const kek = (text: string, instead: string): Edit => ['base/kek', text, instead];

export const kekWrapMutants = edited({ format: 'kek-wrap' }, [
  ['kek-wrap-with-aad', 'base/kek-wrap-layout', 'authenticates a purpose byte that the format does not have',
    kek('nonce, NO_AAD, dek, nonce', 'nonce, Uint8Array.of(0x4b), dek, nonce'), kek('NO_AAD, wrapped.subarray(NONCE_LENGTH)', 'Uint8Array.of(0x4b), wrapped.subarray(NONCE_LENGTH)')],
  ['kek-wrap-nonce-at-end', 'base/kek-wrap-layout', 'puts the nonce after the tag',
    kek('return this.aead.seal(this.key, nonce, NO_AAD, dek, nonce);', 'return Buffer.concat([this.aead.seal(this.key, nonce, NO_AAD, dek, NO_AAD), nonce]);'),
    kek('wrapped.subarray(0, NONCE_LENGTH), NO_AAD, wrapped.subarray(NONCE_LENGTH)', 'wrapped.subarray(-NONCE_LENGTH), NO_AAD, wrapped.subarray(0, -NONCE_LENGTH)')],
  ['kek-unwrap-trailing-accepted', 'base/kek-unwrap-checks', 'ignores extra bytes at the end of a wrapped key',
    kek('if (wrapped.length !== WRAPPED_LENGTH)', 'wrapped = wrapped.subarray(0, WRAPPED_LENGTH); if (wrapped.length !== WRAPPED_LENGTH)')],
  ['kek-unwrap-tag-bit-ignored', 'base/kek-unwrap-checks', 'accepts a tag that differs in one bit',
    kek('// 2. Tag.', `for (let bit = 0; bit < 8 * TAG_LENGTH; bit += 1) {
    const at = WRAPPED_LENGTH - TAG_LENGTH + (bit >> 3);
    const turned = Uint8Array.from(wrapped).with(at, wrapped[at] ^ (1 << (bit & 7)));
    const dek = this.aead.open(this.key, turned.subarray(0, NONCE_LENGTH), NO_AAD, turned.subarray(NONCE_LENGTH));
    if (dek !== null) return dek;
  }`)],
  ['kek-wrap-any-length', 'base/kek-wrap-checks', 'wraps data keys of any length', kek('dek.length !== KEY_LENGTH', 'false')],
  ['kek-wrap-fixed-nonce', 'base/kek-wrap-fresh-nonce', 'wraps every key with the same nonce', kek('random(NONCE_LENGTH)', 'new Uint8Array(NONCE_LENGTH)')],
]);
