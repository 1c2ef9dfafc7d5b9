/** Vector groups of the format `raft-dispatch`: committed entries, applied, passed over, dropped, or halting the replica. */
import { z } from 'zod';
import { hex, loadedKeys, positiveU64, registryRow, u32, u64 } from '../values.js';
import { format, group } from './format.js';

const MOST_ENTRIES = 64;

const entry = z.strictObject({
  index: u64,
  type: z.enum(['normal', 'conf-change', 'conf-change-v2', 'other']).describe('Both `conf-change` types are membership changes. `other` stands for any further type that a Raft library has.'),
  data: hex,
}).meta({ id: 'CommittedEntry' });
const entries = z.array(entry).max(MOST_ENTRIES);
/** As a log has them: nothing stands at index 0. */
const logged = z.array(entry.extend({ index: positiveU64 })).max(MOST_ENTRIES);
export type CommittedEntryFields = z.infer<typeof entry>;

/** `null`: there is no cipher. `[]` is a cipher over an empty store. */
const keys = loadedKeys.nullable().describe('`null`: there is no cipher. `[]`: a cipher with an empty key store.');
const cutover = u64.nullable().describe('Entries above this index are unwrapped. Unlike in the sidecar, 0 means that all are. With `null` or 18446744073709551615, none is.');

const stateMachine = z.strictObject({
  takes_index: z.boolean().describe('If true, record `set_index` before each payload that is applied for the first time. A reapplied lease gets no `set_index`.'),
  classifies_volatile: z.boolean().describe('Whether it can say which payloads are volatile. If not, none is.'),
  answers: z.record(hex, z.string()).optional().describe('Maps a payload to the answer of the double: `ordinary error`, `halt with …`, or `halt request without an error`, which does not halt. Other payloads get no error.'),
}).meta({ id: 'StateMachineDouble', description: 'Build a test double of the state machine that behaves like this, and records its calls.' });

/** The result of applying one entry. */
const appliedEntry = z.object({
  index: u64,
  outcome: z.enum(['apply', 'skip', 'drop', 'reapply', 'halt']),
  reasons: z.array(z.string()).optional(),
  applied_after: u64,
  payload: hex.optional().describe('The payload that the state machine got, if it got one.'),
});
const call = z.union([z.strictObject({ set_index: u64 }), z.strictObject({ apply: hex })]);

const run = { applied_before: u64, cutover, entries, keys, state_machine: stateMachine };
const ran = {
  applied_after: u64,
  events: z.array(call).describe('The calls that the state machine got, in order.'),
  outcomes: z.array(appliedEntry).describe('Return one outcome for each entry, up to the first halt.'),
};

export const raftDispatch = format('raft-dispatch', 'What a replica does with committed entries. The result is `halt` if the replica halts, and `skip` if the only entry does not reach the state machine.', {
  'single': group('Apply one entry, with a fixed cutover index.', run, ran),
  'sequence': group('Apply several entries in order, up to the first halt.', run, ran),
  'index-hand-over': group('Apply entries to a state machine that gets the index of each payload.', run, ran),
  'duplicates': group('Apply entries that are at or below the applied index.', run, ran),
  'state-machine-halt': group('Apply entries to a state machine that answers with an ordinary error, or demands a halt.', run, ran),
  'cold-start': group('Find where replay begins after a restart.', {
    log: logged.describe('The whole log, from index 1 on.'), committed: u64, durable_applied: u64, cutover, keys,
  }, {
    start_after: u64.describe('Replay begins with the entry after this one.'),
    replayed: z.array(hex).describe('The volatile payloads up to `start_after`, which the state machine gets again.'),
  }),
  'with-state-machine': group('Apply entries to a node with its state machine, sidecar and registry. Both epochs are 0, and the applied index is one below the first entry. The node starts empty, or with a sidecar and an empty registry. With a sidecar, '
    + 'the registry counts as complete up to the index of the sidecar.', {
    clock: z.string().regex(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/).describe('Stop the clock of the node at this time, in UTC.'),
    kek: hex, start_document: z.string().nullable(), entries: logged,
  }, {
    outcomes: z.array(appliedEntry.extend({
      response: z.enum(['none', 'error']).optional().describe('If the state machine got the entry and did not halt, say whether it answered with an ordinary error.'),
      response_reasons: z.array(z.string()).optional(),
      cutover_after: z.union([u64, z.literal('none')]).describe('The cutover index for the next entry.'),
      sidecar_index_after: u64.optional().describe('The applied index in the sidecar after this entry. Leave it out if there is no sidecar.'),
    })),
    sidecar: z.string().nullable(), rows: z.array(registryRow), loaded_key_ids: z.array(u32),
  }),
});
