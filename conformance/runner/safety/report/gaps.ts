/** What a run has not tested, and why: by the declaration, by what happened, and by the profile's limits. */
import { count } from '../../../../spec/common/text.js';
import type { SafetyDeclaration } from '../../../protocol/safety.js';
import { hasCutoverCall, newestGeneration } from '../../../suite/safety/features.js';
import { MOST_PROPOSALS } from '../../../suite/safety/stages.js';
import { LONGEST_WINDOW_MS } from '../cases/batching.js';
import { MOST_WRITES } from '../cases/snapshot-schedule.js';
import type { Control } from '../cases/control.js';
import type { Counts, EventCount, Place } from '../oracle/coverage.js';
import type { CrashCoverage } from '../crash/coverage.js';
import { judgedPlaces } from '../oracle/search.js';

/** What the cases of a run have shown, beyond their verdicts. */
export interface Evidence {
  readonly declared: SafetyDeclaration;
  readonly control: Control;
  /** Null: no case was played. */
  readonly counts: Counts | null;
  readonly largeFiles: ReadonlySet<string>;
  readonly foreignLinks: ReadonlySet<string>;
  readonly untested: ReadonlySet<string>;
  /** Null: no crash state was looked for. */
  readonly crashCoverage: CrashCoverage | null;
  readonly searchedKeys: boolean;
  /** The scenarios that passed without reaching their state, with the first event of it that did not happen. */
  readonly unreached: readonly { readonly id: string; readonly missing: string }[];
  readonly deselected: number;
}

/** No store is tested for these. */
const BEYOND_THE_PROFILE = [
  'membership changes and entries, members with an empty disk, backups, older copies of a disk: the profile has none',
  'failed first starts, a second process on a directory, long histories, several groups: the profile has none',
  'client reads, other admin calls, swapped entries, the strength of the cipher and its keys: the profile has none',
];

const LIBRARY_BEHAVIOURS = [
  ['batches', 'batched apply', 'batches'],
  ['lateSnapshots', 'concurrent snapshots', 'late_snapshots'],
  ['lateLeadership', 'late leadership', 'late_notifications'],
  ['dropsProposals', 'dropped proposals', 'dropped_proposals'],
  ['forwardsWrites', 'forwarded writes', 'forwarded_writes'],
  ['readIndex', 'ReadIndex', null],
] as const satisfies [keyof SafetyDeclaration, string, EventCount | null][];

export function gapsOf(evidence: Evidence): string[] {
  const { declared, control, untested, searchedKeys, deselected } = evidence;
  return [
    ...plaintextGaps(evidence),
    ...declared.encryptsBelowRaft === true ? [
      'integrity: below Raft, the suite could damage only plaintext entries, and never edits files',
      'reused key streams, unwrapped data keys: below Raft, the suite cannot tell where a value is',
    ] : [searchedKeys
      ? 'unwrapped data keys that are derived, compressed, deep in large data, or not for AES in GCM, CTR or CBC'
      : 'unwrapped data keys: this run did not search for them'],
    ...untested,
    ...hasCutoverCall(declared) ? [] : [`a cutover call: encryption is ${declared.encryption === 'always'
      ? 'always on' : 'switched on by configuration'}`],
    ...control.proposals > MOST_PROPOSALS ? [`faults after the first ${MOST_PROPOSALS} proposals of the cutover call`]
      : [],
    ...featureGaps(evidence),
    ...control.batchingWindow !== null ? []
      : [`races with a pending write: a write proposed nothing within ${LONGEST_WINDOW_MS} ms; shorten its batching`],
    ...unreachedGaps(evidence),
    ...deselected === 0 ? [] : [`${count(deselected, 'case')} that this run left out`],
    ...evidence.crashCoverage?.gaps(declared)
      ?? ['crashes inside a call, loss of unsynced writes: --crash all tests them'],
    ...BEYOND_THE_PROFILE,
  ];
}

/** Why the search proves nothing in a place; null if it does. */
export function blindness({ declared, control, counts }: Evidence, place: Place): string | null {
  const isSearched = counts !== null && counts.bytes_searched[place] > 0;
  if (control.visible.has(place)) return counts === null || isSearched ? null : 'none was written with encryption on';
  if (!control.written.has(place)) {
    return isSearched ? 'the positive control saw none, so a compressed one would pass' : 'the store wrote none';
  }
  return declared.encryption === 'always' ? 'a constant value added too few incompressible bytes (compressed?)'
    : 'a write from before the cutover was not found either (compressed, or always encrypted?)';
}

const listOf = (names: readonly string[]): string =>
  `${names.slice(0, 4).join(', ')}${names.length > 4 ? ', …' : ''}`;

/** One line for each event that did not happen, whichever node it was expected of. */
function unreachedGaps({ unreached, control }: Evidence): string[] {
  const idsByReason = new Map<string, string[]>();
  for (const { id, missing } of unreached) {
    const reason = whyNot(missing.replace(/^n\d /, ''), control);
    idsByReason.set(reason, [...idsByReason.get(reason) ?? [], id.replace(/^safety\//, '')]);
  }
  return [...idsByReason].map(([reason, ids]) =>
    `the state of ${count(ids.length, 'scenario')} (${listOf(ids)}): ${reason}`);
}

function whyNot(action: string, { snapshotSchedule }: Control): string {
  if (action.includes('snapshot') && snapshotSchedule === 'beyond-the-limit') {
    return `the store took no snapshot within ${MOST_WRITES} writes; lower its threshold for the test`;
  }
  if (action.includes('snapshot') && snapshotSchedule === 'own') {
    return 'the store takes snapshots on its own schedule, and took none at the index that is needed';
  }
  if (action === 'appends out of order') return 'no two proposals were pending at once';
  return `after the steps that should lead to it, no node ${action}`;
}

function plaintextGaps(evidence: Evidence): string[] {
  const { declared, control } = evidence;
  const places = judgedPlaces(declared).filter((place) => place !== 'snapshots' || declared.snapshots);
  const gaps = places.flatMap((place) => {
    const why = blindness(evidence, place);
    return why === null ? [] : `plaintext in ${place}: ${why}`;
  });
  if (!declared.encryptsState) {
    return [...gaps, 'plaintext in snapshots and files: the store does not claim to encrypt them'];
  }
  if (declared.encryptsBelowRaft === true) gaps.push('plaintext in entries and snapshots: allowed below Raft');

  const of = (field: 'largeFiles' | 'foreignLinks'): string[] =>
    [...new Set([...control[field], ...evidence[field]])].sort();
  const unseen = of('largeFiles').filter((source) => !control.visible.has(`file ${source}`));
  const links = of('foreignLinks');
  const reasons = [
    [unseen.filter((source) => control.largeFiles.has(source)), 'found no value there (compressed?)'],
    [unseen.filter((source) => !control.largeFiles.has(source)), 'never made the store fill such a file'],
  ] as const;
  for (const [sources, reason] of control.visible.has('files') ? reasons : []) {
    if (sources.length > 0) gaps.push(`plaintext in files named ${listOf(sources)}: the positive control ${reason}`);
  }
  if (links.length > 0) {
    gaps.push(`plaintext in files behind the symbolic link ${listOf(links)}: it leaves the directory of the scenario`);
  }
  return gaps;
}

/** What the store lacks, and what it declares and never did. */
function featureGaps({ declared, counts }: Evidence): string[] {
  const ifNone = (name: EventCount, gap: string): string[] => counts?.[name] === 0 ? [gap] : [];
  const snapshots = ifNone('snapshots_taken', 'compaction and snapshot installs: no snapshot was taken');
  const upgrades = 'upgrades, mixed versions, master key rotation';
  const leftOut = LIBRARY_BEHAVIOURS.filter(([field]) => declared[field] !== true).map(([, words]) => words);
  return [
    ...hasCutoverCall(declared) ? ifNone('cutovers', 'the cutover: none was acknowledged') : [],
    ...!declared.snapshots ? ['compaction and snapshot installs: the store has no snapshots']
      : snapshots.length > 0 ? snapshots : ifNone('snapshots_installed', 'snapshot installs: none happened'),
    ...declared.rotation ? ifNone('rotations', 'key rotation: none was acknowledged')
      : ['key rotation: the store has none'],
    ...declared.timers ? ifNone('timer_entries', 'entries from timers: no timer proposed one')
      : ['timers: the store has no tick'],
    ...newestGeneration(declared) > 0 ? ifNone('upgrades', `${upgrades}: no node was upgraded`)
      : [`${upgrades}: the adapter names no earlier generations`],
    ...leftOut.length === 0 ? [] : [`${leftOut.join(', ')}: no opt-in`],
    ...LIBRARY_BEHAVIOURS.flatMap(([field, words, name]) =>
      declared[field] === true && name !== null ? ifNone(name, `${words}: none happened`) : []),
  ];
}
