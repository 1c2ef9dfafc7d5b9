/** Vector groups of the format `storage-envelope`: stored values, how they are written and how they are read. */
import { z } from 'zod';
import { hex, loadedKeys, positiveU64, u16, u32, u64, u8 } from '../values.js';
import { format, group } from './format.js';

const header = {
  tombstone: z.boolean(),
  state: z.int().min(0).max(3).describe('0 means plaintext, and 1 encrypted. The other values are reserved.'),
  expire_at: u64.describe('The expiry time in milliseconds, or 0 if the value never expires.'),
};
const value = { user_key: hex, value: hex, expire_at: u64 };
const deletion = { user_key: hex, delete: z.literal(true).describe('Write a tombstone, which has neither a value nor an expiry time.') };
const gate = z.boolean().nullable().describe('Whether the gate is open, or `null` if the store has no such gate.');
/** Under which key a value is sealed, and the first nonce. */
const sealing = { key_id: u32, node_id16: u16, local_epoch: u16, write_count: positiveU64 };
/** The same, where it has no effect. */
const unused = { key_id: u32.optional(), node_id16: u16.optional(), local_epoch: u16.optional(), write_count: positiveU64.optional() };

export const storageEnvelope = format('storage-envelope', 'A stored value: its header, its additional data, writes and reads.', {
  'value-encode': group('Build a stored value from its parts.', { ...header, body: hex }, { stored: hex }),
  'value-decode': group('Split a stored value, or refuse it.', { stored: hex }, { ...header, body: hex }),
  'store-key': group('Build the key under which a version is stored.', { user_key: hex, commit_ts: u64 }, { store_key: hex }),
  'aad': group('Build the additional data of an encrypted value, and the header bytes in it.',
    { version: u8, flag: u8, key_id: u32, ...header, store_key: hex },
    { aad: hex, header: hex }),
  'write': group('Return the stored bytes for one value, a deletion, or a batch of both. Encrypted items take consecutive nonces from `write_count` on.',
    z.union([
      z.strictObject({ keys: loadedKeys, ...sealing, commit_ts: u64, ...value }),
      z.strictObject({ keys: loadedKeys, ...sealing, commit_ts: u64, batch: z.array(z.union([z.strictObject(value), z.strictObject(deletion)])) }),
      z.strictObject({ keys: z.null().describe('The store has no cipher.'), ...unused, commit_ts: u64, ...value }),
      z.strictObject({ keys: loadedKeys.nullable(), ...unused, commit_ts: u64, ...deletion }),
      z.strictObject({ keys: z.null(), ...unused, commit_ts: u64, batch: z.array(z.union([z.strictObject(value), z.strictObject(deletion)])) }),
    ]),
    { store_key: hex, stored: z.union([hex, z.array(hex)]).describe('For a batch, return a list in the order of its items.') }),
  'value-size': group('Check the length of a plaintext value before it is written.', { value_length: z.int().min(0) }, {}),
  'read': group('Read one version at `read_ts`. "Not found" is not a refusal.',
    { keys: loadedKeys.nullable().describe('`null`: the store has no cipher.'), user_key: hex, commit_ts: u64, stored: hex, read_ts: u64 },
    { found: z.boolean(), value: hex.describe('Return the value only if it was found.') }),
  'write-decision': group('Write a value, and say whether it was encrypted. Choose key, value and nonces yourself.',
    {
      has_cipher: z.boolean(),
      active_key: z.enum(['loaded', 'not loaded', 'none']).describe('`not loaded`: there is an active id, and the key store does not have its key.'),
      cutover_gate: gate,
      registration_gate: gate,
      path: z.enum(['direct', 'replicated']).describe('`direct`: a put or expiry call of the store. `replicated`: a committed entry.'),
      factory: z.literal('exhausted').optional().describe('Use a nonce factory that has no nonce left.'),
    },
    {
      sealed: z.boolean(),
      nonces_used: z.int().min(0).describe('The number of nonces that were taken. Answer it with a refusal too.'),
    }),
});
