/** A scenario of the profile `safety`: steps of Raft and of clients, without expectations. */
import { z } from 'zod';
import type { SafetyDeclaration } from '../../protocol/safety.js';

export const SAFETY_SCENARIO = 'urn:cutcheck:schema:safety-scenario:1';
export const NODE_IDS = ['n1', 'n2', 'n3'] as const;
export type NodeId = (typeof NODE_IDS)[number];
const MOST_STEPS = 10_000;

const on = z.enum(NODE_IDS);
const retry = z.boolean().optional().describe('Run Raft, and repeat the call, until it is acknowledged.');

/** A step that Raft does not allow at its moment is skipped. So every subsequence of a scenario is a scenario. */
const step = z.discriminatedUnion('op', [
  z.strictObject({ on, op: z.literal('elect'), voter: on.optional().describe('Default: any that would vote for it.') }),
  z.strictObject({
    on, op: z.literal('write'), retry, overwrite: z.boolean().optional().describe('Write the first key again.'),
  }),
  z.strictObject({ on, op: z.enum(['cutover', 'rotate']), retry }),
  z.strictObject({ on, op: z.literal('admit'), nth: z.int().min(1).optional()
    .describe('1, the default: the oldest.') }),
  z.strictObject({
    on, op: z.literal('replicate'), to: on, entries: z.int().min(1).optional().describe('At most this many.'),
  }),
  z.strictObject({ on, op: z.literal('tick'), ms: z.int().min(1).max(3_600_000) }),
  z.strictObject({
    on, op: z.enum(['cancel', 'commit', 'apply', 'sync', 'compact', 'restart', 'partition', 'heal', 'pause', 'resume']),
  }),
]);
export type Step = z.infer<typeof step>;

export const safetyScenario = z.strictObject({
  $schema: z.literal(SAFETY_SCENARIO),
  title: z.string().max(500),
  steps: z.array(step).max(MOST_STEPS),
  /** What is done after the faults have ended and the cluster has recovered. It may stop a node, so it comes last. */
  ends: z.enum(['bit-flip', 'wrong-key']).optional(),
  offset: z.int().min(0).optional().describe('The byte of the entry that `bit-flip` changes. Default: the middle.'),
});
export type SafetyScenario = Omit<z.infer<typeof safetyScenario>, '$schema' | 'steps'>
  & { readonly steps: readonly Step[] };

/** The optional parts of a store, by the step that needs each. */
export const NEEDS: Readonly<Partial<Record<Step['op'], 'snapshots' | 'rotation' | 'timers'>>> = {
  compact: 'snapshots', rotate: 'rotation', tick: 'timers',
};

export const canTake = (declared: SafetyDeclaration, op: Step['op']): boolean => {
  const needed = NEEDS[op];
  return needed === undefined || declared[needed];
};
