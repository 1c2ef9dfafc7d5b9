/** The record of the cells that the published design fails. `npm run tables` writes it. */
import { join } from 'node:path';
import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { packageRoot } from '../../../spec/common/package-root.js';

const flaws = z.record(z.string(), z.strictObject({ step: z.int().min(1), what: z.string() }));

/** By the id of a cell, the first step at which the reference fails it in the composition `proposal`. */
export type Flaws = z.infer<typeof flaws>;

export const flawsFile = (): string => join(packageRoot(), 'conformance/suite/tables/flaws.json');

export const readFlaws = (): Flaws => flaws.parse(JSON.parse(readFileSync(flawsFile(), 'utf8')));
