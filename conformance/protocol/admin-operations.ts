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
  RotateDEK: z.object({ purpose: u32.describe('1 for a storage key, 2 for a raft key.'), wrapped_new_dek: hex, new_dek_id: u32, ...proposer }).partial(),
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
}).partial().meta({ id: 'CapabilityReport', description: 'The answer of a member to `GetCapability`. An absent field counts as 0, false or empty.' });
export type CapabilityReportMessage = z.infer<typeof capabilityReport>;

const verdict = z.object({ full_node_id: u64, encryption_capable: z.boolean(), build_sha: z.string(), sidecar_present: z.boolean() }).partial();

/** The members of all responses; each call has its own of them. */
export const adminResponse = z.object({
  ...capabilityReport.shape,
  applied_index: u64, was_already_active: z.boolean(), cutover_index_unknown: z.boolean(), capability_summary: z.array(verdict),
  wrapped_deks_by_id: byKey(hex), active_storage_id: u32, active_raft_id: u32, storage_envelope_active: z.boolean(), storage_envelope_cutover_index: u64,
  raft_envelope_cutover_index: u64, latest_applied_index: u64, leader_latest_applied_index: u64, writer_registry_for_caller: byKey(u32), purposes_by_id: byKey(u32),
}).partial().meta({ id: 'AdminResponse', description: 'The fields of all responses. Return only those of the call, which docs/protocol.md lists under "Calls of an operator".' });
export type AdminResponseMessage = z.infer<typeof adminResponse>;

// ── What a call needs next ──────────────────────────────────────────────────────────────────────────────────

/** The gRPC codes that answers have. */
export const ADMIN_CODES = ['OK', 'CANCELLED', 'UNKNOWN', 'INVALID_ARGUMENT', 'DEADLINE_EXCEEDED', 'FAILED_PRECONDITION', 'INTERNAL', 'UNAVAILABLE'] as const;
const name = z.string().min(1).max(64);

export const adminNext = z.discriminatedUnion('is', [
  z.object({ is: z.literal('probes'), members: z.array(name).min(1).describe('The raft ids of the members whose reports the call needs. The suite delivers each with `capability`.') }),
  z.object({ is: z.literal('ticket'), ticket: name.describe('The call has made this proposal, and waits until the suite sends `admit` for it.') }),
  z.object({ is: z.literal('waits'), for: name.describe('Name what the call waits for, in any word, such as "apply".'), cutover: name.optional().describe('If it waits for the barrier, name that cutover call. The suite advances it with `cutover.step`.') }),
  z.object({ is: z.literal('forward'), to: name.describe('The raft id of the leader. The suite makes the same call there, and uses its answer.') }),
  z.object({
    is: z.literal('answer'), code: z.enum(ADMIN_CODES),
    outcome: z.enum(['not-appended', 'applied', 'unknown']).describe('What became of the entry of the call, as in the trailer `cutcheck-outcome`. A call that only reads answers `not-appended`.'),
    reasons: z.array(z.string().min(1)).min(1).optional().describe('Give the reasons if the call is refused.'),
    detail: z.string().optional().describe('The message of the error, for the report. No check reads it.'),
    response: adminResponse.optional().describe('Give the response if the code is `OK`.'),
    proposer: writer.optional().describe('If the entry registered another node id or epoch than the request named, return that pair, as in the trailer `cutcheck-proposer`.'),
  }),
]).meta({ id: 'AdminNext', description: 'What a call needs next, or its answer.' });
export type AdminNextMessage = z.infer<typeof adminNext>;

// ── Arguments and answers ───────────────────────────────────────────────────────────────────────────────────

const call = name.describe('The name of an admin call. The node chooses it, and never reuses it within one process.');
const forwarded = z.boolean().optional().describe('If true, another node has forwarded the call. Do not forward it again.');
const argsOf = <Rpc extends AdminRpc>(rpc: Rpc) => z.object({ rpc: z.literal(rpc), request: ADMIN_REQUESTS[rpc], forwarded });
export const adminArgs = z.discriminatedUnion('rpc', [
  argsOf('GetCapability'), argsOf('GetSidecarState'), argsOf('BootstrapEncryption'), argsOf('RotateDEK'), argsOf('RegisterEncryptionWriter'), argsOf('ResyncSidecar'),
  argsOf('EnableStorageEnvelope'), argsOf('EnableRaftEnvelope'),
]).meta({ id: 'AdminArgs' });
export const capabilityArgs = z.object({
  call, member: name.describe('The raft id of the member that was asked.'), report: capabilityReport.nullable().describe('Its report, or null if it did not answer in time.'),
}).meta({ id: 'CapabilityArgs' });
export const adminCallArgs = z.object({ call }).meta({ id: 'AdminCallArgs' });
export const membersArgs = z.object({
  index: positiveU64.describe('The log index of this configuration. Treat a new index as a membership change, even if the members are the same.'),
  members: z.array(z.object({ node: name, learner: z.boolean() })),
  pending: z.boolean().describe('True if the log has a membership change that is not applied yet.'),
  groups: u32.describe('The number of Raft groups that share the sidecar.'),
}).meta({ id: 'MembersArgs' });
export const addMemberArgs = z.object({ node: name, learner: z.boolean() }).meta({ id: 'AddMemberArgs' });
export const resyncArgs = z.object({ response: adminResponse }).meta({ id: 'ResyncArgs' });

const began = unlessCrashed(z.object({ call, next: adminNext })).meta({ id: 'AdminReply' });
const goesOn = unlessCrashed(z.object({ next: adminNext })).meta({ id: 'AdminNextReply' });
const done = z.object({ crashed: z.string().optional() }).meta({ id: 'AdminDone' });

/** By name, as those of the levels. */
export const adminOperations = {
  'admin': { args: adminArgs, ok: began, needs: 'admin.enable', about: 'Begin an admin call, and return what it needs next, or its answer. If the store refuses the call, reply `ok`, with the refusal as the answer in `next`. Calls other than `EnableRaftEnvelope` and `GetCapability` need the capability `admin`.' },
  'capability': { args: capabilityArgs, ok: goesOn, needs: 'admin.enable', about: 'Give the call the capability report of a member that it has asked for.' },
  'admin.poll': { args: adminCallArgs, ok: goesOn, needs: 'admin.enable', about: 'Report what the call needs next. Once it has an answer, always return that one.' },
  'admin.expire': { args: adminCallArgs, ok: goesOn, needs: 'admin.enable', about: 'Cancel the call. If its entry is not in the log yet, never append it. An appended entry stays, and may still be applied.' },
  'members': { args: membersArgs, ok: done, needs: 'admin.enable', about: 'Tell the node the members of its group.' },
  'members.add': { args: addMemberArgs, ok: began, needs: 'admin', about: 'Run the checks and registrations that precede a membership change, and answer `OK` if it may go ahead. Do not append the change itself: the outcome of `OK` is `not-appended`, even if the call has appended registrations. Treat a node that is already a member, even the leader, as a learner that becomes a voter: check it, and register nothing.' },
  'sidecar.resync': { args: resyncArgs, ok: done, needs: 'admin', about: 'Give a node the keys that the leader returned to `ResyncSidecar`. They must be durable before you answer. Under `proposal`, a store without a resync answers `unsupported`.' },
} as const;
