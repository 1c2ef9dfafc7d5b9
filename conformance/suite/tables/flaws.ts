/** The record of the scenarios that the published design fails. `npm run tables` writes it. */
import { join } from 'node:path';
import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { packageRoot } from '../../../spec/common/package-root.js';

const flaws = z.record(z.string(), z.strictObject({
  step: z.int().min(1).optional().describe('The first step that the profile proposal does not require.'),
  what: z.string().optional(),
  checks: z.array(z.string()).optional().describe('The checks that fail before that step, and excuse nothing else.'),
  invariants: z.array(z.string()).optional().describe('The same for invariants.'),
}));

/** By the id of a cell or a written scenario, where the reference fails it in the composition `proposal`. */
export type Flaws = z.infer<typeof flaws>;

export const flawsFile = (): string => join(packageRoot(), 'conformance/suite/tables/flaws.json');

export const readFlaws = (): Flaws => flaws.parse(JSON.parse(readFileSync(flawsFile(), 'utf8')));
