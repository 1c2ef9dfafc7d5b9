/**
 * The order in which a store can ship the repairs. The stages of repair/README.md are generated from this table, the
 * summary of a run follows it, and the test `repair-order` adds its stages to the published design.
 */
import type { ClauseId } from './clauses.js';

export const ORDER_PAGE = 'spec/repair/README.md';

export type StageHarm = 'halt' | 'refused start' | 'lost write' | 'plaintext entry' | 'repeated nonce';

export interface Repair {
  readonly clause: ClauseId;
  /** Of a clause that is in two stages: whose rules this stage has. */
  readonly half?: 'leader' | 'replica';
  /** The repairs that it must not precede, each with what happens otherwise. */
  readonly needs?: Partial<Record<ClauseId, string>>;
}

export interface RepairStage {
  readonly title: string;
  readonly repairs: readonly Repair[];
  /** The failures that its clauses prevent. */
  readonly ends: string;
  /** From this stage on, no written scenario has this harm. */
  readonly endsEvery?: StageHarm;
  /** What it needs by reasoning, besides the measured needs of its repairs. */
  readonly needs?: string;
  readonly format: string;
  /** What a running cluster must do. */
  readonly rollout: string;
}

const PLAINTEXT_HALTS = 'plaintext halts the replicas';

export const REPAIR_STAGES: readonly RepairStage[] = [
  {
    title: 'The append rule',
    repairs: [
      { clause: 'repair/append-rule', needs: { 'repair/switch-by-apply': 'a new leader refuses proposals' } },
      { clause: 'repair/switch-by-apply', needs: { 'repair/copies-apart': 'a restored node repeats a nonce' } },
      { clause: 'repair/copies-apart' },
    ],
    ends: 'halts from a leader change or a retried cutover',
    endsEvery: 'repeated nonce',
    format: 'unchanged',
    rollout: 'upgrade every voter before the cutover',
  },
  {
    title: 'Snapshots and compaction',
    repairs: [
      { clause: 'repair/snapshot-adoption' },
      { clause: 'repair/snapshot-carries-cutover' },
      { clause: 'repair/keys-first' },
      { clause: 'repair/registry-names-keys' },
      {
        clause: 'repair/watermark',
        needs: {
          'repair/keys-first': 'a node starts without a key, and halts',
          'repair/snapshot-adoption': 'a node starts without the storage cutover',
        },
      },
    ],
    ends: 'lost writes after an install, and refused starts after a compaction',
    endsEvery: 'plaintext entry',
    format: '**store and snapshot gain key ids and indexes**',
    rollout: 'upgrade the senders of snapshots first',
  },
  {
    title: 'Admin requests',
    repairs: [
      { clause: 'repair/refuse-before-append', half: 'leader' },
      { clause: 'repair/derived-identity' },
      { clause: 'repair/members-keep-starting' },
      { clause: 'repair/registers-itself' },
    ],
    ends: 'halts from a wrong number in a request',
    needs: 'no particular repair',
    format: 'unchanged',
    rollout: 'upgrade every voter, in any order',
  },
  {
    title: 'Replay and epochs',
    repairs: [
      { clause: 'repair/replay' },
      { clause: 'repair/fresh-epoch-at-start' },
      { clause: 'repair/fresh-epoch', needs: { 'repair/derived-identity': 'a refused cutover call becomes a halt' } },
    ],
    ends: 'halts at replayed key entries',
    endsEvery: 'refused start',
    needs: "stage 2's row index",
    format: 'unchanged',
    rollout: 'upgrade in any order',
  },
  {
    title: 'Key entries and members',
    repairs: [
      { clause: 'repair/refuse-before-append', half: 'replica' },
      { clause: 'repair/replicated-verdict' },
      { clause: 'repair/foreign-keys' },
      { clause: 'repair/bound-evidence' },
      { clause: 'repair/kept-yes' },
      { clause: 'repair/groups' },
    ],
    ends: 'halts at conflicting key entries, and of members that cannot decrypt',
    endsEvery: 'halt',
    needs: "stage 2's key ids in the store, and a gate that reopens after a refused cutover entry",
    format: '**applying a key entry can give a different result**, and capability reports gain fields',
    rollout: 'propose no key entry until every member is upgraded',
  },
  {
    title: 'The gate',
    repairs: [
      {
        clause: 'repair/gate',
        needs: { 'repair/append-rule': PLAINTEXT_HALTS, 'repair/switch-by-apply': PLAINTEXT_HALTS },
      },
      { clause: 'repair/honest-outcomes' },
      { clause: 'repair/bounded-hold', needs: { 'repair/append-rule': PLAINTEXT_HALTS } },
      { clause: 'repair/bounded-wait' },
      { clause: 'repair/no-transfer' },
    ],
    ends: 'blocked writes and wrong replies, which the table of harms does not count',
    format: 'unchanged',
    rollout: 'upgrade in any order',
  },
  {
    title: 'Damaged files',
    repairs: [
      { clause: 'repair/log-identity' },
      { clause: 'repair/sidecar-in-place' },
      { clause: 'repair/open-then-classify' },
      { clause: 'repair/log-decides' },
      { clause: 'repair/damaged-header-halts' },
      { clause: 'repair/stray-envelope-halts' },
      { clause: 'repair/no-early-index' },
    ],
    ends: 'silent losses on a node with the wrong files',
    endsEvery: 'lost write',
    needs: "stage 2's key index",
    format: '**the log store and a new file hold an identity**',
    rollout: 'upgrade before the cutover, or replace each member',
  },
];

/** What follows the name of a repair that is in two stages. */
export const halfWords = ({ half }: Repair): string => half === undefined ? '' : ` on the ${half}`;
