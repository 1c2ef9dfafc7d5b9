/**
 * Rows of the rule table that show on a leader, and on the replicas that take over from it: intake, barrier and gate, the append
 * rule, snapshots, the epochs of a leader, and the milestones apart.
 */
import { barrier, cutover, dispatch, FOLLOWS, keys, LEADS_TWICE, REFUSED_LATER } from './rule-models.js';
import type { RuleRow } from './rule-row.js';

export const leaderRules = {
  // 6E-2, the barrier
  'gate-users': {
    wrong: 'accepts client writes while a call keeps the gate closed',
    clause: '6E-2/barrier-1-block', holes: [], seam: 'holdStops', base: 'base-a', level: 'L2', property: 'I2',
    check: { id: 'barrier/six-steps/holds-users', outcome: 'ok', reasons: [] },
    models: cutover('I1'),
  },
  'source-exempt': {
    wrong: 'closes the gate for the cutover entry too, and waits forever',
    clause: '6E-2/admin-exempt', holes: [], seam: 'holdStops', base: 'base-a', level: 'L2', property: null,
    check: { id: 'barrier/six-steps/step-3-passes-the-hold', outcome: 'ok', reasons: [] },
    models: barrier('gate-opens', { calls: 1, deaths: 0 }),
  },
  'drain': {
    wrong: 'proposes the cutover entry while other proposals are in flight',
    clause: '6E-2/barrier-2-drain', holes: ['H8'], seam: 'drained', base: 'base-a', level: 'L2', property: 'I2',
    check: { id: 'barrier/six-steps/step-2-waits-for-the-drain', outcome: 'ok', reasons: [] },
    models: cutover('I1'),
  },
  'count-at-accept': {
    wrong: 'counts a proposal as in flight only from its append on, so the drain misses accepted ones',
    clause: '6E-2/barrier-2-drain', holes: ['H8'], seam: 'countedFrom', base: 'base-a', level: 'L2', property: 'I2',
    check: { id: 'barrier/six-steps/step-2-waits-for-the-drain', outcome: 'ok', reasons: [] },
    models: cutover('I1'),
  },
  'cutover-entry-plain': {
    wrong: 'wraps the cutover entry',
    clause: '6E-2/barrier-3-propose', holes: [], seam: 'cutoverForm', base: 'repaired', level: 'L2', property: 'I2',
    check: { id: 'barrier/six-steps/step-3-proposes-plain', outcome: 'ok', reasons: [] },
    models: cutover('I13'),
  },
  'key-at-append': {
    wrong: 'names the Raft key of the beginning of the call in the cutover entry, not the active one',
    clause: '6E-2/barrier-3-propose', holes: [], seam: 'cutoverKey', base: 'repaired', level: 'L2', property: null,
    check: { id: 'barrier/rotation-inside-the-call/key-of-the-append', outcome: 'ok', reasons: [] },
    models: 'without it a cutover entry whose key was rotated inside the call has no effect, which violates no property',
  },
  'waits-for-apply': {
    wrong: 'sets the wrap switch before it has applied the cutover entry',
    clause: '6E-2/barrier-4-wait', holes: [], seam: 'awaited', base: 'base-a', level: 'L2', property: 'I2',
    check: { id: 'barrier/six-steps/step-4-waits-for-the-apply', outcome: 'ok', reasons: [] },
    models: cutover('I4', { calls: 2 }),
  },
  'barrier-switches': {
    wrong: 'opens the gate without setting the wrap switch',
    clause: '6E-2/barrier-5-switch', holes: ['H1'], seam: 'switchAtStep5', base: 'proposal', level: 'L2', property: 'I8',
    check: { id: 'barrier/six-steps/switch-on-before-it-opens', outcome: 'ok', reasons: [] },
    models: { model: 'barrier', property: 'I11', bound: { terms: 1, calls: 1, deaths: 0 }, alone: true },
  },
  'barrier-opens': {
    wrong: 'keeps the gate closed after the end of the call',
    clause: '6E-2/barrier-6-open', holes: ['H12'], seam: 'holdReleased', base: 'repaired', level: 'L2', property: 'I11',
    check: { id: 'barrier/six-steps/step-6-opens', outcome: 'refused', reasons: ['cutover-in-progress'] },
    models: barrier('I11', { calls: 1, deaths: 0 }),
  },
  'retry-finds-cutover': {
    wrong: 'begins a second cutover although one is recorded',
    clause: '6E-1/already-active', holes: [], seam: 'alreadyActive', base: 'repaired', level: 'L2', property: null,
    check: { id: 'barrier/second-call/already-active', outcome: 'ok', reasons: [] },
    models: barrier('I11', { deaths: 0 }),
  },

  // 6E-2, either half
  'unwraps-above': {
    wrong: 'does not unwrap entries above the cutover',
    clause: '6E-2/dispatch-is-strict', holes: [], seam: 'mustUnwrap', base: 'repaired', level: 'L2', property: 'I13',
    check: { id: 'barrier/six-steps/all-equal', outcome: 'ok', reasons: [] },
    models: dispatch('I13'),
  },
  'wraps-above': {
    wrong: 'appends plaintext entries above the cutover',
    clause: '6E-2/barrier-6-open', holes: [], seam: 'formAtAcceptance', base: 'repaired', level: 'L2', property: 'I11',
    check: { id: 'barrier/six-steps/sealed-after', outcome: 'refused', reasons: ['form-not-due'] },
    models: barrier('I11', { calls: 1, deaths: 0 }),
  },
  'resolved-by-own-entry': {
    wrong: 'recognises its entries by proposal ids, which other nodes and earlier runs use too',
    clause: '6E-2/proposal-resolved-once', holes: ['H22'], seam: 'isOwnEntry', base: 'repaired', level: 'L2', property: 'I13',
    check: { id: 'intake/own-entry/not-by-the-id-alone', outcome: 'ok', reasons: [] },
    models: 'a model has no proposal ids',
  },

  // A barrier without the append rule (base A)
  'leader-waits-applied': {
    wrong: 'accepts proposals before it has applied the first entry of its term',
    clause: 'repair/seal-matches-index', holes: ['H2'], seam: 'mayTakeInTerm', base: 'base-a', level: 'L2', property: 'I2',
    check: { id: 'invariants/i1-seal-matches-index', outcome: 'broken', reasons: [] },
    models: cutover('I1'),
  },
  'barrier-waits-applied': {
    wrong: 'begins a cutover before it has applied the first entry of its term',
    clause: 'repair/one-cutover-entry', holes: ['H5'], seam: 'mayBeginInTerm', base: 'base-a', level: 'L2', property: 'I2',
    check: { id: 'invariants/i4-one-cutover-entry', outcome: 'broken', reasons: [] },
    models: cutover('I4', { calls: 2 }),
  },
  'recheck': {
    wrong: 'does not check for a recorded cutover, neither at the beginning of a call nor before the append',
    clause: 'repair/one-cutover-entry', holes: ['H5'], seam: 'alreadyActive', beside: ['mayAppendCutover'], base: 'base-a', level: 'L2', property: 'I2',
    check: { id: 'invariants/i4-one-cutover-entry', outcome: 'broken', reasons: [] },
    models: cutover('I4', { calls: 2 }),
  },
  'pend-term-check': {
    wrong: 'appends proposals that it accepted in an earlier term',
    clause: 'repair/seal-matches-index', holes: ['H8'], seam: 'outlivesTerm', base: 'base-a', level: 'L2', property: 'I2',
    check: { id: 'invariants/i1-seal-matches-index', outcome: 'broken', reasons: [] },
    models: cutover('I1', { terms: 3 }),
  },
  'timeout-keeps-hold': {
    wrong: 'opens the gate when the caller cancels after the append',
    clause: 'repair/seal-matches-index', holes: ['H6'], seam: 'holdReleased', base: 'base-a', level: 'L2', property: 'I2',
    check: { id: 'invariants/i1-seal-matches-index', outcome: 'broken', reasons: [] },
    models: cutover('I1'),
  },
  'exempt-none-but-cutover': {
    wrong: 'lets registrations and key changes pass the gate until step 6',
    clause: 'repair/seal-matches-index', holes: ['H7'], seam: 'sourceTag', base: 'base-a', level: 'L2', property: 'I2',
    check: { id: 'invariants/i1-seal-matches-index', outcome: 'broken', reasons: [] },
    models: cutover('I1', { callers: ['write', 'admin'] }),
  },
  'abort-on-loss': {
    wrong: 'keeps the gate closed for a call whose term has ended',
    clause: 'repair/gate', holes: ['H12'], seam: 'holdReleased', base: 'base-a', level: 'L2', property: null,
    check: { id: 'gate/ends-with-the-term/open-when-it-leads-again', outcome: 'refused', reasons: ['cutover-in-progress'] },
    models: barrier('gate-opens', { calls: 1, deaths: 0 }),
  },

  // The append rule (base B)
  'append-behind-none': {
    wrong: 'appends entries after an unapplied cutover entry',
    clause: 'repair/append-rule', holes: ['H2', 'H7'], seam: 'mayAppendBehind', base: 'base-b', level: 'L2', property: 'I2',
    check: { id: 'append/behind-an-unapplied-cutover/nothing-is-appended', outcome: 'ok', reasons: [] },
    models: cutover('I1'),
  },
  'one-cutover-entry': {
    wrong: 'appends a cutover entry although one is recorded',
    clause: 'repair/one-cutover-entry', holes: ['H5'], seam: 'mayAppendCutover', base: 'base-b', level: 'L2', property: 'I2',
    check: { id: 'invariants/i4-one-cutover-entry', outcome: 'broken', reasons: [] },
    models: cutover('I4', { calls: 2 }),
  },
  'sealed-when-applied': {
    wrong: 'appends a proposal in the form in which it was accepted, although its index needs another one',
    clause: 'repair/seal-matches-index', holes: ['H8'], seam: 'formIsDue', base: 'base-b', level: 'L2', property: 'I2',
    check: { id: 'invariants/i1-seal-matches-index', outcome: 'broken', reasons: [] },
    models: cutover('I1'),
  },

  // Snapshots
  'snap-adopts-cutover': {
    wrong: 'installs a snapshot without recording its cutover',
    clause: 'repair/snapshot-adoption', holes: ['H3'], seam: 'cutoverAfterInstall', base: 'base-b', level: 'L2', property: 'I13',
    check: { id: 'snapshot/across-the-cutover/adopts-the-cutover', outcome: 'ok', reasons: [] },
    models: { model: 'cutover', property: 'I13', bound: { nodes: 3, snapshots: true }, alone: true },
  },
  'snap-installs-wrap': {
    wrong: 'installs a snapshot from after the cutover, and leaves the wrap switch off',
    clause: 'repair/snapshot-adoption', holes: ['H3'], seam: 'switchAfterInstall', base: 'base-b', level: 'L2', property: 'I8',
    check: { id: 'snapshot/across-the-cutover/adopts-the-switch', outcome: 'ok', reasons: [] },
    models: dispatch('I8'),
  },
  'snap-refuses-divergence': {
    wrong: 'installs a snapshot that names another cutover than the recorded one',
    clause: 'repair/snapshot-adoption', holes: [], seam: 'checkSnapshotCutover', base: 'repaired', level: 'L2', property: 'I6',
    check: { id: 'snapshot/refused/another-cutover', outcome: 'ok', reasons: [] },
    models: 'no correct node sends a snapshot that names another cutover',
  },
  'snap-needs-keys': {
    wrong: 'installs a snapshot without the keys for later entries',
    clause: 'repair/snapshot-adoption', holes: ['H16'], seam: 'checkSnapshotKeys', beside: ['sidecarAfterInstall', 'needsRegistryKeys'], base: 'repaired', level: 'L2', property: 'I9',
    check: { id: 'snapshot/keys-missing/refused-without-keys', outcome: 'ok', reasons: [] },
    models: keys('I9', FOLLOWS),
  },
  'snap-brings-sidecar': {
    wrong: 'updates only the cutover in its sidecar when it installs a snapshot',
    clause: 'repair/snapshot-adoption', holes: ['H3'], seam: 'sidecarAfterInstall', base: 'repaired', level: 'L2', property: null,
    check: { id: 'snapshot/behind-the-storage-cutover/in-its-sidecar', outcome: 'ok', reasons: [] },
    models: keys('key-follows-log', FOLLOWS),
  },

  // The gate
  'hold-owned': {
    wrong: 'lets a second call begin, and open the gate that the first one has closed',
    clause: 'repair/gate', holes: ['H6'], seam: 'mayRelease', beside: ['mayBegin'], base: 'repaired', level: 'L2', property: 'I2',
    check: { id: 'gate/owner/opened-by-its-owner-alone', outcome: 'ok', reasons: [] },
    models: barrier('I11', { calls: 3, deaths: 0 }),
  },
  'one-call-at-a-time': {
    wrong: 'lets a second call begin while the first one keeps the gate closed',
    clause: 'repair/gate', holes: [], seam: 'mayBegin', base: 'repaired', level: 'L2', property: null,
    check: { id: 'barrier/second-call/one-call-holds', outcome: 'ok', reasons: [] },
    models: barrier('I11', { deaths: 0 }),
  },
  'gate-follows-log': {
    wrong: 'opens the gate while an unapplied cutover entry is in its log',
    clause: 'repair/gate', holes: ['H6'], seam: 'pendingStops', base: 'repaired', level: 'L2', property: null,
    check: { id: 'gate/behind-the-log/closed-where-it-was-appended', outcome: 'ok', reasons: [] },
    models: REFUSED_LATER,
  },
  'bounded-hold': {
    wrong: 'keeps the gate closed without a time limit',
    clause: 'repair/bounded-hold', holes: ['H17'], seam: 'holdRunsOut', base: 'repaired', level: 'L2', property: null,
    check: { id: 'gate/bounded-hold/opens-within-the-lease-window', outcome: 'ok', reasons: [] },
    models: 'a model has no clock: a caller may cancel at any moment',
  },
  'bounded-wait': {
    wrong: 'lets an accepted proposal wait for its append forever, so that no drain can end',
    clause: 'repair/bounded-wait', holes: ['H12'], seam: 'waitRunsOut', base: 'repaired', level: 'L2', property: null,
    check: { id: 'gate/bounded-wait/drains-without-it', outcome: 'ok', reasons: [] },
    models: 'a model has no clock: a proposal may end at any moment',
  },
  'lease-is-user-traffic': {
    wrong: 'lets lease renewals pass the closed gate',
    clause: 'repair/bounded-hold', holes: ['H17'], seam: 'sourceTag', base: 'repaired', level: 'L2', property: null,
    check: { id: 'gate/lease-is-user-traffic/lease-is-held', outcome: 'ok', reasons: [] },
    models: REFUSED_LATER,
  },
  'no-transfer': {
    wrong: 'transfers the leadership while an unapplied cutover entry is in its log',
    clause: 'repair/no-transfer', holes: ['H21'], seam: 'mayTransfer', base: 'repaired', level: 'L2', property: null,
    check: { id: 'gate/transfer/not-behind-an-unapplied-entry', outcome: 'ok', reasons: [] },
    models: 'elections come at any moment, asked for or not',
  },
  'honest-outcomes': {
    wrong: 'answers "not appended" although it has appended the cutover entry',
    clause: 'repair/honest-outcomes', holes: ['H6', 'H12'], seam: 'fateOfCall', base: 'repaired', level: 'L2', property: 'I12',
    check: { id: 'barrier/term-lost-at-each-phase/lost-when-proposed', outcome: 'ok', reasons: [] },
    models: barrier('I12', { calls: 1, deaths: 0 }),
  },

  // Epochs of a leader
  'seals-after-own-term': {
    wrong: 'wraps before it has applied the first entry of its term',
    clause: 'repair/fresh-epoch', holes: ['H24'], seam: 'mayWrapInTerm', base: 'repaired', level: 'L2', property: null,
    check: { id: 'epochs/leader-behind-the-cutover/own-term-first', outcome: 'ok', reasons: [] },
    models: { ...keys('nonce-once', LEADS_TWICE), maskedBy: ['one-key-change-at-a-time'] },
  },
  'epoch-above-row': {
    wrong: 'wraps with an epoch that an earlier run may have used',
    clause: 'repair/fresh-epoch', holes: ['H24'], seam: 'raisesEpoch', base: 'repaired', level: 'L2', property: null,
    check: { id: 'epochs/leader-behind-the-cutover/epoch-above-its-row', outcome: 'ok', reasons: [] },
    models: keys('nonce-once', LEADS_TWICE),
  },
  'registered-by-this-load': {
    wrong: 'counts as registered with the registry row of an earlier run',
    clause: 'repair/fresh-epoch', holes: ['H24'], seam: 'countsAsRegistered', beside: ['raisesEpoch'], base: 'repaired', level: 'L2', property: null,
    check: { id: 'epochs/leader-behind-the-cutover/not-registered', outcome: 'ok', reasons: [] },
    models: keys('nonce-once', LEADS_TWICE),
  },

  'random-first-count': {
    wrong: 'counts its nonces from 1 in every run',
    clause: 'repair/copies-apart', holes: ['N6'], seam: 'usedAtFirst', base: 'repaired', level: 'L2', property: 'I14',
    check: { id: 'holes/n6/another-nonce', outcome: 'ok', reasons: [] },
    models: 'in the model of keys one node comes back from an image, and the others still have its rows',
  },

  // The milestones apart
  'no-early-cutover': {
    wrong: 'records a cutover although it can neither unwrap nor wrap',
    clause: 'repair/no-early-index', holes: ['H25'], seam: 'mayRecord', base: '6e-1-repaired', level: 'L2', property: 'I2',
    check: { id: 'milestones/no-cutover-without-the-flip/recorded-means-switched', outcome: 'ok', reasons: [] },
    models: cutover('I1'),
  },
  'no-early-index': {
    wrong: 'starts although plaintext entries are above the recorded cutover',
    clause: 'repair/no-early-index', holes: ['H25'], seam: 'refusesEarlyIndex', beside: ['confirmsSidecar'], base: 'repaired', level: 'L2', property: 'I2',
    check: { id: 'milestones/data-of-6e-1-alone/refused-with-a-reason', outcome: 'ok', reasons: [] },
    models: { model: 'cutover', property: 'I2', bound: { deaths: 1 }, alone: true, constants: { Data: '6E-1' } },
  },
} as const satisfies Record<string, RuleRow>;
