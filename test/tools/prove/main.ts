/** `npm run prove`: proves the theorems of the two short modules with Z3, and shows that the proofs are not vacuous. */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { Command } from 'commander';
import { parseModule } from '../../../conformance/models/tlc/sany.js';
import { diagnose, quoting } from './diagnosis.js';
import { enabledness, induction, necessity, type Obligation } from './obligations.js';
import { PROVED } from './rules.js';
import { withSolver, type Solve } from './solver.js';

const { args } = new Command('npm run prove --')
  .description('prove the theorems of tla/DispatchSafety.tla and tla/QuiescenceBarrier.tla, without bounds')
  .argument('[module...]', 'edited copies of these modules to prove instead')
  .parse();

const count = { passed: 0, failed: 0 };

async function prove(solve: Solve, path: string): Promise<void> {
  const quote = quoting(readFileSync(path, 'utf8'));
  const module = await parseModule(path);
  const discharge = async ({ claim, script, expected, implication }: Obligation): Promise<void> => {
    const answer = await solve(script);
    count[answer === expected ? 'passed' : 'failed'] += 1;
    console.log(answer === expected ? `ok    ${claim}` : `FAIL  ${claim}: expected ${expected}, got ${answer}`);
    if (answer === expected || implication === undefined) return;
    for (const line of await diagnose(solve, module, implication, quote)) console.log(`        ${line}`);
  };
  const failedBefore = count.failed;
  for (const obligation of induction(module)) await discharge(obligation);
  // If the invariant is not inductive, it says nothing that a dropped rule breaks it.
  if (count.failed > failedBefore) return;
  for (const obligation of enabledness(module)) await discharge(obligation);
  const [, rules = []] = [...PROVED].find(([original]) => basename(original) === basename(path)) ?? [];
  for (const obligation of await necessity(path, rules)) await discharge(obligation);
}

await withSolver(async (solve) => {
  for (const path of args.length > 0 ? args : PROVED.keys()) {
    console.log(args.length > 0 ? path : basename(path));
    try {
      await prove(solve, path);
    } catch (error) {
      count.failed += 1;
      console.log(`FAIL  ${error instanceof Error ? error.message : String(error)}`);
    }
  }
});
// z3-solver sets a timer of ten minutes for each query. If its thread ends before it clears that, Node waits.
const exitCode = count.failed === 0 ? 0 : 1;
process.stdout.write(`${count.passed} passed, ${count.failed} failed\n`, () => process.exit(exitCode));
