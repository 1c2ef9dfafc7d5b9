/** One random history, from its first step to its verdict. */
import { DRAWN } from '../../driver/events.js';
import { excuseViolations, type ExcusedViolation, type HistoryViolation } from '../excuses/history.js';
import { goKitSince } from '../scenarios/go-kit-versions.js';
import type { Able } from './able.js';
import { findingOf, firstViolations, type Finding } from './findings.js';
import type { Player, Told } from './player.js';

export interface HistoryVerdict {
  readonly seed: number;
  readonly due: Told;
  readonly came: Told;
  /** The first violation of each invariant that has no excuse. */
  readonly violations: readonly HistoryViolation[];
  /** For each node, invariant and excuse, the first violation. */
  readonly excused: readonly ExcusedViolation[];
  /** What `explore` shrinks. Null: the history shows no mistake of the store. */
  readonly finding: Finding | null;
}

/** Errors need no step here: the client has recorded each one as it arrived. @throws NotDriven, Interrupted */
export async function runHistory(seed: number, able: Able, reference: Player, tested: Player): Promise<HistoryVerdict> {
  // 1. Play: draw the history on the reference, and repeat it on the store.
  const due = await reference.draw(seed, able);
  tested.caseId = `${DRAWN}${seed}`;
  const first = await tested.play(due.history);

  // 2. Play again, one entry at a time, if the store has a wrong chain.
  const came = await tested.withChainExplained(first);

  // 3. Judge: `came.violations` has every violation of an invariant, with its node and step.
  // 4. Excuse each of them by name, or count it.
  const { counted, excused } = excuseViolations(due, came);

  // 5. Report.
  const violations = firstViolations(due, counted)
    .map((one) => ({ ...one, since: goKitSince(one.invariant, one, came.played) ?? one.since }));
  return { seed, due, came, violations, excused: withoutRepeats(excused), finding: findingOf(due, came, counted) };
}

function withoutRepeats(excused: readonly ExcusedViolation[]): ExcusedViolation[] {
  const keys = excused.map(({ node, invariant, excuse }) => `${node} ${invariant} ${excuse}`);
  return excused.filter((_, at) => keys.indexOf(keys[at] ?? '') === at);
}
