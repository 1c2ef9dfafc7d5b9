/**
 * The adapter protocol under the profile `safety` (docs/safety-protocol.md). Lines, requests and outcomes are those of
 * messages.ts. The suite is the Raft library, and copies entries and snapshots without parsing them.
 */
import { z } from 'zod';
import { helloReply } from './messages.js';
import { hex, positiveU64, u32, u64 } from './values.js';

/** The longest line in either direction. Bytes travel as hex, so an entry or a snapshot may have half of it. */
export const MAX_SAFETY_LINE = 64 << 20;
/** The longest digest, in characters. */
export const MAX_DIGEST = 4096;

const optionalFlag = (meaning: string): z.ZodOptional<z.ZodBoolean> => z.boolean().optional().describe(meaning);

/** A field with a default would be a required member of the exported report, so new fields are optional. */
export const safetyDeclaration = z.object({
  proposalsOutliveTerm: z.boolean().describe('A pending proposal can still be appended in a later term of its node.'),
  encryptsState: z.boolean().default(false).describe('From the cutover on, snapshots and files are encrypted too.'),
  snapshots: z.boolean().default(false).describe('It answers `compact` and `snapshot.install`.'),
  rotation: z.boolean().default(false).describe('It takes `propose` with the source `rotation`.'),
  timers: z.boolean().default(false).describe('It answers `tick`.'),
  ownLog: optionalFlag('The store keeps its own log.'),

  partitions: optionalFlag('It answers `partition`.'),
  batches: optionalFlag('The store applies the entries of one `apply` as a batch.'),
  lateSnapshots: optionalFlag('A snapshot may be persisted while later entries are applied.'),
  lateLeadership: optionalFlag('The store may learn of a change of its leadership late.'),
  dropsProposals: optionalFlag('It answers `drop`.'),
  forwardsWrites: optionalFlag('A follower takes writes too.'),
  readIndex: optionalFlag('It answers `commit`: its read barrier waits for the commit index, not for the whole log.'),
  digests: optionalFlag('It answers `digest`.'),

  encryption: z.enum(['by-call', 'always', 'by-configuration']).optional().describe('Default: `by-call`.'),
  encryptsBelowRaft: optionalFlag('Entries and snapshots are plaintext in memory, and encrypted in files.'),
  earlierGenerations: z.array(z.object({
    name: z.string(),
    encrypts: optionalFlag('Under `by-configuration`: this generation encrypts already.'),
  })).optional().describe('Earlier releases, configurations or master keys, oldest first.'),

  loadsLog: optionalFlag('It answers `log.load` and `log.read`.'),
  syncs: optionalFlag('The store fsyncs all that it must not lose.'),
  ownSnapshot: optionalFlag('The store saves its snapshots itself, and recovers from them.'),
});
export type SafetyDeclaration = z.infer<typeof safetyDeclaration>;

/** The reply to `hello`. It needs no level and no formats. */
export const safetyHello = helloReply.pick({ protocol: true, implementation: true })
  .extend({ safety: safetyDeclaration });
export type SafetyHello = z.infer<typeof safetyHello>;

const call = z.string().describe('The name of a call, chosen by the suite.');
const ticket = z.string().describe('The name of a pending proposal, chosen by the adapter.');

/** What every `ok` of a node reports, about all nodes, once they are idle. */
export const activity = z.object({
  pending: z.array(z.object({ node: z.string(), ticket })).default([])
    .describe('All proposals that wait for `admit`; those of one node oldest first.'),
  answers: z.array(z.object({ call, error: z.string().optional(), trace: z.string().optional() })).default([])
    .describe('The calls that have ended since the last reply. A call without `error` is acknowledged.'),
  hints: z.array(z.string()).optional().describe('Likely mistakes of the adapter. A later failure mentions them.'),
});
export type Activity = z.infer<typeof activity>;

const none = z.object({});
const entry = z.object({ index: positiveU64, term: positiveU64, data: hex });
const takenSnapshot = z.object({ snapshot: z.object({ index: u64, data: hex }).optional() });

/** The operations of a node: their arguments, and the fields of `ok` beside those of `activity`. */
export const safetyOperations = {
  'open': {
    args: z.object({ directory: z.string(), kek: hex, generation: z.int().min(0).optional() }),
    ok: z.object({
      applied: u64,
      hardState: z.object({ term: u64, votedForItself: z.boolean() }).optional()
        .describe('The term and vote that the store has recovered, if it saves them itself.'),
    }),
  },
  'close': { args: none, ok: none },
  'role': {
    args: z.object({ is: z.enum(['leader', 'follower']), term: positiveU64, leader: z.string().optional() }),
    ok: none,
  },
  'propose': {
    args: z.discriminatedUnion('source', [
      z.object({ call, source: z.literal('client-write'), key: z.string(), value: z.string() }),
      z.object({ call, source: z.literal('rotation') }),
    ]),
    ok: none,
  },
  'cutover.begin': { args: z.object({ call }), ok: none },
  'cancel': { args: z.object({ call }), ok: none },
  'admit': { args: z.object({ ticket }), ok: z.object({ data: hex.optional() }) },
  'append': { args: z.object({ entries: z.array(entry).min(1) }), ok: none },
  'apply': { args: z.object({ to: positiveU64 }), ok: none },
  'read': { args: z.object({ keys: z.array(z.string()) }), ok: z.object({ values: z.array(z.string().nullable()) }) },
  'digest': {
    args: none,
    ok: z.object({ digest: z.string().max(MAX_DIGEST).optional().describe('Absent: the node has none now.') }),
  },
  'tick': { args: z.object({ ms: u32 }), ok: none },
  'compact': { args: none, ok: takenSnapshot },
  'snapshot.install': {
    args: entry,
    ok: z.object({ installed: z.boolean(), error: z.string().optional().describe('Why it was not installed.') }),
  },
  'partition': { args: z.object({ isolated: z.boolean() }), ok: none },
  'delay': { args: none, ok: none },
  'deliver': { args: none, ok: takenSnapshot },
  'drop': { args: z.object({ ticket }), ok: none },
  'commit': { args: z.object({ index: positiveU64 }), ok: none },
  'log.load': { args: z.object({ snapshot: entry.optional(), entries: z.array(entry) }), ok: none },
  'log.read': { args: none, ok: z.object({ entries: z.array(entry).optional() }) },
} as const;

export type SafetyOperation = keyof typeof safetyOperations;
export type SafetyArgs<Op extends SafetyOperation> = z.infer<(typeof safetyOperations)[Op]['args']>;
export type SafetyOk<Op extends SafetyOperation> = z.infer<(typeof safetyOperations)[Op]['ok']>;

/** The nodes of every case. */
export const NODE_IDS = ['n1', 'n2', 'n3'] as const;
