/** Turns a finished play into verdicts on the selected checks and invariants. Pure. */
import { printable } from '../../../spec/common/text.js';
import type { Failure } from '../../driver/events.js';
import { isAuditOp } from '../../suite/scenarios/audit-steps.js';
import { requiredSince } from '../../suite/scenarios/library.js';
import type { Scenario } from '../../suite/scenarios/schema.js';
import type { Played } from '../cluster/played.js';
import { isFalseSuccess, type Broken } from '../cluster/violation.js';
import { isUntested, whyNotRun } from '../excuses/no-verdict.js';
import { brokenIn, isEarlyAnswer } from '../excuses/published-design.js';
import type { ScenarioVerdict } from '../excuses/scenario.js';
import { chainExplanation } from '../invariants/chain.js';
import { goKitSince, withKitVersion } from './go-kit-versions.js';
import { explainedViolation, harmAtCheck, harmOfViolation, ownFindings } from './harm.js';
import type { Prepared } from './play-once.js';
import { unexpectedOf } from '../cluster/unexpected.js';

/**
 * The verdicts on its selected checks, and on the invariants that are watched in it.
 *
 * @param stepwise the same scenario, played with `oneByOne`: it explains a wrong chain
 */
export function verdictsOn(
  { batch, scenario, followed }: Prepared, played: Played, orderDependent = false, stepwise?: Played,
): ScenarioVerdict[] {
  const plays = stepwise === undefined ? [played] : [stepwise, played];
  const explained = (failure: Failure): Failure => {
    const words = failure.step && chainExplanation(plays, failure.step.node, failure.step.number);
    if (!words) return failure;
    const wording = { expected: words.expected, got: words.got };
    return { ...failure, ...wording, wording, ...harmOfViolation('I13', { ...words, about: 'chain' }) };
  };
  const ofChecks = batch.checks.flatMap(({ id, says, spec }): ScenarioVerdict[] => {
    if (played.notRun?.has(spec.check) === true) return [];
    const failure = played.verdicts.get(id.slice(scenario.id.length + 1));
    if (failure === null) return [{ check: id, failure: null }];
    // The check was not asked: what it asks for was lost when a node died.
    if (failure === undefined && played.stopped === null) return [];
    const found: Failure = failure ?? { kind: played.stopped?.kind ?? 'not-run', expected: says, got: played.stopped?.got ?? 'not run' };
    const told = isAboutChain(found) ? explained(found) : { ...found, ...harmAtCheck(found, played) };
    const marked = withKitVersion(withHoles(told, scenario), played);
    return [{ check: id, failure: { ...marked, ...(orderDependent && { order_dependent: true }) } }];
  });
  const broken = brokenIn({ followed }, played);
  const ofInvariants = batch.invariants.flatMap(({ id, invariant, until }): ScenarioVerdict[] => {
    const end = until?.[scenario.id];
    const first = broken.get(invariant);
    // What a profile requires of an audit or of a refused step, the checks of the scenario say.
    const isUnrequired = first !== undefined && !isFalseSuccess(first)
      && (first.since !== undefined || isEarlyAnswer(first));
    const found = end !== undefined && isUnrequired ? undefined : first;
    const wentWrongAt = found?.step ?? played.stopped?.step ?? Infinity;
    if (end !== undefined && wentWrongAt >= end) return [{ check: id, failure: null }];
    if (found !== undefined) {
      const since = end === undefined || isFalseSuccess(found) ? found.since : requiredSince(scenario.id, invariant);
      const violation = { ...explainedViolation(found, plays), since: goKitSince(invariant, found, played) ?? since };
      const failure = { ...brokenFailure(violation, scenario), ...harmOfViolation(invariant, violation) };
      return [{ check: id, failure }];
    }
    return isUntested(invariant, played) ? [] : [{ check: id, failure: null }];
  });
  return [...ofChecks, ...ofInvariants];
}

/** A broken invariant as the failure of its check. */
export const brokenFailure = ({ step, node, op, expected, got, since, ...rest }: Broken, scenario: Scenario): Failure =>
  withHoles({
    kind: 'answer', expected, got, step: { number: step, node, op }, answer: { result: 'broken', reasons: [] },
    ...since !== undefined && { since }, ...unexpectedOf(rest),
  }, scenario);

const withHoles = (failure: Failure, scenario: Scenario): Failure => {
  const own = ownFindings(scenario);
  return own.length === 0 ? failure : { ...failure, holes: own };
};

/** The selected checks that a play could not judge. They get no verdict. */
export function checksNotRun({ batch }: Prepared, played: Played): { check: string; why: string }[] {
  return [
    ...batch.checks.map(({ id, spec }) => ({ check: id, why: played.notRun?.get(spec.check)?.why })),
    ...batch.invariants.map(({ id, invariant }) => ({ check: id, why: whyNotRun(invariant, played) })),
  ].flatMap(({ check, why }) => why === undefined ? [] : { check, why: printable(why, 400) });
}

export const isAboutChain = (failure: Failure | null): boolean =>
  failure?.kind === 'answer' && failure.member === 'chain' && !isAuditOp(failure.step?.op ?? '');
