/** Vector groups of the format `aead-envelope`: the layout of envelopes, the checks of the cipher, the key store. */
import { z } from 'zod';
import { hex, loadedKeys, nonce, u32, u8 } from '../values.js';
import { format, group, outcome } from './format.js';

const header = { version: u8, flag: u8, key_id: u32 };
const fields = { ...header, nonce, body: hex };
const use = { keys: loadedKeys, key_id: u32, nonce: hex, aad: hex };

const operation = z.discriminatedUnion('op', [
  z.strictObject({ op: z.literal('set'), key_id: u32, key: hex.describe('The key may have a wrong length, which the key store must refuse.') }),
  z.strictObject({ op: z.enum(['get', 'delete']), key_id: u32 }),
  z.strictObject({ op: z.literal('ids') }),
]);

const done = outcome({
  present: z.boolean().optional().describe('For `get`, say whether the key store has the id.'),
  key: hex.optional().describe('For `get`, return the key if it is present.'),
  key_ids: z.array(u32).optional().describe('For `ids`, return all ids in ascending order.'),
});

export const aeadEnvelope = format('aead-envelope', 'The envelope of stored values and log payloads: its layout, the checks of the cipher, and the key store.', {
  'encode': group('Build an envelope from its fields. The body is already ciphertext and tag, so nothing is encrypted.', fields, { envelope: hex }),
  'encode-rejects': group('Refuse fields that do not form an envelope.', fields, { envelope: hex }),
  'decode': group('Split an envelope. The tag is not verified.', { envelope: hex }, fields),
  'decode-rejects': group('Refuse bytes that are not an envelope.', { envelope: hex }, fields),
  'header-aad': group('Return the header bytes that the storage layer authenticates.', header, { aad: hex }),
  'encrypt': group('Encrypt under a key of the key store, with the given nonce.', { ...use, plaintext: hex }, { body: hex }),
  'cipher-rejects': group('Refuse to encrypt or decrypt an invalid input. `keys: []` is a cipher with an empty key store.',
    z.discriminatedUnion('operation', [
      z.strictObject({ operation: z.literal('encrypt'), ...use, plaintext: hex }),
      z.strictObject({ operation: z.literal('decrypt'), ...use, body: hex }),
    ]),
    { body: hex, plaintext: hex }),
  'key-store': group('Run the operations in order on one key store, which is empty at first. Return one outcome for each. The result of the case is `valid`, even if an operation is refused.',
    { store: z.literal('empty'), operations: z.array(operation).max(256) },
    { outcomes: z.array(done) }),
});
