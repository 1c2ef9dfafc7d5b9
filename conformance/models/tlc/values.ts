/**
 * Values as TLC writes them: `(n1 :> <<[t |-> 1, k |-> "user"]>> @@ n2 :> {})`.
 *
 * Input: the text of one value. Output: the value that a `Shape` builds from it. `plain` builds what JSON has, as the operator ToJson of TLA+'s
 * own Json module does: records and functions become objects, sequences and sets arrays, model values strings.
 */
import { z } from 'zod';

/** What a reader makes of each kind of value. */
export interface Shape<V> {
  integer(value: number): V;
  boolean(value: boolean): V;
  string(value: string): V;
  model(name: string): V;
  set(members: V[]): V;
  sequence(members: V[]): V;
  record(fields: [string, V][]): V;
  function(pairs: [V, V][]): V;
}

/** A value of TLA+ in plain form. An empty function is written as the empty sequence, and so becomes an empty array. */
export type TlaValue = number | boolean | string | readonly TlaValue[] | { readonly [key: string]: TlaValue };
export const tlaValue: z.ZodType<TlaValue> = z.lazy(() => z.union([z.number(), z.boolean(), z.string(), z.array(tlaValue), z.record(z.string(), tlaValue)]))
  .meta({ id: 'TlaValue', description: 'Records and functions are objects, sequences and sets arrays (sets in a fixed order), model values strings.' });

/** The text of a value, arrays as sequences and objects as records: what `plain` reads. */
export function tlaText(value: TlaValue): string {
  if (typeof value === 'boolean') return value ? 'TRUE' : 'FALSE';
  // TLC negates a positive number, and has none of this size.
  if (typeof value === 'number') return value === SMALLEST_INTEGER ? `(${value + 1} - 1)` : `${value}`;
  if (typeof value === 'string') return JSON.stringify(value);
  if (isList(value)) return `<<${value.map(tlaText).join(', ')}>>`;
  const fields = Object.entries(value);
  // A record is a function on strings. The empty function is the empty sequence.
  if (fields.length === 0) return '<<>>';
  return fields.every(([name]) => PLAIN_NAME.test(name))
    ? `[${fields.map(([name, one]) => `${name} |-> ${tlaText(one)}`).join(', ')}]`
    : `(${fields.map(([name, one]) => `${tlaText(name)} :> ${tlaText(one)}`).join(' @@ ')})`;
}

/** TLC's integers have 32 bits. */
export const SMALLEST_INTEGER = -(2 ** 31);
/** An identifier that can be no keyword: those have capitals only, or begin with WF_ or SF_. */
const PLAIN_NAME = /^[A-Z]?[a-z]\w*$/;
const isList = (value: TlaValue): value is readonly TlaValue[] => Array.isArray(value);

/** The text is no value that is known here. */
export class ValueError extends Error {
  override readonly name = 'ValueError';
}

const keyOf = (key: TlaValue): string => typeof key === 'string' ? key : JSON.stringify(key);
const order = (a: TlaValue, b: TlaValue): number => {
  if (typeof a === 'number' && typeof b === 'number') return a - b;
  const [x, y] = [JSON.stringify(a), JSON.stringify(b)];
  return x < y ? -1 : x > y ? 1 : 0;
};

/** Sets are sorted: TLC's own order of strings and model values depends on the module and the configuration. */
export const plain: Shape<TlaValue> = {
  integer: (value) => value,
  boolean: (value) => value,
  string: (value) => value,
  model: (name) => name,
  set: (members) => members.sort(order),
  sequence: (members) => members,
  record: (fields) => Object.fromEntries(fields),
  function: (pairs) => Object.fromEntries(pairs.map(([key, value]) => [keyOf(key), value])),
};

/** Blanks, a number, a word, a string, or a sign of one to three characters. */
const TOKEN = /\s*(?:(-?\d+)|([A-Za-z_][\w!]*)|"((?:[^"\\]|\\.)*)"|(<<|>>|\|->|:>|@@|\.\.|[{}[\](),]))/y;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', f: '\f' };
const unescape = (text: string): string => text.includes('\\') ? text.replace(/\\(.)/gs, (_, sign: string) => ESCAPES[sign] ?? sign) : text;

/** @throws ValueError when the text is no value, or has something behind it */
export function parseValue<V>(text: string, shape: Shape<V>): V {
  let at = 0;
  let number: string | undefined, word: string | undefined, string: string | undefined, sign: string | undefined;
  const fail = (): never => {
    const from = Math.max(0, at - 20);
    throw new ValueError(`expected a TLA+ value, got at character ${at}: ${text.slice(from, from + 60).replace(/\s+/g, ' ')}`);
  };
  const next = (): void => {
    TOKEN.lastIndex = at;
    const token = TOKEN.exec(text);
    if (token === null) fail();
    else {
      [, number, word, string, sign] = token;
      at = TOKEN.lastIndex;
    }
  };
  /** True when the next token is this sign, which is then taken. */
  const taken = (wanted: string): boolean => {
    let from = at;
    while (/\s/.test(text.charAt(from))) from += 1;
    if (!text.startsWith(wanted, from)) return false;
    at = from + wanted.length;
    return true;
  };
  const take = (wanted: string): void => { if (!taken(wanted)) fail(); };
  const list = (end: string): V[] => {
    const members: V[] = [];
    if (taken(end)) return members;
    do members.push(value()); while (taken(','));
    take(end);
    return members;
  };
  const record = (): V => {
    const fields: [string, V][] = [];
    do {
      next();
      const name = word ?? fail();
      take('|->');
      fields.push([name, value()]);
    } while (taken(','));
    take(']');
    return shape.record(fields);
  };
  const fcn = (): V => {
    const pairs: [V, V][] = [];
    do {
      const key = value();
      take(':>');
      pairs.push([key, value()]);
    } while (taken('@@'));
    take(')');
    return shape.function(pairs);
  };
  const value = (): V => {
    next();
    if (number !== undefined) {
      const first = Number(number);
      if (!taken('..')) return shape.integer(first);
      next();
      const last = Number(number ?? fail());
      return shape.set(Array.from({ length: Math.max(0, last - first + 1) }, (_, i) => shape.integer(first + i)));
    }
    if (string !== undefined) return shape.string(unescape(string));
    if (word === 'TRUE' || word === 'FALSE') return shape.boolean(word === 'TRUE');
    if (word !== undefined) return shape.model(word);
    switch (sign) {
      case '{': return shape.set(list('}'));
      case '<<': return shape.sequence(list('>>'));
      case '[': return record();
      case '(': return fcn();
      default: return fail();
    }
  };
  const result = value();
  if (text.slice(at).trim() !== '') fail();
  return result;
}

/** Variables of a state by name. */
export type Variables = Readonly<Record<string, TlaValue>>;

/**
 * Splits the text of a state, `/\ x = 1` on its lines or `x = 1` alone where there is one variable, into names and texts of values. They come
 * sorted, since TLC's own order may differ from run to run.
 */
export function stateTexts(text: string): [name: string, value: string][] {
  return text.trim().replace(/^\/\\ /, '').split('\n/\\ ').sort().map((one) => {
    const equals = one.indexOf(' = ');
    if (equals < 0) throw new ValueError(`expected a variable and its value, got ${one.slice(0, 60)}`);
    return [one.slice(0, equals), one.slice(equals + 3)];
  });
}

export const readState = (text: string): Variables => Object.fromEntries(stateTexts(text).map(([name, value]) => [name, parseValue(value, plain)]));
