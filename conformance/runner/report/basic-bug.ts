/**
 * Tells a store with a basic bug from one with known flaws. The scenario of each finding builds on a cutover without
 * faults. A store that gets that cutover wrong fails them all, whichever repairs it has. Pure.
 */
import type { FailureKind } from '../../driver/events.js';
import type { Tally } from './tally.js';

type Run = Pick<Tally, 'checks' | 'scenarios'>;

/** A cutover without faults, on a leader and on a replica. */
const BASIC_SCENARIOS: readonly string[] = ['barrier/six-steps', 'cutover/recorded'];

/** In a basic scenario, a node halts, refuses to start, or fails a check outside `repair/`. */
export const hasBasicBug = (run: Run): boolean => scenarioOfBasicBug(run) !== undefined;

export const scenarioOfBasicBug = (run: Run): string | undefined =>
  BASIC_SCENARIOS.find((id) => showsBasicBug(id, run));

/** Limits of the adapter or the suite, which say nothing about the store. */
const UNJUDGED: readonly FailureKind[] = ['unsupported', 'not-sent', 'not-run', 'suite-fault'];

/** A failure counts even if a list knows it, or the selection leaves its check out. */
function showsBasicBug(id: string, { checks, scenarios }: Run): boolean {
  const { excused = [] } = scenarios.find(({ scenario }) => scenario === id) ?? {};
  return checks.some(({ check, cases }) => {
    // A halt or a refused start breaks the invariant of `repair/no-halt`.
    if (check.clause.startsWith('repair/') && check.clause !== 'repair/no-halt') return false;
    const judged = cases.flatMap((one) => one.id === id ? one.failure ?? [] : []);
    const leftOut = excused.filter((one) => one.check === check.id);
    return [...judged, ...leftOut].some(({ kind }) => !UNJUDGED.includes(kind));
  });
}
