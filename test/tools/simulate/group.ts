/** A simulated group: its members, each on a machine of its own, and their processes. */
import { Draws } from '../../../conformance/shared/faults/draws.js';
import { Refusal } from '../../../src/base/errors.js';
import type { Kek } from '../../../src/base/kek.js';
import { GroupNode, type GroupOptions } from '../../../src/group/group-node.js';
import type { Design } from '../../../src/node/design.js';
import { bundledCore } from '../../../src/ports/raft-core-module.js';
import { DIRECTORY, SimulatedMachine, type DiskImage } from './machine.js';
import { newMember, NO_TROUBLE, resume, type Member, type Process, type Trouble } from './member.js';
import { SimulatedNetwork } from './network.js';
import type { Watch } from './watch.js';
import { Life, type World } from './world.js';

/** Ticks of the process, as its server gives them. */
const TICK_MS = 100;
/** A leader renews its lease so often, like a store that hands out timestamps. So entries come without a call of a client. */
const LEASE_MS = 1_000;
const LEASE_IS_DUE = new Error('the next one is due');
/** A restored disk waits for the others: so often, with so much time between. */
const [RESTORE_TRIES, RESTORE_MS] = [20, 150];
/** In many groups the log is short, so that a member that was away needs a snapshot. */
const LONGEST_LOGS = [12, 60, 2_000];
/** A process ends so soon after its replica has halted, and is started again after the second time. */
const [EXIT_MS, RESTART_MS] = [10, 200];

/** What the group is made of. */
export interface GroupParts {
  readonly world: World;
  readonly seed: number;
  readonly design: Design;
  readonly kek: Kek;
  readonly watch: Watcher;
  readonly tell: (line: string) => void;
  /** Options of all members. */
  readonly options?: Partial<GroupOptions>;
  /** No leader renews a lease: the log gets what is asked for, and nothing else. */
  readonly quiet?: true;
  /** Opens a member in place of `GroupNode.open`, for example as an earlier version. */
  readonly open?: typeof GroupNode.open;
}

/** What hears of the members. */
export type Watcher = Pick<Watch, 'cores' | 'watched' | 'gone' | 'halted' | 'refusedStart' | 'settled'>
  & Partial<Pick<Watch, 'found' | 'isLooking'>>;

export class SimulatedGroup {
  readonly members = new Map<string, Member>();
  /** Those that have left the group. */
  readonly retired = new Set<string>();
  readonly network: SimulatedNetwork;
  readonly #parts: GroupParts;
  readonly #voters: readonly string[];
  readonly #longestLog: number;

  constructor(parts: GroupParts, voters: readonly string[]) {
    this.#parts = parts;
    this.network = new SimulatedNetwork(parts.world, parts.seed, this.members, parts.tell);
    this.#voters = voters;
    this.#longestLog = new Draws(parts.seed, 'log').pick(LONGEST_LOGS);
    for (const name of voters) this.#add(name);
  }

  /** The nodes that run, and are not frozen. */
  get nodes(): readonly GroupNode[] {
    return [...this.members.keys()].flatMap((name) => this.node(name) ?? []);
  }

  node(name: string): GroupNode | null {
    const process = this.members.get(name)?.process;
    return process?.frozen === null ? process.node : null;
  }

  /** The leader in the newest term; null: there is none. */
  get leader(): GroupNode | null {
    return this.nodes.filter(({ standing }) => standing.role === 'leader').sort((left, right) => Number(right.standing.term - left.standing.term))[0] ?? null;
  }

  /** Starts the process of a member that is down. */
  start(name: string, more: Partial<GroupOptions> = {}): void {
    const member = this.members.get(name) ?? this.#add(name);
    if (member.process !== null || this.retired.has(name)) return;
    const life = new Life();
    const process: Process = { life, node: null, frozen: null };
    member.process = process;
    member.joins ??= more.joins;
    const { world, kek, design, watch, tell, options: given, quiet, open = GroupNode.open } = this.#parts;
    // The invariants are about this cluster. What a member with a wrong directory does shows at the others.
    const isForeign = member.own !== undefined;
    let [failed, halted, hadError] = [false, false, false];
    const isIoError = (error: unknown): boolean => hadError && error instanceof Refusal && error.got === 'EIO';
    const exits = (): void => {
      if (process.node !== null && !halted) watch.found?.('halt', `a write of ${name} has failed, and it runs on`);
      if (watch.found === undefined) return;
      this.kill(name, 'process');
      world.after(RESTART_MS, () => this.start(name));
    };
    const machine = member.machine.ports(life, () => {
      if (!failed) world.after(EXIT_MS, exits, life);
      failed = true;
    }, (kind) => {
      if (watch.isLooking === true) return false;
      tell(`${name} gets EIO (${kind})`);
      hadError = true;
      return true;
    });
    const ports = {
      ...machine, network: this.network.port(member, life), others: () => world.nextTurn(life),
      startCore: isForeign ? bundledCore : watch.cores(name),
    };
    const options = {
      directory: DIRECTORY, raftId: name, kek, peers: this.network.peers(member, life), voters: this.#voters,
      longestLog: this.#longestLog, ...member.joins && { joins: member.joins }, ...given, ...more,
    };
    const watched = isForeign ? design : watch.watched(design, name);
    open(watched, ports, options).then((node) => {
      tell(`${name} has started`);
      process.node = node;
      for (const known of this.members.keys()) for (const one of this.members.values()) one.process?.node?.knows(known);
      this.#tick(node, process);
      if (quiet !== true) this.#renew(node, process);
      void node.halted.then((refusal) => {
        halted = true;
        const isDue = refusal.reason === 'store-failure' ? failed : isForeign && refusal.field === 'data directory';
        if (isIoError(refusal)) world.after(EXIT_MS, exits, life);
        if (isDue || isIoError(refusal)) tell(`${name} halts: ${refusal.message}`);
        else watch.halted(name, refusal);
      });
    }, (error: unknown) => {
      if (failed) return;
      if (isIoError(error)) return world.after(0, exits, life);
      const complete = watch.refusedStart(name, error);
      if (complete === null || life.over) return;
      this.kill(name, 'process');
      member.machine.raiseSidecar(complete);
      this.start(name);
    });
  }

  /** The process dies, or the power of its machine fails. */
  kill(name: string, how: 'process' | 'power'): void {
    const member = this.members.get(name);
    if (!member?.process) return;
    member.process.life.end();
    member.process = null;
    this.#parts.watch.gone(name);
    if (how === 'power') member.machine.losePower();
    else member.machine.crash();
  }

  trouble(name: string, trouble: Trouble, ms: number): void {
    const member = this.members.get(name);
    if (member !== undefined) member.trouble[trouble] = Math.max(member.trouble[trouble], this.#parts.world.now + ms);
  }

  /** Starts a member with the disks of another cluster, unless that would make it a quorum or nobody could tell. */
  swapDirectory(name: string, foreign: DiskImage): boolean {
    const [member, all] = [this.members.get(name), [...this.members.values()]];
    const isKnown = all.every((one) => one.own === undefined && (this.retired.has(one.name) || one.process?.node?.groupId));
    if (member === undefined || !isKnown) return false;
    this.kill(name, 'process');
    member.own = member.machine.image();
    member.machine.restore(foreign);
    this.start(name);
    return true;
  }

  /** The member gets its own disks back, if it has others. */
  returnDirectory(name: string): void {
    const member = this.members.get(name);
    if (member?.own === undefined) return;
    this.kill(name, 'process');
    member.machine.restore(member.own);
    delete member.own;
    this.start(name);
  }

  /** It does not belong to the group any more. */
  retire(name: string): void {
    this.retired.add(name);
    this.kill(name, 'process');
  }

  /**
   * Puts an image in the place of the disks of a voter, and starts all members anew. Raft bears that only where the others lack nothing that the member has
   * confirmed: so they go on without it first, until both have applied an entry of a new leader.
   */
  restore(name: string, image: DiskImage): void {
    if (this.node(name) === null) return;
    this.kill(name, 'process');
    const others = this.#voters.filter((other) => other !== name);
    const retry = (tries: number): void => {
      if (this.members.get(name)?.process) return;
      if (tries === 0) return this.start(name);
      if (!this.#agree(others)) return this.#parts.world.after(RESTORE_MS, () => retry(tries - 1));
      for (const other of this.members.keys()) this.kill(other, 'process');
      this.network.clear();
      this.members.get(name)?.machine.restore(image);
      this.#parts.tell(`the disk of ${name} is as it was`);
      for (const member of this.members.keys()) this.start(member);
    };
    this.#parts.world.after(RESTORE_MS, () => retry(RESTORE_TRIES));
  }

  /** Do these have all that is committed, under a leader among them? */
  #agree(names: readonly string[]): boolean {
    const standings = names.flatMap((name) => this.node(name)?.standing ?? []);
    const leader = names.find((name) => this.node(name)?.standing.role === 'leader');
    return leader !== undefined && standings.length === names.length && this.#parts.watch.settled(leader)
      && standings.every(({ applied, term }) => applied === standings[0]?.applied && term === standings[0].term);
  }

  /** All links are good again, and all members have their own disks, with room. A frozen member stays so. */
  heal(): void {
    for (const member of this.members.values()) {
      Object.assign(member.trouble, NO_TROUBLE);
      member.freezesFor = 0;
      member.machine.errors = null;
      if (member.machine.full.until < Infinity) member.machine.full = { until: 0 };
      this.returnDirectory(member.name);
    }
  }

  /** So many members are frozen. */
  get frozen(): number {
    return [...this.members.values()].filter(({ process }) => process?.frozen).length;
  }

  /** All frozen members continue. */
  resume(): void {
    for (const { process } of this.members.values()) resume(process);
  }

  #add(name: string): Member {
    const member = newMember(name, new SimulatedMachine(this.#parts.world, this.#parts.seed, name));
    this.members.set(name, member);
    return member;
  }

  #tick(node: GroupNode, process: Process): void {
    this.#parts.world.after(TICK_MS, () => {
      if (process.frozen === null) node.tick(BigInt(TICK_MS)).catch(() => {}); // Why it does not go on, `halted` says.
      this.#tick(node, process);
    }, process.life);
  }

  #renew(node: GroupNode, process: Process): void {
    const [{ world }, { life }] = [this.#parts, process];
    world.after(LEASE_MS, () => {
      this.#renew(node, process);
      const { digest } = node;
      // Only a leader has one.
      if (digest === null || process.frozen !== null) return;
      const gone = new AbortController();
      world.after(LEASE_MS, () => gone.abort(LEASE_IS_DUE), life);
      node.renewLease(BigInt(world.now + LEASE_MS), gone.signal).catch(() => {}); // The next one is due soon.
      // A member that has applied something else stops, which is found as any halt.
      for (const other of this.nodes) other.compare(node.name, digest);
    }, life);
  }
}

/** Refused, so that nothing was done; anything else leaves the fate of a write open. */
export const isRefusal = (error: unknown): error is Refusal => error instanceof Refusal;
