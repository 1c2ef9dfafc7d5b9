/** The findings that a check of a scenario was written for. Pure. */
import { clauses } from '../../../spec/clauses.js';
import type { RuleRow } from '../../../spec/rule-row.js';
import { rules } from '../../../spec/rules.js';
import type { ScenarioCheck } from '../../suite/scenarios/library.js';

const ROWS: readonly RuleRow[] = Object.values(rules);

/**
 * A check is a finding's own if a rule against that finding cites it as evidence. It also is if its scenario lists the
 * finding, and its clause repairs that. The list alone is not enough: most checks of a scenario test something else.
 */
export function findingsOfCheck({ id, clause }: ScenarioCheck, listed: readonly string[]): string[] {
  const byEvidence = findingsByEvidence(id);
  if (byEvidence.length > 0 || listed.length === 0) return byEvidence;
  const byRule = ROWS.filter((row) => row.clause === clause).flatMap(({ holes }) => holes);
  // A clause of the design may cite a finding that it causes.
  const bySource = clause.startsWith('repair/') ? clauses[clause].source.split(/\W+/) : [];
  return listed.filter((finding) => byRule.includes(finding) || bySource.includes(finding));
}

/** The findings whose rules cite this check as their evidence. */
export const findingsByEvidence = (id: string): string[] =>
  [...new Set(ROWS.filter(({ check }) => check.id === id).flatMap(({ holes }) => holes))];
