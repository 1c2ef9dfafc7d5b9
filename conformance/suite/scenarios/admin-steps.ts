/**
 * Shapes of the steps with the capability `admin`: the calls of an operator, the answers of the members that a call wants asked, and what nodes hear
 * of their configuration.
 *
 * A call has one name. Where it brings an entry, the name is that of its ticket too, and where it runs the cutover, that of the call that is stepped.
 */
import { z } from 'zod';
import { ADMIN_RPCS } from '../../protocol/admin-operations.js';
import { u32 } from '../../protocol/values.js';
import { checks, may, pattern, save } from './expectations.js';
import { unless } from './leader-steps.js';
import { name, node, nodes, replica } from './payloads.js';

const call = name.describe('The name of a call.');
const onlyIf = name.optional().describe('Skip this step if the thing with this name (a ticket, call, entry or snapshot) does not exist. Its checks are then not run, unless its own ticket or call was refused: they see that refusal.');
const joining = z.string().regex(/^n[1-9][0-9]{0,8}$/)
  .describe('A node, or a raft id beyond n9 that is never started: n24291 has the 16-bit id of n2.');
const around = { if: onlyIf, unless, checks, save, may };
const message = z.record(z.string(), pattern);

export const adminStepShapes = {
  'members': z.strictObject({
    on: nodes, op: z.literal('members'), voters: z.array(joining), learners: z.array(joining).optional(),
    pending: z.literal(true).optional().describe('True: the log has a change of members that is not applied.'), groups: u32.optional().describe('1.'), ...around,
  }).describe('The members that the Raft core reports to the node. Other members than last time are another configuration.'),
  'admin': z.strictObject({
    on: replica, op: z.literal('admin'), rpc: z.enum(ADMIN_RPCS), request: message.optional().describe('May contain the lookups of patterns. `{"$wrapped": KEY}` is a key, wrapped under the KEK of the run.'),
    forwarded: z.literal(true).optional(), call: name.describe('The name of the call, for later steps.'), ...around,
  }),
  'capability': z.strictObject({
    on: replica, op: z.literal('capability'), call, of: node.optional().describe('The member that answers. Left out: all members that the node still wants to ask.'),
    says: message.nullable().optional().describe('Replaces single values of the report. Null: the member does not answer.'), ...around,
  }).describe('The suite asks the member (`GetCapability`), and passes on its report. The outcome is that of the last one.'),
  'admin.poll': z.strictObject({ on: replica, op: z.literal('admin.poll'), call, ...around }),
  'admin.expire': z.strictObject({ on: replica, op: z.literal('admin.expire'), call, ...around }),
  'members.add': z.strictObject({
    on: replica, op: z.literal('members.add'), member: joining, learner: z.literal(true).optional(), call: name.describe('The name of the call, for later steps.'), ...around,
  }),
  'sidecar.resync': z.strictObject({
    on: replica, op: z.literal('sidecar.resync'), from: call.describe('An answered `ResyncSidecar`.'),
    says: message.optional().describe('Replaces single fields of the reply, for a resync that must fail.'), ...around,
  }),
} as const;
export type AdminOp = keyof typeof adminStepShapes;

export const isAdminOp = (op: string): op is AdminOp => Object.hasOwn(adminStepShapes, op);
