/** Which state graphs are walked, and the reference with the same rules: its composition, and what the dropped rule makes of it. */
import type { ModelEvidence } from '../../../spec/rule-row.js';
import { FOLLOWS, LEADS_TWICE } from '../../../spec/rule-models.js';
import { designs, type ModelledRule } from '../../../spec/rule-switches.js';
import { rules, type Composition, type RuleId } from '../../../spec/rules.js';
import type { Configuration } from '../../../conformance/models/configuration.js';
import { INTERRUPTED_INSTALL } from '../../../conformance/models/configurations.js';
import { stateGraph } from '../../../conformance/models/graph.js';
import { joined } from '../../../conformance/models/states.js';
import { models, type Bounds, type ModelName } from '../../../conformance/models/models.js';
import { compositions } from '../../../conformance/adapters/reference/designs/compositions.js';
import type { Design } from '../../../src/node/design.js';
import { droppedRules } from '../../../conformance/adapters/reference/designs/dropped-rules.js';
import { withoutUnmodelledRules } from '../../../conformance/adapters/reference/designs/unmodelled-rules.js';
import { watchedOperations, type View } from './core-node.js';
import type { Walked } from './edges.js';
import { walkKeys } from './keys-walk.js';
import type { Caller, Status } from './states.js';
import { walk } from './walk.js';

/** No code has several groups, who belongs to a cluster is no matter of one replica, and `keys` has the steps of an install. */
type WalkedModel = Exclude<ModelName, 'groups' | 'members' | 'install'>;
export type WalkedDesign = Omit<Configuration, 'asks' | 'graph' | 'model'> & { readonly model: WalkedModel };

/** Graphs stay below 10 000 states, and small where there are many of them: there, no key is rotated during a call. */
const WHOLE: Readonly<Record<WalkedModel, Partial<Bounds>>> = { dispatch: { entries: 2 }, barrier: { calls: 1, deaths: 0 }, cutover: { deaths: 1 }, keys: { entries: 4, forms: ['rotation', 'cutover'], lost: ['image'] } };
const LESSER: Readonly<Record<WalkedModel, Partial<Bounds>>> = { dispatch: { entries: 2 }, barrier: { calls: 1, deaths: 0, rotations: 0, callers: ['write'] }, cutover: { rotations: 0 }, keys: {} };

const whole = (model: WalkedModel, design: Composition): WalkedDesign => ({ name: `${model}/${design}`, model, design, dropped: [], bounds: WHOLE[model] });

/** A node that never leads, for the many graphs. */
const FOLLOWS_BRIEFLY = { ...FOLLOWS, entries: 3, deaths: 1 };

/** The whole and both bases, and each base without each rule that has a row for it. */
export const DESIGNS: readonly WalkedDesign[] = [
  ...(['dispatch', 'barrier', 'cutover'] as const).flatMap((model) => (['repaired', 'base-a', 'base-b'] as const).map((design) => whole(model, design))),
  { ...whole('cutover', 'proposal'), bounds: { ...WHOLE.cutover, rotations: 0 } },
  // It may meet an encryption entry again after any death (hole H10), which is a matter of keys.
  { ...whole('cutover', 'upstream'), bounds: { deaths: 0 } },
  whole('keys', 'repaired'), { ...whole('keys', 'repaired'), name: 'keys/repaired-follows', bounds: { ...FOLLOWS, entries: 3 } },
  { ...whole('keys', 'repaired'), name: 'keys/repaired-below-its-row', bounds: LEADS_TWICE, constants: { RowEpoch: 1 } },
  { ...whole('keys', 'repaired'), name: 'keys/repaired-interrupted-install', bounds: INTERRUPTED_INSTALL },
  { ...whole('keys', 'repaired'), name: 'keys/repaired-rotates-back', bounds: { entries: 5, deaths: 0 } },
  // What a snapshot makes of a node that does not adopt its cutover (hole H3) is a matter of `dispatch`.
  ...(['base-a', 'base-b', 'proposal', 'upstream'] as const).map((design) => ({ ...whole('keys', design), bounds: LEADS_TWICE })),
  { ...whole('keys', 'proposal'), name: 'keys/proposal-follows', bounds: FOLLOWS_BRIEFLY }, { ...whole('keys', 'proposal'), name: 'keys/proposal-below-its-row', bounds: LEADS_TWICE, constants: { RowEpoch: 1 } },
  ...(Object.keys(rules) as RuleId[]).flatMap((id): WalkedDesign[] => {
    const evidence: ModelEvidence | string = rules[id].models;
    // On the data of another milestone nothing runs that could be walked.
    if (typeof evidence === 'string' || id === 'no-early-index') return [];
    const { model, bound = {}, maskedBy = [], constants } = evidence;
    if (model === 'members') return [];
    // Two nodes: a snapshot needs a third one, and is walked in `dispatch`.
    const bounds = {
      ...LESSER[model], ...bound as Partial<Bounds>, ...model === 'cutover' && { nodes: 2, snapshots: false }, ...id === 'hold-owned' && { calls: 2 },
      ...bound['terms'] === 0 && { entries: FOLLOWS_BRIEFLY.entries, deaths: FOLLOWS_BRIEFLY.deaths },
      // Without this rule, the sidecar's epoch falls below that of the process. An install of the reference then takes
      // the greater of the two, which neither the spec nor the model does.
      ...id === 'bootstrap-keeps-epoch' && { snapshots: false },
    };
    return [{ name: `${model}/${rules[id].base}-without-${id}`, model, design: rules[id].base, dropped: [id, ...maskedBy] as ModelledRule[], bounds, ...constants !== undefined && { constants } }];
  }),
];

/** The actions of a node; all others are the environment's. */
const NODE = ['Take', 'Admit', 'Begin', 'DrainStep', 'ProposeStep', 'WaitStep', 'SwitchStep', 'OpenStep', 'Expire', 'Apply', 'Restart'];
const ACTIONS: Readonly<Record<Exclude<WalkedModel, 'keys'>, ReadonlySet<string>>> = {
  dispatch: new Set(['Apply', 'Restart', 'CrashInApply', 'Install']), barrier: new Set([...NODE, 'Cancel']), cutover: new Set([...NODE, 'CrashInApply', 'Install']),
};
const SOUND: Readonly<Record<Exclude<WalkedModel, 'keys'>, readonly Status[]>> = { dispatch: ['runs', 'halted'], barrier: ['runs'], cutover: ['runs'] };

export async function walkDesign(design: WalkedDesign): Promise<Walked> {
  const { model, design: composition, dropped } = design;
  const graph = await stateGraph(design);
  const bounds = { ...models[model].bounds, ...design.bounds };
  const without = (base: Design): Partial<Design> => Object.assign({}, ...dropped.map((rule) => droppedRules[rule](base))) as Partial<Design>;
  // The rules that the models lack would mask the flaw of a broken design. In the intact one they must change nothing.
  const isIntact = composition === 'repaired' && dropped.length === 0;
  const modelled = { ...compositions[composition], ...!isIntact && withoutUnmodelledRules };
  const { on, readings: { HoldEndsAtAppend, BusyBy } } = designs[composition];
  const has = (rule: ModelledRule): boolean => on.includes(rule) && !dropped.includes(rule);
  if (model === 'keys') {
    const { entries = 0, deaths = 0, snapshots = false, lost = [] } = bounds;
    const adoptsKeys = has('snap-needs-keys') && has('snap-brings-sidecar');
    return await walkKeys(graph, { entries, deaths, snapshots, lost, adoptsKeys }, modelled, without);
  }
  const answers = models[model].constants['Answers'] === true;
  const view: View = {
    callers: (bounds.callers ?? []) as readonly Caller[], answers, waits: BusyBy === 'caller', cuts: model === 'dispatch',
    stepsMatter: !HoldEndsAtAppend || !has('barrier-opens') || has('barrier-switches') || !has('hold-owned') || BusyBy === 'caller' || answers,
  };
  // What another node sends is as the design has its snapshots.
  const sending = (base: Design): Partial<Design> => {
    const { snapshotCutover } = without(base);
    return snapshotCutover === undefined ? {} : { snapshotCutover };
  };
  return await walk({
    graph: { ...graph, states: new Map([...graph.states].map(([id, variables]) => [id, joined(variables) as typeof variables])) },
    view, actions: ACTIONS[model], sound: SOUND[model],
    bounds: { MaxProposal: bounds.proposals ?? 0, MaxRotation: bounds.rotations ?? 0, MaxDeath: bounds.deaths ?? 0, Snapshots: bounds.snapshots ?? false },
    watched: watchedOperations(modelled, without), peers: model === 'dispatch' ? watchedOperations(modelled, sending) : null,
  });
}

/** The first difference as a scenario that a person can follow. */
export function told({ difference }: Walked): string {
  if (difference === null) return '';
  const { path, state, onlyModel, onlyReference } = difference;
  const list = (who: string, what: readonly string[]): string[] => what.length === 0 ? [] : [`only the ${who}:`, ...what.map((one) => `  ${one.replaceAll('\n', '\n    ')}`)];
  return [...path.map((step, at) => `${at + 1}. ${step}`), 'From here on they part:', `  ${state.replaceAll('\n', '\n  ')}`, ...list('model', onlyModel), ...list('reference', onlyReference)].join('\n');
}
