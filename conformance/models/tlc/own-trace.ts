/**
 * Compares the events of a user's program with the user's own model.
 *
 * The events become the module TraceData, with the operator `Trace`, a sequence of records. The module given extends it, walks through it, and prints
 * `<<"explained", number>>` for each event that a behaviour explains, and `<<"differs", number, what, value>>` where it has another value.
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { InputError } from '../../../spec/common/errors.js';
import { parseJson } from '../../shared/read-json.js';
import { runTlc, type TlcRun } from './run.js';
import { tlaText, type TlaValue } from './values.js';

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

const NAME = /^[A-Za-z_]\w*$/;
/** What TLA+ has a word for: whole numbers, and records whose members have names. */
const value: z.ZodType<TlaValue> = z.lazy(() => z.union([
  z.int(), z.boolean(), z.string(), z.array(value), z.record(z.string().regex(NAME), value),
], { error: 'expected whole numbers, strings, true, false, lists, and objects whose members are names' }));
const event = z.record(z.string().regex(NAME), value);

/** One event a line. @throws InputError */
export function eventsOf(name: string, text: string): TlaValue[] {
  const found = text.split(/\r\n?|\n/).flatMap((line, at) => {
    if (line.trim() === '') return [];
    const read = event.safeParse(parseJson(name, line, at + 1));
    if (!read.success) throw new InputError(`${name}: line ${at + 1}: ${read.error.issues[0]?.path.join('.') ?? ''}: ${read.error.issues[0]?.message ?? ''}`);
    return [read.data];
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
}

/** @throws SetUpError, InputError; the reason of the signal when that ended it */
export async function explain(events: readonly TlaValue[], run: TlcRun): Promise<Explained> {
  const own = await mkdtemp(join(tmpdir(), 'cutcheck-trace-'));
  try {
    await writeFile(join(own, 'TraceData.tla'), `---- MODULE TraceData ----\nTrace == <<\n${events.map(tlaText).join(',\n')}\n>>\n====\n`);
    const explained = new Set<number>();
    const differs = new Map<string, { at: number; what: string; model: string }>();
    const { verdict, problem, violated, warnings } = await runTlc({
      // A trace that ends is no deadlock, and another one may go on.
      ...run, flags: ['-deadlock', ...run.flags ?? []], libraries: [...run.libraries ?? [], own],
      onPrinted: printedReader(({ kind, at, what, model }) => {
        if (kind === 'explained') explained.add(at);
        else differs.set(`${at} ${what} ${model}`, { at, what, model });
      }),
    });
    const next = events.findIndex((_, at) => !explained.has(at + 1));
    const until = next < 0 ? events.length : next;
    return { explained: until, differs: [...differs.values()].filter(({ at }) => at === until + 1), breaks: verdict === 'violated' ? violated?.name ?? 'a property' : null, silent: explained.size + differs.size === 0, problem: verdict === 'broken' ? problem : null, warnings };
  } finally {
    await rm(own, { recursive: true, force: true });
  }
}
