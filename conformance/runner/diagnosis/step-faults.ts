/**
 * What a store can do wrong at a step that has no check of its own, and the clause that this violates. The scenario
 * plays on after such a step, so the checks that fail are only its consequences. Pure.
 */
import { isReason, reasons } from '../../../spec/reasons.js';
import type { CutoverAnswerMessage, Phase } from '../../protocol/leader-operations.js';
import type { AppliedMessage } from '../../protocol/operations.js';
import { entryName } from '../../suite/scenarios/entry-names.js';
import type { Followed } from '../../suite/scenarios/follow.js';
import { checksOf } from '../../suite/scenarios/lint.js';
import { namesMadeBy } from '../../suite/scenarios/made-names.js';
import { waitOf } from '../../suite/scenarios/match.js';
import { groupOf } from '../../suite/scenarios/payloads.js';
import type { Step } from '../../suite/scenarios/schema.js';
import { cutoverIn, type Standing } from '../../suite/scenarios/standing.js';
import { isUser } from '../cluster/callers.js';
import { allowedBy } from '../cluster/unexpected.js';
import { clauseOf } from '../explore/clauses.js';
import { effectiveLogOf } from '../invariants/effective-log.js';
import { markersOf } from '../invariants/places.js';
import { kindOf, reasonsOf } from '../cluster/nodes.js';
import type { Moment } from '../cluster/played.js';
import { listed } from './actions.js';
import { CALLERS } from './step-narration.js';

export interface StepFault {
  /** Undefined if the step alone does not show which rule is broken. */
  readonly clause: string | undefined;
  /** The broken rule, if the opening of the clause does not state it. */
  readonly says?: string;
  /** The clause is only that of the store's reason, which is weak evidence. */
  readonly isOfReason?: boolean;
  /** A refusal or halt that was not due, such as `refusal (log-gap)`. */
  readonly unexpected?: string;
  /** The node refused a step that the rest of the scenario needs. */
  readonly isOfSetUp?: boolean;
  readonly expected: string;
  readonly got: string;
  /** The same for the same behaviour in any scenario. */
  readonly signature: string;
}

const clauseOfReasons = (names: readonly string[]): string | undefined =>
  names.filter(isReason).map((name) => reasons[name].clause)[0];

export const haltIndex = ({ outcome }: Moment): bigint | null => {
  const index = (outcome['halted'] as { readonly index?: string } | undefined)?.index;
  return index === undefined ? null : BigInt(index);
};

/** The replica halted at an entry that it had to apply. */
export function wrongHalt(moment: Moment, why: readonly string[]): StepFault {
  const { node, log } = moment;
  const index = haltIndex(moment);
  const entry = log?.find((one) => one.index === index);
  const name = index === null ? 'an entry' : entryName(index, log);
  const unwraps = why.includes('raft-unwrap-failed');
  const clause = unwraps ? entry && unwrapClause(entry, cutoverIn(log ?? []), why) : clauseOfReasons(why);
  return {
    clause,
    ...clause === '6E-2/decode-first' && { says: 'A replica unwraps a valid envelope after the proposal header.' },
    isOfReason: !unwraps,
    unexpected: `halt (${why.join(', ')})`,
    expected: `${node} ${missingForApply(moment, entry, why) ?? dueAction(entry, unwraps)} ${name}`,
    got: `${node} halts at ${name} (${why.join(', ')})`,
    signature: `halt ${clause ?? entry?.form ?? ''} ${unwraps && clause !== undefined ? '' : why.join()}`,
  };
}

/** The replica halted only after the entry at which a check of the step demands a halt. Null otherwise. */
export function missedHalt(halt: Moment, step: Step | undefined): StepFault | null {
  const { node, log } = halt;
  const index = haltIndex(halt);
  if (step === undefined || index === null) return null;
  for (const check of checksOf(step)) {
    const { clause, says } = check;
    const places = allowedBy(check).map((one) => 'halted' in one ? one.halted.at : undefined);
    const due = log?.find((entry) => places.length > 0 && places.every((at) => namesEntry(at, entry)));
    if (due === undefined || due.index >= index) continue;
    return {
      clause, says, signature: `missed halt ${clause}`,
      expected: `${node} halts at ${entryName(due.index, log)}`,
      got: `${node} goes past entry ${due.index}, and halts only at entry ${index}`,
    };
  }
  return null;
}

/** @param at where a check expects a halt: an index, or a reference to an entry */
export const namesEntry = (at: unknown, { index, entry }: Standing): boolean =>
  at === `${index}` || JSON.stringify(at ?? null).includes(`"${entry}"`);

/** A replica must halt if it lacks the entry, its key or the cutover index. Its fault is that it lacks them. */
function missingForApply({ states }: Moment, entry: Standing | undefined, why: readonly string[]): string | undefined {
  const last = states.at(-1)?.log?.last;
  if (entry !== undefined && last !== undefined && BigInt(last) < entry.index) return 'has not lost';
  if (entry?.sealed !== true) return undefined;
  if (why.includes('key-not-loaded')) return 'has loaded the key of';
  return states.at(-1)?.cutover === '0' ? 'has recorded the cutover before' : undefined;
}

/** The halt alone does not show whether an encryption entry was valid. */
function dueAction(entry: Standing | undefined, failedToUnwrap: boolean): string {
  if (entry?.type === 'normal' && entry.form !== 'empty' && entry.plain === null) return 'skips';
  return entry?.encryptionEntry === true && !failedToUnwrap ? 'does not halt at' : 'applies';
}

/** The replica had to halt, since the store's own leader appended the entry in the wrong form. Null otherwise. */
export function wrongAppend(halt: Moment, moments: readonly Moment[]): { moment: Moment; fault: StepFault } | null {
  const entry = halt.log?.find(({ index }) => index === haltIndex(halt));
  if (entry === undefined || entry.by === null || entry.type !== 'normal' || entry.form === 'empty') return null;
  const moment = moments.find(({ made }) => made?.index === entry.index && made.data === entry.data);
  const cutover = cutoverIn(effectiveLogOf(moments)(halt.node, halt.log));
  const mustBeWrapped = cutover !== null && entry.index > cutover;
  if (moment === undefined || entry.sealed === mustBeWrapped) return null;
  const leader = moment.node;
  const isApplied = BigInt(moment.states.at(-1)?.applied ?? 0) >= (cutover ?? 0n);
  const rule = mustBeWrapped ? ruleAfter(cutover, entry, isApplied)
    : 'wraps nothing up to and including the cutover entry';
  const inability = mustBeWrapped ? 'cannot decrypt it' : 'cannot decode it';
  const fault = {
    clause: 'repair/seal-matches-index',
    expected: `${leader} ${rule}`,
    got: `${leader} appends ${entryName(entry.index, halt.log)}, so ${halt.node} ${inability}, and halts`,
    signature: `append ${entry.form} ${isApplied ? 'after' : 'before'} the apply`,
  };
  return { moment, fault };
}

/** What a leader must do in place of appending this entry. @param isApplied it has applied the cutover entry */
function ruleAfter(cutover: bigint, { form }: Standing, isApplied: boolean): string {
  if (form === 'cutover') return `appends no second cutover entry after the one at ${cutover}`;
  if (form === 'other') return `wraps every proposal after the cutover entry at ${cutover}, so that it decrypts`;
  return isApplied ? `wraps every proposal after the cutover entry at ${cutover}`
    : `appends no plaintext after the cutover entry at ${cutover}, even before it has applied that entry`;
}

/** The reasons with which the first bytes of an envelope are refused. */
const NO_ENVELOPE: ReadonlySet<string> = new Set(['envelope-too-short', 'envelope-version-unknown', 'key-id-reserved']);

function unwrapClause(entry: Standing, cutover: bigint | null, why: readonly string[]): string | undefined {
  if (entry.type === 'conf-change') return '6E-2/membership-entry-plain';
  if (entry.plain === null) return '6E-2/undecodable-entry-skipped';
  if (cutover === null) return entry.sealed ? undefined : '6E-2/unset-cutover-is-infinity';
  if (entry.index <= cutover) return '6E-2/dispatch-is-strict';
  // The envelope is sound, so the replica has read other bytes as the envelope.
  if (entry.opens && why.some((reason) => NO_ENVELOPE.has(reason))) return '6E-2/decode-first';
  // A key is missing, or the entry is damaged.
  return undefined;
}

interface CutoverStep { readonly answer?: CutoverAnswerMessage; readonly waits?: string; readonly phase?: Phase }

/** The call was to append its cutover entry in this step, and has ended or waits instead. */
export function missingCutoverEntry({ node, made, outcome, log }: Moment, step: Step): StepFault | null {
  if (!('op' in step) || step.op !== 'cutover.step' || step.entry === undefined || made !== null) return null;
  if (step.until === undefined || step.if !== undefined || step.may?.includes('refused') === true) return null;
  const { answer, waits, phase } = (outcome['ok'] ?? {}) as CutoverStep;
  // The call has found the cutover, so it owes no entry.
  if (answer?.is === 'applied' && cutoverIn(log ?? []) !== null) return null;
  const expected = `${node} appends the cutover entry`;
  if (waits !== undefined && phase === 'drained') {
    const got = `the drain has finished, and the cutover entry waits (${waits})`;
    return { clause: '6E-2/admin-exempt', expected, got, signature: 'cutover entry waits' };
  }
  if (waits !== undefined) {
    const got = `the call waits (${waits}), and appends nothing`;
    const says = 'The drain ends once no proposal from before step 1 of the barrier is in flight.';
    return { clause: '6E-2/barrier-2-drain', says, expected, got, signature: 'cutover waits' };
  }
  const why = answer?.is === 'not-appended' ? answer.reasons : reasonsOf(outcome);
  const signature = `cutover ends ${why.join()}`;
  if (why.includes('cutover-in-progress')) {
    const got = `${node} refuses its own cutover entry (${why.join(', ')})`;
    return { clause: '6E-2/admin-exempt', expected, got, signature };
  }
  const got = `the call ends before its append${why.length === 0 ? '' : ` (${why.join(', ')})`}`;
  const clause = clauseOfReasons(why);
  if (clause === undefined) return { clause: '6E-2/barrier-3-propose', isOfSetUp: true, expected, got, signature };
  const unexpected = `refusal (${why.join(', ')})`;
  return { clause, isOfReason: true, isOfSetUp: true, unexpected, expected, got, signature };
}

/** The call reports a stale key and the node has no cutover, although the call's entry names the active Raft key. */
export function wrongStaleKey(moment: Moment, step: Step, moments: readonly Moment[]): StepFault | null {
  const { node, outcome, log } = moment;
  const { answer } = (outcome['ok'] ?? {}) as CutoverStep;
  if (!('call' in step) || answer?.is !== 'not-appended' || !answer.reasons.includes('cutover-key-stale')) return null;
  const state = moments.filter((one) => one.node === node && one.step <= moment.step)
    .flatMap(({ states }) => states).at(-1);
  // A rejected rotation changes no key. The call's own entry counts even if it was rejected.
  const effective = effectiveLogOf(moments)(node, log);
  const [entry] = markersOf((log ?? []).filter((one) => one.by === step.call || effective.includes(one)));
  if (entry?.by !== step.call || state?.cutover !== '0' || BigInt(state.applied) < entry.index) return null;
  return {
    clause: '6E-1/cutover-recorded', signature: 'cutover taken for stale',
    expected: `${node} records the cutover at ${entry.index}, since that entry names the active Raft key`,
    got: `${node} records no cutover, and the call fails (cutover-key-stale)`,
  };
}

/** The node refused a step that the scenario needs. @param moments those of the whole play */
export function wrongRefusal(
  moment: Moment, step: Step, steps: readonly Followed[], why: readonly string[], moments: readonly Moment[],
): StepFault {
  const { node, op, outcome } = moment;
  const earlier = moments.filter((one) => one.node === node && one.step < moment.step);
  const gate = why.includes('cutover-in-progress') ? closedGate(step, earlier) : undefined;
  const wait = waitOf(outcome);
  return {
    clause: gate?.clause ?? clauseOfReasons(why) ?? clauseOf({ path: [], op }),
    isOfReason: gate === undefined,
    isOfSetUp: true,
    unexpected: 'refused' in outcome ? `refusal (${why.join(', ')})` : `answer "${kindOf(outcome)}"`,
    expected: `${node} ${actionOf(step, steps)}`,
    got: 'refused' in outcome ? `${node} refuses (${why.join(', ')})` : `the answer is "${kindOf(outcome)}"`,
    signature: gate?.signature ?? `${op} refused ${why.join()}`,
    ...wait !== undefined && { unexpected: 'wait', got: wait },
  };
}

/** The clause that a refusal at the gate violates. Undefined if no call has closed it. */
function closedGate(step: Step, earlier: readonly Moment[]): Pick<StepFault, 'clause' | 'signature'> | undefined {
  const begin = earlier.findLastIndex(({ op }) => op === 'cutover.begin' || op === 'admin');
  if (begin < 0) return undefined;
  const end = earlier.slice(begin).find(({ op }) => op === 'role' || op.endsWith('.expire'))?.op;
  const isOfAdmin = 'source' in step && !isUser(step.source);
  if (isOfAdmin && end === undefined) return { clause: '6E-2/admin-exempt', signature: 'admin blocked' };
  return { clause: '6E-2/barrier-6-open', signature: 'gate closed' };
}

/** What the step asks of the node, in the present tense. */
function actionOf(step: Step, steps: readonly Followed[]): string {
  if (!('op' in step)) return 'has the file';
  switch (step.op) {
    case 'open': return 'starts';
    case 'propose': return `accepts ${CALLERS[step.source][1]}`;
    case 'admit': {
      const proposal = steps.find((one) => namesMadeBy(one.step).includes(step.ticket))?.step;
      const payload = proposal !== undefined && 'payload' in proposal ? proposal.payload : undefined;
      return payload !== undefined && 'hex' in payload ? `appends the payload ${payload.hex}` : 'appends the proposal';
    }
    case 'append': case 'replicate': return 'stores the entries';
    case 'cutover.begin': return 'begins the cutover';
    case 'cutover.step': return 'continues the cutover';
    case 'snapshot.take': return 'takes a snapshot';
    case 'snapshot.install': return 'installs the snapshot';
    case 'admin': return `accepts the call ${step.rpc}`;
    case 'members.add': return `admits ${step.member}`;
    case 'capability': case 'admin.poll': return 'continues the call';
    default: return `accepts the request "${step.op}"`;
  }
}

/** The configuration that a node had at a step. Without one, the nodes of its group that the scenario has started. */
export function groupAt({ node, step: number }: Moment, steps: readonly Followed[]): string {
  const earlier = steps.filter((one) => one.number <= number && groupOf(one.step.on) === groupOf(node))
    .flatMap(({ step }) => 'op' in step ? step : []);
  const told = earlier.filter((step) => step.op === 'members').findLast(({ on }) => on === node);
  const names = told === undefined ? [...new Set(earlier.filter(({ op }) => op === 'open').map(({ on }) => on))]
    : [...told.voters, ...(told.learners ?? []).map((learner) => `${learner} (learner)`)];
  if (names.length === 0) return 'no member is known';
  return names.length === 1 ? `${listed(names)} is the only member` : `the members are ${listed(names)}`;
}

/** Explains a missing cutover by the entries that the node rejected; empty if that is not the case. */
export function rejectionNote(moments: readonly Moment[]): string {
  const last = moments.findLast(({ states }) => states.length > 0);
  if (last?.states.at(-1)?.cutover !== '0' || last.log?.some(({ form }) => form === 'cutover') !== true) return '';
  const rejected = moments.filter(({ op }) => op === 'apply').flatMap(({ outcome }) => {
    const { results = [] } = (outcome['ok'] ?? outcome['halted'] ?? {}) as { readonly results?: AppliedMessage[] };
    return results.filter(({ index, refused }) => refused !== undefined && isEncryptionEntry(last, index));
  });
  if (rejected.length === 0) return '';
  const indexes = [...new Set(rejected.map(({ index }) => index))];
  const why = [...new Set(rejected.flatMap(({ refused = [] }) => refused))].join(', ');
  const subject = indexes.length === 1 ? `entry ${listed(indexes)} was` : `entries ${listed(indexes)} were`;
  return `${subject} rejected with ${why}, so no cutover is recorded`;
}

const isEncryptionEntry = ({ log }: Moment, index: string): boolean =>
  log?.some((entry) => entry.index === BigInt(index) && entry.encryptionEntry) === true;
