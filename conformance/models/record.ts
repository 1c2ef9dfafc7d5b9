/** The record of the models (tla/record.json): the result of each configuration. A difference shows that a model shrank, or that a rule has no effect any more. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { withoutComments } from './tlc/flatten.js';
import { configurationText, moduleOf, type Configuration } from './configuration.js';
import { MODULES } from './models.js';

/** `of`: the `inputHash` of the configuration when TLC ran on it. `outdated`: its input has changed since. */
const common = { seconds: z.number().optional(), of: z.string().optional(), outdated: z.literal(true).optional() };
export const recordRow = z.discriminatedUnion('comes_to', [
  z.strictObject({ name: z.string(), comes_to: z.literal('holds'), distinct: z.int(), depth: z.int().optional(), ...common }),
  z.strictObject({ name: z.string(), comes_to: z.literal('breaks'), breaks: z.string(), steps: z.int().optional(), distinct: z.int().optional(), ...common }),
]);
export type RecordRow = z.infer<typeof recordRow>;

const texts = new Map<string, string>();

/** Definitions at the end of a module that only name steps. No row uses them, so they change no result. */
const TRACE_NAMES = /^\n\\\* For traces only:[^]*?(?=^====)/m;

/** A module and those of ours that it extends, as TLC reads them: without comments. */
function moduleText(module: string): string {
  let text = texts.get(module);
  if (text === undefined) {
    const own = withoutComments(readFileSync(module, 'utf8').replace(TRACE_NAMES, '')).replace(/\s+$/gm, '\n');
    const others = [...own.matchAll(/\b(?:EXTENDS|INSTANCE)\s+(\w+(?:\s*,\s*\w+)*)/g)].flatMap(([, names = '']) => names.split(/\s*,\s*/));
    text = own + others.map((name) => join(MODULES, `${name}.tla`)).filter((path) => existsSync(path)).map(moduleText).join('');
    texts.set(module, text);
  }
  return text;
}

/** A hash of what a result depends on: the modules that TLC reads, and the configuration. TLC comes to the same result for the same input, and need not run again. */
export const inputHash = (configuration: Configuration): string =>
  createHash('sha256').update(moduleText(moduleOf(configuration))).update(configurationText(configuration)).digest('hex').slice(0, 16);

/** The row, marked as outdated exactly if TLC ran on another input than that of the configuration. */
export function dated(configuration: Configuration, row: RecordRow): RecordRow {
  const { outdated: _, ...result } = row;
  return row.of === inputHash(configuration) ? result : { ...result, outdated: true };
}

/** What has to be the same in every run: how long it took is told, and so is how much was seen until a counterexample was found. */
export const comparable = (row: RecordRow): string =>
  JSON.stringify(row.comes_to === 'holds' ? [row.name, row.distinct, row.depth ?? null] : [row.name, row.breaks, row.steps ?? null]);

/** The text of the record: a JSON list with one configuration a line. */
export const recordText = (rows: readonly RecordRow[]): string => `[\n${rows.map((row) => JSON.stringify(row)).join(',\n')}\n]\n`;

/** @throws SyntaxError or ZodError when the text is no record */
export const parseRecord = (text: string): RecordRow[] => z.array(recordRow).parse(JSON.parse(text));
