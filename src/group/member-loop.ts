/**
 * The Ready loop of a member: it proposes writes, and handles the output of the Raft core. As in etcd and raft-rs, that
 * comes as a *Ready*: a batch of state to persist, messages to send and committed entries to apply. One iteration is a
 * *turn*, and `#turn` lists its steps.
 *
 * Invariant: a follower acknowledges an entry only after its fsync, and a client's write succeeds only after its apply.
 * Turns share one queue with the operations of `run`, so none of them overlap.
 *
 * Uses 6E-2/intake and 6E-2/proposal-resolved-once (spec/6E-2/intake.md), and base/log-append and base/applied-index
 * (spec/base/replica.md).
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

const MAX_BATCH_WRITES = 512;
const MAX_BATCH_BYTES = 1 << 20;

/** A queued write, which has not been proposed yet. */
interface Write {
  readonly caller: CallerClass;
  readonly data: Uint8Array | null;
  readonly signal: AbortSignal | undefined;
  readonly resolve: (index: RaftIndex) => void;
  readonly reject: (error: unknown) => void;
}

const REPLACED_BY_SNAPSHOT = new Refusal('not-leader', {
  clause: 'repair/honest-outcomes', field: 'entry',
  expected: 'one that is applied here', got: 'a snapshot in its place',
});
const CLOSED = new Refusal('replica-halted', {
  clause: 'base/halted-replica', field: 'node', expected: 'one that runs', got: 'one that was closed',
});

/** The dependencies of the loop. */
export interface MemberLoopParts extends MemberCoreParts {
  readonly node: OpenNode;
  readonly log: GroupLog;
  /** Converts an exception of the Raft core into the reason for the halt. */
  readonly whyEnded: (error: unknown) => Refusal;
  /** Called for each applied entry, after `Leader.applied`. */
  readonly applied?: (entry: LogEntry) => void;
}

/**
 * The Ready loop of one member.
 *
 * @clause 6E-2/intake 6E-2/proposal-resolved-once repair/honest-outcomes base/leader-role base/log-append
 *   base/applied-index 6E-2/liveness
 */
export class MemberLoop implements LogWatcher, CoreLoop {
  readonly core: MemberCore;
  /** Resolves with the reason when the node halts. A clean close leaves it pending. */
  readonly ended: Promise<Refusal>;
  readonly #parts: MemberLoopParts;
  readonly #queue: NodeQueue;
  readonly #digests = new AppliedDigests();
  readonly #writes: Write[] = [];
  #running: Promise<void> | null = null;
  /** Requests a turn even if no write and no Ready is queued. */
  #woken = false;
  #change = withResolvers();
  #stopped: { readonly why: unknown } | null = null;
  readonly #resolveEnded: (why: Refusal) => void;
  #storedVote: Pick<HardState, 'term' | 'vote'> = { term: 0n, vote: 0n };

  constructor(parts: MemberLoopParts) {
    this.#parts = parts;
    this.#queue = new NodeQueue(parts.node);
    ({ promise: this.ended, resolve: this.#resolveEnded } = withResolvers<Refusal>());
    this.core = new MemberCore(parts, this, parts.node.replica.base);
    // From now on the replica tells the loop, and the loop tells the leader side.
    parts.node.replica.watch(this);
  }

  /**
   * Proposes a write, without retrying. Resolves with the index of its entry once that is committed and applied.
   *
   * @param data the plaintext payload, or null to register the epoch of this process
   * @param signal cancels the wait. An entry that is already appended may still commit
   * @throws Refusal if the write has no effect; FateUnknown; the signal's abort reason
   */
  async write(caller: CallerClass, data: Uint8Array | null, signal?: AbortSignal): Promise<RaftIndex> {
    signal?.throwIfAborted();
    const { promise, resolve, reject } = withResolvers<RaftIndex>();
    const onAbort = (): void => reject(signal?.reason);
    signal?.addEventListener('abort', onAbort, { once: true });
    this.#writes.push({ caller, data, signal, resolve, reject });
    this.wake();
    try {
      return await promise;
    } finally {
      signal?.removeEventListener('abort', onAbort);
    }
  }

  /**
   * Handles one batch of writes, and the queued Readies. A write needs at least two turns: one appends, sends and
   * persists its entry, and a later one applies it, once a quorum has it. So steps 5 to 7 serve earlier writes.
   *
   * @main 6E-2/liveness
   */
  async #turn({ replica, leader }: OpenNode): Promise<void> {
    const { core } = this;
    // 1. Propose: each write passes the gate and the append rule, and the core assigns its index.
    for (const write of this.#nextBatch()) this.#proposeWrite(leader, write);
    // 2. Replicate: a leader sends its entries in parallel with its own fsync.
    core.sendAndCollect();
    const readies = core.collected();
    if (readies.length > 0) {
      // 3. Persist: the entries and the HardState (term, vote, commit index) go into one batch.
      const committed = readies.findLast((ready) => ready.committed !== null)?.committed?.to ?? null;
      const entries = await this.#store(replica, readies, committed);
      // 4. Acknowledge: send the messages that had to wait for the fsync.
      core.stored(readies, entries);
      await core.tellRole(leader);
      core.sendAndCollect();
      // 5. Commit, and 6. apply. The replica calls `applied` for each entry, which leads to 7, the client's reply.
      if (committed !== null) await this.#apply(replica, committed as RaftIndex);
      for (const { index, context } of readies.flatMap(({ reads }) => reads)) {
        core.reads.readable(context, index as RaftIndex, replica.applied);
      }
      this.changed();
    }
    // A cutover advances here, so that it finishes even if its caller has cancelled.
    for (const call of leader.openCalls) await this.#cutOver(leader, call);
  }

  /** Dequeues the writes of one turn. The first one may exceed the byte limit. */
  #nextBatch(): readonly Write[] {
    let bytes = 0;
    const end = this.#writes.findIndex(({ data }, at) => {
      bytes += data?.length ?? 0;
      return at === MAX_BATCH_WRITES || (bytes > MAX_BATCH_BYTES && at > 0);
    });
    return this.#writes.splice(0, end === -1 ? this.#writes.length : end);
  }

  /** Step 1 of a turn: accepts a write, and appends its entry. */
  #proposeWrite(leader: Leader, { caller, data, signal, resolve, reject }: Write): void {
    try {
      if (this.#stopped?.why instanceof NodeClosed) throw this.#stopped.why;
      signal?.throwIfAborted();
      leader.place(caller, data, (ticket) => this.#answer(ticket, resolve, reject));
    } catch (error) {
      reject(error);
    }
  }

  /** Step 3 of a turn: persists the snapshot, entries and HardState of these Readies. Returns the entries. */
  async #store(replica: Replica, readies: readonly Asked[], committed: bigint | null): Promise<readonly LogEntry[]> {
    const { size, membership } = this.#parts;
    for (const { snapshot, arrived } of readies) {
      if (snapshot === null || arrived === null) continue;
      const kept = { index: snapshot.index as RaftIndex, members: snapshot.members };
      await replica.append([], [membersRow(kept)]);
      await replica.installSnapshot(arrived);
      membership.installed(kept);
      size.cut(replica.base, replica.last);
    }
    const entries = mergeEntries(readies);
    const hard = readies.findLast((ready) => ready.hard !== null)?.hard;
    const voteChanged = hard && (hard.term !== this.#storedVote.term || hard.vote !== this.#storedVote.vote);
    const voted = voteChanged ? hard : null;
    // The commit index is written before a write is acknowledged, so a killed member can still detect divergence
    // (log-terms.ts). Raft is safe without it, so it needs no fsync of its own, and a sole member omits it.
    const commit = committed === null || membership.members.length === 1 ? [] : [commitRow(committed)];
    // The commit of a membership change does get an fsync. A member that forgot a removal could wait forever for the
    // removed member's vote.
    const commitsChange = membership.changing > replica.applied && membership.changing <= (committed ?? 0n);
    if (entries.length > 0 || voted) await replica.append(entries, voted ? [voteRow(voted), ...commit] : commit);
    else if (commit.length > 0) await replica.append([], commit, commitsChange);
    this.#storedVote = voted ?? this.#storedVote;
    size.add(entries);
    membership.appended(entries);
    return entries;
  }

  /** Steps 5 and 6 of a turn: commits and applies. Then it compacts the log, if that is over its limit. */
  async #apply(replica: Replica, to: RaftIndex): Promise<void> {
    replica.commit(to);
    const { halted } = await replica.apply();
    if (halted !== null) throw halted.refusal;
    this.core.tell((core) => core.applied(to));
    const { size, membership } = this.#parts;
    if (size.due(replica.applied, []) === null) return;
    // Keep the entries that a reachable follower still needs.
    const cut = size.due(replica.applied, this.core.progress.members.filter(({ active }) => active));
    if (cut !== null) await this.#compactLog(replica, membership.members.length === 1 ? 0n : replica.applied - cut);
  }

  /**
   * The replica calls this for each applied entry. The reply to a waiting write passes through `Leader.applied`,
   * `Intake.applied`, the ticket's `ended` callback and `#answer`, to the promise in `write`.
   */
  applied(entry: LogEntry, refused: Refusal | null): void {
    const { node: { leader, replica }, membership } = this.#parts;
    if (entry.type === 'conf-change') membership.applied(entry);
    leader.applied(entry, refused);
    this.#parts.applied?.(entry);
    this.#haltIfDiverged(this.#digests.applied({ index: entry.index, digest: replica.chain }));
  }

  /** Step 7 of a turn: answers the caller of a write. */
  #answer(ticket: Ticket, resolve: Write['resolve'], reject: Write['reject']): void {
    const fate = fateOfTicket(ticket);
    if (fate.is === 'applied') return resolve(fate.index);
    if (fate.is === 'not-appended') return reject(fate.refusal);
    const why = this.#stopped === null ? REPLACED_BY_SNAPSHOT : this.#stopped.why;
    reject(why instanceof Refusal ? new FateUnknown(why) : why);
  }

  /** Advances the barrier of one cutover call, until it has to wait or is finished. */
  async #cutOver(leader: Leader, call: string): Promise<void> {
    for (;;) {
      const step = await leader.step(call).catch(refusalIn);
      // The next turn retries a refused step.
      if (step instanceof Refusal || step.waits !== null) return;
      if (step.entry !== null) this.core.collectSoon();
      this.changed();
      if (step.phase === 'idle') return;
    }
  }

  // The other events of the replica (`LogWatcher`)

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

  // Operations for the rest of the node

  /** Compares the leader's digest with this member's, and halts the node if they differ. */
  compare(from: string, digest: AppliedDigest): void {
    this.#haltIfDiverged(this.#digests.heard(from, digest));
  }

  /** Compacts the log up to the applied index. @throws Refusal as `Replica.compact` */
  async compact(): Promise<void> {
    await this.run(({ replica }) => this.#compactLog(replica, 0n));
  }

  async #compactLog(replica: Replica, trailingEntries: bigint): Promise<void> {
    const { membership, size, terms } = this.#parts;
    // Persist the membership and the term boundaries first, since a restart cannot read them from discarded entries.
    await replica.append([], [membersRow({ ...membership.kept, index: replica.applied }), terms.row(replica.applied)]);
    await replica.compact(trailingEntries);
    size.cut(replica.base, replica.last);
    this.core.cut(replica.base, replica.baseTerm);
  }

  /** Runs an operation with exclusive access to the node, between two turns. @throws as `NodeQueue.run` */
  async run<T>(operation: (node: OpenNode) => T | Promise<T>): Promise<T> {
    return await this.#queue.run(operation);
  }

  /** Waits until the condition is true. @throws the reason why the loop has stopped; the signal's abort reason */
  async until(condition: (node: OpenNode) => boolean, signal?: AbortSignal): Promise<void> {
    for (;;) {
      const { nextChange } = this;
      if (await this.run(condition)) return;
      if (this.#stopped !== null) throw this.#stopped.why;
      signal?.throwIfAborted();
      await nextChange;
    }
  }

  /** Resolves at the next state change. Read it before you test a condition, or you may miss the wake-up. */
  get nextChange(): Promise<void> {
    return this.#change.promise;
  }

  /** Wakes all who wait for `nextChange`. An idle turn must not call this, or they would poll in a busy loop. */
  changed(): void {
    const { resolve } = this.#change;
    this.#change = withResolvers();
    resolve();
    const { node: { replica }, membership, log } = this.#parts;
    const { leader, term } = this.core.standing;
    this.core.reads.applied(replica.applied);
    log.look({ leader: membership.nameOf(leader), term, members: membership.members });
  }

  /** Schedules a turn. */
  wake(): void {
    this.#woken = true;
    this.#running ??= this.#runUntilIdle();
  }

  async #runUntilIdle(): Promise<void> {
    while (this.#woken || this.#writes.length > 0 || this.core.asks) {
      this.#woken = false;
      // Yield, so that concurrent writes join this batch.
      await this.#parts.others();
      if (this.#stopped === null) {
        await this.run((node) => this.#turn(node)).catch((error: unknown) => this.end(error));
      } else {
        // A stopped node refuses each of these.
        for (const write of this.#writes.splice(0)) this.#proposeWrite(this.#parts.node.leader, write);
      }
    }
    this.#running = null;
  }

  /** Finishes the scheduled turns, and closes the replica. */
  async close(): Promise<void> {
    await this.core.idle();
    await this.#running;
    const closed = this.#queue.close();
    this.end(new NodeClosed());
    await closed;
  }

  #haltIfDiverged(divergence: Refusal | null): void {
    if (divergence !== null) this.end(withRemedy(divergence));
  }

  /** Stops the loop for good, and fails all pending reads and writes. Only the first call counts. */
  end(error: unknown): void {
    if (this.#stopped !== null) return;
    const { node: { replica, leader }, whyEnded } = this.#parts;
    const why = replica.halted?.refusal
      ?? (error instanceof NodeClosed || error instanceof Refusal ? error : whyEnded(error));
    this.#stopped = { why };
    this.core.end();
    leader.halted(why instanceof Refusal ? why : CLOSED);
    this.core.reads.ended(why);
    if (why instanceof Refusal) this.#resolveEnded(why);
    this.changed();
  }
}

/** Concatenates the entries of several Readies. A later Ready replaces all entries from its first index on. */
function mergeEntries(readies: readonly Asked[]): readonly LogEntry[] {
  let entries: LogEntry[] = [];
  for (const { entries: next } of readies) {
    const first = next[0]?.index;
    if (first === undefined) continue;
    if ((entries.at(-1)?.index ?? 0n) >= first) entries = entries.filter(({ index }) => index < first);
    for (const entry of next) entries.push(logEntry(entry));
  }
  return entries;
}

/** `Promise.withResolvers`, which Node 20 lacks. */
function withResolvers<T = void>() {
  let resolve: (value: T) => void = () => {};
  let reject: (error: unknown) => void = () => {};
  const promise = new Promise<T>((onValue, onError) => {
    resolve = onValue;
    reject = onError;
  });
  return { promise, resolve, reject };
}
