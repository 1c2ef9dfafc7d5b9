/** What the operations of several levels share: an entry of the log, arguments and answers without members, and the death of a node on a virtual disk. */
import { z } from 'zod';
import { hex, positiveU64, u64 } from './values.js';

/** One entry of the log. */
export const logEntry = z.object({
  index: positiveU64,
  term: positiveU64,
  type: z.enum(['normal', 'conf-change']).describe('`conf-change`: a `ConfChange` of etcd\'s raftpb. If your store encodes membership changes differently, skip it, and count the entry as applied.'),
  data: hex.describe('The data of the entry, as in the log. It is empty for the no-op of a new leader.'),
}).meta({ id: 'LogEntry' });
export type LogEntryMessage = z.infer<typeof logEntry>;

/** The result of applying one entry. */
export const applied = z.object({
  index: u64,
  outcome: z.enum(['apply', 'skip', 'drop', 'reapply']).describe('`apply`: the state machine got the entry. `skip`: it did not, but the applied index advanced, as for a no-op. `drop`: the entry was applied before, and is ignored. `reapply`: it was applied before, and the state machine got it again.'),
  refused: z.array(z.string().min(1)).optional().describe('The reasons, if the state machine refused it with an ordinary error.'),
}).meta({ id: 'Applied' });

export const noArgs = z.object({}).meta({ id: 'NoArgs' });
export const nothing = z.object({}).meta({ id: 'Nothing' });

export const crashed = z.string().optional().describe('On a virtual disk, name the crash point that ended the operation. For `crash.now`, answer "now".');

export const byKit = z.boolean().optional()
  .describe('A kit sets this if it has answered because the store lacks an optional method. The report marks the check.');

/** Members of `ok` of which some may not be missing, unless the node crashed instead. */
export const unlessCrashed = <Members extends z.ZodObject>(members: Members) =>
  z.union([z.object({ crashed: z.string().describe('On a virtual disk, name the crash point that ended the operation.') }), members]);
