/** The committed list of the example's mutations that no check can kill, each with its reason. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { CAPABILITIES } from '../../../../conformance/protocol/operations.js';
import { packageRoot } from '../../../../spec/common/package-root.js';

export const SURVIVORS_FILE = 'test/tools/mutate/example/survivors.json';

const survivorList = z.strictObject({
  /** The number of all mutations, for the score in docs/results.md. */
  mutations: z.int().positive(),
  survivors: z.array(z.strictObject({
    mutation: z.string(),
    /** The capability that would show it. Without one, it violates no clause of the profile `proposal`. */
    needs: z.enum(Object.keys(CAPABILITIES)).optional(),
    reason: z.string().min(10),
  })),
});
export type SurvivorList = z.infer<typeof survivorList>;

export const readSurvivors = (): SurvivorList =>
  survivorList.parse(JSON.parse(readFileSync(join(packageRoot(), SURVIVORS_FILE), 'utf8')));

/** What an edit of the example has outdated in the list, given the names of all of today's mutations. */
export function outdatedIn(list: SurvivorList, names: readonly string[]): string[] {
  const problems = list.survivors.filter(({ mutation }) => !names.includes(mutation))
    .map(({ mutation }) => `the example no longer has "${mutation}"; remove it`);
  if (list.mutations !== names.length) problems.push(`mutations: expected ${names.length}, got ${list.mutations}`);
  return problems.map((problem) => `${SURVIVORS_FILE}: ${problem}`);
}
