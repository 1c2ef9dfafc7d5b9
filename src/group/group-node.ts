/**
 * Group node: a replica with a raft core, as one member of a group. Here stands what others ask of it. What it does by itself, the loop does (member-loop.ts).
 *
 * Uses base/leader-role (spec/base/leader.md) and 6E-2/intake (spec/6E-2/intake.md) as a store does that embeds the reference.
 */
import { setImmediate as othersCome } from 'node:timers/promises';
import type { Reason } from '../../spec/reasons.js';
import type { AdminAnswer } from '../6E-1/admin-answers.js';
import type { AdminRequest, AdminRpc } from '../6E-1/admin-messages.js';
import type { Member } from '../6E-1/admin-node.js';
import type { CallerClass } from '../6E-2/caller-classes.js';
import { concat } from '../base/bytes.js';
import { Refusal } from '../base/errors.js';
import { deriveNodeId, type RaftIndex } from '../base/ids.js';
import { encodeLease } from '../base/lease.js';
import { openAdmin, type Admin } from '../node/admin-node.js';
import type { Design } from '../node/design.js';
import { encodePut, KeyValues, type KeyValue } from '../node/key-values.js';
import { openLeader } from '../node/leader.js';
import { Replica } from '../node/replica.js';
import { decodeMembers } from '../ports/raft-core-members.js';
import { bundledCore } from '../ports/raft-core-module.js';
import type { AppliedDigest } from './applied-digests.js';
import type { SnapshotPart } from './arriving-snapshot.js';
import { commitAtStart, commitRow, coreStart, keptMembers, membersRow, type KeptMembers } from './core-start.js';
import { GroupAdmin } from './group-admin.js';
import { readOwner, type Owner } from './group-file.js';
import { GroupIdentity } from './group-identity.js';
import { GroupLog } from './group-log.js';
import type { GroupChange } from './group-members.js';
import type { GroupOptions, GroupPorts, GroupStanding, MemberProgress } from './group-options.js';
import { firstMembers, forOperator, notGoingOn } from './group-start.js';
import { LogSize } from './log-size.js';
import { LogTerms } from './log-terms.js';
import { CoreLogEnd } from './member-core.js';
import { MemberLoop, type MemberLoopParts } from './member-loop.js';
import { Membership } from './membership.js';
import type { OpenNode } from './node-queue.js';

export type { AppliedDigest } from './applied-digests.js';
export type { LogLevel } from './group-log.js';
export type { GroupOptions, GroupPorts, GroupStanding, MemberProgress } from './group-options.js';

/**
 * What is refused now and may be accepted a moment later: the gate was closed, the form of the proposal has become the
 * wrong one meanwhile, or the leader's registration has met a rotation.
 */
const PASSING: ReadonlySet<Reason> =
  new Set(['cutover-in-progress', 'form-not-due', 'leader-not-ready', 'key-change-pending']);
/** The first byte of a lease (base/first-byte-dispatch). */
const LEASE = 0x02;
/** So many puts share a batch of the state's store. */
const GATHERED = 1_000;
/**
 * The core counts in ticks. Without a word from a leader for ten to twenty of them it stands for election. The defaults
 * of raft-rs, 20 and 2, have the same ratio. With these, a group has a new leader within about 2 s.
 */
const [TICK_MS, ELECTION_TICKS, HEARTBEAT_TICKS] = [100n, 10, 1];
/** So long a compaction waits until the member has caught up. */
const CATCH_UP_MS = 5_000n;

/** What `open` has started. */
interface Started extends Pick<MemberLoopParts, 'core' | 'size' | 'terms' | 'whyEnded'> {
  readonly node: OpenNode;
  readonly replica: Replica<KeyValues>;
  readonly admin: Admin;
  readonly members: KeptMembers;
  readonly owner: Owner | null;
}

/**
 * One member that runs.
 *
 * @clause base/leader-role 6E-2/intake 6E-2/writer-registered
 */
export class GroupNode {
  readonly #options: GroupOptions;
  readonly #replica: Replica<KeyValues>;
  readonly #membership: Membership;
  readonly #loop: MemberLoop;
  readonly #admin: GroupAdmin;
  readonly #log: GroupLog;
  readonly #identity: GroupIdentity;
  readonly #leader: OpenNode['leader'];
  /** The compactions that wait, each with the time that it has left. */
  readonly #catchingUp = new Map<AbortController, bigint>();
  #ms = 0n;
  #registering: Promise<unknown> | null = null;

  private constructor(ports: GroupPorts, options: GroupOptions, { replica, admin, members, owner, ...parts }: Started) {
    const { raftId, voters = [], groups = 1, peers } = this.#options = options;
    const { files, random, others = othersCome, log: say = () => {}, membersChange = () => {} } = ports;
    this.#replica = replica;
    this.#leader = parts.node.leader;
    this.#log = new GroupLog(raftId, say);
    const membership = this.#membership = new Membership(parts.core, members, [raftId, ...voters], groups, (configuration) => {
      admin.configured(configuration);
      membersChange();
    });
    const identity = this.#identity = new GroupIdentity({
      files, random, options, node: parts.node, membership, say, leader: () => this.#loop.core.standing.leader,
      propose: (payload) => this.#propose('client-write', payload), end: (why) => this.#loop.end(why),
    }, owner);
    const loop = this.#loop = new MemberLoop({
      ...parts, membership, network: identity.stamping(ports.network), random, others, say, log: this.#log,
      fetchKeys: (leader, gone) => this.#admin.fetchKeys(leader, gone), applied: (entry) => identity.applied(entry),
    });
    this.#admin = new GroupAdmin({ admin, loop, membership, raftId, peers });
  }

  /**
   * Starts the node of a directory. A member of a group follows until there is a leader; one that is alone leads.
   *
   * @throws Refusal with a start-up reason; `state-differs` for the directory of another member
   */
  static async open(design: Design, ports: GroupPorts, options: GroupOptions): Promise<GroupNode> {
    const { raftId, voters = [raftId], prefix } = options;
    const owner = readOwner(ports.files, options.directory, raftId);
    const replica = await Replica.open(design, ports, { gathers: GATHERED, members: voters, ...options, requests: (parts) => new KeyValues(design, parts) })
      .catch((error: unknown) => { throw forOperator(error, options); });
    try {
      const known = keptMembers(replica);
      // Of a snapshot that did not come to its end nothing is kept.
      await replica.aside.clear();
      const members = known ?? await firstMembers(replica, options, voters, ports.tell);
      if (known === null) await replica.append([], [membersRow(members)]);
      const size = new LogSize(replica.base, options.longestLog ?? null);
      const start = { id: deriveNodeId(raftId), electionTicks: ELECTION_TICKS, heartbeatTicks: HEARTBEAT_TICKS, ...await coreStart(replica, members, (entries) => size.add(entries)) };
      const commit = commitAtStart(replica, start.changes);
      // In a directory of an earlier version, only the state shows that the last change is committed.
      if (start.changes.length > 0) await replica.append([], [commitRow(commit)]);
      let said = '';
      const core = (ports.startCore ?? bundledCore)({ ...start, hard: { ...start.hard, commit } }, { random: ports.random, tell: (text) => { said = text; } });
      const leader = await openLeader(design, replica, prefix, new CoreLogEnd(core));
      const sendsSnapshotTo = (member: bigint): boolean => node.#loop.core.snapshots.sendsTo(member);
      const admin = openAdmin(design, replica, leader, { ...options, sendsSnapshotTo });
      const node: GroupNode = new GroupNode(ports, options, {
        node: { replica, leader }, replica, admin, core, members, size, terms: new LogTerms(replica, start.terms), whyEnded: (error) => notGoingOn(said, error),
        owner,
      });
      await node.#membership.begin(replica);
      await node.#identity.begin(known === null);
      const [first, ...others] = decodeMembers(node.#membership.kept.members).voters;
      if (first === start.id && others.length === 0) node.#loop.core.tell(() => core.campaign());
      return node;
    } catch (error) {
      await replica.close().catch(() => {});
      throw error;
    }
  }

  /** Resolves when the replica has halted, with reason and remedy; the node serves nothing more then. */
  get halted(): Promise<Refusal> {
    return this.#loop.ended.then((refusal) => forOperator(refusal, this.#options));
  }

  get name(): string {
    return this.#options.raftId;
  }

  /** The random id of its group, in hex; null until this member learns it. */
  get groupId(): string | null {
    return this.#identity.id;
  }

  /** Who belongs to the group, and what a node begins with that joins it. */
  get members(): { readonly members: readonly Member[]; readonly kept: KeptMembers } {
    return { members: this.#membership.members, kept: this.#membership.kept };
  }

  get standing(): GroupStanding {
    const { leads, term, leader } = this.#loop.core.standing;
    return { role: leads ? 'leader' : 'follower', term, leader: this.#membership.nameOf(leader), applied: this.#replica.applied };
  }

  /** How far the others are; only a leader knows. */
  get progress(): readonly MemberProgress[] {
    const { progress } = this.#loop.core;
    return progress.members.map(({ id, has, active, installs }) => ({
      raftId: this.#membership.nameOf(id) ?? `${id}`, reached: active, has: has as RaftIndex, installs,
      stalled: progress.isStalled(id),
    }));
  }

  /** What it has applied, for the members that follow it; null: it does not lead. */
  get digest(): AppliedDigest | null {
    return this.#loop.core.standing.leads ? { index: this.#replica.applied, digest: this.#replica.chain } : null;
  }

  /** What a member says that it has applied. A node that has applied something else than its leader halts. */
  compare(from: string, digest: AppliedDigest): void {
    if (from === this.standing.leader) this.#loop.compare(from, digest);
  }

  /** There is a member of this name. */
  knows(name: string): void {
    this.#membership.knows(name);
  }

  /** Changes the group; only its leader can. @throws Refusal as `changeMember` of group-members.ts; what `gone` was aborted with */
  async changeMember(change: GroupChange, raftId: string, gone: AbortSignal): Promise<bigint> {
    return await this.#admin.change(change, raftId, gone);
  }

  /** A message did not reach a member. */
  unreached(id: bigint): void {
    this.#loop.core.tell((core) => core.unreachable(id));
  }

  /** A message of another member. One from another group does not reach the raft core. */
  receive(message: Uint8Array): void {
    const admitted = this.#identity.admit(message);
    if (admitted !== null) this.#loop.core.receive(admitted);
  }

  /** The same with the snapshot that it belongs to. False: it was not taken. */
  async receiveSnapshot(message: Uint8Array, snapshot: Uint8Array): Promise<boolean> {
    return await this.receivePart({ from: '', offset: 0n, data: snapshot }, message);
  }

  /** The same for one that comes in parts, one after the other. @param message comes with the last part */
  async receivePart(part: SnapshotPart, message: Uint8Array | null): Promise<boolean> {
    const { core } = this.#loop;
    if (message === null) return await core.snapshots.receive(part, null);
    const admitted = this.#identity.admit(message);
    return admitted !== null && core.agrees(admitted) && await core.snapshots.receive(part, admitted);
  }

  /**
   * Stores a value; it is applied here when this answers, with the index of its entry.
   *
   * @param gone aborted when the caller goes; what is appended by then stays
   * @throws Refusal, and nothing is stored; FateUnknown; what `gone` was aborted with
   */
  async put(pair: KeyValue, gone?: AbortSignal): Promise<RaftIndex> {
    return await this.#propose('client-write', encodePut(pair), gone);
  }

  /**
   * Raises the ceiling up to which timestamps may be handed out, for a store that has a use for it.
   *
   * @clause base/lease-entry
   * @throws as `put`
   */
  async renewLease(ceiling: bigint, gone?: AbortSignal): Promise<RaftIndex> {
    return await this.#propose('lease-renewal', concat(Uint8Array.of(LEASE), encodeLease(ceiling)), gone);
  }

  /** The value of a key as of now: it includes every write that any member acknowledged before the call. @throws Refusal; what `gone` was aborted with */
  async read(key: Uint8Array, gone?: AbortSignal): Promise<Uint8Array | null> {
    if (!this.#leadsAlone) await this.#loop.core.reads.upToDate(gone);
    return this.get(key);
  }

  /** The value of a key, as of the last entry that was applied here; null: there is none. @throws Refusal of a stored value that cannot be read */
  get(key: Uint8Array): Uint8Array | null {
    return this.#replica.requests.get(key);
  }

  /** A call of the operator. A refusal is an answer too, and is not thrown. @throws FateUnknown where the node fails under it */
  async admin<Rpc extends AdminRpc>(rpc: Rpc, request: AdminRequest<Rpc>, gone: AbortSignal, forwarded = false): Promise<AdminAnswer<Rpc>> {
    return await this.#admin.call(rpc, request, gone, forwarded);
  }

  /**
   * Cuts the log off, and has the files written anew. Then none of them holds a value that was overwritten, also not in the clear from before the envelopes.
   *
   * @clause base/compaction
   * @throws Refusal `store-failure`, and the node halts; `member-unreachable` if it does not catch up; SnapshotUnderWay
   */
  async compact(): Promise<void> {
    // A value stays in the files until this member has applied the write that replaces it.
    if (!this.#leadsAlone) await this.#catchUp();
    await this.#loop.core.snapshots.compact(async () => {
      await this.#loop.compact();
      // Not between two turns of the loop: it may take long, and the node goes on meanwhile.
      await this.#replica.compactFiles();
    });
  }

  /** Time goes by. */
  async tick(ms: bigint): Promise<void> {
    for (this.#ms += ms; this.#ms >= TICK_MS; this.#ms -= TICK_MS) {
      this.#loop.core.tick();
      this.#identity.tick();
    }
    for (const [wait, left] of this.#catchingUp) {
      if (left > ms) this.#catchingUp.set(wait, left - ms);
      else wait.abort(notCaughtUp(this.name));
    }
    void this.#log.tick(ms, () => this.#replica.size()).catch(() => {}); // A store that fails says so where something hangs on it.
    await this.#loop.run(({ leader }) => leader.tick(ms));
    await this.#admin.tick(ms);
    this.#loop.changed();
  }

  /** Is this the only member? Then it leads as soon as its log is applied. */
  get alone(): boolean {
    const { members } = this.#membership;
    return members.length === 1 && members[0]?.raftId === this.name;
  }

  /** Answers when a member that is alone leads, and at once for any other. @throws Refusal on which the replica halted while it applied its log */
  async ready(): Promise<void> {
    await this.until(({ leader }) => !this.alone || leader.standing.ownTermApplied)
      .catch((error: unknown) => { throw forOperator(error, this.#options); });
  }

  /** Stops it cleanly. */
  async close(): Promise<void> {
    await this.#loop.close();
  }

  /** Waits until something holds. @throws Refusal on which the node has halted; what `gone` was aborted with */
  async until(holds: (node: OpenNode) => boolean, gone?: AbortSignal): Promise<void> {
    await this.#loop.until(holds, gone);
  }

  /** Then it has applied every acknowledged write. A follower that has just become the only member may lack some. */
  get #leadsAlone(): boolean {
    return this.alone && this.#leader.standing.leads && this.#leader.standing.ownTermApplied;
  }

  /** The read barrier, with a time limit. */
  async #catchUp(): Promise<void> {
    const wait = new AbortController();
    this.#catchingUp.set(wait, CATCH_UP_MS);
    await this.#loop.core.reads.upToDate(wait.signal).finally(() => this.#catchingUp.delete(wait));
  }

  /** Proposes until it is appended and applied, or refused for good. */
  async #propose(caller: CallerClass, data: Uint8Array | null, gone?: AbortSignal): Promise<RaftIndex> {
    for (;;) {
      // Taken before the write, so that no change is missed.
      const { nextChange } = this.#loop;
      try {
        return await this.#loop.write(caller, data, gone);
      } catch (error) {
        if (!(error instanceof Refusal)) throw error;
        if (error.reason === 'writer-not-registered' && data !== null) await unlessAborted(this.#register(), gone);
        else if (PASSING.has(error.reason)) await nextChange;
        else throw error;
      }
    }
  }

  /** One registration serves all who wait for it. */
  async #register(): Promise<void> {
    this.#registering ??= this.#propose('registration', null).finally(() => { this.#registering = null; });
    await this.#registering;
  }
}

/** Waits for work that goes on for other callers. @throws what `gone` was aborted with */
function unlessAborted(work: Promise<void>, gone?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const left = (): void => reject(gone?.reason);
    if (gone?.aborted === true) left();
    gone?.addEventListener('abort', left, { once: true });
    void work.then(resolve, reject).finally(() => gone?.removeEventListener('abort', left));
  });
}

const notCaughtUp = (name: string): Refusal => new Refusal('member-unreachable', {
  clause: 'base/compaction', field: `member ${name}`, expected: 'one that has applied all acknowledged writes',
  got: `one that has not caught up with a leader within ${CATCH_UP_MS / 1000n} s`,
  remedy: 'Nothing was compacted. Repeat the call when the group is healthy',
});
