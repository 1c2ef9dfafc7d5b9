/**
 * Decides whether the audit has caused the failure of a scenario's older checks.
 *
 * A step of the audit only reads, but a faulty store may die of it, or be damaged. That is the audit's finding, and no
 * reason to fail the checks that an earlier version had. Yet a fault may also occur only once, so a play without the
 * audit that passes proves nothing by itself. No failure that any play has shown is ever lost.
 */
import type { Profile } from '../../protocol/messages.js';
import { isAuditOp } from '../../suite/scenarios/audit-steps.js';
import type { Followed } from '../../suite/scenarios/follow.js';
import { checksOf } from '../../suite/scenarios/lint.js';
import { opOf } from '../cluster/played.js';
import type { ScenarioBatch } from '../plan/plan.js';
import {
  checkResults, failuresIn, failuresWhere, joinResults, type JudgedPlay, type PlayFailure, type Results,
} from './play-failures.js';

/** A scenario that can be played again. */
export interface Replayable {
  readonly batch: ScenarioBatch;
  readonly profile: Profile;
  /** The steps of the first play. */
  readonly followed: readonly Followed[];
  readonly play: (steps: readonly Followed[]) => Promise<JudgedPlay>;
}

/** @throws NotDriven, Interrupted */
export async function withAuditBlame(first: JudgedPlay, scenario: Replayable): Promise<JudgedPlay> {
  const audits = scenario.followed.filter(isAddedAudit);
  const auditChecks = checkNames(audits);
  const isAtAudit = (step: number): boolean => audits.some(({ number }) => number === step);
  const isOfAudit = ({ of, name, step }: PlayFailure): boolean =>
    of === 'check' ? auditChecks.has(name) : of === 'invariant' && isAtAudit(step);

  // 1. Nothing is in doubt unless something older has failed, in a play that has reached the audit.
  const suspects = failuresIn(first).filter((failure) => !isOfAudit(failure));
  const hasAudited = audits.some(({ number }) => number <= (first.stopped?.step ?? Infinity));
  if (!hasAudited || !suspects.some((failure) => isHarm(failure, scenario))) return first;

  // 2. The scenario is played without the audit. What fails there stands.
  const second = await scenario.play(scenario.followed.filter((step) => !audits.includes(step)));
  const vanished = suspects.filter((failure) => !hasFailure(second, failure));
  const ofAudit = joinResults(checkResults(first, auditChecks), failuresWhere(first, isOfAudit));
  const moments = [...second.moments, ...first.moments.filter(({ step }) => isAtAudit(step))]
    .sort((left, right) => left.step - right.step);
  if (vanished.length === 0) return { ...second, ...joinResults(second, ofAudit), moments };

  // 3. The audit is blamed for what returns with it in a third play, if one of its checks counts in this run.
  const third = await scenario.play(scenario.followed);
  const counting = countingChecks(auditChecks, scenario);
  const blamed = counting.length === 0 ? [] : vanished.filter((failure) => hasFailure(third, failure));
  // A stop within the audit has failed all of its later checks already.
  const isReported = counting.some((name) => ofAudit.verdicts.get(name));
  const blame = blameOn(counting, blamed.find(({ step }) => !(isAtAudit(step) && isReported)), ofAudit);

  // 4. Every other failure stays where it was seen.
  const kept = vanished.filter((failure) => !blamed.includes(failure));
  const results = joinResults(
    failuresWhere(first, ({ key }) => kept.some((one) => one.key === key)), second, ofAudit, blame,
    failuresWhere(third, (failure) => !hasFailure(first, failure)),
  );
  return kept.length === 0 ? { ...second, ...results, moments } : { ...first, ...results };
}

export const checkNames = (steps: readonly Followed[]): Set<string> =>
  new Set(steps.flatMap(({ step }) => checksOf(step)).map(({ check }) => check));

/** A later version has added this step to the scenario. */
const isAddedAudit = ({ step }: Followed): boolean =>
  isAuditOp(opOf(step)) && checksOf(step).some(({ since }) => since !== undefined);

/** A flawed store breaks the other invariants in most cells, which is not worth a second play of each. */
function isHarm({ of, name }: PlayFailure, { batch }: Replayable): boolean {
  return of !== 'invariant' || batch.loaded.scenario.requires?.some((invariant) => invariant === name) === true;
}

const hasFailure = (play: Results, { key }: PlayFailure): boolean => failuresIn(play).some((one) => one.key === key);

/** Those of the checks that the run selects and the profile requires. */
const countingChecks = (names: ReadonlySet<string>, { batch, profile }: Replayable): string[] => batch.checks
  .filter((check) => names.has(check.spec.check) && (check.profile === 'both' || check.profile === profile))
  .map(({ spec }) => spec.check);

/** Fails a check that has not failed yet, since a list of known failures may have the others. */
function blameOn(counting: readonly string[], failure: PlayFailure | undefined, ofAudit: Results): Results {
  const name = counting.find((one) => !ofAudit.verdicts.get(one));
  const none = { broken: new Map(), stopped: null };
  if (name === undefined || failure === undefined) return { ...none, verdicts: new Map() };
  const expected = 'reading a state or a snapshot changes nothing';
  const got = `the scenario fails only if the audit has read the node: ${failure.got}`;
  return { ...none, verdicts: new Map([[name, { kind: failure.kind, expected, got }]]) };
}
