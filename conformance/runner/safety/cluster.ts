/**
 * Raft for three nodes, reduced to single steps. Each method takes its step if Raft allows it now, and returns it as a
 * sentence; otherwise it returns null. Every step is judged: any of them may throw a Violation.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { activity, safetyOperations, type Activity, type SafetyDeclaration } from '../../protocol/safety.js';
import type { SafetyArgs, SafetyOk, SafetyOperation } from '../../protocol/safety.js';
import { NODE_IDS, type NodeId } from '../../suite/safety/scenario.js';
import { NotDriven } from '../process/sessions.js';
import { MASTER_KEY, parsed, type Connection } from './connection.js';
import { History, type Call, type WriteOptions } from './history.js';
import { Violation } from './properties.js';
import { Search } from './search.js';

/** Equal entries of two logs are the same object. */
export interface Entry { readonly term: number; readonly data: Buffer }

export interface Node {
  readonly id: NodeId;
  readonly directory: string;
  /** Entry `i` is at `i - 1`. The suite keeps compacted entries too, to match logs. */
  log: Entry[];
  snapshot: { readonly index: number; readonly data: string } | null;
  term: number;
  /** The leader of that term, if the node knows it. */
  leader: Node | null;
  commit: number;
  applied: number;
  /** It stores entries, and applies none. */
  paused: boolean;
}

type Sentence = Promise<string | null>;

export const leads = (node: Node): boolean => node.leader === node;
const lastTerm = ({ log }: Node): number => log.at(-1)?.term ?? 0;
/** Raft's election restriction: is this log at least as up to date as the voter's? */
export const isUpToDate = (node: Node, voter: Node): boolean =>
  lastTerm(node) === lastTerm(voter) ? node.log.length >= voter.log.length : lastTerm(node) > lastTerm(voter);
const range = (from: number, to: number): string => from === to ? `entry ${to}` : `entries ${from} to ${to}`;

export class Cluster {
  readonly nodes: readonly [Node, Node, Node];
  readonly declared: SafetyDeclaration;
  readonly history = new History();
  readonly search: Search;
  /** Answers to calls and overwritten entries, in words, that no sentence has told yet. */
  readonly events: string[] = [];
  /** The node that is partitioned from the other two. */
  isolated: Node | null = null;
  /** The highest term of any node. */
  term = 0;
  readonly #connection: Connection;
  #pending: Activity['pending'] = [];

  constructor(connection: Connection, declared: SafetyDeclaration, directory: string, isControl: boolean) {
    this.#connection = connection;
    this.declared = declared;
    this.search = new Search(this.history, isControl);
    const node = (id: NodeId): Node => ({
      id, directory: join(directory, id), log: [], snapshot: null, term: 0, leader: null, commit: 0, applied: 0,
      paused: false,
    });
    this.nodes = [node('n1'), node('n2'), node('n3')];
  }

  node(id: NodeId): Node {
    return this.nodes[NODE_IDS.indexOf(id)] as Node;
  }

  othersOf(node: Node): Node[] {
    return this.nodes.filter((other) => other !== node);
  }

  pendingAt(node: Node): string[] {
    return this.#pending.filter((one) => one.node === node.id).map(({ ticket }) => ticket);
  }

  #reaches(node: Node, other: Node): boolean {
    return node !== other && this.isolated !== node && this.isolated !== other;
  }

  /** Sends a request. @param when completes "n1 halts …" @throws Violation of safety/no-halt */
  async ask<Op extends SafetyOperation>(node: Node, op: Op, args: SafetyArgs<Op>, when: string): Promise<SafetyOk<Op>> {
    const response = await this.#connection.request(op, args, node.id);
    if ('stopped' in response) {
      const { stopped, hung } = response;
      throw Object.assign(new Violation('no-halt', `${node.id} ${hung ? 'hangs' : 'halts'} ${when}`, stopped),
        { hung });
    }
    const { pending, answers } = parsed(activity, response.ok, op);
    this.#pending = pending;
    this.events.push(...answers.flatMap((answer) => this.history.answer(answer) ?? []));
    if (op !== 'read') this.searchFiles(node, op === 'close');
    return parsed(safetyOperations[op].ok, response.ok, op) as SafetyOk<Op>;
  }

  searchFiles(node: Node, withLarge: boolean): void {
    if (this.declared.encryptsState) this.search.lookInFiles(node.id, node.directory, withLarge);
  }

  /** The values of all writes so far, in the applied state of a replica. */
  async read(node: Node): Promise<readonly (string | null)[]> {
    const keys = this.history.writes.map(({ key }) => key);
    if (keys.length === 0) return [];
    const { values } = await this.ask(node, 'read', { keys }, 'at a read');
    if (values.length === keys.length) return values;
    throw new NotDriven(`the reply to "read": expected ${keys.length} values, one for each key, got ${values.length}.`);
  }

  async #compare(node: Node): Promise<void> {
    this.history.compare(node.id, node.applied, await this.read(node));
  }

  async open(node: Node, kek = MASTER_KEY): Promise<void> {
    mkdirSync(node.directory, { recursive: true });
    const applied = Number((await this.ask(node, 'open', { directory: node.directory, kek }, 'at its start')).applied);
    const least = node.snapshot?.index ?? 0;
    if (applied < least || applied > node.commit) {
      throw new NotDriven(`the reply to "open": expected an applied index from the snapshot at ${least} to the commit `
        + `index ${node.commit}, got ${applied}; a node must keep its state in its own directory.`);
    }
    node.applied = applied;
  }

  async close(node: Node): Promise<void> {
    await this.ask(node, 'close', {}, 'when it is closed');
    for (const call of this.history.calls) if (call.node === node && call.state === 'running') call.state = 'cancelled';
    node.leader = null;
  }

  async restart(node: Node): Sentence {
    await this.close(node);
    await this.open(node);
    await this.#compare(node);
    return `${node.id} crashes and restarts`;
  }

  /** A node learns of a term, or of its leader. If it led, it steps down. */
  async #follow(node: Node, term: number, leader: Node | null): Promise<void> {
    if (node.term === term && node.leader === leader) return;
    Object.assign(node, { term, leader });
    const args = { is: 'follower', term: `${term}`, ...leader && { leader: leader.id } } as const;
    await this.ask(node, 'role', args, 'when it becomes a follower');
  }

  /** The node and one voter are a quorum. The third node does not hear of the election, and may go on leading. */
  async elect(node: Node, wanted?: Node): Sentence {
    const voter = (wanted === undefined ? this.othersOf(node) : [wanted])
      .find((other) => this.#reaches(node, other) && isUpToDate(node, other));
    if (voter === undefined) return null;
    const term = this.term += 1;
    await this.#follow(voter, term, null);
    Object.assign(node, { term, leader: node });
    node.log.push({ term, data: Buffer.alloc(0) });
    await this.ask(node, 'role', { is: 'leader', term: `${term}` }, 'when it becomes the leader');
    return `${node.id} is elected for term ${term}, with the vote of ${voter.id}`;
  }

  /** Begins a call at a node that believes it leads. */
  async call(node: Node, kind: Call['kind'], options: WriteOptions): Promise<Call> {
    if (kind === 'write') {
      const { call, key, value } = this.history.beginWrite(node, options);
      await this.ask(node, 'propose', { call: call.name, source: 'client-write', key, value }, 'at a write');
      return call;
    }
    const call = this.history.begin(kind, node);
    if (kind === 'cutover') await this.ask(node, 'cutover.begin', { call: call.name }, 'at the cutover call');
    else await this.ask(node, 'propose', { call: call.name, source: 'rotation' }, 'at the rotation call');
    return call;
  }

  /** The newest running call at the node times out. */
  async cancel(node: Node): Sentence {
    const call = this.history.calls.findLast((one) => one.node === node && one.state === 'running');
    if (call === undefined) return null;
    call.state = 'cancelled';
    await this.ask(node, 'cancel', { call: call.name }, 'when a call times out');
    return `${this.history.describe(call)} times out at ${node.id}`;
  }

  /** Raft takes one of the pending proposals, in any order. @param nth 1 for the oldest */
  async admit(node: Node, nth: number): Sentence {
    const ticket = this.pendingAt(node)[nth - 1];
    if (ticket === undefined) return null;
    const { data } = await this.ask(node, 'admit', { ticket }, 'at an append');
    if (data === undefined) return `${node.id} drops a pending proposal`;
    if (!leads(node)) throw new NotDriven('the reply to "admit": expected no data from a follower, got an entry.');
    const entry = { term: node.term, data: Buffer.from(data, 'hex') };
    const index = node.log.push(entry);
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
    let matched = 0;
    while (matched < leader.log.length && to.log[matched] === leader.log[matched]) matched += 1;
    if (matched < (leader.snapshot?.index ?? 0)) return await this.#install(leader, to);

    const entries = leader.log.slice(matched, matched + most);
    const commit = Math.min(leader.commit, matched + entries.length);
    if (entries.length === 0 && knew && commit <= to.commit) return null;
    to.commit = Math.max(to.commit, commit);
    if (entries.length === 0) return `${leader.id} sends a heartbeat to ${to.id}`;
    if (to.log.length > matched) {
      this.events.push(`${to.id} loses its uncommitted ${range(matched + 1, to.log.length)}`);
    }
    await this.append(to, matched, entries);
    return `${leader.id} replicates ${range(matched + 1, to.log.length)} to ${to.id}`;
  }

  /** Replaces the log of a follower after an index. */
  async append(node: Node, after: number, entries: readonly Entry[]): Promise<void> {
    node.log = [...node.log.slice(0, after), ...entries];
    const sent = entries
      .map(({ term, data }, at) => ({ index: `${after + at + 1}`, term: `${term}`, data: data.toString('hex') }));
    await this.ask(node, 'append', { entries: sent }, 'when it stores entries');
  }

  /** Null if the store defers the snapshot. The next message offers it again. */
  async #install(leader: Node, to: Node): Sentence {
    const { index, data } = leader.snapshot as NonNullable<Node['snapshot']>;
    const args = { index: `${index}`, term: `${leader.log[index - 1]?.term}`, data };
    if (!(await this.ask(to, 'snapshot.install', args, `at the snapshot of ${leader.id}`)).installed) return null;
    Object.assign(to, { log: leader.log.slice(0, index), snapshot: leader.snapshot, commit: index, applied: index });
    await this.#compare(to);
    return `${to.id} installs the snapshot of ${leader.id} at index ${index}`;
  }

  /** A leader commits the last entry of its own term that a follower in that term has. */
  commit(leader: Node): string | null {
    const followers = this.othersOf(leader).filter(({ term }) => term === leader.term);
    const index = 1 + leader.log
      .findLastIndex((entry, at) => entry.term === leader.term && followers.some(({ log }) => log[at] === entry));
    if (!leads(leader) || index <= leader.commit) return null;
    leader.commit = index;
    return `${leader.id} commits up to index ${index}`;
  }

  async apply(node: Node, most = Infinity): Sentence {
    const [from, to] = [node.applied + 1, Math.min(node.commit, node.applied + most)];
    if (node.paused || to < from) return null;
    // One at a time, so that a halt names its entry, and a temporary file is seen.
    for (let index = from; index <= to; index += 1) {
      await this.ask(node, 'apply', { to: `${index}` }, `at entry ${index}`);
      node.applied = index;
    }
    await this.#compare(node);
    return `${node.id} applies ${range(from, to)}`;
  }

  async compact(node: Node): Sentence {
    const before = node.snapshot?.index ?? 0;
    if (node.applied <= before) return null;
    const { snapshot } = await this.ask(node, 'compact', {}, 'at a compaction');
    const index = Number(snapshot?.index ?? 0);
    if (snapshot === undefined || index <= before) return null;
    if (index > node.applied) {
      throw new NotDriven(`the reply to "compact": expected an index up to the applied ${node.applied}, got ${index}.`);
    }
    node.snapshot = { index, data: snapshot.data };
    if (this.declared.encryptsState) {
      this.search.look('snapshots', Buffer.from(snapshot.data, 'hex'), `the snapshot of ${node.id}`);
    }
    return `${node.id} takes a snapshot at index ${index}, and compacts its log`;
  }

  async tick(node: Node, ms: number): Sentence {
    await this.ask(node, 'tick', { ms }, 'at a timer');
    return `${ms / 1000} s pass at ${node.id}`;
  }
}
