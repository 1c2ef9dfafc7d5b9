/**
 * The state graph that TLC writes with `-dump dot,actionlabels FILE`.
 *
 * States of one run have most values in common: each text of a value is parsed once, and its value is shared by all states that have it.
 */
import { readFileSync } from 'node:fs';
import { parseValue, plain, type TlaValue, type Variables } from './values.js';

export interface Edge { readonly from: string; readonly to: string; readonly action: string }

export interface StateGraph {
  /** By TLC's fingerprint. */
  readonly states: ReadonlyMap<string, Variables>;
  readonly initial: readonly string[];
  /** One for each successor that TLC made: where two choices of an action lead to the same state, the edge stands there twice. */
  readonly edges: readonly Edge[];
}

const EDGE = /^(-?\d+) -> (-?\d+) \[label="([^"]*)"/;
const STATE = /^(-?\d+) \[label="/;
// `/\ x = 1`, a line break, `/\ y = 2`: in a label the backslashes and quotes are escaped, and a line break is `\n`.
const FIRST = '/\\\\ ';
const BETWEEN = `\\n${FIRST}`;

const unlabelled = (text: string): string => text.replace(/\\(.)/g, (_, sign: string) => sign === 'n' ? '\n' : sign);

/** @throws Error when the file is not whole: TLC was ended while it wrote */
export function parseDot(file: string): StateGraph {
  const text = readFileSync(file, 'utf8');
  if (!text.startsWith('strict digraph') || !text.trimEnd().endsWith('}\n}')) throw new Error(`${file}: expected a complete state graph of TLC`);
  const states = new Map<string, Variables>();
  const initial: string[] = [];
  const edges: Edge[] = [];
  const values = new Map<string, TlaValue>();
  const variables = (label: string): Variables => {
    const state: Record<string, TlaValue> = {};
    for (const one of (label.startsWith(FIRST) ? label.slice(FIRST.length) : label).split(BETWEEN)) {
      const equals = one.indexOf(' = ');
      const written = one.slice(equals + 3);
      let value = values.get(written);
      if (value === undefined) values.set(written, value = parseValue(unlabelled(written), plain));
      state[one.slice(0, equals)] = value;
    }
    return state;
  };
  for (const line of text.split('\n')) {
    const edge = EDGE.exec(line);
    if (edge !== null) {
      edges.push({ from: edge[1] ?? '', to: edge[2] ?? '', action: edge[3] ?? '' });
      continue;
    }
    const state = STATE.exec(line);
    if (state === null) continue;
    const id = state[1] ?? '';
    const end = line.lastIndexOf('"');
    if (!states.has(id)) states.set(id, variables(line.slice(state[0].length, end)));
    if (line.includes('style = filled', end)) initial.push(id);
  }
  return { states, initial, edges };
}
