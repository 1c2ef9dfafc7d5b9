/**
 * Member core: the raft core of a member. It is told of time, messages and what was done; its messages go out, and what it asks for waits for the next turn of the loop
 * (member-loop.ts).
 *
 * Uses base/leader-role (spec/base/leader.md): who leads, what is committed and who belongs to the group, the core decides.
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
 * The end of a log that the raft core keeps: an entry has its place as soon as the core has taken it.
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
    const { role, term: now } = this.#core.status;
    const index = role === 'leader' && now === term ? this.#core.propose(data) : null;
    if (index === null) {
      const got = role === 'leader' && now === term ? 'leader during a leadership transfer' : `${role} in term ${now}`;
      refuse('not-leader', { clause: 'base/leader-role', field: 'role', expected: `leader in term ${term}`, got });
    }
    return { index: index as RaftIndex, term, type: 'normal', data };
  }

  /** The core has it, and asks for it to be stored. */
  async store(): Promise<void> {}
}

/** What the core has asked for, and the snapshot that came with the message that it is about. */
export type Asked = CoreWork & { readonly arrived: Snapshot | null };

/** What it works with. */
export interface MemberCoreParts extends Pick<GroupPorts, 'network' | 'random'> {
  readonly core: RaftCore;
  readonly membership: Membership;
  /** What stands in the log. */
  readonly size: LogSize;
  readonly terms: LogTerms;
  readonly say: (level: LogLevel, line: string) => void;
  /** Answers when all callers of this moment have come: they share a message and a sync. */
  readonly others: () => Promise<unknown>;
  /** Takes over the keys of the leader. @throws Refusal */
  readonly fetchKeys: (leader?: bigint, gone?: AbortSignal) => Promise<void>;
}

/** The loop that does what the core asks for. */
export interface CoreLoop extends Pick<NodeQueue, 'run'> {
  /** There is something to do. */
  wake(): void;
  /** The core has failed, and the node with it. */
  end(error: unknown): void;
}

/** @clause base/leader-role */
export class MemberCore {
  /** How far the members are; only a leader knows. */
  readonly progress: GroupProgress;
  readonly reads: GroupReads;
  readonly snapshots: GroupSnapshots;
  readonly #parts: MemberCoreParts;
  readonly #loop: CoreLoop;
  /** What the core has asked for and is not done. */
  readonly #asked: Asked[] = [];
  #taking: Promise<void> | null = null;
  #ended = false;
  /** Up to here a snapshot stands for the log, as far as the core knows. */
  #base: RaftIndex;
  /** The first entry that the log got in the newest term. */
  #first: LogEntry | null = null;
  /** As the leader side was last told. */
  #told = { leads: false, term: 0n, leader: 0n };

  constructor(parts: MemberCoreParts, loop: CoreLoop, base: RaftIndex) {
    const { core, random, network, membership, say, fetchKeys } = this.#parts = parts;
    this.#loop = loop;
    this.#base = base;
    this.progress = new GroupProgress(core);
    this.reads = new GroupReads(random, (context) => this.tell(() => core.readIndex(context)));
    this.snapshots = new GroupSnapshots({
      run: (operation) => loop.run(operation), log: () => this, network, say, nameOf: (id) => membership.nameOf(id) ?? `${id}`, fetchKeys,
    });
  }

  /** Who leads, as the leader side was last told. */
  get standing(): { readonly leads: boolean; readonly term: bigint; readonly leader: bigint } {
    return this.#told;
  }

  /** The last entry that changes the members, also while it is not applied; 0: none. */
  get changing(): RaftIndex {
    return this.#parts.membership.changing;
  }

  /** Does a member that has the log up to an index lack little? */
  isNear(index: RaftIndex): boolean {
    return this.#parts.size.near(index);
  }

  /** Does it lead, and go on to? A transfer that has come to nothing ends so. */
  get staysLeader(): boolean {
    const { role, handsTo = 0n } = this.#parts.core.status;
    return role === 'leader' && handsTo === 0n;
  }

  /**
   * Tells the core something, and takes what it asks for then. Callers of the same moment share that.
   *
   * @param snapshot what came with a message
   * @returns whether the core wants that snapshot installed; it passes over one that it does not need
   */
  tell(something: (core: RaftCore) => void, snapshot: Snapshot | null = null): boolean {
    let installs = false;
    this.#guarded(() => {
      something(this.#parts.core);
      if (snapshot === null) return void (this.#taking ??= this.#takeLater());
      installs = this.sendAndCollect(snapshot);
      this.#loop.wake();
    });
    return installs;
  }

  /** An entry was placed outside step 1 of a turn. The next turn sends and stores it. */
  collectSoon(): void {
    this.tell(() => {});
  }

  /** A message of another member. One that would make a leader count entries that a follower lacks is dropped. */
  receive(message: Uint8Array): void {
    if (isMisplacedAppend(message) || !this.agrees(message)) return;
    const acknowledged = acknowledgedIndex(message);
    this.tell((core) => { if (acknowledged === 0n || acknowledged <= core.status.last) core.step(message); });
  }

  /** Does a message of the leader fit the log of this member? If not, the node ends, and the core must not get the message (log-terms.ts). */
  agrees(message: Uint8Array): boolean {
    let agrees = true;
    this.#guarded(() => {
      const differs = this.#difference(message);
      agrees = differs === null;
      if (differs !== null) this.#loop.end(withRemedy(differs));
    });
    return agrees;
  }

  #difference(message: Uint8Array): Refusal | null {
    const { core, membership, terms } = this.#parts;
    const [said, confirmedIn] = [leaderMessage(message), termOfConfirmation(message)];
    if (said === null && confirmedIn === 0n) return null;
    const { term, commit } = core.status;
    // A member stores a term before it confirms entries in it. So this one has an older disk, and the core would commit entries that were replaced since.
    if (confirmedIn > term) return confirmedAndLost();
    // A leader that was replaced may rightly have other entries. The core passes over its message.
    if (said === null || said.term < term || said.after.index > commit) return null;
    // The core may have taken entries since, and committed them.
    if (this.#taking !== null) this.sendAndCollect();
    return terms.differing(said, commit, membership.nameOf(said.from) ?? `${said.from}`);
  }

  tick(): void {
    this.tell((core) => core.tick());
    this.progress.tick();
    this.reads.tick();
    this.snapshots.tick();
  }

  /** Proposes a change of the members. @returns its index; null: this member does not lead, or hands over */
  proposeChange(change: MemberChange): RaftIndex | null {
    let placed: bigint | null = null;
    this.tell((core) => { placed = core.proposeChange([change]); });
    if (placed !== null) this.#parts.membership.changes(placed as RaftIndex);
    return placed;
  }

  /** Takes what the core asks for now. Its messages leave at once, unless something has to be stored before. @returns whether a snapshot is to be installed */
  sendAndCollect(arrived: Snapshot | null = null): boolean {
    const { core, terms } = this.#parts;
    let installs = false;
    for (let work = core.work(); work !== null; work = core.work()) {
      // While something long is stored, a snapshot above all, the leader still hears that this member is there.
      this.#send(work.sendFirst ? work.messages : work.messages.filter(({ isSign }) => isSign === true));
      if (work.wantsSnapshot) void this.snapshots.take();
      for (const { from, before } of work.fetches) void this.#fetch(from as RaftIndex, before as RaftIndex);
      if (work.snapshot !== null) {
        this.#base = work.snapshot.index as RaftIndex;
        terms.installed(work.snapshot);
      }
      terms.appended(work.entries);
      installs ||= work.snapshot !== null;
      this.#asked.push({ ...work, arrived });
    }
    return installs;
  }

  /** Is there something that it has asked for? */
  get asks(): boolean {
    return this.#asked.length > 0;
  }

  /** All that it has asked for; a snapshot comes alone. */
  collected(): readonly Asked[] {
    const at = this.#asked.findIndex(({ snapshot }) => snapshot !== null);
    return this.#asked.splice(0, at === -1 ? this.#asked.length : Math.max(at, 1));
  }

  /** All of this is stored, with these entries: the messages leave that had to wait for it. */
  stored(works: readonly Asked[], entries: readonly LogEntry[]): void {
    const { core } = this.#parts;
    for (const entry of entries) if (entry.term !== this.#first?.term) this.#first = entry;
    core.persisted(works.at(-1)?.number ?? 0n);
    for (const { snapshot, sendFirst, messages } of works) {
      if (snapshot !== null) core.applied(snapshot.index);
      if (!sendFirst) this.#send(messages.filter(({ isSign }) => isSign !== true));
    }
  }

  /** Tells the leader side who leads. A leader takes nothing before its first entry is stored. */
  async tellRole(side: Leader): Promise<void> {
    const { core: { status: { role, term, leader } }, membership } = this.#parts;
    if (term === this.#told.term && leader === this.#told.leader) return;
    if (role === 'leader') {
      if (this.#first?.term !== term) return;
      side.elected(this.#first);
    } else {
      await side.follow(term, leader === 0n ? null : membership.nameOf(leader));
    }
    this.#told = { leads: role === 'leader', term, leader };
  }

  /** There is a snapshot for the member that needs one. */
  offer(index: RaftIndex, term: bigint): void {
    const snapshot = { index, term, members: this.#parts.membership.kept.members, data: new Uint8Array() };
    this.tell((core) => {
      if (core.offer !== undefined) core.offer(snapshot);
      else core.compacted(snapshot);
    });
  }

  /** The log begins after this entry. */
  cut(index: RaftIndex, term: bigint): void {
    if (index <= this.#base) return;
    this.#base = index;
    this.tell((core) => core.compacted({ index, term, members: this.#parts.membership.kept.members, data: new Uint8Array() }));
  }

  /** Answers when nothing is about to be taken. */
  async idle(): Promise<void> {
    await this.#taking;
  }

  /** Nothing more is done. */
  end(): void {
    this.#ended = true;
    this.#asked.length = 0;
  }

  async #takeLater(): Promise<void> {
    await this.#parts.others();
    this.#taking = null;
    this.#guarded(() => {
      this.sendAndCollect();
      if (this.asks) this.#loop.wake();
    });
  }

  /** If the core fails, the node ends. */
  #guarded(work: () => void): void {
    if (this.#ended) return;
    try {
      work();
    } catch (error) {
      this.#loop.end(error);
    }
  }

  #send(messages: readonly CoreMessage[]): void {
    for (const message of messages) {
      if (message.isSnapshot) void this.snapshots.send(message, (message.snapshot ?? this.#base) as RaftIndex);
      else this.#parts.network.send(message.to, message.data);
    }
  }

  /** Entries that a member lacks and the core has no more. */
  async #fetch(from: RaftIndex, before: RaftIndex): Promise<void> {
    const found = await this.#loop.run(async ({ replica }) => {
      if (from <= replica.base) return [];
      for await (const entries of replica.entries(from, before - 1n as RaftIndex)) return entries;
      return [];
    }).catch(() => []);
    this.tell((core) => core.fetched(found.map(coreEntry)));
  }
}
