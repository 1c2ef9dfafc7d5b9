/**
 * The twin of a guard's check is a start with the same history and no damage. Unless the twin starts, the refusal of
 * the damaged node may come from another bug, and says nothing about the guard.
 */
import type { Scenario, ScenarioCheckSpec, WrittenStep } from './schema.js';

/** The number of the step that starts the twin of a check, from 1; 0 if there is none. */
export const twinStepOf = (steps: readonly WrittenStep[], { twin }: ScenarioCheckSpec): number =>
  twin === undefined ? 0 : steps.findIndex((step) => 'op' in step && step.op === 'open' && step.save === twin) + 1;

/** The number of the last step that the verdict on a check depends on: its own, or that of its twin. */
export function lastStepFor({ steps }: Scenario, spec: ScenarioCheckSpec): number {
  const own = steps
    .findLastIndex((step) => 'checks' in step && step.checks?.some(({ check }) => check === spec.check)) + 1;
  return Math.max(own, twinStepOf(steps, spec));
}
