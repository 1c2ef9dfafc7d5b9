/** Finds the step at which the published design fails each cell, by playing it on the reference. */
import { checkIds } from '../../../conformance/runner/plan.js';
import { isCell } from '../../../conformance/suite/scenarios/library.js';
import { idOf, withCells } from '../../../conformance/suite/tables/cells.js';
import type { Flaws } from '../../../conformance/suite/tables/flaws.js';
import type { Cell } from '../../../conformance/suite/tables/script.js';
import { runReference, suite } from '../../support/reference-run.js';

/** A suite of nothing but these cells. */
export const suiteOf = (cells: Cell[], flaws?: Flaws) =>
  withCells({ ...suite, checks: [], scenarios: [], scenarioChecks: [] }, cells, flaws);

/** A failure is a wrong answer, a halt, a lost write or a repeated nonce. The other invariants only lead to those. */
export async function findFlaws(cells: Cell[]): Promise<Flaws> {
  const library = suiteOf(cells, {});
  const counted = new Set(checkIds(library).filter((id) => isCell(id) || id.startsWith('invariants/required-')));
  const { tallied } = await runReference(['--composition', 'proposal'], { library, profile: 'proposal' });
  const first: Flaws = {};
  for (const { check, cases } of tallied.checks.filter((one) => counted.has(one.check.id))) {
    for (const { id, failure } of cases) {
      if (failure === undefined) continue;
      const { step, got, answer } = failure;
      if (step === undefined) throw new Error(`${id} failed outside its steps: ${got}`);
      if (step.number >= (first[id]?.step ?? Infinity)) continue;
      const what = answer === undefined ? got : `${step.node}.${step.op} fails ${check.clause}`;
      first[id] = { step: step.number, what };
    }
  }
  return Object.fromEntries(cells.map(idOf).flatMap((id) => first[id] === undefined ? [] : [[id, first[id]]]));
}
