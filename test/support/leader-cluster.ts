/** Three nodes in memory whose elections, replication and commits a test decides step by step. `npm run simulate` tests random orders. */
import { hex } from '../../src/base/bytes.js';
import { Refusal } from '../../src/base/errors.js';
import { raftIndex } from '../../src/base/ids.js';
import type { LogEntry } from '../../src/base/log-entry.js';
import type { CallerClass } from '../../src/6E-2/caller-classes.js';
import type { Design } from '../../src/node/design.js';
import { Leader } from '../../src/node/leader.js';
import { Replica } from '../../src/node/replica.js';
import { bootstrap, kek, machine, request, type Machine } from './replica-logs.js';

export const NAMES = ['n1', 'n2', 'n3'] as const;
export type Name = (typeof NAMES)[number];

export interface Node {
  readonly name: Name;
  readonly machine: Machine;
  replica: Replica;
  leader: Leader;
  /** The log as it must be, by what was appended and answered. */
  log: LogEntry[];
  /** The term that it knows, which raft keeps on its disk; whether it leads in it. */
  term: bigint;
  leads: boolean;
  commit: bigint;
  starts: number;
}

export class Cluster {
  readonly design: Design;
  readonly nodes: Record<Name, Node>;
  /** So many payloads were made, all of them different. */
  #writes = 0;

  private constructor(design: Design, nodes: Record<Name, Node>) {
    this.design = design;
    this.nodes = nodes;
  }

  static async start(design: Design): Promise<Cluster> {
    const open = async (name: Name): Promise<Node> => {
      const place = machine({ sync: false });
      return { name, machine: place, ...await opened(design, place, name, 0), log: [], term: 0n, leads: false, commit: 0n, starts: 0 };
    };
    const cluster = new Cluster(design, { n1: await open('n1'), n2: await open('n2'), n3: await open('n3') });
    const { n1 } = cluster.nodes;
    await cluster.elect(n1, ['n1', 'n2', 'n3']);
    await cluster.settle(n1);
    await cluster.write(n1, 'bootstrap', bootstrap());
    await cluster.settle(n1);
    return cluster;
  }

  /** A cluster that has cut over, and whose first leader has registered. */
  static async cutOver(design: Design): Promise<Cluster> {
    const cluster = await Cluster.start(design);
    const { n1 } = cluster.nodes;
    await cluster.wholeCall(n1);
    await cluster.write(n1, 'registration', null);
    await cluster.settle(n1);
    return cluster;
  }

  get all(): Node[] {
    return NAMES.map((name) => this.nodes[name]);
  }

  // ── The raft core ─────────────────────────────────────────────────────────────────────────────────────────

  async elect(node: Node, quorum: readonly Name[]): Promise<void> {
    const term = quorum.map((name) => this.nodes[name].term).reduce((a, b) => a > b ? a : b) + 1n;
    for (const name of quorum) if (name !== node.name) await this.follow(this.nodes[name], term);
    node.log.push(await node.leader.lead(term));
    [node.term, node.leads] = [term, true];
  }

  async follow(node: Node, term: bigint): Promise<void> {
    if (node.term === term && !node.leads) return;
    await node.leader.follow(term);
    [node.term, node.leads] = [term, false];
  }

  match(a: readonly LogEntry[], b: readonly LogEntry[]): number {
    let at = 0;
    while (at < a.length && at < b.length && a[at]?.term === b[at]?.term) at += 1;
    return at;
  }

  async replicate(from: Node, to: Node, count: number): Promise<void> {
    await this.follow(to, from.term);
    const at = this.match(from.log, to.log);
    const entries = from.log.slice(at, at + count);
    await to.replica.append(entries);
    to.log = [...to.log.slice(0, at), ...entries];
  }

  commit(node: Node, index: number): void {
    node.commit = BigInt(index);
    node.replica.commit(raftIndex(node.commit));
  }

  async restart(node: Node): Promise<void> {
    await node.replica.close();
    node.starts += 1;
    try {
      Object.assign(node, await opened(this.design, node.machine, node.name, node.starts));
    } catch (error) {
      if (error instanceof Refusal) throw new Error(`${node.name} does not start: ${error.reasons.join('+')}`, { cause: error });
      throw error;
    }
    Object.assign(node, { leads: false, commit: 0n });
    node.replica.commit(node.replica.applied);
    node.commit = node.replica.applied;
    await node.replica.apply();
  }

  /** Everything goes through on every node, as far as it can. */
  async settle(leader: Node): Promise<void> {
    for (const node of this.all) if (node !== leader) await this.replicate(leader, node, Infinity);
    for (const node of [leader, ...this.all.filter((one) => one !== leader)]) {
      this.commit(node, leader.log.length);
      await node.replica.apply();
    }
  }

  // ── The leader ────────────────────────────────────────────────────────────────────────────────────────────

  async propose(node: Node, caller: CallerClass, data: Uint8Array | null): Promise<string> {
    return (await node.leader.propose(caller, data)).ticket;
  }

  async admit(node: Node, name: string): Promise<LogEntry> {
    const entry = await node.leader.admit(name);
    node.log.push(entry);
    return entry;
  }

  async write(node: Node, caller: CallerClass = 'client-write', data: Uint8Array | null = request(`w${this.#writes += 1}`)): Promise<LogEntry> {
    return await this.admit(node, await this.propose(node, caller, data));
  }

  async begin(node: Node): Promise<string> {
    return (await node.leader.begin()).call;
  }

  async step(node: Node, call: string): Promise<Awaited<ReturnType<Leader['step']>>> {
    const told = await node.leader.step(call);
    if (told.entry !== null) node.log.push(told.entry);
    return told;
  }

  /** A call from its first step to its last. */
  async wholeCall(node: Node): Promise<string> {
    const call = await this.begin(node);
    for (;;) {
      const { answer, waits } = await this.step(node, call);
      if (answer !== null) return call;
      if (waits !== null) await this.settle(node);
    }
  }

  /** Checks that no node has halted, and that nodes with the same applied index have the same state. @throws Error that names the node that fails this */
  check(): void {
    const chains = new Map<bigint, string>();
    for (const { name, replica } of this.all) {
      const { halted, applied, chain } = replica.state();
      if (halted !== null) throw new Error(`${name} halts with ${halted.join('+')}`);
      const known = chains.get(applied) ?? hex(chain);
      chains.set(applied, known);
      if (known !== hex(chain)) throw new Error(`${name} has another state at ${applied}`);
    }
  }
}

async function opened(design: Design, { ports }: Machine, name: Name, starts: number): Promise<{ replica: Replica; leader: Leader }> {
  const replica = await Replica.open(design, ports, { directory: '/node', raftId: name, kek });
  return { replica, leader: await Leader.open(design, replica, `${name}.${starts}.`) };
}
