/**
 * Trace validation: checks the events of a user's program against the user's own model.
 *
 * The events become the module TraceData, whose operator `Trace` is a sequence of records. The user's module extends
 * it, steps through it, and prints `<<"explained", number>>` for each event that a behaviour matches, or `<<"differs",
 * number, what, value>>` where the model has another value. Any other file named TraceData is ignored. An empty object
 * becomes `<<>>`. A field that is named like a keyword is read as `Trace[at]["IF"]`.
 */
import { z } from 'zod';
import { InputError } from '../../../spec/common/errors.js';
import { printable } from '../../../spec/common/text.js';
import { parseJson } from '../../shared/read-json.js';
import type { TlcRun } from './run.js';
import { runOnTraceData } from './trace-data.js';
import { SMALLEST_INTEGER, tlaText, tlaValue, type TlaValue } from './values.js';

/** Matches the two tuples that a trace module prints. */
export const PRINTED = /^<< ?"(explained|differs)", (\d+)(?:, "([^"]*)", (.*?))? ?>>$/;

/** One such tuple. `at` is the number of the event, and `model` the value that the model has for `what`. */
export interface Printed { readonly kind: 'explained' | 'differs'; readonly at: number; readonly what: string; readonly model: string }

/** Returns a line handler that parses these tuples. TLC wraps a long one, and only its last line ends with `>>`. */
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

/** Describes the first part of a value that TLC cannot represent, or returns undefined. */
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

/** Parses events from JSON Lines. @throws InputError */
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
  /** The length of the longest prefix of the events that the model matches. */
  readonly explained: number;
  /** The model's differing values at the first unmatched event. */
  readonly differs: readonly { readonly what: string; readonly model: string }[];
  /** A property of the module that the events violate. */
  readonly breaks: string | null;
  /** The module printed neither tuple for any event. */
  readonly silent: boolean;
  readonly problem: string | null;
  readonly warnings?: readonly string[];
  /** The build of TLC that ran. */
  readonly tlc?: string | undefined;
}

/** Runs TLC on the events. @throws SetUpError, InputError; the abort reason if the signal ended the run */
export async function explain(events: readonly TlaValue[], run: TlcRun): Promise<Explained> {
  const explained = new Set<number>();
  const differs = new Map<string, { at: number; what: string; model: string }>();
  const definitions = `Trace == <<\n${events.map(tlaText).join(',\n')}\n>>`;
  const { verdict, problem, violated, warnings, tlc } = await runOnTraceData(definitions, {
    // Turn off deadlock checks: a behaviour that cannot continue is normal here, and another one may match.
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
