/**
 * Keeps an audit step that a later version has added from changing the verdicts on a scenario's older checks. Pure.
 *
 * Such a step only reads, but a faulty store may die of it, or be damaged. So if anything older fails, the runner plays
 * the scenario again without these steps, and that play decides the older checks and the invariants.
 */
import { isAuditOp } from '../../suite/scenarios/audit-steps.js';
import type { Followed } from '../../suite/scenarios/follow.js';
import { checksOf } from '../../suite/scenarios/lint.js';
import type { Scenario } from '../../suite/scenarios/schema.js';
import type { BrokenInvariants } from '../invariants/index.js';
import type { Failure } from '../../driver/events.js';
import { opOf, type Played } from '../cluster/played.js';

export const isAddedAudit = ({ step }: Followed): boolean =>
  isAuditOp(opOf(step)) && checksOf(step).some(({ since }) => since !== undefined);

const checkNames = (steps: readonly Followed[]): Set<string> =>
  new Set(steps.flatMap(({ step }) => checksOf(step)).map(({ check }) => check));

/** What went wrong in a play, apart from the checks of the added steps; null if nothing did. */
export function olderFailure(
  { suspends, requires = [] }: Scenario, added: readonly Followed[], played: Played, broken: BrokenInvariants,
): Pick<Failure, 'kind' | 'got'> | null {
  const names = checkNames(added);
  const [failed] = [...played.verdicts].flatMap(([name, failure]) => names.has(name) ? [] : failure ?? []);
  const harm = requires.filter((invariant) => !suspends.includes(invariant))
    .flatMap((invariant) => broken.get(invariant) ?? []).find(({ since }) => since === undefined);
  return played.stopped ?? failed ?? (harm === undefined ? null : { kind: 'answer', got: harm.got });
}

/**
 * The play without the added steps, with the verdicts and moments of these steps from the whole play.
 *
 * @param sideEffect what has failed only in the whole play. It fails the first added check, unless one has failed.
 */
export function withAudits(
  without: Played, whole: Played, added: readonly Followed[], sideEffect: Pick<Failure, 'kind' | 'got'> | null,
): Played {
  const names = checkNames(added);
  const verdicts = new Map([...whole.verdicts].filter(([name]) => names.has(name)));
  const [first] = verdicts.keys();
  if (sideEffect !== null && first !== undefined && [...verdicts.values()].every((failure) => failure === null)) {
    const got = `the scenario fails only if the audit has read the node: ${sideEffect.got}`;
    verdicts.set(first, { kind: sideEffect.kind, expected: 'reading a state or a snapshot changes nothing', got });
  }
  const audits = whole.moments.filter(({ step }) => added.some(({ number }) => number === step));
  return {
    ...without,
    verdicts: new Map([...verdicts, ...without.verdicts]),
    notRun: new Map([...[...whole.notRun ?? []].filter(([name]) => names.has(name)), ...without.notRun ?? []]),
    moments: [...without.moments, ...audits].sort((left, right) => left.step - right.step),
  };
}
