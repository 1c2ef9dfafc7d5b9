/** What a state of the models says of one node and of the calls on it (tla/Replica.tla): the same fields, under the same names. */
import { NOTHING } from '../../../conformance/models/states.js';

export const FORMS = ['empty', 'none', 'plain', 'wrong', 'lease', 'cutover', 'stale', 'sealed', 'sealed-cutover', 'damaged'] as const;
export type Form = (typeof FORMS)[number];
export const CALLERS = ['write', 'lease', 'admin'] as const;
export type Caller = (typeof CALLERS)[number];
export type Status = 'runs' | 'halted' | 'fed' | 'lost' | 'twice' | 'forgot' | 'refused';

export interface Entry { readonly t: number; readonly f: Form }

export interface NodeState {
  readonly log: readonly Entry[];
  readonly base: number;
  readonly applied: number;
  readonly recorded: number;
  readonly term: number;
  readonly leads: boolean;
  readonly wraps: boolean;
  readonly waiting: Readonly<Partial<Record<Caller, 'plain' | 'sealed'>>>;
  readonly counted: number;
  readonly hold: number;
  readonly status: Status;
}

export interface CallState {
  readonly phase: string;
  /** The node that was called. */
  readonly on: string;
  readonly entry: number;
  readonly term: number;
  readonly answer: string;
}

/** A call of which nothing matters any more. */
export const OVER: CallState = { phase: 'over', ...NOTHING };

/** A node and the calls on it, by their numbers. */
export interface Local { readonly node: NodeState; readonly calls: Readonly<Record<number, Omit<CallState, 'on'>>> }

/** A state of a whole model. */
export interface Global {
  readonly node: Readonly<Record<string, NodeState>>;
  readonly call: readonly CallState[];
  readonly committed: readonly number[];
  readonly deaths: number;
}

const textOf = ({ log, base, applied, recorded, term, leads, wraps, waiting, counted, hold, status }: NodeState): string => [
  log.map(({ t, f }) => `${t}${f}`).join(' '), base, applied, recorded, term, leads ? 'leads' : 'follows', wraps ? 'wraps' : 'does not wrap',
  CALLERS.map((caller) => waiting[caller] ?? '').join(','), counted, hold, status,
].join('|');
/** A node stands in many states, and each state at the end of many edges. */
const texts = new WeakMap<NodeState, string>();
const ofNode = (node: NodeState): string => {
  let text = texts.get(node);
  if (text === undefined) texts.set(node, text = textOf(node));
  return text;
};
const ofCall = ({ phase, entry, term, answer }: Omit<CallState, 'on'>): string => [phase, entry, term, answer].join(' ');

/** One text for one state. */
export const localKey = ({ node, calls }: Local): string => [ofNode(node), ...Object.entries(calls).map(([number, call]) => `${number} ${ofCall(call)}`)].join('#');
export const globalKey = ({ node, call, committed, deaths }: Global): string => [
  ...Object.keys(node).sort().map((name) => `${name} ${node[name] === undefined ? '' : ofNode(node[name])}`),
  ...call.map((one) => `${one.on} ${ofCall(one)}`), committed.join(','), deaths,
].join('\n');

export const nodeOf = ({ node }: Global, name: string): NodeState => node[name] ?? (() => { throw new Error(`the model has no node ${name}`); })();

/** The part of a state that is a node's own. */
export const localOf = (state: Global, name: string): Local =>
  ({ node: nodeOf(state, name), calls: Object.fromEntries(state.call.flatMap(({ on, ...call }, at) => on === name ? [[at + 1, call]] : [])) });

/** The same state with a node's own part exchanged. A call that is not in it any more is over. */
export const withLocal = (state: Global, name: string, { node, calls }: Local): Global => ({
  ...state, node: { ...state.node, [name]: node },
  call: state.call.map((one, at) => {
    const own = calls[at + 1];
    return own !== undefined ? { ...own, on: name } : one.on === name ? OVER : one;
  }),
});
