/** Runs a Go store with all the habits of go-habits.ts at once, and shows why each required failure is its own. */
import type { ExecutionContext } from 'ava';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';
import { checksOf } from '../../conformance/suite/scenarios/lint.js';
import { withCellsFor } from '../../conformance/suite/tables/cells.js';
import { KEEPS_GATE_CLOSED, NO_DECIDES, REPLAYS_IN_OPEN } from './go-habits.js';
import { judge, type Selection } from './judge.js';
import { preemptibleGoStore } from './stores.js';

const PROPOSAL = { profile: 'proposal' } as const;
const HARMLESS_HABITS = [NO_DECIDES, ...REPLAYS_IN_OPEN];

/** By scenario, the required checks that the closed gate fails. Each scenario cancels a call before its append. */
export const FAILURES: Readonly<Record<string, readonly string[]>> = {
  // These two cancel an accepted call in order to send the next one.
  'admin/epochs-of-members': ['above-its-own-row', 'last-epoch-is-in-range'],
  'admin/row-of-another-node': ['epoch-of-a-higher-id'],
  'admin/caller-goes': ['retry-reports'],
  'barrier/caller-goes-behind-the-append': ['goes-on-without-its-caller', 'next-call-finds-the-cutover', 'plain-again'],
  'tables/waits/call-drained/retry': ['answered', 'as-found', 'as-leader', 'peer', 'restarted', 'settled', 'writes'],
};

/**
 * Exactly the pinned checks fail. In each of their scenarios, one of its own events cancels a call before the failure,
 * and the same store passes once it opens its gate.
 *
 * @param run the selection, which must include the pinned scenarios
 */
export async function failsOnlyByItsFlaw(t: ExecutionContext, run: Selection): Promise<void> {
  const report = await judge(preemptibleGoStore, [...HARMLESS_HABITS, ...KEEPS_GATE_CLOSED], run, PROPOSAL);
  const failures = report.failures.filter(({ required }) => required);
  const pinned = Object.entries(FAILURES).flatMap(([id, checks]) => checks.map((check) => `${id}/${check}`));
  t.deepEqual(failures.map(({ check }) => check).toSorted(), pinned.toSorted());
  t.true(report.summary.passed > pinned.length);

  for (const { check, case: id, step } of failures) t.true(firstOwnCancel(id) < (step?.number ?? 0), check);

  const scenarios = Object.keys(FAILURES).map((id) => `${id}/**`);
  const withoutFlaw = await judge(preemptibleGoStore, HARMLESS_HABITS, scenarios, PROPOSAL);
  t.like(withoutFlaw, { verdict: 'conformant' });
}

/** The number of the first step that cancels a call; Infinity if there is none, or only in the ending of a cell. */
function firstOwnCancel(id: string): number {
  const { scenarios } = withCellsFor(id, loadSuite());
  const steps = scenarios.find(({ scenario }) => scenario.id === id)?.scenario.steps ?? [];
  const ending = steps.findIndex((step) => checksOf(step).some(({ check }) => check === 'as-found'));
  const cancel = steps.slice(0, ending < 0 ? undefined : ending)
    .findIndex((step) => 'op' in step && ['cutover.expire', 'admin.expire'].includes(step.op));
  return cancel < 0 ? Infinity : cancel + 1;
}
