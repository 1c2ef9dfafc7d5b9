/** Checks the stages of spec/repair/README.md on its small selection, or with `--all` on all written scenarios. */
import { optimizeOnlyHotCode } from '../../../conformance/shared/warm-up.js';
import { harmTable, playStages, problemsOf, SMALL_SELECTION, WRITTEN } from './stages.js';

const given = process.argv.slice(2).join(' ');
if (given !== '' && given !== '--all') {
  console.error(`expected --all or no argument, got "${given}"`);
  process.exit(2);
}

optimizeOnlyHotCode();
const results = await playStages(given === '--all' ? WRITTEN : SMALL_SELECTION);
const problems = results.flatMap(problemsOf);
console.log(`${harmTable(results)}\n\n${problems.join('\n') || 'No stage adds a harm, and the last leaves none.'}`);
process.exitCode = problems.length === 0 ? 0 : 1;
