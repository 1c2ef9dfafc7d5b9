/** What a run has not tested, and why: by the declaration, by what happened, and by the profile's limits. */
import { count } from '../../../spec/common/text.js';
import type { SafetyDeclaration } from '../../protocol/safety.js';
import { FIELD_OF_METHOD } from '../adapter/declaration.js';
import { hasCutoverCall, newestGeneration } from '../suite/features.js';
import { MOST_PROPOSALS } from '../suite/stages.js';
import { LONGEST_WINDOW_MS } from '../cases/batching.js';
import { MOST_WRITES } from '../cluster/own-schedule.js';
import type { Control } from '../cases/control.js';
import { earlyEndOf } from '../cases/positive-control.js';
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
  /** A node keeps its own log, and has not shown it after a restart. */
  readonly hidesLog: boolean;
  readonly searchedKeys: boolean;
  /** The scenarios that passed without reaching their state, with the first event of it that did not happen. */
  readonly unreached: readonly { readonly id: string; readonly missing: string }[];
  readonly deselected: number;
  readonly endedEarly: number;
}

/** What is not tested until the adapter opts in. */
export interface OptIn {
  readonly what: string;
  /** As the kit for TypeScript names it. */
  readonly field: string;
  /** As the protocol names it, if that differs. */
  readonly protocol?: string | undefined;
}

export const optInWords = ({ field, protocol }: OptIn): string =>
  protocol === undefined ? field : `${field} (without a kit: ${protocol})`;

/** What a run has not tested, by who can change that. */
export interface Gaps {
  readonly adapter: OptIn[];
  /** What this store did not do, or this run left out. */
  readonly run: string[];
  /** What the profile cannot test. */
  readonly profile: string[];
}

/** No store is tested for these. spec/safety/properties.md explains them. */
const BEYOND_THE_PROFILE = [
  'membership changes and entries', 'client reads', 'members with an empty disk', 'backups of a single node',
  'failed first starts', 'a second process on a directory', 'long histories', 'several groups', 'other admin calls',
  'whether a rotation has changed the key', 'swapped or replayed entries', 'a checksum in place of a tag',
  'compression inside the cipher', 'a misused cipher behind compression other than gzip',
  'the strength of the cipher and its keys',
  'a reused key stream of less than 1 KiB in snapshots and files',
  'a key of all zeros in snapshots and files, unless it is for AES',
  'a leaked data key that is derived, compressed or in the middle of a large file',
  'a leaked data key of a cipher other than AES-GCM, AES-CTR and AES-CBC',
  'races with background work that ends before the node is idle',
  'outages of a key service', 'I/O errors', 'downgrades', 'restores into another cluster',
  'switching encryption off', 'restarts of a part of a node',
];
const BEYOND_THE_PROFILE_BELOW_RAFT = [
  'integrity: below Raft, the suite could damage only plaintext entries, and never edits files',
  'unwrapped data keys: below Raft, the suite cannot tell where a value is',
  'plaintext in entries and snapshots: allowed below Raft',
];

const LIBRARY_BEHAVIOURS = [
  ['batches', 'batched apply', 'applyBatch', 'batches'],
  ['lateSnapshots', 'concurrent snapshots', 'beginSnapshot', 'late_snapshots'],
  ['lateLeadership', 'late leadership', 'lateLeadership', 'late_notifications'],
  ['dropsProposals', 'dropped proposals', 'dropsProposals', 'dropped_proposals'],
  ['forwardsWrites', 'forwarded writes', 'forwardsWrites', 'forwarded_writes'],
  ['readIndex', 'ReadIndex', 'readIndex', null],
] as const satisfies [keyof SafetyDeclaration, what: string, field: string, EventCount | null][];

const UPGRADES = 'upgrades, mixed versions, master key rotation';

export function gapsOf(evidence: Evidence): Gaps {
  const { declared, control, untested, searchedKeys, deselected, endedEarly, crashCoverage } = evidence;
  const isBelowRaft = declared.encryptsBelowRaft === true;
  return {
    adapter: optInsOf(evidence),
    run: [
      ...plaintextGaps(evidence),
      ...searchedKeys || isBelowRaft ? [] : ['unwrapped data keys: this run did not search for them'],
      ...untested,
      ...control.proposals <= MOST_PROPOSALS ? []
        : [`faults after the first ${MOST_PROPOSALS} proposals of the cutover call`],
      ...absentEvents(evidence),
      ...control.batchingWindow !== null ? []
        : [`races with a pending write: a write proposed nothing within ${LONGEST_WINDOW_MS} ms; shorten its batching`],
      ...unreachedGaps(evidence),
      ...endedEarly === 0 ? [] : [`the later steps of ${count(endedEarly, 'case')}: a known failure ended the case`],
      ...deselected === 0 ? [] : [`${count(deselected, 'case')} that this run left out`],
      ...crashCoverage?.gaps(declared) ?? [],
    ],
    profile: [
      ...BEYOND_THE_PROFILE, ...isBelowRaft ? BEYOND_THE_PROFILE_BELOW_RAFT : [],
      ...hasCutoverCall(declared) ? [] : [`a cutover call: encryption is ${declared.encryption === 'always'
        ? 'always on' : 'switched on by configuration'}`],
    ],
  };
}

/** All gaps as one list, for readers of `not_tested`. */
export const gapLines = ({ adapter, run, profile }: Gaps): string[] => [
  ...adapter.map((one) => `${one.what}: needs ${optInWords(one)}`), ...run,
  ...profile.map((what) => what.includes(': ') ? what : `${what}: beyond the profile`),
];

function optInsOf({ declared, crashCoverage, hidesLog }: Evidence): OptIn[] {
  const hasCrashed = (crashCoverage?.taken ?? 0) > 0;
  const all: [isOn: boolean | undefined, what: string, field: string, protocol?: string][] = [
    [declared.encryptsState, 'plaintext in snapshots and files', 'encryptsState'],
    [declared.snapshots, 'compaction and snapshot installs', 'snapshot and restore', 'snapshots'],
    [declared.rotation, 'key rotation', 'rotateKey'],
    [declared.timers, 'timers and background work', 'tick'],
    [newestGeneration(declared) > 0, UPGRADES, 'earlierGenerations'],
    [declared.digests, 'replicated state other than values', 'digest'],
    [declared.loadsLog, 'a restore from a backup', 'loadsLog, which a newer kit has'],
    ...LIBRARY_BEHAVIOURS.map(([flag, what, field]): [boolean | undefined, string, string] =>
      [declared[flag], what, field]),
    [crashCoverage !== null, 'crashes inside a call, loss of unsynced writes', '--crash all'],
    [!hasCrashed || declared.syncs, 'power loss', 'syncs'],
    [!hidesLog && crashCoverage?.hidesLog !== true, 'entries that the store loses from its own log', 'readLog',
      'loadsLog, and entries in the reply to log.read'],
    [!hasCrashed || !declared.snapshots || declared.ownSnapshot, "a crash that loses the store's own snapshot",
      'ownSnapshot'],
  ];
  return all.filter(([isOn]) => isOn !== true)
    .map(([, what, field, protocol = FIELD_OF_METHOD.get(field)]) => ({ what, field, ...protocol && { protocol } }));
}

/** Why the search proves nothing in a place; null if it does. */
export function blindness({ declared, control, counts }: Evidence, place: Place): string | null {
  const earlyEnd = earlyEndOf(control, place);
  if (earlyEnd !== null) return earlyEnd;
  const isSearched = counts !== null && counts.bytes_searched[place] > 0;
  if (control.visible.has(place)) {
    if (counts !== null && !isSearched) return 'none was written with encryption on';
    return control.visibleLong.has(place) ? null
      : 'a long constant value added too few incompressible bytes (are long values compressed?)';
  }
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
    const reason = id.includes('rotat') && control.rotatesLocally ? 'a rotation proposes no entry in this store'
      : whyNot(missing.replace(/^n\d /, ''), control);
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
  if (!declared.encryptsState) return gaps;

  const of = (field: 'largeFiles' | 'foreignLinks'): string[] =>
    [...new Set([...control[field], ...evidence[field]])].sort();
  const unseen = of('largeFiles').filter((source) => !control.visible.has(`file ${source}`));
  const links = of('foreignLinks');
  const reasons = [
    [unseen.filter((source) => control.largeFiles.has(source)), 'found no value there (compressed?)'],
    [unseen.filter((source) => !control.largeFiles.has(source)), 'wrote too little to such a file to test the search'],
  ] as const;
  for (const [sources, reason] of control.visible.has('files') ? reasons : []) {
    if (sources.length > 0) gaps.push(`plaintext in files named ${listOf(sources)}: the positive control ${reason}`);
  }
  if (links.length > 0) {
    gaps.push(`plaintext in files behind the symbolic link ${listOf(links)}: it leaves the directory of the scenario`);
  }
  return gaps;
}

/** What the store declares, and never did. */
function absentEvents({ declared, counts }: Evidence): string[] {
  const ifNone = (isDeclared: boolean | undefined, name: EventCount | null, gap: string): string[] =>
    isDeclared === true && name !== null && counts?.[name] === 0 ? [gap] : [];
  const snapshots =
    ifNone(declared.snapshots, 'snapshots_taken', 'compaction and snapshot installs: no snapshot was taken');
  return [
    ...ifNone(hasCutoverCall(declared), 'cutovers', 'the cutover: none was acknowledged'),
    ...snapshots,
    ...ifNone(declared.snapshots && snapshots.length === 0, 'snapshots_installed', 'snapshot installs: none happened'),
    ...ifNone(declared.rotation, 'rotations', 'key rotation: none was acknowledged'),
    ...ifNone(declared.timers, 'timer_entries', 'entries from timers: no timer proposed one'),
    ...ifNone(newestGeneration(declared) > 0, 'upgrades', `${UPGRADES}: no node was upgraded`),
    ...LIBRARY_BEHAVIOURS.flatMap(([flag, what, , name]) => ifNone(declared[flag], name, `${what}: none happened`)),
  ];
}
