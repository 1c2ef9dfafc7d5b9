/**
 * Operations of the node adapter protocol for the capability `admin`: the calls of an operator, on a node that leads or follows.
 *
 * There is no transport and no network: a call is answered with what it needs next, and the suite brings it. It asks the members that the node wants
 * asked, has proposals appended, replicates and applies, and polls. Messages have the members of the service's own (spec/6E-1/admin-service.md), by their names there.
 */
import { z } from 'zod';
import { unlessCrashed } from './shared.js';
import { hex, positiveU64, u32, u64 } from './values.js';

// ── Messages of the service ─────────────────────────────────────────────────────────────────────────────────

/** By key id, since JSON has no other names. */
const byKey = <Of extends z.ZodType>(of: Of) => z.record(z.string().regex(/^[0-9]+$/), of);
const writer = z.object({ full_node_id: u64, local_epoch: u32 }).partial().meta({ id: 'WriterRegistryEntry' });
const proposer = { proposer_node_id: u64, proposer_local_epoch: u32 };

/** Requests by the names of their calls. A member that is left out is 0 or empty, as in proto3. */
export const ADMIN_REQUESTS = {
  GetCapability: z.object({}),
  GetSidecarState: z.object({}),
  BootstrapEncryption: z.object({
    wrapped_storage_dek: hex, wrapped_raft_dek: hex, storage_dek_id: u32, raft_dek_id: u32, writer_batch: z.array(writer),
  }).partial(),
  RotateDEK: z.object({ purpose: u32.describe('1 storage, 2 raft.'), wrapped_new_dek: hex, new_dek_id: u32, ...proposer }).partial(),
  RegisterEncryptionWriter: z.object({ dek_id: u32, writers: z.array(writer) }).partial(),
  ResyncSidecar: z.object({ caller_full_node_id: u64 }).partial(),
  EnableStorageEnvelope: z.object(proposer).partial(),
  EnableRaftEnvelope: z.object(proposer).partial(),
} as const;
export type AdminRpc = keyof typeof ADMIN_REQUESTS;
export const ADMIN_RPCS = Object.keys(ADMIN_REQUESTS) as [AdminRpc, ...AdminRpc[]];
/** The calls that the capability `admin.enable` covers. */
export const ENABLE_RPCS: readonly AdminRpc[] = ['EnableRaftEnvelope', 'GetCapability'];

export const capabilityReport = z.object({
  encryption_capable: z.boolean(), build_sha: z.string(), sidecar_present: z.boolean(), full_node_id: u64, local_epoch: u32,
  protocol_version: u32, kek_opened: z.boolean(), raft_dek_loaded: z.boolean(), group_count: u32, applied_index: u64,
}).partial().meta({ id: 'CapabilityReport', description: 'The capabilities of a member. What it leaves out is 0, false or empty.' });
export type CapabilityReportMessage = z.infer<typeof capabilityReport>;

const verdict = z.object({ full_node_id: u64, encryption_capable: z.boolean(), build_sha: z.string(), sidecar_present: z.boolean() }).partial();

/** The members of all responses; each call has its own of them. */
export const adminResponse = z.object({
  ...capabilityReport.shape,
  applied_index: u64, was_already_active: z.boolean(), cutover_index_unknown: z.boolean(), capability_summary: z.array(verdict),
  wrapped_deks_by_id: byKey(hex), active_storage_id: u32, active_raft_id: u32, storage_envelope_active: z.boolean(), storage_envelope_cutover_index: u64,
  raft_envelope_cutover_index: u64, latest_applied_index: u64, leader_latest_applied_index: u64, writer_registry_for_caller: byKey(u32), purposes_by_id: byKey(u32),
}).partial().meta({ id: 'AdminResponse', description: 'The response of a call, with the fields that this call has.' });
export type AdminResponseMessage = z.infer<typeof adminResponse>;

// ── What a call needs next ──────────────────────────────────────────────────────────────────────────────────

/** The gRPC codes that answers have. */
export const ADMIN_CODES = ['OK', 'CANCELLED', 'UNKNOWN', 'INVALID_ARGUMENT', 'DEADLINE_EXCEEDED', 'FAILED_PRECONDITION', 'INTERNAL', 'UNAVAILABLE'] as const;
const name = z.string().min(1).max(64);

export const adminNext = z.discriminatedUnion('is', [
  z.object({ is: z.literal('probes'), members: z.array(name).min(1).describe('The raft ids of the nodes to ask for `GetCapability`.') }),
  z.object({ is: z.literal('ticket'), ticket: name.describe('A proposal that waits for its `admit`.') }),
  z.object({ is: z.literal('waits'), for: name.describe('In a word of the node\'s own, such as "apply".'), cutover: name.optional().describe('A call whose steps are taken with `cutover.step`.') }),
  z.object({ is: z.literal('forward'), to: name.describe('The node that leads. The suite makes the same call there, and uses its answer.') }),
  z.object({
    is: z.literal('answer'), code: z.enum(ADMIN_CODES),
    outcome: z.enum(['not-appended', 'applied', 'unknown']).describe('What the trailer `cutcheck-outcome` says.'),
    reasons: z.array(z.string().min(1)).min(1).optional().describe('Of a refusal.'),
    response: adminResponse.optional().describe('Of `OK`.'),
    proposer: writer.optional().describe('What the trailer `cutcheck-proposer` says: whom the entry registered, where the request named another.'),
  }),
]).meta({ id: 'AdminNext', description: 'What a call needs next, or its answer.' });
export type AdminNextMessage = z.infer<typeof adminNext>;

// ── Arguments and answers ───────────────────────────────────────────────────────────────────────────────────

const call = name.describe('As `admin` or `members.add` gave it: the node\'s own, and given once in the life of its process.');
const forwarded = z.boolean().optional().describe('True: another node has forwarded it. It is not forwarded again.');
const argsOf = <Rpc extends AdminRpc>(rpc: Rpc) => z.object({ rpc: z.literal(rpc), request: ADMIN_REQUESTS[rpc], forwarded });
export const adminArgs = z.discriminatedUnion('rpc', [
  argsOf('GetCapability'), argsOf('GetSidecarState'), argsOf('BootstrapEncryption'), argsOf('RotateDEK'), argsOf('RegisterEncryptionWriter'), argsOf('ResyncSidecar'),
  argsOf('EnableStorageEnvelope'), argsOf('EnableRaftEnvelope'),
]).meta({ id: 'AdminArgs' });
export const capabilityArgs = z.object({
  call, member: name.describe('Who answers, by its raft id.'), report: capabilityReport.nullable().describe('Null: it did not answer.'),
}).meta({ id: 'CapabilityArgs' });
export const adminCallArgs = z.object({ call }).meta({ id: 'AdminCallArgs' });
export const membersArgs = z.object({
  index: positiveU64.describe('Of the configuration; another index is another one.'),
  members: z.array(z.object({ node: name, learner: z.boolean() })),
  pending: z.boolean().describe('True: the log has a change of members that is not applied.'),
  groups: u32.describe('The number of Raft groups that share the sidecar.'),
}).meta({ id: 'MembersArgs' });
export const addMemberArgs = z.object({ node: name, learner: z.boolean() }).meta({ id: 'AddMemberArgs' });
export const resyncArgs = z.object({ response: adminResponse }).meta({ id: 'ResyncArgs' });

const began = unlessCrashed(z.object({ call, next: adminNext })).meta({ id: 'AdminReply' });
const goesOn = unlessCrashed(z.object({ next: adminNext })).meta({ id: 'AdminNextReply' });
const done = z.object({ crashed: z.string().optional() }).meta({ id: 'AdminDone' });

/** By name, as those of the levels. */
export const adminOperations = {
  'admin': { args: adminArgs, ok: began, needs: 'admin.enable', about: 'Take a call of the service, and return what it needs next, or its answer. A refusal of the call is an answer too. Calls other than `EnableRaftEnvelope` and `GetCapability` need the capability `admin`.' },
  'capability': { args: capabilityArgs, ok: goesOn, needs: 'admin.enable', about: 'Pass on the capability report of a member.' },
  'admin.poll': { args: adminCallArgs, ok: goesOn, needs: 'admin.enable', about: 'Ask what a call needs next. An answer never changes.' },
  'admin.expire': { args: adminCallArgs, ok: goesOn, needs: 'admin.enable', about: 'The caller cancels. What was not appended never will be. What was appended continues.' },
  'members': { args: membersArgs, ok: done, needs: 'admin.enable', about: 'Tell the node the members of its group.' },
  'members.add': { args: addMemberArgs, ok: began, needs: 'admin', about: 'Ask the leader whether a node may join, or a learner become a voter. It may if the answer is `OK`.' },
  'sidecar.resync': { args: resyncArgs, ok: done, needs: 'admin', about: 'Give a node the keys that the leader returned to `ResyncSidecar`. They are durable when the node answers.' },
} as const;
