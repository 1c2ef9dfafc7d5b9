/** What the published design does wrong in any scenario, so that `proposal` cannot require better. Pure. */
import type { Profile } from '../../protocol/messages.js';
import type { PreemptRestart } from '../../protocol/preempt-operations.js';
import type { Followed } from '../../suite/scenarios/follow.js';
import { opOf, type Played } from '../cluster/played.js';
import { firstOfEach, violationsIn, type BrokenInvariants, type Violations } from '../invariants/index.js';

/** Under `proposal`, a proposal may outlive its term, and its caller may still wait then (finding H8). */
export const violationsUnderProfile = (followed: readonly Followed[], played: Played): Violations =>
  violationsIn(followed, played).filter(([, { about }]) => about !== 'ended-term' || played.profile === 'repaired');

/** The published design cannot start a node whose log was cut, with or without a crash (finding H13a). */
export function isRefusedAfterCut(followed: readonly Followed[], { stopped, profile }: Played): boolean {
  if (profile !== 'proposal' || stopped?.reasons?.includes('log-range') !== true) return false;
  return followed.some(({ number, step }) =>
    number <= stopped.step && step.on === stopped.node && ['compact', 'snapshot.install'].includes(opOf(step)));
}

/** The reasons of the guard that scans the log from the sidecar's index on. */
const OF_THE_LOG_SCAN: readonly string[] = ['log-range', 'scan-failure'];

/** The same for the restart after a schedule. That guard refuses only if the log no longer reaches the sidecar. */
export function isRestartRefusedByDesign({ before, refused = [] }: PreemptRestart, profile: Profile): boolean {
  if (profile !== 'proposal' || !refused.some((reason) => OF_THE_LOG_SCAN.includes(reason))) return false;
  const { sidecar_index: sidecarIndex = '0', log_first: first } = before;
  return first === undefined || BigInt(sidecarIndex) + 1n < BigInt(first);
}

/** The first violation of each invariant. That includes one that the scenario suspends: the caller decides. */
export const brokenInvariants = (followed: readonly Followed[], played: Played): BrokenInvariants =>
  firstOfEach(violationsUnderProfile(followed, played));

/** The same for a play whose violations may be known already, or joined from several plays. */
export const brokenIn = ({ followed }: { readonly followed: readonly Followed[] }, played: Played): BrokenInvariants =>
  played.broken ?? brokenInvariants(followed, played);
