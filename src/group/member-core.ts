/**
 * Drives the Raft core (raft-rs) of one member. It passes in ticks and messages, sends the outgoing messages, and
 * queues each Ready for the loop (member-loop.ts). A Ready, of type `CoreWork`, lists what to persist, send and apply.
 *
 * Invariant: a vote or an acknowledgement of entries is sent only after its Ready is durable. A leader's message that
 * contradicts this member's committed log never reaches the core, and halts the node.
 *
 * Uses base/leader-role (spec/base/leader.md), which leaves elections, commits and membership to the core.
 */
import { withRemedy } from '../6E-3/remedies.js';
import { refuse, type Refusal } from '../base/errors.js';
import type { RaftIndex } from '../base/ids.js';
import type { LogEntry } from '../base/log-entry.js';
import type { Snapshot } from '../node/kept-state.js';
import type { Leader } from '../node/leader.js';
import type { LogEnd } from '../node/log-end.js';
import { acknowledgedIndex, isMisplacedAppend, leaderMessage, termOfConfirmation } from '../ports/raft-core-message.js';
import type { CoreMessage, CoreWork, MemberChange, RaftCore } from '../ports/raft-core.js';
import { coreEntry } from './core-start.js';
import type { LogLevel } from './group-log.js';
import type { GroupPorts } from './group-options.js';
import { GroupProgress } from './group-progress.js';
import { GroupReads } from './group-reads.js';
import { GroupSnapshots } from './group-snapshots.js';
import type { LogSize } from './log-size.js';
import { confirmedAndLost, type LogTerms } from './log-terms.js';
import type { Membership } from './membership.js';
import type { NodeQueue } from './node-queue.js';

/**
 * Appends a leader's proposals through the Raft core, which assigns each index synchronously.
 *
 * @clause base/leader-role
 */
export class CoreLogEnd implements LogEnd {
  readonly #core: RaftCore;

  constructor(core: RaftCore) {
    this.#core = core;
  }

  get next(): RaftIndex {
    return this.#core.status.last + 1n as RaftIndex;
  }

  place(data: Uint8Array, term: bigint): LogEntry {
    const { role, term: currentTerm } = this.#core.status;
    const leads = role === 'leader' && currentTerm === term;
    const index = leads ? this.#core.propose(data) : null;
    if (index === null) {
      const got = leads ? 'leader during a leadership transfer' : `${role} in term ${currentTerm}`;
      refuse('not-leader', { clause: 'base/leader-role', field: 'role', expected: `leader in term ${term}`, got });
    }
    return { index: index as RaftIndex, term, type: 'normal', data };
  }

  /** Does nothing: the entry is in the next Ready, and the loop persists it. */
  async store(): Promise<void> {}
}

/** A Ready. If it asks for a snapshot install, `arrived` is the received snapshot. */
export type Asked = CoreWork & { readonly arrived: Snapshot | null };

/** The dependencies of `MemberCore`. */
export interface MemberCoreParts extends Pick<GroupPorts, 'network' | 'random'> {
  readonly core: RaftCore;
  readonly membership: Membership;
  readonly size: LogSize;
  readonly terms: LogTerms;
  /** Writes a line to the operator's log. */
  readonly say: (level: LogLevel, line: string) => void;
  /** Yields to concurrent callers, so that their proposals share one message and one fsync. */
  readonly others: () => Promise<unknown>;
  /** Copies the leader's wrapped keys into the sidecar. @throws Refusal */
  readonly fetchKeys: (leader?: bigint, signal?: AbortSignal) => Promise<void>;
}

/** The loop that handles the Readies. */
export interface CoreLoop extends Pick<NodeQueue, 'run'> {
  /** Schedules a turn of the loop. */
  wake(): void;
  /** Halts the node. */
  end(error: unknown): void;
}

/** @clause base/leader-role */
export class MemberCore {
  /** The replication progress of the members, on a leader. */
  readonly progress: GroupProgress;
  readonly reads: GroupReads;
  readonly snapshots: GroupSnapshots;
  readonly #parts: MemberCoreParts;
  readonly #loop: CoreLoop;
  /** The Readies that the loop has yet to take. */
  readonly #readies: Asked[] = [];
  #collecting: Promise<void> | null = null;
  #stopped = false;
  /** The index up to which the core's log is compacted. */
  #snapshotIndex: RaftIndex;
  /** The first entry that this process has stored in the newest term. On a leader, that is its no-op. */
  #firstOfTerm: LogEntry | null = null;
  #reportedRole = { leads: false, term: 0n, leader: 0n };

  constructor(parts: MemberCoreParts, loop: CoreLoop, base: RaftIndex) {
    this.#parts = parts;
    const { core, random, network, membership, say, fetchKeys } = parts;
    this.#loop = loop;
    this.#snapshotIndex = base;
    this.progress = new GroupProgress(core);
    this.reads = new GroupReads(random, (context) => this.tell(() => core.readIndex(context)));
    this.snapshots = new GroupSnapshots({
      run: (operation) => loop.run(operation), log: () => this, network, say,
      nameOf: (id) => membership.nameOf(id) ?? `${id}`, fetchKeys,
    });
  }

  /** The role, term and leader that `tellRole` last reported. The core may be ahead of them. */
  get standing(): { readonly leads: boolean; readonly term: bigint; readonly leader: bigint } {
    return this.#reportedRole;
  }

  /** The index of the latest membership change, which may be unapplied; 0 if none is known. */
  get changing(): RaftIndex {
    return this.#parts.membership.changing;
  }

  /** Has a member whose log ends at this index nearly caught up? */
  isNear(index: RaftIndex): boolean {
    return this.#parts.size.near(index);
  }

  /** True on a leader with no leadership transfer in progress, and so again after an aborted transfer. */
  get staysLeader(): boolean {
    const { role, handsTo = 0n } = this.#parts.core.status;
    return role === 'leader' && handsTo === 0n;
  }

  /**
   * Runs an operation on the core, and schedules the collection of its Ready. Concurrent callers share that Ready.
   *
   * @param snapshot the snapshot whose message the operation delivers. Its Ready is collected at once
   * @returns whether the core wants that snapshot installed. It ignores one that it does not need
   */
  tell(operation: (core: RaftCore) => void, snapshot: Snapshot | null = null): boolean {
    let installs = false;
    this.#haltOnError(() => {
      operation(this.#parts.core);
      if (snapshot === null) {
        this.#collecting ??= this.#collectAfterYield();
        return;
      }
      installs = this.sendAndCollect(snapshot);
      this.#loop.wake();
    });
    return installs;
  }

  /** Call this after an append outside step 1 of the loop's turn, so that the entry is sent and persisted. */
  collectSoon(): void {
    this.tell(() => {});
  }

  /** Passes a peer's message to the core, unless it would make a leader count entries that a follower lacks. */
  receive(message: Uint8Array): void {
    if (isMisplacedAppend(message) || !this.agrees(message)) return;
    const acknowledged = acknowledgedIndex(message);
    this.tell((core) => { if (acknowledged === 0n || acknowledged <= core.status.last) core.step(message); });
  }

  /**
   * Is this message consistent with the member's log (log-terms.ts)? If not, the node halts, and the caller must drop
   * the message.
   */
  agrees(message: Uint8Array): boolean {
    let agrees = true;
    this.#haltOnError(() => {
      const divergence = this.#findDivergence(message);
      agrees = divergence === null;
      if (divergence !== null) this.#loop.end(withRemedy(divergence));
    });
    return agrees;
  }

  #findDivergence(message: Uint8Array): Refusal | null {
    const { core, membership, terms } = this.#parts;
    const fromLeader = leaderMessage(message);
    const acknowledgedTerm = termOfConfirmation(message);
    if (fromLeader === null && acknowledgedTerm === 0n) return null;
    const { term, commit } = core.status;
    // A member persists a term before it acknowledges entries in it. So a lower term means that its disk was rolled
    // back, and the core would commit entries that have been overwritten since.
    if (acknowledgedTerm > term) return confirmedAndLost();
    // A deposed leader may have other entries, and the core ignores it. Above the commit index, the core checks itself.
    if (fromLeader === null || fromLeader.term < term || fromLeader.after.index > commit) return null;
    // Update `terms` first: the core may have appended and committed entries since the last Ready.
    if (this.#collecting !== null) this.sendAndCollect();
    return terms.differing(fromLeader, commit, membership.nameOf(fromLeader.from) ?? `${fromLeader.from}`);
  }

  tick(): void {
    this.tell((core) => core.tick());
    this.progress.tick();
    this.reads.tick();
    this.snapshots.tick();
  }

  /** Proposes a membership change. @returns its index; null on a follower, and during a leadership transfer */
  proposeChange(change: MemberChange): RaftIndex | null {
    let index: bigint | null = null;
    this.tell((core) => { index = core.proposeChange([change]); });
    if (index !== null) this.#parts.membership.changes(index as RaftIndex);
    return index;
  }

  /**
   * Queues the core's Readies, and sends those of their messages that need not wait for an fsync.
   *
   * @returns whether one of them asks for a snapshot install
   */
  sendAndCollect(arrived: Snapshot | null = null): boolean {
    const { core, terms } = this.#parts;
    let installs = false;
    for (let ready = core.work(); ready !== null; ready = core.work()) {
      // Heartbeat responses (`isSign`) never wait, so the leader still hears this member during a long install.
      this.#send(ready.sendFirst ? ready.messages : ready.messages.filter(({ isSign }) => isSign === true));
      if (ready.wantsSnapshot) void this.snapshots.take();
      for (const { from, before } of ready.fetches) void this.#fetch(from as RaftIndex, before as RaftIndex);
      if (ready.snapshot !== null) {
        this.#snapshotIndex = ready.snapshot.index as RaftIndex;
        terms.installed(ready.snapshot);
      }
      terms.appended(ready.entries);
      installs ||= ready.snapshot !== null;
      this.#readies.push({ ...ready, arrived });
    }
    return installs;
  }

  /** Is a Ready queued? */
  get asks(): boolean {
    return this.#readies.length > 0;
  }

  /** Dequeues the Readies for one turn of the loop. A Ready with a snapshot gets a turn of its own. */
  collected(): readonly Asked[] {
    const at = this.#readies.findIndex(({ snapshot }) => snapshot !== null);
    return this.#readies.splice(0, at === -1 ? this.#readies.length : Math.max(at, 1));
  }

  /** Reports to the core that these Readies are durable, and sends the messages that had to wait for that. */
  stored(readies: readonly Asked[], entries: readonly LogEntry[]): void {
    const { core } = this.#parts;
    for (const entry of entries) if (entry.term !== this.#firstOfTerm?.term) this.#firstOfTerm = entry;
    core.persisted(readies.at(-1)?.number ?? 0n);
    for (const { snapshot, sendFirst, messages } of readies) {
      if (snapshot !== null) core.applied(snapshot.index);
      if (!sendFirst) this.#send(messages.filter(({ isSign }) => isSign !== true));
    }
  }

  /** Reports a new term or leader to `Leader`. A won election counts only once its no-op is stored. */
  async tellRole(leaderSide: Leader): Promise<void> {
    const { core: { status: { role, term, leader } }, membership } = this.#parts;
    if (term === this.#reportedRole.term && leader === this.#reportedRole.leader) return;
    if (role === 'leader') {
      if (this.#firstOfTerm?.term !== term) return;
      leaderSide.elected(this.#firstOfTerm);
    } else {
      await leaderSide.follow(term, leader === 0n ? null : membership.nameOf(leader));
    }
    this.#reportedRole = { leads: role === 'leader', term, leader };
  }

  /** Tells the core that a snapshot at this index is ready to be sent to a lagging follower. */
  offer(index: RaftIndex, term: bigint): void {
    const snapshot = { index, term, members: this.#parts.membership.kept.members, data: new Uint8Array() };
    this.tell((core) => {
      if (core.offer !== undefined) core.offer(snapshot);
      else core.compacted(snapshot);
    });
  }

  /** Tells the core that the log was compacted up to this entry. */
  cut(index: RaftIndex, term: bigint): void {
    if (index <= this.#snapshotIndex) return;
    this.#snapshotIndex = index;
    const { members } = this.#parts.membership.kept;
    this.tell((core) => core.compacted({ index, term, members, data: new Uint8Array() }));
  }

  /** Waits for the scheduled collection of Readies, if there is one. */
  async idle(): Promise<void> {
    await this.#collecting;
  }

  /** Drops the queued Readies, and ignores all further input. */
  end(): void {
    this.#stopped = true;
    this.#readies.length = 0;
  }

  async #collectAfterYield(): Promise<void> {
    await this.#parts.others();
    this.#collecting = null;
    this.#haltOnError(() => {
      this.sendAndCollect();
      if (this.asks) this.#loop.wake();
    });
  }

  #haltOnError(work: () => void): void {
    if (this.#stopped) return;
    try {
      work();
    } catch (error) {
      this.#loop.end(error);
    }
  }

  #send(messages: readonly CoreMessage[]): void {
    for (const message of messages) {
      if (message.isSnapshot) void this.snapshots.send(message, (message.snapshot ?? this.#snapshotIndex) as RaftIndex);
      else this.#parts.network.send(message.to, message.data);
    }
  }

  /** Reads entries from disk for a lagging follower, since the core no longer has them in memory. */
  async #fetch(from: RaftIndex, before: RaftIndex): Promise<void> {
    const found = await this.#loop.run(async ({ replica }) => {
      if (from <= replica.base) return [];
      for await (const entries of replica.entries(from, before - 1n as RaftIndex)) return entries;
      return [];
    }).catch(() => []);
    this.tell((core) => core.fetched(found.map(coreEntry)));
  }
}
