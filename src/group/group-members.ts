/**
 * Membership changes and leadership transfer, on the leader. A new member joins as a learner, and can be promoted to a
 * voter once it has caught up.
 *
 * Invariant: at most one membership change is unapplied at a time, and a removal leaves a reachable quorum. Once the
 * group has keys, a member must pass the capability check before it joins. No transfer begins during a cutover.
 *
 * Uses base/pre-registration (spec/base/writer-registry.md), repair/bound-evidence and repair/no-transfer.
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

/** The dependencies of `changeMember`. */
export interface MemberWays {
  /** The Raft core. */
  readonly log: Pick<
    MemberCore, 'changing' | 'isNear' | 'progress' | 'proposeChange' | 'standing' | 'staysLeader' | 'tell'
  >;
  readonly members: () => readonly Member[];
  /** Runs an operation with exclusive access to the node. */
  readonly run: <T>(operation: (node: OpenNode) => T | Promise<T>) => Promise<T>;
  /** Checks the capability of a joining member, and pre-registers it in the writer registry. */
  readonly join: (member: Member) => Promise<AdminAnswer>;
  readonly capability: (member: string) => Promise<AdminMessage<'CapabilityReport'> | null>;
  /** Waits until the condition is true. @throws Refusal if the node halts; the abort reason if the caller cancels */
  readonly until: (condition: (node: OpenNode) => boolean) => Promise<void>;
  /** The ReadIndex barrier: waits until every entry committed before the call is applied. @throws as `until` */
  readonly upToDate?: () => Promise<void>;
}

const CLAUSE = 'base/pre-registration';
const ROLE_AFTER = { add: 'learner', promote: 'voter', remove: 'gone' } as const;

/**
 * Adds, promotes or removes a member, or transfers the leadership to it. Resolves once that has taken effect.
 *
 * @clause base/pre-registration repair/bound-evidence repair/no-transfer
 * @returns the index of the membership entry; 0 for a transfer, or if there was nothing to change
 * @throws Refusal `no-majority`, `not-leader`, `cutover-in-progress`, `configuration-changed`, `members-unknown`,
 *   `member-unreachable`, `member-not-capable`, `node-id16-taken`, `leader-not-ready`; FateUnknown
 */
export async function changeMember(parts: MemberWays, change: GroupChange, raftId: string): Promise<RaftIndex> {
  const id = deriveNodeId(raftId);
  const find = (): Member | undefined => parts.members().find((member) => member.fullNodeId === id);
  const isDone = (): boolean => {
    const member = find();
    if (change === 'promote') return member?.learner === false;
    return change === (member === undefined ? 'remove' : 'add');
  };
  // Wait for this term's no-op. Until earlier entries are applied, the core replaces a change with an empty entry.
  await parts.until(({ leader: { standing: { leads, ownTermApplied } } }) => ownTermApplied || !leads);
  const hadNoKeys = await parts.run((node) => {
    checkLeads(node.leader.standing.leads);
    return storageKey(node) === 0;
  });
  if (change === 'transfer') return await transfer(parts, find() ?? refuseUnknownMember(raftId), raftId);
  // "Nothing to change" is a read, so it needs ReadIndex: a deposed leader may have a stale membership.
  if (isDone()) await parts.upToDate?.();
  if (isDone()) return 0n as RaftIndex;
  if (change === 'promote' && find() === undefined) refuseUnknownMember(raftId);
  if (change === 'remove') await checkQuorumWithout(parts, id);
  if (change !== 'remove') {
    const answer = await parts.join({ raftId, fullNodeId: id, learner: change === 'add' });
    if (answer.is === 'refusal') {
      throw answer.refusal ?? new Refusal('call-expired', {
        clause: CLAUSE, field: 'rows of the member', expected: 'ones that are applied', got: 'an unknown outcome',
      });
    }
  }
  if (change === 'promote') await checkCaughtUp(parts, raftId);
  return await propose(parts, { id, becomes: ROLE_AFTER[change] }, hadNoKeys && change !== 'remove');
}

const storageKey = ({ replica }: OpenNode): number => replica.applier.sidecar?.read()?.active.storage ?? 0;

/** Refuses a removal unless a quorum of the remaining voters is reachable. */
async function checkQuorumWithout({ log, members, until }: MemberWays, removed: bigint): Promise<void> {
  await until(() => log.progress.known);
  const voters = members().filter(({ learner, fullNodeId }) => !learner && fullNodeId !== removed);
  const inactive = new Set(log.progress.members.flatMap(({ id, active }) => active ? [] : [id]));
  const unreachable = voters.filter(({ fullNodeId }) => inactive.has(fullNodeId)).map(({ raftId }) => raftId);
  const reachable = voters.length - unreachable.length;
  if (reachable * 2 > voters.length) return;
  refuse('no-majority', {
    clause: 'base/leader-role', field: 'voters that are left',
    expected: `more than half of ${Math.max(voters.length, 1)} that answer`,
    got: voters.length === 0 ? 'none' : `${reachable}: ${unreachable.join(', ')} cannot be reached`,
  });
}

/**
 * Proposes the membership entry, and waits until it is applied.
 *
 * @param requiresNoKeys true if the member's keys were not checked, because the group had none. The change is then
 *   refused if encryption has been bootstrapped since
 */
async function propose(parts: MemberWays, change: MemberChange, requiresNoKeys: boolean): Promise<RaftIndex> {
  const { run, log, until } = parts;
  const { index, term } = await run((node) => {
    const { replica, leader } = node;
    checkLeads(leader.standing.leads);
    // This node may have been re-elected since the call began, so check the no-op again.
    checkReady(leader.standing.ownTermApplied, 'repair/append-rule');
    if (requiresNoKeys && (storageKey(node) !== 0 || !leader.standing.keysSettled)) {
      refuse('configuration-changed', {
        clause: 'repair/bound-evidence', field: 'keys', expected: 'none, as when the call began',
        got: 'a bootstrap since then', remedy: 'Repeat the call',
      });
    }
    if (log.changing > replica.applied) {
      refuse('configuration-changed', {
        clause: CLAUSE, field: 'change of the members', expected: 'one at a time',
        got: `another at ${log.changing}, which is not applied yet`,
      });
    }
    const appended = log.proposeChange(change) ?? refuse('not-leader', {
      clause: 'base/leader-role', field: 'role', expected: 'leader', got: 'one that hands over',
    });
    return { index: appended, term: log.standing.term };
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
  // Terms never decrease along the log, so a later term below the index already rules the entry out.
  if (found === term || (at < index && found < term)) return at === index;
  const refusal = new Refusal('not-leader', {
    clause: 'repair/honest-outcomes', field: `entry at ${index}`, expected: `the change of term ${term}`,
    got: at < base ? 'a snapshot in its place' : 'that of another leader',
  });
  throw at < base ? new FateUnknown(refusal) : refusal;
}

/** Transfers the leadership to a voter, and waits for the outcome. */
async function transfer({ run, log, until }: MemberWays, { learner }: Member, raftId: string): Promise<RaftIndex> {
  if (learner) {
    refuse('member-not-capable', {
      clause: 'repair/no-transfer', field: `member ${raftId}`, expected: 'a voter', got: 'a learner',
    });
  }
  const id = deriveNodeId(raftId);
  await run(async ({ leader }) => {
    await leader.transfer();
    log.tell((core) => core.transfer(id));
  });
  // The core aborts a transfer after one election timeout.
  const hasNewLeader = ({ leads, leader }: MemberCore['standing']): boolean => !leads && leader !== 0n;
  await until(() => log.staysLeader || hasNewLeader(log.standing));
  if (log.standing.leader !== id) {
    refuse('member-unreachable', {
      clause: 'repair/no-transfer', field: `member ${raftId}`,
      expected: 'one that takes over within an election timeout', got: 'none: it does not lead',
    });
  }
  return 0n as RaftIndex;
}

/** Refuses to promote a learner that lags far behind: as a voter, it could stall commits. */
async function checkCaughtUp({ run, log, capability }: MemberWays, raftId: string): Promise<void> {
  const report = await capability(raftId);
  const subject = { clause: CLAUSE, field: `member ${raftId}` } as const;
  if (report === null) return refuse('member-unreachable', { ...subject, expected: 'an answer', got: 'none' });
  const applied = await run(({ replica }) => replica.applied);
  if (!log.isNear(report.appliedIndex as RaftIndex)) {
    refuse('member-not-capable', { ...subject, expected: `all up to about ${applied}`, got: `${report.appliedIndex}` });
  }
}

const refuseUnknownMember = (raftId: string): never =>
  refuse('members-unknown', { clause: CLAUSE, field: 'member', expected: 'one of the group', got: raftId });
