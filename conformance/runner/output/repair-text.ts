/** What the summary says to repair next. Pure. */
import { halfWords, ORDER_PAGE, REPAIR_STAGES } from '../../../spec/repair-order.js';
import { missingRepairs, stageOf } from '../report/missing-repairs.js';
import type { Tally } from '../report/tally.js';

/** The earliest stage that a failed finding needs, whole. An ordinary bug fails the same scenarios, hence the "if". */
export function repairSentence(tallied: Tally): string {
  const stages = new Set(missingRepairs(tallied).map(({ clause }) => stageOf(clause)));
  const first = REPAIR_STAGES.findIndex((_, at) => stages.has(at + 1));
  const repairs = REPAIR_STAGES[first]?.repairs.map((repair) => repair.clause + halfWords(repair));
  if (repairs === undefined) return '';
  return `Failed scenarios test stage ${first + 1} of the repairs: ${repairs.join(', ')}. `
    + 'If your store lacks any of these, first add whole stages in order, with --profile repaired. '
    + `Some repairs do harm alone: see "cutcheck book ${ORDER_PAGE}".`;
}
