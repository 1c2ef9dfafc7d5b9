/**
 * A correct store for each `free` and `choice` name of the spec.
 *
 * If a name stands alone in its clause, its row does what the reference does not: it uses the permission, or it does
 * without one that the reference uses.
 */
import type { Profile } from '../../../conformance/protocol/messages.js';
import type { Step } from '../../../conformance/suite/scenarios/schema.js';
import type { ClauseId } from '../../../spec/clauses.js';
import { PAUSE_ON_THE_CLOCK, pollingDrain, WAITS_AT_THE_GATE } from '../go-designs.js';
import { ACCEPT } from '../go-races.js';
import { waitsForItsNoOp } from '../leader-designs.js';
import { callsOutliveTerms, replaysAtStart } from '../other-designs.js';
import type { Edit } from '../stores.js';
import {
  before, CORRECTS_SIDECAR, FETCHES_PURPOSES, HALTS_AT_BORDERLINE, HALTS_IN_RESYNC_AND_REPORT, IGNORES_ROWS_OF_OTHERS,
  KEEPS_WAITING, LOST_BY_TERM, PREFERS_KEY_CHANGE_PENDING, REFUSES_FAILED_COMPACTION, REGISTERS_AFTER_ROTATION,
  REPLACES_FOREIGN_KEY, REPORTS_APPLIED, REPORTS_CURRENT_EPOCH, VALIDATES_AT_ACCEPTANCE,
} from './edits.js';
import * as histories from './histories.js';
import type { Variant } from './variant.js';
import {
  backsOff, declaresNoHalts, haltedSaysNotLeader, ignoresRepeatedSnapshot, incapableWhenHalted, limitsWritesTo4KiB,
  repeatsHalt, saysSidecarUnreadable,
} from './wrappers.js';

export interface ReferenceVariant extends Variant {
  /** Checks in which it replies differently from the reference. */
  readonly run?: string;
  /** The same as a history, for `explore`, and where no scenario has the situation. */
  readonly history?: readonly Step[];
  /** No random history has that situation, so only the invariants judge it. */
  readonly neverDrawn?: true;
  readonly profile?: Profile;
  /** Why it is no part of the store that combines the variants. */
  readonly apart?: string;
}

type Row =
  | ReferenceVariant
  /** Edits of the Go store, for callers that really block. All of them share one build. */
  | { readonly goEdits: readonly Edit[]; readonly run: string }
  /** The file or folder of an unchanged store that does this, and that plays whole runs in its own tests. */
  | { readonly store: string }
  /** Why the suite cannot observe it. */
  | { readonly unobservable: string };

const REFERENCE = { store: 'src' };
const inGoStore = (file: string): Row => ({ store: `conformance/adapters/go-store/${file}` });

const ADMINS_IN_THE_BARRIER =
  '{intake/callers-at-a-hold,intake/keeps-its-form,barrier/rotation-inside-the-call,append/form-not-due}/*';
const STOPS_ADMINS: ReferenceVariant = { rules: { sourceTag: () => 'user' }, run: ADMINS_IN_THE_BARRIER };
const NEVER_HALTS: ReferenceVariant = {
  rules: { strayEnvelope: () => null }, wrap: declaresNoHalts, run: '{damage/header-*,dispatch/*}/*',
};
const cutHeaderIs = (reason: string): ReferenceVariant => ({
  edits: [['base/snapshot-header.js', "bytes.length === 0 ? 'stream-ended' : 'stream-truncated'", `'${reason}'`]],
  run: 'snapshot-header/**',
});

export const ALTERNATIVES: Readonly<Partial<Record<ClauseId, Readonly<Record<string, Row>>>>> = {
  'base/leader-role': {
    'ready-at-once': REFERENCE,
    'waits-for-its-no-op': {
      wrap: waitsForItsNoOp, run: 'holes/h2*/*',
      apart: 'It hides what the others do before the no-op. `kit-helpers` gives it a run of its own.',
    },
  },
  'base/start': {
    'replays-at-start': { wrap: replaysAtStart, run: '{start/*,replay/*,halt/*,entries/*,catch-up/snapshot-*}/*' },
    'replays-later': REFERENCE,
  },
  'base/older-state': {
    'starts': {
      edits: [['node/start-checks.js', 'log.base.index > machine.standsFor', 'log.base.index > machine.applied']],
      history: histories.STATE_FROM_BEFORE_A_COMPACTION,
    },
    'refuses': REFERENCE,
  },
  'base/applied-index': {
    'shares-batch': inGoStore('6e2_apply_hook.go'),
    'keeps-rows': inGoStore('base_key_entries.go'),
    'loses-rows': {
      edits: [['node/log-applier.js', 'await machine.keep(sync);', '']],
      run: 'halt/rows-before-a-refused-row/*', profile: 'proposal',
    },
  },
  'base/same-log-same-state': {
    'ignores-repeated-snapshot': {
      wrap: ignoresRepeatedSnapshot, run: 'snapshot/{refused,below-a-later-term}/*', profile: 'proposal',
      apart: '`repaired` forbids it.',
    },
  },
  'base/halted-replica': {
    'replica-halted': REFERENCE,
    'not-leader': { wrap: haltedSaysNotLeader, run: 'intake/halt/*' },
    'repeats-halt': { wrap: repeatsHalt, run: 'halt/**', history: histories.HALT },
    'halts-on-failure': { edits: HALTS_IN_RESYNC_AND_REPORT, run: 'tables/writes/{resync,report}/sidecar-1/**' },
    'refuses-on-failure': { edits: REFUSES_FAILED_COMPACTION, run: 'tables/writes/compaction/sidecar-1/**' },
  },
  'base/sidecar-file-state': { 'general-reason': { wrap: saysSidecarUnreadable, run: 'disk/sidecar-damaged/*' } },
  'base/sidecar-json': { 'strict': REFERENCE, 'lenient': { store: 'conformance/adapters/go-codec' } },
  'base/snapshot-header-cut': {
    'stream-ended': cutHeaderIs('stream-ended'),
    'stream-truncated': { ...cutHeaderIs('stream-truncated'), apart: 'It excludes `stream-ended`.' },
  },

  '6E-1/admin-checks': {
    'answered': REFERENCE,
    'refused': {
      edits: [['6E-1/admin-entries.js', 'hasFirstKeys(node, before, rows)', 'false']],
      history: histories.REPEATED_BOOTSTRAP_RPC,
    },
    'no-op-in-barrier': { rules: { mayBeginInTerm: (noOpApplied) => noOpApplied }, run: 'intake/halt/*' },
  },
  '6E-1/follower-call': {
    'forward': REFERENCE,
    'refuse': { rules: { followerCall: () => 'refuse' }, run: 'admin/*-on-a-follower/*' },
  },
  '6E-1/capability-check': {
    'current-epoch': { edits: REPORTS_CURRENT_EPOCH, run: 'admin/{leader-behind-its-row,reported-epoch}/*' },
    'next-epoch': REFERENCE,
    'incapable-when-halted': { wrap: incapableWhenHalted, history: histories.HALT },
  },

  '6E-2/replay-from-applied': {
    'drops-told': REFERENCE,
    'drops-left-out': { store: 'conformance/adapters/go-kit/replica.go' },
    'whole-log': inGoStore('6e2_apply_hook.go'),
    'scans-log': REFERENCE,
  },
  '6E-2/intake': {
    'size-limit': { wrap: limitsWritesTo4KiB, run: 'tables/last-entry/own-large-write/encrypted/restart/*' },
  },
  '6E-2/proposal-resolved-once': {
    'lost-with-term': REFERENCE,
    'outlives-term': { store: 'conformance/adapters/reference/designs' },
    'backs-off': { wrap: backsOff, run: 'barrier/dropped-write/*' },
    'keeps-waiting': { edits: KEEPS_WAITING, run: '{intake/*,admin/term-lost}/*', history: histories.DEPOSED },
    'lost-by-term': {
      edits: [...KEEPS_WAITING, LOST_BY_TERM], run: 'tables/last-entry/truncation-of-own-writes/*/election/*',
      apart: 'It hides how long `keeps-waiting` waits.',
    },
  },
  '6E-2/liveness': {
    'waits-for-timer': { goEdits: pollingDrain(PAUSE_ON_THE_CLOCK), run: 'barrier/drain*/*' },
    'waits-at-gate': { goEdits: WAITS_AT_THE_GATE, run: 'gate/waiting-*/*' },
    // A barrier has to go on after the append, so no store can do without this.
    'outlives-caller': REFERENCE,
    'unanswered': { wrap: callsOutliveTerms, run: 'barrier/term-lost-*/*' },
  },
  '6E-2/barrier-2-drain': {
    'appended': REFERENCE,
    'applied': { rules: { countedUntil: () => 'apply' }, run: 'barrier/drain*/*' },
  },
  '6E-2/admin-exempt': {
    'accepts-admins': REFERENCE,
    'delays-admins': {
      goEdits: [
        before('6e2_intake.go', ACCEPT, `if sourceOf(caller) != sourceUser {
          if err := n.await(ctx, func() bool { return l.blockedBy == nil }); err != nil { return err } }`),
        ['main.go', 'gate[n.gateOpen(sourceEncryptionAdmin)]', 'gate[n.gateOpen(sourceUser)]'],
      ],
      run: ADMINS_IN_THE_BARRIER,
    },
    'refuses-admins': STOPS_ADMINS,
    'drains-admins': STOPS_ADMINS,
  },
  '6E-2/writer-registered': {
    'when-elected': { unobservable: 'An adapter starts no background task: the suite decides when a node registers.' },
    'on-demand': REFERENCE,
    'retries': { unobservable: 'A `propose` is one attempt with one entry, so an adapter calls below the retry.' },
  },
  '6E-3/sidecar-behind-log': { 'skips-guard': inGoStore('6e3_guards.go') },

  'repair/bound-evidence': { 'last-key-change': inGoStore('repair_evidence.go'), 'sidecar-index': REFERENCE },
  'repair/fresh-epoch': {
    'raise-again': { edits: IGNORES_ROWS_OF_OTHERS, run: 'holes/h8/*' },
    'keep-equal-epoch': REFERENCE,
    'keeps-refusing': {
      edits: [['repair/fresh-epoch.js', 'this.#parts.halt?.(failure);', ';']],
      run: 'tables/writes/raised-epoch/sidecar-1/**',
    },
    'counts-rotation': {
      edits: [REGISTERS_AFTER_ROTATION], run: '{keys/*,catch-up/ten-*,admin/rotation-*}/*',
      history: histories.WRITE_AFTER_OWN_ROTATION,
    },
  },
  'repair/gate': {
    'begins': REFERENCE,
    'waits-for-keys': {
      edits: [['node/cutover-calls.js', 'held: this.#hold !== null',
        'held: this.#hold !== null || (recorded === 0n && this.#parts.intake.keyEntries > 0)']],
      run: '{barrier/stale-key,keys/rotation-before-the-cutover}/*', history: histories.CUTOVER_BEHIND_A_ROTATION,
    },
  },
  'repair/honest-outcomes': {
    'known': REFERENCE,
    'unknown': {
      edits: [['6E-2/cutover-call.js', 'fateOfCall(end, appended)',
        "fateOfCall(end, appended || this.phase === 'drained')"]],
      run: '{barrier/caller-goes-*,barrier/term-lost-*,gate/bounded-hold}/*', history: histories.CANCELLED_CUTOVER,
    },
    'unknown-after-apply': { edits: [REPORTS_APPLIED], run: 'barrier/*-when-applied/*' },
  },
  'repair/install-equals-apply': {
    'either-purpose': { edits: [FETCHES_PURPOSES], history: histories.RESYNC_OF_A_REUSED_KEY, neverDrawn: true },
    // A snapshot never takes keys or a cutover away, so no store can do without this.
    'ahead-of-snapshot': REFERENCE,
  },
  'repair/log-decides': {
    'stops': REFERENCE,
    'recovers': { edits: [CORRECTS_SIDECAR], run: 'damage/**' },
    'names-that-entry': inGoStore('repair_log_decides.go'),
  },
  'repair/foreign-keys': { 'replaces-foreign-key': { edits: [REPLACES_FOREIGN_KEY], run: 'identity/foreign-*/*' } },
  'repair/damaged-header-halts': { 'halts': REFERENCE, 'skips': NEVER_HALTS },
  'repair/stray-envelope-halts': { 'halts': REFERENCE, 'applies': NEVER_HALTS },
  'repair/refuse-before-append': {
    'leader-not-ready': REFERENCE,
    'key-change-pending': { edits: PREFERS_KEY_CHANGE_PENDING, history: histories.INHERITED_KEY_ENTRY },
    'at-acceptance': { edits: VALIDATES_AT_ACCEPTANCE, run: 'holes/h9/*', history: histories.REJECTED_ROTATION },
    'at-append': REFERENCE,
    'checks-payloads': {
      edits: [['repair/stray-envelope.js', "classifyPayload(payload) === 'reserved'", 'false']], run: 'intake/halt/*',
    },
    'one-bootstrap': { rules: { refusesRepeatedBootstrap: () => false }, history: histories.REPEATED_BOOTSTRAP },
    'halts-at-borderline': { edits: HALTS_AT_BORDERLINE, run: 'entries/*refused*/*' },
  },
};

/** Each row under its clause and name. */
export const ROWS = Object.entries(ALTERNATIVES)
  .flatMap(([clause, rows]) => Object.entries(rows).map(([name, row]) => ({ id: `${clause} ${name}`, ...row })));

export const VARIANTS = ROWS
  .flatMap((row) => 'goEdits' in row || 'store' in row || 'unobservable' in row ? [] : row);
