/**
 * The loop of a member: the way of a write through a node that runs. `#turn` has the steps, in the order in which the raft core asks for them.
 *
 * Uses 6E-2/intake and 6E-2/proposal-resolved-once (spec/6E-2/intake.md), and base/log-append and base/applied-index (spec/base/replica.md).
 */
import type { CallerClass } from '../6E-2/caller-classes.js';
import { fateOfTicket, type Ticket } from '../6E-2/intake.js';
import { withRemedy } from '../6E-3/remedies.js';
import { Refusal, refusalIn } from '../base/errors.js';
import type { RaftIndex } from '../base/ids.js';
import type { LogEntry } from '../base/log-entry.js';
import type { Leader } from '../node/leader.js';
import type { LogWatcher, Replica } from '../node/replica.js';
import type { HardState } from '../ports/raft-core.js';
import { AppliedDigests, type AppliedDigest } from './applied-digests.js';
import { commitRow, logEntry, membersRow, voteRow } from './core-start.js';
import { FateUnknown } from './fate-unknown.js';
import type { GroupLog } from './group-log.js';
import { MemberCore, type Asked, type CoreLoop, type MemberCoreParts } from './member-core.js';
import { NodeClosed, NodeQueue, type OpenNode } from './node-queue.js';

/** One turn takes so many writes, and none after so many bytes. */
const [MOST, MOST_BYTES] = [512, 1 << 20];

/** A write that is not accepted yet. */
interface Write {
  readonly caller: CallerClass;
  readonly data: Uint8Array | null;
  readonly gone: AbortSignal | undefined;
  readonly resolve: (index: RaftIndex) => void;
  readonly reject: (error: unknown) => void;
}

const SNAPSHOT_INSTEAD = new Refusal('not-leader', { clause: 'repair/honest-outcomes', field: 'entry', expected: 'one that is applied here', got: 'a snapshot in its place' });
const CLOSED = new Refusal('replica-halted', { clause: 'base/halted-replica', field: 'node', expected: 'one that runs', got: 'one that was closed' });

/** What the loop works with. */
export interface MemberLoopParts extends MemberCoreParts {
  readonly node: OpenNode;
  readonly log: GroupLog;
  /** The refusal that stands for a failure of the core. */
  readonly whyEnded: (error: unknown) => Refusal;
  /** Told of each applied entry, after the leader side. */
  readonly applied?: (entry: LogEntry) => void;
}

/**
 * The loop of one member.
 *
 * @clause 6E-2/intake 6E-2/proposal-resolved-once repair/honest-outcomes base/leader-role base/log-append base/applied-index
 *   6E-2/liveness
 */
export class MemberLoop implements LogWatcher, CoreLoop {
  readonly core: MemberCore;
  /** Resolves with the reason, if the node does not go on. */
  readonly ended: Promise<Refusal>;
  readonly #parts: MemberLoopParts;
  readonly #queue: NodeQueue;
  readonly #digests = new AppliedDigests();
  readonly #writes: Write[] = [];
  #turning: Promise<void> | null = null;
  /** A turn is wanted, also if there is no write and nothing that the core has asked for. */
  #woken = false;
  #change = waiting();
  #over: { readonly why: unknown } | null = null;
  readonly #tellEnded: (why: Refusal) => void;
  /** Term and vote, as they are stored. */
  #hard: Pick<HardState, 'term' | 'vote'> = { term: 0n, vote: 0n };

  constructor(parts: MemberLoopParts) {
    this.#parts = parts;
    this.#queue = new NodeQueue(parts.node);
    ({ promise: this.ended, resolve: this.#tellEnded } = waiting<Refusal>());
    this.core = new MemberCore(parts, this, parts.node.replica.base);
    // From now on the replica tells the loop, and the loop tells the leader side.
    parts.node.replica.watch(this);
  }

  /**
   * Proposes a write once. Its entry is durable and applied when this answers, with the index of the entry.
   *
   * @param data the plain payload; null: the registration of this load
   * @param gone aborted when the caller goes; what is appended by then stays
   * @throws Refusal: the write has no effect; FateUnknown; what `gone` was aborted with
   */
  async write(caller: CallerClass, data: Uint8Array | null, gone?: AbortSignal): Promise<RaftIndex> {
    gone?.throwIfAborted();
    const { promise, resolve, reject } = waiting<RaftIndex>();
    const left = (): void => reject(gone?.reason);
    gone?.addEventListener('abort', left, { once: true });
    this.#writes.push({ caller, data, gone, resolve, reject });
    this.wake();
    try {
      return await promise;
    } finally {
      gone?.removeEventListener('abort', left);
    }
  }

  /**
   * One turn does all that there is to do now. A write needs at least two turns: the first one places, sends and stores its entry, and a later one applies it, when a
   * majority has stored it. So steps 5 to 7 are about writes of earlier turns.
   *
   * @main 6E-2/liveness
   */
  async #turn({ replica, leader }: OpenNode): Promise<void> {
    const { core } = this;
    // 1. Accept and append: a write passes the gate and the rule of the append, and its entry gets its place in the log of the core.
    for (const write of this.#nextWrites()) this.#placeWrite(leader, write);
    // 2. Send: a leader sends its entries to the others before it has stored them.
    core.sendAndCollect();
    // Each work is one batch of the raft core: what to store, what to send, and what is committed.
    const works = core.collected();
    if (works.length > 0) {
      // 3. Store: all entries in one batch, with term, vote and commit index.
      const committed = works.findLast((work) => work.committed !== null)?.committed?.to ?? null;
      const entries = await this.#store(replica, works, committed);
      // 4. Send: a follower confirms what it has stored.
      core.stored(works, entries);
      await core.tellRole(leader);
      core.sendAndCollect();
      // 5. Commit, and 6. apply: `applied` is called for each entry, and 7. answers its caller.
      if (committed !== null) await this.#apply(replica, committed as RaftIndex);
      for (const { index, context } of works.flatMap(({ reads }) => reads)) core.reads.readable(context, index as RaftIndex, replica.applied);
      this.changed();
    }
    // A cutover takes its steps here, also when its caller has gone.
    for (const call of leader.openCalls) await this.#cutOver(leader, call);
  }

  #nextWrites(): readonly Write[] {
    let bytes = 0;
    const end = this.#writes.findIndex(({ data }, at) => at === MOST || (bytes += data?.length ?? 0) > MOST_BYTES && at > 0);
    return this.#writes.splice(0, end === -1 ? this.#writes.length : end);
  }

  /** Step 1 of a turn: accepts a write, and appends its entry. */
  #placeWrite(leader: Leader, { caller, data, gone, resolve, reject }: Write): void {
    try {
      if (this.#over?.why instanceof NodeClosed) throw this.#over.why;
      gone?.throwIfAborted();
      leader.place(caller, data, (ticket) => this.#answer(ticket, resolve, reject));
    } catch (error) {
      reject(error);
    }
  }

  /** Step 3 of a turn: stores the snapshots, entries, term, vote and commit index that the raft core has handed out. */
  async #store(replica: Replica, works: readonly Asked[], committed: bigint | null): Promise<readonly LogEntry[]> {
    const { size, membership } = this.#parts;
    for (const { snapshot, arrived } of works) {
      if (snapshot === null || arrived === null) continue;
      const kept = { index: snapshot.index as RaftIndex, members: snapshot.members };
      await replica.append([], [membersRow(kept)]);
      await replica.installSnapshot(arrived);
      membership.installed(kept);
      size.cut(replica.base, replica.last);
    }
    const entries = together(works);
    const hard = works.findLast((work) => work.hard !== null)?.hard;
    const voted = hard && (hard.term !== this.#hard.term || hard.vote !== this.#hard.vote) ? hard : null;
    // The commit index is written before a write is acknowledged, so a killed member still knows which entries must
    // stay (log-terms.ts). Raft is safe without it: it needs no fsync of its own, and the only member does not need it.
    const commit = committed === null || membership.members.length === 1 ? [] : [commitRow(committed)];
    // A removed member may be stopped for good. One that forgot the removal could wait for its vote forever.
    const commitsChange = membership.changing > replica.applied && membership.changing <= (committed ?? 0n);
    if (entries.length > 0 || voted) await replica.append(entries, voted ? [voteRow(voted), ...commit] : commit);
    else if (commit.length > 0) await replica.append([], commit, commitsChange);
    this.#hard = voted ?? this.#hard;
    size.add(entries);
    membership.appended(entries);
    return entries;
  }

  /** Steps 5 and 6 of a turn: commits and applies. Then it cuts the log off, if that has become long. */
  async #apply(replica: Replica, to: RaftIndex): Promise<void> {
    replica.commit(to);
    const { halted } = await replica.apply();
    if (halted !== null) throw halted.refusal;
    this.core.tell((core) => core.applied(to));
    const { size, membership } = this.#parts;
    if (size.due(replica.applied, []) === null) return;
    // The log has become long. What another member still needs of it stays.
    const cut = size.due(replica.applied, this.core.progress.members.filter(({ active }) => active));
    if (cut !== null) await this.#cutLog(replica, membership.members.length === 1 ? 0n : replica.applied - cut);
  }

  /**
   * The replica calls this for each entry that it has applied. If a write waits for the entry, its answer goes this way: `Leader.applied`, `Intake.applied`, `ended` of
   * the ticket, `#answer`, and the promise in `write`.
   */
  applied(entry: LogEntry, refused: Refusal | null): void {
    const { node: { leader, replica }, membership } = this.#parts;
    if (entry.type === 'conf-change') membership.applied(entry);
    leader.applied(entry, refused);
    this.#parts.applied?.(entry);
    this.#goOnUnless(this.#digests.applied({ index: entry.index, digest: replica.chain }));
  }

  /** Step 7 of a turn: answers the caller of a write. */
  #answer(ticket: Ticket, resolve: Write['resolve'], reject: Write['reject']): void {
    const fate = fateOfTicket(ticket);
    if (fate.is === 'applied') return resolve(fate.index);
    if (fate.is === 'not-appended') return reject(fate.refusal);
    const why = this.#over === null ? SNAPSHOT_INSTEAD : this.#over.why;
    reject(why instanceof Refusal ? new FateUnknown(why) : why);
  }

  async #cutOver(leader: Leader, call: string): Promise<void> {
    for (;;) {
      const step = await leader.step(call).catch(refusalIn);
      // The next turn tries a step again that was refused.
      if (step instanceof Refusal || step.waits !== null) return;
      if (step.entry !== null) this.core.collectSoon();
      this.changed();
      if (step.phase === 'idle') return;
    }
  }

  // What the replica tells beside that

  appended(entries: readonly LogEntry[]): void {
    this.#parts.node.leader.appended(entries);
  }

  installed(): void {
    const { leader, replica } = this.#parts.node;
    leader.installed();
    this.core.snapshots.installed(replica.applied);
  }

  halted(refusal: Refusal): void {
    this.end(refusal);
  }

  // The node

  /** What the leader has applied. A node that has applied something else ends. */
  compare(from: string, digest: AppliedDigest): void {
    this.#goOnUnless(this.#digests.heard(from, digest));
  }

  /** Cuts off all of the log that is applied. @throws Refusal as `Replica.compact` */
  async compact(): Promise<void> {
    await this.run(({ replica }) => this.#cutLog(replica, 0n));
  }

  async #cutLog(replica: Replica, keeps: bigint): Promise<void> {
    const { membership, size, terms } = this.#parts;
    // Entries that go have changed the members, and begun terms: both are durable before.
    await replica.append([], [membersRow({ ...membership.kept, index: replica.applied }), terms.row(replica.applied)]);
    await replica.compact(keeps);
    size.cut(replica.base, replica.last);
    this.core.cut(replica.base, replica.baseTerm);
  }

  /** Does something with the node between two turns. @throws as NodeQueue.run */
  async run<T>(operation: (node: OpenNode) => T | Promise<T>): Promise<T> {
    return await this.#queue.run(operation);
  }

  /** Waits until something holds. @throws why the loop has ended; what `gone` was aborted with */
  async until(holds: (node: OpenNode) => boolean, gone?: AbortSignal): Promise<void> {
    for (let { nextChange } = this; !await this.run(holds); { nextChange } = this) {
      if (this.#over !== null) throw this.#over.why;
      gone?.throwIfAborted();
      await nextChange;
    }
  }

  /** Resolves with the next change. A caller takes it before it asks, so that it misses none. */
  get nextChange(): Promise<void> {
    return this.#change.promise;
  }

  /** Has those look again who wait for a change. A turn that has changed nothing does not call it: they would ask without end. */
  changed(): void {
    const { resolve } = this.#change;
    this.#change = waiting();
    resolve();
    const { node: { replica }, membership, log } = this.#parts;
    const { leader, term } = this.core.standing;
    this.core.reads.applied(replica.applied);
    log.look({ leader: membership.nameOf(leader), term, members: membership.members });
  }

  wake(): void {
    this.#woken = true;
    this.#turning ??= this.#turns();
  }

  async #turns(): Promise<void> {
    while (this.#woken || this.#writes.length > 0 || this.core.asks) {
      this.#woken = false;
      // Lets the other callers of this moment add their writes first.
      await this.#parts.others();
      if (this.#over === null) await this.run((node) => this.#turn(node)).catch((error: unknown) => this.end(error));
      else for (const write of this.#writes.splice(0)) this.#placeWrite(this.#parts.node.leader, write);
    }
    this.#turning = null;
  }

  /** Stops it cleanly. */
  async close(): Promise<void> {
    await this.core.idle();
    await this.#turning;
    const closed = this.#queue.close();
    this.end(new NodeClosed());
    await closed;
  }

  #goOnUnless(differs: Refusal | null): void {
    if (differs !== null) this.end(withRemedy(differs));
  }

  end(error: unknown): void {
    if (this.#over !== null) return;
    const { node: { replica, leader }, whyEnded } = this.#parts;
    const why = replica.halted?.refusal ?? (error instanceof NodeClosed || error instanceof Refusal ? error : whyEnded(error));
    this.#over = { why };
    this.core.end();
    leader.halted(why instanceof Refusal ? why : CLOSED);
    this.core.reads.ended(why);
    if (why instanceof Refusal) this.#tellEnded(why);
    this.changed();
  }
}

/** The entries of several works, where a later one may have taken the place of an earlier one. */
function together(works: readonly Asked[]): readonly LogEntry[] {
  let entries: LogEntry[] = [];
  for (const { entries: next } of works) {
    const first = next[0]?.index;
    if (first === undefined) continue;
    if ((entries.at(-1)?.index ?? 0n) >= first) entries = entries.filter(({ index }) => index < first);
    for (const entry of next) entries.push(logEntry(entry));
  }
  return entries;
}

/** A promise that is answered from elsewhere. `Promise.withResolvers` comes with a later platform. */
function waiting<Of = void>(): { readonly promise: Promise<Of>; readonly resolve: (answer: Of) => void; readonly reject: (why: unknown) => void } {
  let [resolve, reject]: [(answer: Of) => void, (why: unknown) => void] = [() => {}, () => {}];
  const promise = new Promise<Of>((done, failed) => { [resolve, reject] = [done, failed]; });
  return { promise, resolve, reject };
}
