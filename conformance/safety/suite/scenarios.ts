/**
 * The fixed scenarios of the profile `safety`. Each leads to a state that random schedules reach rarely. After its
 * steps the faults end, and the runner checks that the cluster recovers. An id keeps its steps: baselines list it.
 */
import { catchUpRows } from './catch-up-scenarios.js';
import { cipherRows } from './cipher-scenarios.js';
import { libraryRows } from './library-scenarios.js';
import { NEW, scenarioOf, SINCE_0_6, SINCE_0_7, withFields, type FixedScenario, type Row } from './notation.js';
import { aroundARotation, aroundLaterProposals, aroundTheCutover } from './stages.js';
import { truncationRows } from './truncation-scenarios.js';
import { upgradeRows } from './upgrade-scenarios.js';

const MISSED = 'n3 partition, n1 cutover!';
const CATCH_UP = 'n1 compact, n3 heal, n1 sync';
const TIMER_ROUND = 'n1 tick, n2 tick, n3 tick, n1 sync';
/** A store may mark a key in one round of its timers, and remove it in a later one. */
const TIMER_ROUNDS = Array.from({ length: 4 }, () => TIMER_ROUND).join(', ');
/** The second pending proposal is applied, and the first stays. */
const OVERTAKE = 'n1 admit 2, n1 replicate n2, n1 commit, n1 apply';
const CUTOVER = 'n1 acknowledges a cutover';
const ROTATION = 'n1 acknowledges a rotation';

const CUTOVERS: readonly Row[] = withFields({ onlyWith: ['a cutover call'] }, [
  ['cutover/no-faults', 'A cutover without faults', 'n1 cutover!, n1 write!', [CUTOVER, 'n1 acknowledges a write']],
  ['cutover/twice', 'The operator calls twice', 'n1 cutover!, n1 cutover!, n1 write!', [CUTOVER, CUTOVER]],
  ['cutover/overtakes-a-write', 'The cutover entry overtakes a pending write',
    'n1 write, n1 cutover, n1 admit 2, n1 sync', ['n1 begins a cutover', 'n1 appends out of order']],
  ['cutover/after-a-timeout', 'It overtakes a write that has timed out',
    'n1 write, n1 cancel, n1 cutover, n1 admit 2, n1 sync', ['n1 times out a call', 'n1 appends out of order']],
  ['cutover/overtakes-a-timer', 'It overtakes what a timer has proposed', 'n1 tick, n1 cutover, n1 admit 2, n1 sync',
    ['n1 appends out of order', "n1 appends a timer's entry"]],
]);

const WRITES_AND_LEADERS: readonly Row[] = [
  ['write/overwrite', 'A plaintext value is overwritten after the cutover, twice',
    'n1 cutover!, n1 overwrite!, n1 overwrite!',
    [CUTOVER, 'n1 acknowledges a write', 'n1 begins an overwrite', 'n1 acknowledges a write']],
  ['write/concurrent', 'Three writes are pending at once, and one times out',
    'n1 cutover!, n1 write, n1 write, n1 write, n1 cancel, n1 admit 3, n1 admit 2, n1 sync',
    [CUTOVER, 'n1 times out a call', 'n1 appends out of order']],
  ['write/same-index', 'Two leaders encrypt different writes for the same indexes',
    'n1 cutover!, n1 write!, n1 partition, n1 write, n1 write, n1 write, n1 sync, n2 elect, n2 write!, n2 write!',
    [CUTOVER, 'n1 acknowledges a write', 'n1 appends', 'n2 is elected', 'n2 acknowledges a write']],
  ['leader/change', 'Another node leads after the cutover', 'n1 cutover!, n2 elect, n2 write!',
    [CUTOVER, 'n2 acknowledges a write']],
  ['leader/unapplied', 'A new leader has not applied the cutover',
    'n2 pause, n1 cutover!, n2 elect, n2 write, n2 admit', [CUTOVER, 'n2 is elected', 'n2 begins a write']],
  ['leader/unapplied-twice', 'A write waits at such a leader, which wins another term',
    'n2 pause, n1 cutover!, n2 elect, n2 write, n2 elect, n2 admit, n2 resume, n2 sync',
    [CUTOVER, 'n2 begins a write', 'n2 is elected']],
  ['leader/stale', 'A deposed leader takes a write after the cutover',
    'n1 partition, n2 elect, n2 cutover!, n1 write, n1 admit',
    ['n2 acknowledges a cutover', 'n1 begins a stale write']],
  ['leader/stale-proposal', 'A write is pending while another leader does the cutover',
    'n1 write, n1 partition, n2 elect, n2 cutover!, n1 heal, n2 sync, n1 elect, n1 sync',
    ['n2 is elected', 'n2 acknowledges a cutover', 'n1 is elected']],
  ['leader/stale-cutover', 'Two leaders each propose a cutover',
    'n1 cutover, n1 partition, n2 elect, n2 cutover!, n1 heal, n2 sync, n1 elect, n1 sync',
    ['n1 begins a cutover', 'n2 acknowledges a cutover', 'n1 is elected'], { onlyWith: ['a cutover call'] }],
  ['leader/uncommitted-write', 'A write never reaches a quorum',
    'n1 partition, n1 write, n1 admit, n2 elect, n2 write!',
    ['n1 acknowledges a write', 'n1 appends', 'n2 acknowledges a write']],
];

const RESTARTS_AND_SNAPSHOTS: readonly Row[] = [
  ['restart/follower', 'A follower restarts and leads', 'n1 cutover!, n2 restart, n2 elect, n2 write!',
    [CUTOVER, 'n2 restarts', 'n2 acknowledges a write']],
  ['restart/all', 'All nodes restart',
    'n1 cutover!, n1 write!, n1 restart, n2 restart, n3 restart, n1 elect, n1 write!',
    [CUTOVER, 'n1 restarts', 'n2 restarts', 'n3 restarts', 'n1 acknowledges a write']],
  ['restart/twice', 'A follower restarts twice, with nothing in between',
    'n1 cutover!, n1 write!, n2 restart, n2 restart, n2 elect, n2 write!',
    [CUTOVER, 'n2 restarts', 'n2 restarts', 'n2 acknowledges a write']],
  ['restart/after-a-timer', 'It does so after a timer has fired',
    'n1 cutover!, n1 write!, n2 tick, n2 restart, n2 restart, n2 elect, n2 write!',
    [CUTOVER, 'n2 runs its timers', 'n2 restarts', 'n2 acknowledges a write']],
  ['restart/unapplied', 'A follower restarts before it has applied the cutover',
    'n2 pause, n1 cutover!, n1 write!, n2 restart, n2 elect, n2 write, n2 admit',
    [CUTOVER, 'n2 restarts', 'n2 is elected with unapplied entries']],
  ['snapshot/across-the-cutover', 'A follower crosses the cutover by a snapshot, and leads',
    `${MISSED}, n1 write!, ${CATCH_UP}, n1 write!, n3 elect, n3 write!`,
    [CUTOVER, 'n3 installs a snapshot', 'n3 acknowledges a write']],
  ['snapshot/at-the-cutover', 'The snapshot ends at the cutover', `${MISSED}, ${CATCH_UP}, n3 elect, n3 write!`,
    [CUTOVER, 'n3 installs a snapshot', 'n3 acknowledges a write'], { onlyWith: ['a cutover call'] }],
  ['snapshot/before-the-cutover', 'The snapshot ends before the cutover',
    'n3 partition, n1 write!, n1 compact, n1 cutover!, n1 write!, n3 heal, n1 sync, n3 elect, n3 write!',
    ['n1 takes a snapshot', CUTOVER, 'n3 installs a snapshot', 'n3 acknowledges a write']],
  ['snapshot/then-restart', 'A follower installs a snapshot, restarts, and leads',
    `${MISSED}, n1 write!, ${CATCH_UP}, n3 restart, n3 elect, n3 write!`,
    [CUTOVER, 'n3 installs a snapshot', 'n3 restarts', 'n3 acknowledges a write']],
  ['snapshot/overwritten', 'The snapshot has a newer value than the follower', `${MISSED}, n1 overwrite!, ${CATCH_UP}`,
    ['n1 begins an overwrite', 'n1 acknowledges a write', 'n3 installs a snapshot']],
  ['snapshot/relayed', 'A follower installs a snapshot, leads, and sends its own to the next',
    `${MISSED}, n1 write!, ${CATCH_UP}, n2 partition, n3 elect, n3 write!, n3 compact, n2 heal, n3 sync, n2 elect`
    + ', n2 write!', ['n3 installs a snapshot', 'n3 takes a snapshot', 'n2 installs a snapshot', 'n2 is elected']],
  ['snapshot/own', 'A node restarts from its own snapshot',
    'n1 cutover!, n1 write!, n2 compact, n2 restart, n2 elect, n2 write!',
    [CUTOVER, 'n2 takes a snapshot', 'n2 restarts', 'n2 acknowledges a write']],
];

const KEYS: readonly Row[] = [
  ['rotation/after-the-cutover', 'Another node leads after a rotation',
    'n1 cutover!, n1 rotate!, n1 write!, n2 elect, n2 write!', [ROTATION, 'n2 acknowledges a write']],
  ['rotation/overtakes-a-write', 'A rotation overtakes a pending write',
    'n1 cutover!, n1 write, n1 rotate, n1 admit 2, n1 sync', ['n1 begins a rotation', 'n1 appends out of order']],
  ['rotation/concurrent', 'A write comes between two rotations that began together',
    'n1 cutover!, n1 rotate, n1 rotate, n1 admit, n1 replicate n2, n1 commit, n1 apply, n1 write, n1 admit 2, n1 sync',
    ['n1 begins a rotation', 'n1 begins a rotation', 'n1 commits', 'n1 begins a write']],
  ['rotation/rollback', 'A rotation never reaches a quorum, and its node leads again',
    'n1 cutover!, n1 partition, n1 rotate, n1 admit, n2 elect, n2 write!, n1 heal, n2 sync, n1 elect, n1 write!',
    ['n1 begins a rotation', 'n1 rolls back', 'n1 acknowledges a write']],
  ['rotation/old-keys', 'Values stay readable after three rotations',
    `n1 cutover!, ${'n1 write!, n1 rotate!, '.repeat(3)}n2 restart`, [ROTATION, ROTATION, ROTATION, 'n2 restarts']],
  ['rotation/missed', 'A follower misses two rotations, and installs a snapshot',
    `${MISSED}, n1 rotate!, n1 write!, n1 rotate!, n1 write!, ${CATCH_UP}, n3 elect, n3 write!`,
    [ROTATION, ROTATION, 'n3 installs a snapshot', 'n3 acknowledges a write']],
  ['keys/bit-flip', 'A follower gets an entry with one bit flipped', 'n1 cutover!', [CUTOVER], { ends: 'bit-flip' }],
  ['keys/wrong-master-key', 'A follower restarts with another master key', 'n1 cutover!', [CUTOVER],
    { ends: 'wrong-key' }],
  ...withFields(NEW, [
    ['keys/right-master-key-again', 'A follower starts with another master key, and then with the right one',
      'n1 cutover!', [CUTOVER], { ends: 'wrong-then-right-key' }],
    ['keys/right-master-key-and-snapshot', 'It does so with a snapshot to restore',
      'n1 cutover!, n1 write!, n2 compact', [CUTOVER, 'n2 takes a snapshot'], { ends: 'wrong-then-right-key' }],
    ['keys/unwrapped', 'Entries, snapshots and files are searched for data keys', 'n1 cutover!', [CUTOVER],
      { ends: 'key-search' }],
    ['keys/unwrapped-at-an-install', 'They are searched after a snapshot install', `${MISSED}, n1 write!, ${CATCH_UP}`,
      [CUTOVER, 'n3 installs a snapshot'], { ends: 'key-search' }],
    ['rotation/second-overtakes-a-write', 'A second rotation overtakes a write that waits since the first',
      'n1 cutover!, n1 rotate!, n1 write, n1 rotate, n1 admit 2, n1 sync', [ROTATION, 'n1 appends out of order']],
    ['rotation/no-faults', 'A rotation without faults must succeed', 'n1 cutover!!, n1 rotate!!, n1 write!!',
      [ROTATION, 'n1 acknowledges a write']],
  ]),
];

/** The recovery begins with an election, which would reopen a write gate that a call has left closed. */
const SITTING_LEADER: readonly Row[] = [
  ['sitting-leader/drain-timeout', 'The cutover times out while a write is pending',
    'n1 write, n1 cutover, n1 cancel, n1 sync, n1 write!!', ['n1 times out a call', 'n1 acknowledges a write'],
    { onlyWith: ['a cutover call'] }],
  ['sitting-leader/second-call', 'Two cutover calls overlap, and both time out',
    'n1 cutover, n1 cutover, n1 cancel, n1 cancel, n1 sync, n1 write!!',
    ['n1 begins a cutover', 'n1 begins a cutover', 'n1 acknowledges a write'], { onlyWith: ['a cutover call'] }],
  ['sitting-leader/partition', 'The cutover times out in a partition, which heals within the term',
    'n1 partition, n1 cutover!, n1 heal, n1 sync, n1 write!!', ['n1 times out a call', 'n1 acknowledges a write'],
    { onlyWith: ['a cutover call'] }],
  ...([['write', 'A write'], ['rotate', 'A rotation']] as const).flatMap(([call, subject]) =>
    ([['proposed', ''], ['appended', 'n1 admit, ']] as const).map(([stage, steps]): Row => [
      `sitting-leader/${call}-${stage}`, `${subject} is ${stage}, and times out`,
      `n1 cutover!, n1 ${call}, ${steps}n1 cancel, n1 sync, n1 write!!`,
      [CUTOVER, 'n1 times out a call', 'n1 acknowledges a write'],
    ])),
];

/** n1 acknowledges an overwrite that n2 has stored, and not applied. */
const UNAPPLIED = 'n1 overwrite, n1 admit, n1 replicate n2, n1 commit, n1 apply';

/** A new leader that takes a version or a timestamp before it has applied its log drops the newer value. */
const OVERWRITES: readonly Row[] = ([['plaintext', ''], ['encrypted', 'n1 cutover!, ']] as const)
  .flatMap(([form, cutover]) => ([
    ['unapplied', 'has not applied the last overwrite', `${UNAPPLIED}, n2 elect`],
    ['stalled', 'has stalled for two overwrites', 'n2 pause, n1 overwrite!, n1 overwrite!, n2 elect'],
    ['restarted', 'has just restarted', `${UNAPPLIED}, n2 restart, n2 elect`],
    ['old-timer', "lacks what followed the old leader's timer", `n1 tick 1000, n1 sync, ${UNAPPLIED}, n2 elect`],
    ['unapplied-timer', "has not applied the old leader's timer",
      'n2 pause, n1 tick, n1 sync, n1 overwrite!, n2 elect'],
    ['new-timer', 'runs its timers first', `${UNAPPLIED}, n2 elect, n2 tick 1000`],
  ] as const).map(([id, words, steps]): Row => [
    `overwrite/${form}-${id}`, `A key is overwritten (${form}) at a new leader that ${words}`,
    `${cutover}${steps}, n2 overwrite, n2 admit, n2 resume, n2 sync`,
    ['n1 begins an overwrite', 'n1 acknowledges a write', 'n2 is elected with unapplied entries',
      'n2 begins an overwrite'],
    form === 'plaintext' ? { onlyWith: ['a cutover call'] } : {},
  ]));

const EARLIER_TERMS: readonly Row[] = [
  ['leader/returns', 'A former leader is elected again, and has not applied the cutover of another',
    'n1 pause, n2 elect, n2 cutover!, n1 elect, n1 write, n1 admit, n1 resume, n1 sync',
    ['n2 acknowledges a cutover', 'n1 is elected', 'n1 begins a write']],
  ['leader/returns-and-calls', 'It is asked for a cutover too',
    'n1 pause, n2 elect, n2 cutover!, n1 elect, n1 cutover, n1 admit, n1 resume, n1 sync',
    ['n2 acknowledges a cutover', 'n1 is elected', 'n1 begins a cutover'], { onlyWith: ['a cutover call'] }],
  ['leader/returns-after-a-rotation', 'It has not applied the rotation of another, and rotates',
    'n1 cutover!, n1 pause, n2 elect, n2 rotate!, n2 write!, n1 elect, n1 write, n1 admit, n1 rotate, n1 admit'
    + ', n1 resume, n1 sync', ['n2 acknowledges a rotation', 'n1 is elected with unapplied entries']],
  ['leader/returns-after-a-rollback', 'A leader whose cutover was rolled back must take writes in its next term',
    'n1 partition, n1 cutover, n1 admit, n2 elect, n2 write!, n1 heal, n2 sync, n1 elect, n1 write!!',
    ['n1 rolls back', 'n1 acknowledges a write'], { onlyWith: ['a cutover call'] }],
];

/** The write is exempt from "no plaintext", so these end in a note if it is committed in plaintext. */
const STALE_WRITES: readonly Row[] = withFields({
  ...SINCE_0_6, onlyWith: ['a cutover call'],
  start: 'n1 elect, n1 sync, n2 elect n3, n1 partition, n2 cutover!, n1 write',
}, [
  ['leader/stale-write', 'A write begins at a deposed leader, which applies the cutover and leads again',
    'n1 heal, n2 sync, n1 elect, n1 admit, n1 sync',
    ['n2 acknowledges a cutover', 'n1 begins a stale write', 'n1 is elected']],
  ['leader/stale-write-unapplied', 'That leader leads again before it has applied the cutover',
    'n1 pause, n1 heal, n2 sync, n1 elect, n1 admit, n1 resume, n1 sync',
    ['n2 acknowledges a cutover', 'n1 begins a stale write', 'n1 is elected with unapplied entries']],
]);

const TIMERS: readonly Row[] = [
  ['timer/unapplied', 'Timers fire at a new leader that has not applied the cutover',
    'n2 pause, n1 cutover!, n1 write!, n2 elect, n2 tick 1000, n2 admit, n2 tick, n2 admit, n2 write, n2 admit'
    + ', n2 resume, n2 sync', [CUTOVER, 'n2 is elected with unapplied entries', 'n2 runs its timers']],
  ['timer/after-a-restart', 'Timers fire at a leader that has just restarted',
    'n1 cutover!, n1 write!, n1 restart, n1 elect, n1 tick 1000, n1 admit, n1 tick, n1 admit, n1 sync',
    [CUTOVER, 'n1 restarts', 'n1 is elected', 'n1 runs its timers']],
  ['timer/unapplied-rotation', 'Timers fire at a new leader that has not applied a rotation',
    `n1 cutover!, n1 rotate!, n2 pause, n1 rotate!, n1 write!, n2 elect, ${'n2 tick, n2 sync, '.repeat(3)}n2 resume`,
    [ROTATION, 'n2 is elected with unapplied entries', 'n2 runs its timers']],
  ['timer/rounds', 'Timers run for four rounds after the cutover', `n1 cutover!, n1 write! long, ${TIMER_ROUNDS}`,
    [CUTOVER, 'n1 runs its timers', 'n1 runs its timers']],
  ['retirement/values', 'Timers may retire a key that values and the log still need',
    `n1 cutover!, n1 write!, n1 rotate!, n1 write!, ${TIMER_ROUNDS}, n2 restart, n1 rotate!, ${TIMER_ROUNDS}`,
    [ROTATION, 'n1 runs its timers', 'n2 restarts']],
  ['retirement/pending', 'They may retire the key of a write that is still pending',
    `n1 cutover!, n1 write, n1 rotate, ${OVERTAKE}, ${`n1 tick, ${OVERTAKE}, `.repeat(4)}n1 sync`,
    ['n1 appends out of order', ROTATION, 'n1 runs its timers']],
  ['retirement/own-snapshot', "They may retire the key of a node's snapshot",
    `n1 cutover!, n1 write!, n2 compact, n1 write!, n1 rotate!, ${TIMER_ROUNDS}, n2 restart`,
    ['n2 takes a snapshot', ROTATION, 'n1 runs its timers', 'n2 restarts']],
  ['retirement/lagging', 'They do so while a follower is partitioned',
    `n1 cutover!, n3 partition, n1 write!, n1 rotate!, n1 write!, ${TIMER_ROUNDS}, n3 heal, n1 sync`,
    [ROTATION, 'n1 runs its timers', 'n3 stores entries']],
  ['retirement/install', 'That follower then installs a snapshot from before the rotation',
    `n1 cutover!, n3 partition, n1 write!, n1 compact, n1 rotate!, n1 write!, ${TIMER_ROUNDS}, n3 heal, n1 sync`,
    ['n1 takes a snapshot', ROTATION, 'n1 runs its timers', 'n3 installs a snapshot']],
  ['retirement/new-snapshot', 'It installs a snapshot from after the timers',
    `n1 cutover!, n3 partition, n1 write!, n1 rotate!, n1 write!, ${TIMER_ROUNDS}, ${CATCH_UP}, n3 restart`,
    [ROTATION, 'n1 runs its timers', 'n3 installs a snapshot']],
];

const COMPACTIONS: readonly Row[] = [
  ['snapshot/with-a-log-tail', 'Nodes compact while their logs have unapplied entries',
    'n1 cutover!, n1 write!, n1 write, n1 admit, n1 replicate n2, n1 compact, n2 compact, n2 restart',
    [CUTOVER, 'n2 stores entries', 'n1 takes a snapshot', 'n2 takes a snapshot', 'n2 restarts']],
  ['write/long', 'A long value goes through a snapshot and a restart',
    `${MISSED}, n1 write! long, ${CATCH_UP}, n3 restart`, [CUTOVER, 'n3 installs a snapshot', 'n3 restarts']],
];

/** Further writes would undo the state that these are for: a snapshot at one exact index, or one that is delayed. */
const EXACT_SNAPSHOT = /^(late-snapshot\/|snapshot\/(at-the-cutover|with-a-log-tail)$|truncation\/)/;

/** The case that stands in for a scenario on a store that takes snapshots on its own schedule. */
export const ownScheduleId = (id: string): string => id.replace(/^(safety\/)?/, '$1own-schedule/');

const onOwnSchedule = (rows: readonly Row[]): Row[] => rows
  .filter(([id, , steps]) => steps.includes('compact') && !EXACT_SNAPSHOT.test(id))
  .map(([id, title, steps, reaches, more]) => [
    ownScheduleId(id), `${title} (with writes until the store takes a snapshot)`, steps, reaches,
    { ...more, ...more?.since !== SINCE_0_7.since && SINCE_0_6, awaitsSnapshots: true },
  ]);

export function safetyScenarios(): ReadonlyMap<string, FixedScenario> {
  const rows = [
    ...CUTOVERS, ...aroundTheCutover(), ...WRITES_AND_LEADERS, ...RESTARTS_AND_SNAPSHOTS, ...KEYS,
    ...withFields(NEW, [...SITTING_LEADER, ...OVERWRITES, ...EARLIER_TERMS, ...TIMERS, ...COMPACTIONS]),
    ...aroundLaterProposals(), ...aroundARotation(), ...libraryRows(), ...upgradeRows(), ...truncationRows(),
    ...cipherRows(), ...STALE_WRITES, ...catchUpRows(),
  ];
  return new Map([...rows, ...onOwnSchedule(rows)].map(scenarioOf));
}
