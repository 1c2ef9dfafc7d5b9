/** Watches that `GetSidecarState` and `ResyncSidecar` report the keys, cutovers and rows of the log (I29). */
import type { AdminResponseMessage } from '../../protocol/admin-operations.js';
import { nodeIdOf } from '../../suite/scenarios/expand.js';
import { nodeOf } from '../../suite/scenarios/payloads.js';
import { rowOf, type LogState } from './log-state.js';
import { maxOf, type NodeContext } from './node-context.js';
import { fieldsOf, nodeIn } from './request-fields.js';
import { adminAnswerIn, rpcOf, type Request } from './requests.js';
import { oneOf, type Breach, type Group, type Rule } from './rule.js';

export function watchSidecarReports(group: Group): Rule {
  return function* ({ moment, node, request }) {
    const response = adminAnswerIn(moment)?.response;
    const rpc = request && rpcOf(request);
    if (response === undefined || request === undefined) return;
    if (rpc !== 'GetSidecarState' && rpc !== 'ResyncSidecar') return;

    // The reply may show the state at any index from the oldest that the RPC permits.
    const oldest = rpc === 'ResyncSidecar' ? awaitedIndex(request, group) : request.arrival.applied;
    const possible = group.states.between(node.written, oldest, node.highestWritten);
    if (possible === null) return;
    const subject = (field: string): string => `${field} in the reply to ${rpc}`;
    yield* keys(response, possible, node, subject);
    yield* rows(response, possible, request, subject);
    // The published reply to a resync lacks the cutovers.
    if (rpc === 'ResyncSidecar' && group.profile === 'proposal') return;
    const index = BigInt(response.leader_latest_applied_index ?? oldest);
    if (rpc === 'ResyncSidecar' && (index < oldest || index > node.highestWritten)) {
      const expected = oldest > node.highestWritten ? `a reply to ${rpc} only once entry ${oldest} is applied`
        : `${subject('the applied index')} to be from ${oldest} to ${node.highestWritten}`;
      yield { expected, got: `a reply with the applied index ${index}` };
    }
    const ofStorage = possible.map(({ storageCutover }) => storageCutover);
    const { raft_envelope_cutover_index: cutover, storage_envelope_active: isStorageActive } = response;
    yield* oneOf(subject('the cutover index'), possible.map((state) => state.cutover), cutover);
    yield* oneOf(subject('the flag for storage encryption'), ofStorage.map((index) => index > 0n), isStorageActive);
    yield* oneOf(subject('the storage cutover index'), ofStorage, response.storage_envelope_cutover_index);
  };
}

/** Rule 3: the leader first applies its no-op, and all that was committed when the RPC arrived. */
function awaitedIndex({ arrival: { applied, commit, noOp } }: Request, { hidesCommit }: Group): bigint {
  return maxOf(maxOf(applied, noOp?.index ?? 0n), hidesCommit ? 0n : commit);
}

type Subject = (field: string) => string;

function* keys(
  response: AdminResponseMessage, possible: readonly LogState[], node: NodeContext, subject: Subject,
): Iterable<Breach> {
  for (const [id, { wrapped }] of possible[0]?.keys ?? []) {
    const reported = response.wrapped_deks_by_id?.[id];
    const got = reported === undefined ? 'absent' : reported === wrapped ? 'that of the log' : 'another key';
    yield* oneOf(subject(`key ${id}`), ['that of the log'], got);
  }
  // A resync may give a node without a bootstrap its first active keys.
  if (node.hasResynced && possible[0]?.active === null) return;
  const activeIds = (purpose: 'raft' | 'storage'): number[] => possible.map(({ active }) => active?.[purpose].id ?? 0);
  yield* oneOf(subject('the active raft key'), activeIds('raft'), response.active_raft_id);
  yield* oneOf(subject('the active storage key'), activeIds('storage'), response.active_storage_id);
}

/** Only a leader that has applied its no-op has to report epochs. */
function* rows(
  { writer_registry_for_caller: reported = {} }: AdminResponseMessage, possible: readonly LogState[],
  request: Request, subject: Subject,
): Iterable<Breach> {
  const { step, arrival: { noOp, applied } } = request;
  const isResync = rpcOf(request) === 'ResyncSidecar';
  const caller = isResync ? nodeIn(fieldsOf(request)['caller_full_node_id']) : nodeIdOf(nodeOf(step.on));
  if (caller === undefined || noOp === null || (!isResync && noOp.index > applied)) return;
  for (const id of possible[0]?.keys.keys() ?? []) {
    const epochs = possible.map((state) => rowOf(state, id, caller)?.epoch ?? 'absent');
    yield* oneOf(subject(`the caller's epoch under key ${id}`), epochs, reported[id] ?? 'absent');
  }
}
