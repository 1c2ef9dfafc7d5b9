/**
 * Rows of the rule table that show on the calls of an operator: what he names, whom the members are asked for, and what he is told.
 */
import { members, NO_REQUEST, ONE_CALL, OTHER_EPOCH } from './rule-models.js';
import type { RuleRow } from './rule-row.js';

export const adminRules = {
  // What is named in a request, and what would halt on it
  'refuse-before-append': {
    wrong: 'appends an entry at which every replica halts',
    clause: 'repair/refuse-before-append', holes: ['H9'], seam: 'faultAtAppend', base: 'repaired', level: 'L2', property: 'I2',
    check: { id: 'holes/h9/refused-before-the-append', outcome: 'ok', reasons: [] },
    models: NO_REQUEST,
  },
  'one-key-change-at-a-time': {
    wrong: 'appends a key change after another one that is not applied',
    clause: 'repair/refuse-before-append', holes: ['H9'], seam: 'mayAppendKeyEntry', base: 'repaired', level: 'L2', property: 'I2',
    check: { id: 'append/one-key-change-at-a-time/not-behind-an-unapplied-one', outcome: 'ok', reasons: [] },
    models: NO_REQUEST,
  },
  'rejected-without-a-halt': {
    wrong: 'halts at an entry that names something impossible, instead of rejecting it',
    clause: 'repair/refuse-before-append', holes: ['H9'], seam: 'rejectsAtApply', base: 'repaired', level: 'L2', property: 'I2',
    check: { id: 'entries/refused-without-a-halt/an-ordinary-answer', outcome: 'halted', reasons: ['apply-refused'] },
    models: NO_REQUEST,
  },
  'writer-of-a-request': {
    wrong: 'registers any writer that a request names',
    clause: 'repair/refuse-before-append', holes: ['H9'], seam: 'checkNewWriter', base: 'repaired', level: 'L2', property: null,
    check: { id: 'admin/writers-of-a-request/key-that-nobody-has', outcome: 'ok', reasons: [] },
    models: NO_REQUEST,
  },
  'proposer-by-server': {
    wrong: 'registers the proposer that the request names, not the leader',
    clause: 'repair/derived-identity', holes: ['H9', 'H14'], seam: 'proposerFrom', base: 'repaired', level: 'L2', property: 'I11',
    check: { id: 'holes/h14/leader-takes-writes', outcome: 'refused', reasons: ['writer-not-registered'] },
    models: NO_REQUEST,
  },
  'every-voter-can-wrap': {
    wrong: 'cuts over although a voter could not register as a writer',
    clause: 'repair/derived-identity', holes: ['H14'], seam: 'checkMembers', base: 'repaired', level: 'L2', property: 'I11',
    check: { id: 'admin/voter-that-cannot-wrap/every-voter-can-register', outcome: 'ok', reasons: [] },
    models: OTHER_EPOCH,
  },
  'forged-envelope-refused': {
    wrong: 'appends a plaintext payload that looks like an envelope, at which every replica halts',
    clause: 'repair/stray-envelope-halts', holes: [], seam: 'checkPayload',
    base: 'repaired', level: 'L2', property: 'I2',
    check: { id: 'dispatch/forged-envelope/halts-no-replica', outcome: 'halted', reasons: ['cutover-divergence'] },
    models: 'the models have no payload bytes',
  },
  'joining-id-is-free': {
    wrong: 'lets a node join that has the 16-bit id of a member',
    clause: 'repair/members-keep-starting', holes: [], seam: 'checkJoiningId',
    base: 'repaired', level: 'L2', property: 'I2',
    check: { id: 'admin/colliding-id-after-rotations/refused', outcome: 'ok', reasons: [] },
    models: OTHER_EPOCH,
  },
  'epochs-in-reserve': {
    wrong: 'lets a request use up the epochs of a member',
    clause: 'repair/members-keep-starting', holes: [], seam: 'checkRequestedEpoch',
    base: 'repaired', level: 'L2', property: 'I2',
    check: { id: 'admin/registration-near-the-last-epoch/refused', outcome: 'ok', reasons: [] },
    models: OTHER_EPOCH,
  },
  'rotation-keeps-places': {
    wrong: 'rotates to a key under which another node has the row of a member',
    clause: 'repair/members-keep-starting', holes: [], seam: 'checkRotatedKey',
    base: 'repaired', level: 'L2', property: 'I2',
    check: { id: 'admin/rotation-back-to-a-foreign-row/refused', outcome: 'ok', reasons: [] },
    models: OTHER_EPOCH,
  },

  // What the members are asked, and for how long it counts
  'yes-attests': {
    wrong: 'accepts a member\'s yes without proof that it has what the cutover needs',
    clause: 'repair/bound-evidence', holes: ['H15'], seam: 'isCapable', base: 'repaired', level: 'L2', property: null,
    check: { id: 'admin/what-a-yes-is-worth/yes-without-a-kek', outcome: 'ok', reasons: [] },
    models: members('I2'),
  },
  'yes-is-kept': {
    wrong: 'says yes without a sidecar, so that it starts again without its KEK',
    clause: 'repair/kept-yes', holes: ['H15'], seam: 'keepsYes', base: 'repaired', level: 'L2', property: 'I2',
    check: { id: 'admin/yes-without-keys/started-without-its-kek', outcome: 'ok', reasons: [] },
    models: members('I2'),
  },
  'asked-for-the-first-keys': {
    wrong: 'does not ask the members before it appends the first keys',
    clause: 'repair/bound-evidence', holes: ['N5'], seam: 'bootstrapAsks', base: 'repaired', level: 'L2', property: 'I2',
    check: { id: 'holes/n5/first-keys-need-a-kek', outcome: 'ok', reasons: [] },
    models: ONE_CALL,
  },
  'asked-when-they-join': {
    wrong: 'does not ask a joining node for its capabilities',
    clause: 'repair/bound-evidence', holes: ['H15'], seam: 'joinAsks', base: 'repaired', level: 'L2', property: 'I2',
    check: { id: 'admin/members-that-join/joins-with-a-kek', outcome: 'ok', reasons: [] },
    models: members('I2'),
  },
  'bound-to-the-configuration': {
    wrong: 'appends the cutover entry although the members have changed since it asked them',
    clause: 'repair/bound-evidence', holes: ['H15'], seam: 'evidenceHolds', base: 'repaired', level: 'L2', property: null,
    check: { id: 'holes/h15/not-beside-another-configuration', outcome: 'ok', reasons: [] },
    models: members('I2'),
  },
  'looks-again-when-answered': {
    wrong: 'does not repeat its checks when the members have answered',
    clause: 'repair/bound-evidence', holes: ['H5'], seam: 'checksAgain', base: 'repaired', level: 'L2', property: null,
    check: { id: 'admin/cutover-while-asking/looks-again', outcome: 'ok', reasons: [] },
    models: ONE_CALL,
  },

  // What he is told
  'unknown-has-its-code': {
    wrong: 'answers "unknown" with the code of whatever ended the call',
    clause: 'repair/honest-outcomes', holes: ['H6', 'H12'], seam: 'codeOfUnknown', base: 'repaired', level: 'L2', property: null,
    check: { id: 'admin/caller-goes/gone-behind-the-append', outcome: 'ok', reasons: [] },
    models: NO_REQUEST,
  },
} as const satisfies Record<string, RuleRow>;
