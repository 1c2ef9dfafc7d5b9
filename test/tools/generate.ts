/**
 * Writes what is made from the code and kept in the repository: the reference pages of the commands, protocol, formats and reasons, the scenarios that counterexamples of the models become, what the pages of the findings tell of scenarios that are played for it, and the runs that other pages show. A test fails when they are not fresh.
 */
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { FROM_MODELS } from '../../conformance/models/to-scenario.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { generatedFiles, playedFiles } from './generated-files.js';
import { pagesWithRuns } from './shown-runs.js';
import { pagesWithExcerpts } from './tutorial/excerpts.js';

const root = packageRoot();
const write = (files: ReadonlyMap<string, string>): number => {
  for (const [name, text] of files) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  return files.size;
};

const files = await generatedFiles();
const folder = `conformance/scenarios/${FROM_MODELS}`;
for (const stale of readdirSync(join(root, folder))) if (stale.endsWith('.json') && !files.has(`${folder}/${stale}`)) rmSync(join(root, folder, stale));
// Pages name the scenarios, so those come first. Runs play them, and count the findings.
const written = write(files) + write(await playedFiles(root)) + write(await pagesWithRuns());
// The pages of the tutorial are among the files above. Their runs need the solutions that were written there.
write(await pagesWithExcerpts());
console.log(`${written} files written`);
