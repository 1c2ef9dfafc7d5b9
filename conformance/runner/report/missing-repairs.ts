/** The repairs that the failed scenarios of known flaws test, and their stages. Pure. */
import { REPAIR_STAGES } from '../../../spec/repair-order.js';
import { findingPage } from '../../shared/finding-pages.js';
import { hasBasicBug } from './basic-bug.js';
import { exposedFindings } from './findings.js';
import type { Tally } from './tally.js';

export interface MissingRepair {
  readonly clause: string;
  readonly finding: string;
  /** The id of the failed check that shows it. */
  readonly check: string;
}

/** In the order of their findings. A store with a basic bug is given none, and an invariant shows none. */
export function missingRepairs(tallied: Tally): MissingRepair[] {
  if (hasBasicBug(tallied)) return [];
  const failed = tallied.checks.filter(({ check, verdict }) => verdict === 'failed' && check.kind !== 'invariant');
  const missing = failed.flatMap((each) => exposedFindings({ ...tallied, checks: [each] }).flatMap((finding) => {
    const clause = repairShownBy(each.check.clause, finding);
    return clause === undefined ? [] : { clause, finding, check: each.check.id };
  }));
  return missing.sort((one, other) => one.finding.localeCompare(other.finding, 'en', { numeric: true }));
}

/**
 * A finding may need repairs of several stages, so the clause of the failed check decides. One that only states an
 * outcome, such as `repair/no-halt`, stands for the repair on the finding's page.
 */
export function repairShownBy(failedClause: string, finding: string): string | undefined {
  if (!failedClause.startsWith('repair/')) return undefined;
  return stageOf(failedClause) > 0 ? failedClause : findingPage(finding)?.fix;
}

/** From 1, or 0 if the clause is no repair. Of a clause in two stages, the findings' scenarios test the first half. */
export const stageOf = (clause: string): number =>
  1 + REPAIR_STAGES.findIndex(({ repairs }) => repairs.some((repair) => repair.clause === clause));
