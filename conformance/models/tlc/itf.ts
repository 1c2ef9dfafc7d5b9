/**
 * A trace in the Informal Trace Format (`.itf.json`), which Apalache and Quint write and their viewers and drivers read.
 *
 * It keeps apart what the plain values of a result do not: sets, maps, and model values' functions beside records. TLC itself writes a
 * function over strings like a record, and tuples like sequences; so they stand here as records and lists.
 */
import type { Trace } from './result.js';
import { LONGEST_LISTED, readLeniently, type LenientShape } from './values.js';

export type ItfValue = boolean | string | readonly ItfValue[] | { readonly [key: string]: ItfValue };

export interface Itf {
  readonly '#meta': Readonly<Record<string, string>>;
  readonly vars: readonly string[];
  readonly states: readonly ({ readonly '#meta': { readonly index: number; readonly action?: string } } & { readonly [variable: string]: ItfValue | object })[];
  /** Index of the state, from 0, to which the last one leads back. */
  readonly loop?: number;
}

/** Integers are always written as big ones: not every reader takes numbers. */
const itf: LenientShape<ItfValue> = {
  integer: (value) => ({ '#bigint': String(value) }),
  boolean: (value) => value,
  string: (value) => value,
  model: (name) => name,
  set: (members) => ({ '#set': members }),
  sequence: (members) => members,
  record: (fields) => Object.fromEntries(fields),
  function: (pairs) => ({ '#map': pairs }),
  verbatim: (text) => ({ '#unserializable': text }),
  longestInterval: LONGEST_LISTED,
};

/** @param source name of the module, for the reader */
export function toItf({ states, lasso }: Trace, source: string): Itf {
  const written = states.map(({ action, text }, index) => ({
    '#meta': { index, ...action === null ? {} : { action } },
    ...Object.fromEntries(readLeniently(text, itf)),
  }));
  return {
    '#meta': { format: 'ITF', 'format-description': 'https://apalache-mc.org/docs/adr/015adr-trace.html', source, description: 'Written by cutcheck from a trace of TLC' },
    vars: Object.keys(states[0]?.variables ?? {}),
    states: written,
    // Stuttering is a loop of the last state alone.
    ...lasso === null ? {} : { loop: lasso.kind === 'stuttering' ? states.length - 1 : lasso.to - 1 },
  };
}
