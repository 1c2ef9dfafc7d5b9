/** Which test files each tier runs, and each part of the full tier. test/long.ts has the home of each file. */
import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { COUNTED, LARGE_RUNS, MEDIUM, PRESUBMIT, REST, TYPESCRIPT_KIT } from '../../long.js';

export interface Tier {
  /** In the order in which they start. */
  readonly files: readonly string[];
  /** Those of `files` that run under c8, with all random cases, and must reach the coverage floor. */
  readonly covered: readonly string[];
  /** The files that run on the Node of CUTCHECK_SECOND_NODE. */
  readonly secondNode: readonly string[];
}

/** @param names those of all test files */
export function tiersOf(names: readonly string[]) {
  const presubmit = Object.keys(PRESUBMIT);
  const largeRuns = Object.keys(LARGE_RUNS);
  const rest = Object.keys(REST);
  const listed = [...presubmit, ...largeRuns, ...rest, ...MEDIUM];
  const short = names.filter((name) => !listed.includes(name));
  const covered = [...listed.filter((name) => COUNTED.includes(name)), ...MEDIUM, ...short];
  const secondNode = [...new Set([...TYPESCRIPT_KIT, ...MEDIUM, ...short])];
  return {
    'short': { files: short, covered: [], secondNode: [] },
    'presubmit': { files: [...presubmit, ...MEDIUM, ...short], covered: [], secondNode: TYPESCRIPT_KIT },
    'large-runs': { files: largeRuns, covered: [], secondNode },
    'rest': { files: [...new Set([...covered, ...rest])], covered, secondNode: [] },
    'all': { files: [...listed, ...short], covered, secondNode },
  } satisfies Record<string, Tier>;
}

/**
 * The path of each built test file, by its name without the folder.
 * The list is made from the sources, so that the output of a deleted test never runs again.
 */
export function testFiles(root: string): ReadonlyMap<string, string> {
  const built = new Map<string, string>();
  for (const path of readdirSync(join(root, 'test'), { recursive: true, encoding: 'utf8' })) {
    if (!path.endsWith('.test.ts')) continue;
    const name = basename(path, '.test.ts');
    if (built.has(name)) throw new Error(`two test files are called "${name}"; rename the new one`);
    built.set(name, `dist/test/${path.replace(/\.ts$/, '.js')}`);
  }
  return built;
}
