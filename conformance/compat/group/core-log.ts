/** `cutcheck/group/core-log` as released. */
import { greater, type RaftIndex } from '../../../src/base/ids.js';
import type { LogEntry } from '../../../src/base/log-entry.js';
import { decodeMembers } from '../../../src/ports/raft-core-members.js';
import type { CoreMessage, CoreSnapshot, CoreWork, HardState, MemberChange, RaftCore } from '../../../src/ports/raft-core.js';
import { coreEntry, logEntry, membersRow, voteRow, type KeptMembers } from '../../../src/group/core-start.js';
import type { LogSize } from '../../../src/group/log-size.js';
import { GroupProgress } from '../../../src/group/group-progress.js';
import type { Snapshot } from '../../../src/node/kept-state.js';
import type { NodeQueue, OpenNode } from '../../../src/group/node-queue.js';
import type { Replica } from '../../../src/node/replica.js';

export { CoreLogEnd } from '../../../src/group/member-core.js';

/** What the core has asked for, and the snapshot that came with the message that it is about. */
type Asked = CoreWork & { readonly arrived: Snapshot | null };

/** Who is told of what the core comes to. */
export interface CoreListener {
  /** Messages may go. @param newest the snapshot that the core was told of last, of which one of them may be */
  send(messages: readonly CoreMessage[], newest: RaftIndex): void;
  /** A member needs a snapshot, and none is offered that does. */
  needsSnapshot(): void;
  /** A change of the members has its place, or has lost it. */
  membersChange(): void;
  /** Reads with this context may be answered once the index is applied. */
  readable(context: Uint8Array, index: RaftIndex): void;
  /** All of a batch is done: what waits may look again. */
  changed(): void;
  /** Nothing more is done. */
  ended(error: unknown): void;
}

/** What it works with. */
export interface CoreLogParts {
  readonly core: RaftCore;
  readonly queue: Pick<NodeQueue, 'run'>;
  readonly listener: CoreListener;
  /** Answers when whoever can come has come: they share a message and a sync. */
  readonly others: () => Promise<unknown>;
  /** The raft id of a member; null: nobody knows it. */
  readonly nameOf: (id: bigint) => string | null;
  /** What stands in the log. */
  readonly size: LogSize;
}

/**
 * The log of a node with a raft core.
 *
 * @clause base/leader-role base/log-append base/applied-index
 */
export class CoreLog {
  readonly #parts: CoreLogParts;
  /** Null: nothing is about to be taken from the core. */
  #taking: Promise<void> | null = null;
  /** What the core has asked for and is not done. */
  readonly #works: Asked[] = [];
  /** Null: nothing is being done. */
  #storing: Promise<void> | null = null;
  #ended = false;
  /** The first entry that the log got in the newest term. */
  #first: LogEntry | null = null;
  /** As the leader side was last told. */
  #told = { leads: false, term: 0n, leader: 0n };
  /** Term and vote, as they are stored. */
  #hard: Pick<HardState, 'term' | 'vote'> = { term: 0n, vote: 0n };
  #kept: KeptMembers;
  #changing = 0n as RaftIndex;
  /** Up to here a snapshot stands for the log, as far as the core knows. */
  #base: RaftIndex;
  /** How far the members are; only a leader knows. */
  readonly progress: GroupProgress;

  constructor(parts: CoreLogParts, kept: KeptMembers, base: RaftIndex) {
    this.#parts = parts;
    this.#kept = kept;
    this.#base = base;
    this.progress = new GroupProgress(parts.core);
  }

  /** The members, as of the last entry that changed them. */
  get members(): KeptMembers {
    return this.#kept;
  }

  /** The last entry that changes the members, from its place in the core on; 0: none. */
  get changing(): RaftIndex {
    return this.#changing;
  }

  /** Proposes a change of the members. @returns its index; null: this member does not lead, or hands over */
  proposeChange(change: MemberChange): RaftIndex | null {
    let placed: bigint | null = null;
    this.tell((core) => { placed = core.proposeChange([change]); });
    if (placed !== null) this.#changes(placed as RaftIndex);
    return placed;
  }

  /** As the leader side was last told: a leader takes nothing before its first entry is durable. */
  get standing(): { readonly leads: boolean; readonly term: bigint; readonly leader: bigint } {
    return this.#told;
  }

  /** Does it lead, and go on to? A transfer that has come to nothing ends so. */
  get staysLeader(): boolean {
    const { role, handsTo = 0n } = this.#parts.core.status;
    return role === 'leader' && handsTo === 0n;
  }

  /** Does a member that has the log up to an index lack little? */
  isNear(index: RaftIndex): boolean {
    return this.#parts.size.near(index);
  }

  /** Takes what the log has changed in the members since they were kept. */
  async begin(replica: Replica): Promise<void> {
    const from = greater(this.#kept.index, replica.base) + 1n as RaftIndex;
    for await (const entries of replica.entries(from, replica.applied)) {
      for (const entry of entries) if (entry.type === 'conf-change') this.changesMembers(entry);
    }
    if (replica.applied > this.#kept.index) this.#kept = { ...this.#kept, index: replica.applied };
  }

  /**
   * Tells the core something, and takes what comes of it and of whatever else it is told meanwhile. Nobody else speaks to the core.
   *
   * @param snapshot what came with a message
   * @returns does the core have that snapshot installed? It passes over one that it does not need.
   */
  tell(something: (core: RaftCore) => void, snapshot: Snapshot | null = null): boolean {
    let installs = false;
    this.#guarded(() => {
      something(this.#parts.core);
      if (snapshot !== null) installs = this.#take(snapshot);
      else this.#taking ??= this.#takeLater();
    });
    return installs;
  }

  tick(): void {
    this.tell((core) => core.tick());
    this.progress.tick();
  }

  /** An entry that changes the members was applied. */
  changesMembers(entry: LogEntry): void {
    if (entry.index <= this.#kept.index) return;
    this.#kept = { index: entry.index, members: this.#parts.core.applyChange(coreEntry(entry)) };
  }

  /** Cuts the log off, but for so many applied entries. @throws Refusal as `Replica.compact` */
  async compact(replica: Replica, keeps: bigint): Promise<void> {
    // What the cut takes away has changed the members: they are durable before.
    await replica.append([], [membersRow({ ...this.#kept, index: replica.applied })]);
    await replica.compact(keeps);
    this.#parts.size.cut(replica.base, replica.last);
    this.standsFor(replica.base, replica.baseTerm);
  }

  /** There is a snapshot for the member that needs one. */
  offer(index: RaftIndex, term: bigint): void {
    this.tell((core) => {
      const snapshot = { index, term, members: this.#kept.members, data: new Uint8Array() };
      if (core.offer !== undefined) core.offer(snapshot);
      else core.compacted(snapshot);
    });
  }

  /** A snapshot stands for the log up to here, as far as the core goes. */
  standsFor(index: RaftIndex, term: bigint): void {
    if (index <= this.#base) return;
    this.#base = index;
    this.tell((core) => core.compacted({ index, term, members: this.#kept.members, data: new Uint8Array() }));
  }

  /** Answers when all that the core has asked for is done. */
  async idle(): Promise<void> {
    await this.#taking;
    await this.#storing;
  }

  end(): void {
    this.#ended = true;
  }

  async #takeLater(): Promise<void> {
    await this.#parts.others();
    this.#taking = null;
    this.#guarded(() => { this.#take(); });
  }

  /** Where the core fails the node ends. */
  #guarded(work: () => void): void {
    if (this.#ended) return;
    try {
      work();
    } catch (error) {
      this.#end(error);
    }
  }

  /** @returns whether a snapshot is to be installed */
  #take(arrived: Snapshot | null = null): boolean {
    const { core, listener } = this.#parts;
    let installs = false;
    for (let work = core.work(); work !== null; work = core.work()) {
      // While something long is stored, a snapshot above all, the leader still hears that this member is there.
      listener.send(work.sendFirst ? work.messages : work.messages.filter(({ isSign }) => isSign === true), this.#base);
      if (work.wantsSnapshot) listener.needsSnapshot();
      for (const { from, before } of work.fetches) void this.#fetch(from as RaftIndex, before as RaftIndex);
      if (work.snapshot !== null) this.#base = work.snapshot.index as RaftIndex;
      installs ||= work.snapshot !== null;
      this.#works.push({ ...work, arrived });
    }
    if (this.#works.length > 0) this.#storing ??= this.#storeAll();
    return installs;
  }

  async #storeAll(): Promise<void> {
    try {
      while (this.#works.length > 0 && !this.#ended) {
        await this.#parts.others();
        await this.#parts.queue.run((node) => this.#store(node, this.#nextWorks()));
        this.#parts.listener.changed();
      }
    } catch (error) {
      this.#end(error);
    } finally {
      this.#storing = null;
    }
  }

  /** All that there is; one with a snapshot comes alone. */
  #nextWorks(): readonly Asked[] {
    const at = this.#works.findIndex(({ snapshot }) => snapshot !== null);
    return this.#works.splice(0, at === -1 ? this.#works.length : Math.max(at, 1));
  }

  async #store(node: OpenNode, works: readonly Asked[]): Promise<void> {
    const { replica } = node;
    const { core, listener, size } = this.#parts;
    const [hard, number] = [works.findLast((work) => work.hard !== null)?.hard, works.at(-1)?.number];
    if (number === undefined) return;
    // 1. Durable: one batch for all.
    for (const { snapshot, arrived } of works) if (snapshot !== null && arrived !== null) await this.#install(replica, snapshot, arrived);
    const entries = together(works);
    const voted = hard && (hard.term !== this.#hard.term || hard.vote !== this.#hard.vote) ? hard : null;
    if (entries.length > 0 || voted) await replica.append(entries, voted ? [voteRow(voted)] : []);
    this.#hard = voted ?? this.#hard;
    size.add(entries);
    for (const entry of entries) {
      if (entry.term !== this.#first?.term) this.#first = entry;
      if (entry.type === 'conf-change') this.#changes(entry.index);
      // Another entry has taken its place.
      else if (entry.index === this.#changing) this.#changes(0n as RaftIndex);
    }
    core.persisted(number);
    for (const { snapshot } of works) if (snapshot !== null) core.applied(snapshot.index);
    // 2. What had to wait for that.
    for (const { sendFirst, messages } of works) if (!sendFirst) listener.send(messages.filter(({ isSign }) => isSign !== true), this.#base);
    // 3. Who leads.
    await this.#tellRole(node);
    this.#take();
    // 4. What is committed is applied.
    const to = works.findLast(({ committed }) => committed !== null)?.committed?.to as RaftIndex | undefined;
    if (to !== undefined) {
      replica.commit(to);
      const { halted } = await replica.apply();
      if (halted !== null) throw halted.refusal;
      this.tell(() => core.applied(to));
      const cut = size.due(replica.applied, this.progress.members.filter(({ active }) => active));
      if (cut !== null) await this.compact(replica, this.#isAlone ? 0n : replica.applied - cut);
    }
    for (const { index, context } of works.flatMap(({ reads }) => reads)) listener.readable(context, index as RaftIndex);
  }

  /** Is there nobody who could lack something? */
  get #isAlone(): boolean {
    const { voters, learners } = decodeMembers(this.#kept.members);
    return voters.length + learners.length === 1;
  }

  #changes(index: RaftIndex): void {
    if (index === this.#changing) return;
    this.#changing = index;
    this.#parts.listener.membersChange();
  }

  async #install(replica: Replica, { index, members }: CoreSnapshot, arrived: Snapshot): Promise<void> {
    this.#kept = { index: index as RaftIndex, members };
    await replica.append([], [membersRow(this.#kept)]);
    await replica.installSnapshot(arrived);
    this.#parts.size.cut(replica.base, replica.last);
  }

  async #tellRole({ leader: side }: OpenNode): Promise<void> {
    const { role, term, leader } = this.#parts.core.status;
    if (term === this.#told.term && leader === this.#told.leader) return;
    if (role === 'leader') {
      // Until its first entry is durable it takes nothing.
      if (this.#first?.term !== term) return;
      side.elected(this.#first);
    } else {
      await side.follow(term, leader === 0n ? null : this.#parts.nameOf(leader));
    }
    this.#told = { leads: role === 'leader', term, leader };
  }

  /** Entries that a member lacks and the core has no more. */
  async #fetch(from: RaftIndex, before: RaftIndex): Promise<void> {
    const { queue, core } = this.#parts;
    const found = await queue.run(async ({ replica }) => {
      if (from <= replica.base) return [];
      for await (const entries of replica.entries(from, before - 1n as RaftIndex)) return entries;
      return [];
    }).catch(() => []);
    this.tell(() => core.fetched(found.map(coreEntry)));
  }

  #end(error: unknown): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#parts.listener.ended(error);
  }
}

/** The entries of several works, where a later one may have taken the place of an earlier one. */
function together(works: readonly CoreWork[]): readonly LogEntry[] {
  let entries: LogEntry[] = [];
  for (const { entries: next } of works) {
    const first = next[0]?.index;
    if (first === undefined) continue;
    if ((entries.at(-1)?.index ?? 0n) >= first) entries = entries.filter(({ index }) => index < first);
    for (const entry of next) entries.push(logEntry(entry));
  }
  return entries;
}
