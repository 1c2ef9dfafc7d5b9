/** The fields of each admin RPC's response, and what an omitted one counts as (`6E-1/admin-messages`). Pure. */
import type { AdminNextMessage, AdminResponseMessage, AdminRpc } from '../../protocol/admin-operations.js';

/** As in proto3, an omitted field is 0, false or empty. A missing entry of a map, or a missing message, stays so. */
export function withZeroValues(next: AdminNextMessage, rpc: AdminRpc): AdminNextMessage {
  if (next.is !== 'answer') return next;
  const { response, proposer } = next;
  const verdicts = response?.capability_summary?.map((verdict) => ({ ...VERDICT, ...verdict }));
  const summary = verdicts && { capability_summary: verdicts };
  return {
    ...next,
    ...response && { response: { ...PUBLISHED[rpc], ...ADDED[rpc], ...response, ...summary } },
    ...proposer && { proposer: { full_node_id: '0', local_epoch: 0, ...proposer } },
  };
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
