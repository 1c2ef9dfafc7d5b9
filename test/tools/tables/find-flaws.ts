/** Finds the step at which the published design fails each cell, by playing it on the reference. */
import { checkIds } from '../../../conformance/runner/plan/plan.js';
import { isCell } from '../../../conformance/suite/scenarios/library.js';
import { idOf, withCells } from '../../../conformance/suite/tables/cells.js';
import type { Flaws } from '../../../conformance/suite/tables/flaws.js';
import type { Cell } from '../../../conformance/suite/tables/script.js';
import { runReference, suite } from '../../support/reference-run.js';

/** A suite of nothing but these cells. */
export const suiteOf = (cells: Cell[], flaws?: Flaws) =>
  withCells({ ...suite, checks: [], scenarios: [], scenarioChecks: [] }, cells, flaws);

/** A violation of any other invariant excuses only that invariant. */
const ENDS_REQUIREMENT: readonly string[] = ['I2', 'I6', 'I13', 'I14'];

/**
 * A flaw is a wrong answer, a halt, a lost write or a repeated nonce. The other invariants only lead to those.
 *
 * A wrong answer excuses only its own check, with two exceptions that end the requirement. One is a check of 0.9.0,
 * as it was then. The other is a node that differs from its twin, unless that would excuse a check of 0.9.0.
 */
export async function findFlaws(cells: Cell[]): Promise<Flaws> {
  if (cells.length === 0) return {};
  const library = suiteOf(cells, {});
  const counted = new Set(checkIds(library).filter((id) => isCell(id) || id.startsWith('invariants/required-')));
  const { tallied } = await runReference(['--composition', 'proposal'], { library, profile: 'proposal' });
  const olderCells = new Set(cells.filter(({ since }) => since === '0.9.0').map(idOf));
  const ends = new Map<string, { step: number; what: string }>();
  const alone: { id: string; name: string; step: number }[] = [];
  const broken: typeof alone = [];
  for (const { check, cases } of tallied.checks.filter((one) => counted.has(one.check.id))) {
    const invariant = library.invariantChecks.find(({ id }) => id === check.id)?.invariant;
    for (const { id, failure } of cases) {
      if (failure === undefined) continue;
      const { step, got, answer } = failure;
      if (step === undefined) throw new Error(`${id} failed outside its steps: ${got}`);
      const isDamaged = step.op === 'compare' && !olderCells.has(id);
      if (invariant !== undefined && !ENDS_REQUIREMENT.includes(invariant)) {
        broken.push({ id, name: invariant, step: step.number });
      } else if (answer !== undefined && check.kind === 'scenario' && check.since !== '0.9.0' && !isDamaged) {
        if (check.required) alone.push({ id, name: check.id.slice(id.length + 1), step: step.number });
      } else if (step.number < (ends.get(id)?.step ?? Infinity)) {
        const what = answer === undefined ? got : `${step.node}.${step.op} fails ${check.clause}`;
        ends.set(id, { step: step.number, what });
      }
    }
  }
  return Object.fromEntries(cells.map(idOf).flatMap((id) => {
    const end = ends.get(id);
    const beforeEnd = (failures: typeof alone): string[] =>
      failures.filter((one) => one.id === id && one.step < (end?.step ?? Infinity)).map(({ name }) => name);
    const checks = beforeEnd(alone);
    const invariants = beforeEnd(broken);
    const flaw = { ...end, ...checks.length > 0 && { checks }, ...invariants.length > 0 && { invariants } };
    return Object.keys(flaw).length === 0 ? [] : [[id, flaw]];
  }));
}
