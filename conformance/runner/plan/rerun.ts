/** What `--last-failed` selects in order to repeat the failures of an earlier run. */
import { DRAWN, isAdapterCheck, type EarlierFailure, type PlannedCheck } from '../../driver/events.js';
import { isByCase } from '../../driver/known-failures.js';
import { matchedIds } from '../../driver/patterns.js';
import { SYNCED_ROLES } from '../../driver/process/sync-checks.js';
import { checkIds, wholeScenario, type Judged } from './plan.js';

export interface Rerun {
  readonly failures: readonly EarlierFailure[];
  /** The `--run` patterns of the earlier run. */
  readonly run: readonly string[];
}

/** The patterns that repeat the failures, and a `why` for each failure that this library cannot repeat. */
export function plannedRerun({ failures, run }: Rerun, library: Judged): Rerun {
  const checks = new Set(checkIds(library));
  const scenarios = new Set(library.scenarios?.map(({ scenario }) => scenario.id));
  const checkOfVector = new Map(library.checks.flatMap(({ id, cases }) => cases.map((one) => [one.id, id] as const)));
  const withItsScenario = earlierSelection(run, library);

  /** Empty if nothing selects it. */
  const patternsOf = ({ check, case: id }: EarlierFailure): readonly string[] => {
    // The report does not say which scenario lacked the fsync.
    if (SYNCED_ROLES.has(check)) return run;
    if (!checks.has(check) && !isAdapterCheck(check)) return [];
    if (!isByCase(check) || id === '') return isAdapterCheck(check) ? [] : withItsScenario(check);
    if (isHistory(id)) return [id];
    // An invariant is judged in every scenario that is played, so it needs no pattern of its own.
    if (scenarios.has(scenarioOf(id))) return [`${scenarioOf(id)}/**`];
    return [checkOfVector.get(id) ?? []].flat();
  };

  const planned = failures.map((failure): EarlierFailure => {
    if (failure.why !== undefined || patternsOf(failure).length > 0) return failure;
    const why = SYNCED_ROLES.has(failure.check) ? 'it was judged over a whole run' : 'the suite no longer has it';
    return { ...failure, why };
  });
  return { failures: planned, run: [...new Set(planned.filter(({ why }) => why === undefined).flatMap(patternsOf))] };
}

/**
 * The patterns for a check, and for all that the earlier run selected of its scenario. A fix can move the failure to a
 * later step, and a rerun of the check alone would excuse it there.
 */
function earlierSelection(run: readonly string[], library: Judged): (check: string) => string[] {
  const { scenarios = [], scenarioChecks = [] } = library;
  const ids = [...scenarioChecks.map(({ id }) => id), ...scenarios.map(({ scenario }) => wholeScenario(scenario.id))];
  const clauses = new Map(scenarioChecks.map(({ id, clause }) => [id, clause]));
  // A file of patterns may have changed since, or be gone, so it counts as having selected everything.
  const mayBeAll = run.length === 0 || run.some((pattern) => pattern.startsWith('@'));
  const selected = mayBeAll ? new Set(ids) : matchedIds(ids, run, clauses);
  return (check) => {
    const scenario = scenarioChecks.find(({ id }) => id === check)?.scenario;
    if (scenario === undefined) return [check];
    if (selected.has(wholeScenario(scenario))) return [`${scenario}/**`];
    return scenarioChecks.filter((one) => one.scenario === scenario).map(({ id }) => id)
      .filter((id) => id === check || selected.has(id));
  };
}

/** Patterns that reach every cell which the rerun may need. The library must be generated for them. */
export const cellPatterns = ({ failures, run }: Rerun): string[] =>
  [...new Set([...run, ...failures.map(({ check, case: id }) => id === '' ? check : `${scenarioOf(id)}/`)])];

/** The case of a crash run is `SCENARIO@POINT`. */
export const scenarioOf = (id: string): string => id.replace(/@.*/s, '');

/** The case of a random history. In a rerun, it is also the pattern that selects that history. */
export const isHistory = (id: string): boolean => id.startsWith(DRAWN) && /^\d{1,9}$/.test(id.slice(DRAWN.length));

/** A history is judged by all invariants, even by those that no selected scenario watches. */
export function withHistoryChecks(checks: readonly PlannedCheck[], implied: ReadonlySet<string>): PlannedCheck[] {
  return checks.map((check) => implied.has(check.id) && check.run === 'deselected' && check.id.startsWith('invariants/')
    ? { ...check, run: 'sent', implied: true } : check);
}
