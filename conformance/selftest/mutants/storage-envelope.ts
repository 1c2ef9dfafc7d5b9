/** Mutants of stored values: layout, writes and reads. */
import { edited, type Edit } from './edit.js';

const layout = (text: string, instead: string): Edit => ['base/storage-envelope', text, instead];
const read = (text: string, instead: string): Edit => ['base/storage-read', text, instead];
const write = (text: string, instead: string): Edit => ['base/write-decision', text, instead];
const unauthentic = "error instanceof Refusal && error.reason === 'authentication-failed'";

export const storageEnvelopeMutants = edited({ format: 'storage-envelope' }, [
  ['expiry-big-endian', 'base/value-header', 'writes and reads the expiry of a stored value big-endian', layout('u64le(expireAt)', 'u64le(expireAt).reverse()'), layout('getBigUint64(1, true)', 'getBigUint64(1)')],
  ['value-state-bit-3', 'base/value-header', 'reads and writes the state one bit too high', layout('state << 1', 'state << 2')],
  ['value-reserved-bits-ignored', 'base/value-header-checks', 'ignores the flag bits 3 to 7', layout('const flags = stored[0] ?? 0;', 'const flags = (stored[0] ?? 0) & 0x07;')],
  ['value-reserved-state-clear', 'base/value-header-checks', 'treats a reserved state as plaintext',
    layout('const flags = stored[0] ?? 0;', 'const found = stored[0] ?? 0; const flags = (found & 0x04) === 0 ? found : found & 0xf9;')],
  ['store-key-without-complement', 'base/store-key', 'stores the commit timestamp itself after the user key, not its complement', layout('BigInt.asUintN(64, ~commitTs)', 'commitTs')],
  ['storage-aad-without-place', 'base/storage-aad', 'does not authenticate the store key, so a value can be moved',
    layout('concat(headerAad(version, flag, keyId), header, key)', 'concat(headerAad(version, flag, keyId), header)')],
  ['storage-aad-key-before-header', 'base/storage-aad', 'puts the store key before the value header in the additional data',
    layout('concat(headerAad(version, flag, keyId), header, key)', 'concat(headerAad(version, flag, keyId), key, header)')],
  ['storage-seal-expiry-outside', 'base/storage-seal', 'does not authenticate the expiry of a value',
    layout('flag: FLAG, keyId }, header, key)', 'flag: FLAG, keyId }, encodeValueHeader({ tombstone: false, state: VALUE_STATE.sealed, expireAt: NEVER }), key)')],
  ['storage-seal-flag-set', 'base/storage-seal', 'sets a flag bit in the envelope of a stored value',
    layout('flag: FLAG, keyId', 'flag: 0x01, keyId'), layout('envelopeHead(ENVELOPE_VERSION, FLAG,', 'envelopeHead(ENVELOPE_VERSION, 0x01,')],
  ['deletion-marked-sealed', 'base/storage-clear', 'marks a deletion as encrypted', layout('tombstone: true, state: VALUE_STATE.clear', 'tombstone: true, state: VALUE_STATE.sealed')],
  ['clear-value-without-header', 'base/storage-clear', 'stores a plaintext value without its header', layout('return encodeValue({', 'return value; return encodeValue({')],
  ['value-size-limit-exclusive', 'base/value-size-limit', 'refuses a value of exactly 256 MiB', layout('length > VALUE_SIZE_LIMIT', 'length >= VALUE_SIZE_LIMIT')],
  ['value-size-unchecked', 'base/value-size-limit', 'does not limit the length of a value', layout('length > VALUE_SIZE_LIMIT', 'false')],
  // Reads
  ['clear-read-empty-lost', 'base/read-clear', 'does not find an empty plaintext value', read('return { found: true, value: plaintext };', 'return plaintext.length === 0 ? NOT_FOUND : { found: true, value: plaintext };')],
  ['envelope-read-as-clear-refused', 'base/read-clear', 'without a cipher, refuses a plaintext value that looks like an envelope',
    read('if (keys === null ||', `if (keys === null && body.length >= ENVELOPE_OVERHEAD && body[0] === ENVELOPE_VERSION) integrity('base/rebadge-guard', 'body', 'no envelope', 'one');
  if (keys === null ||`)],
  ['read-integrity-unnamed', 'base/read-sealed', 'reports the error of the cipher instead of that of the read', read(unauthentic, 'false')],
  ['read-flag-not-authenticated', 'base/read-sealed', 'reads a stored value as if its flag byte were 00', read('storageAad(envelope, stored', 'storageAad({ ...envelope, flag: 0x00 }, stored')],
  ['read-all-refusals-integrity', 'base/read-sealed', 'reports every error of an encrypted value as one of integrity', read(unauthentic, 'true')],
  ['read-sealed-bytes-given-out', 'base/read-without-cipher', 'returns the encrypted bytes if there is no cipher', read("return refuse('cipher-absent'", "return body; return refuse('cipher-absent'")],
  ['visibility-before-open', 'base/open-before-visibility', 'checks deletion and expiry before it decrypts a value',
    read('const key = storeKey(userKey, commitTs);', 'if (!isVisible(value, readTs)) return NOT_FOUND; const key = storeKey(userKey, commitTs);')],
  ['rebadge-guard-dropped', 'base/rebadge-guard', 'accepts every value that is marked as plaintext', read('else guardRebadged(keys, key, value);', '')],
  ['rebadge-guard-stored-expiry-only', 'base/rebadge-guard', 'detects an encrypted value marked as plaintext only if its expiry is unchanged', read('[expireAt, NEVER]', '[expireAt]')],
  ['rebadge-guard-trusts-body', 'base/rebadge-guard', 'uses version, flag and key id from the body to detect an encrypted value marked as plaintext',
    read('for (const keyId of keys.ids()) {', 'for (const keyId of keys.ids()) { if (body[0] !== ENVELOPE_VERSION || body[1] !== FLAG || Buffer.from(body).readUInt32BE(2) !== keyId) continue;')],
  ['expiry-at-read-visible', 'base/read-visibility', 'still finds a value at the exact time of its expiry', read('expireAt > at', 'expireAt >= at')],
  ['newer-version-visible', 'base/read-visibility', 'finds a value that was committed after the time of the read', read('if (commitTs > readTs) return NOT_FOUND;', 'if (commitTs > readTs) readTs = commitTs;')],
  // Writes
  ['write-cutover-gate-open', 'base/write-decision', 'encrypts values before the storage cutover is applied', write('cutoverGate === false', 'false')],
  ['write-unregistered-sealed', 'base/write-decision', 'encrypts a direct write before this run is registered', write("path === 'direct' && registrationGate === false", 'false')],
  ['write-replicated-held-back', 'base/write-decision', 'holds a committed entry back until this run is registered', write("path === 'direct' &&", 'true &&')],
  ['write-unregistered-before-cutover-gate', 'base/write-decision', 'checks the registration before it checks the storage cutover',
    write('cutoverGate === false', "cutoverGate === false && !(path === 'direct' && registrationGate === false)")],
  ['write-key-not-loaded-clear', 'base/write-decision', 'stores a value in plaintext if its key is missing', write('!decision.sealed', '!decision.sealed || keys.get(decision.keyId) === null')],
  ['write-nonce-before-decision', 'base/write-decision', 'uses up a nonce before it decides whether to encrypt',
    write('const decision = decideWrite(', 'const nonce = nonces.next(); const decision = decideWrite('), write('nonces.next(), key, value', 'nonce, key, value')],
]);
