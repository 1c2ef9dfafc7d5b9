/** What a rehearsal that failed is worth: it is run again, reduced to the fewest steps that still break the cluster, and compared with runs that have no cutover. */
import { shrink } from '../../shared/faults/shrink.js';
import { WITHOUT_CUTOVER } from '../checks/judge.js';
import type { Step } from './steps.js';

/** Each try is a whole rehearsal. */
const MOST_TRIES = 10;

export interface Reduced { /** It failed again in the same way. */ readonly repeats: boolean; readonly steps: readonly Step[] }

/**
 * @param failed the checks that have failed
 * @param run runs these steps on a fresh cluster, and returns the checks that fail then; none where it could not tell
 */
export async function reduce(steps: readonly Step[], failed: readonly string[], run: (steps: readonly Step[]) => Promise<readonly string[]>): Promise<Reduced> {
  const fails = async (fewer: readonly Step[]): Promise<boolean> => (await run(fewer)).some((check) => failed.includes(check));
  if (!await fails(steps)) return { repeats: false, steps };
  // Without a request for the cutover there is nothing to rehearse.
  const cutover = steps.find(({ does }) => does === 'cutover');
  const beside = (others: readonly Step[]): readonly Step[] => steps.filter((step) => step === cutover || others.includes(step));
  return { repeats: true, steps: beside(await shrink(steps.filter((step) => step !== cutover), (fewer) => fails(beside(fewer)), MOST_TRIES)) };
}

/** So often it is run without the cutover. */
const COMPARED = 3;

/** How often it fails in the same way without the cutover; null: what has failed is about nothing else. @param run runs the same steps without it, and returns the checks that fail */
export async function withoutCutover(failed: readonly string[], run: () => Promise<readonly string[]>): Promise<{ readonly runs: number; readonly failed: number } | null> {
  const comparable = failed.filter((check) => WITHOUT_CUTOVER.includes(check));
  if (comparable.length === 0) return null;
  let found = 0;
  for (let nth = 0; nth < COMPARED; nth += 1) if ((await run()).some((check) => comparable.includes(check))) found += 1;
  return { runs: COMPARED, failed: found };
}
