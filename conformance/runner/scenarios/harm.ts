/** The findings that a scenario was written for, and the harm that a store suffered in it. Pure. */
import type { StateMessage } from '../../protocol/operations.js';
import { lastOf } from '../../suite/scenarios/follow.js';
import type { Invariant, Scenario } from '../../suite/scenarios/schema.js';
import { cutoverIn } from '../../suite/scenarios/standing.js';
import { effectiveLogOf } from '../invariants/effective-log.js';
import type { BrokenInvariants } from '../invariants/index.js';
import type { EventOf, Failure, Harm } from '../../driver/events.js';
import type { Moment, Played } from '../cluster/played.js';
import type { Broken } from '../cluster/violation.js';

/** Other scenarios also refer to a finding, but a store may fail them for another cause. */
export const ownFindings = ({ id, hole }: Scenario): string[] =>
  hole.filter((name) => new RegExp(`(^|/)holes/${name}(-|$)`, 'i').test(id));

/** Undefined if the scenario has no finding of its own, or nothing happened. */
export function flawIn(scenario: Scenario, played: Played, broken: BrokenInvariants): EventOf<'scenario'>['flaw'] {
  const breaks = (invariant: Invariant): boolean => broken.has(invariant) && !scenario.suspends.includes(invariant);
  const harms: Harm[] = [];
  // A refused start breaks I2 as well.
  if (breaks('I2') && played.moments.some(({ outcome }) => 'halted' in outcome)) harms.push('halt');
  if (breaks('I13')) harms.push('lost-write');
  if (breaks('I14')) harms.push('repeated-nonce');
  const findings = ownFindings(scenario);
  return findings.length === 0 || harms.length === 0 ? undefined : { findings, harms };
}

/** For the invariants that a store can break with or without harm. */
export function harmOfViolation(invariant: Invariant, { about, isLossless }: Broken): Pick<Failure, 'harm'> {
  if (about === 'halt' || about === 'plaintext') return { harm: about };
  return invariant === 'I13' && isLossless !== true ? { harm: 'lost-write' } : {};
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
