/**
 * Walks a state graph of TLC edge by edge. In every state the pairs of action and successor that the nodes of the reference come to have to be exactly
 * those that TLC has; what the environment does is carried out as TLC has it, and has to come to the same.
 */
import type { StateGraph } from '../../../conformance/models/tlc/dot.js';

/** The reference as a model sees it. */
export interface Reference<State> {
  /** One text for one state. */
  readonly key: (state: State) => string;
  /** What the nodes can do in a state, and the state after it. */
  readonly does: (state: State) => Promise<readonly { readonly action: string; readonly label: string; readonly successor: State }[]>;
  /** Carries out what the environment does. Null: it comes to what the model has; otherwise what either has. */
  readonly suffers: (state: State, target: State, action: string) => Promise<{ readonly model: string; readonly reference: string } | null>;
  /** What has changed on an edge of the environment, in a few words. */
  readonly changed: (state: State, target: State) => string;
  /** So many steps were taken on nodes. */
  readonly steps: () => number;
}

/** Where model and reference part: how to get there, and what only one of them does. */
export interface Difference { readonly path: readonly string[]; readonly state: string; readonly onlyModel: readonly string[]; readonly onlyReference: readonly string[] }
export interface Walked { readonly states: number; readonly edges: number; readonly steps: number; readonly difference: Difference | null }

/** @param actions those of a node; all others are the environment's */
export async function walkEdges<State>(graph: StateGraph, actions: ReadonlySet<string>, { key, does, suffers, changed, steps }: Reference<State>): Promise<Walked> {
  const byState = new Map<string, { readonly to: string; readonly action: string }[]>();
  for (const { from, to, action } of graph.edges) {
    const others = byState.get(from);
    if (others === undefined) byState.set(from, [{ to, action }]);
    else others.push({ to, action });
  }
  const states = new Map([...graph.states].map(([id, variables]) => [id, variables as unknown as State]));
  const stateOf = (id: string): State => states.get(id) ?? (() => { throw new Error(`the graph has no state ${id}`); })();

  const reached = new Map<string, { readonly from: string | null; readonly by: string }>(graph.initial.map((id) => [id, { from: null, by: '' }]));
  const pathTo = (id: string): string[] => {
    const { from, by } = reached.get(id) ?? { from: null, by: '' };
    return from === null ? [] : [...pathTo(from), by];
  };
  let edges = 0;
  const parted = (id: string, onlyModel: readonly string[], onlyReference: readonly string[]): Walked =>
    ({ states: reached.size, edges, steps: steps(), difference: { path: pathTo(id), state: key(stateOf(id)), onlyModel, onlyReference } });

  for (const id of reached.keys()) {
    const state = stateOf(id);
    const here = key(state);
    const of = byState.get(id) ?? [];
    // What a node does.
    const inReference = new Map<string, string>();
    for (const { action, label, successor } of await does(state)) {
      const after = key(successor);
      if (after !== here) inReference.set(`${action}\n${after}`, label);
    }
    const inModel = new Set(of.filter(({ action }) => actions.has(action)).map(({ to, action }) => `${action}\n${key(stateOf(to))}`).filter((edge) => !edge.endsWith(`\n${here}`)));
    const [onlyModel, onlyReference] = [[...inModel].filter((edge) => !inReference.has(edge)), [...inReference].filter(([edge]) => !inModel.has(edge))];
    if (onlyModel.length + onlyReference.length > 0) return parted(id, onlyModel, onlyReference.map(([edge, label]) => `${label}: ${edge}`));
    // What its environment does to it.
    for (const { to, action } of of) {
      edges += 1;
      const target = stateOf(to);
      if (!reached.has(to)) reached.set(to, { from: id, by: inReference.get(`${action}\n${key(target)}`) ?? `${action} ${changed(state, target)}` });
      const difference = actions.has(action) ? null : await suffers(state, target, action);
      if (difference !== null) return parted(id, [`${action}: ${difference.model}`], [`${action}: ${difference.reference}`]);
    }
  }
  return { states: reached.size, edges, steps: steps(), difference: null };
}
