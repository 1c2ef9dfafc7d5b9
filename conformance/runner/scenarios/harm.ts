/** The findings that a scenario was written for, and the harm that a store suffered in it. Pure. */
import type { StateMessage } from '../../protocol/operations.js';
import { lastOf } from '../../suite/scenarios/follow.js';
import { INVARIANTS, type Invariant, type Scenario } from '../../suite/scenarios/schema.js';
import { cutoverIn } from '../../suite/scenarios/standing.js';
import { chainExplanation } from '../invariants/chain.js';
import { effectiveLogOf } from '../invariants/effective-log.js';
import type { BrokenInvariants } from '../invariants/index.js';
import { harm, type EventOf, type Failure } from '../../driver/events.js';
import type { Moment, Played } from '../cluster/played.js';
import type { Broken } from '../cluster/violation.js';
import { harmOfInvariant } from '../report/harms.js';

/** Other scenarios also refer to a finding, but a store may fail them for another cause. */
export const ownFindings = ({ id, hole }: Scenario): string[] =>
  hole.filter((name) => new RegExp(`(^|/)holes/${name}(-|$)`, 'i').test(id));

/**
 * Undefined if the scenario has no finding of its own, or nothing happened.
 *
 * @param stepwise the same scenario, played with `oneByOne`: it explains a wrong chain
 */
export function flawIn(
  scenario: Scenario, played: Played, broken: BrokenInvariants, stepwise = played,
): EventOf<'scenario'>['flaw'] {
  const findings = ownFindings(scenario);
  if (findings.length === 0) return undefined;
  const seen = [...broken].filter(([invariant]) => !scenario.suspends.includes(invariant)).map(([invariant, found]) => {
    const violation = explainedViolation(found, [stepwise, played]);
    return harmOfInvariant(INVARIANTS[invariant].clause, violation.op, harmOfViolation(invariant, violation).harm);
  });
  const harms = harm.options.filter((one) => seen.includes(one));
  return harms.length === 0 ? undefined : { findings, harms };
}

/** A wrong chain gets the words of its first difference. @param plays as for `chainExplanation` */
export const explainedViolation = (found: Broken, plays: readonly Played[]): Broken =>
  found.about === 'chain' ? { ...found, ...chainExplanation(plays, found.node, found.step) } : found;

/** For the invariants that a store can break with or without harm. */
export function harmOfViolation(
  invariant: Invariant, { about, showsLoss }: Pick<Broken, 'about' | 'showsLoss'>,
): Pick<Failure, 'harm'> {
  if (about === 'halt' || about === 'plaintext') return { harm: about };
  return invariant === 'I13' && (about !== 'chain' || showsLoss === true) ? { harm: 'lost-write' } : {};
}

/**
 * The harm in the field that a check objects to. A value that the scenario does not expect may still be true, so this
 * compares it with the log that the node was given or has appended.
 */
export function harmAtCheck({ step, member = '' }: Failure, { moments }: Played): Pick<Failure, 'harm'> {
  const own = moments.filter((one) => one.node === step?.node && one.step <= step.number);
  const moment = own.at(-1);
  const state = own.flatMap(({ states }) => states).at(-1);
  if (moment === undefined || moment.log === null || state === undefined) return {};
  const { node, log, made, outcome } = moment;
  const cutover = cutoverIn(effectiveLogOf(moments)(node, log));
  if (member.startsWith('tickets') && hasFalseAcknowledgement(state, own)) return { harm: 'wrong-answer' };
  if (member.endsWith('form') && made?.form === 'plain' && cutover !== null) return { harm: 'plaintext' };
  if (member.endsWith('cutover') && hasWrongCutover(state, cutover)) return { harm: 'wrong-cutover-index' };
  const { last = state.log?.last } = (outcome['ok'] ?? {}) as { readonly last?: string };
  return member.endsWith('last') && last !== undefined && BigInt(last) !== lastOf(log) ? { harm: 'wrong-log' } : {};
}

/** @param cutover the index of the cutover entry in the node's log */
function hasWrongCutover(state: StateMessage, cutover: bigint | null): boolean {
  const isApplied = cutover !== null && cutover <= BigInt(state.applied);
  return [state.cutover, state.sidecar?.cutover]
    .some((reported) => reported !== undefined && (reported === '0' ? isApplied : BigInt(reported) !== cutover));
}

/** A proposal is acknowledged, and its own entry is not applied. @param moments those of one node */
function hasFalseAcknowledgement(state: StateMessage, moments: readonly Moment[]): boolean {
  const { log } = moments.at(-1) ?? {};
  const sinceStart = moments.slice(moments.findLastIndex(({ op }) => op === 'open') + 1);
  return sinceStart.some(({ ticket, made }) => {
    const isAcknowledged = state.tickets?.some((one) => one.ticket === ticket && one.state === 'done');
    const isApplied = log?.some(({ entry, index }) => entry === made?.entry && index <= BigInt(state.applied));
    return made !== null && isAcknowledged === true && isApplied !== true;
  });
}
