/** Vector groups of the format `startup-guards`: what refuses a start, each guard for itself and some of them in their order. */
import { z } from 'zod';
import { hex, path, u16, u32, u64 } from '../values.js';
import { fileGroup, format, group, outcome } from './format.js';

const row = hex.nullable().describe('The value of the registry row under this key and the node\'s low 16 bits. `null`: there is no row.');
const document = z.string().nullable().describe('The text of the sidecar. `null`: there is no file.');
const enabled = z.boolean().describe('Whether encryption is on.');
const hasPath = z.boolean().describe('Whether a path for the sidecar is configured.');
const kek = hex.nullable().describe('The KEK, or `null` if none is loaded.');
const sidecarPath = path.nullable().describe('Path of the sidecar, which need not exist. `null`: no path is configured.');
const logged = z.array(z.strictObject({ index: u64, type: z.enum(['normal', 'conf-change']), data: hex })).max(64);
const log = { compacted_through: u64.optional().describe('The log begins after this index.'), log: logged.nullable().optional().describe('The entries of the log, or `null` if there is no log. An empty range needs none.') };
const runtime = z.boolean().describe('Whether this process runs the Raft group. If not, there is nothing to check.');
const machine = z.enum(['reports', 'cannot-report', 'absent']).describe('Whether the state machine can say which cutover index it restored.');

export const startupGuards = format('startup-guards', 'The guards that refuse a start: each alone, and some of them in their order.', {
  'epoch-against-registry': group(
    'Compare the epoch of the active storage key with the registry row of the node. The result of the case is that of `before_bump`.',
    { dek_id: u32, full_node_id: u64, local_epoch: u16, row, storage_envelope_active: z.boolean(), store_fault: z.boolean().optional().describe('If true, make every read of the registry fail.') },
    {
      before_bump: outcome({}).describe('The verdict of step 8 of the start, which allows an epoch equal to that of the row.'),
      after_replay: outcome({}).describe('The verdict of step 11, which refuses an equal epoch. Use `local_epoch` as it is, without adding 1.'),
      strict: outcome({}).describe('The verdict of the exported function of elastickv: as `after_replay`, but the row of another node counts as missing.'),
    }),
  'node-id-collision': group('Refuse if there are two different node ids with the same low 16 bits.', { full_node_ids: z.array(u64).max(64) }, {}),
  'member-collision': group(
    'Derive the node ids from the names of the members, and refuse if two collide. An empty name is not a member. A process without a Raft group has no members.',
    { groups: z.int().min(0).max(64), members: z.array(z.string()).max(64) }, {}),
  'start': fileGroup('Run steps 3 to 6 of the start in their order, from the encryption flag to the probe of the file system.', {
    input: z.strictObject({ enabled, path: sidecarPath, key_source: z.boolean().describe('Whether a KEK is configured.'), kek }),
    observed: {},
    laid: z.strictObject({
      enabled, path: hasPath, key_source: z.boolean(), document,
      kek: z.enum(['matching', 'other', 'absent']).describe('Whether it unwraps the keys of the document.'),
      kek_bytes: hex.optional(),
      parent_directory: z.literal('absent').optional().describe('The directory of the sidecar is missing.'),
    }),
  }),
  'cutover-against-snapshot-stream': group(
    'Compare the header of the newest snapshot with the sidecar.',
    { sidecar_cutover: u64.describe('The cutover index of the sidecar, or 0 if it has none or does not exist.'), stream: hex.describe('The beginning of the snapshot.') }, {}),
  'cutover-against-restored': group(
    'Compare the cutover index that the state machine restored with the sidecar.',
    { document, enabled, path: hasPath, restored: u64, runtime, state_machine: machine }, {}),
  'sidecar-behind-log-start': group(
    'Run steps 12 and 13 of the start: the guard for a lagging sidecar, then that for the restored cutover index.',
    {
      applied_index: u64, document, enabled, path: hasPath, restored: u64, runtime,
      engine: z.boolean().describe('Whether there is a Raft core that can be asked for the log.'),
      scan: z.enum(['hit', 'no-hit', 'fails', 'absent']).describe('Make the search for key changes find one (`hit`), find none, or fail. With `absent`, the log cannot be searched.'),
      earlier_error: z.boolean().describe('True: an earlier step of this start has refused.'),
    }, {}),
  'load-epochs': fileGroup('Run steps 9 and 10 of the start: check the recorded cutover, load the keys, and raise the epochs.', {
    input: z.strictObject({ enabled, path: sidecarPath, groups: z.int().min(0).max(64).describe('The number of Raft groups that share the sidecar.'), kek, raft_id: z.string() }),
    observed: {
      wired: z.boolean().describe('Whether encryption is set up: it is on, and the node has a KEK and a path for its sidecar.'),
      storage_epoch: u16, raft_epoch: u16,
      first_storage_nonce: hex, first_raft_nonce: hex,
      dispatch_cutover: u64.describe('Entries above this index are unwrapped. Before the cutover, return 18446744073709551615.'),
      wraps_proposals: z.boolean(),
      loaded_key_ids: z.array(u32).describe('The ids of the keys in memory, in ascending order. Always return it, also with a refusal, and as `[]` if no key was loaded.'),
      cached_has_storage_dek: z.boolean(), cached_storage_dek_id: u32.describe('The active storage key that the node has in memory, or 0.'), cached_storage_active: z.boolean(),
    },
    laid: z.strictObject({ document, enabled, path: hasPath, groups: z.int().min(0).max(64), kek: kek.optional(), raft_id: z.string() }),
    seen: { sidecar: z.string().nullable().describe('The text of the file afterwards.') },
  }),
  'raft-epoch-against-registry': group(
    'Compare the raft epoch of this run with the registry row of the active raft key. Without a cutover or a raft key, the result is `valid`.',
    { active_raft_dek_id: u32, cutover: u64.describe('The recorded cutover index, or 0.'), raft_epoch: u16, raft_id: z.string(), row }, {}),
  'process-start-registration': group(
    'Run step 15 of the start: compare the storage epoch with the last one in the row, where a missing row counts as 0. Skip the comparison, and return false for `registered` and `waits`, unless the node is wired, has a storage key, and its storage envelope is active.',
    { active_storage_dek_id: u32.describe('The active storage key, or 0.'), local_epoch: u16, raft_id: z.string(), row, storage_envelope_active: z.boolean(), wired: z.boolean().describe('Whether encryption is set up: it is on, and the node has a KEK and a path for its sidecar.') },
    {
      committed_at_this_epoch: z.boolean().describe('Whether the row names exactly this node and this epoch.'),
      registered: z.boolean().describe('True if the epochs were compared, and are equal.'), waits: z.boolean().describe('True if they were compared, and the row is lower: the node must register first.'),
    }),
  'registration-committed': group(
    'Decide whether exactly this registration has committed: this node and this epoch.',
    { dek_id: u32, full_node_id: u64, local_epoch: u16, row }, { committed: z.boolean() }),
  'log-scan': group(
    'Look for an entry that changes keys. The answer is `halt` if the range ends after the end of the log. The node then does not start.',
    { after: u64.describe('Search the entries after this index.'), through: u64.describe('End the search with the entry at this index.'), ...log },
    { hit: z.boolean(), aborts: z.boolean().describe('Return true if the result is `halt`.') }),
  'sidecar-behind-log': group(
    'Refuse a sidecar that has missed an applied change of keys. Search even if `sidecar_index` is 0: only the start, which calls this function, exempts that index.',
    { applied_index: u64, sidecar_index: u64, scanner: z.enum(['present', 'absent']).describe('`absent`: the log cannot be searched.'), ...log }, {}),
});
