/** Mutants of the envelope, the cipher and the key store. */
import { edited, type Edit } from './edit.js';

const envelope = (text: string, instead: string): Edit => ['base/aead-envelope', text, instead];
const cipher = (text: string, instead: string): Edit => ['base/cipher', text, instead];
const store = (text: string, instead: string): Edit => ['base/key-store', text, instead];
const unknownVersion = "refuse('envelope-version-unknown', { clause, field: 'version', expected: '01', got: 'another' });";
const rebound = "refuse('key-id-rebound', { clause, field: 'key', expected: 'the one that the id had', got: 'another' });";
const openBody = 'keys.aead.open(key, nonce, aad, body)';

export const aeadEnvelopeMutants = edited({ format: 'aead-envelope' }, [
  ['envelope-key-id-little-endian', 'base/envelope-layout', 'writes and reads the key id of an envelope little-endian',
    envelope('head.set(nonce, HEADER_LENGTH);', 'head.subarray(2, 6).reverse(); head.set(nonce, HEADER_LENGTH);'),
    envelope('byteAt(envelope, 2) * 0x100_0000 + (byteAt(envelope, 3) << 16 | byteAt(envelope, 4) << 8 | byteAt(envelope, 5))',
      'byteAt(envelope, 5) * 0x100_0000 + (byteAt(envelope, 4) << 16 | byteAt(envelope, 3) << 8 | byteAt(envelope, 2))')],
  ['envelope-body-length-unchecked', 'base/envelope-encode-checks', 'encodes a body that is too short for a tag', envelope('body.length < TAG_LENGTH', 'false')],
  ['envelope-encode-length-before-version', 'base/envelope-encode-checks', 'checks the length of a body before the version when it encodes',
    envelope('// 1. Another version than 01.', "if (body.length < TAG_LENGTH) refuse('envelope-too-short', { clause, field: 'body', expected: 'at least a tag', got: 'less' });")],
  ['envelope-version-before-length', 'base/envelope-decode-checks', 'checks the version of an envelope before its length',
    envelope('// 1. Fewer than 34 bytes. This is checked before the version.', `if (envelope.length > 0 && envelope[0] !== ENVELOPE_VERSION) ${unknownVersion}`)],
  ['envelope-reserved-flag-refused', 'base/envelope-decode-checks', 'refuses an envelope with an unused flag bit',
    envelope('// 3. Everything else is accepted: any flag, key id 0, any nonce.', `if ((byteAt(envelope, 1) & 0xfe) !== 0) ${unknownVersion}`)],
  ['header-aad-without-flag', 'base/header-aad', 'leaves the flag out of the authenticated header bytes', envelope('putHeader(header, version, flag, keyId)', 'putHeader(header, version, 0x00, keyId)')],
  // Cipher
  ['tag-before-ciphertext', 'base/aead-algorithm', 'puts the tag before the ciphertext',
    cipher('keys.aead.seal(cipherKey(keys, keyId, nonce), nonce, aad, plaintext, head)', `[keys.aead.seal(cipherKey(keys, keyId, nonce), nonce, aad, plaintext, NOTHING)]
    .map((body) => Buffer.concat([head, body.subarray(plaintext.length), body.subarray(0, plaintext.length)]))[0]`),
    cipher(openBody, 'keys.aead.open(key, nonce, aad, Buffer.concat([body.subarray(TAG_LENGTH), body.subarray(0, TAG_LENGTH)]))')],
  ['aad-not-authenticated', 'base/aead-algorithm', 'encrypts and decrypts without the additional data',
    cipher('nonce, aad, plaintext, head)', 'nonce, NOTHING, plaintext, head)'), cipher(openBody, 'keys.aead.open(key, nonce, NOTHING, body)')],
  ['nonce-length-before-key-id', 'base/cipher-check-order', 'checks the length of the nonce before key id 0', cipher('keyId === 0', 'keyId === 0 && nonce.length === NONCE_LENGTH')],
  ['key-looked-up-first', 'base/cipher-check-order', 'looks up the key before it checks the nonce', cipher('nonce.length !== NONCE_LENGTH', 'keys.aeadKey(keyId) !== null && nonce.length !== NONCE_LENGTH')],
  // Sealing zeros under the same nonce gives the key stream.
  ['tag-not-verified', 'base/cipher-authenticates', 'returns the plaintext without checking the tag',
    cipher(openBody, 'keys.aead.seal(key, nonce, aad, new Uint8Array(body.length - TAG_LENGTH), NOTHING).subarray(0, -TAG_LENGTH).map((byte, at) => byte ^ body[at])')],
  ['cut-body-called-short', 'base/cipher-authenticates', 'reports a body without room for a tag as too short instead of not authentic',
    cipher('const plaintext = body.length < TAG_LENGTH', `if (body.length < TAG_LENGTH) refuse('envelope-too-short', { clause: 'base/cipher-authenticates', field: 'body', expected: 'at least a tag', got: 'less' });
  const plaintext = body.length < TAG_LENGTH`)],
  // Key store
  ['key-overwritten', 'base/key-store-set', 'replaces the key of an id by another one', store('const before = this.#loaded.get(id);', 'const before = undefined;')],
  ['key-conflict-before-length', 'base/key-store-set', 'checks for a conflict with the key of the same id before it checks the length',
    store('// 2. Another length than 32.', `const held = this.#loaded.get(id); if (held !== undefined && (bytes.length !== KEY_LENGTH || !sameKey(held.bytes, bytes))) ${rebound}`)],
  ['deleted-key-remembered', 'base/key-store-delete', 'refuses another key under the id of a deleted one',
    store('this.#loaded.get(id)?.bytes.fill(0);', '(this.gone ??= new Map()).set(id, this.get(id) ?? this.gone.get(id));'),
    store('const before = this.#loaded.get(id);', `const gone = this.gone?.get(id); if (gone !== undefined && !sameKey(gone, bytes)) ${rebound} const before = this.#loaded.get(id);`)],
  ['key-ids-sorted-as-text', 'base/key-store-ids', 'sorts the loaded key ids as text', store('.sort((a, b) => a - b)', '.sort((a, b) => (String(a) < String(b) ? -1 : 1))')],
]);
