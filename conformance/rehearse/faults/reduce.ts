/** Analyses a failed rehearsal: repeats it, shrinks its steps, and compares it with runs that have no cutover. */
import { shrink } from '../../shared/faults/shrink.js';
import { WITHOUT_CUTOVER } from '../checks/judge.js';
import type { Step } from './steps.js';

/** The limit on shrinking attempts, each of which is a whole rehearsal. */
const MOST_TRIES = 10;

export interface Reduced { /** It failed again in the same way. */ readonly repeats: boolean; readonly steps: readonly Step[] }

/**
 * Repeats a failed rehearsal, and shrinks its steps if it fails again.
 *
 * @param failed the checks that have failed
 * @param run runs steps on a fresh cluster, and returns the failed checks; none if it reached no verdict
 */
export async function reduce(steps: readonly Step[], failed: readonly string[], run: (steps: readonly Step[]) => Promise<readonly string[]>): Promise<Reduced> {
  const fails = async (fewer: readonly Step[]): Promise<boolean> => (await run(fewer)).some((check) => failed.includes(check));
  if (!await fails(steps)) return { repeats: false, steps };
  // The cutover request is never removed.
  const cutover = steps.find(({ does }) => does === 'cutover');
  const beside = (others: readonly Step[]): readonly Step[] => steps.filter((step) => step === cutover || others.includes(step));
  return { repeats: true, steps: beside(await shrink(steps.filter((step) => step !== cutover), (fewer) => fails(beside(fewer)), MOST_TRIES)) };
}

/** The number of runs without the cutover. */
const COMPARED = 3;

/**
 * Counts the runs that fail in the same way without the cutover. Returns null if the failed checks need a cutover.
 * @param run runs the same steps without it, and returns the failed checks
 */
export async function withoutCutover(failed: readonly string[], run: () => Promise<readonly string[]>): Promise<{ readonly runs: number; readonly failed: number } | null> {
  const comparable = failed.filter((check) => WITHOUT_CUTOVER.includes(check));
  if (comparable.length === 0) return null;
  let found = 0;
  for (let nth = 0; nth < COMPARED; nth += 1) if ((await run()).some((check) => comparable.includes(check))) found += 1;
  return { runs: COMPARED, failed: found };
}
