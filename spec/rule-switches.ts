/**
 * The switches of the models: which rules of the table are in force in a composition, and the readings that go with it.
 *
 * A rule that a model knows is a constant there, under the name that `modelSwitch` gives it. What the reference decides in the same composition stands
 * in conformance/adapters/reference/designs/compositions.ts; that the two say the same is found out by walking the state graphs of the models on the reference.
 */
import type { Composition } from './rule-row.js';
import type { RuleId } from './rules.js';

/** Those that decide something in the model of keys alone. */
export const OF_KEYS = [
  'start-raises-epochs', 'every-start-raises-raft-epoch', 'start-raises-above-row', 'bootstrap-keeps-epoch', 'epoch-above-row', 'registered-by-this-load',
  'replay-by-marks', 'every-entry-moves-applied', 'verdict-from-the-log', 'snap-needs-keys', 'snap-brings-sidecar', 'keys-complete-through',
  'refuse-before-append', 'one-key-change-at-a-time',
] as const satisfies readonly RuleId[];

/** Those that decide something in the model of members alone. */
export const OF_MEMBERS = ['yes-attests', 'yes-is-kept', 'asked-when-they-join', 'bound-to-the-configuration', 'flag-fits-sidecar'] as const satisfies readonly RuleId[];

/** The rules that the models know, by subject. Their order is part of the hashes in tla/record.json. */
export const RULE_GROUPS = {
  'the apply hook': [
    'decode-first', 'unwraps-above', 'strict-greater', 'unset-is-infinity', 'unwrap-failure-halts',
    'undecodable-skipped', 'ordinary-error-advances',
  ],
  'the cutover entry, replay, and the order of durable writes': [
    'first-cutover-wins', 'stale-key-no-op', 'duplicates-dropped', 'volatile-reapplied', 'sidecar-before-store',
    'sidecar-in-place',
  ],
  'the wrap switch': ['apply-installs-wrap', 'startup-init'],
  'accepting a proposal': [
    'wraps-above', 'leader-waits-applied', 'pend-term-check', 'exempt-none-but-cutover', 'lease-is-user-traffic',
    'seals-after-own-term',
  ],
  'the barrier': [
    'gate-users', 'source-exempt', 'drain', 'count-at-accept', 'cutover-entry-plain', 'waits-for-apply',
    'barrier-switches', 'barrier-opens', 'retry-finds-cutover', 'barrier-waits-applied', 'recheck', 'no-early-cutover',
    'no-early-index',
  ],
  'the gate': [
    'hold-owned', 'one-call-at-a-time', 'gate-follows-log', 'timeout-keeps-hold', 'abort-on-loss', 'honest-outcomes',
  ],
  'the append rule': ['append-behind-none', 'one-cutover-entry', 'sealed-when-applied'],
  'snapshots': [
    'snap-carries-cutover', 'snap-waits-for-cutover', 'snap-adopts-cutover', 'snap-installs-wrap',
    'snap-refuses-divergence', 'start-compares-snapshot',
  ],
  'keys and epochs': OF_KEYS,
  'membership': OF_MEMBERS,
} as const satisfies Record<string, readonly RuleId[]>;

export const MODELLED = Object.values(RULE_GROUPS).flat();
export type ModelledRule = (typeof MODELLED)[number];

/** Decisions that no row drops, since each composition has one of them. */
export interface Readings {
  /** Does a call give up its hold when its entry is appended? */
  readonly HoldEndsAtAppend: boolean;
  /** What keeps another call from beginning: nothing, a hold, a hold or an unapplied cutover entry, or a caller that waits for its answer. */
  readonly BusyBy: 'nothing' | 'hold' | 'log' | 'caller';
  /** Until when a user proposal is counted in flight. */
  readonly CountedUntil: 'append' | 'apply';
  /** Who is taken before a leader has applied the first entry of its term, where the others have to wait. */
  readonly Impatient: readonly 'lease'[];
}

/** One design, as the models see it. */
export interface Design { readonly on: readonly ModelledRule[]; readonly readings: Readings }

const without = (rules: readonly ModelledRule[], ...dropped: readonly ModelledRule[]): ModelledRule[] => rules.filter((rule) => !dropped.includes(rule));

/** What the text of the proposal has. */
const asProposed: readonly ModelledRule[] = [
  'decode-first', 'unwraps-above', 'strict-greater', 'unset-is-infinity', 'unwrap-failure-halts', 'undecodable-skipped', 'ordinary-error-advances',
  'first-cutover-wins', 'stale-key-no-op', 'duplicates-dropped', 'volatile-reapplied', 'sidecar-before-store',
  'startup-init', 'wraps-above', 'lease-is-user-traffic',
  'gate-users', 'source-exempt', 'drain', 'count-at-accept', 'cutover-entry-plain', 'waits-for-apply', 'barrier-switches', 'barrier-opens',
  'retry-finds-cutover', 'recheck', 'abort-on-loss', 'snap-carries-cutover', 'snap-adopts-cutover', 'start-compares-snapshot',
  'start-raises-epochs', 'every-entry-moves-applied', 'flag-fits-sidecar',
];

/** The same with the repair rules. */
const asRepaired: readonly ModelledRule[] = [
  ...without(asProposed, 'barrier-switches'),
  'sidecar-in-place', 'apply-installs-wrap', 'pend-term-check', 'seals-after-own-term', 'no-early-index',
  'hold-owned', 'one-call-at-a-time', 'gate-follows-log', 'honest-outcomes', 'append-behind-none', 'one-cutover-entry', 'sealed-when-applied',
  'snap-waits-for-cutover', 'snap-installs-wrap', 'snap-refuses-divergence',
  ...without(OF_KEYS, 'start-raises-epochs', 'every-entry-moves-applied'), ...without(OF_MEMBERS, 'flag-fits-sidecar'),
];

const proposed: Readings = { HoldEndsAtAppend: false, BusyBy: 'nothing', CountedUntil: 'apply', Impatient: [] };
const alone = without(asProposed, 'unwraps-above', 'startup-init', 'barrier-switches', 'gate-users', 'drain');

export const designs: Readonly<Record<Composition, Design>> = {
  'proposal': { on: asProposed, readings: proposed },
  'upstream': {
    on: [...without(asProposed, 'abort-on-loss', 'snap-adopts-cutover', 'every-entry-moves-applied'), 'apply-installs-wrap', 'leader-waits-applied', 'barrier-waits-applied', 'timeout-keeps-hold', 'one-call-at-a-time'],
    readings: { ...proposed, BusyBy: 'caller', Impatient: ['lease'] },
  },
  'repaired': { on: asRepaired, readings: { HoldEndsAtAppend: true, BusyBy: 'log', CountedUntil: 'append', Impatient: [] } },
  '6e-1': { on: alone, readings: proposed },
  '6e-1-repaired': { on: [...alone, 'no-early-cutover'], readings: proposed },
  '6e-2-unwrap': { on: without(asProposed, 'wraps-above'), readings: proposed },
  '6e-2-wrap': { on: without(asProposed, 'unwraps-above'), readings: proposed },
  'base-a': {
    on: [
      ...without(asRepaired, 'append-behind-none', 'sealed-when-applied', 'seals-after-own-term', 'gate-follows-log'),
      'leader-waits-applied', 'barrier-waits-applied', 'exempt-none-but-cutover', 'barrier-switches', 'timeout-keeps-hold',
    ],
    readings: { HoldEndsAtAppend: false, BusyBy: 'hold', CountedUntil: 'append', Impatient: [] },
  },
  'base-b': {
    on: without(asRepaired, 'one-call-at-a-time', 'gate-users', 'gate-follows-log', 'drain', 'pend-term-check'),
    readings: { HoldEndsAtAppend: true, BusyBy: 'nothing', CountedUntil: 'append', Impatient: [] },
  },
};
