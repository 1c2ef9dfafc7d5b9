/**
 * Watches that a leader refuses a request only for a reason that holds, and that an idle leader keeps nobody waiting
 * (I26).
 *
 * A reason may have held at any time since the request arrived. A request is judged only while its caller waits and its
 * leader stays in office, and a reason only if `refusal-causes.ts` knows it.
 */
import type { CutoverAnswerMessage } from '../../protocol/leader-operations.js';
import { waitOf } from '../../suite/scenarios/match.js';
import { isUser } from '../cluster/callers.js';
import { outcomeText, reasonsOf } from '../cluster/nodes.js';
import type { Moment } from '../cluster/played.js';
import { CAUSES, MEMBER_EPOCH, type Situation } from './refusal-causes.js';
import { adminAnswerIn, type Request } from './requests.js';
import type { Breach, Group, Observation, Rule } from './rule.js';

/** The time for which an idle leader may let a request wait for a timer. */
const PATIENCE_MS = 60_000;

/** With more open requests than this, a leader may shed load under any reason. */
const OVERLOAD = 16;

interface Progress {
  /** The reasons that have held since the request arrived. */
  readonly causes: Set<string>;
  /** The time that has passed while nothing was missing for it. */
  idleMs: number;
  /** Time has passed while something was missing, so it may have timed out. */
  mayHaveExpired: boolean;
  sawOverload: boolean;
  isJudged: boolean;
}

export function watchRefusals(group: Group): Rule {
  const records = new WeakMap<Request, Progress>();
  return function* (observation) {
    const { node, step, request: own, requests } = observation;
    if (group.states.at(node.log) === null) {
      for (const request of requests) request.isInterrupted = true;
      return;
    }
    const open = requests.filter(({ isOpen }) => isOpen);
    const isIdle = node.noOp !== null && node.unapplied.length === 0;

    for (const request of new Set([...open, ...own === undefined ? [] : [own]])) {
      const record = records.get(request)
        ?? { causes: new Set(), idleMs: 0, mayHaveExpired: false, sawOverload: false, isJudged: false };
      records.set(request, record);
      record.sawOverload ||= open.length > OVERLOAD;
      if (request.isInterrupted || record.isJudged || open.length > OVERLOAD) continue;
      const situation = { ...observation, request, group, others: open.filter((other) => other !== request) };
      for (const [reason, { holds }] of CAUSES) {
        if (!record.causes.has(reason) && holds(situation)) record.causes.add(reason);
      }
      const lacksNothing = isIdle && situation.others.length === 0 && !needsTheSuite(request);
      if ('ms' in step && lacksNothing) record.idleMs += step.ms;
      if ('ms' in step && !lacksNothing) record.mayHaveExpired = true;
      if (record.mayHaveExpired) continue;
      if (request === own) yield* refusal(situation, record);
      yield* endlessWait(situation, record);
    }
    if (isIdle && open.length === 0) yield* leakedCount(observation);
  };
}

function* refusal(situation: Situation, record: Progress): Iterable<Breach> {
  const { moment, request, group, node, others } = situation;
  const reasons = refusalIn(moment)?.map((reason) => group.reasons[reason] ?? reason);
  if (reasons === undefined) return;
  // Elsewhere this reason is about a field of the request, which I26 does not judge.
  const causes = reasons.map((reason) =>
    moment.op === 'capability' && reason === 'local-epoch-out-of-range' ? MEMBER_EPOCH : reason);
  record.isJudged = true;
  const isRepeatedAppend = request.step.op === 'propose' && request.entries.length > 0;
  if (record.sawOverload || isRepeatedAppend) return;
  const isAlone = others.length === 0 && node.unapplied.length === 0;
  // A kit cannot see why a call waits, so the suite has guessed the reason.
  if (waitOf(moment.outcome) !== undefined && !isAlone) return;
  if (causes.some((cause) => record.causes.has(cause))) return;

  const got = 'refused' in moment.outcome ? outcomeText(moment.outcome) : `refused (${reasons.join(' + ')})`;
  const known = causes.flatMap((cause) => CAUSES.get(cause)?.says ?? []);
  if (reasons.length > 0 && known.length === reasons.length) {
    yield { expected: `this refusal only if ${known[0]}`, got };
  }
  else if (isAlone && isOrdinaryWrite(request) && !reasons.some((reason) => reason.endsWith('-exhausted'))) {
    yield { expected: 'an idle leader that accepts a write', got };
  }
}

/** The reasons with which a request ends without effect in this moment. */
function refusalIn(moment: Moment): readonly string[] | undefined {
  const { op, outcome } = moment;
  if ('refused' in outcome) return ['propose', 'admit', 'cutover.begin'].includes(op) ? reasonsOf(outcome) : undefined;
  const { answer } = (outcome['ok'] ?? {}) as { readonly answer?: CutoverAnswerMessage };
  if (answer?.is === 'not-appended') return answer.reasons;
  const ofRpc = adminAnswerIn(moment);
  return ofRpc?.outcome === 'not-appended' ? ofRpc.reasons : undefined;
}

/** A store may refuse a large or malformed payload. */
const isOrdinaryWrite = ({ step, payload }: Request): boolean =>
  step.op === 'propose' && isUser(step.source) && step.payload !== undefined && !('hex' in step.payload)
  && (payload ?? '').length < 512;

/** Does it wait for a report, for its append, or for the next step of its barrier? */
function needsTheSuite({ step, entries, next, holdsGate }: Request): boolean {
  if (step.op === 'propose') return entries.length === 0;
  return step.op === 'cutover.begin' || holdsGate || next?.is !== 'waits';
}

function* endlessWait({ moment, request }: Situation, { idleMs }: Progress): Iterable<Breach> {
  if (idleMs < PATIENCE_MS) return;
  const { next } = (moment.outcome['ok'] ?? {}) as { readonly next?: Request['next'] };
  const isSeen = request.ticket === undefined ? next !== undefined && next === request.next : moment.states.length > 0;
  if (!isSeen) return;
  const expected = 'an idle leader that answers every request within a minute';
  if (request.isOpen && !needsTheSuite(request)) yield { expected, got: 'a request still waits' };
  if (next?.is === 'answer' && next.outcome === 'unknown') yield { expected, got: 'a request has timed out' };
}

function leakedCount({ moment }: Observation): Breach[] {
  const { in_flight: count = 0, tickets } = moment.states.at(-1) ?? {};
  const hasProposal = tickets?.some(({ state }) => state === 'accepted' || state === 'admitted') ?? true;
  if (count === 0 || hasProposal) return [];
  return [{ expected: 'no write in flight once all have returned', got: `the leader counts ${count}` }];
}
