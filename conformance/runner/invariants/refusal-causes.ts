/** The reasons of a leader that the suite can verify, each with the situation that permits it. Pure. */
import { rowsIn } from '../../suite/oracle/rows.js';
import { nodeIdOf } from '../../suite/scenarios/expand.js';
import { besideOf, nodeOf } from '../../suite/scenarios/payloads.js';
import { isUser } from '../cluster/callers.js';
import type { LogState } from './log-state.js';
import type { NodeContext } from './node-context.js';
import { changeOf } from './places.js';
import { fieldsOf, keyIdIn, wrappedKeyIn } from './request-fields.js';
import { rpcOf, type Request } from './requests.js';
import type { Group, Observation } from './rule.js';

/** An open request on a leader, at one moment. */
export interface Situation extends Observation {
  readonly request: Request;
  /** The other open requests of that leader. */
  readonly others: readonly Request[];
  readonly group: Group;
}

interface Cause { readonly says: string; readonly holds: (situation: Situation) => boolean }

const never = (says: string): Cause => ({ says, holds: () => false });

/** Stands for `local-epoch-out-of-range` in the answer to a capability report. */
export const MEMBER_EPOCH = 'epoch of a member';

export const CAUSES: ReadonlyMap<string, Cause> = new Map([
  ['not-leader', never('the node does not lead')],
  ['replica-halted', never('the replica has halted')],
  ['store-failure', never('a write has failed')],
  ['write-failed', never('a write has failed')],
  ['key-not-loaded', never('the log has not installed the active key')],
  ['leader-not-ready', { says: 'the no-op is unapplied', holds: hasUnappliedNoOp }],
  ['cutover-in-progress', { says: 'a cutover is in progress', holds: mayBeCuttingOver }],
  ['key-change-pending', { says: 'another key entry is pending', holds: hasPendingKeyEntry }],
  ['form-not-due', { says: 'a key entry has overtaken the proposal', holds: hasPendingKeyEntry }],
  ['cutover-key-stale', { says: 'a rotation has overtaken the cutover', holds: hasPendingKeyEntry }],
  ['not-bootstrapped', { says: 'no bootstrap is applied', holds: (one) => appliedState(one)?.active === null }],
  ['writer-not-registered', { says: 'the leader has yet to register', holds: mayBeUnregistered }],
  ['configuration-changed', { says: 'the membership is changing', holds: mayChangeMembership }],
  ['member-unreachable', { says: 'a member has not answered', holds: hasDoubtfulReport }],
  ['member-not-capable', { says: 'a member lags or is not capable', holds: hasDoubtfulReport }],
  [MEMBER_EPOCH, { says: "a member's epoch is out of range", holds: hasDoubtfulEpoch }],
  ['key-not-in-sidecar', { says: 'the log has not installed the key', holds: namesUnknownKey }],
  ['apply-refused', { says: 'the replicas would reject the entry', holds: mayBeRejected }],
]);

const appliedState = ({ group, node }: Situation): LogState | null => group.states.at(node.log, node.applied);

function hasUnappliedNoOp({ node }: Situation): boolean {
  return node.noOp !== null && node.noOp.index > node.applied;
}

function mayBeCuttingOver(situation: Situation): boolean {
  const { node, requests, request, group } = situation;
  // repair/gate names no reason for the refusal of a cutover behind a key entry.
  if (isCutoverCall(request) && hasPendingKeyEntry(situation)) return true;
  if (node.unapplied.some(({ form }) => form === 'cutover')) return true;
  const calls = requests.filter((other) => other !== request && isCutoverCall(other));
  // The published design may leave the gate closed after a call that has failed (finding H12).
  const mayHaveFailed = (call: Request): boolean =>
    group.profile === 'proposal' && (call.isInterrupted || !call.entries.some((entry) => node.log.includes(entry)));
  return calls.some((call) => call.isOpen || call.holdsGate || mayHaveFailed(call));
}

const isCutoverCall = (request: Request): boolean =>
  request.step.op === 'cutover.begin' || rpcOf(request) === 'EnableRaftEnvelope';

function hasPendingKeyEntry({ node, request, others }: Situation): boolean {
  return node.unapplied.some((entry) => entry.encryptionEntry && !request.entries.includes(entry))
    || others.some(({ step, isInterrupted }) => !isInterrupted && !(step.op === 'propose' && isUser(step.source)));
}

/** Its own registration is refused so only if a new key or epoch can overtake it. */
function mayBeUnregistered(situation: Situation): boolean {
  const { step } = situation.request;
  const isOwnRegistration = step.op === 'propose' && step.payload === undefined;
  return isOwnRegistration ? hasUnappliedNoOp(situation) || hasPendingKeyEntry(situation) : !hasRegistered(situation);
}

/** Is the last entry about keys, or about this node's rows, its own registration of this term, and applied? */
function hasRegistered(situation: Situation): boolean {
  const { moment, node, requests } = situation;
  const own = nodeIdOf(nodeOf(moment.node));
  const last = node.log.findLast((entry) => entry.encryptionEntry
    && (changeOf(entry) !== null || rowsIn(entry.plain ?? '').some((row) => row.node === own)));
  if (last === undefined || last.index > node.applied || last.term !== node.noOp?.term) return false;
  // A rotation may have overtaken it.
  if (rowsIn(last.plain ?? '')[0]?.keyId !== appliedState(situation)?.active?.raft.id) return false;
  return requests.some(({ step, entries }) =>
    step.op === 'propose' && step.payload === undefined && entries.includes(last));
}

function mayChangeMembership(situation: Situation): boolean {
  const { moment, node, request } = situation;
  if (moment.op === 'members' || node.configuration?.pending === true) return true;
  if (node.unapplied.some(({ type }) => type === 'conf-change')) return true;
  return request.step.op === 'members.add' && (hasUnappliedNoOp(situation) || hasPendingKeyEntry(situation));
}

/** A leader may demand that a member has applied all that it has applied itself. */
function hasDoubtfulReport(situation: Situation): boolean {
  const { node } = situation;
  if (hasUnappliedNoOp(situation) || hasPendingKeyEntry(situation) || (node.configuration?.groups ?? 1) !== 1) {
    return true;
  }
  return hasDoubtfulEpoch(situation) || reportersOf(situation).some(([, member]) =>
    (member?.applied ?? 0n) < node.applied || (member?.configuration?.groups ?? 1) !== 1);
}

/** The scenario may have edited the report. Otherwise the epoch of a member is out of range only below its row. */
function hasDoubtfulEpoch(situation: Situation): boolean {
  const { step } = situation;
  const reporters = reportersOf(situation);
  if (reporters.length > 0 && 'says' in step && step.says !== undefined) return true;
  const rows = [...appliedState(situation)?.registry.values() ?? []];
  return reporters.some(([name, member]) => member?.isSound !== true
    || rows.some((row) => row.node === nodeIdOf(name) && row.epoch > (member.state?.epochs?.raft ?? 0)));
}

/** The leader, and the members whose reports the step delivers. None if the step belongs to another call. */
function reportersOf({ moment, step, request, group }: Situation): (readonly [string, NodeContext | undefined])[] {
  if ('call' in step && step.call !== ('call' in request.step && request.step.call)) return [];
  const names = [nodeOf(moment.node), ...request.reporters];
  return names.map((name) => [name, group.nodes.get(besideOf(moment.node, name))]);
}

function namesUnknownKey(situation: Situation): boolean {
  const id = keyIdIn(fieldsOf(situation.request)['dek_id'], situation.group.keys);
  return id === undefined || appliedState(situation)?.keys.has(id) !== true;
}

function mayBeRejected(situation: Situation): boolean {
  const { request, node, group } = situation;
  const state = appliedState(situation);
  if (state?.active == null || hasPendingKeyEntry(situation)) return true;
  if (request.payload !== null) {
    // A leader may refuse every bootstrap after the first.
    const verdict = group.states.after(state, request.payload, node.applied + 1n)?.verdict ?? 'rejected';
    return verdict === 'rejected' || request.payload.startsWith('04');
  }
  const fields = fieldsOf(request);
  const key = wrappedKeyIn(fields['wrapped_new_dek'], group.keys);
  if (key === undefined || key.id !== keyIdIn(fields['new_dek_id'], group.keys)) return true;
  return [...state.registry.values()].some(({ keyId }) => keyId === key.id);
}
