/**
 * Group members: how the leader changes who belongs to its group, one member at a time, and hands its leadership over.
 *
 * Uses base/pre-registration (spec/base/writer-registry.md), repair/bound-evidence and repair/no-transfer: a member is asked before it comes in, and no other member takes over
 * during a cutover.
 */
import type { AdminAnswer } from '../6E-1/admin-answers.js';
import type { AdminMessage } from '../6E-1/admin-messages.js';
import type { Member } from '../6E-1/admin-node.js';
import { Refusal, refuse } from '../base/errors.js';
import { deriveNodeId, type RaftIndex } from '../base/ids.js';
import { checkLeads, checkReady } from '../base/leader-role.js';
import type { Replica } from '../node/replica.js';
import type { MemberChange } from '../ports/raft-core.js';
import { FateUnknown } from './fate-unknown.js';
import type { MemberCore } from './member-core.js';
import type { OpenNode } from './node-queue.js';

/** What an operator may ask for. */
export type GroupChange = 'add' | 'promote' | 'remove' | 'transfer';

/** What it works with. */
export interface MemberWays {
  readonly log: Pick<MemberCore, 'changing' | 'isNear' | 'progress' | 'proposeChange' | 'standing' | 'staysLeader' | 'tell'>;
  readonly members: () => readonly Member[];
  readonly run: <T>(operation: (node: OpenNode) => T | Promise<T>) => Promise<T>;
  /** The checks of a member before it comes in, and its rows. */
  readonly join: (member: Member) => Promise<AdminAnswer>;
  readonly capability: (member: string) => Promise<AdminMessage<'CapabilityReport'> | null>;
  /** Waits until something holds. @throws Refusal on which the node has halted; what the caller went with */
  readonly until: (holds: (node: OpenNode) => boolean) => Promise<void>;
  /** The read barrier: waits until all that was committed at the call is applied. @throws as `until` */
  readonly upToDate?: () => Promise<void>;
}

const CLAUSE = 'base/pre-registration';

/**
 * Changes the group as its leader. A new member is a learner; one that has caught up can be promoted.
 *
 * @clause base/pre-registration repair/bound-evidence repair/no-transfer
 * @returns the index of the entry that did; 0: there was nothing to change
 * @throws Refusal `no-majority`, `not-leader`, `cutover-in-progress`, `configuration-changed`, `members-unknown`, `member-unreachable`, `member-not-capable`, `node-id16-taken`,
 *   `leader-not-ready`; FateUnknown
 */
export async function changeMember(ways: MemberWays, change: GroupChange, raftId: string): Promise<RaftIndex> {
  const id = deriveNodeId(raftId);
  const find = (): Member | undefined => ways.members().find((member) => member.fullNodeId === id);
  const isDone = (member = find()): boolean =>
    change === 'promote' ? member?.learner === false : change === (member === undefined ? 'remove' : 'add');
  // The raft core puts an empty entry in the place of a change that comes before what earlier leaders have written is applied.
  await ways.until(({ leader: { standing: { leads, ownTermApplied } } }) => ownTermApplied || !leads);
  const keyless = await ways.run((node) => {
    checkLeads(node.leader.standing.leads);
    return storageKey(node) === 0;
  });
  if (change === 'transfer') return await transfer(ways, find() ?? stranger(raftId), raftId);
  // "Nothing to change" is a read: a deposed leader does not know the members of today.
  if (isDone()) await ways.upToDate?.();
  if (isDone()) return 0n as RaftIndex;
  if (change === 'promote' && find() === undefined) stranger(raftId);
  if (change === 'remove') await checkMajority(ways, id);
  if (change !== 'remove') {
    const answer = await ways.join({ raftId, fullNodeId: id, learner: change === 'add' });
    if (answer.is === 'refusal') throw answer.refusal ?? new Refusal('call-expired', { clause: CLAUSE, field: 'rows of the member', expected: 'ones that are applied', got: 'nobody knows' });
  }
  if (change === 'promote') await checkNear(ways, raftId);
  return await propose(ways, { id, becomes: change === 'add' ? 'learner' : change === 'promote' ? 'voter' : 'gone' }, keyless && change !== 'remove');
}

const storageKey = ({ replica }: OpenNode): number => replica.applier.sidecar?.read()?.active.storage ?? 0;

/** Without the member that goes, the group has to go on: of the voters that are left most are there. */
async function checkMajority({ log, members, until }: MemberWays, gone: bigint): Promise<void> {
  await until(() => log.progress.known);
  const left = members().filter(({ learner, fullNodeId }) => !learner && fullNodeId !== gone);
  const silent = new Set(log.progress.members.flatMap(({ id, active }) => active ? [] : [id]));
  const there = left.filter(({ fullNodeId }) => !silent.has(fullNodeId));
  if (there.length * 2 > left.length) return;
  const got = left.length === 0 ? 'none' : `${there.length}: ${left.filter((member) => !there.includes(member)).map(({ raftId }) => raftId).join(', ')} cannot be reached`;
  refuse('no-majority', { clause: 'base/leader-role', field: 'voters that are left', expected: `more than half of ${Math.max(left.length, 1)} that answer`, got });
}

/** The entry, and what it leads to. Before the first keys, a new member joins without an answer about them. If the keys have come meanwhile, the change is refused. */
async function propose({ run, log, until }: MemberWays, change: MemberChange, unasked: boolean): Promise<RaftIndex> {
  const { index, term } = await run((node) => {
    const { replica, leader } = node;
    checkLeads(leader.standing.leads);
    // It may lead a later term than when the call began.
    checkReady(leader.standing.ownTermApplied, 'repair/append-rule');
    if (unasked && (storageKey(node) !== 0 || !leader.standing.keysSettled)) {
      refuse('configuration-changed', {
        clause: 'repair/bound-evidence', field: 'keys', expected: 'none, as when the call began',
        got: 'a bootstrap since then', remedy: 'Repeat the call',
      });
    }
    if (log.changing > replica.applied) refuse('configuration-changed', { clause: CLAUSE, field: 'change of the members', expected: 'one at a time', got: `another at ${log.changing}, which is not applied yet` });
    const placed = log.proposeChange(change) ?? refuse('not-leader', { clause: 'base/leader-role', field: 'role', expected: 'leader', got: 'one that hands over' });
    return { index: placed, term: log.standing.term };
  });
  await until(({ replica }) => isApplied(replica, index, term));
  return index;
}

/**
 * Is the entry of this term applied at this index? Another leader may have put its own entry there.
 *
 * @throws Refusal `not-leader` if it never will be; FateUnknown if a snapshot of a later term has replaced the index
 */
function isApplied(replica: Replica, index: RaftIndex, term: bigint): boolean {
  const { applied, base, baseTerm } = replica;
  const at = applied < index ? applied : index;
  const found = replica.termAt(at) ?? baseTerm;
  if (found === term || (at < index && found < term)) return at === index;
  const refusal = new Refusal('not-leader', {
    clause: 'repair/honest-outcomes', field: `entry at ${index}`, expected: `the change of term ${term}`,
    got: at < base ? 'a snapshot in its place' : 'that of another leader',
  });
  throw at < base ? new FateUnknown(refusal) : refusal;
}

async function transfer({ run, log, until }: MemberWays, { learner }: Member, raftId: string): Promise<RaftIndex> {
  if (learner) refuse('member-not-capable', { clause: 'repair/no-transfer', field: `member ${raftId}`, expected: 'a voter', got: 'a learner' });
  const id = deriveNodeId(raftId);
  await run(async ({ leader }) => {
    await leader.transfer();
    log.tell((core) => core.transfer(id));
  });
  // The core gives up after an election timeout.
  const over = ({ leads, leader }: MemberCore['standing']): boolean => !leads && leader !== 0n;
  await until(() => log.staysLeader || over(log.standing));
  if (log.standing.leader !== id) {
    refuse('member-unreachable', { clause: 'repair/no-transfer', field: `member ${raftId}`, expected: 'one that takes over within an election timeout', got: 'none: it does not lead' });
  }
  return 0n as RaftIndex;
}

async function checkNear({ run, log, capability }: MemberWays, raftId: string): Promise<void> {
  const report = await capability(raftId);
  if (report === null) return refuse('member-unreachable', { clause: CLAUSE, field: `member ${raftId}`, expected: 'an answer', got: 'none' });
  const applied = await run(({ replica }) => replica.applied);
  if (!log.isNear(report.appliedIndex as RaftIndex)) refuse('member-not-capable', { clause: CLAUSE, field: `member ${raftId}`, expected: `all up to about ${applied}`, got: `${report.appliedIndex}` });
}

const stranger = (raftId: string): never =>
  refuse('members-unknown', { clause: CLAUSE, field: 'member', expected: 'one of the group', got: raftId });
