/** Vector groups of the format `snapshot-header`: the first bytes of a snapshot stream, written and restored, and the token that names a snapshot. */
import { z } from 'zod';
import { hex, path, u32, u64 } from '../values.js';
import { fileGroup, format, group } from './format.js';

const stream = {
  kind: z.enum(['v1', 'v2', 'headerless', 'unknown']).optional().describe('The kind of header. It is for human readers, not for the adapter.'),
  stream: hex,
  source_fails: z.boolean().optional().describe('If true, make the read after these bytes fail with an I/O error, instead of ending the stream.'),
};
const header = {
  ceiling_ms: u64,
  cutover: u64,
  consumed: z.int().min(0).describe('The length of the header in bytes.'),
  remaining: hex.describe('The bytes after the header.'),
};

const nameOf = z.strictObject({ operation: z.literal('name'), index: u64 });
const token = u32.nullable().describe('The checksum in the token. `null`: there is no token.');

export const snapshotHeader = format('snapshot-header',
  'The header of a state-machine snapshot, and the token that names one. The chunks in which a stream arrives make no difference.', {
  'read': group('Read the header of a stream. A stream without a header gives zeros, and nothing of it is consumed.', stream, header),
  'read-rejects': group('Refuse a stream whose header is cut short or unusable, or whose source fails.', stream, header),
  'write': group('Take snapshots one after the other in one run, and return their headers.',
    {
      has_source: z.boolean().describe('Whether the snapshot writer has a source for the cutover index, such as a function that reads the sidecar.'),
      snapshots: z.array(z.strictObject({
        ceiling_ms: u64, cutover: u64.optional().describe('The index that the source returns for this snapshot. It is absent if there is no source.'),
      })).max(64),
    },
    { headers: z.array(hex) }),
  'restore': group(
    'Restore a snapshot: this header, followed by a store stream of your own or an unusable one. '
      + 'After a refusal, answer all outputs except `next_header`.',
    {
      header: hex,
      inner_ok: z.boolean().describe('Whether the store stream after the header is usable.'),
      start_ceiling_ms: u64.describe('The lease ceiling before the restore.'),
      start_cutover: u64.describe('The cutover index that an earlier restore has left.'),
    },
    {
      ceiling_ms: u64,
      restored_cutover: u64,
      next_header: hex.describe('The header of the next snapshot that the node takes, without a source for the cutover index.'),
    }),
  'token': group('Build a token, or read one. `is_token` is the looser test that distinguishes tokens from payloads. Answer it with a refusal too.',
    z.discriminatedUnion('operation', [
      z.strictObject({ operation: z.literal('encode'), index: u64, crc32c: u32 }),
      z.strictObject({ operation: z.literal('decode'), token: hex }),
    ]),
    { token: hex, index: u64, crc32c: u32, is_token: z.boolean() }),
  'payload-file': fileGroup('Name a payload file by its index, write one, or compare one with the checksum of a token.', {
    input: z.discriminatedUnion('operation', [
      nameOf,
      z.strictObject({ operation: z.literal('write'), path, payload: hex }),
      z.strictObject({ operation: z.literal('verify'), path, token_crc32c: token }),
    ]),
    observed: { file_name: z.string(), crc32c: u32.describe('For `write`, return the checksum of the payload.') },
    laid: z.discriminatedUnion('operation', [
      nameOf,
      z.strictObject({ operation: z.literal('write'), payload: hex }),
      z.strictObject({ operation: z.literal('verify'), file: hex, token_crc32c: token }),
    ]),
    seen: { file: hex.describe('The bytes of the file.') },
  }),
});
