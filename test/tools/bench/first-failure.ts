/**
 * How often the first cause of a run names the clause that a mutant violates. It uses no hint. The ranking was tuned
 * on most of these mutants, so expect a lower rate on other bugs.
 */
import { createHash } from 'node:crypto';
import { listMutants } from '../../../conformance/selftest/listed-mutants.js';
import { runReference } from '../../support/reference-run.js';

const SAMPLE = 60;
const SEED = 1;

/** A fixed random order, so that the samples of two versions differ only where a mutant was added or removed. */
const rank = (id: string): string => createHash('sha256').update(`${SEED}${id}`).digest('hex');

export async function benchFirstFailure(): Promise<void> {
  // The other mutants are built on designs that fail the profile by themselves.
  const mutants = (await listMutants()).filter(({ base }) => base === 'repaired');
  mutants.sort((left, right) => rank(left.id) < rank(right.id) ? -1 : 1);
  let [caught, named] = [0, 0];
  for (const { id, clause } of mutants) {
    const { report } = await runReference(['--mutant', id]);
    const first = report.causes?.[0]?.clause;
    // Only a run with crashes catches it.
    if (first === undefined) continue;
    caught += 1;
    if (first === clause) named += 1;
    else console.log(`${id} violates ${clause}; the first cause names ${first}`);
    if (caught === SAMPLE) break;
  }
  console.log(`the first cause names the clause of ${named} of ${caught} mutants (seed ${SEED})`);
}
