/** A scenario of the profile `safety`: steps of Raft and of clients, without expectations. */
import { z } from 'zod';
import { NODE_IDS } from '../../protocol/safety.js';

export const SAFETY_SCENARIO = 'urn:cutcheck:schema:safety-scenario:1';
export type NodeId = (typeof NODE_IDS)[number];
const MOST_STEPS = 10_000;
export const MOST_EARLIER_GENERATIONS = 4;

const on = z.enum(NODE_IDS);
const nth = z.int().min(1).optional().describe('1, the default: the oldest.');
const overwrite = z.boolean().optional().describe('Write the first key again.');
const tickMs = z.int().min(1).max(1_000).optional();
const client = {
  retry: z.boolean().optional().describe('Run Raft, and repeat the call up to five times, until it is acknowledged.'),
  patient: z.boolean().optional().describe('With `retry`: if no fault is in force, go on for a minute.'),
  required: z.boolean().optional().describe('With `retry`: as `patient`, and a failure then violates progress.'),
  tickMs: tickMs.describe('With `retry`: each attempt is followed by a tick of this length, as with `afterCall`.'),
};

/** A step that Raft does not allow at its moment is skipped. So every subsequence of a scenario is a scenario. */
const step = z.discriminatedUnion('op', [
  z.strictObject({ on, op: z.literal('elect'), voter: on.optional().describe('Default: any that would vote for it.') }),
  z.strictObject({
    on, op: z.literal('write'), ...client, overwrite, long: z.boolean().optional().describe('Write 4 KiB.'),
    constant: z.boolean().optional().describe('The value is one repeated character.'),
  }),
  z.strictObject({ on, op: z.literal('forward'), overwrite }),
  z.strictObject({ on, op: z.enum(['cutover', 'rotate']), ...client }),
  z.strictObject({ on, op: z.enum(['admit', 'drop']), nth }),
  z.strictObject({
    on, op: z.literal('replicate'), to: on, entries: z.int().min(1).optional().describe('At most this many.'),
  }),
  z.strictObject({
    on, op: z.literal('tick'), ms: z.int().min(1).max(3_600_000),
    afterCall: z.boolean().optional().describe('It ends the batching window of a call.'),
  }),
  z.strictObject({
    on, op: z.literal('sync'),
    tickMs: tickMs.describe('While a call is unanswered, a tick of this length follows, and Raft runs again.'),
  }),
  z.strictObject({
    on,
    op: z.enum([
      'cancel', 'commit', 'apply', 'compact', 'restart', 'partition', 'heal', 'pause', 'resume', 'delay', 'deliver',
      'upgrade',
    ]),
  }),
]);
export type Step = z.infer<typeof step>;

/** What a crash can interrupt. `call` is any other request, such as the start of a write. */
export const CRASH_OPERATIONS =
  ['start', 'upgrade', 'append', 'apply', 'compaction', 'install', 'timer', 'call'] as const;
export type CrashOperation = (typeof CRASH_OPERATIONS)[number];

/** The states of spec/safety/disk.md, the weakest first. All but the first are power losses. */
export const CRASH_KINDS =
  ['process-crash', 'power-loss', 'names-kept', 'torn-append', 'first-pages', 'last-pages'] as const;
export type CrashKind = (typeof CRASH_KINDS)[number];

/** The named state is checked first, and then the others of its step. */
const crashPoint = z.strictObject({
  on,
  kind: z.enum(CRASH_KINDS),
  during: z.enum(CRASH_OPERATIONS).describe('The crash is in the last step that has this operation.'),
  after: z.string().max(1000).optional().describe('The system call that the crash follows. Default: the reply.'),
  afterWriteback: z.boolean().optional().describe('All that was written before this request has reached the disk.'),
});
export type CrashPoint = z.infer<typeof crashPoint>;

export const safetyScenario = z.strictObject({
  $schema: z.literal(SAFETY_SCENARIO),
  title: z.string().max(500),
  generation: z.int().min(0).max(MOST_EARLIER_GENERATIONS - 1).optional()
    .describe('The earlier generation in which all nodes start: 0 is the oldest. Default: the newest.'),
  steps: z.array(step).max(MOST_STEPS),
  crash: crashPoint.optional().describe('The scenario ends in a crash inside an operation. It needs `--crash all`.'),
  /** What is done after the faults have ended and the cluster has recovered. It may stop a node, so it comes last. */
  ends: z.enum([
    'bit-flip', 'wrong-key', 'wrong-then-right-key', 'key-search', 'restore', 'old-plaintext', 'snapshot-bit-flip',
  ]).optional(),
  offset: z.int().min(0).optional().describe('The byte that a bit flip changes. Default: the middle.'),
  sweep: z.enum(['forward', 'backward']).optional()
    .describe('Bit flips go through a padded entry or snapshot from one end, with a new write for each flip.'),
  knownLeaks: z.array(z.string().max(10_000)).max(100).optional()
    .describe('The messages of leaks that do not end the scenario, as a list of known failures has them.'),
});
export type SafetyScenario = Omit<z.infer<typeof safetyScenario>, '$schema' | 'steps'>
  & { readonly steps: readonly Step[] };
export type Ending = NonNullable<SafetyScenario['ends']>;
