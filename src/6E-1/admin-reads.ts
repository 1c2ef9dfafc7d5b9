/**
 * The calls that only read: the report on a sidecar, and the keys for a member that lacks one.
 *
 * Implements 6E-1/sidecar-reports (spec/6E-1/admin-service.md). GetCapability is in capability-report.ts.
 *
 * Sources: Not in the design document. Behaviour as in parent design §5.5, parent design §6.1, Stages 5A, 5B, 7.
 */
import { refuse } from '../base/errors.js';
import type { FullNodeId, KeyId } from '../base/ids.js';
import { sidecarKeyId, type SidecarState } from '../base/sidecar.js';
import { findRow } from '../base/apply-registration.js';
import { adminMessage, ADMIN_PURPOSE, type AdminRequest, type AdminResponse } from './admin-messages.js';
import type { AdminNode } from './admin-node.js';
import { until, type Steps } from './admin-steps.js';

const CLAUSE = '6E-1/sidecar-reports';

/**
 * The sidecar, for a call that needs one.
 *
 * @clause 6E-1/sidecar-reports
 * @throws Refusal `not-bootstrapped`, or the reason why it cannot be read
 */
export function sidecarOf(node: AdminNode): SidecarState {
  const sidecar = node.sidecar.read();
  // A member without keys writes a sidecar when it answers "yes" to GetCapability (repair/kept-yes). Here it counts as none.
  if (sidecar === null || (sidecar.keys?.size ?? 0) === 0) return refuse('not-bootstrapped', { clause: CLAUSE, field: 'sidecar', expected: 'one with keys, which the bootstrap leaves', got: 'none' });
  return sidecar;
}

/** The keys of the sidecar. Leaves out those whose name is no canonical key id. */
const keysOf = ({ keys }: SidecarState): readonly { readonly id: KeyId; readonly purpose: string; readonly wrapped: Uint8Array }[] =>
  [...keys ?? []].flatMap(([name, { purpose, wrapped }]) => {
    const id = sidecarKeyId(name);
    return name === `${id}` && wrapped !== null ? [{ id, purpose, wrapped }] : [];
  });

/** The last epoch of a node for each key id. Leaves out the registry rows of other nodes. */
const epochsOf = (node: AdminNode, sidecar: SidecarState, fullNodeId: FullNodeId): ReadonlyMap<number, number> =>
  new Map(keysOf(sidecar).flatMap(({ id }): [number, number][] => {
    const { row } = findRow(node.rows, { dekId: id, fullNodeId });
    return row?.fullNodeId === fullNodeId ? [[id, row.lastSeen]] : [];
  }));

/**
 * GetSidecarState. Only a leader knows all registry rows, so other nodes report none.
 *
 * @clause 6E-1/sidecar-reports
 * @throws Refusal of the sidecar
 */
export function sidecarState(node: AdminNode): AdminResponse<'GetSidecarState'> {
  const sidecar = sidecarOf(node);
  const { active, storageEnvelopeActive, raftEnvelopeCutover } = sidecar;
  return adminMessage('SidecarStateReport', {
    wrappedDeksById: new Map(keysOf(sidecar).map(({ id, wrapped }) => [id, wrapped])), activeStorageId: active.storage, activeRaftId: active.raft,
    storageEnvelopeActive, raftEnvelopeCutoverIndex: raftEnvelopeCutover, latestAppliedIndex: node.applied,
    writerRegistryForCaller: node.leads && node.ownTermApplied ? epochsOf(node, sidecar, node.fullNodeId) : new Map(),
  });
}

/**
 * ResyncSidecar: if a member gets a snapshot and lacks a key, it gets the key here. The leader first applies all entries that were
 * committed when the call arrived, unless it is sending that member a snapshot.
 *
 * @main 6E-1/sidecar-reports
 * @clause repair/keys-first
 * @throws Refusal `proposer-absent`, `not-bootstrapped`, `node-id16-taken`; of the sidecar; `call-expired`
 */
export async function* resyncSidecar(node: AdminNode, { callerFullNodeId }: AdminRequest<'ResyncSidecar'>): Steps<AdminResponse<'ResyncSidecar'>> {
  // 1. The request must name the caller.
  if (callerFullNodeId === 0n) refuse('proposer-absent', { clause: '6E-1/admin-requests', field: 'caller_full_node_id', expected: 'the id of a node', got: '0' });
  const caller = callerFullNodeId as FullNodeId;
  // 2. Wait until everything that is committed now is applied. A member that is getting a snapshot must not wait: a
  // new leader may need it for the quorum that commits its no-op.
  const { commit } = node;
  if (node.sendsSnapshotTo?.(caller) !== true) {
    yield* until(() => node.ownTermApplied && node.applied >= commit, () => ({ is: 'waits', for: node.ownTermApplied ? 'apply' : 'own-term-entry', cutover: null }));
  }
  // 3. Answer with the sidecar, and with the registry rows of the caller.
  const sidecar = sidecarOf(node);
  const keys = keysOf(sidecar);
  for (const { id } of keys) {
    const { row } = findRow(node.rows, { dekId: id, fullNodeId: caller });
    if (row !== null && row.fullNodeId !== caller) {
      refuse('node-id16-taken', { clause: CLAUSE, field: 'caller_full_node_id', expected: `${row.fullNodeId}, the owner of the registry row`, got: `${caller}` });
    }
  }
  const { active, storageEnvelopeActive, storageEnvelopeCutover, raftEnvelopeCutover } = sidecar;
  return adminMessage('ResyncSidecarResponse', {
    wrappedDeksById: new Map(keys.map(({ id, wrapped }) => [id, wrapped])), activeStorageId: active.storage, activeRaftId: active.raft,
    leaderLatestAppliedIndex: node.applied, writerRegistryForCaller: epochsOf(node, sidecar, caller),
    storageEnvelopeActive, storageEnvelopeCutoverIndex: storageEnvelopeCutover, raftEnvelopeCutoverIndex: raftEnvelopeCutover,
    purposesById: new Map(keys.map(({ id, purpose }) => [id, purpose === 'raft' ? ADMIN_PURPOSE.PURPOSE_RAFT : ADMIN_PURPOSE.PURPOSE_STORAGE])),
  });
}
