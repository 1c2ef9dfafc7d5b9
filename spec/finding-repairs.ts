/** For each finding with a scenario of its own, the repair in one sentence. The finding's page has the whole rule. */
import { APPEND_RULE, REPAIRS } from './finding-symptoms.js';

export const FINDING_REPAIRS: Readonly<Record<string, string>> = {
  ...REPAIRS,
  H1: 'Every replica turns its wrap switch on when it applies the cutover entry',
  H3: 'A snapshot carries the cutover index; the install records it, and turns the wrap switch on',
  H4: 'Record the cutover index for each Raft group separately',
  H5: APPEND_RULE,
  H6: 'Keep the gate closed while the log has an unapplied cutover entry, even after the call has ended',
  H7: `${APPEND_RULE}; admin entries are not exempt`,
  H8: APPEND_RULE,
  H9: 'The leader tries a key entry on a copy of its state, and appends it only if it applies',
  H11: 'Store one identity in the log and beside the sidecar, and refuse to start if the two differ',
  H13b: 'The start-up guard decrypts an entry before it decides whether that is a key entry',
  H13e: 'Every snapshot from the cutover on carries the cutover index, and a replica installs no other',
  H13f: 'Judge a cutover entry by the active key in the replicated state, not by that in the sidecar',
  H14: 'The leader registers its own id and epoch, whatever the request names',
  H15: 'A member reports all that the cutover needs, and the leader compares the membership again at the append',
  H17: 'Open the gate again, and fail the call, if the drain exceeds a short time limit',
  H21: 'A leader refuses a leadership transfer while its log has an unapplied cutover entry',
  H24: 'Before it wraps, a new leader applies its no-op and takes an epoch above its row in the registry',
  H25: 'A build that cannot encrypt and decrypt entries refuses the cutover call',
  N2: 'A start takes an epoch above its row in the registry, instead of refusing',
  N5: 'A member reports that it is capable only if it has a KEK, and the leader asks before the bootstrap',
};

/** By clause, the repairs that the scenario of a finding checks besides the one that its page names. */
export const FURTHER_REPAIRS: ReadonlyMap<string, string> = new Map([
  ['repair/append-rule', APPEND_RULE],
  ['repair/derived-identity', 'The leader registers its own id and epoch, whatever the request names'],
  ['repair/honest-outcomes', 'Report an unknown outcome, not a failure, while an appended entry may still commit'],
  ['repair/ok-means-writable', REPAIRS.H12],
  ['repair/sidecar-in-place', 'Refuse to start if the sidecar is ahead of the log, or behind the state machine store'],
]);
