/**
 * Raft for three nodes, reduced to single steps. Each method takes its step if Raft allows it now, and returns it as a
 * sentence; otherwise it returns null. Every step is judged: any of them may throw a Violation.
 */
import type { SafetyArgs, SafetyOk } from '../../protocol/safety.js';
import { NotDriven } from '../../driver/process/sessions.js';
import type { Call, WriteOptions } from '../oracle/history.js';
import { Driver, NOUNS } from './driver.js';
import { checkOwnLog } from './own-log.js';
import { isUpToDate, leads, matchedBy, noteTerm, type Entry, type Node } from './raft.js';

export type Sentence = Promise<string | null>;

const TIMER = 'a timer';
/** The entries of one request have about so many bytes, unless one is longer. Older adapters take lines of 1 MiB. */
const APPEND_BYTES = 400_000;

const range = (from: number, to: number): string => from === to ? `entry ${to}` : `entries ${from} to ${to}`;

export class Cluster extends Driver {
  /** The node that is partitioned from the other two. */
  isolated: Node | null = null;
  /** The highest term of any node. */
  term = 0;
  /** After a cold start, `checkRecovered` judges the logs: only it knows what an unanswered request has dropped. */
  hadColdStart = false;

  othersOf(node: Node): Node[] {
    return this.nodes.filter((other) => other !== node);
  }

  #reaches(node: Node, other: Node): boolean {
    return node !== other && this.isolated !== node && this.isolated !== other;
  }

  async restart(node: Node): Sentence {
    await this.close(node);
    await this.open(node);
    this.coverage.note(node, 'restarts');
    await this.compare(node);
    if (!this.hadColdStart) await checkOwnLog(this, node);
    return `${node.id} crashes and restarts`;
  }

  /** A restart into the next generation. */
  async upgrade(node: Node): Sentence {
    if (!this.generations.mayUpgrade(node)) return null;
    this.generations.advance(node);
    await this.restart(node);
    this.coverage.note(node, 'is upgraded');
    return `${node.id} restarts in ${this.generations.nameOf(node)}`;
  }

  /** Partitions a node from the others, or heals the partition with null. */
  async isolate(node: Node | null): Promise<void> {
    const changed = node ?? this.isolated;
    this.isolated = node;
    if (changed === null || this.declared.partitions !== true) return;
    await this.ask(changed, 'partition', { isolated: node !== null }, 'at a partition');
  }

  #noteLeadershipChange(node: Node): void {
    if (this.declared.lateLeadership === true) node.delayed?.add('leadership');
  }

  /** A node learns of a term, or of its leader. If it led, it steps down. */
  async #follow(node: Node, term: number, leader: Node | null): Promise<void> {
    if (node.term === term && node.leader === leader) return;
    const hasLed = leads(node);
    if (hasLed) this.#noteLeadershipChange(node);
    Object.assign(node, { term, leader });
    const args = { is: 'follower', term: `${term}`, ...leader && { leader: leader.id } } as const;
    await this.ask(node, 'role', args, 'when it becomes a follower');
    // The kits tell a store of a new term only if that ends or begins its leadership.
    if (hasLed) noteTerm(node, term);
  }

  /** The node and one voter are a quorum. The third node does not hear of the election, and may go on leading. */
  async elect(node: Node, wanted?: Node): Sentence {
    const voter = (wanted === undefined ? this.othersOf(node) : [wanted])
      .find((other) => this.#reaches(node, other) && isUpToDate(node, other));
    if (voter === undefined) return null;
    this.term += 1;
    const { term } = this;
    await this.#follow(voter, term, null);
    this.coverage.note(node, 'is elected');
    if (node.log.slice(node.applied).some(({ data }) => data.length > 0)) {
      this.coverage.note(node, 'is elected with unapplied entries');
    }
    this.#noteLeadershipChange(node);
    Object.assign(node, { term, leader: node });
    node.log.push({ term, data: Buffer.alloc(0) });
    await this.ask(node, 'role', { is: 'leader', term: `${term}` }, 'when it becomes the leader');
    noteTerm(node, term, true);
    await this.#tellCommit(node);
    return `${node.id} is elected for term ${term}, with the vote of ${voter.id}`;
  }

  /** Begins a call at a node that believes it leads, or a write at a follower that forwards it. */
  async call(node: Node, kind: Call['kind'], options: WriteOptions): Promise<Call> {
    const { history, coverage } = this;
    coverage.note(node, `begins ${NOUNS[kind]}`);
    if (kind === 'write') {
      const isForwarded = !leads(node);
      if (options.overwrite === true) coverage.note(node, 'begins an overwrite');
      if (isForwarded) coverage.note(node, 'begins a forwarded write');
      else if (node.term < this.term) coverage.note(node, 'begins a stale write');
      const { call, key, value } = history.beginWrite(node, { ...options, isForwarded });
      const args = { call: call.name, source: 'client-write', key, value } as const;
      await this.ask(node, 'propose', args, 'at a write', { origin: history.describe(call) });
      return call;
    }
    const call = history.begin(kind, node);
    const occasion = { origin: history.describe(call) };
    if (kind === 'cutover') await this.ask(node, 'cutover.begin', { call: call.name }, 'at the cutover call', occasion);
    else await this.ask(node, 'propose', { call: call.name, source: 'rotation' }, 'at the rotation call', occasion);
    return call;
  }

  /** The newest running call at the node times out. */
  async cancel(node: Node): Sentence {
    const call = this.history.calls.findLast((one) => one.node === node && one.state === 'running');
    if (call === undefined) return null;
    call.state = 'cancelled';
    this.coverage.note(node, 'times out a call');
    await this.ask(node, 'cancel', { call: call.name }, 'when a call times out');
    return `${this.history.describe(call)} times out at ${node.id}`;
  }

  /** Raft takes one of the pending proposals, in any order. @param nth 1 for the oldest */
  async admit(node: Node, nth: number): Sentence {
    const proposal = this.pendingAt(node)[nth - 1];
    if (proposal === undefined) return null;
    const { ticket, origin } = proposal;
    const { data } = await this.ask(node, 'admit', { ticket }, 'at an append');
    if (data === undefined) return `${node.id} drops a pending proposal`;
    if (!leads(node)) throw new NotDriven('the reply to "admit": expected no data from a follower, got an entry.');
    const entry = { term: node.term, data: Buffer.from(data, 'hex'), origin };
    const index = node.log.push(entry);
    this.coverage.note(node, 'appends');
    if (nth > 1) this.coverage.note(node, 'appends out of order');
    if (origin === TIMER) this.coverage.note(node, "appends a timer's entry");
    this.search.lookInEntry(node.id, index, entry.data);
    return `${node.id} appends entry ${index}${nth === 1 ? '' : ', ahead of an older pending proposal'}`;
  }

  /** One message from a leader: a heartbeat with the commit index, entries, or the snapshot that replaces them. */
  async replicate(leader: Node, to: Node, most = Infinity): Sentence {
    if (!leads(leader) || !this.#reaches(leader, to)) return null;
    if (to.term > leader.term) {
      await this.#follow(leader, to.term, null);
      return `${leader.id} learns of term ${to.term} from ${to.id}, and steps down`;
    }
    const knew = to.leader === leader && to.term === leader.term;
    await this.#follow(to, leader.term, leader);
    const matched = matchedBy(leader, to);
    if (matched < (leader.snapshot?.index ?? 0)) return await this.install(leader, to);

    const entries = leader.log.slice(matched, matched + most);
    const commit = Math.min(leader.commit, matched + entries.length);
    if (entries.length === 0 && knew && commit <= to.commit) return null;
    to.commit = Math.max(to.commit, commit);
    if (entries.length === 0) return `${leader.id} sends a heartbeat to ${to.id}`;
    if (to.log.length > matched) {
      this.coverage.note(to, 'rolls back');
      if (to.log.length > matched + entries.length) this.coverage.note(to, 'shortens its log');
      this.events.push(`${to.id} loses its uncommitted ${range(matched + 1, to.log.length)}`);
    }
    await this.append(to, matched, entries);
    return `${leader.id} replicates ${range(matched + 1, to.log.length)} to ${to.id}`;
  }

  /** Replaces the log of a follower after an index. */
  async append(node: Node, after: number, entries: readonly Entry[]): Promise<void> {
    node.log.length = after;
    this.coverage.note(node, 'stores entries');
    let batch: SafetyArgs<'append'>['entries'] = [];
    let bytes = 0;
    for (const [at, entry] of entries.entries()) {
      batch.push({ index: `${node.log.push(entry)}`, term: `${entry.term}`, data: entry.data.toString('hex') });
      bytes += entry.data.length + 32;
      if (bytes + (entries[at + 1]?.data.length ?? Infinity) <= APPEND_BYTES) continue;
      await this.ask(node, 'append', { entries: batch }, 'when it stores entries');
      noteTerm(node, entry.term);
      [batch, bytes] = [[], 0];
    }
  }

  /** Null if the store defers the snapshot. The next message offers it again. */
  async install(leader: Node, to: Node): Sentence {
    // A store may need its old state to persist a snapshot of it.
    if (to.delayed?.has('snapshot') === true) this.events.push(await this.deliver(to) as string);
    if (!await this.offerSnapshot(leader, to)) return null;
    await this.compare(to);
    return `${leader.id} sends its snapshot to ${to.id}`;
  }

  /** @param damaged hex, in place of the data of the leader's snapshot @returns whether the follower installs it */
  async offerSnapshot(leader: Node, to: Node, damaged?: string): Promise<boolean> {
    const { index, data } = leader.snapshot as NonNullable<Node['snapshot']>;
    const { term } = leader.log[index - 1] as Entry;
    const args = { index: `${index}`, term: `${term}`, data: damaged ?? data };
    const { installed, error } = await this.ask(to, 'snapshot.install', args, `at the snapshot of ${leader.id}`);
    const offered = { log: leader.log.slice(0, index), snapshot: leader.snapshot };
    to.installError = error;
    to.refused = installed ? undefined : offered;
    if (!installed) return false;
    Object.assign(to, { ...offered, commit: index, applied: index });
    noteTerm(to, term);
    this.coverage.note(to, 'installs a snapshot');
    this.events.push(`${to.id} installs the snapshot of ${leader.id} at index ${index}`);
    return true;
  }

  /** A leader commits the last entry of its own term that a follower in that term has. */
  async commit(leader: Node): Sentence {
    const followers = this.othersOf(leader).filter(({ term }) => term === leader.term);
    const index = Math.max(0, ...followers.map((follower) => matchedBy(leader, follower)));
    if (!leads(leader) || index <= leader.commit || leader.log[index - 1]?.term !== leader.term) return null;
    for (let next = leader.commit + 1; next <= index; next += 1) {
      this.search.noteCommit(next, (leader.log[next - 1] as Entry).data);
    }
    leader.commit = index;
    this.coverage.note(leader, 'commits');
    await this.#tellCommit(leader);
    return `${leader.id} commits up to index ${index}`;
  }

  async #tellCommit(leader: Node): Promise<void> {
    if (this.declared.readIndex !== true || leader.commit === 0) return;
    await this.ask(leader, 'commit', { index: `${leader.commit}` }, 'at a commit');
  }

  async apply(node: Node, most = Infinity): Sentence {
    const [from, to] = [node.applied + 1, Math.min(node.commit, node.applied + most)];
    if (node.paused || to < from) return null;
    // Without batches one at a time, so that a halt names its entry, and a temporary file is seen.
    const isBatch = this.declared.batches === true && from < to;
    for (let index = isBatch ? to : from; index <= to; index += 1) {
      const when = `at ${range(node.applied + 1, index)}`;
      await this.ask(node, 'apply', { to: `${index}` }, when, isBatch ? {} : { index });
      node.applied = index;
    }
    if (isBatch) this.coverage.note(node, 'applies a batch');
    this.generations.noteApply();
    await this.compare(node);
    return `${node.id} applies ${range(from, to)}`;
  }

  async compact(node: Node): Sentence {
    if (node.applied <= (node.snapshot?.index ?? 0) || node.delayed?.has('snapshot') === true) return null;
    const reply = await this.ask(node, 'compact', {}, 'at a compaction');
    if (node.delayed !== null && this.declared.lateSnapshots === true && reply.snapshot === undefined) {
      node.delayed.add('snapshot');
      return `${node.id} begins a snapshot at index ${node.applied}`;
    }
    const index = this.#keepSnapshot(node, reply);
    return index === null ? null : `${node.id} takes a snapshot at index ${index}, and compacts its log`;
  }

  /** @returns its index; null if the store has none that is newer than the last */
  #keepSnapshot(node: Node, { snapshot }: SafetyOk<'compact'>): number | null {
    const index = Number(snapshot?.index ?? 0);
    if (snapshot === undefined || index <= (node.snapshot?.index ?? 0)) return null;
    if (index > node.applied) {
      throw new NotDriven(`the reply to "compact": expected an index up to the applied ${node.applied}, got ${index}.`);
    }
    node.snapshot = { index, data: snapshot.data };
    this.coverage.note(node, 'takes a snapshot');
    this.search.lookInSnapshot(node.id, Buffer.from(snapshot.data, 'hex'));
    return index;
  }

  /** The library of a node does the work that it has delayed, and then works at once again. */
  async deliver(node: Node): Sentence {
    const { delayed } = node;
    if (delayed === null) return null;
    node.delayed = null;
    if (delayed.has('leadership')) {
      this.coverage.note(node, 'learns of its leadership late');
      this.events.push(`${node.id} hears only now that its leadership has changed`);
    }
    const index = this.#keepSnapshot(node, await this.ask(node, 'deliver', {}, 'at the delayed work of its library'));
    if (index !== null) {
      this.coverage.note(node, 'persists a snapshot late');
      this.events.push(`${node.id} persists its snapshot for index ${index}, and compacts its log`);
    }
    return `the library of ${node.id} does its delayed work`;
  }

  async tick(node: Node, ms: number): Sentence {
    this.coverage.note(node, 'runs its timers');
    await this.ask(node, 'tick', { ms }, 'at a timer', { origin: TIMER });
    return `${ms / 1000} s pass at ${node.id}`;
  }
}
