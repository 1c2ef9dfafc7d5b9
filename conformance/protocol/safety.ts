/**
 * The adapter protocol under the profile `safety` (docs/safety-protocol.md). Lines, requests and outcomes are those of
 * messages.ts. The suite is the Raft library, and copies entries and snapshots without parsing them.
 */
import { z } from 'zod';
import { helloReply } from './messages.js';
import { hex, positiveU64, u32, u64 } from './values.js';

export const safetyDeclaration = z.object({
  proposalsOutliveTerm: z.boolean().describe('A pending proposal can still be appended in a later term of its node.'),
  encryptsState: z.boolean().default(false).describe('From the cutover on, snapshots and files are encrypted too.'),
  snapshots: z.boolean().default(false).describe('It answers `compact` and `snapshot.install`.'),
  rotation: z.boolean().default(false).describe('It takes `propose` with the source `rotation`.'),
  timers: z.boolean().default(false).describe('It answers `tick`.'),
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
  answers: z.array(z.object({ call, error: z.string().optional() })).default([])
    .describe('The calls that have ended since the last reply. A call without `error` is acknowledged.'),
});
export type Activity = z.infer<typeof activity>;

const none = z.object({});

/** The operations of a node: their arguments, and the fields of `ok` beside those of `activity`. */
export const safetyOperations = {
  'open': { args: z.object({ directory: z.string(), kek: hex }), ok: z.object({ applied: u64 }) },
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
  'append': {
    args: z.object({ entries: z.array(z.object({ index: positiveU64, term: positiveU64, data: hex })).min(1) }),
    ok: none,
  },
  'apply': { args: z.object({ to: positiveU64 }), ok: none },
  'read': { args: z.object({ keys: z.array(z.string()) }), ok: z.object({ values: z.array(z.string().nullable()) }) },
  'tick': { args: z.object({ ms: u32 }), ok: none },
  'compact': { args: none, ok: z.object({ snapshot: z.object({ index: u64, data: hex }).optional() }) },
  'snapshot.install': {
    args: z.object({ index: positiveU64, term: positiveU64, data: hex }),
    ok: z.object({ installed: z.boolean() }),
  },
} as const;

export type SafetyOperation = keyof typeof safetyOperations;
export type SafetyArgs<Op extends SafetyOperation> = z.infer<(typeof safetyOperations)[Op]['args']>;
export type SafetyOk<Op extends SafetyOperation> = z.infer<(typeof safetyOperations)[Op]['ok']>;
