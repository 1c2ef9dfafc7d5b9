/** Sends requests to the three nodes of an adapter, and shows each reply to the oracle. It knows no rule of Raft. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { printable } from '../../../spec/common/text.js';
import { activity, safetyOperations, type Activity, type SafetyDeclaration } from '../../protocol/safety.js';
import type { SafetyArgs, SafetyOk, SafetyOperation } from '../../protocol/safety.js';
import { type NodeId } from '../suite/scenario.js';
import { NODE_IDS } from '../../protocol/safety.js';
import { NotDriven } from '../../driver/process/sessions.js';
import { MASTER_KEY, parsed, type Channel, type Stopped } from '../adapter/connection.js';
import { Coverage } from '../oracle/coverage.js';
import type { Findings } from '../oracle/findings.js';
import { History } from '../oracle/history.js';
import { Violation, type EntryAt } from '../oracle/properties.js';
import { Search, type SearchOptions } from '../oracle/search.js';
import { Generations } from './generations.js';
import { adoptRefusedSnapshot, hasStateAt, type Entry, type Node } from './raft.js';

export interface DriverOptions extends Omit<SearchOptions, 'searched'> {
  /** The generation in which all nodes start. */
  readonly generation: number;
}

/** What the suite knows about a request. */
interface Occasion {
  /** The call or timer to which new proposals belong. */
  readonly origin?: string;
  /** The index of the entry at which a halt would be. */
  readonly index?: number;
}

type Proposal = Activity['pending'][number] & Pick<Entry, 'origin'>;

export const NOUNS = { write: 'a write', cutover: 'a cutover', rotate: 'a rotation' } as const;
/** A step quotes so much of the error of a call. */
const QUOTED_ERROR = 120;

/** @param what one sentence, without what the store said */
export const haltOf = ({ stopped: detail, hung, exited, trace: stack }: Stopped, what: string, entry?: EntryAt) =>
  new Violation('no-halt', what, { detail, hung, exited, stack, entry });

export class Driver {
  readonly nodes: readonly [Node, Node, Node];
  readonly declared: SafetyDeclaration;
  readonly connection: Channel;
  readonly history = new History();
  readonly coverage = new Coverage();
  readonly findings: Findings;
  readonly search: Search;
  readonly generations: Generations;
  /** Answers to calls, overwritten entries and installs, in words, that no sentence has told yet. */
  readonly events: string[] = [];
  /** Likely mistakes of the adapter, as its kit has seen them. */
  readonly hints = new Set<string>();
  /** The number of requests so far. */
  requests = 0;
  #pending: Proposal[] = [];

  constructor(connection: Channel, { generation, ...options }: DriverOptions) {
    this.connection = connection;
    this.declared = options.declared;
    this.findings = options.findings;
    this.search = new Search(this.history, { ...options, searched: this.coverage.counts.bytes_searched });
    const node = (id: NodeId): Node => ({
      id, directory: join(options.root, id), log: [], snapshot: null, term: 0, leader: null, commit: 0, applied: 0,
      paused: false, delayed: null, hardState: { term: 0, votedForItself: false }, generation,
    });
    this.nodes = [node('n1'), node('n2'), node('n3')];
    this.generations = new Generations(this.declared, this.nodes, this.history);
  }

  node(id: NodeId): Node {
    return this.nodes[NODE_IDS.indexOf(id)] as Node;
  }

  /** The oldest first. */
  pendingAt(node: Node): Proposal[] {
    return this.#pending.filter((one) => one.node === node.id);
  }

  /** Sends a request. @param when completes "n1 halts …" @throws Violation of safety/no-halt */
  async ask<Op extends SafetyOperation>(
    node: Node, op: Op, args: SafetyArgs<Op>, when: string, { origin, index }: Occasion = {},
  ): Promise<SafetyOk<Op>> {
    this.requests += 1;
    const response = await this.connection.request(op, args, node.id);
    if ('stopped' in response) {
      const entry = index === undefined ? undefined : { node: node.id, index };
      throw haltOf(response, `${node.id} ${response.hung ? 'hangs' : 'halts'} ${when}`, entry);
    }
    this.#record(parsed(activity, response.ok, op), origin);
    if (op !== 'read' && op !== 'digest') this.searchFiles(node, op === 'close');
    return parsed(safetyOperations[op].ok, response.ok, op) as SafetyOk<Op>;
  }

  #record({ pending, answers, hints = [] }: Activity, origin: string | undefined): void {
    this.#pending = pending.map(({ node, ticket }) => {
      const known = this.#pending.find((one) => one.node === node && one.ticket === ticket);
      const proposer = this.nodes.find(({ id }) => id === node);
      if (known === undefined && proposer !== undefined) this.coverage.note(proposer, 'proposes');
      return known ?? { node, ticket, origin };
    });
    for (const call of answers.flatMap((answer) => this.history.answer(answer) ?? [])) {
      const what = this.history.describe(call);
      const outcome = call.error === undefined ? 'is acknowledged' : `fails: ${printable(call.error, QUOTED_ERROR)}`;
      this.events.push(`${what} ${outcome}`);
      if (call.state === 'failed') continue;
      this.coverage.note(call.node, `acknowledges ${NOUNS[call.kind]}`);
      if (call.isForwarded) this.coverage.note(call.node, 'acknowledges a forwarded write');
    }
    for (const hint of hints) this.hints.add(hint);
  }

  searchFiles(node: Node, withLarge: boolean): void {
    this.search.lookInFiles(node.id, node.directory, withLarge);
  }

  /** The values of all writes so far, in the applied state of a replica. */
  async read(node: Node): Promise<readonly (string | null)[]> {
    const keys = this.history.writes.map(({ key }) => key);
    if (keys.length === 0) return [];
    const { values } = await this.ask(node, 'read', { keys }, 'at a read');
    if (values.length === keys.length) return values;
    throw new NotDriven(`the reply to "read": expected ${keys.length} values, one for each key, got ${values.length}.`);
  }

  /** safety/no-divergence. A node may halt at `digest`, so an ending that accepts a halt only reads. */
  async compare(node: Node): Promise<void> {
    this.history.compare(node.id, node.applied, await this.read(node));
    if (this.declared.digests !== true) return;
    const { digest } = await this.ask(node, 'digest', {}, 'when it is asked for its digest');
    if (digest !== undefined) this.history.compareDigest(node.id, node.generation, node.applied, digest);
  }

  async open(node: Node, kek = MASTER_KEY): Promise<void> {
    mkdirSync(node.directory, { recursive: true });
    const args = { directory: node.directory, kek, ...this.generations.argumentOf(node) };
    const reply = await this.ask(node, 'open', args, 'at its start');
    // With another master key, a node may start without its state.
    if (kek === MASTER_KEY) checkHardState(node, reply);
    const applied = Number(reply.applied);
    adoptRefusedSnapshot(node, applied);
    const least = node.snapshot?.index ?? 0;
    if (!hasStateAt({ log: node.log, applied }, least) || applied > node.commit) {
      throw new NotDriven(`the reply to "open": expected an applied index from the snapshot at ${least} to the commit `
        + `index ${node.commit}, got ${applied}; a node must keep its state in its own directory.`);
    }
    node.applied = Math.max(applied, least);
  }

  async close(node: Node): Promise<void> {
    await this.ask(node, 'close', {}, 'when it is closed');
    for (const call of this.history.calls) if (call.node === node && call.state === 'running') call.state = 'cancelled';
    node.leader = null;
    node.delayed = null;
  }
}

/** safety/no-lost-write. A node without its term or vote can vote twice, and so elect two leaders for one term. */
function checkHardState({ id, hardState: saved }: Node, { hardState }: SafetyOk<'open'>): void {
  if (hardState === undefined) return;
  const term = Number(hardState.term);
  if (term < saved.term) {
    throw new Violation('no-lost-write', `${id} has lost its term: it starts in term ${term}, after it had `
      + `acknowledged term ${saved.term}`);
  }
  if (term === saved.term && saved.votedForItself && !hardState.votedForItself) {
    throw new Violation('no-lost-write', `${id} has lost its vote for itself in term ${term}, in which it led`);
  }
}
