/**
 * Rows of the rule table that show at a start: the guards, and what the repair makes of three of them.
 */
import { FOLLOWS, keys, members, ONE_START, OTHER_EPOCH } from './rule-models.js';
import type { RuleRow } from './rule-row.js';

export const guardRules = {
  // 6E-3, each guard left out
  'start-compares-snapshot': {
    wrong: 'starts although snapshot and sidecar name different cutovers',
    clause: '6E-3/cutover-divergence', holes: [], seam: 'checkNewestSnapshot', beside: ['checkRestoredCutover'], base: 'proposal', level: 'L1', property: 'I6',
    check: { id: 'guards/cutover-divergence/another-cutover', outcome: 'ok', reasons: [] },
    models: 'a snapshot and a sidecar name different cutovers only where another rule was dropped, or somebody changed them',
  },
  'flag-fits-sidecar': {
    wrong: 'starts without encryption although it has keys, and with encryption without a KEK',
    clause: '6E-3/flag-and-sidecar', holes: ['H15'], seam: 'checkEncryptionFlag', base: 'repaired', level: 'L1', property: 'I13',
    check: { id: 'guards/flag-and-kek/off-beside-a-sidecar', outcome: 'ok', reasons: [] },
    models: members('I13'),
  },
  'keys-open-at-start': {
    wrong: 'loads wrapped keys at the start without checking that they open',
    clause: '6E-3/kek-mismatch', holes: [], seam: 'checkWrappedKeys', base: 'repaired', level: 'L1', property: null,
    check: { id: 'guards/other-kek/refused', outcome: 'refused', reasons: ['kek-unwrap-failed'] },
    models: OTHER_EPOCH,
  },
  'epochs-left-at-start': {
    wrong: 'checks for unused epochs only when it raises one',
    clause: '6E-3/local-epoch-exhausted', holes: [], seam: 'checkEpochsLeft', base: 'proposal', level: 'L1', property: null,
    check: { id: 'guards/last-epoch/raft-key-before-the-cutover', outcome: 'ok', reasons: [] },
    models: OTHER_EPOCH,
  },
  'members-apart': {
    wrong: 'starts although two members share the low 16 bits of their ids',
    clause: '6E-3/node-id-collision', holes: [], seam: 'checkMemberIds', base: 'repaired', level: 'L1', property: null,
    check: { id: 'guards/members/refused-behind-the-bootstrap', outcome: 'ok', reasons: [] },
    models: ONE_START,
  },
  'storage-epoch-above-row': {
    wrong: 'does not compare the epoch of the storage key with the registry',
    clause: '6E-3/local-epoch-rollback', holes: [], seam: 'checkStorageEpoch', base: 'repaired', level: 'L1', property: null,
    check: { id: 'guards/row-of-another-node/of-the-storage-key', outcome: 'ok', reasons: [] },
    models: OTHER_EPOCH,
  },
  'one-group-behind-cutover': {
    wrong: 'starts with several Raft groups after a cutover',
    clause: '6E-3/start-up-order', holes: ['H4'], seam: 'checkOneGroup', base: 'repaired', level: 'L1', property: null,
    check: { id: 'guards/groups/behind-it', outcome: 'ok', reasons: [] },
    models: ONE_START,
  },
  'sidecar-not-behind-log': {
    wrong: 'does not check whether its sidecar has missed a key change',
    clause: '6E-3/sidecar-behind-log', holes: [], seam: 'checkSidecarLag', base: 'proposal', level: 'L1', property: 'I9',
    check: { id: 'guards/missed-key-change/rotation-missed', outcome: 'ok', reasons: [] },
    models: ONE_START,
  },
  'raft-epoch-above-row': {
    wrong: 'does not compare the epoch of the Raft key with the registry',
    clause: '6E-3/local-epoch-rollback', holes: [], seam: 'checkRaftEpoch', base: 'repaired', level: 'L1', property: null,
    check: { id: 'guards/row-of-another-node/of-the-raft-key', outcome: 'ok', reasons: [] },
    models: OTHER_EPOCH,
  },

  // What the repair makes of them
  'start-raises-above-row': {
    wrong: 'refuses to start if its registry row is newer than its sidecar, instead of raising its epoch',
    clause: 'repair/fresh-epoch-at-start', holes: ['N2'], seam: 'rowRefusesStart', base: 'repaired', level: 'L1', property: 'I2',
    check: { id: 'holes/n2/starts-again', outcome: 'refused', reasons: ['local-epoch-rollback'] },
    // What the bootstrap has named is above what the sidecar says.
    models: { ...keys('I2', FOLLOWS), constants: { RowEpoch: 1 } },
  },
  'open-then-classify': {
    wrong: 'looks for key changes in the log without unwrapping the entries',
    clause: 'repair/open-then-classify', holes: ['H13b'], seam: 'opensBeforeClassifying', beside: ['checkSidecarPlace', 'confirmsSidecar'], base: 'repaired', level: 'L1', property: 'I9',
    check: { id: 'holes/h13b/missed-rotation-is-seen', outcome: 'ok', reasons: [] },
    models: ONE_START,
  },
  'verdict-from-the-log': {
    wrong: 'ignores a cutover entry because of the active key in its sidecar, whatever the log says',
    clause: 'repair/replicated-verdict', holes: ['H13f'], seam: 'judgedKey', base: 'repaired', level: 'L1', property: 'I3',
    check: { id: 'holes/h13f/cuts-over-with-the-others', outcome: 'ok', reasons: [] },
    models: ONE_START,
  },
  'keys-complete-through': {
    wrong: 'compacts its log without recording that its keys are complete',
    clause: 'repair/watermark', holes: ['H13a'], seam: 'sidecarBeforeCut', beside: ['trustsKeyIndex'],
    base: 'repaired', level: 'L1', property: 'I2',
    check: { id: 'holes/h13a/healthy-node-starts', outcome: 'refused', reasons: ['log-range'] },
    models: keys('I2', FOLLOWS),
  },
} as const satisfies Record<string, RuleRow>;
