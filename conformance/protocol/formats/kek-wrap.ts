/** Vector groups of the format `kek-wrap`: data keys under the key-encryption key, and the file that holds it. */
import { z } from 'zod';
import { hex, mode, path, u32 } from '../values.js';
import { fileGroup, format, group } from './format.js';

const unwrap = { kek: hex, wrapped: hex };

export const kekWrap = format('kek-wrap', 'Data keys wrapped under the key-encryption key.', {
  'file-checks': fileGroup('Load a key-encryption key from the file at a path, or refuse the file.', {
    input: z.strictObject({ path }),
    observed: { provider_name: z.string().describe('Return `file:` followed by the path, exactly as given.') },
    laid: z.strictObject({
      path: z.string().regex(/^[\w-][\w.-]*$/),
      kind: z.enum(['file', 'directory', 'fifo', 'symlink', 'nothing']).describe('`symlink`: a link to a file.'),
      content: hex.optional(),
      mode: mode.optional().describe('The permissions of the file, or of the target of the link.'),
    }),
  }),
  'unwrap': group('Unwrap a data key.', unwrap, { dek: hex }),
  'unwrap-rejects': group('Refuse bytes that do not unwrap.', unwrap, { dek: hex }),
  'wrap-rejects': group('Refuse to wrap bytes that are not a data key.', { kek: hex, dek: hex }, {}),
  'wrap': group(
    'Wrap the same data key `times` times, and compare the results. Each must unwrap to the data key. If one does not, the result is `invalid`.',
    { kek: hex, dek: hex, times: z.int().min(0).max(1000) },
    { wrapped_length: u32.describe('The length of each result, in bytes.'), all_outputs_differ: z.boolean(), all_nonces_differ: z.boolean() }),
});
