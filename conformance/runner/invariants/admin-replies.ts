/**
 * Watches that the reply to an admin RPC or a join is true (I27).
 *
 * A success is judged by its postcondition in the applied state, whatever the leader has done for it. The answer may
 * be older than the poll that shows it, so the postcondition must have held at some time since the request arrived.
 */
import type { AdminResponseMessage } from '../../protocol/admin-operations.js';
import { PURPOSES } from '../../suite/oracle/entries.js';
import { rowsIn } from '../../suite/oracle/rows.js';
import { nodeIdOf } from '../../suite/scenarios/expand.js';
import { nodeOf } from '../../suite/scenarios/payloads.js';
import type { Standing } from '../../suite/scenarios/standing.js';
import { BOTH_PURPOSES, rowOf, type LogState } from './log-state.js';
import type { NodeContext } from './node-context.js';
import { changeOf } from './places.js';
import { fieldsOf, keyIdIn, wrappedKeyIn, writersIn } from './request-fields.js';
import { adminAnswerIn, rpcOf, type Request } from './requests.js';
import { oneOf, type Breach, type Group, type Rule } from './rule.js';

interface Postcondition { readonly says: string; readonly holds: (state: LogState) => boolean }

export function watchAdminReplies(group: Group): Rule {
  /** The requests that were open at a time when a node could join without keys (repair/bound-evidence, rule 6). */
  const beforeKeys = new WeakSet<Request>();
  return function* ({ moment, node, request, requests }) {
    const isReady = node.noOp !== null && node.noOp.index <= node.applied;
    if (group.profile === 'proposal' || (isReady && !group.states.at(node.log)?.active)) {
      for (const one of requests) beforeKeys.add(one);
    }
    const answer = adminAnswerIn(moment);
    if (answer === undefined || request === undefined) return;
    const since = group.states.between(node.log, request.arrival.applied, node.applied);
    if (since === null) return;
    const name = rpcOf(request) ?? 'the join';

    const own = request.entries.find((entry) => isEntryOfRpc(entry, request) && node.log.includes(entry));
    const takesEffect = own !== undefined && group.states.at(node.log, own.index)?.verdict === 'takes-effect';
    if (takesEffect && answer.outcome === 'not-appended') {
      yield { expected: `"applied" or "unknown" for ${name}, whose entry is at ${own.index}`, got: '"not-appended"' };
    }
    if (answer.code !== 'OK') return;

    const postcondition = request.step.op === 'members.add'
      ? joinPostcondition(request, node, beforeKeys.has(request)) : postconditionOf(request, group);
    if (postcondition !== undefined && !since.some(postcondition.holds)) {
      const got =
        `it succeeds, but that was not so at any applied index from ${request.arrival.applied} to ${node.applied}`;
      yield { expected: `${name} succeeds only if ${postcondition.says}`, got };
    }
    if (answer.response !== undefined) yield* replyIndex(request, answer.response, node, group);
  };
}

/** A leader may register itself for an RPC, and then refuse it. That registration is not the RPC's entry. */
function isEntryOfRpc(entry: Standing, request: Request): boolean {
  if (changeOf(entry) !== null) return true;
  const leader = nodeIdOf(nodeOf(request.step.on));
  return rpcOf(request) === 'RegisterEncryptionWriter' && rowsIn(entry.plain ?? '').some(({ node }) => node !== leader);
}

function postconditionOf(request: Request, { keys }: Group): Postcondition | undefined {
  const fields = fieldsOf(request);
  switch (rpcOf(request)) {
    case 'RotateDEK': {
      const purpose = BOTH_PURPOSES.find((one) => PURPOSES[one] === fields['purpose']);
      const key = wrappedKeyIn(fields['wrapped_new_dek'], keys);
      if (purpose === undefined || key === undefined || key.id !== keyIdIn(fields['new_dek_id'], keys)) {
        return undefined;
      }
      const says = `the key of its request is the active ${purpose} key, with the id ${key.id}`;
      return { says, holds: ({ active }) => active?.[purpose].name === key.name };
    }
    case 'BootstrapEncryption': {
      const ids = [fields['raft_dek_id'], fields['storage_dek_id']].flatMap((id) => keyIdIn(id, keys) ?? []);
      const writers = writersIn(fields['writer_batch']);
      const holds = (state: LogState): boolean => ids.every((id) => state.keys.has(id)
        && writers.every((writer) => (rowOf(state, id, writer.node)?.epoch ?? -1) >= writer.epoch));
      return { says: `the keys ${ids.join(' and ')} are installed, and its writers registered`, holds };
    }
    case 'RegisterEncryptionWriter': {
      const [id, [writer]] = [keyIdIn(fields['dek_id'], keys), writersIn(fields['writers'])];
      if (id === undefined || writer === undefined) return undefined;
      const says = `the row of node ${writer.node} under key ${id} has the epoch ${writer.epoch}`;
      return { says, holds: (state) => rowOf(state, id, writer.node)?.epoch === writer.epoch };
    }
    case 'EnableStorageEnvelope':
      return { says: 'a storage cutover has taken effect', holds: ({ storageCutover }) => storageCutover > 0n };
    default: return undefined;
  }
}

/** base/pre-registration */
function joinPostcondition(
  { step, arrival }: Request, node: NodeContext, mayLackKeys: boolean,
): Postcondition | undefined {
  if (step.op !== 'members.add' || [...arrival.members, ...node.members, step.on].includes(step.member)) {
    return undefined;
  }
  const member = nodeIdOf(step.member);
  const holds = (state: LogState): boolean => state.active === null
    ? mayLackKeys : Object.values(state.active).every(({ id }) => rowOf(state, id, member) !== undefined);
  const says = `${step.member} has a registry row under each active key, or the leader knows that its log has no keys`;
  return { says, holds };
}

/** I11 judges the index in the reply to `EnableRaftEnvelope`. */
function* replyIndex(
  request: Request, response: AdminResponseMessage, node: NodeContext, { states, profile }: Group,
): Iterable<Breach> {
  const rpc = rpcOf(request);
  const subject = `the index in the reply to ${rpc}`;
  const own = request.entries.at(-1);
  const isKeyChange = (rpc === 'RotateDEK' || rpc === 'BootstrapEncryption') && own !== undefined && changeOf(own);
  if (isKeyChange) yield* oneOf(subject, [own.index], response.applied_index);
  if (rpc !== 'EnableStorageEnvelope' && rpc !== 'EnableRaftEnvelope') return;

  const field = rpc === 'EnableRaftEnvelope' ? 'cutover' : 'storageCutover';
  const cutover = states.at(node.log, node.applied)?.[field] ?? 0n;
  if (cutover === 0n) return;
  if (field === 'storageCutover') yield* oneOf(subject, [cutover], response.applied_index);
  if (cutover <= request.arrival.applied && own !== undefined) {
    yield { expected: `no entry for ${rpc}, since that cutover is at ${cutover}`, got: `an entry at ${own.index}` };
  }
  if (profile === 'repaired') {
    yield* oneOf(`was_already_active in the reply to ${rpc}`, [own?.index !== cutover], response.was_already_active);
  }
}
