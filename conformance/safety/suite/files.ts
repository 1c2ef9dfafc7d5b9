/** Scenario files of the profile `safety`: those that a run saves, and those that users write. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { InputError } from '../../../spec/common/errors.js';
import { printable } from '../../../spec/common/text.js';
import { parseJson } from '../../shared/read-json.js';
import { readText } from '../../shared/read-text.js';
import { SAFETY_SCENARIO, safetyScenario, type SafetyScenario } from './scenario.js';
import { pagePath } from '../../shared/manual.js';

/** One step on each line. */
export function safetyScenarioText({ steps, ...rest }: SafetyScenario): string {
  const head = JSON.stringify({ $schema: SAFETY_SCENARIO, ...rest }, null, 2).slice(0, -2);
  return `${head},\n  "steps": [\n${steps.map((step) => `    ${JSON.stringify(step)}`).join(',\n')}\n  ]\n}\n`;
}

const scenarioFile = safetyScenario.partial({ $schema: true });

/** @throws InputError that names the file and the field */
export function readSafetyScenario(file: string): SafetyScenario {
  const { data, error } = scenarioFile.safeParse(parseJson(file, readText(file)));
  if (error !== undefined) {
    const [{ path = [], message = '' } = {}] = error.issues;
    throw new InputError(`${file}: ${path.join('.') || 'the scenario'}: ${printable(message)}; `
      + `${pagePath('docs/safety-protocol.md')} describes the format`);
  }
  const { $schema: _, ...scenario } = data;
  return scenario;
}

/** Beside a saved counterexample, NAME.crashed has the store's own files. */
const isScenarioFile = (path: string): boolean => /\.json$/i.test(path) && !/\.crashed[/\\]/.test(path);

/** The scenario files below a directory, by their paths in it. @throws InputError */
function filesIn(directory: string): string[] {
  try {
    return readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter(isScenarioFile).sort();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw new InputError(`--scenarios: expected a directory, got "${directory}", which cannot be read (${code})`);
  }
}

/** The scenarios below a directory, by id. @throws InputError */
export function readSafetyScenarios(directory: string): ReadonlyMap<string, SafetyScenario> {
  const names = filesIn(directory);
  if (names.length === 0) throw new InputError(`--scenarios: expected JSON files in "${directory}", got none`);
  return new Map(names.map((name) => [`extra/${name.slice(0, -5)}`, readSafetyScenario(join(directory, name))]));
}

/** Every scenario of Stage 6E has a `level`, and some of its steps look like those of this profile. */
const withoutSchema = z.object({
  $schema: z.never().optional(), level: z.never().optional(), steps: z.array(z.unknown()),
});

/** One valid step is enough, so that a mistake in another is explained in the terms of this profile. */
function hasSafetySteps(json: unknown): boolean {
  const steps = withoutSchema.safeParse(json).data?.steps;
  if (steps === undefined) return false;
  return steps.length === 0 || steps.some((step) => safetyScenario.shape.steps.element.safeParse(step).success);
}

/** Is this a scenario file of the profile, or a directory whose first file is one? What cannot be read is not. */
export function isOfSafety(path: string): boolean {
  try {
    const file = statSync(path).isDirectory() ? join(path, filesIn(path)[0] ?? '') : path;
    if (!/\.json$/i.test(file) || !statSync(file).isFile()) return false;
    const text = readText(file);
    return text.includes(SAFETY_SCENARIO) || hasSafetySteps(parseJson(file, text));
  } catch {
    return false;
  }
}
