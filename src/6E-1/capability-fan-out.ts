/**
 * The capability check: the leader asks all members at once whether they can take an entry. If one cannot, or does not
 * answer in time, the call is refused.
 *
 * The cutover applies to every replica, so a member that cannot decrypt halts or loses every later write (finding H15).
 *
 * Implements 6E-1/capability-check, and the part of 6E-1/epoch-in-range that is about members
 * (spec/6E-1/enable-raft-envelope.md). The member's side is in capability-report.ts.
 *
 * Sources: Design document §2.1, §3.3. Repairs §2.1.
 */
import { NO_SIDECAR } from '../base/apply-bootstrap.js';
import { findRow } from '../base/apply-registration.js';
import { equal } from '../base/bytes.js';
import { refusalIn, refuse } from '../base/errors.js';
import type { KeyId, RaftIndex } from '../base/ids.js';
import type { AdminMessage } from './admin-messages.js';
import type { AdminNode, Configuration, Member } from './admin-node.js';
import { checkEpoch } from './admin-requests.js';
import { until, type Steps } from './admin-steps.js';
import { capabilityOf, keepYes, type KeptYes } from './capability-report.js';

/**
 * Asks every member, voters and learners, also this node, and checks the answers in the order of the configuration.
 *
 * @main 6E-1/capability-check
 * @clause 6E-1/epoch-in-range
 * @param ask begins to ask the members
 * @throws Refusal `members-unknown`, `member-unreachable`, `member-not-capable`, `local-epoch-out-of-range`;
 *   `call-expired`
 */
export async function* askMembers(design: CapabilityRules, node: AdminNode, ask: Ask, needed: Needed): Steps<Asked> {
  // 1. The configuration must be known, and have members.
  const { configuration } = node;
  if (configuration === null || configuration.members.length === 0) {
    const got = configuration === null ? 'none that is known' : 'an empty one';
    return refuse('members-unknown', { clause: CLAUSE, field: 'configuration', expected: 'at least one member', got });
  }

  // 2. "Ask all members at once, this node among them." It needs no network for its own answer.
  const fanOut = ask(configuration.members);
  fanOut.answered(node.raftId, capabilityOf(node));
  const { keepsYes = () => false } = design;
  keepYes({ keepsYes }, node);
  const neededOfOthers = yield* awaitAnswers(node, fanOut, needed);

  // 3. "Check the reports in the order of the configuration." The first that does not suffice refuses the call.
  const summary = configuration.members.map((member) => {
    // The leader has applied every key change that came meanwhile, though its own answer is older.
    const isLeader = member.raftId === node.raftId;
    return checkMember(design, node, member, fanOut.of(member), isLeader ? needed : neededOfOthers);
  });
  return { configuration, summary };
}

/**
 * Waits for the answers, and returns what they must attest. If the active keys have changed meanwhile, a member that
 * needs the raft key must have applied that change too.
 *
 * @clause repair/bound-evidence
 * @throws Refusal `call-expired`
 */
export async function* awaitAnswers(node: AdminNode, fanOut: FanOut, needed: Needed): Steps<Needed> {
  const before = node.sidecar.read() ?? NO_SIDECAR;
  yield* until(() => fanOut.open.length === 0, () => ({ is: 'probes', members: fanOut.open }));
  const after = node.sidecar.read() ?? NO_SIDECAR;
  const keysChanged = after.active.raft !== before.active.raft || after.active.storage !== before.active.storage;
  return keysChanged && needed.raftKey ? { ...needed, through: after.raftAppliedIndex } : needed;
}

/**
 * Checks the answer of one member.
 *
 * @clause 6E-1/capability-check 6E-1/epoch-in-range repair/bound-evidence
 * @throws Refusal `member-unreachable`, `member-not-capable`, also as the outer mark of `kek-mismatch` and
 *   `local-epoch-out-of-range`
 */
export function checkMember(
  design: CapabilityRules, node: AdminNode, member: Member, report: Report | null, needed: Needed,
): AdminMessage<'CapabilityVerdict'> {
  const { raftId, fullNodeId } = member;
  const where = { clause: CLAUSE, field: `member ${raftId}` } as const;

  // The member did not answer, or another node answered at its address.
  if (report === null) return refuse('member-unreachable', { ...where, expected: 'an answer in time', got: 'none' });
  if (report.fullNodeId !== 0n && report.fullNodeId !== fullNodeId) {
    const got = `one of ${report.fullNodeId}`;
    refuse('member-unreachable', { ...where, expected: `an answer of ${fullNodeId}`, got });
  }

  // As published, its "yes" is enough. Repair of H15: the report must show that it has what the entry needs.
  if (!design.isCapable(report, needed)) {
    const expected = 'one that can take encryption entries';
    refuse('member-not-capable', { ...where, expected, got: 'one that cannot' });
  }
  try {
    checkSameKek(node, member, report);
    checkMemberEpoch(node, member, report);
  } catch (error) {
    throw refusalIn(error).marked('member-not-capable');
  }
  const { encryptionCapable, buildSha, sidecarPresent } = report;
  return { fullNodeId, encryptionCapable, buildSha, sidecarPresent };
}

/** @throws Refusal `kek-mismatch` if both KEKs are known, and differ. Before the bootstrap, either may be wrong */
function checkSameKek(leader: AdminNode, { raftId }: Member, { kekCheck }: Report): void {
  const own = leader.kekCheck;
  if (!own?.length || !kekCheck?.length || equal(own, kekCheck)) return;
  refuse('kek-mismatch', {
    clause: 'repair/bound-evidence', field: `KEK of member ${raftId}`,
    expected: `the same as that of the leader, ${leader.raftId}`, got: 'another',
    remedy: `Compare the KEK files of ${leader.raftId} and ${raftId}. `
      + 'Restart the member that has the wrong one with the KEK of the cluster, and repeat the call',
  });
}

/**
 * Checks the epoch that a member reports.
 *
 * @clause 6E-1/epoch-in-range
 * @throws Refusal `local-epoch-out-of-range` if the member could not wrap: it has no epoch left, or its epoch is below
 * its registry row
 */
function checkMemberEpoch(node: AdminNode, { raftId, fullNodeId }: Member, { localEpoch }: Report): void {
  const field = `epoch of member ${raftId}`;
  checkEpoch(localEpoch, field);
  // A node that rejoins under its old id learns of its row from the log. It is asked again before it becomes a voter.
  const isJoining = node.configuration?.members.every((member) => member.raftId !== raftId) ?? false;
  if (isJoining) return;
  const raftKey = node.sidecar.read()?.active.raft ?? 0 as KeyId;
  const { row } = raftKey === 0 ? { row: null } : findRow(node.rows, { dekId: raftKey, fullNodeId });
  if (row !== null && row.fullNodeId === fullNodeId && localEpoch < row.lastSeen) {
    refuse('local-epoch-out-of-range', {
      clause: '6E-1/epoch-in-range', field,
      expected: `${row.lastSeen} or later, as its row has it`, got: `${localEpoch}`,
    });
  }
}

/**
 * Repair of H15: refuses an entry if the members have changed since the leader asked them. The leader checks this in
 * one step with the append. As published, the answers always count.
 *
 * @clause repair/bound-evidence
 * @throws Refusal `configuration-changed`
 */
export function checkEvidence(design: Binding, { configuration }: Asked, now: Configuration | null): void {
  if (design.evidenceHolds(configuration, now)) return;
  const got = now === null ? 'none that is known'
    : now.pending ? 'one that is about to change' : `that of ${now.index}`;
  refuse('configuration-changed', {
    clause: 'repair/bound-evidence', field: 'configuration',
    expected: `that of ${configuration.index}, which was asked`, got,
  });
}

/**
 * The answers that one call has got so far.
 *
 * @clause 6E-1/capability-check
 */
export class FanOut {
  readonly #answers = new Map<string, Report | null>();
  readonly members: readonly Member[];
  #ageMs = 0n;

  constructor(members: readonly Member[]) {
    this.members = members;
  }

  /** The members that may still answer. */
  get open(): readonly Member[] {
    return this.#ageMs >= BOUND_MS ? [] : this.members.filter(({ raftId }) => !this.#answers.has(raftId));
  }

  /**
   * Notes the answer of a member; null if there was none. Only the first answer counts. Answers of other nodes are
   * ignored.
   */
  answered(raftId: string, report: Report | null): void {
    if (this.open.some((member) => member.raftId === raftId)) this.#answers.set(raftId, report);
  }

  tick(ms: bigint): void {
    this.#ageMs += ms;
  }

  /** The answer of a member; null if there was none in time. */
  of({ raftId }: Member): Report | null {
    return this.#answers.get(raftId) ?? null;
  }
}

/** The time that all members together have for their answers. */
const BOUND_MS = 5000n;
const CLAUSE = '6E-1/capability-check';

type Report = AdminMessage<'CapabilityReport'>;

/** What the entry needs of every member. */
export interface Needed {
  /** True if the member must have loaded the active raft key. */
  readonly raftKey: boolean;
  /** The member must have applied the log up to this index, that of the last entry that changed keys. */
  readonly through: RaftIndex;
}

/** Begins to ask the members for a call. */
export type Ask = (members: readonly Member[]) => FanOut;

/** The configuration whose members were asked, and the verdict on each of them. */
export interface Asked {
  readonly configuration: Configuration;
  readonly summary: readonly AdminMessage<'CapabilityVerdict'>[];
}

/** What asking the members needs of the design. */
export interface CapabilityRules extends Partial<KeptYes> {
  /** Does this report count as a "yes"? */
  readonly isCapable: (report: Report, needed: Needed) => boolean;
}

/** What `checkEvidence` needs of the design. */
export interface Binding {
  /** Do the answers of the members still count, given the configuration now? */
  readonly evidenceHolds: (asked: Configuration, now: Configuration | null) => boolean;
}
