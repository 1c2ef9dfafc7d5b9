/**
 * How the findings show under the profile `safety`. `cutcheck explain` prints these rows, and spec/findings/README.md
 * has them as a table. A symptom suggests a finding, and does not prove it: another store may fail for another cause.
 */

/** Where a case has shown its symptom. Tests replay the last two; runs of elastickv cannot be repeated here. */
export type Witness = 'elastickv' | 'elastickv, in a variant' | '`upstream`' | 'a test store';

export interface FindingSymptom {
  readonly case: string;
  /** The property that is violated, or under which the note is printed. */
  readonly property: 'no-halt' | 'no-divergence' | 'no-lost-write' | 'no-plaintext' | 'progress';
  readonly symptom: string;
  readonly finding: keyof typeof REPAIRS;
  readonly seenOn: readonly Witness[];
}

/** Both halves of `repair/append-rule`. Either alone lets a replica halt. */
export const APPEND_RULE = 'A leader makes two checks, atomically with each append. While its log has an unapplied '
  + 'cutover entry, it refuses every proposal. After the cutover has taken effect, it refuses plaintext';

/** The repair in one sentence, without the formats of Stage 6E. The page of a finding has the rule. */
export const REPAIRS = {
  H2: APPEND_RULE,
  H3: 'A snapshot carries the cutover index, and the install adopts it',
  H5: APPEND_RULE,
  H8: APPEND_RULE,
  H10: 'Skip the key entries that the node has applied before',
  H12: 'Release the gate when the call ends, and let the log keep it closed',
  H13a: 'Before each compaction, record that the keys are complete up to its index',
  H13c: 'The install makes the cutover index of the snapshot durable',
  H16: 'Fetch missing keys from the leader before the install',
  N1: 'Keep the epoch when the bootstrap is replayed, and start above the registry',
  N6: 'Start the nonce counter of each process at a random number',
  N9: 'Only the leader chooses the timestamp of a write, after its read barrier',
  N10: 'Fetch missing keys before the install, and adopt the active keys of the snapshot',
  N11: 'Write a temporary file, fsync it, rename it, and fsync the directory',
} as const;

const BOTH: readonly Witness[] = ['elastickv', '`upstream`'];
const SECOND_CUTOVER = 'replicas halt at a second cutover entry (`ErrRaftUnwrapFailed`)';
const CLOSED_GATE = 'the leader refuses every write after a cancelled cutover (`ErrEnvelopeCutoverInProgress`)';
const MISSING_WRITES = 'after a snapshot install, a replica lacks every later write';
const NO_KEYS = 'a node that installed a snapshot halts at the cutover entry, or after it';
const OLD_VALUE = 'an overwrite is acknowledged, and the key keeps its old value';

type Row = readonly [
  id: string, property: FindingSymptom['property'], symptom: string, finding: FindingSymptom['finding'],
  seenOn: readonly Witness[],
];

const ROWS: readonly Row[] = [
  ['timer/unapplied', 'no-halt', "replicas halt at a new leader's plaintext entry (`ErrRaftUnwrapFailed`)", 'H2', BOTH],
  ['appended/retry', 'no-halt', SECOND_CUTOVER, 'H5', ['`upstream`']],
  ['proposal-2/appended/retry', 'no-halt', SECOND_CUTOVER, 'H5', ['elastickv']],
  ['leader/stale-proposal', 'no-halt',
    'replicas halt at a plaintext write from an earlier term (`ErrRaftUnwrapFailed`)', 'H8', BOTH],
  ['random/seed-7', 'no-halt', 'after a rotation, a node halts when it replays the bootstrap', 'H10', ['elastickv']],
  ['restart/follower', 'no-halt',
    'a node refuses to start, since its epoch has gone back (`ErrLocalEpochRollback`)', 'N1', ['elastickv']],
  ['snapshot/own', 'no-halt', 'a node refuses to start after it has compacted its log', 'H13a', BOTH],
  ['snapshot/then-restart', 'no-halt',
    'a node refuses to start after a snapshot install (`ErrEnvelopeCutoverDivergence`)', 'H13c', BOTH],
  ['late-partition/rotation', 'no-halt', 'after a snapshot install, a node halts at an unknown key (`ErrUnknownKeyID`)',
    'H16', ['elastickv, in a variant']],
  ['random/seed-62', 'no-halt', NO_KEYS, 'N10', ['elastickv']],
  ['late-partition/proposal-1', 'no-halt', NO_KEYS, 'N10', ['a test store']],
  ['power-loss/start', 'no-halt', 'a node refuses to start, since a file from its first start is torn', 'N11',
    ['elastickv', 'a test store']],
  ['snapshot/across-the-cutover', 'no-divergence', MISSING_WRITES, 'H3', BOTH],
  ['late-partition/lagging', 'no-divergence', MISSING_WRITES, 'H3', ['elastickv, in a variant', '`upstream`']],
  ['overwrite/plaintext-old-timer', 'no-lost-write', `at a new leader, ${OLD_VALUE}`, 'N9',
    ['elastickv, in a variant', 'a test store']],
  ['forward/plaintext-stalled-after-a-timer', 'no-lost-write', `through a follower, ${OLD_VALUE}`, 'N9',
    ['elastickv, in a variant', 'a test store']],
  ['snapshot/at-the-cutover', 'no-plaintext', 'a node installs a snapshot, leads, and writes plaintext', 'H3', BOTH],
  ['key-stream/restore', 'no-plaintext', 'only a note: after a restore, a key stream is used again', 'N6', BOTH],
  ['proposed/sitting-leader', 'progress', CLOSED_GATE, 'H12', ['`upstream`']],
  ['proposal-2/proposed/sitting-leader', 'progress', CLOSED_GATE, 'H12', ['elastickv']],
];

export const FINDING_SYMPTOMS: readonly FindingSymptom[] = ROWS
  .map(([id, property, symptom, finding, seenOn]) => ({ case: `safety/${id}`, property, symptom, finding, seenOn }));

export const symptomsOf = (finding: string): FindingSymptom[] =>
  FINDING_SYMPTOMS.filter((row) => row.finding === finding);
