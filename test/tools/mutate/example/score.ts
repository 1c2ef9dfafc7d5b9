/** `npm run mutate -- example`: tries the mutations of the TypeScript example, and compares survivors with the list. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { UsageError } from '../../../../spec/common/errors.js';
import { bundleExample, exampleMutations } from './bundle.js';
import type { Mutation } from './mutations.js';
import { outdatedIn, SURVIVORS_FILE, type SurvivorList } from './survivors.js';
import { Trials } from './trials.js';

/** An empty list selects everything. */
export interface Selection {
  /** Parts of the names of mutations. */
  readonly only: readonly string[];
  /** Patterns over the ids of checks. */
  readonly run: readonly string[];
}

/** Yields each selected mutation with the first failure that it causes, or with null. */
async function* outcomes(all: readonly Mutation[], { only, run }: Selection): AsyncGenerator<[string, string | null]> {
  const unknown = only.find((text) => !all.some(({ name }) => name.includes(text)));
  if (unknown !== undefined) {
    throw new UsageError(`--only: expected a part of a mutation's name, such as its function, got "${unknown}"`);
  }
  const directory = mkdtempSync(join(tmpdir(), 'cutcheck-mutate-'));
  let trials: Trials | undefined;
  try {
    trials = new Trials(await bundleExample(all, directory), directory, 'proposal');
    await trials.recordCoverage(run);
    for (const [number, { name }] of all.entries()) {
      if (only.length === 0 || only.some((text) => name.includes(text))) yield [name, await trials.kill(number)];
    }
  } finally {
    await trials?.end();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Prints a line for each mutation, and the score. Returns the exit code: 1 if the survivors differ from the list. */
export async function scoreExample(
  selection: Selection, list: SurvivorList, print: (line: string) => void,
): Promise<number> {
  const all = exampleMutations();
  const problems = outdatedIn(list, all.map(({ name }) => name));
  let tried = 0;
  let killed = 0;
  for await (const [name, failure] of outcomes(all, selection)) {
    const listed = list.survivors.find(({ mutation }) => mutation === name);
    tried += 1;
    if (failure === null) {
      print(`survived ${name}\n         ${listed?.reason ?? 'not in the list'}`);
      if (listed === undefined) problems.push(`"${name}" survives; add a check, or its reason to ${SURVIVORS_FILE}`);
    } else {
      killed += 1;
      print(`killed   ${name}\n         ${failure}`);
      if (listed !== undefined) problems.push(`"${name}" is killed; remove it from ${SURVIVORS_FILE}`);
    }
  }
  print(`${killed} of ${tried} mutations killed`);
  for (const problem of problems) print(`FAIL ${problem}`);
  return problems.length === 0 ? 0 : 1;
}
