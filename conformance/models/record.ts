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

/** A last section of a module, whose definitions only some configurations use. It begins with one of these comments. */
const APPENDIX = /^\n\\\* (?:For traces only:|Progress properties\b)[^]*?(?=^====)/m;
const DEFINED = /^(\w+)(?:\([^)]*\))? *==/gm;
/** These act on a search even if nothing names them. */
const STATEMENT = /\b(?:ASSUME|ASSUMPTION|AXIOM|CONSTANTS?|VARIABLES?|INSTANCE)\b/;

const withoutLayout = (text: string): string => withoutComments(text).replace(/\s+$/gm, '\n');

interface ModuleText { readonly main: string; readonly appendices: string }
const texts = new Map<string, ModuleText>();

/** A module and those of ours that it extends, as TLC reads them: without comments. */
function moduleText(module: string): ModuleText {
  let text = texts.get(module);
  if (text === undefined) {
    const source = readFileSync(module, 'utf8');
    const own = { main: withoutLayout(source.replace(APPENDIX, '')), appendices: withoutLayout(APPENDIX.exec(source)?.[0] ?? '') };
    const others = [...(own.main + own.appendices).matchAll(/\b(?:EXTENDS|INSTANCE)\s+(\w+(?:\s*,\s*\w+)*)/g)]
      .flatMap(([, names = '']) => names.split(/\s*,\s*/))
      .map((name) => join(MODULES, `${name}.tla`)).filter((path) => existsSync(path));
    const all = [own, ...others.map(moduleText)];
    text = { main: all.map(({ main }) => main).join(''), appendices: all.map(({ appendices }) => appendices).join('') };
    texts.set(module, text);
  }
  return text;
}

/**
 * A hash of what a result depends on: the modules that TLC reads, and the configuration. TLC comes to the same result
 * for the same input, and need not run again.
 *
 * The appendices count only if the search can depend on them: they have a statement, or the rest of the input names one
 * of their definitions. So a new property does not outdate the long searches that do not check it.
 */
export function inputHash(configuration: Configuration): string {
  const { main, appendices } = moduleText(moduleOf(configuration));
  const input = main + configurationText(configuration);
  const named = new Set(input.match(/\w+/g));
  const isUsed = STATEMENT.test(appendices) || [...appendices.matchAll(DEFINED)].some(([, name = '']) => named.has(name));
  return createHash('sha256').update(isUsed ? input + appendices : input).digest('hex').slice(0, 16);
}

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
