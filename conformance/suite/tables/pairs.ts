/**
 * Event × event: all ordered pairs of what can happen to one node.
 *
 * The events are the operations of the protocol, once for each outcome. An event does only what the protocol demands
 * before it, and nothing after it, so the second meets whatever the first has left open.
 */
import type { Payload } from '../scenarios/schema.js';
import { History } from './history.js';
import { pairEnding } from './pair-ending.js';
import { MAY_REFUSE, type Cell } from './script.js';

interface Event {
  readonly title: string;
  /** Default: it can always happen. */
  readonly when?: (cell: History) => boolean;
  readonly happen: (cell: History) => unknown;
}

const isPlaintext = (cell: History): boolean => !cell.keyState().isEncrypted;
const canCall = (cell: History): boolean => isPlaintext(cell) && !cell.hasRunningCall;
const hasTail = (cell: History): boolean => cell.hasTail;

/** n1 gets this entry from a new leader, and applies it. */
const applies = (payloadOf: (cell: History) => Payload) => (cell: History): History =>
  cell.send([() => payloadOf(cell)]).sync();

/** The length of the log with which every cell begins. */
const FIRST_ENTRIES = 4;
const OLD_STATE = 'first-state';

const EVENTS = {
  // ── append, commit, apply ─────────────────────────────────────────────────────────────────────────────────
  'lease': { title: 'a lease is applied', happen: applies((cell) => cell.newLease()) },
  'raft-key': { title: 'a new Raft key is applied', happen: applies((cell) => cell.newRotation('raft')) },
  'storage-key': { title: 'a new storage key is applied', happen: applies((cell) => cell.newRotation('storage')) },
  'key-back': {
    title: 'a rotation back to the first Raft key is applied', when: (cell) => cell.keyState().raft !== 'raft-1',
    happen: applies((cell) => cell.newRotation('raft', 'raft-1')),
  },
  'rejected-key': {
    title: 'a rotation is rejected', happen: applies((cell) => cell.newRotation('raft', 'raft-impostor')),
  },
  'storage-cutover': { title: 'the storage cutover is applied', happen: applies((cell) => cell.newCutover('storage')) },
  'cutover': {
    title: 'the cutover entry is applied', when: isPlaintext, happen: applies((cell) => cell.newCutover('raft')),
  },
  'backlog': {
    title: 'entries are committed and not applied',
    happen: (cell) => cell.send([cell.newLease(), cell.newWrite()]).commit(),
  },
  'tail': {
    title: 'three entries arrive and are not committed',
    happen: (cell) => cell.send([cell.newLease(), cell.newWrite(), () => cutoverOrRotation(cell)]),
  },
  'overwrite': {
    title: "a new leader's no-op replaces the uncommitted entries", when: hasTail,
    happen: (cell) => cell.send([], { overwrites: true }).sync(),
  },

  // ── snapshot.install, compact ─────────────────────────────────────────────────────────────────────────────
  'install': {
    title: 'a snapshot from beyond the log is installed',
    happen: (cell) => cell.send([cell.newLease()], { on: 'n2' }).install(),
  },
  'install-cutover': {
    title: 'a snapshot brings the cutover', when: isPlaintext,
    happen: (cell) => cell.send([() => cell.newCutover('raft')], { on: 'n2' }).install(),
  },
  'install-over': {
    title: 'a snapshot replaces the uncommitted entries', when: hasTail,
    happen: (cell) => cell.send([], { on: 'n2', overwrites: true }).install(),
  },
  'install-inside': {
    title: 'a snapshot from inside the log is installed',
    happen: (cell) => cell.send([cell.newLease(), cell.newWrite()]).install(cell.log.length - 1),
  },
  'install-again': {
    title: 'the same snapshot arrives again', when: (cell) => cell.snapshot !== null,
    happen: (cell) => cell.stepDown().do('snapshot.install', { snapshot: cell.snapshot ?? '', ...MAY_REFUSE })
      .applyThrough(cell.committed),
  },
  'install-damaged': {
    title: 'a truncated snapshot is refused',
    happen: (cell) => {
      const snapshot = cell.send([cell.newLease()]).offerSnapshot();
      return cell.do('snapshot.install', { snapshot, shorten: 1, may: ['refused'] });
    },
  },
  'compact': { title: 'the log is compacted', happen: (cell) => cell.compact() },

  // ── close, open ───────────────────────────────────────────────────────────────────────────────────────────
  'restart': { title: 'the node restarts', happen: (cell) => cell.restart() },
  'old-state': {
    title: 'the node restarts with an old copy of its state machine',
    when: (cell) => !cell.isCompacted && cell.applied > FIRST_ENTRIES,
    happen: (cell) => cell.restart('close', { restore: OLD_STATE }),
  },

  // ── role ──────────────────────────────────────────────────────────────────────────────────────────────────
  'elect': { title: 'the node is elected', happen: (cell) => cell.elect() },
  'step-down': { title: 'the leader steps down', when: (cell) => cell.leads, happen: (cell) => cell.stepDown() },

  // ── propose, admit, cancel, tick ──────────────────────────────────────────────────────────────────────────
  'write-accepted': { title: 'a write is accepted', happen: (cell) => cell.lead().accept() },
  'write-appended': { title: 'a write is appended', happen: (cell) => cell.lead().settle().propose() },
  'key-appended': {
    title: 'a rotation is appended',
    happen: (cell) => cell.lead().settle().propose('rotation', cell.newRotation('raft')),
  },
  'cancel': {
    title: 'the caller cancels', when: (cell) => cell.waiting.length > 0,
    happen: (cell) => cell.waiting.map((caller) => cell.cancel(caller)),
  },
  'timeout': {
    title: 'a minute passes', when: (cell) => cell.waiting.length > 0,
    happen: (cell) => cell.timeOut(),
  },

  // ── cutover.begin, cutover.step ───────────────────────────────────────────────────────────────────────────
  'call-early': {
    title: 'a cutover call arrives before the no-op is applied',
    when: (cell) => canCall(cell) && cell.keyState().keyChangeAt <= cell.applied,
    happen: (cell) => (cell.leads && !cell.isReady ? cell : cell.elect()).callEarly(),
  },
  'call-gated': { title: 'a cutover call closes the gate', when: canCall, happen: (cell) => cell.lead().call() },
  'call-proposed': {
    title: 'a cutover call appends its entry', when: canCall,
    happen: (cell) => cell.lead().settle().call().proposeCutover(),
  },
  'call-done': { title: 'a cutover call completes', when: canCall, happen: (cell) => cell.lead().call().settle() },

  // ── admin, capability, members ────────────────────────────────────────────────────────────────────────────
  'rpc-asking': {
    title: 'EnableRaftEnvelope waits for a member', when: canCall,
    happen: (cell) => cell.lead().enable().sayYes(cell.members.voter),
  },
  'rpc-refused': {
    title: 'a member says no to EnableRaftEnvelope', when: canCall,
    happen: (cell) => cell.lead().enable().sayYes(cell.members.voter)
      .sayNo(cell.members.learner, { encryption_capable: false }),
  },
  'members': { title: 'one member joins and another is removed', happen: (cell) => cell.changeMembers() },
} satisfies Record<string, Event>;

type Name = keyof typeof EVENTS;

/** A default run plays the pairs in which the first event leaves something open, and the second comes from Raft. */
const LEAVE_OPEN: readonly Name[] = [
  'backlog', 'tail', 'elect', 'write-accepted', 'write-appended', 'key-appended',
  'call-early', 'call-gated', 'call-proposed', 'rpc-asking', 'rpc-refused',
];
const FROM_RAFT: readonly Name[] = ['overwrite', 'install', 'install-over', 'compact', 'restart', 'elect'];
/** It also restarts the node after each kind of completed change, since a start copies values that can go stale. */
const COMPLETED: readonly Name[] = ['cutover', 'raft-key', 'install-cutover', 'members'];

const cutoverOrRotation = (cell: History): Payload =>
  isPlaintext(cell) ? cell.newCutover('raft') : cell.newRotation('raft');

function historyOf(...names: Name[]): History {
  const cell = new History().begin();
  if (names.includes('old-state')) cell.restart('close', { keep: OLD_STATE }).sync();
  for (const name of names) EVENTS[name].happen(cell);
  return cell;
}

const possibleAfter = (cell: History): Name[] =>
  Object.entries<Event>(EVENTS).filter(([, { when }]) => when?.(cell) ?? true).map(([name]) => name as Name);

export function* pairCells(): Generator<Cell> {
  for (const first of possibleAfter(historyOf())) {
    for (const second of possibleAfter(historyOf(first))) {
      const title = `${EVENTS[first].title}, then ${EVENTS[second].title}`;
      const restartsAfterChange = COMPLETED.includes(first) && second === 'restart';
      yield {
        path: ['pairs', first, second],
        since: restartsAfterChange || [first, second].includes('members') ? '0.12.0' : '0.10.0',
        title: title.charAt(0).toUpperCase() + title.slice(1),
        isDefault: restartsAfterChange || (LEAVE_OPEN.includes(first) && FROM_RAFT.includes(second)),
        write: () => pairEnding(historyOf(first, second)),
      };
    }
  }
}
