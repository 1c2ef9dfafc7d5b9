/** The fields of each admin RPC's response, and what an omitted one counts as (`6E-1/admin-messages`). Pure. */
import type { AdminNextMessage, AdminResponseMessage, AdminRpc } from '../../protocol/admin-operations.js';
import type { ScenarioCheckSpec } from '../../suite/scenarios/schema.js';

/**
 * As in proto3, an omitted field is 0, false or empty. A missing entry of a map, or a missing message, stays so.
 *
 * @param checks those of the step. A field that one of them tests with `$absent` stays as the store has sent it
 */
export function withZeroValues(
  next: AdminNextMessage, rpc: AdminRpc, checks: readonly ScenarioCheckSpec[] = [],
): AdminNextMessage {
  if (next.is !== 'answer') return next;
  const asSent = fieldsTestedForAbsence(checks);
  const filled = <Message extends object>(message: Message, zeros: object): Message =>
    ({ ...Object.fromEntries(Object.entries(zeros).filter(([field]) => !asSent.includes(field))), ...message });
  const { response, proposer } = next;
  const verdicts = response?.capability_summary?.map((verdict) => filled(verdict, VERDICT));
  const summary = verdicts && { capability_summary: verdicts };
  return {
    ...next,
    ...response && { response: filled({ ...response, ...summary }, { ...PUBLISHED[rpc], ...ADDED[rpc] }) },
    ...proposer && { proposer: filled(proposer, { full_node_id: '0', local_epoch: 0 }) },
  };
}

/** @param field the one that this pattern is about */
function fieldsTestedForAbsence(pattern: unknown, field = ''): string[] {
  if (typeof pattern !== 'object' || pattern === null) return [];
  if ('$absent' in pattern) return [field];
  return Object.entries(pattern).flatMap(([name, inner]) =>
    fieldsTestedForAbsence(inner, Array.isArray(pattern) || name.startsWith('$') ? field : name));
}

/** Is it a field of the response that the published design lacks? */
export const isAddedField = (rpc: string, field: string): boolean =>
  Object.entries(ADDED).some(([name, fields]) => name === rpc && Object.hasOwn(fields, field));

const VERDICT = { full_node_id: '0', encryption_capable: false, build_sha: '', sidecar_present: false };
const KEYS = { wrapped_deks_by_id: {}, active_storage_id: 0, active_raft_id: 0, writer_registry_for_caller: {} };
const CUTOVERS = { storage_envelope_active: false, raft_envelope_cutover_index: '0' };
const ENTRY = { applied_index: '0' };
const CUTOVER_ENTRY = { ...ENTRY, capability_summary: [], was_already_active: false };

const PUBLISHED: Readonly<Record<AdminRpc, AdminResponseMessage>> = {
  GetCapability: { ...VERDICT, local_epoch: 0 },
  GetSidecarState: { ...KEYS, ...CUTOVERS, latest_applied_index: '0' },
  ResyncSidecar: { ...KEYS, leader_latest_applied_index: '0' },
  BootstrapEncryption: ENTRY,
  RotateDEK: ENTRY,
  RegisterEncryptionWriter: ENTRY,
  EnableStorageEnvelope: { ...CUTOVER_ENTRY, cutover_index_unknown: false },
  EnableRaftEnvelope: CUTOVER_ENTRY,
};

/** The fields that are numbered from 100. The same name can be a published field of another message. */
const ADDED: Readonly<Partial<Record<AdminRpc, AdminResponseMessage>>> = {
  GetCapability: { protocol_version: 0, kek_opened: false, raft_dek_loaded: false, group_count: 0, applied_index: '0' },
  ResyncSidecar: { ...CUTOVERS, storage_envelope_cutover_index: '0', purposes_by_id: {} },
  BootstrapEncryption: { was_already_active: false },
};
