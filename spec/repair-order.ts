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
  /** What it needs besides the measured needs of its repairs. */
  readonly needs?: string;
  /** What gets worse until a later stage. */
  readonly risk?: string;
  readonly format: string;
  /** What a running cluster must do. */
  readonly rollout: string;
}

const PLAINTEXT_HALTS = 'plaintext halts the replicas';
const WITH_KEYS = 'With keys, deploy [stages 1 to 4 together](rolling-upgrade.md)';
const ANY_ORDER_WITHOUT_KEYS = `without keys, upgrade in any order. ${WITH_KEYS}`;
const IDS_AND_GATE = "stage 2's key ids in the store, and a gate that reopens after a refused cutover entry";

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
    rollout: `without keys, upgrade all voters and learners, and bootstrap only after stage 4. ${WITH_KEYS}`,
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
    needs: 'key ids that every key entry writes to the store, as in rule 1 of '
      + '[`replicated-verdict`](refuse-before-append.md#repairreplicated-verdict), '
      + 'and a raft epoch that can change in a running process (elastickv)',
    format: '**store and snapshot gain key ids and indexes**, and the reply to `ResyncSidecar` gains key purposes',
    rollout: `${ANY_ORDER_WITHOUT_KEYS}, with the migration that fills the new fields`,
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
    needs: `${IDS_AND_GATE}. Otherwise the leader refuses the cutover, and then blocks writes (elastickv)`,
    format: 'unchanged',
    rollout: ANY_ORDER_WITHOUT_KEYS,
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
    needs: "stage 2's row index. If that can exceed the applied index, follow "
      + '[the advice on replay](replay.md#if-the-row-index-can-exceed-the-applied-index), '
      + 'or a node can cut over alone (elastickv)',
    risk: 'until stage 7, a damaged applied index in the sidecar can hide a key or the storage cutover, '
      + 'so some scenarios that passed before now fail (elastickv)',
    format: 'unchanged',
    rollout: ANY_ORDER_WITHOUT_KEYS,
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
    needs: `${IDS_AND_GATE}. A start-up guard that searches the log must `
      + '[ignore rejected key entries](../6E-3/start-up-guards.md#6e-3sidecar-behind-log), '
      + 'or it refuses healthy nodes (elastickv)',
    format: '**applying a key entry can give a different result**, and capability reports gain fields',
    rollout: 'call no admin RPC that proposes an entry, and add no member, until every member is upgraded. '
      + 'A leader must still register itself, or it refuses every write after the cutover',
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
    rollout: 'upgrade before the cutover, because `log-identity` refuses to start a node that cut over without it '
      + '(measured). Otherwise replace each member, as the last step of [the upgrade](rolling-upgrade.md)',
  },
];

/** What follows the name of a repair that is in two stages. */
export const halfWords = ({ half }: Repair): string => half === undefined ? '' : ` on the ${half}`;
