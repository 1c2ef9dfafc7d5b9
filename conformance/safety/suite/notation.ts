/** The notation of the fixed scenarios. */
import type { Feature } from './features.js';
import { safetyScenario, type NodeId, type SafetyScenario, type Step } from './scenario.js';

/** What the suite can see a node do, without parsing an entry. */
export type Action =
  | 'is elected' | 'is elected with unapplied entries' | 'restarts' | 'is upgraded' | 'runs its timers'
  | `begins ${'a write' | 'an overwrite' | 'a stale write' | 'a forwarded write' | 'a cutover' | 'a rotation'}`
  | `acknowledges ${'a write' | 'a forwarded write' | 'a cutover' | 'a rotation'}` | 'times out a call'
  | 'proposes' | 'drops a proposal' | 'appends' | 'appends out of order' | "appends a timer's entry"
  | 'stores entries' | 'rolls back' | 'commits' | 'applies a batch' | 'takes a snapshot' | 'installs a snapshot'
  | 'shortens its log' | 'persists a snapshot late' | 'learns of its leadership late';
export type NodeEvent = `${NodeId} ${Action}`;

export interface FixedScenario extends SafetyScenario {
  /** The state that it must reach, as events in this order. A store that refuses a call may never get there. */
  readonly reaches: readonly NodeEvent[];
  /** The version of the suite that added it. Absent: the first. */
  readonly since?: string;
  /** Beyond what its steps need. A store without these features does not get the case. */
  readonly onlyWith?: readonly Feature[];
  /** After the step `cutover`, Raft commits the proposals of that call, up to but not including this one. */
  readonly proposal?: number;
  /** At each step `compact`, a client writes until the store has taken a snapshot on its own schedule. */
  readonly awaitsSnapshots?: boolean;
}

export type Row = readonly [
  id: string, title: string, steps: string, reaches: readonly NodeEvent[],
  more?: Partial<Omit<FixedScenario, 'steps'>> & { readonly start?: string },
];

const START = 'n1 elect, n1 write!';
const TICK_MS = 60_000;

/**
 * Steps in short. `n1 write` begins a call, `n1 write!` completes it, and `n1 write!!` demands its success. A third
 * word is the argument: `n1 replicate n2`, `n1 admit 2`, `n1 tick 1000`, `n1 write long`, `n2 forward overwrite`.
 */
export function stepsOf(text: string): Step[] {
  return safetyScenario.shape.steps.parse(text.split(/,\s*/).map((words) => {
    const [on, verb = '', argument] = words.split(' ');
    const op = verb.replace(/^over|!+$/g, '');
    return {
      on, op,
      ...(verb.startsWith('overwrite') || argument === 'overwrite') && { overwrite: true },
      ...argument === 'long' && { long: true },
      ...argument === 'constant' && { long: true, constant: true },
      ...verb.endsWith('!') && { retry: true, [verb.endsWith('!!') ? 'required' : 'patient']: true },
      ...op === 'replicate' && { to: argument },
      ...op === 'elect' && argument !== undefined && { voter: argument },
      ...op === 'admit' && argument !== undefined && { nth: Number(argument) },
      ...op === 'tick' && { ms: Number(argument ?? TICK_MS) },
    };
  }));
}

/** Unless a row has its own `start`, n1 is elected and acknowledges a write first. */
export const scenarioOf = ([id, title, text, reaches, { start = START, ...more } = {}]: Row): [string, FixedScenario] =>
  [`safety/${id}`, { title, steps: stepsOf(`${start}, ${text}`), reaches, ...more }];

/** Adds the same fields to each row. */
export const withFields = (fields: NonNullable<Row[4]>, rows: readonly Row[]): Row[] =>
  rows.map(([id, title, text, reaches, more]) => [id, title, text, reaches, { ...fields, ...more }]);

/** For the rows that these versions added. */
export const NEW = { since: '0.5.0' } as const;
export const SINCE_0_6 = { since: '0.6.0' } as const;
export const SINCE_0_7 = { since: '0.7.0' } as const;
