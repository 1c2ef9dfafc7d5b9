/**
 * What excuses the first difference between a trace and the model of `proposal`. Pure.
 *
 * The design document does not say what follows a timeout, a second call, a lost term or a stale key. The model has one
 * reading of each, and a store with another reading conforms too. Each excuse allows one such reading, on the node that
 * differs, and only while the call or its entry is unsettled. None allows another form of an entry, another outcome of
 * an apply, another recorded index, or a barrier after a recorded cutover.
 *
 * The model also lacks two start-up guards, with which the published design refuses a sound node. Each has an excuse.
 */
import { classOfCaller, type Observed } from './observed.js';
import type { Difference, Seen, Verified } from './trace.js';
import { unsettledOn, type Call, type Unsettled } from './unsettled.js';

type Event = Observed['event'];
type Allows = (difference: Difference, event: Event, node: Unsettled) => boolean;

/** Each excuse, with what the store does under it. */
export const TRACE_EXCUSES = {
  'second-call': 'the store refuses a call while another call or its entry is unsettled',
  'gate-stays-closed': 'the gate blocks writes while a call runs, or a cutover entry is unapplied',
  'stale-entry': 'a call fails, and opens the gate, as soon as its stale entry is applied',
  'interrupted-call': 'a call ends at a timeout, a lost term or a halt, and claims no cutover that is not applied',
  'late-switch': 'an interrupted call turns the wrap switch on, since its entry is applied',
  'dropped-proposal': 'a proposal that was accepted and not appended ends with its term',
  'epoch-guard': 'a node refuses to start, since its epoch does not match the registry',
  'sidecar-guard': 'a node that has installed a snapshot refuses to start, since its sidecar is behind its log',
  'repaired-design': 'the model of "repaired" allows the whole trace',
} as const;
export type TraceExcuse = keyof typeof TRACE_EXCUSES;

/** The excuse of the first event that the model does not allow. Null if any of its differences has none. */
export function excuseOf({ scenario, events }: Seen, { refused }: Verified): TraceExcuse | null {
  if (refused === null) return null;
  const { event } = refused.observed;
  const earlier = events.slice(0, refused.number - 1);
  if (event.does === 'starts') return excuseOfRefusedStart(scenario, refused.observed, earlier);
  const node = unsettledOn(event.on, earlier);
  const excuses = refused.differences.map((difference) =>
    RULES.find(([, allows]) => allows(difference, event, node))?.[0] ?? null);
  return excuses.includes(null) ? null : excuses[0] ?? null;
}

/** By scenario, the step of the first start at which the node's registry row is ahead of it, or missing. */
const START_WITH_MISMATCHED_ROW: ReadonlyMap<string, number> = new Map([
  ['holes/n2', 6],
  ['epochs/bootstrap-with-epochs', 8],
  ['epochs/row-with-more-digits', 12],
  ['guards/row-ahead-of-the-sidecar', 13],
  ['guards/row-yet-to-write', 17],
]);

/** The findings N2 and H13c. */
function excuseOfRefusedStart(scenario: string, start: Observed, earlier: readonly Observed[]): TraceExcuse | null {
  const { event: { on }, step, reasons = [] } = start;
  const hasMismatchedRow = START_WITH_MISMATCHED_ROW.get(scenario) === step;
  if (reasons.includes('local-epoch-rollback') && hasMismatchedRow) return 'epoch-guard';
  const hasInstalled = earlier.some(({ event }) => event.on === on && event.does === 'installs');
  return reasons.includes('log-range') && hasInstalled ? 'sidecar-guard' : null;
}

const secondCall: Allows = ({ what }, event, node) => {
  if (event.does === 'refuses call') return what === 'may begin' && isInBarrier(node);
  // A call that has begun may still give up in step 3, when it finds the entry of another call.
  const call = callOf(event, node);
  const givesUp = event.does === 'steps' && event['form'] === 'none' && event['phase'] === 'idle';
  if (!givesUp || what !== 'appends' || call?.entry !== null) return false;
  if (event['answer'] === 'applied') return node.hasCutOver;
  return event['answer'] === 'not-appended' && (node.hasCutOver || node.hasUnappliedEntry);
};

const gateStaysClosed: Allows = (difference, event, node) => {
  const refusesUser = event.does === 'refuses proposal' && isOfUser(event) && difference.what === 'may propose';
  return (refusesUser || modelHas(difference, 'users', 'TRUE')) && isInBarrier(node);
};

const staleEntry: Allows = (difference, event, node) => {
  const hasFailed = ({ entry, isApplied }: Call): boolean => entry === 'stale' && isApplied;
  const call = callOf(event, node);
  if (call !== undefined) return hasFailed(call) && endsWith(difference, event, 'not-appended');
  const takesWrite = event.does === 'takes' && isOfUser(event) && difference.what === 'may propose';
  const opensGate = takesWrite || modelHas(difference, 'users', 'FALSE');
  return opensGate && node.running.length > 0 && node.running.every(hasFailed);
};

const interruptedCall: Allows = (difference, event, node) => {
  const call = callOf(event, node);
  if (call === undefined || !(call.isInterrupted || event.does === 'expires')) return false;
  return endsWith(difference, event, 'unknown', 'not-appended', ...hasCutOver(call) ? ['applied'] : []);
};

const lateSwitch: Allows = (difference, _event, { calls }) =>
  modelHas(difference, 'wraps', 'FALSE') && [...calls.values()].some((call) => call.isInterrupted && hasCutOver(call));

const droppedProposal: Allows = (difference, event, { accepted, ofEndedTerms }) => {
  const caller = String(event['caller']);
  if (event.does === 'refuses append') return difference.what === 'appends' && ofEndedTerms.has(caller);
  const drains = event.does === 'steps' && event['phase'] === 'drained' && event['form'] === 'none';
  const countsNone = modelHas(difference, 'inFlight', 'TRUE') || (drains && difference.what === 'may go on');
  return countsNone && [...ofEndedTerms].some(isUser) && ![...accepted].some(isUser);
};

const RULES: readonly (readonly [TraceExcuse, Allows])[] = [
  ['second-call', secondCall], ['gate-stays-closed', gateStaysClosed], ['stale-entry', staleEntry],
  ['interrupted-call', interruptedCall], ['late-switch', lateSwitch], ['dropped-proposal', droppedProposal],
];

const modelHas = ({ what, model }: Difference, field: string, value: 'TRUE' | 'FALSE'): boolean =>
  what === field && model === value;

/** The difference is in the phase or answer of a call, which the store has ended with one of these answers. */
const endsWith = ({ what }: Difference, event: Event, ...answers: readonly string[]): boolean =>
  (what === 'phase' || what === 'answer') && event['phase'] === 'idle' && answers.includes(String(event['answer']));

const callOf = (event: Event, { calls }: Unsettled): Call | undefined => calls.get(Number(event['call']));
const hasCutOver = ({ entry, isApplied }: Call): boolean => entry === 'cutover' && isApplied;
const isInBarrier = ({ running, hasUnappliedEntry }: Unsettled): boolean => running.length > 0 || hasUnappliedEntry;
const isUser = (caller: string): boolean => classOfCaller(caller) !== 'admin';
const isOfUser = (event: Event): boolean => isUser(String(event['caller']));
