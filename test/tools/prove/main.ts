/** `npm run prove`: proves the theorem of tla/DispatchSafety.tla with Z3, and shows that the proof is not vacuous. */
import { Command } from 'commander';
import { parseModule } from '../../../conformance/models/tlc/sany.js';
import { enabledness, induction, necessity, type Obligation } from './obligations.js';
import { MODULE, RULES } from './rules.js';
import { withSolver, type Solve } from './solver.js';

const [path = MODULE] = new Command('npm run prove --')
  .description('prove the inductive invariant of tla/DispatchSafety.tla, for any number of nodes and any log length')
  .argument('[module]', 'an edited copy of the module to prove instead')
  .parse().args;

const count = { passed: 0, failed: 0 };

async function discharge(solve: Solve, { claim, script, expected }: Obligation): Promise<void> {
  const answer = await solve(script);
  count[answer === expected ? 'passed' : 'failed'] += 1;
  console.log(answer === expected ? `ok    ${claim}` : `FAIL  ${claim}: expected ${expected}, got ${answer}`);
}

try {
  const module = await parseModule(path);
  await withSolver(async (solve) => {
    for (const obligation of induction(module)) await discharge(solve, obligation);
    // If the invariant is not inductive, it says nothing that a dropped rule breaks it.
    if (count.failed > 0) return;
    for (const obligation of enabledness(module)) await discharge(solve, obligation);
    for (const rule of RULES) await discharge(solve, await necessity(path, rule));
  });
} catch (error) {
  count.failed += 1;
  console.log(`FAIL  ${error instanceof Error ? error.message : String(error)}`);
}
console.log(`${count.passed} passed, ${count.failed} failed`);
process.exitCode = count.failed === 0 ? 0 : 1;
