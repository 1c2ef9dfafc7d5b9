/**
 * `npm run generate [-- PART...]`: writes the files that are made from the code and kept in the repository, and skips
 * each part whose inputs are unchanged. README.md in this folder lists the files. A test fails if one is stale.
 */
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { InputError } from '../../spec/common/errors.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { refresh, type Part } from './fresh-parts.js';

const root = packageRoot();

/** The package and the tools, as sources and as built. `init` and the pages read some sources as text. */
const CODE = ['spec', 'src', 'conformance', 'docs/book', 'test/tools', 'test/support']
  .flatMap((folder) => [folder, `dist/${folder}`])
  .concat('dist/frozen', 'schemas', 'package.json', 'package-lock.json');
/** No run of a TypeScript store reads these. */
const OTHER_STORES = /\.(go|rs|py)$|^conformance\/adapters\/stores$/;

/** In the order of a run: `pages` writes scenarios and solutions, which the others play. Each loads its own code. */
const PARTS: Readonly<Record<string, Part>> = {
  results: {
    inputs: [...CODE, 'dist/whole-runs', 'README.md'],
    files: async () => (await import('./stores/stage-6e.js')).resultFiles(),
  },
  pages: { inputs: [...CODE, 'docs', 'tla'], files: pages },
  findings: {
    inputs: [...CODE, 'docs', 'tla', 'README.md'],
    ignores: OTHER_STORES,
    files: async () => (await import('./generated-files.js')).playedFiles(root),
  },
  tutorial: {
    inputs: [...CODE, ...readdirSync(join(root, 'docs')).filter((name) => name.startsWith('tutorial')).map(inDocs)],
    ignores: OTHER_STORES,
    files: async () => (await import('./tutorial/excerpts.js')).pagesWithExcerpts(),
  },
  guides: {
    inputs: [...CODE, ...['debugging.md', 'protocol.md'].map(inDocs)],
    ignores: OTHER_STORES,
    files: async () => (await import('./shown-runs.js')).guidesWithRuns(),
  },
};

/** `results` publishes the last whole runs of the tests, so it runs only when named. */
const DEFAULT_PARTS = Object.keys(PARTS).filter((name) => name !== 'results');

const named = process.argv.slice(2);
const unknown = named.find((name) => !Object.hasOwn(PARTS, name));
if (unknown !== undefined) {
  console.error(`npm run generate: expected a part (${Object.keys(PARTS).join(', ')}), got "${unknown}"`);
  process.exit(2);
}
for (const [name, part] of Object.entries(PARTS)) {
  if (!(named.length > 0 ? named : DEFAULT_PARTS).includes(name)) continue;
  const changed = await refresh(root, name, part).catch(explain);
  if (changed === null) console.log(`${name}: skipped, since its inputs are unchanged`);
  else console.log(`${name}: ${changed.length === 0 ? 'up to date' : `wrote ${changed.join(', ')}`}`);
}

function explain(error: unknown): never {
  if (!(error instanceof InputError)) throw error;
  console.error(`npm run generate: ${error.message}`);
  process.exit(1);
}

function inDocs(name: string): string {
  return `docs/${name}`;
}

/** The files that need no run. Also removes each scenario whose counterexample is gone. */
async function pages(): Promise<ReadonlyMap<string, string>> {
  const { FROM_MODELS } = await import('../../conformance/models/to-scenario.js');
  const { generatedFiles } = await import('./generated-files.js');
  const files = await generatedFiles();
  const folder = `conformance/scenarios/${FROM_MODELS}`;
  const scenarios = readdirSync(join(root, folder)).filter((name) => name.endsWith('.json'));
  for (const name of scenarios) if (!files.has(`${folder}/${name}`)) rmSync(join(root, folder, name));
  return files;
}
