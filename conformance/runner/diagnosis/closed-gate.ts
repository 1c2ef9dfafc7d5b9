/**
 * Recognises a failure whose cause is a gate that nothing should keep closed. It shows as a refused write, a wrong
 * state or a broken invariant, under many clauses, and is still one bug. Pure.
 */
import type { AdminNextMessage } from '../../protocol/admin-operations.js';
import { follow, type Followed } from '../../suite/scenarios/follow.js';
import type { Scenario, Step } from '../../suite/scenarios/schema.js';
import type { Symptom } from '../../driver/events.js';
import { isUser } from '../cluster/callers.js';
import type { Moment } from '../cluster/played.js';
import { GATE_LEFT_CLOSED } from '../report/symptoms.js';

/** After these, no earlier call of the node is running. */
const ENDS_ALL_CALLS = ['role', 'open', 'close', 'crash.now'];

/** True if the symptom is about a closed gate, while no call runs and no cutover entry is unapplied. */
export function isGateLeftClosed(symptom: Symptom, followed: readonly Followed[], moments: readonly Moment[]): boolean {
  const { step } = symptom;
  if (step === undefined) return false;
  const own = moments.filter((moment) => moment.node === step.node && moment.step <= step.number);
  const stepOf = stepsIn(followed);
  const last = own.at(-1);
  if (last?.step !== step.number || !showsClosedGate(symptom, own, stepOf(last))) return false;
  return !hasRunningCall(own, stepOf) && !hasUnappliedCutover(own);
}

/**
 * The sign of H12: the gate stays closed after a cutover call was cancelled after its append. The symptom is that
 * gate, or the call that has ended without opening it.
 *
 * @param moments those of the symptom's node, up to the symptom
 */
export function isClosedByCancellation(symptom: Symptom, scenario: Scenario, moments: readonly Moment[]): boolean {
  const stepOf = stepsIn(follow(scenario));
  const hasEndedEarly = symptom.step?.op === 'cutover.step' && lastState(moments)?.gate?.users === 'closed'
    && !hasRunningCall(moments, stepOf) && !hasUnappliedCutover(moments);
  return (symptom.signature === GATE_LEFT_CLOSED || hasEndedEarly) && isCancelledAfterAppend(moments, stepOf);
}

/** True if the last cutover entry since the node's start is from a call that was then cancelled, before its answer. */
function isCancelledAfterAppend(moments: readonly Moment[], stepOf: (moment: Moment) => Step | undefined): boolean {
  const append = moments.findLastIndex(({ op, made }) => op === 'open' || made?.form === 'cutover');
  const call = moments[append]?.made?.by;
  if (call === undefined) return false;
  const ofCall = moments.slice(append).filter((moment) => {
    const step = stepOf(moment);
    return step !== undefined && 'call' in step && step.call === call;
  });
  const isCancellation = ({ op }: Moment): boolean => op.endsWith('.expire');
  const end = ofCall.find((moment) => isCancellation(moment) || endsCall(moment));
  return end !== undefined && isCancellation(end);
}

const stepsIn = (followed: readonly Followed[]) => (moment: Moment): Step | undefined =>
  followed.find((one) => one.number === moment.step && one.step.on === moment.node)?.step;

const lastState = (moments: readonly Moment[]) => moments.flatMap(({ states }) => states).at(-1);

function showsClosedGate({ got }: Symptom, moments: readonly Moment[], step: Step | undefined): boolean {
  const gate = lastState(moments)?.gate;
  const isClosed = gate?.users === 'closed' || gate?.admins === 'closed';
  const isRefused = JSON.stringify(moments.at(-1)?.outcome).includes('"cutover-in-progress"');
  if (!isRefused) return isClosed && /\bgate\b/.test(got);
  // Only the gate refuses a user's write for this reason. An admin call may have met another lock.
  const isOfUser = step !== undefined && 'source' in step && isUser(step.source);
  return isOfUser || isClosed;
}

function hasRunningCall(moments: readonly Moment[], stepOf: (moment: Moment) => Step | undefined): boolean {
  const running = new Set<string>();
  for (const moment of moments) {
    const step = stepOf(moment);
    if (ENDS_ALL_CALLS.includes(moment.op)) running.clear();
    if (step === undefined || !('call' in step) || !/^(cutover|admin|capability)/.test(moment.op)) continue;
    if (endsCall(moment)) running.delete(step.call);
    else if (moment.op === 'cutover.begin' || moment.op === 'admin') running.add(step.call);
  }
  return running.size > 0;
}

function endsCall({ op, outcome }: Moment): boolean {
  if (op === 'admin.expire') return true;
  if (!('ok' in outcome)) return op === 'cutover.begin' || op === 'admin' || op === 'cutover.expire';
  const { phase, answer, next } = outcome['ok'] as { phase?: string; answer?: unknown; next?: AdminNextMessage };
  // After the append, a call goes on without its caller, and the kit pauses it until the scenario steps it.
  if (phase !== undefined && phase !== 'idle') return false;
  return answer !== undefined || next?.is === 'answer' || next?.is === 'forward';
}

/** If the log or the applied index is unknown, there may be one. */
function hasUnappliedCutover(moments: readonly Moment[]): boolean {
  const log = moments.at(-1)?.log ?? null;
  const applied = BigInt(lastState(moments)?.applied ?? 0);
  return log === null || log.some(({ form, index }) => form === 'cutover' && index > applied);
}
