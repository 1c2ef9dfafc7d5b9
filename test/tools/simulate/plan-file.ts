/** The file of a run: all that it takes to have it again. */
import { readFileSync, writeFileSync } from 'node:fs';
import { z } from 'zod';
import { InputError } from '../../../spec/common/errors.js';
import { COMPOSITIONS, type Composition } from '../../../spec/rules.js';
import { GROUPS, KINDS, type RunPlan } from './plan.js';
import { CUTOVER_ENTRY } from './steps.js';
import type { Finding } from './watch.js';

const time = z.int().min(0).max(3_600_000);

const planFile = z.strictObject({
  seed: z.int().min(0).describe('decides everything that the steps leave open'),
  composition: z.enum(Object.keys(COMPOSITIONS) as Composition[]),
  groups: z.int().min(1).max(GROUPS.length).optional(),
  grows: z.literal(true).optional(),
  steps: z.array(z.strictObject({ at: time, does: z.enum(KINDS), to: z.string(), lasts: time, after: z.literal(CUTOVER_ENTRY).optional() })),
  /** The result of the run when the plan was stored; a later version may find something else. */
  found: z.string().optional(),
});

/** @throws InputError that names the file and the field */
export function readPlan(file: string): RunPlan {
  try {
    const { seed, composition, groups, grows, steps } = planFile.parse(JSON.parse(readFileSync(file, 'utf8')));
    return { seed, composition, ...groups !== undefined && { groups }, ...grows && { grows }, steps };
  } catch (error) {
    throw new InputError(`${file}: expected the file of a simulated run, got ${error instanceof z.ZodError ? z.prettifyError(error) : String(error)}`);
  }
}

/** One step a line. */
export function writePlan(file: string, { steps, ...head }: RunPlan, { broken, what }: Finding): void {
  const fields = Object.entries({ ...head, found: `${broken}: ${what}` })
    .map(([name, value]) => `  "${name}": ${JSON.stringify(value)},\n`).join('');
  const lines = steps.map((step) => `    ${JSON.stringify(step)}`).join(',\n');
  writeFileSync(file, `{\n${fields}  "steps": [\n${lines}\n  ]\n}\n`);
}
