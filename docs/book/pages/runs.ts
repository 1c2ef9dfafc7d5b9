/** Which run shows a clause, and which one shows what its absence does. */
import type { Suite } from '../../../conformance/suite/scenarios/library.js';
import { hasRace } from '../../../conformance/suite/scenarios/made-names.js';
import type { ClauseId } from '../../../spec/clauses.js';
import { rules, type RuleId, type RuleRow } from '../../../spec/rules.js';
import type { Playable } from './places.js';

export interface RunsOfClause {
  /** The shortest scenario that checks the clause, at that check; null where none does, or only a race. */
  readonly happens: Playable | null;
  /** One for each rule of the clause that can be left out; one that shows only in a crash has no run. */
  readonly without: readonly { readonly rule: RuleId; readonly wrong: string; readonly run: Playable }[];
}

const pathOf = (id: string): string => id.slice(0, id.lastIndexOf('/'));

export function runsOfClause(clause: ClauseId, { scenarios, scenarioChecks }: Pick<Suite, 'scenarios' | 'scenarioChecks'>): RunsOfClause {
  // The player plays no race.
  const playable = scenarios.filter(({ scenario }) => !hasRace(scenario));
  const length = new Map(playable.map(({ scenario }) => [scenario.id, scenario.steps.length]));
  const [shortest] = scenarioChecks.filter((check) => check.clause === clause && length.has(check.scenario))
    .sort((a, b) => (length.get(a.scenario) ?? 0) - (length.get(b.scenario) ?? 0));
  const rows = (Object.entries(rules) as [RuleId, RuleRow][]).filter(([, row]) => row.clause === clause && row.check.crash === undefined);
  return {
    happens: shortest === undefined ? null : { scenario: shortest.scenario, as: shortest.profile === 'proposal' ? 'proposal' : 'repaired', step: shortest.step },
    without: rows.flatMap(([rule, { wrong, base, check }]) => {
      // A rule that only an invariant sees has a run of its own, from the models.
      const scenario = [pathOf(check.id), `from-models/${rule}`].find((id) => length.has(id));
      return scenario === undefined ? [] : [{ rule, wrong, run: { scenario, as: base, without: rule } }];
    }),
  };
}
