/** Whole lines of the profile `safety`, composed of the parts that suite and kit validate, for `schemas/safety`. */
import { z } from 'zod';
import { helloArgs, outcomes, request } from './messages.js';
import { activity, safetyHello, safetyOperations } from './safety.js';

interface Message {
  readonly op: string;
  readonly isOfNode: boolean;
  readonly args: z.ZodType;
  readonly ok: z.ZodType;
}

const none = z.object({});
const hello = helloArgs.pick({ protocol: true, suite: true, dataRoot: true, kek: true, nodeIds: true })
  .extend({ safety: z.literal(true).optional().describe('Absent: the suite has not chosen a profile yet.') });

export const safetyMessages: readonly Message[] = [
  { op: 'hello', isOfNode: false, args: hello, ok: safetyHello },
  { op: 'reset', isOfNode: false, args: none, ok: none },
  { op: 'bye', isOfNode: false, args: none, ok: none },
  ...Object.entries(safetyOperations)
    .map(([op, { args, ok }]) => ({ op, isOfNode: true, args, ok: activity.extend(ok.shape) })),
];

const { id } = request.shape;
const node = z.string().describe('One of `nodeIds` of `hello`.');

export const safetyRequest = z.union(safetyMessages
  .map(({ op, isOfNode, args }) => z.object({ id, op: z.literal(op), ...isOfNode && { node }, args })));

const halted = z.object({
  reasons: z.array(z.string().min(1)).min(1).describe("The store's own words."),
  trace: z.string().optional().describe('A stack trace.'),
}).describe('The node stops, or refuses to start.');

export const safetyReply = z.xor([
  z.object({ id, ok: outcomes.ok }),
  z.object({ id, halted }),
  z.object({ id, unsupported: outcomes.unsupported }),
  z.object({ id, fault: outcomes.fault }),
]);
