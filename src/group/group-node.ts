/**
 * The API of one member of a Raft group: reads, writes, admin RPCs, messages from peers, and the clock. `open` connects
 * a replica to a Raft core, and the Ready loop (member-loop.ts) then drives both.
 *
 * Invariant: a write is retried only if it certainly had no effect, and `read` is linearizable.
 *
 * Uses base/leader-role (spec/base/leader.md) and 6E-2/intake (spec/6E-2/intake.md).
 */
import { setImmediate } from 'node:timers/promises';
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

/** Transient refusals: the leader is new, or a cutover or key change is under way or has overtaken the proposal. */
const RETRYABLE: ReadonlySet<Reason> =
  new Set(['cutover-in-progress', 'form-not-due', 'leader-not-ready', 'key-change-pending']);
/** The first byte of a lease (base/first-byte-dispatch). */
const LEASE = 0x02;
/** Up to this many puts share one write batch of the state store. */
const PUTS_PER_BATCH = 1_000;
/** The election timeout is 10 to 20 ticks, or 1 to 2 s. The defaults of raft-rs, 20 and 2, have the same ratio. */
const [TICK_MS, ELECTION_TICKS, HEARTBEAT_TICKS] = [100n, 10, 1];
/** How long a compaction waits for this member to catch up. */
const CATCH_UP_MS = 5_000n;

/** What `open` has started. */
interface Started extends Pick<MemberLoopParts, 'core' | 'size' | 'terms' | 'whyEnded'> {
  readonly node: OpenNode;
  readonly replica: Replica<KeyValues>;
  readonly admin: Admin;
  readonly members: KeptMembers;
  readonly owner: Owner | null;
}

/** A running member. @clause base/leader-role 6E-2/intake 6E-2/writer-registered */
export class GroupNode {
  readonly #options: GroupOptions;
  readonly #replica: Replica<KeyValues>;
  readonly #membership: Membership;
  readonly #loop: MemberLoop;
  readonly #admin: GroupAdmin;
  readonly #log: GroupLog;
  readonly #identity: GroupIdentity;
  readonly #leader: OpenNode['leader'];
  /** The remaining milliseconds of each compaction that waits in `#catchUp`. */
  readonly #catchingUp = new Map<AbortController, bigint>();
  #msSinceTick = 0n;
  #registering: Promise<unknown> | null = null;

  private constructor(ports: GroupPorts, options: GroupOptions, { replica, admin, members, owner, ...parts }: Started) {
    this.#options = options;
    const { raftId, voters = [], groups = 1, peers } = options;
    const { files, random, others = setImmediate, log: say = () => {}, membersChange = () => {} } = ports;
    this.#replica = replica;
    this.#leader = parts.node.leader;
    this.#log = new GroupLog(raftId, say);
    const membership = new Membership(parts.core, members, [raftId, ...voters], groups, (configuration) => {
      admin.configured(configuration);
      membersChange();
    });
    this.#membership = membership;
    this.#identity = new GroupIdentity({
      files, random, options, node: parts.node, membership, say, leader: () => this.#loop.core.standing.leader,
      propose: (payload) => this.#propose('client-write', payload), end: (why) => this.#loop.end(why),
    }, owner);
    this.#loop = new MemberLoop({
      ...parts, membership, network: this.#identity.stamping(ports.network), random, others, say, log: this.#log,
      fetchKeys: (leader, signal) => this.#admin.fetchKeys(leader, signal),
      applied: (entry) => this.#identity.applied(entry),
    });
    this.#admin = new GroupAdmin({ admin, loop: this.#loop, membership, raftId, peers });
  }

  /**
   * Starts a member on its data directory, as a follower. A sole voter campaigns at once.
   *
   * @throws Refusal with a start-up reason; `state-differs` for the directory of another member
   */
  static async open(design: Design, ports: GroupPorts, options: GroupOptions): Promise<GroupNode> {
    const { raftId, voters = [raftId], prefix } = options;
    const owner = readOwner(ports.files, options.directory, raftId);
    const replica = await Replica.open(design, ports, {
      gathers: PUTS_PER_BATCH, members: voters, ...options, requests: (parts) => new KeyValues(design, parts),
    }).catch((error: unknown) => { throw forOperator(error, options); });
    try {
      const storedMembers = keptMembers(replica);
      // Discard what an interrupted snapshot transfer has staged.
      await replica.aside.clear();
      const members = storedMembers ?? await firstMembers(replica, options, voters, ports.tell);
      if (storedMembers === null) await replica.append([], [membersRow(members)]);
      const size = new LogSize(replica.base, options.longestLog ?? null);
      const start = {
        id: deriveNodeId(raftId), electionTicks: ELECTION_TICKS, heartbeatTicks: HEARTBEAT_TICKS,
        ...await coreStart(replica, members, (entries) => size.add(entries)),
      };
      const commit = commitAtStart(replica, start.changes);
      // Earlier versions stored no commit index, so only their state shows that a membership change is committed.
      if (start.changes.length > 0) await replica.append([], [commitRow(commit)]);
      let panicMessage = '';
      const host = { random: ports.random, tell: (text: string) => { panicMessage = text; } };
      const core = (ports.startCore ?? bundledCore)({ ...start, hard: { ...start.hard, commit } }, host);
      const leader = await openLeader(design, replica, prefix, new CoreLogEnd(core));
      const sendsSnapshotTo = (member: bigint): boolean => node.#loop.core.snapshots.sendsTo(member);
      const admin = openAdmin(design, replica, leader, { ...options, sendsSnapshotTo });
      const node: GroupNode = new GroupNode(ports, options, {
        node: { replica, leader }, replica, admin, core, members, size, terms: new LogTerms(replica, start.terms),
        whyEnded: (error) => notGoingOn(panicMessage, error), owner,
      });
      await node.#membership.begin(replica);
      await node.#identity.begin(storedMembers === null);
      const [first, ...others] = decodeMembers(node.#membership.kept.members).voters;
      if (first === start.id && others.length === 0) node.#loop.core.tell(() => core.campaign());
      return node;
    } catch (error) {
      await replica.close().catch(() => {});
      throw error;
    }
  }

  /** Resolves with the reason and its remedy when the replica halts. The node then serves no more requests. */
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

  /** The current members. `kept` is their stored form, with which a joining node starts. */
  get members(): { readonly members: readonly Member[]; readonly kept: KeptMembers } {
    return { members: this.#membership.members, kept: this.#membership.kept };
  }

  get standing(): GroupStanding {
    const { leads, term, leader } = this.#loop.core.standing;
    const { applied } = this.#replica;
    return { role: leads ? 'leader' : 'follower', term, leader: this.#membership.nameOf(leader), applied };
  }

  /** The replication progress of each member. Empty on a follower. */
  get progress(): readonly MemberProgress[] {
    const { progress } = this.#loop.core;
    return progress.members.map(({ id, has, active, installs }) => ({
      raftId: this.#membership.nameOf(id) ?? `${id}`, reached: active, has: has as RaftIndex, installs,
      stalled: progress.isStalled(id),
    }));
  }

  /** The digest of the applied entries, which a leader sends to its followers. Null on a follower. */
  get digest(): AppliedDigest | null {
    return this.#loop.core.standing.leads ? { index: this.#replica.applied, digest: this.#replica.chain } : null;
  }

  /** Handles a peer's digest. This node halts if its applied entries differ from its leader's. */
  compare(from: string, digest: AppliedDigest): void {
    if (from === this.standing.leader) this.#loop.compare(from, digest);
  }

  /** Registers the name of a member, since the Raft core has only numeric ids. */
  knows(name: string): void {
    this.#membership.knows(name);
  }

  /** Changes the membership, or transfers the leadership. @throws as `changeMember` of group-members.ts */
  async changeMember(change: GroupChange, raftId: string, signal: AbortSignal): Promise<bigint> {
    return await this.#admin.change(change, raftId, signal);
  }

  /** Reports to the Raft core that a message to this member could not be delivered. */
  unreached(id: bigint): void {
    this.#loop.core.tell((core) => core.unreachable(id));
  }

  /** Handles a Raft message from a peer. Messages of other groups are dropped. */
  receive(message: Uint8Array): void {
    const admitted = this.#identity.admit(message);
    if (admitted !== null) this.#loop.core.receive(admitted);
  }

  /** Handles a snapshot message with the complete snapshot. Returns false if it is rejected. */
  async receiveSnapshot(message: Uint8Array, snapshot: Uint8Array): Promise<boolean> {
    return await this.receivePart({ from: '', offset: 0n, data: snapshot }, message);
  }

  /** Handles the next chunk of a snapshot; false if it is rejected. @param message null except with the last chunk */
  async receivePart(part: SnapshotPart, message: Uint8Array | null): Promise<boolean> {
    const { core } = this.#loop;
    if (message === null) return await core.snapshots.receive(part, null);
    const admitted = this.#identity.admit(message);
    return admitted !== null && core.agrees(admitted) && await core.snapshots.receive(part, admitted);
  }

  /**
   * Writes a value. Resolves with the index of its entry once this member has applied it.
   *
   * @param signal cancels the wait. An entry that is already appended may still commit
   * @throws Refusal if the write has no effect; FateUnknown; the signal's abort reason
   */
  async put(pair: KeyValue, signal?: AbortSignal): Promise<RaftIndex> {
    return await this.#propose('client-write', encodePut(pair), signal);
  }

  /**
   * Raises the lease ceiling: the highest timestamp that the store may issue.
   *
   * @clause base/lease-entry
   * @throws as `put`
   */
  async renewLease(ceiling: bigint, signal?: AbortSignal): Promise<RaftIndex> {
    return await this.#propose('lease-renewal', concat(Uint8Array.of(LEASE), encodeLease(ceiling)), signal);
  }

  /** A linearizable read, by ReadIndex. Null if the key has no value. @throws Refusal; the signal's abort reason */
  async read(key: Uint8Array, signal?: AbortSignal): Promise<Uint8Array | null> {
    if (!this.#leadsAlone) await this.#loop.core.reads.upToDate(signal);
    return this.get(key);
  }

  /** A local read, which may be stale. Null if the key has no value. @throws Refusal if the value is unreadable */
  get(key: Uint8Array): Uint8Array | null {
    return this.#replica.requests.get(key);
  }

  /** Runs an admin RPC. A refusal is returned, not thrown. @throws FateUnknown if the node fails during the call */
  async admin<Rpc extends AdminRpc>(
    rpc: Rpc, request: AdminRequest<Rpc>, signal: AbortSignal, forwarded = false,
  ): Promise<AdminAnswer<Rpc>> {
    return await this.#admin.call(rpc, request, signal, forwarded);
  }

  /**
   * Compacts the log, and rewrites the stores' files. Afterwards no file holds an overwritten value, such as plaintext
   * from before encryption was enabled.
   *
   * @clause base/compaction
   * @throws Refusal `store-failure`, and the node halts; `member-unreachable` if it does not catch up; SnapshotUnderWay
   */
  async compact(): Promise<void> {
    // A value stays in the files until this member has applied the write that replaces it.
    if (!this.#leadsAlone) await this.#catchUp();
    await this.#loop.core.snapshots.compact(async () => {
      await this.#loop.compact();
      // This can take long, so it runs outside the loop's queue, and the node keeps serving.
      await this.#replica.compactFiles();
    });
  }

  /** Advances the clock, which drives elections, heartbeats and all timeouts. */
  async tick(ms: bigint): Promise<void> {
    for (this.#msSinceTick += ms; this.#msSinceTick >= TICK_MS; this.#msSinceTick -= TICK_MS) {
      this.#loop.core.tick();
      this.#identity.tick();
    }
    for (const [wait, left] of this.#catchingUp) {
      if (left > ms) this.#catchingUp.set(wait, left - ms);
      else wait.abort(notCaughtUp(this.name));
    }
    // This only logs a warning, so it ignores errors. A failing store is reported by the next read or write.
    void this.#log.tick(ms, () => this.#replica.size()).catch(() => {});
    await this.#loop.run(({ leader }) => leader.tick(ms));
    await this.#admin.tick(ms);
    this.#loop.changed();
  }

  /** Is this the only member? Then it leads as soon as its log is applied. */
  get alone(): boolean {
    const { members } = this.#membership;
    return members.length === 1 && members[0]?.raftId === this.name;
  }

  /** Waits until a sole member has applied its no-op. Others do not wait. @throws Refusal if the replica halts */
  async ready(): Promise<void> {
    await this.until(({ leader }) => !this.alone || leader.standing.ownTermApplied)
      .catch((error: unknown) => { throw forOperator(error, this.#options); });
  }

  /** Shuts the node down cleanly. */
  async close(): Promise<void> {
    await this.#loop.close();
  }

  /** Waits until the condition is true. @throws Refusal if the node halts; the signal's abort reason */
  async until(condition: (node: OpenNode) => boolean, signal?: AbortSignal): Promise<void> {
    await this.#loop.until(condition, signal);
  }

  /**
   * If true, reads need no ReadIndex. `alone` is not enough: a follower that has just become the sole member may lag.
   */
  get #leadsAlone(): boolean {
    return this.alone && this.#leader.standing.leads && this.#leader.standing.ownTermApplied;
  }

  /** The ReadIndex barrier, with a timeout. */
  async #catchUp(): Promise<void> {
    const wait = new AbortController();
    this.#catchingUp.set(wait, CATCH_UP_MS);
    await this.#loop.core.reads.upToDate(wait.signal).finally(() => this.#catchingUp.delete(wait));
  }

  /** Proposes a write, and retries after transient refusals. It registers this process's epoch when that is needed. */
  async #propose(caller: CallerClass, data: Uint8Array | null, signal?: AbortSignal): Promise<RaftIndex> {
    for (;;) {
      // Read before the write, so that no wake-up is missed.
      const { nextChange } = this.#loop;
      try {
        return await this.#loop.write(caller, data, signal);
      } catch (error) {
        if (!(error instanceof Refusal)) throw error;
        if (error.reason === 'writer-not-registered' && data !== null) await unlessAborted(this.#register(), signal);
        else if (RETRYABLE.has(error.reason)) await nextChange;
        else throw error;
      }
    }
  }

  /** Registers this process's epoch in the writer registry. Concurrent callers share one entry. */
  async #register(): Promise<void> {
    this.#registering ??= this.#propose('registration', null).finally(() => { this.#registering = null; });
    await this.#registering;
  }
}

/** Waits for shared work. An abort ends only this wait, not the work. @throws the signal's abort reason */
function unlessAborted(work: Promise<void>, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const onAbort = (): void => reject(signal?.reason);
    if (signal?.aborted === true) onAbort();
    signal?.addEventListener('abort', onAbort, { once: true });
    void work.then(resolve, reject).finally(() => signal?.removeEventListener('abort', onAbort));
  });
}

const notCaughtUp = (name: string): Refusal => new Refusal('member-unreachable', {
  clause: 'base/compaction', field: `member ${name}`, expected: 'one that has applied all acknowledged writes',
  got: `one that has not caught up with a leader within ${CATCH_UP_MS / 1000n} s`,
  remedy: 'Nothing was compacted. Repeat the call when the group is healthy',
});
