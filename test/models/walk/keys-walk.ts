/** Walks the state graph of the model of keys on the reference. */
import type { StateGraph } from '../../../conformance/models/tlc/dot.js';
import type { Design } from '../../../src/node/design.js';
import { withoutUnmodelledRules } from '../../../conformance/adapters/reference/designs/unmodelled-rules.js';
import { repairedRules, type Rules } from '../../../src/node/rules.js';
import { Cores } from './cores.js';
import { walkEdges, type Walked } from './edges.js';
import { keysNodes, type KeysNode, type KeysStep } from './keys-node.js';
import { keysGlobalKey, keysKey, type KeysGlobal, type KeysLocal, type KeysNodeState } from './keys-states.js';

/** What bounds the search in the model, and is no business of a node. */
export interface KeysBounds {
  readonly entries: number; readonly deaths: number; readonly snapshots: boolean; readonly lost: readonly string[];
  /** Only then does a node get a snapshot before its bootstrap. */
  readonly adoptsKeys: boolean;
}

/** The action that follows each step of an install. */
const AFTER_STEP = new Map([[4, 'Install5Sidecar'], [5, 'Install6Log'], [6, 'Install7Store'], [7, 'Install8Memory']]);
const ACTIONS: ReadonlySet<string> =
  new Set(['Apply', 'Restart', 'LoseStore', 'Register', 'Write', 'FetchKeys', 'Install4Copy', ...AFTER_STEP.values()]);

type Attempt = readonly [action: string, step: KeysStep, dies?: boolean];

export async function walkKeys(
  graph: StateGraph, bounds: KeysBounds, rules: Rules, dropped: (base: Design) => Partial<Design>,
): Promise<Walked> {
  const { entries, deaths, snapshots, lost, adoptsKeys } = bounds;
  const cores = new Cores<KeysLocal, KeysStep, KeysNode>(keysNodes(rules, dropped));
  const peers = new Cores<KeysLocal, KeysStep, KeysNode>(keysNodes(repairedRules, () => withoutUnmodelledRules));
  const [first, peer] = [await cores.first(false), await peers.first(false)];

  const all = async (of: typeof cores, from: KeysLocal, steps: readonly KeysStep[]): Promise<KeysLocal> => {
    let at = from;
    for (const step of steps) at = await of.after(at, step) ?? at;
    return at;
  };
  const appended = (log: KeysGlobal['log']): KeysStep[] => log.map((entry) => ({ does: 'append', entry }));

  /** The node begins to install the leader's snapshot. If it refuses, it fetches the leader's keys. */
  async function offerSnapshot(own: KeysLocal): Promise<Attempt[]> {
    const leader = await all(peers, peer, [...appended(own.log), ...own.log.map(() => ({ does: 'apply' }) as const)]);
    const install = { does: 'install', snapshot: await peers.snapshot(leader) } as const;
    const isRefused = (await cores.after(own, install))?.node.step === 0;
    return [['Install4Copy', install], ...isRefused ? [['FetchKeys', { does: 'fetch', leader }] as const] : []];
  }

  async function tries({ node, log }: KeysLocal, died: number): Promise<readonly Attempt[]> {
    if (node.status !== 'runs') return [];
    const restart: Attempt[] = died < deaths ? [['Restart', { does: 'restart' }, true]] : [];
    const nextStep = AFTER_STEP.get(node.step);
    if (nextStep !== undefined) return [[nextStep, { does: 'continue-install' }], ...restart];
    const room = log.length < entries;
    return [
      ...node.applied < log.length ? [['Apply', { does: 'apply' }] as const] : [],
      ...restart,
      ...died < deaths && lost.includes('store') && node.base === 0 && node.applied > 0 ? [['LoseStore', { does: 'lose-store' }, true] as const] : [],
      ...room && node.leads && !node.registered.includes(node.active) && log.findLastIndex(({ f }) => f === 'registration') < node.applied ? [['Register', { does: 'register' }] as const] : [],
      // What is written plain changes nothing here.
      ...room && node.leads && node.wraps && node.applied === log.length ? [['Write', { does: 'write' }] as const] : [],
      ...snapshots && !node.leads && (node.active !== 0 || adoptsKeys) && node.applied < log.length
        ? await offerSnapshot({ node, log }) : [],
    ];
  }

  const one = (nodes: Readonly<Record<string, KeysNodeState>>): KeysNodeState => Object.values(nodes)[0] ?? first.node;
  const named = (state: KeysGlobal, node: KeysNodeState): KeysGlobal['node'] => Object.fromEntries(Object.keys(state.node).map((name) => [name, node]));
  const localOf = (state: KeysGlobal): KeysLocal => ({ node: one(state.node), log: state.log });

  // The model begins with a bootstrap in the log.
  for (const id of graph.initial) await all(cores, first, appended((graph.states.get(id) as unknown as KeysGlobal).log));

  return await walkEdges<KeysGlobal>(graph, ACTIONS, {
    key: keysGlobalKey,
    async does(state) {
      const own = localOf(state);
      const found: { action: string; label: string; successor: KeysGlobal }[] = [];
      for (const [action, step, dies = false] of await tries(own, state.deaths)) {
        const after = await cores.after(own, step);
        const image = dies && state.deaths + 1 === deaths ? named(state, first.node) : state.image;
        if (after !== null) found.push({ action, label: step.does, successor: { image, node: named(state, after.node), log: after.log, deaths: state.deaths + (dies ? 1 : 0) } });
      }
      return found;
    },
    async suffers(state, target, action) {
      const own = localOf(state);
      const image = one(state.image);
      const differs = (wanted: KeysLocal, is: KeysLocal): { model: string; reference: string } | null =>
        keysKey(wanted) === keysKey(is) ? null : { model: keysKey(wanted), reference: keysKey(is) };
      switch (action) {
        case 'Elect': return differs(localOf(target), await all(cores, own, [{ does: 'lead' }]));
        case 'Deliver': return differs(localOf(target), await all(cores, own, appended(target.log.slice(-1))));
        // What a start makes of the disk as it is.
        case 'TakeImage': return differs({ node: one(target.image), log: state.log }, await all(cores, own, [{ does: 'restart' }]));
        // Its log ends where it was taken, at the end of what was applied; others send it the rest.
        case 'PutBack': return differs(localOf(target), await all(cores, { node: image, log: state.log.slice(0, image.applied) }, appended(state.log.slice(image.applied))));
        default: throw new Error(`the model has an action that is not known here: ${action}`);
      }
    },
    changed: (state, target) => target.log.length > state.log.length ? `(${target.log.at(-1)?.f ?? ''})` : '',
    steps: () => cores.steps,
  });
}
