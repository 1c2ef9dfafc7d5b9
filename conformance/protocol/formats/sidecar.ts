/** Vector groups of the format `sidecar`: the state beside the store, its text and its file, and the filling of a key store from it. */
import { z } from 'zod';
import { hex, loadedKey, loadedKeys, mode, path, u16, u32, u64 } from '../values.js';
import { fileGroup, format, group } from './format.js';

const entry = z.object({
  purpose: z.string().describe('The purpose as written, which may be invalid.'),
  wrapped: hex.nullable().describe('The wrapped key. Keep `null` apart from empty bytes.'),
  created: z.string(),
  local_epoch: u16,
}).meta({ id: 'SidecarEntry', description: 'One data key of a sidecar.' });

export const sidecarState = z.object({
  version: z.int(),
  raft_applied_index: u64,
  storage_envelope_active: z.boolean(),
  storage_envelope_cutover_index: u64,
  raft_envelope_cutover_index: u64,
  active: z.object({ storage: u32, raft: u32 }),
  keys: z.record(z.string(), entry).nullable().describe('Maps each key id, exactly as written, to its entry. Keep `null` apart from an empty map.'),
}).meta({ id: 'SidecarState', description: 'The content of a sidecar.' });

/** A file, as its text or, where that is not UTF-8, as its bytes; and what else a group takes. */
const file = <More extends z.core.$ZodLooseShape>(more: More) => z.union([
  z.strictObject({ document: z.string().describe('The text of the file, which is UTF-8.'), ...more }),
  z.strictObject({ document_hex: hex.describe('The bytes of the file, if they are not UTF-8.'), ...more }),
]);
const document = file({});
const read = {
  state: sidecarState,
  rewritten: z.string().describe('The text that a writer would write for this state.'),
};

// No path out of the directory, and nothing hidden in it.
const name = z.string().regex(/^[\w-][\w.-]*$/);
/** Something in a directory before a write. */
const before = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('file'), name, mode }),
  z.strictObject({ kind: z.literal('symlink'), name, to: name }),
  z.strictObject({ kind: z.literal('directory'), name, contains: name.optional().describe('A file in it. Absent: it is empty.') }),
]);
/** Something in a directory after a write. */
const after = z.object({
  name: z.string(),
  kind: z.enum(['file', 'symlink', 'directory', 'other']),
  mode: mode.optional(),
  content: z.enum(['new-state', 'other']).optional().describe('Whether the file has the text of the written state.'),
});
const notFound = z.boolean().describe('Whether the refusal came because there is nothing at the path.');
const u32Id = { dek_id: u32 };

export const sidecar = format('sidecar', 'The sidecar: its text, its validation, its files, and the keys that are loaded from it.', {
  'serialise': group('Write a state. The written version is 2, whatever the state says.', { state: sidecarState }, { text: z.string() }),
  'serialise-rejects': group('Refuse to write a state that a reader would refuse.', { state: sidecarState }, { text: z.string() }),
  'read-accepts': group('Read a document, and write its state again.', document, read),
  'read-rejects': group('Refuse a document because of its text, its version, an entry or an active id.', document, read),
  'json-rules': group(
    'Read a document, or refuse it, by the rules of JSON. Where `base/sidecar-json` leaves a choice, the suite expects the alternative that you declared.', document, read),
  'hydrate': group('Unwrap every key of a sidecar, and set it in a key store. `loaded` is the key store afterwards, by ascending id.',
    file({ kek: hex, preloaded: loadedKeys.describe('The keys that the key store has at first.') }), { loaded: z.array(loadedKey) }),
  'file-state': fileGroup('Try to read a sidecar that is missing or unreadable. Refuse, and return `not_found` too.', {
    input: z.strictObject({ path }),
    observed: { not_found: notFound },
    laid: z.strictObject({ at_path: z.enum(['nothing', 'directory', 'parent directory missing']) }),
  }),
  'write-effects': fileGroup('Write a state to a path, durably.', {
    input: z.strictObject({ path, state: sidecarState }),
    observed: {},
    laid: z.strictObject({ before: z.array(before).max(16), file_name: z.string().regex(/^[\w-][\w.-]*(?:\/[\w-][\w.-]*)?$/), state: sidecarState }),
    seen: { after: z.array(after).describe('The content of the directory afterwards, by name.') },
  }),
  'bump-epoch': fileGroup('Raise the epoch of one key in the sidecar at a path by 1. A refusal leaves the file as it was.', {
    input: z.strictObject({ path: path.or(z.literal('')).describe('An empty text means that no path is configured.'), ...u32Id }),
    observed: { local_epoch: u16.describe('The new epoch.'), not_found: notFound },
    laid: z.union([file(u32Id), z.strictObject({ path: z.literal(''), ...u32Id }), z.strictObject({ at_path: z.enum(['nothing', 'directory']), ...u32Id })]),
    seen: { text: z.string().describe('The text of the file afterwards.') },
  }),
});
