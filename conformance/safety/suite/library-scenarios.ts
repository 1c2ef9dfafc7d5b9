/** The scenarios for what real Raft libraries do. A store gets only those that it has opted in to. */
import { NEW, SINCE_0_7, withFields, type Row } from './notation.js';

const CUTOVER = 'n1 acknowledges a cutover';

const BATCHES = withFields({ onlyWith: ['batches'] }, [
  ['batch/across-the-cutover', 'One batch has writes from before and after the cutover',
    'n2 pause, n1 write!, n1 cutover!, n1 write!, n1 overwrite!, n2 resume, n1 sync, n2 elect, n2 write!',
    [CUTOVER, 'n2 applies a batch', 'n2 acknowledges a write']],
  ['batch/across-rotations', 'One batch has two rotations, and writes between them',
    'n1 cutover!, n2 pause, n1 write!, n1 rotate!, n1 write!, n1 rotate!, n1 write!, n2 resume, n1 sync',
    ['n1 acknowledges a rotation', 'n2 applies a batch']],
  ['batch/at-the-leader', 'The leader applies the cutover in one batch with its neighbours',
    'n1 write, n1 cutover, n1 write, n1 sync', ['n1 begins a cutover', 'n1 applies a batch']],
]);

const LATE_SNAPSHOTS = withFields({ onlyWith: ['lateSnapshots'] }, [
  ['late-snapshot/across-the-cutover', 'A snapshot is persisted after the cutover has been applied',
    'n2 delay, n2 compact, n1 write!, n1 cutover!, n1 overwrite!, n2 deliver, n2 restart, n2 elect, n2 write!',
    [CUTOVER, 'n2 persists a snapshot late', 'n2 restarts']],
  ['late-snapshot/across-a-rotation', 'A snapshot is persisted after a rotation has been applied',
    'n1 cutover!, n1 write!, n2 delay, n2 compact, n1 write!, n1 rotate!, n1 write!, n2 deliver, n2 restart',
    ['n1 acknowledges a rotation', 'n2 persists a snapshot late', 'n2 restarts']],
  ['late-snapshot/installed', 'A follower installs a snapshot that was persisted late',
    'n3 partition, n1 write!, n1 delay, n1 compact, n1 write!, n1 cutover!, n1 write!, n1 deliver, n3 heal, n1 sync',
    [CUTOVER, 'n1 persists a snapshot late', 'n3 installs a snapshot']],
  ['late-snapshot/crash', 'A node crashes before it has persisted its snapshot',
    'n1 cutover!, n1 write!, n2 delay, n2 compact, n1 write!, n2 restart', [CUTOVER, 'n2 restarts']],
]);

const LATE_LEADERSHIP = withFields({ onlyWith: ['lateLeadership'] }, [
  ['late-leadership/unapplied', 'A write comes before a new leader has heard of its election, or applied the cutover',
    'n2 pause, n1 cutover!, n2 delay, n2 elect, n2 write, n2 admit, n2 deliver',
    [CUTOVER, 'n2 begins a write', 'n2 learns of its leadership late']],
  ['late-leadership/returns', 'A leader loses and regains its office before it hears of either',
    'n1 delay, n1 pause, n2 elect, n2 cutover!, n1 elect, n1 write, n1 admit, n1 deliver',
    ['n2 acknowledges a cutover', 'n1 begins a write', 'n1 learns of its leadership late']],
  ['late-leadership/during-the-cutover', 'A new leader hears of its election in the middle of its cutover',
    'n2 delay, n2 elect, n2 sync, n2 cutover, n2 admit, n2 deliver, n2 write, n2 admit, n2 sync, n2 write!!',
    ['n2 begins a cutover', 'n2 learns of its leadership late', 'n2 acknowledges a write']],
  ['late-leadership/timer', 'Timers fire at a deposed leader that has not heard of it',
    'n1 cutover!, n1 delay, n2 elect, n2 write!, n1 tick, n1 deliver',
    ['n2 is elected', 'n1 runs its timers', 'n1 learns of its leadership late']],
]);

/** A new leader applies its no-op, and proposes whatever it needs in its term. */
const firstProposalOf = (node: string, peer: string): string =>
  `${node} elect, ${node} replicate ${peer}, ${node} commit, ${node} apply, ${node} write`;

const DROPS = withFields({ onlyWith: ['dropsProposals'] }, [
  ['drop/write', 'Raft drops a write, and a cutover follows', 'n1 write, n1 drop, n1 cutover!!, n1 write!!',
    ['n1 drops a proposal', 'n1 acknowledges a write']],
  ['drop/rotation', 'Raft drops a rotation', 'n1 cutover!, n1 rotate, n1 drop, n1 sync, n1 write!!, n2 restart',
    ['n1 begins a rotation', 'n1 drops a proposal', 'n1 acknowledges a write']],
  ['drop/first-of-the-cluster', 'Raft drops the first proposal of a new cluster', 'n1 drop, n1 cutover!!, n1 write!!',
    ['n1 drops a proposal', 'n1 acknowledges a write'], { start: firstProposalOf('n1', 'n2') }],
  ['drop/first-of-a-term', 'Raft drops the first proposal of a new leader',
    `n1 cutover!, ${firstProposalOf('n2', 'n1')}, n2 drop, n2 write!!`,
    [CUTOVER, 'n2 drops a proposal', 'n2 acknowledges a write']],
  ['drop/timer', 'Raft drops what a timer has proposed', 'n1 cutover!, n1 tick, n1 drop, n1 write!!',
    ['n1 runs its timers', 'n1 drops a proposal', 'n1 acknowledges a write']],
]);

const FORWARDS = withFields({ onlyWith: ['forwardsWrites'] }, [
  ['forward/unapplied', 'A follower that has not applied the cutover forwards a write',
    'n2 pause, n1 cutover!, n2 forward, n1 sync, n2 resume, n1 sync',
    [CUTOVER, 'n2 begins a forwarded write', 'n2 acknowledges a write']],
  ['forward/during-the-cutover', 'Forwarded writes arrive before and after the cutover entry is appended',
    'n2 forward, n1 cutover, n1 admit 2, n3 forward, n1 sync', ['n1 begins a cutover', 'n3 begins a forwarded write']],
  ['forward/unapplied-rotation', 'A follower that has not applied a rotation forwards a write',
    'n1 cutover!, n2 pause, n1 rotate!, n2 forward, n1 sync, n2 resume, n1 sync',
    ['n1 acknowledges a rotation', 'n2 acknowledges a write']],
  ['forward/overwrite', 'An overwrite is forwarded to a new leader that has not applied the last one',
    'n1 cutover!, n2 pause, n3 pause, n1 overwrite!, n2 elect, n2 replicate n3, n3 forward overwrite, n2 admit'
    + ', n2 resume, n3 resume, n2 sync', ['n2 is elected with unapplied entries', 'n3 begins a forwarded write']],
  ['forward/partition', 'A follower cannot reach the leader', 'n1 cutover!, n2 partition, n2 forward, n1 sync',
    [CUTOVER, 'n2 begins a forwarded write']],
]);

/** A follower that takes a version or a timestamp from its own state gives the newer value the older one. */
const FORWARDED_OVERWRITES = ([['plaintext', ''], ['encrypted', 'n1 cutover!, ']] as const)
  .flatMap(([form, cutover]) => ([
    ['stalled', 'has stalled', ''],
    ['stalled-after-a-timer', "has stalled after the leader's timer", 'n1 tick 1000, n1 sync, '],
  ] as const).map(([id, words, timer]): Row => [
    `forward/${form}-${id}`, `A key is overwritten (${form}) at the leader, and then through a follower that ${words}`,
    `${cutover}${timer}n2 pause, n1 overwrite!, n2 forward overwrite, n1 sync, n2 resume, n1 sync`,
    ['n1 begins an overwrite', 'n1 acknowledges a write', 'n2 begins a forwarded write', 'n2 acknowledges a write'],
    { ...SINCE_0_7, onlyWith: form === 'plaintext' ? ['forwardsWrites', 'a cutover call'] : ['forwardsWrites'] },
  ]));

/** ReadIndex needs no scenario of its own: in those at the stage `appended`, the log is ahead of the commit index. */
export const libraryRows = (): Row[] =>
  withFields(NEW, [...BATCHES, ...LATE_SNAPSHOTS, ...LATE_LEADERSHIP, ...DROPS, ...FORWARDS, ...FORWARDED_OVERWRITES]);
