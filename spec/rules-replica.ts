/**
 * Rows of the rule table that show on one replica: the apply hook, the record of the cutover, the order of durable effects,
 * start, replay, and the identity of the log.
 */
import { dispatch, FOLLOWS, keys, NO_DAMAGE, ONE_LOG, OTHER_MODEL } from './rule-models.js';
import type { RuleRow } from './rule-row.js';

export const replicaRules = {
  // 6E-2, the apply hook
  'decode-first': {
    wrong: 'unwraps the whole entry instead of the payload in its proposal envelope',
    clause: '6E-2/decode-first', holes: [], seam: 'openEntry', base: 'repaired', level: 'L1', property: 'I2',
    check: { id: 'dispatch/around-the-cutover/decoded-before-unwrapped', outcome: 'halted', reasons: ['raft-unwrap-failed'] },
    models: dispatch('I2'),
  },
  'strict-greater': {
    wrong: 'unwraps the cutover entry itself when it applies it again',
    clause: '6E-2/dispatch-is-strict', holes: [], seam: 'mustUnwrap', base: 'repaired', level: 'L1', property: 'I2',
    check: { id: 'replay/from-below-the-cutover/cutover-entry-plain-again', outcome: 'halted', reasons: ['raft-unwrap-failed'] },
    models: dispatch('I2'),
  },
  'unset-is-infinity': {
    wrong: 'treats "no cutover" as index 0, and unwraps every entry',
    clause: '6E-2/unset-cutover-is-infinity', holes: [], seam: 'dispatchBoundary', base: 'repaired', level: 'L1', property: 'I2',
    check: { id: 'dispatch/around-the-cutover/plain-while-nothing-is-recorded', outcome: 'halted', reasons: ['raft-unwrap-failed'] },
    models: dispatch('I2'),
  },
  'undecodable-skipped': {
    wrong: 'halts at an entry that is no proposal',
    clause: '6E-2/undecodable-entry-skipped', holes: [], seam: 'onUndecodable', base: 'repaired', level: 'L1', property: 'I2',
    check: { id: 'dispatch/around-the-cutover/no-proposal-above-is-skipped', outcome: 'halted', reasons: ['version-byte'] },
    models: dispatch('I2', 'none'),
  },
  'unwrap-failure-halts': {
    wrong: 'skips an entry that does not unwrap, and counts it as applied',
    clause: '6E-2/unwrap-failure-halts', holes: [], seam: 'onUnwrapFailure', beside: ['strayEnvelope'], base: 'repaired', level: 'L1', property: 'I13',
    check: { id: 'halt/what-does-not-open/flipped-tag', outcome: 'ok', reasons: [] },
    models: dispatch('I13', 'damaged'),
  },
  'ordinary-error-advances': {
    wrong: 'halts at an ordinary error of the state machine',
    clause: '6E-2/ordinary-error-advances', holes: [], seam: 'onOrdinaryError', base: 'repaired', level: 'L1', property: 'I2',
    check: { id: 'dispatch/ordinary-refusals/wrong-lease-is-answered', outcome: 'halted', reasons: ['lease-length'] },
    models: dispatch('I2', 'wrong'),
  },

  // 6E-2, cold start
  'duplicates-dropped': {
    wrong: 'applies entries a second time',
    clause: '6E-2/replay-from-applied', holes: [], seam: 'onDuplicate', base: 'repaired', level: 'L1', property: 'I10',
    check: { id: 'entries/leases/nothing-twice', outcome: 'ok', reasons: [] },
    models: dispatch('I10'),
  },
  'volatile-reapplied': {
    wrong: 'does not apply leases again after a restart, and loses the lease ceiling',
    clause: '6E-2/replay-from-applied', holes: [], seam: 'onDuplicate', base: 'repaired', level: 'L1', property: 'I10',
    check: { id: 'entries/leases/leases-again', outcome: 'ok', reasons: [] },
    models: dispatch('I10', 'lease'),
  },

  // 6E-1, the cutover entry
  'first-cutover-wins': {
    wrong: 'lets a second cutover entry move the recorded index',
    clause: '6E-1/first-cutover-wins', holes: ['H5'], seam: 'cutoverVerdict', base: 'repaired', level: 'L1', property: 'I6',
    check: { id: 'cutover/first-wins/index-stays', outcome: 'ok', reasons: [] },
    models: dispatch('I6', 'sealed-cutover'),
  },
  'stale-key-no-op': {
    wrong: 'cuts over under a key that is no longer active',
    clause: '6E-1/stale-key-no-op', holes: [], seam: 'cutoverVerdict', base: 'repaired', level: 'L1', property: 'I2',
    check: { id: 'cutover/stale-key/records-nothing', outcome: 'ok', reasons: [] },
    models: dispatch('I6', 'stale'),
  },

  // Several groups
  'index-per-group': {
    wrong: 'goes by the cutover that another Raft group of its process has recorded',
    clause: 'repair/groups', holes: ['H4'], seam: 'cutoverOfGroup', base: 'repaired', level: 'L2', property: 'I13',
    check: { id: 'holes/h4/no-write-is-lost', outcome: 'ok', reasons: [] },
    models: OTHER_MODEL,
  },

  // What is durable before what
  'sidecar-before-store': {
    wrong: 'writes the store before the sidecar',
    clause: 'base/applied-index', holes: [], seam: 'durableOrder', base: 'repaired', level: 'L1', property: 'I10',
    check: { id: 'crashes/before-or-after', crash: { scenario: 'entries/rotation', point: 'fsm.batch-written' }, outcome: 'broken', reasons: [] },
    models: dispatch('I10'),
  },
  'every-entry-moves-applied': {
    wrong: 'does not advance the durable applied index after an encryption entry',
    clause: 'repair/replay', holes: ['H10'], seam: 'movesApplied', base: 'proposal', level: 'L1', property: 'I10',
    check: { id: 'replay/bootstrap-after-rotation/restart-without-a-write', outcome: 'halted', reasons: ['apply-refused'] },
    // As proposed, a store that is built anew breaks replay without its help.
    models: keys('I10', { ...FOLLOWS, snapshots: false, lost: [] }),
  },

  // The wrap switch
  'apply-installs-wrap': {
    wrong: 'does not set the wrap switch when it applies the cutover entry',
    clause: 'repair/switch-by-apply', holes: ['H1'], seam: 'switchAfterApply', base: 'repaired', level: 'L1', property: 'I8',
    check: { id: 'cutover/recorded/switch-on', outcome: 'ok', reasons: [] },
    models: dispatch('I8'),
  },
  'startup-init': {
    wrong: 'starts with the wrap switch off although a cutover is recorded',
    clause: '6E-2/start-up-sets-switch', holes: [], seam: 'switchAtStart', base: 'repaired', level: 'L1', property: 'I8',
    check: { id: 'wrap/start-up/on-behind-the-cutover', outcome: 'ok', reasons: [] },
    models: dispatch('I8'),
  },

  // Snapshots
  'snap-carries-cutover': {
    wrong: 'writes snapshots that do not name the cutover',
    clause: 'repair/snapshot-carries-cutover', holes: ['H3', 'H13e'], seam: 'snapshotCutover', base: 'repaired', level: 'L1', property: 'I7',
    check: { id: 'invariants/i7-snapshot-carries-cutover', outcome: 'broken', reasons: [] },
    models: dispatch('I7'),
  },
  'snap-waits-for-cutover': {
    wrong: 'names the recorded cutover in a snapshot from below it',
    clause: 'repair/snapshot-carries-cutover', holes: ['H13e'], seam: 'snapshotCutover', base: 'repaired', level: 'L1', property: 'I7',
    check: { id: 'snapshot/header/below-n-carries-none', outcome: 'ok', reasons: [] },
    models: dispatch('I7'),
  },

  // Epochs
  'start-raises-epochs': {
    wrong: 'starts without raising an epoch',
    clause: 'base/sidecar-bump-epoch', holes: ['H24'], seam: 'epochsRaisedAtStart', beside: ['checkStorageEpoch', 'checkRaftEpoch'], base: 'repaired', level: 'L1', property: null,
    check: { id: 'epochs/raised-at-the-start/active-key-alone', outcome: 'ok', reasons: [] },
    models: keys('fresh-epoch', FOLLOWS),
  },
  'every-start-raises-raft-epoch': {
    wrong: 'raises the Raft epoch only at starts that find a cutover recorded',
    clause: 'repair/fresh-epoch-at-start', holes: ['H24'], seam: 'epochsRaisedAtStart', base: 'repaired', level: 'L1', property: null,
    check: { id: 'epochs/raised-at-the-start/raft-epoch-raised-before-the-cutover', outcome: 'ok', reasons: [] },
    models: keys('fresh-epoch', FOLLOWS),
  },
  'bootstrap-keeps-epoch': {
    wrong: 'sets the epochs back to 0 when it applies the bootstrap again',
    clause: 'repair/fresh-epoch-at-start', holes: ['N1'], seam: 'bootstrapEpoch', base: 'repaired', level: 'L1', property: null,
    check: { id: 'replay/bootstrap-and-epochs/next-start-is-above', outcome: 'ok', reasons: [] },
    models: keys('fresh-epoch', FOLLOWS),
  },

  // Replay, and the identity of the log
  'replay-by-marks': {
    wrong: 'applies key entries again as if for the first time',
    clause: 'repair/replay', holes: ['H10', 'N1'], seam: 'doneBefore', beside: ['rejectsAtApply'], base: 'repaired', level: 'L1', property: 'I10',
    check: { id: 'replay/bootstrap-after-rotation/bootstrap-met-again', outcome: 'halted', reasons: ['apply-refused'] },
    models: keys('I10', FOLLOWS),
  },
  'log-identity-checked': {
    wrong: 'starts with any combination of log and sidecar',
    clause: 'repair/log-identity', holes: ['H11'], seam: 'logIdentity', beside: ['confirmsSidecar'], base: 'repaired', level: 'L1', property: 'I13',
    check: { id: 'identity/sidecar-and-log/new-log', outcome: 'ok', reasons: [] },
    models: ONE_LOG,
  },
  'log-identity-not-adopted-late': {
    wrong: 'creates a new identity for a log without one, although a cutover is recorded',
    clause: 'repair/log-identity', holes: ['H11'], seam: 'logIdentity', beside: ['confirmsSidecar'], base: 'repaired', level: 'L1', property: 'I8',
    check: { id: 'identity/identity-file/both-gone-behind-a-cutover', outcome: 'ok', reasons: [] },
    models: ONE_LOG,
  },
  'sidecar-in-place': {
    wrong: 'starts with a sidecar that is older than its store',
    clause: 'repair/sidecar-in-place', holes: ['H11'], seam: 'checkSidecarPlace', beside: ['checkSidecarLag', 'confirmsSidecar'], base: 'repaired', level: 'L1', property: 'I8',
    check: { id: 'identity/older-sidecar/of-before-the-cutover', outcome: 'ok', reasons: [] },
    models: ONE_LOG,
  },

  // The log decides
  'log-confirms-sidecar': {
    wrong: 'believes a damaged sidecar against its log',
    clause: 'repair/log-decides', holes: [], seam: 'confirmsSidecar',
    base: 'repaired', level: 'L1', property: null,
    check: { id: 'damage/invented-cutover/stops-or-recovers', outcome: 'ok', reasons: [] },
    models: NO_DAMAGE,
  },
  'foreign-keys-ignored': {
    wrong: 'rejects a rotation because of a key that only it holds',
    clause: 'repair/foreign-keys', holes: ['N12'], seam: 'ignoresForeignKeys',
    base: 'repaired', level: 'L1', property: null,
    check: { id: 'identity/foreign-storage-key/not-rejected', outcome: 'ok', reasons: [] },
    models: ONE_LOG,
  },
  'stray-envelope-halts': {
    wrong: 'loses encrypted writes after a damaged entry, and goes on',
    clause: 'repair/stray-envelope-halts', holes: ['H19', 'N8'], seam: 'strayEnvelope',
    base: 'repaired', level: 'L1', property: 'I13',
    check: { id: 'damage/header-of-the-cutover-entry/halts', outcome: 'ok', reasons: [] },
    models: NO_DAMAGE,
  },
  'registry-names-keys': {
    wrong: 'installs a snapshot without an inactive key that its values need',
    clause: 'repair/registry-names-keys', holes: ['N7'], seam: 'needsRegistryKeys',
    base: 'repaired', level: 'L2', property: null,
    check: { id: 'catch-up/inactive-key-missing/refused', outcome: 'ok', reasons: [] },
    models: 'the models have no stored values, so nothing needs an inactive key',
  },
} as const satisfies Record<string, RuleRow>;
