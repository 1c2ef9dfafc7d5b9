/**
 * Walks the state graph of a model edge by edge on the reference. In every state each action of a node is tried with all its parameters: the pairs of
 * action and successor have to be exactly those that TLC has. What the environment does is carried out as TLC has it, and has to come to the same.
 */
import type { StateGraph } from '../../../conformance/models/tlc/dot.js';
import { Cores } from './cores.js';
import { coreNodes, type CoreNode, type Step, type View, type Watched } from './core-node.js';
import { walkEdges, type Walked } from './edges.js';
import { globalKey, localKey, localOf, nodeOf, withLocal, type Entry, type Global, type Local, type NodeState, type Status } from './states.js';

/** What bounds the search in the model, and is no business of a node. */
export interface Bounds { readonly MaxProposal: number; readonly MaxRotation: number; readonly MaxDeath: number; readonly Snapshots: boolean }

export interface Walk {
  readonly graph: StateGraph;
  readonly view: View;
  readonly bounds: Bounds;
  /** The actions of a node that the model has. */
  readonly actions: ReadonlySet<string>;
  /** The search goes on while all nodes are in one of these. */
  readonly sound: readonly Status[];
  readonly watched: Watched;
  /** Sound replicas that send snapshots, where the model has no other node for that. */
  readonly peers: Watched | null;
}

const STEPS: Readonly<Record<string, string>> = { gated: 'DrainStep', drained: 'ProposeStep', proposed: 'WaitStep', applied: 'SwitchStep', switched: 'OpenStep' };

const match = (a: readonly Entry[], b: readonly Entry[]): number => {
  let at = 0;
  while (at < a.length && at < b.length && a[at]?.t === b[at]?.t) at += 1;
  return at;
};

const mayApply = ({ log, applied, status }: NodeState, committed: readonly number[]): boolean =>
  status === 'runs' && applied < committed.length && applied < log.length && log[applied]?.t === committed[applied];

export async function walk({ graph, view, bounds, actions, sound, watched, peers }: Walk): Promise<Walked> {
  const cores = new Cores<Local, Step, CoreNode>(coreNodes(watched, view));
  const senders = peers === null ? cores : new Cores<Local, Step, CoreNode>(coreNodes(peers, view));
  const [leader, follower] = [await cores.first(true), await cores.first(false)];
  if (peers !== null) await senders.first(false);

  /** What a node can do in a state, with all parameters within the bounds. */
  async function tries(state: Global, name: string): Promise<{ readonly action: string; readonly label: string; readonly step: Step; readonly dies: boolean }[]> {
    const own = nodeOf(state, name);
    const found: { action: string; label: string; step: Step; dies: boolean }[] = [];
    const may = (action: string, label: string, step: Step, dies = false): void => { if (actions.has(action)) found.push({ action, label: `${name} ${label}`, step, dies }); };
    const proposals = own.log.filter(({ f }) => f === 'plain' || f === 'sealed').length;
    for (const caller of view.callers) {
      if (own.waiting[caller] !== undefined) {
        may('Admit', `admits the ${caller}`, { does: 'admit', caller });
        may('Cancel', `loses the caller of the ${caller}`, { does: 'cancel', caller });
      } else if (proposals < bounds.MaxProposal) may('Take', `takes a ${caller}`, { does: 'take', caller });
    }
    const next = state.call.findIndex(({ phase }) => phase === 'new');
    if (next !== -1) may('Begin', `is called (${next + 1})`, { does: 'begin', call: next + 1 });
    state.call.forEach(({ phase, on }, at) => {
      const action = STEPS[phase];
      if (on !== name || action === undefined) return;
      may(action, `takes the step after "${phase}" of call ${at + 1}`, { does: 'step', call: at + 1, rotated: false });
      if (action === 'ProposeStep' && own.log.filter(({ f }) => f === 'stale').length < bounds.MaxRotation) {
        may(action, `appends the entry of call ${at + 1}, and the key is rotated`, { does: 'step', call: at + 1, rotated: true });
      }
      may('Expire', `loses the caller of call ${at + 1}`, { does: 'expire', call: at + 1 });
    });
    if (mayApply(own, state.committed)) {
      may('Apply', `applies ${own.applied + 1}`, { does: 'apply' });
      if (state.deaths < bounds.MaxDeath && own.log[own.applied]?.f === 'cutover') may('CrashInApply', `dies between the two writes of ${own.applied + 1}`, { does: 'crash-in-apply' }, true);
    }
    if (state.deaths < bounds.MaxDeath) may('Restart', 'dies and starts again', { does: 'restart' }, true);
    if (bounds.Snapshots && actions.has('Install') && own.status === 'runs') found.push(...(await snapshots(state, name)).map((step) => ({ action: 'Install', label: `${name} installs a snapshot`, step, dies: false })));
    return found;
  }

  async function snapshots(state: Global, name: string): Promise<Step[]> {
    const own = nodeOf(state, name);
    const found: Step[] = [];
    if (peers !== null) {
      let peer = await senders.first(false);
      // What was damaged here is sound there.
      for (const [at, { t, f }] of own.log.entries()) peer = await does(senders, peer, { does: 'append', at: at + 1, entry: { t, f: f === 'damaged' ? 'sealed' : f } });
      while (peer.node.applied < own.log.length) {
        peer = await does(senders, peer, { does: 'apply' });
        if (peer.node.status !== 'runs') break;
        if (peer.node.applied > own.applied) found.push({ does: 'install', snapshot: await senders.snapshot(peer), log: own.log, term: own.term });
      }
      return found;
    }
    for (const other of Object.keys(state.node)) {
      const from = nodeOf(state, other);
      if (other === name || !from.leads || from.term < own.term || match(from.log, own.log) >= from.applied) continue;
      found.push({ does: 'install', snapshot: await cores.snapshot(localOf(state, other)), log: from.log, term: from.term });
    }
    return found;
  }

  /** What an edge of the environment does to one node. */
  function done(before: NodeState, after: NodeState): Step[] {
    if (after.leads && !before.leads) return [{ does: 'lead', term: after.term }];
    const last = after.log.at(-1);
    const follows = after.term !== before.term || after.leads !== before.leads;
    const appended = last !== undefined && localLog(before) !== localLog(after);
    return [...follows ? [{ does: 'follow', term: after.term } as const] : [], ...appended ? [{ does: 'append', at: after.log.length, entry: last } as const] : []];
  }

  for (const id of graph.initial) {
    const state = graph.states.get(id) as unknown as Global;
    for (const name of Object.keys(state.node)) {
      const own = localOf(state, name);
      const is = own.node.leads ? leader : follower;
      if (localKey(own) !== localKey(is)) return { states: 1, edges: 0, steps: 0, difference: { path: [], state: globalKey(state), onlyModel: [localKey(own)], onlyReference: [localKey(is)] } };
    }
  }
  return await walkEdges<Global>(graph, actions, {
    key: globalKey,
    async does(state) {
      const found: { action: string; label: string; successor: Global }[] = [];
      const names = Object.keys(state.node);
      for (const name of names.every((one) => sound.includes(nodeOf(state, one).status)) ? names : []) {
        const own = localOf(state, name);
        for (const { action, label, step, dies } of await tries(state, name)) {
          const after = await cores.after(own, step);
          // The counter of deaths is the driver's: a process that comes up as it was has taken no step.
          if (after === null || (action === 'Restart' && localKey(after) === localKey(own))) continue;
          found.push({ action, label, successor: { ...withLocal(state, name, after), deaths: state.deaths + (dies ? 1 : 0) } });
        }
      }
      return found;
    },
    async suffers(state, target) {
      for (const name of Object.keys(state.node)) {
        const wanted = localOf(target, name);
        let own = localOf(state, name);
        if (localKey(own) === localKey(wanted)) continue;
        for (const step of done(own.node, wanted.node)) own = await does(cores, own, step);
        if (localKey(own) !== localKey(wanted)) return { model: `${name}: ${localKey(wanted)}`, reference: `${name}: ${localKey(own)}` };
      }
      return null;
    },
    changed: changedBy,
    steps: () => cores.steps,
  });
}

async function does(cores: Cores<Local, Step, CoreNode>, before: Local, step: Step): Promise<Local> {
  return await cores.after(before, step) ?? before;
}

const localLog = ({ log }: NodeState): string => log.map(({ t, f }) => `${t}${f}`).join(' ');

const changedBy = (before: Global, after: Global): string =>
  Object.keys(before.node).filter((name) => localKey(localOf(before, name)) !== localKey(localOf(after, name))).join(' and ') || `up to ${after.committed.length}`;
