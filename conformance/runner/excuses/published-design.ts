/** What the published design does wrong in any scenario, so that `proposal` cannot require better. Pure. */
import type { Profile } from '../../protocol/messages.js';
import type { PreemptRestart } from '../../protocol/preempt-operations.js';
import type { Followed } from '../../suite/scenarios/follow.js';
import { opOf, type Played } from '../cluster/played.js';
import { isFalseSuccess, type Broken } from '../cluster/violation.js';
import { firstOfEach, violationsIn, type BrokenInvariants, type Violations } from '../invariants/index.js';
import { haltsAtDamagedSidecar } from './damaged-sidecar.js';
import { followsFailedWrite } from './failed-write.js';

export function violationsUnderProfile(followed: readonly Followed[], played: Played): Violations {
  const all = violationsIn(followed, played);
  if (played.profile === 'repaired') return all;
  // A proposal may outlive its term, and its caller may still wait then (finding H8).
  return requiredFirst(all.filter(([, { about }]) => about !== 'ended-term'));
}

/**
 * Only the first violation of an invariant is judged, so one that `proposal` excuses must hide no other. An early
 * answer goes last. A false success goes before the violations of later steps, which a known flaw may excuse.
 * In its own step it follows a violation that earlier versions found too, so that the failure is not marked as new.
 */
export function requiredFirst(violations: Violations): Violations {
  const counted = violations.filter(([, one]) => !isEarlyAnswer(one));
  const firstStep = Math.min(...counted.flatMap(([invariant, { step }]) => invariant === 'I11' ? step : []));
  const earliest = counted.filter(([invariant, { step }]) => invariant === 'I11' && step === firstStep);
  const hasOldViolation = earliest.some(([, { since }]) => since === undefined);
  const falseSuccess = hasOldViolation ? undefined : earliest.find(([, one]) => isFalseSuccess(one));
  const leading = falseSuccess === undefined ? [] : counted.filter((one) => one[0] !== 'I11' || one === falseSuccess);
  return [...new Set([...leading, ...counted, ...violations])];
}

/** One cutover call may report success while another still holds the gate (repair/ok-means-writable). */
export const isEarlyAnswer = ({ about }: Broken): boolean => about === 'second-call';

/** The published design cannot start a node whose log was cut, with or without a crash (finding H13a). */
export function isRefusedAfterCut(followed: readonly Followed[], { stopped, profile }: Played): boolean {
  if (profile !== 'proposal' || stopped?.reasons?.includes('log-range') !== true) return false;
  return followed.some(({ number, step }) =>
    number <= stopped.step && step.on === stopped.node && ['compact', 'snapshot.install'].includes(opOf(step)));
}

/** The reasons of the guard that scans the log from the sidecar's index on. */
const OF_THE_LOG_SCAN: readonly string[] = ['log-range', 'scan-failure'];

/**
 * The finding by which the published design refuses the restart after a schedule too, or null. Its log must no longer
 * reach the sidecar's index (H13a), or a snapshot must have brought the cutover, which the sidecar then lacks (H13c).
 *
 * @param cutover the index of the log's cutover entry
 */
export function findingOfRefusedRestart(
  { before, refused = [] }: PreemptRestart, cutover: bigint | null, profile: Profile,
): 'H13a' | 'H13c' | null {
  if (profile !== 'proposal') return null;
  const sidecarIndex = BigInt(before.sidecar_index ?? 0);
  const isRemoved = (index: bigint): boolean => before.log_first === undefined || index < BigInt(before.log_first);
  if (refused.some((reason) => OF_THE_LOG_SCAN.includes(reason)) && isRemoved(sidecarIndex + 1n)) return 'H13a';
  const hasSkippedCutover = cutover !== null && sidecarIndex < cutover && isRemoved(cutover);
  return refused.includes('cutover-divergence') && hasSkippedCutover ? 'H13c' : null;
}

/** The first violation of each invariant that no failed write excuses. */
export const firstUnexcused = (violations: Violations, played: Played): BrokenInvariants =>
  firstOfEach(violations.filter(([invariant, where]) => !followsFailedWrite(invariant, where, played)));

/** The same for a scenario. That includes an invariant that it suspends: the caller decides. */
export function brokenInvariants(followed: readonly Followed[], played: Played): BrokenInvariants {
  const violations = violationsUnderProfile(followed, played);
  return firstUnexcused(violations.filter(([, where]) => !haltsAtDamagedSidecar(where, followed, played)), played);
}

/** The same for a play whose violations may be known already, or joined from several plays. */
export const brokenIn = ({ followed }: { readonly followed: readonly Followed[] }, played: Played): BrokenInvariants =>
  played.broken ?? brokenInvariants(followed, played);
