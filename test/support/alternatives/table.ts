/**
 * A correct store for each `free` and `choice` name of the spec.
 *
 * If a name stands alone in its clause, its row does what the reference does not: it uses the permission, or it does
 * without one that the reference uses.
 */
import type { Profile } from '../../../conformance/protocol/messages.js';
import type { Step } from '../../../conformance/suite/scenarios/schema.js';
import type { ClauseId } from '../../../spec/clauses.js';
import { waitsForItsNoOp } from '../leader-designs.js';
import { callsOutliveTerms, replaysAtStart } from '../other-designs.js';
import * as admin from './admin-wrappers.js';
import {
  CORRECTS_SIDECAR, FETCHES_PURPOSES, HALTS_AT_BORDERLINE, HALTS_IN_RESYNC_AND_REPORT, IGNORES_ROWS_OF_OTHERS,
  KEEPS_WAITING, LOST_BY_TERM, PREFERS_KEY_CHANGE_PENDING, REFUSES_FAILED_COMPACTION, REGISTERS_AFTER_ROTATION,
  REPLACES_FOREIGN_KEY, REPORTS_APPLIED, REPORTS_CURRENT_EPOCH, VALIDATES_AT_ACCEPTANCE,
} from './edits.js';
import * as histories from './histories.js';
import * as callers from './kit-callers.js';
import * as halts from './kit-halts.js';
import type { KitVariant } from './kit-variant.js';
import * as waits from './kit-waits.js';
import type { Variant } from './variant.js';
import {
  backsOff, declaresNoHalts, haltedSaysNotLeader, ignoresRepeatedSnapshot, incapableWhenHalted, limitsWritesTo4KiB,
  refusesInvalidWrites, repeatsHalt, saysSidecarUnreadable,
} from './wrappers.js';

export interface ReferenceVariant extends Variant {
  /** Checks in which it replies differently from the reference. */
  readonly run?: string;
  /** The same as a history, for `explore`, and where no scenario has the situation. */
  readonly history?: readonly Step[];
  readonly profile?: Profile;
  /** Why it is no part of the store that combines the variants. */
  readonly apart?: string;
}

interface Row extends ReferenceVariant {
  /** Variants of the Go store and of the TypeScript example, whose callers really block. */
  readonly kits?: readonly KitVariant[];
  /** The reference does this. That shows in its replies, which differ from those of the variant with this name. */
  readonly oppositeOf?: string;
  /** Why no test sees a store do this. Beside a variant of the reference: why none sees it on a kit. */
  readonly unobserved?: string;
}

const onKits = (...kits: readonly KitVariant[]): Row => ({ kits });
const byReading = (store: string): Row => ({ unobserved: `Only its code shows that ${store} does this.` });

const ONLY_PROPOSAL: ReferenceVariant = { profile: 'proposal', apart: '`repaired` forbids it.' };
const RESYNCS = '{catch-up/*,incidents/*,snapshot/*,tables/waits/*/resync,tables/{writes,pasts}/resync}/**';
const STOPS_ADMINS: ReferenceVariant = { rules: { sourceTag: () => 'user' }, run: waits.ADMINS_IN_THE_BARRIER };
const NEVER_HALTS: ReferenceVariant = {
  rules: { strayEnvelope: () => null }, wrap: declaresNoHalts, run: '{damage/header-*,dispatch/*}/*',
};
const cutHeaderIs = (reason: string): ReferenceVariant => ({
  edits: [['base/snapshot-header.js', "bytes.length === 0 ? 'stream-ended' : 'stream-truncated'", `'${reason}'`]],
  run: 'snapshot-header/**',
});

const ALTERNATIVES: Readonly<Partial<Record<ClauseId, Readonly<Record<string, Row>>>>> = {
  'base/leader-role': {
    'ready-at-once': onKits(waits.READY_AT_ONCE),
    'waits-for-its-no-op': {
      wrap: waitsForItsNoOp, run: 'holes/h2*/*',
      apart: 'It hides what the others do before the no-op. `kit-helpers` gives it a run of its own.',
      kits: [waits.WAITS_FOR_ITS_NO_OP],
    },
  },
  'base/start': {
    'replays-at-start': { wrap: replaysAtStart, run: '{start/*,replay/*,halt/*,entries/*,catch-up/snapshot-*}/*' },
    'replays-later': { oppositeOf: 'replays-at-start' },
  },
  'base/older-state': {
    'starts': {
      edits: [['node/start-checks.js', 'log.base.index > machine.standsFor', 'log.base.index > machine.applied']],
      history: histories.STATE_FROM_BEFORE_A_COMPACTION,
    },
    'refuses': { oppositeOf: 'starts' },
    'restores-snapshot': onKits(halts.restoresSnapshot()),
  },
  'base/applied-index': {
    'shares-batch': byReading('go-store/6e2_apply_hook.go'),
    'keeps-rows': byReading('go-store/base_key_entries.go'),
    'loses-rows': {
      edits: [['node/log-applier.js', 'await machine.keep(sync);', '']],
      run: 'halt/rows-before-a-refused-row/*', profile: 'proposal',
    },
  },
  'base/same-log-same-state': {
    'ignores-repeated-snapshot': {
      wrap: ignoresRepeatedSnapshot, run: 'snapshot/{refused,below-a-later-term}/*', ...ONLY_PROPOSAL,
    },
  },
  'base/halted-replica': {
    'replica-halted': onKits(halts.KIT_REFUSES),
    'not-leader': { wrap: haltedSaysNotLeader, run: 'intake/halt/*', kits: [halts.SAYS_NOT_LEADER] },
    'repeats-halt': { wrap: repeatsHalt, run: 'halt/**', history: histories.HALT, kits: [halts.REPEATS_HALT] },
    'halts-on-failure': {
      edits: HALTS_IN_RESYNC_AND_REPORT, run: 'tables/writes/{resync,report}/sidecar-1/**',
      kits: [halts.HALTS_ON_FAILURE],
    },
    'refuses-on-failure': {
      edits: REFUSES_FAILED_COMPACTION, run: 'tables/writes/compaction/sidecar-1/**',
      kits: [halts.REFUSES_ON_FAILURE],
    },
  },
  'base/sidecar-file-state': { 'general-reason': { wrap: saysSidecarUnreadable, run: 'disk/sidecar-damaged/*' } },
  'base/sidecar-json': { 'strict': byReading('the reference'), 'lenient': byReading('go-codec') },
  'base/snapshot-header-cut': {
    'stream-ended': cutHeaderIs('stream-ended'),
    'stream-truncated': { ...cutHeaderIs('stream-truncated'), apart: 'It excludes `stream-ended`.' },
  },

  '6E-1/admin-messages': {
    'omits-zeros': { wrap: admin.omitsZeros, run: 'admin/{what-a-sidecar-says,whom-it-registers,storage-envelope}/*' },
    'published-fields': {
      wrap: admin.hasPublishedFields, run: 'admin/{what-a-sidecar-says,whom-it-registers}/*', ...ONLY_PROPOSAL,
    },
  },
  '6E-1/sidecar-reports': {
    'internal-error': { wrap: admin.saysInternal, run: 'admin/what-a-sidecar-says/*', ...ONLY_PROPOSAL },
  },
  '6E-1/admin-codes': {
    'unknown-code': {
      rules: { codeOfUnknown: () => 'UNKNOWN' }, run: 'tables/waits/rpc-appended/cancel/*', profile: 'proposal',
    },
  },
  '6E-1/admin-checks': {
    'one-at-a-time': {
      wrap: admin.servesOneAtATime, run: 'admin/**', history: histories.ROTATION_WHILE_ASKING,
      apart: 'It hides what the others do with concurrent RPCs.',
    },
    'answered': { oppositeOf: 'refused' },
    'refused': {
      edits: [['6E-1/admin-entries.js', 'hasFirstKeys(node, before, rows)', 'false']],
      history: histories.REPEATED_BOOTSTRAP_RPC,
    },
    'no-op-in-barrier': {
      rules: { mayBeginInTerm: (noOpApplied) => noOpApplied }, run: 'intake/halt/*',
      kits: [waits.NO_OP_IN_BARRIER],
    },
  },
  '6E-1/follower-call': {
    'forward': onKits(callers.FORWARDS),
    'refuse': {
      rules: { followerCall: () => 'refuse' }, run: 'admin/*-on-a-follower/*',
      kits: [callers.REFUSES_ON_A_FOLLOWER],
    },
  },
  '6E-1/capability-check': {
    'current-epoch': { edits: REPORTS_CURRENT_EPOCH, run: 'admin/{leader-behind-its-row,reported-epoch}/*' },
    'next-epoch': { oppositeOf: 'current-epoch' },
    'incapable-when-halted': {
      wrap: incapableWhenHalted, history: histories.HALT,
      unobserved: 'No scenario asks a halted node on a kit for its capabilities.',
    },
  },

  '6E-2/replay-from-applied': {
    'drops-told': byReading('the reference'),
    'drops-left-out': byReading('go-kit/replica.go'),
    'whole-log': byReading('go-store/6e2_apply_hook.go'),
    'scans-log': byReading('the reference'),
  },
  '6E-2/intake': {
    'size-limit': {
      wrap: limitsWritesTo4KiB, run: 'tables/last-entry/own-large-write/encrypted/restart/*',
      kits: [callers.LIMITS_WRITES],
    },
    'validates-writes': {
      wrap: refusesInvalidWrites, run: 'tables/payloads/client-write/*', kits: [callers.VALIDATES_WRITES],
    },
  },
  '6E-2/proposal-resolved-once': {
    'lost-with-term': onKits(callers.LOST_WITH_TERM),
    'outlives-term': { unobserved: 'Both kits drop an accepted proposal when its term ends.' },
    'unknown-when-cancelled': onKits(callers.UNKNOWN_WHEN_CANCELLED),
    'backs-off': { wrap: backsOff, run: 'barrier/dropped-write/*', kits: [callers.BACKS_OFF] },
    'keeps-waiting': {
      edits: KEEPS_WAITING, run: '{intake/*,admin/term-lost}/*', history: histories.DEPOSED,
      kits: [callers.KEEPS_WAITING],
    },
    'lost-by-term': {
      edits: [...KEEPS_WAITING, LOST_BY_TERM], run: 'tables/last-entry/truncation-of-own-writes/*/election/*',
      apart: 'It hides how long `keeps-waiting` waits.',
      kits: [callers.LOST_BY_TERM],
    },
  },
  '6E-2/liveness': {
    'waits-for-timer': onKits(waits.POLLS_ITS_DRAIN),
    'waits-at-gate': onKits(waits.WAITS_AT_GATE),
    'waits-at-lock': onKits(waits.WAITS_AT_LOCK, waits.WAITS_AT_MUTEX),
    'outlives-caller': onKits(callers.OUTLIVES_CALLER),
    'unanswered': { wrap: callsOutliveTerms, run: 'barrier/term-lost-*/*', kits: [callers.UNANSWERED] },
  },
  '6E-2/barrier-2-drain': {
    'appended': onKits(waits.DRAINS_UNTIL_APPENDED),
    'applied': { rules: { countedUntil: () => 'apply' }, run: 'barrier/drain*/*', kits: [waits.DRAINS_UNTIL_APPLIED] },
  },
  '6E-2/admin-exempt': {
    'accepts-admins': onKits(waits.ACCEPTS_ADMINS),
    'delays-admins': onKits(waits.DELAYS_ADMINS),
    'refuses-admins': { ...STOPS_ADMINS, kits: [waits.REFUSES_ADMINS] },
    'drains-admins': { ...STOPS_ADMINS, kits: [waits.DRAINS_ADMINS] },
  },
  '6E-2/barrier-4-wait': {
    'finishes-in-background': onKits(callers.FINISHES_IN_BACKGROUND),
    'finishes-by-apply': onKits(callers.FINISHES_BY_APPLY),
  },
  '6E-2/writer-registered': {
    'when-elected': { unobserved: 'An adapter starts no background task: the suite decides when a node registers.' },
    'on-demand': byReading('the reference'),
    'retries': { unobserved: 'A `propose` is one attempt with one entry, so an adapter calls below the retry.' },
  },
  '6E-3/sidecar-behind-log': { 'skips-guard': byReading('go-store/6e3_guards.go') },

  'repair/bound-evidence': {
    'last-key-change': byReading('go-store/repair_evidence.go'),
    'sidecar-index': byReading('the reference'),
  },
  'repair/fresh-epoch': {
    'raise-again': { edits: IGNORES_ROWS_OF_OTHERS, run: 'holes/h8/*' },
    'keep-equal-epoch': { oppositeOf: 'raise-again' },
    'keeps-refusing': {
      edits: [['repair/fresh-epoch.js', 'this.#parts.halt?.(failure);', ';']],
      run: 'tables/writes/raised-epoch/sidecar-1/**', history: histories.UNWRITTEN_EPOCH,
    },
    'counts-rotation': {
      edits: [REGISTERS_AFTER_ROTATION], run: '{keys/*,catch-up/ten-*,admin/rotation-*}/*',
      history: histories.WRITE_AFTER_OWN_ROTATION,
    },
  },
  'repair/gate': {
    'begins': onKits(waits.BEGINS_BEHIND_KEYS),
    'waits-for-keys': {
      edits: [['node/cutover-calls.js', 'held: this.#hold !== null',
        'held: this.#hold !== null || (recorded === 0n && this.#parts.intake.keyEntries > 0)']],
      run: '{barrier/stale-key,keys/rotation-before-the-cutover}/*', history: histories.CUTOVER_BEHIND_A_ROTATION,
      kits: [waits.WAITS_FOR_KEYS],
    },
  },
  'repair/honest-outcomes': {
    'known': onKits(callers.KNOWN_AFTER_THE_DRAIN),
    'unknown': {
      edits: [['6E-2/cutover-call.js', 'fateOfCall(end, appended)',
        "fateOfCall(end, appended || this.phase === 'drained')"]],
      run: '{barrier/caller-goes-*,barrier/term-lost-*,gate/bounded-hold}/*', history: histories.CANCELLED_CUTOVER,
      kits: [callers.UNKNOWN_AFTER_THE_DRAIN],
    },
    'unknown-after-apply': {
      edits: [REPORTS_APPLIED], run: 'barrier/*-when-applied/*',
      kits: [callers.UNKNOWN_AFTER_APPLY],
    },
  },
  'repair/install-equals-apply': {
    'either-purpose': { edits: [FETCHES_PURPOSES], history: histories.RESYNC_OF_A_REUSED_KEY },
    // A snapshot never takes keys or a cutover away, so no store can do without this.
    'ahead-of-snapshot': byReading('the reference'),
  },
  'repair/keys-first': { 'no-resync': { wrap: admin.servesResyncs(0), run: RESYNCS, ...ONLY_PROPOSAL } },
  'repair/log-identity': { 'any-reason': onKits(halts.REFUSES_WITH_OWN_REASON) },
  'repair/log-decides': {
    'stops': onKits(halts.HALTS_IN_MEMORY),
    'recovers': { edits: [CORRECTS_SIDECAR], run: 'damage/**' },
    'names-that-entry': onKits(halts.HALTS_IN_MEMORY),
  },
  'repair/foreign-keys': { 'replaces-foreign-key': { edits: [REPLACES_FOREIGN_KEY], run: 'identity/foreign-*/*' } },
  'repair/damaged-header-halts': {
    'halts': onKits(halts.HALTS_AT_DAMAGE),
    'skips': { ...NEVER_HALTS, unobserved: 'A store that declares this gets no wrapped entry with a damaged header.' },
  },
  'repair/stray-envelope-halts': {
    'halts': onKits(halts.HALTS_AT_DAMAGE),
    'applies': { ...NEVER_HALTS, kits: [halts.PASSES_DAMAGE] },
  },
  'repair/refuse-before-append': {
    'leader-not-ready': { oppositeOf: 'key-change-pending' },
    'key-change-pending': { edits: PREFERS_KEY_CHANGE_PENDING, history: histories.INHERITED_KEY_ENTRY },
    'at-acceptance': { edits: VALIDATES_AT_ACCEPTANCE, run: 'holes/h9/*', history: histories.REJECTED_ROTATION },
    'at-append': { oppositeOf: 'at-acceptance' },
    'checks-payloads': {
      edits: [['repair/stray-envelope.js', "classifyPayload(payload) === 'reserved'", 'false']], run: 'intake/halt/*',
    },
    'one-bootstrap': { rules: { refusesRepeatedBootstrap: () => false }, history: histories.REPEATED_BOOTSTRAP },
    'halts-at-borderline': {
      edits: HALTS_AT_BORDERLINE, run: 'entries/*refused*/*',
      kits: [halts.HALTS_AT_BORDERLINE],
    },
  },
};

/** Each row under its clause and name. */
export const ROWS = Object.entries(ALTERNATIVES).flatMap(([clause, rows]) =>
  Object.entries(rows).map(([name, row]) => ({ id: `${clause} ${name}`, clause, ...row })));

/** The variants of the reference. */
export const VARIANTS = ROWS.filter(({ rules, edits, wrap }) => (rules ?? edits ?? wrap) !== undefined);
