/**
 * The models: where their modules lie, by what each is bounded, and what is asked of its states.
 *
 * A bound is given by a word of its own (`nodes=3 terms=3`), which stands for a constant of the module.
 */
import { join } from 'node:path';
import { packageRoot } from '../../spec/common/package-root.js';

export const MODEL_NAMES = ['dispatch', 'barrier', 'cutover', 'keys', 'groups', 'members', 'install'] as const;
export type ModelName = (typeof MODEL_NAMES)[number];

/** The invariants of spec/repair/invariants.md as the models have them. */
export const INVARIANTS = {
  I1: 'I1_SealMatchesIndex', I2: 'I2_NoHalt', I3: 'I3_SameMode', I4: 'I4_OneCutoverEntry', I5: 'I5_AppendBehindNone', I6: 'I6_CutoverWriteOnce',
  I7: 'I7_SnapshotCarriesCutover', I8: 'I8_AppliedMeansSealing', I9: 'I9_KeyPresent', I10: 'I10_ReplayTotal', I11: 'I11_OkMeansWritable', I12: 'I12_NoMeansNever', I13: 'I13_NoSealedBytes',
  // Of repair/fresh-epoch and repair/fresh-epoch-at-start, which no number stands for.
  'nonce-once': 'NonceOnce', 'fresh-epoch': 'FreshEpoch', 'epoch-not-reused': 'EpochNotReused',
  // Of Raft itself, on which the model of the cutover builds.
  'type-ok': 'TypeOK', 'election-safety': 'ElectionSafety', 'log-matching': 'LogMatching', 'leader-completeness': 'LeaderCompleteness', 'committed-stays': 'CommittedStays',
  // Progress properties that one state decides.
  'payloads-applied': 'PayloadsApplied', 'writes-resume': 'WritesResume', 'leader-serves': 'LeaderServes',
  'accepted-writes-appended': 'AcceptedWritesAppended', 'answers-are-true': 'AnswersAreTrue',
  'key-follows-log': 'KeyFollowsLog',
} as const;
export type InvariantId = keyof typeof INVARIANTS;

/** What Raft itself promises. */
export const OF_RAFT = ['type-ok', 'election-safety', 'log-matching', 'leader-completeness', 'committed-stays'] as const satisfies readonly InvariantId[];

/** What must hold of every step. */
export const ACTION_PROPERTIES = {
  'applied-in-order': 'AppliedInOrder', 'only-leases-replayed': 'OnlyLeasesReplayed', 'call-succeeds': 'CallSucceeds',
} as const;
export type ActionPropertyId = keyof typeof ACTION_PROPERTIES;

/** What must come true again and again, under the fairness that the module states. */
export const LIVENESS = {
  'gate-opens': 'GateOpens', 'caller-answered': 'CallerAnswered', 'leader-writes': 'LeaderWrites',
  'cuts-over': 'CutsOver', 'catches-up': 'CatchesUp',
} as const;
export type LivenessId = keyof typeof LIVENESS;

export type PropertyId = InvariantId | ActionPropertyId | LivenessId;

/** The name of each property in the modules. */
export const TLA_NAMES: Readonly<Record<PropertyId, string>> = { ...INVARIANTS, ...ACTION_PROPERTIES, ...LIVENESS };

export const isLiveness = (id: string): id is LivenessId => Object.hasOwn(LIVENESS, id);
export const isInvariant = (id: string): id is InvariantId => Object.hasOwn(INVARIANTS, id);

/** The words by which a search is bounded. */
export interface Bounds {
  readonly nodes: number;
  readonly terms: number;
  /** Calls of the cutover. */
  readonly calls: number;
  readonly proposals: number;
  readonly deaths: number;
  /** Rotations of the raft key; in `barrier` and `cutover`, those that make the cutover entry of a call stale. */
  readonly rotations: number;
  /** Entries of a log that is given. */
  readonly entries: number;
  readonly snapshots: boolean;
  /** A leader that hears of a higher term follows, and keeps its log. */
  readonly stepdowns: boolean;
  /** A crash may take the end of a log, which was not synced. */
  readonly tails: boolean;
  /** Who proposes. */
  readonly callers: readonly string[];
  /** The forms of the entries of a log that is given. */
  readonly forms: readonly string[];
  /** What may be lost with a process: its store alone, or its disk, in whose place an image comes: an empty one, or one of any moment. */
  readonly lost: readonly string[];
  /** The durable steps of an installation that are left out. */
  readonly omitted: readonly string[];
}
export type BoundName = keyof Bounds;

/** The word that is printed for a bound. `--bound` also takes `deaths`, its name in JSON. */
export const boundWord = (name: string): string => name === 'deaths' ? 'crashes' : name;

export interface Model {
  readonly name: ModelName;
  readonly module: string;
  readonly question: string;
  /** The bounds that it has, with their values where a configuration names none. */
  readonly bounds: Readonly<Partial<Bounds>>;
  /** Those that come out in the end, in the order in which TLC asks them; the first that is broken is told. */
  readonly outcomes: readonly InvariantId[];
  /** Those that restate rules. */
  readonly restated: readonly InvariantId[];
  /** What must happen, as far as single states and steps show it. Only the intact design `repaired` promises it. */
  readonly progress: readonly (InvariantId | ActionPropertyId)[];
  readonly liveness: readonly LivenessId[];
  /** Constants that are the same in all its configurations. */
  readonly constants: Readonly<Record<string, boolean | number | string>>;
  readonly symmetric: boolean;
  /** The module that states the fairness, where it is not the same one. */
  readonly fair?: string;
  /** The module names no node: it has no constant for them. */
  readonly nameless?: true;
}

/** All modules lie in one folder, where every tool finds them. */
export const MODULES = join(packageRoot(), 'tla');

const FORMS = ['empty', 'none', 'plain', 'wrong', 'lease', 'cutover', 'stale', 'sealed', 'sealed-cutover', 'damaged'] as const;

const OF_REPLICA = ['payloads-applied', 'applied-in-order', 'only-leases-replayed'] as const;
const OF_LEADER = ['writes-resume', 'accepted-writes-appended', 'leader-serves'] as const;

export const models: Readonly<Record<ModelName, Model>> = {
  dispatch: {
    name: 'dispatch', module: join(MODULES, 'Dispatch.tla'), question: 'One replica and its log: does strict > survive replay, and what must be durable first?',
    bounds: { entries: 3, deaths: 1, snapshots: true, callers: [], forms: FORMS },
    outcomes: ['I2', 'I13', 'I10', 'I6', 'I7'], restated: ['I8'], liveness: ['catches-up'], symmetric: false,
    progress: OF_REPLICA,
    constants: { MaxCall: 0, MaxProposal: 0, Answers: false },
  },
  barrier: {
    name: 'barrier', module: join(MODULES, 'Barrier.tla'), question: 'One leader and its calls: who may open the gate, what does a caller hear, and does every caller get an answer?',
    bounds: { terms: 2, calls: 2, proposals: 1, deaths: 1, rotations: 2, callers: ['write', 'admin'] },
    outcomes: ['I2', 'I13', 'I10', 'I1', 'I4', 'I6'], restated: ['I5', 'I8', 'I11', 'I12'], liveness: ['gate-opens', 'caller-answered', 'catches-up'], symmetric: false,
    progress: [...OF_REPLICA, ...OF_LEADER, 'answers-are-true', 'call-succeeds'],
    constants: { Answers: true },
  },
  cutover: {
    name: 'cutover', module: join(MODULES, 'Cutover.tla'), question: 'The whole design, on several nodes: does a replica ever halt, or pass wrapped bytes to its state machine?',
    bounds: { nodes: 2, terms: 2, calls: 1, proposals: 1, deaths: 0, rotations: 1, snapshots: false, stepdowns: false, tails: false, callers: ['write'] },
    outcomes: ['I2', 'I13', 'I10', 'I1', 'I3', 'I4', 'I6', 'I7', ...OF_RAFT], restated: ['I5', 'I8'], liveness: ['cuts-over'], symmetric: true, fair: join(MODULES, 'Progress.tla'),
    progress: [...OF_REPLICA, ...OF_LEADER],
    constants: { Answers: false, Data: 'new' },
  },
  keys: {
    name: 'keys', module: join(MODULES, 'Keys.tla'), question: 'The keys, epochs and nonces of one node: can a nonce repeat, can a key be missing, and can the node always start again and write?',
    bounds: { entries: 5, terms: 1, deaths: 1, rotations: 1, snapshots: true, forms: ['rotation', 'rotation-back', 'cutover'], lost: ['store', 'image'] },
    outcomes: ['I2', 'I9', 'I10', 'nonce-once'], restated: ['fresh-epoch', 'epoch-not-reused'], liveness: ['leader-writes'], symmetric: false,
    progress: ['key-follows-log'],
    constants: { RowEpoch: 0 },
  },
  groups: {
    name: 'groups', module: join(MODULES, 'Groups.tla'), question: 'Two Raft groups in the same processes: what must be stored for each group?',
    bounds: { nodes: 2, entries: 3, deaths: 1 },
    outcomes: ['I2', 'I13', 'I3'], restated: [], liveness: [], symmetric: false,
    progress: ['payloads-applied', 'applied-in-order', 'writes-resume'],
    constants: { PerGroup: true },
  },
  members: {
    name: 'members', module: join(MODULES, 'Members.tla'), question: 'Members that join, leave, or do not support the cutover: does one of them halt, or misread an entry?',
    bounds: { nodes: 2, entries: 2, deaths: 1 },
    outcomes: ['I2', 'I13'], restated: [], liveness: [], symmetric: false,
    progress: ['payloads-applied', 'applied-in-order', 'writes-resume'],
    constants: {},
  },
  install: {
    name: 'install', module: join(MODULES, 'Install.tla'), question: 'The durable steps in which a replica installs a snapshot: why is each of them needed?',
    bounds: { deaths: 2, omitted: [] },
    outcomes: ['I2', 'I13'], restated: [], liveness: [], symmetric: false, nameless: true,
    progress: ['payloads-applied', 'applied-in-order'],
    constants: {},
  },
};

/** The constant that a bound stands for. */
const CONSTANTS: Readonly<Record<Exclude<BoundName, 'nodes'>, string>> = {
  terms: 'MaxTerm', calls: 'MaxCall', proposals: 'MaxProposal', deaths: 'MaxDeath', rotations: 'MaxRotation', entries: 'MaxLog', snapshots: 'Snapshots', stepdowns: 'StepsDown', tails: 'TailLost', callers: 'Caller', forms: 'Form', lost: 'Lost', omitted: 'Omitted',
};

type Constant = boolean | number | string | readonly string[];

/** The constants of a search within bounds, in a fixed order. Nodes are model values, so that they may be exchanged. */
export function boundConstants(model: Model, given: Partial<Bounds>): [name: string, value: Constant | { readonly nodes: number }][] {
  const bounds = { ...model.bounds, ...given };
  return [
    ...model.nameless === true ? [] : [['Node', { nodes: bounds.nodes ?? 1 }] satisfies [string, { readonly nodes: number }]],
    ...(Object.entries(CONSTANTS) as [Exclude<BoundName, 'nodes'>, string][]).flatMap(([bound, constant]): [string, Constant][] => {
      const value = bounds[bound];
      return value === undefined ? [] : [[constant, value]];
    }),
    ...Object.entries(model.constants),
  ];
}
