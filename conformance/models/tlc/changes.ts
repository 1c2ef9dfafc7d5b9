/** What a step changed, as TLA+ writes it: `log["n1"].last: 3 → 4`, and nothing of what stayed. */
import type { TraceState } from './result.js';
import { parseValue, stateTexts, type Shape } from './values.js';

/** A value, and its parts where it has some by name. */
interface Part { readonly text: string; readonly parts: ReadonlyMap<string, Part> | null }

const leaf = (text: string): Part => ({ text, parts: null });
const listed = (members: readonly Part[]): string => members.map(({ text }) => text).join(', ');

const parts: Shape<Part> = {
  integer: (value) => leaf(`${value}`),
  boolean: (value) => leaf(value ? 'TRUE' : 'FALSE'),
  string: (value) => leaf(JSON.stringify(value)),
  model: (name) => leaf(name),
  // The order in which TLC writes a set may change from state to state.
  set: (members) => leaf(`{${listed(members.sort((one, other) => one.text < other.text ? -1 : 1))}}`),
  sequence: (members) => ({ text: `<<${listed(members)}>>`, parts: new Map(members.map((value, at) => [`[${at + 1}]`, value])) }),
  record: (fields) => ({ text: `[${fields.map(([name, { text }]) => `${name} |-> ${text}`).join(', ')}]`, parts: new Map(fields.map(([name, value]) => [`.${name}`, value])) }),
  function: (pairs) => ({ text: `(${pairs.map(([key, { text }]) => `${key.text} :> ${text}`).join(' @@ ')})`, parts: new Map(pairs.map(([key, value]) => [`[${key.text}]`, value])) }),
};

const variablesOf = (state: TraceState): ReadonlyMap<string, Part> => new Map(stateTexts(state.text).map(([name, text]) => [name, parseValue(text, parts)]));

function between(path: string, was: Part | undefined, is: Part): string[] {
  if (was?.text === is.text) return [];
  if (was?.parts && is.parts && was.parts.size === is.parts.size) {
    const inner = was.parts;
    if ([...is.parts.keys()].every((key) => inner.has(key))) return [...is.parts].flatMap(([key, part]) => between(`${path}${key}`, inner.get(key), part));
  }
  return [was === undefined ? `${path} = ${is.text}` : `${path}: ${was.text} → ${is.text}`];
}

/** A line for each variable, or part of one, that a state has otherwise than the one before; all variables of the first. */
export function changesOf(state: TraceState, before: TraceState | undefined): string[] {
  const was = before === undefined ? new Map<string, Part>() : variablesOf(before);
  return [...variablesOf(state)].flatMap(([name, value]) => between(name, was.get(name), value));
}
