/** What the summary says to repair next. Pure. */
import { count } from '../../../spec/common/text.js';
import { halfWords, ORDER_PAGE, REPAIR_STAGES, type Repair } from '../../../spec/repair-order.js';
import { passesBasicScenarios } from '../report/basic-bug.js';
import { findingsOfRepair, missingRepairs, stageOf } from '../report/missing-repairs.js';
import type { Tally } from '../report/tally.js';

/** The missing repairs of the earliest two stages, the page, and the causes. Empty without any. */
export function repairSentences(tallied: Tally, causes: number): string[] {
  const missing = missingRepairs(tallied);
  const withFindings = (repair: Repair): string[] => {
    const findings = findingsOfRepair(repair.clause, missing);
    return findings.length === 0 ? [] : [`${repair.clause}${halfWords(repair)} (${findings.join(', ')})`];
  };
  const [first, second] = REPAIR_STAGES.flatMap(({ repairs }, at) => {
    const named = repairs.filter(({ clause }) => stageOf(clause) === at + 1).flatMap(withFindings);
    return named.length === 0 ? [] : `in stage ${at + 1}: ${named.join(', ')}.`;
  });
  if (first === undefined) return [];
  return [
    `${passesBasicScenarios(tallied) ? 'Repair first' : 'The failed scenarios test these repairs'}, ${first}`,
    ...second === undefined ? [] : [`Then, ${second}`],
    `Some repairs do harm alone. For their order, see "cutcheck book ${ORDER_PAGE}".`,
    ...causes === 0 ? [] : [`This run requires a fix for the ${count(causes, 'cause')} above. ${AFTER_A_REPAIR}`],
  ];
}

const AFTER_A_REPAIR = 'After each repair, run --last-failed.';
