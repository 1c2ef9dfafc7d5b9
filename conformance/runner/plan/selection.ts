/** What `--run` and `--skip` select: checks, whole scenarios, and the invariants of the scenarios that are played. */
import { selectIds, type Patterns } from '../../driver/patterns.js';
import { checkIds, wholeScenario, type Judged } from './plan.js';

export interface Selection {
  /** Checks, and the `wholeScenario` of each scenario that a pattern covers. */
  readonly selected: ReadonlySet<string>;
  /** The same for `--skip`. */
  readonly skipped: ReadonlySet<string>;
}

/**
 * @param histories the random histories that a pattern may name
 * @throws UsageError or InputError for a pattern that matches nothing
 */
export function selectionOf(
  library: Judged, run: Patterns, skip: Patterns, histories: readonly string[] = [],
): Selection {
  const { checks, scenarios = [], scenarioChecks = [], invariantChecks = [] } = library;
  const clauses = new Map([...checks, ...scenarioChecks, ...invariantChecks].map(({ id, clause }) => [id, clause]));
  const ids = [...checkIds(library), ...scenarios.map(({ scenario }) => wholeScenario(scenario.id)), ...histories];
  const named = selectIds(ids, run, [], clauses);
  const kept = selectIds(ids, [], skip, clauses);
  return {
    selected: new Set([...named].filter((id) => kept.has(id))),
    skipped: new Set(ids.filter((id) => !kept.has(id))),
  };
}

/**
 * The checks that `--run` does not name, and that are still judged in the scenarios that it plays.
 *
 * @param withInvariants false: only the check of crashes
 */
export function impliedChecks(library: Judged, { selected, skipped }: Selection, withInvariants: boolean): Set<string> {
  const unnamed = (library.invariantChecks ?? []).filter(({ id }) => !selected.has(id) && !skipped.has(id));
  return new Set(unnamed.filter(({ crashes }) => crashes || withInvariants).map(({ id }) => id));
}
