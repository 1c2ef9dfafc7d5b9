/**
 * Compares the events of a user's program with the user's own model.
 *
 * The events become the module TraceData, with the operator `Trace`, a sequence of records. The module given extends it, walks through it, and prints
 * `<<"explained", number>>` for each event that a behaviour explains, and `<<"differs", number, what, value>>` where it has another value.
 * Any other file named TraceData is ignored. An empty object becomes `<<>>`. A field that is named like a keyword is
 * read as `Trace[at]["IF"]`.
 */
import { z } from 'zod';
import { InputError } from '../../../spec/common/errors.js';
import { printable } from '../../../spec/common/text.js';
import { parseJson } from '../../shared/read-json.js';
import type { TlcRun } from './run.js';
import { runOnTraceData } from './trace-data.js';
import { SMALLEST_INTEGER, tlaText, tlaValue, type TlaValue } from './values.js';

/** What a trace module prints of an event. */
export const PRINTED = /^<< ?"(explained|differs)", (\d+)(?:, "([^"]*)", (.*?))? ?>>$/;

/** An event that a model explains, or a value that it has otherwise. */
export interface Printed { readonly kind: 'explained' | 'differs'; readonly at: number; readonly what: string; readonly model: string }

/** Reads what a trace module prints, line by line. TLC breaks a long value over several lines, and only the last one ends with `>>`. */
export function printedReader(take: (printed: Printed) => void): (line: string) => void {
  let before = '';
  return (line) => {
    const text = before === '' ? line : `${before} ${line.trim()}`;
    before = /^<< ?"(explained|differs)",/.test(text) && !text.endsWith('>>') ? text : '';
    const [, kind, at, what = '', model = ''] = before === '' ? PRINTED.exec(text) ?? [] : [];
    if (kind !== undefined) take({ kind: kind as Printed['kind'], at: Number(at), what, model });
  };
}

const event = z.record(z.string(), tlaValue);
const LARGEST_INTEGER = -SMALLEST_INTEGER - 1;
const MAX_DEPTH = 50;
/** TLC's lexer reads only Latin-1. A backquote begins a passage that swallows the closing quote. */
const UNREADABLE = /[^\t\n\f\r -_a-~\u00a0-\u00ff]/u;

/** The first part of a value that TLC cannot hold, as "field: what was expected, and what came". */
function problemIn(value: unknown, path: readonly string[]): string | undefined {
  const at = (problem: string): string => `${printable(path.join('.'), 100)}: ${problem}`;
  if (value === null) return at('expected a value, got null, which TLA+ does not have; leave the field out');
  if (typeof value === 'number' && !(Number.isInteger(value) && value >= SMALLEST_INTEGER && value <= LARGEST_INTEGER)) {
    return at(`expected a whole number from ${SMALLEST_INTEGER} to ${LARGEST_INTEGER}, got ${value}; write it as a string`);
  }
  if (typeof value === 'string') {
    const code = UNREADABLE.exec(value)?.[0].codePointAt(0)?.toString(16).toUpperCase().padStart(4, '0');
    return code === undefined ? undefined
      : at(`expected printable Latin-1 without a backquote, got U+${code}; encode the text, for example in hex`);
  }
  if (typeof value !== 'object') return undefined;
  if (path.length >= MAX_DEPTH) return at(`expected at most ${MAX_DEPTH} levels of lists and objects, got more`);
  return Object.entries(value)
    .map(([name, one]) => problemIn(name, [...path, name]) ?? problemIn(one, [...path, name]))
    .find((problem) => problem !== undefined);
}

/** One event a line. @throws InputError */
export function eventsOf(name: string, text: string): TlaValue[] {
  const found = text.split(/\r\n?|\n/).flatMap((line, at) => {
    if (line.trim() === '') return [];
    const json = parseJson(name, line, at + 1);
    const isObject = typeof json === 'object' && json !== null && !Array.isArray(json);
    const problem = isObject ? problemIn(json, []) : `expected a JSON object, got ${printable(line, 40)}`;
    if (problem !== undefined) throw new InputError(`${name}: line ${at + 1}: ${problem}`);
    return [event.parse(json)];
  });
  if (found.length === 0) throw new InputError(`${name}: expected an event on each line, found none`);
  return found;
}

export interface Explained {
  /** How many events were explained from the first on. */
  readonly explained: number;
  /** What the model has otherwise at the next one. */
  readonly differs: readonly { readonly what: string; readonly model: string }[];
  /** A property of the module that the events violate. */
  readonly breaks: string | null;
  /** The module has printed nothing of any event. */
  readonly silent: boolean;
  readonly problem: string | null;
  readonly warnings?: readonly string[];
  /** The build of TLC that ran. */
  readonly tlc?: string | undefined;
}

/** @throws SetUpError, InputError; the reason of the signal when that ended it */
export async function explain(events: readonly TlaValue[], run: TlcRun): Promise<Explained> {
  const explained = new Set<number>();
  const differs = new Map<string, { at: number; what: string; model: string }>();
  const definitions = `Trace == <<\n${events.map(tlaText).join(',\n')}\n>>`;
  const { verdict, problem, violated, warnings, tlc } = await runOnTraceData(definitions, {
    // A trace that ends is no deadlock, and another one may go on.
    ...run, flags: ['-deadlock', ...run.flags ?? []],
    onPrinted: printedReader(({ kind, at, what, model }) => {
      if (kind === 'explained') explained.add(at);
      else differs.set(`${at} ${what} ${model}`, { at, what, model });
    }),
  });
  const next = events.findIndex((_, at) => !explained.has(at + 1));
  const until = next < 0 ? events.length : next;
  return {
    explained: until, differs: [...differs.values()].filter(({ at }) => at === until + 1),
    breaks: verdict === 'violated' ? violated?.name ?? 'a property' : null, silent: explained.size + differs.size === 0,
    problem: verdict === 'broken' ? problem : null, warnings, tlc,
  };
}
