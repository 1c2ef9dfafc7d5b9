/** Marks the failures at steps that a later version has appended to a scenario. An older list lacks them. Pure. */
import { compareVersions, isOlder } from '../../shared/versions.js';
import { checksOf } from '../../suite/scenarios/lint.js';
import type { Scenario } from '../../suite/scenarios/schema.js';
import type { ScenarioVerdict } from '../excuses/scenario.js';

export function withStepVersion(verdict: ScenarioVerdict, scenario: Scenario): ScenarioVerdict {
  const { check, failure } = verdict;
  if (failure?.step === undefined) return verdict;
  const since = stepVersion(scenario, failure.step.number);
  const isNewer = isOlder(scenario.since, since) && isOlder(failure.since ?? scenario.since, since);
  return isNewer ? { check, failure: { ...failure, since } } : verdict;
}

/** A step serves the checks at it and after it, so it is as old as the oldest of them. */
function stepVersion({ steps, since }: Scenario, number: number): string {
  const versions = steps.slice(number - 1).flatMap(checksOf).map((check) => check.since ?? since);
  return versions.sort(compareVersions)[0] ?? since;
}
