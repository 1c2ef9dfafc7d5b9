/** Mutants of the questions to the members, of the check of their answers, of the sidecar that a "yes" writes, and of joining. */
import { edited, type Edit } from './edit.js';

const asks = (text: string, instead: string): Edit => ['6E-1/capability-fan-out', text, instead];
const reports = (text: string, instead: string): Edit => ['6E-1/capability-report', text, instead];
/** Accepts a "yes" that lacks one of its parts. */
const content = (text: string): Edit => ['repair/bound-evidence', text, 'true'];
const joins = (text: string, instead: string): Edit => ['6E-1/member-join', text, instead];
const cutover = (text: string, instead: string): Edit => ['6E-1/enable-raft-envelope', text, instead];
const asked = 'const asked = yield* askMembers(design, node, ask, { raftKey: true, through: sidecarOf(node).raftAppliedIndex });';

export const adminMemberMutants = edited({ format: 'scenarios' }, [
  ['asks-voters-alone', '6E-1/capability-check', 'does not ask the learners',
    asks('const { configuration } = node;', 'const configuration = node.configuration && { ...node.configuration, members: node.configuration.members.filter(({ learner }) => !learner) };')],
  ['holds-while-it-asks', '6E-1/capability-check', 'closes the gate while it asks the members',
    cutover(asked, `if (node.configuration?.members.length > 2) await node.beginCutover({ checked: true, proposer: null, atAppend: () => {} });
  ${asked}`)],
  ['cuts-over-without-all', '6E-1/capability-check', 'closes the gate before the members have answered, and leaves it closed if one says no',
    cutover(asked, `let asked;
  try {
    ${asked.replace('const ', '')}
  } catch (error) {
    await node.beginCutover({ checked: true, proposer: null, atAppend: () => {} });
    throw error;
  }`)],
  ['silence-is-a-yes', '6E-1/capability-check', 'counts a member that does not answer as capable',
    asks('if (report === null) return refuse(', `report ??= $use.adminMessage('CapabilityReport', {
    encryptionCapable: true, kekOpened: true, raftDekLoaded: true, protocolVersion: 1, groupCount: 1, appliedIndex: needed.through,
  });
  if (report === null) return refuse(`)],
  ['anybody-answers', '6E-1/capability-check', 'accepts an answer from another node than the one that it asked', asks('report.fullNodeId !== 0n', 'false')],
  ['asks-without-patience', '6E-1/capability-check', 'does not wait for a member that needs time to answer', asks('this.#ageMs >= BOUND_MS', 'this.#ageMs > 0n')],
  ['nobody-is-enough', '6E-1/capability-check', 'cuts over although the configuration has no members', asks('configuration.members.length === 0', 'false')],
  ['any-number-of-groups', '6E-1/single-group', 'cuts over in a process with several Raft groups', cutover('checkSingleGroup(node.configuration);', '')],
  ['members-with-cut-epochs', '6E-1/epoch-in-range', 'truncates the epoch of a member to 16 bits', asks('checkEpoch(localEpoch, field);', 'if (localEpoch > 0xffff) localEpoch = 0xffff;')],
  ['members-without-rows', '6E-1/epoch-in-range', 'does not compare the epoch of a member with its registry row', asks('localEpoch < row.lastSeen', 'false')],
  ['members-above-their-rows', '6E-1/epoch-in-range', 'demands an epoch of a member that is above its registry row', asks('localEpoch < row.lastSeen', 'localEpoch <= row.lastSeen')],
  ['storage-asks-nobody', '6E-1/capability-check', 'enables the storage envelope without asking the members',
    ['6E-1/admin-entries', 'const { summary } = yield* askMembers(design, node, ask, { raftKey: true, through: before.raftAppliedIndex });', 'const summary = [];']],
  ['capability-of-leaders-alone', '6E-1/capability-check', 'reports its capabilities only as a leader',
    reports('const raftKey = sidecar?.active.raft ?? 0;', "if (!node.leads) return adminMessage('CapabilityReport', { fullNodeId: node.fullNodeId }); const raftKey = sidecar?.active.raft ?? 0;")],
  // What a "yes" must contain
  ['yes-of-any-version', 'repair/bound-evidence', 'accepts the yes of a build that does not know the cutover', content('report.protocolVersion >= PROTOCOL')],
  ['yes-without-a-key', 'repair/bound-evidence', 'accepts the yes of a member without the Raft key', content('report.raftDekLoaded')],
  ['yes-of-several-groups', 'repair/bound-evidence', 'accepts the yes of a member with several Raft groups', content('report.groupCount === 1')],
  ['yes-of-long-ago', 'repair/bound-evidence', 'accepts the yes of a member that has not applied the last key change', content('report.appliedIndex >= through')],
  ['first-keys-for-anybody', 'repair/bound-evidence', 'appends the first keys although the members have changed',
    ['6E-1/admin-entries', 'if (asked !== null) checkEvidence(design, asked, node.configuration);', '']],
  ['pending-change-is-none', 'repair/bound-evidence', 'appends the cutover entry while a membership change is in the log', content('!now.pending')],
  ['changed-configuration-untold', 'repair/bound-evidence', 'does not answer that the members have changed',
    cutover("case 'not-appended': throw", "case 'not-appended': if (outcome.refusal.reason === 'configuration-changed') return { outcome: 'unknown' }; throw")],
  // The sidecar that a "yes" writes
  ['no-leaves-a-sidecar', 'repair/kept-yes', 'stores a sidecar although it has no KEK, and says no', reports('kekOpened && design.keepsYes()', 'true')],
  ['first-keys-beside-a-sidecar', 'repair/kept-yes', 'refuses the first keys if it has a sidecar',
    ['base/apply-bootstrap', 'const before = sidecar.read() ?? NO_SIDECAR;', `if (sidecar.read()?.keys?.size === 0) refuse('apply-refused', { clause: CLAUSE, field: 'sidecar', expected: 'none', got: 'one without keys' });
  const before = sidecar.read() ?? NO_SIDECAR;`]],
  // Joining
  ['joins-before-the-keys-with-rows', 'base/pre-registration', 'asks a joining node although there are no keys yet', joins('hasKeys && design.joinAsks()', 'true')],
  ['joins-without-a-storage-row', 'base/pre-registration', 'does not register a joining node under the storage key', joins('if ((yield* inTurn(', 'if (row.dekId !== storageKey && (yield* inTurn(')],
  ['joins-under-a-replaced-key', 'base/pre-registration', 'reads the storage key before it waits for the report',
    joins('preRegistrations({ storageKey,', 'preRegistrations({ storageKey: sidecar.active.storage,')],
  ['joins-on-an-inactive-row', 'repair/members-keep-starting', 'admits a node whose row for an inactive key is taken',
    ['repair/members-keep-starting', 'return checkInactiveRows(node, joining);', 'return;']],
  ['rotates-back-below-its-row', 'repair/derived-identity', 'ignores its row for the key of a rotation back',
    ['6E-1/admin-entries', 'purpose, named, dekId)', 'purpose, named)']],
  ['wrapped-cutover-appended', 'repair/append-rule', 'appends a cutover payload that it has wrapped',
    ['repair/append-rule', 'if (cutoverEntry) {', 'if (cutoverEntry && key === null) {']],
  ['joins-without-rows', 'base/pre-registration', 'does not register a joining node', joins('hasKeys && !known', 'false')],
  ['joins-in-a-later-epoch', 'base/pre-registration', 'registers a joining node with epoch 1', joins('registrationPayload(row)', 'registrationPayload({ ...row, localEpoch: 1 })')],
  ['never-done-with-joining', 'base/pre-registration', 'registers a joining node again and again', joins('if ((yield* inTurn(', 'for (const _ of [1, 2]) if ((yield* inTurn(')],
  ['says-it-has-keys', '6E-1/capability-check', 'reports a sidecar and a Raft key before there are any',
    reports('sidecarPresent: sidecar !== null', 'sidecarPresent: true'), reports('raftKey !== 0 && node.isLoaded(raftKey)', 'true')],
  ['never-says-it-has-a-sidecar', '6E-1/capability-check', 'never reports its sidecar', reports('sidecarPresent: sidecar !== null', 'sidecarPresent: false')],
]);
