/** The record of the scenarios that the published design fails. `npm run tables` writes it. */
import { join } from 'node:path';
import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { packageRoot } from '../../../spec/common/package-root.js';
import type { Invariant } from '../scenarios/schema.js';

const flaws = z.record(z.string(), z.strictObject({
  step: z.int().min(1).optional().describe('The first step that the profile proposal does not require.'),
  what: z.string().optional(),
  checks: z.array(z.string()).optional().describe('The checks that fail before that step, and excuse nothing else.'),
}));

/** By the id of a cell or a written scenario, where the reference fails it in the composition `proposal`. */
export type Flaws = z.infer<typeof flaws>;

/** These harm no later step by themselves. So they are recorded under `checks`, and end no other requirement. */
export const SEPARATE_CHECKS: Readonly<Partial<Record<Invariant, string>>> = {
  I6: 'invariants/required-cutover-write-once', I21: 'invariants/required-wrap-switch',
};

/** The invariants without those that a flaw has under `checks`. */
export const withoutBroken = (invariants: readonly Invariant[], flaw: Flaws[string] | undefined): Invariant[] =>
  invariants.filter((invariant) => flaw?.checks?.includes(SEPARATE_CHECKS[invariant] ?? '') !== true);

export const flawsFile = (): string => join(packageRoot(), 'conformance/suite/tables/flaws.json');

export const readFlaws = (): Flaws => flaws.parse(JSON.parse(readFileSync(flawsFile(), 'utf8')));
