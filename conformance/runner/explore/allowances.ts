/**
 * The differences from the reference that the spec permits. Each names the clause that lists the choice as `free` or
 * `choice`. The invariants go on judging the store, whatever is permitted here.
 *
 * In a condition, `expected` is the reference's value and `got` the store's. The field `is` says what an RPC needs
 * next: `probes` (capability reports), `ticket` (its append), `waits`, `cuts-over`, or nothing, at its `answer`.
 */
import type { ClauseId } from '../../../spec/clauses.js';
import { CAUSES } from '../invariants/refusal-causes.js';
import { isAddedField } from '../scenarios/response-fields.js';
import type { Difference } from './differences.js';
import { isFields, type Value } from './normalize.js';

type Condition = (difference: Difference) => boolean | undefined;

interface Allowance {
  readonly clause: ClauseId;
  readonly applies: Condition;
  /** The two may have other logs or files from there on, so nothing more is compared. */
  readonly diverges: boolean;
}

/** Is the difference permitted, and can the comparison go on? */
export const isPermitted = (difference: Difference): boolean =>
  ALLOWANCES.some(({ applies, diverges }) => !diverges && applies(difference) === true);

export const endsComparison = (difference: Difference): boolean =>
  ALLOWANCES.some(({ applies, diverges }) => diverges && applies(difference) === true);

const permits = (clause: ClauseId, applies: Condition): Allowance => ({ clause, applies, diverges: false });
/** The difference is permitted, but the logs may differ afterwards, so the comparison ends. */
const stopsAt = (clause: ClauseId, applies: Condition): Allowance => ({ clause, applies, diverges: true });

// ── Conditions ──────────────────────────────────────────────────────────────────────────────────────────────

const is = (kind: string, outcome: Value): boolean => isFields(outcome) && kind in outcome;
const fieldOf = ({ path }: Difference): string => path.join('.');

/** Does a refusal, or a list of reasons, have one of these? */
function hasReason(value: Value, ...reasons: readonly string[]): boolean {
  const refusal = isFields(value) ? value['refused'] : undefined;
  const list = isFields(refusal) ? refusal['reasons'] : value;
  return Array.isArray(list) && reasons.some((reason) => list.includes(reason));
}

/** Both refuse, each for one of these reasons. */
const eitherOf = (...reasons: readonly string[]): Condition => ({ path, expected, got }) =>
  path.at(-1) === 'reasons' && hasReason(expected, ...reasons) && hasReason(got, ...reasons);

const omitsAddedField: Condition = ({ rpc, path: [message, field = '', key], got }) =>
  rpc !== undefined && message === 'response' && isAddedField(rpc, field) && key === undefined && got === undefined;

/** The two differ in whether a request goes on, waits or is refused, and not in a detail of the same answer. */
const differsInOutcome = (one: Difference): boolean => one.of === 'answer' && ['', 'is'].includes(fieldOf(one));

/** Only a request for an entry waits for its turn, and only until it is cancelled. */
const isQueueable = ({ op, rpc = '' }: Difference): boolean => op !== 'admin.expire' && !/^(Get|Resync)/.test(rpc);

/**
 * The reasons that depend on the leader's state, and so on the moment at which it checks a request. I26 judges those
 * of `CAUSES`. Nothing judges the others once an RPC has been overtaken.
 */
const REASONS_OF_STATE = [
  ...CAUSES.keys(), 'local-epoch-exhausted', 'local-epoch-out-of-range', 'node-id16-taken', 'key-id-rebound',
  'cutover-already-active', 'proposal-dropped',
];

/** Does the store refuse for a reason that no other timing can explain? */
const blamesRequest = ({ refusal = [] }: Difference): boolean =>
  refusal.length > 0 && !hasReason(refusal, ...REASONS_OF_STATE);

/** Does the store end a cutover call for a reason that the step after the drain cannot have? */
function abortsDrain({ abortReasons, beforeNoOp, behindCall }: Difference): boolean {
  if (abortReasons === undefined) return false;
  if (beforeNoOp && hasReason(abortReasons, 'leader-not-ready')) return false;
  if (behindCall && hasReason(abortReasons, 'cutover-in-progress', 'cutover-already-active')) return false;
  return !hasReason(abortReasons, 'local-epoch-exhausted');
}

// ── Allowances ──────────────────────────────────────────────────────────────────────────────────────────────

const OF_REPLICAS: readonly Allowance[] = [
  // A node may refuse to start on an older file, or start. If only one starts, their epochs differ afterwards.
  stopsAt('base/older-state', (one) => one.hasOlderFile && one.op === 'open' && fieldOf(one) === ''),
  permits('base/older-state', ({ hasOlderFile, op }) => hasOlderFile && op === 'open'),
  // After an old sidecar is restored, a node need not raise its index to the last compaction.
  stopsAt('base/older-state', (one) => fieldOf(one) === 'watermark'),
  // A node that takes a snapshot directly after its start may have replayed more or less of its log.
  stopsAt('6E-2/replay-from-applied', (one) => fieldOf(one) === 'replay'),
  // Stores group their writes differently, so another write may have failed. Its reason must still be right.
  stopsAt('base/applied-index', ({ hadFailingDisk, path }) => hadFailingDisk && path.at(-1) !== 'reasons'),
  permits('base/halted-replica', eitherOf('replica-halted', 'not-leader')),
  permits('base/halted-replica', ({ op, expected, got }) =>
    op === 'apply' && hasReason(expected, 'replica-halted') && is('halted', got)),
  // A replica that has halted in an install no longer uses its cutover index. That of its sidecar is still compared.
  permits('base/halted-replica', (one) => one.halted && one.op === 'snapshot.install' && fieldOf(one) === 'cutover'),
  // The states are still compared, so the snapshot must change nothing.
  permits('base/same-log-same-state', ({ underProposal, repeatsSnapshot, expected, got }) =>
    underProposal && repeatsSnapshot && hasReason(expected, 'snapshot-old') && is('ok', got)),
  stopsAt('6E-1/admin-messages', ({ underProposal, guessesPurposes, path }) =>
    underProposal && guessesPurposes && path.at(-1) === 'purpose'),
  stopsAt('repair/install-equals-apply', ({ hasReusedKey, path }) =>
    hasReusedKey && (path.at(-1) === 'purpose' || path[1] === 'purposes_by_id')),
];

const OF_LEADERS: readonly Allowance[] = [
  // A leader may put a request off until it has applied its no-op, or until an earlier write has returned.
  permits('base/leader-role', ({ delayed }) => delayed),
  stopsAt('base/leader-role', ({ delayed, path }) => delayed && path.at(-1) !== 'reasons'),
  stopsAt('base/leader-role', ({ beforeNoOp, adminWaits, op }) =>
    beforeNoOp && adminWaits && ['admin', 'members.add', 'capability'].includes(op)),
  // It may refuse a large or malformed write, before its other checks too.
  permits('6E-2/intake', ({ isOddWrite, op, path }) => isOddWrite && op === 'propose' && path.at(-1) === 'reasons'),
  stopsAt('6E-2/intake', ({ isOddWrite, path, got }) => isOddWrite && path.length === 0 && is('refused', got)),
  // Only the reference under `proposal` keeps an accepted proposal when its term ends.
  stopsAt('6E-2/proposal-resolved-once', ({ op, path, expected, got }) =>
    ['role', 'snapshot.install'].includes(op) && path[0] === 'tickets' && expected === 'accepted' && got === 'lost'),
  // A deposed leader may keep a caller waiting. I13 and I20 judge its later answer.
  stopsAt('6E-2/proposal-resolved-once', ({ op, expected, got }) =>
    ['role', 'snapshot.install'].includes(op) && expected === 'unknown' && got === 'admitted'),
  permits('6E-2/proposal-resolved-once', ({ path, expected, got }) =>
    path[0] === 'tickets' && expected === 'cancelled' && got === 'unknown'),
  // After a drop, a leader may answer at once, where the reference proposes again and is then refused.
  permits('6E-2/proposal-resolved-once', ({ op, path, got }) =>
    op === 'admit' && path.at(-1) === 'reasons' && hasReason(got, 'proposal-dropped')),
  // It may also back off, where the reference proposes again at once and is refused.
  stopsAt('6E-2/proposal-resolved-once', ({ op, path, expected, got }) =>
    op === 'drop' && path[0] === 'tickets' && expected === 'refused' && got === 'accepted'),
  // A key change may outlive its caller. I20 judges every other change of an answer.
  permits('6E-2/liveness', ({ outlivesCaller, expected, got }) =>
    outlivesCaller && expected === 'unknown' && got === 'done'),
  // A leader chooses its time limits (repair/bounded-wait, repair/bounded-hold).
  stopsAt('6E-2/liveness', ({ isShortTick, path }) => isShortTick && ['tickets', 'gate'].includes(path[0] ?? '')),
  stopsAt('6E-2/liveness', ({ mayHaveExpired, of }) => mayHaveExpired && of === 'answer'),
  // The two have raised an epoch differently, so their registrations will differ.
  stopsAt('repair/fresh-epoch', (one) => fieldOf(one) === 'epoch'),
  // A leader may count its own rotation as its registration.
  stopsAt('repair/fresh-epoch', (one) => one.hasRotationRow && (fieldOf(one) === 'registration'
    || (hasReason(one.expected, 'writer-not-registered') && is('ok', one.got))
    || (hasReason(one.got, 'writer-not-registered') && is('ok', one.expected)))),
  // A leader that cannot write its raised epoch may step down, retry or keep refusing.
  stopsAt('repair/fresh-epoch', ({ haltedAtEpoch }) => haltedAtEpoch),
];

const OF_KEY_ENTRIES: readonly Allowance[] = [
  permits('repair/refuse-before-append', eitherOf('leader-not-ready', 'key-change-pending')),
  // A leader may validate a key entry when it accepts it.
  stopsAt('repair/refuse-before-append', (one) => one.refusesEarly && (one.op === 'propose' || differsInOutcome(one))),
  // After an unapplied key entry, it may delay the next one, refuse it, or accept it and decide at the append.
  stopsAt('repair/refuse-before-append', (one) => one.behindKeyEntry && isQueueable(one)
    && (one.adminWaits || (fieldOf(one) === 'is' && hasReason(one.refusal, 'key-change-pending')))),
  stopsAt('repair/refuse-before-append', ({ behindKeyEntry, expected, got }) =>
    behindKeyEntry && expected === 'waits' && got === 'ticket'),
  // The reference refuses every repeated bootstrap at the append. Others may do so earlier, or append a valid one.
  stopsAt('repair/refuse-before-append', ({ bootstrap, op, got }) =>
    bootstrap !== undefined && op === 'propose' && hasReason(got, 'apply-refused')),
  stopsAt('repair/refuse-before-append', ({ bootstrap, expected, got }) =>
    bootstrap === 'acceptable' && hasReason(expected, 'apply-refused') && is('ok', got)),
  // The RPC may answer a repeated bootstrap, or refuse it: at once, or at the append, which delays other key entries.
  permits('6E-1/admin-checks', ({ rpc, path: [field = ''], expected, got }) => rpc === 'BootstrapEncryption'
    && ['is', 'code', 'outcome', 'reasons', 'response'].includes(field)
    && !(expected === 'ticket' && got === 'answer')),
  stopsAt('6E-1/admin-checks', ({ rpc, expected, got }) =>
    rpc === 'BootstrapEncryption' && expected === 'answer' && ['ticket', 'probes', 'waits'].includes(String(got))),
];

const OF_THE_BARRIER: readonly Allowance[] = [
  // A drain may last until the append, or until the apply.
  stopsAt('6E-2/barrier-2-drain', (one) => one.op === 'cutover.step'
    && ((fieldOf(one) === 'phase' && one.got === 'gated') || (fieldOf(one) === 'waits' && one.got === true))),
  stopsAt('6E-2/barrier-2-drain', (one) => one.underProposal && one.drainAwaitsApply && !abortsDrain(one)
    && one.op === 'cutover.step' && fieldOf(one) === 'phase'),
  // A rotation has passed the closed gate, so the two cutover entries name different keys (6E-2/barrier-3-propose).
  stopsAt('6E-2/admin-exempt', (one) => fieldOf(one) === 'cutover-key'),
  // A cutover may wait for a key change, or be refused. The closed gate may also stop admin proposals.
  stopsAt('repair/gate', (one) => one.pending && fieldOf(one) === '' && is('ok', one.expected)
    && hasReason(one.got, 'key-change-pending', 'cutover-in-progress')),
  stopsAt('repair/gate', (one) => one.pending && one.rpc === 'EnableRaftEnvelope' && fieldOf(one) === 'is'
    && hasReason(one.refusal, 'key-change-pending', 'cutover-in-progress')),
  permits('repair/gate', (one) => one.pending && fieldOf(one) === 'gate.admins' && one.expected === 'open'),
  permits('repair/gate', ({ pending, op, path, got }) =>
    pending && op === 'cutover.begin' && path.at(-1) === 'reasons' && hasReason(got, 'cutover-in-progress')),
  stopsAt('repair/gate', (one) => one.inRepairedBarrier && fieldOf(one) === 'is' && one.expected === 'ticket'),
  permits('6E-2/admin-exempt', (one) => one.inRepairedBarrier && one.op === 'propose' && fieldOf(one) === 'reasons'
    && hasReason(one.got, 'cutover-in-progress')),
  // An RPC that the gate stops may be refused, where the reference lets it wait.
  stopsAt('6E-2/admin-exempt', (one) => one.inRepairedBarrier && one.expected === 'waits' && isQueueable(one)
    && hasReason(one.refusal, 'cutover-in-progress')),
  // A second cutover RPC may wait at the gate, or at a lock that the first holds.
  stopsAt('6E-2/liveness', (one) =>
    one.pending && one.rpc === 'EnableRaftEnvelope' && fieldOf(one) === 'is' && one.got === 'waits'),
  // A cancelled call has no steps left if apply finishes its cutover.
  stopsAt('6E-2/barrier-4-wait', (one) => one.cancelled && fieldOf(one) === 'phase' && one.got === 'idle'),
  // Under `proposal`, a store may have any of the repairs. repaired-answers.ts has the cases.
  stopsAt('repair/gate', ({ repaired }) => repaired),

  // A leader may not know the outcome: of a request, after the drain, or after the apply.
  stopsAt('repair/honest-outcomes', (one) => fieldOf(one) === '' && is('unknown', one.got)),
  stopsAt('repair/honest-outcomes', ({ afterDrain, expected, got }) =>
    afterDrain && ((expected === 'not-appended' && got === 'unknown') || (expected !== 'OK' && got === 'UNKNOWN'))),
  stopsAt('repair/honest-outcomes', ({ afterCutover, expected, got }) =>
    afterCutover && ((expected === 'unknown' && got === 'applied') || (expected === 'UNKNOWN' && got === 'OK'))),
];

const OF_RPCS: readonly Allowance[] = [
  permits('6E-1/follower-call', (one) =>
    fieldOf(one) === 'is' && [one.expected, one.got].toSorted().join() === 'answer,forward'),
  permits('6E-1/admin-codes', (one) => one.isUnknown && fieldOf(one) === 'code' && one.got === 'UNKNOWN'),
  permits('6E-1/admin-messages', (one) => one.underProposal && omitsAddedField(one)),
  // A leader may serve one RPC at a time.
  stopsAt('6E-1/admin-checks', (one) => one.behindCall && one.adminWaits && isQueueable(one)),
  // The reference advances an RPC only when it is polled. A store may have gone on as soon as it could, before another
  // key entry was applied. I11 and I26 to I28 judge what it does.
  stopsAt('6E-1/admin-checks', (one) => one.wasOvertaken && one.referenceRefusal?.length === 0 && differsInOutcome(one)
    && !one.op.startsWith('cutover.') && !blamesRequest(one)),
  permits('6E-1/admin-checks', (one) => one.wasOvertaken && fieldOf(one) === 'response.members'),
  // The slower of two storage cutovers may say that the envelope was active. I27 judges its index.
  permits('6E-1/admin-checks', (one) => one.underProposal && one.lostToStorageCutover
    && one.rpc === 'EnableStorageEnvelope' && fieldOf(one) === 'response.was_already_active' && one.got === true),
  // A resync that has waited may be answered between two entries of one apply. I29 judges its keys.
  permits('6E-1/sidecar-reports', (one) => one.rpc === 'ResyncSidecar' && one.op !== 'admin'
    && one.path[0] === 'response' && fieldOf(one) !== 'response.purposes_by_id'),
  stopsAt('6E-1/sidecar-reports', ({ rpc, op, refusal }) =>
    rpc === 'ResyncSidecar' && op === 'admin.poll' && hasReason(refusal, 'not-bootstrapped')),
  // It may have been answered before its caller cancelled.
  permits('6E-1/sidecar-reports', ({ rpc, cancelled, of }) => rpc === 'ResyncSidecar' && cancelled && of === 'answer'),
  // If a rotation overtakes the leader's registration for an RPC, it may register again, or refuse the RPC.
  stopsAt('6E-2/writer-registered', (one) => one.wasOvertaken && fieldOf(one) === 'is' && one.op === 'admin.poll'
    && [one.referenceRefusal, one.refusal].some((reasons) => hasReason(reasons, 'writer-not-registered'))),
  // An RPC or a join may wrap its entry as soon as the leader's or the joiner's registration is applied, between two
  // entries of one apply. I21 judges it.
  stopsAt('6E-2/writer-registered', (one) =>
    one.underProposal && (one.rpc !== undefined || one.isJoin) && fieldOf(one) === 'key'),
  // An RPC may end with its term, or at its own next step. I12 and I27 judge what it answers.
  permits('base/leader-role', (one) => one.outlivedTerm && one.of === 'answer' && one.op !== 'admit'),
  stopsAt('base/leader-role', (one) => one.outlivedTerm && one.rpc !== 'ResyncSidecar' && differsInOutcome(one)),
  // The reference notices a cancellation or a deadline later, if the RPC has got its turn meanwhile.
  stopsAt('6E-2/liveness', (one) =>
    (one.cancelled || one.sawTick) && differsInOutcome(one) && hasReason(one.refusal, 'call-expired')),
  // A cancelled RPC may report the cancellation, or a refusal that was due anyway.
  permits('6E-1/admin-codes', ({ cancelled, underProposal, path: [field = ''], expected, got }) =>
    cancelled && ['code', 'reasons'].includes(field) && expected !== 'OK' && got !== 'OK'
    && (underProposal || expected !== 'UNKNOWN')),

  // A member may report its current epoch or its next. The design document lacks the fields of repair/bound-evidence.
  permits('6E-1/capability-check', (one) =>
    one.rpc === 'GetCapability' && fieldOf(one) === 'response.local_epoch' && Number(one.got ?? 0) === one.epoch),
  // Its current epoch may be below a row that an operator has registered for it. I26 judges the refusal.
  stopsAt('6E-1/capability-check', ({ op, referenceRefusal = [], refusal }) =>
    op === 'capability' && referenceRefusal.length === 0 && hasReason(refusal, 'local-epoch-out-of-range')),
  permits('6E-1/capability-check', (one) => one.rpc === 'GetCapability' && omitsAddedField(one)),
  permits('6E-1/capability-check', ({ halted, path, got }) =>
    halted && path.at(-1) === 'encryption_capable' && got !== true),
  // A node writes its first, empty sidecar when it reports its capability, and a leader may ask itself at any time.
  permits('6E-1/capability-check', (one) =>
    !one.isBootstrapped && ['sidecar', 'sidecar.index', 'response.sidecar_present'].includes(fieldOf(one))),
  // A leader may look up its own report, where the reference asks itself. Until its no-op, that may lag.
  stopsAt('6E-1/capability-check', ({ promotesItself, beforeNoOp, expected, got, refusal = [] }) =>
    promotesItself && expected === 'probes' && got === 'answer'
    && (refusal.length === 0 || (beforeNoOp && hasReason(refusal, 'member-not-capable')))),
  // A leader may read the rows of a joining node before or after it asks for that node's report.
  stopsAt('repair/bound-evidence', ({ op, got, referenceRefusal }) =>
    op === 'members.add' && got === 'probes' && hasReason(referenceRefusal, 'node-id16-taken')),
  // A leader may refuse a member that lags: behind a key entry that has overtaken the RPC, or when it is added again.
  // I26 judges the refusal.
  stopsAt('repair/bound-evidence', ({ op, referenceRefusal = [], refusal }) =>
    op === 'capability' && referenceRefusal.length === 0 && hasReason(refusal, 'member-not-capable')),
  // A leader may accept a member that has applied the last key change.
  stopsAt('repair/bound-evidence', (one) => one.sidecarAhead && ['is', 'code'].includes(fieldOf(one))),
  // Before the bootstrap, a leader may delay a join until its no-op or a key entry is applied, or refuse it.
  stopsAt('repair/bound-evidence', ({ pending, referenceRefusal, op, expected, got }) =>
    (pending || hasReason(referenceRefusal, 'configuration-changed')) && op === 'members.add' && expected === 'answer'
      && got === 'waits'),
  stopsAt('repair/bound-evidence', ({ op, expected, refusal }) =>
    op === 'members.add' && expected === 'waits' && hasReason(refusal, 'configuration-changed')),
  // Only a key entry in the log stops a join. The reference also counts one that it has accepted.
  stopsAt('repair/bound-evidence', ({ op, succeeds, beforeKeyAppend, beforeNoOp, referenceRefusal }) =>
    op === 'members.add' && succeeds && beforeKeyAppend && !beforeNoOp
      && hasReason(referenceRefusal, 'configuration-changed')),
];

export const ALLOWANCES: readonly Allowance[] =
  [...OF_REPLICAS, ...OF_LEADERS, ...OF_KEY_ENTRIES, ...OF_THE_BARRIER, ...OF_RPCS];
