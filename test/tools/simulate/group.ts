/** A simulated group: its members, each on a machine of its own, and a network that loses, delays and doubles what it carries. */
import { Draws } from '../../../conformance/shared/faults/draws.js';
import type { AdminAnswer } from '../../../src/6E-1/admin-answers.js';
import { adminMessage } from '../../../src/6E-1/admin-messages.js';
import { Refusal } from '../../../src/base/errors.js';
import { deriveNodeId } from '../../../src/base/ids.js';
import type { Kek } from '../../../src/base/kek.js';
import type { Peers } from '../../../src/group/group-admin.js';
import { splitMessage } from '../../../src/group/group-id-formats.js';
import { GroupNode, type GroupOptions } from '../../../src/group/group-node.js';
import type { Network } from '../../../src/ports/network.js';
import { bundledCore } from '../../../src/ports/raft-core-module.js';
import { DIRECTORY, SimulatedMachine, type DiskImage } from './machine.js';
import type { Watch } from './watch.js';
import { Life, type World } from './world.js';
import type { Design } from '../../../src/node/design.js';

/** Ticks of the process, as its server gives them. */
const TICK_MS = 100;
/** A leader renews its lease so often, like a store that hands out timestamps. So entries come without a call of a client. */
const LEASE_MS = 1_000;
const DELAY_MS: readonly [number, number] = [1, 3];
const SLOW_MS: readonly [number, number] = [300, 900];
/** Of the messages to and from a member whose link is bad so many of 100 are lost, and so many come twice. */
const [LOST, DOUBLED] = [30, 10];
/** A narrow link loses messages of the core with more bytes than this: heartbeats and votes pass, and entries do not. */
const NARROW = 45;
/** A member that asks another one gives up after this time. */
const PATIENCE_MS = 2_500;
/** A restored disk waits for the others: so often, with so much time between. */
const [RESTORE_TRIES, RESTORE_MS] = [20, 150];
/** In many groups the log is short, so that a member that was away needs a snapshot. */
const LONGEST_LOGS = [12, 60, 2_000];

/** A server reports a failed call to the core after this time. */
const REPORT_MS = [1, 30] as const;
/** A busy event loop takes its events so seldom. The messages of a late member take this time. */
const [TURN_MS, LATE_MS] = [[10, 40], [20, 150]] as const;
/** A process ends so soon after its replica has halted, and is started again after the second time. */
const [EXIT_MS, RESTART_MS] = [10, 200];

/**
 * What can be wrong with a member or its link, each until a time. `reset`: calls arrive, and some of their responses
 * are lost. `late`: what it sends is delayed. `busy`: several events share one turn of its event loop. `paused`: all
 * events wait for one turn, as during a long garbage collection.
 */
type Trouble = 'cut' | 'slow' | 'bad' | 'narrow' | 'reset' | 'late' | 'busy' | 'paused';
const NO_TROUBLE: Readonly<Record<Trouble, number>> = { cut: 0, slow: 0, bad: 0, narrow: 0, reset: 0, late: 0, busy: 0, paused: 0 };

export interface Member {
  readonly name: string;
  readonly id: bigint;
  readonly machine: SimulatedMachine;
  readonly trouble: Record<Trouble, number>;
  /** Messages of the raft core that do not reach it. */
  loses?: (message: Uint8Array) => boolean;
  /** The events that wait for the next turn of its busy event loop. */
  readonly waiting: (() => void)[];
  /** Its own disks, while it runs with those of another cluster. */
  own?: DiskImage;
  /** The process that runs; null: it is down. */
  process: { readonly life: Life; node: GroupNode | null } | null;
}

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
}

/** What hears of the members. */
export type Watcher = Pick<Watch, 'cores' | 'watched' | 'gone' | 'halted' | 'refusedStart' | 'settled'>
  & Partial<Pick<Watch, 'found'>>;

export class SimulatedGroup {
  readonly members = new Map<string, Member>();
  /** Those that have left the group. */
  readonly retired = new Set<string>();
  readonly #parts: GroupParts;
  readonly #draws: Draws;
  readonly #voters: readonly string[];
  readonly #longestLog: number;
  /** Messages of an earlier one do not arrive any more. */
  #era = 0;

  constructor(parts: GroupParts, voters: readonly string[]) {
    this.#parts = parts;
    this.#draws = new Draws(parts.seed, 'network');
    this.#voters = voters;
    this.#longestLog = new Draws(parts.seed, 'log').pick(LONGEST_LOGS);
    for (const name of voters) this.#add(name);
  }

  get nodes(): readonly GroupNode[] {
    return [...this.members.values()].flatMap(({ process }) => process?.node ?? []);
  }

  node(name: string): GroupNode | null {
    return this.members.get(name)?.process?.node ?? null;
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
    const process: NonNullable<Member['process']> = member.process = { life, node: null };
    const { world, kek, design, watch, tell, options: given, quiet } = this.#parts;
    // The invariants are about this cluster. What a member with a wrong directory does shows at the others.
    const isForeign = member.own !== undefined;
    let [failed, halted] = [false, false];
    const exits = (): void => {
      if (process.node !== null && !halted) watch.found?.('halt', `a write of ${name} has failed, and it runs on`);
      if (watch.found === undefined) return;
      this.kill(name, 'process');
      world.after(RESTART_MS, () => this.start(name));
    };
    const machine = member.machine.ports(life, () => {
      if (!failed) world.after(EXIT_MS, exits, life);
      failed = true;
    });
    const ports = {
      ...machine, network: this.#network(member, life), others: () => world.nextTurn(life),
      startCore: isForeign ? bundledCore : watch.cores(name),
    };
    const options = { directory: DIRECTORY, raftId: name, kek, peers: this.#peers(member, life), voters: this.#voters, longestLog: this.#longestLog, ...given, ...more };
    const watched = isForeign ? design : watch.watched(design, name);
    GroupNode.open(watched, ports, options).then((node) => {
      tell(`${name} has started`);
      process.node = node;
      for (const known of this.members.keys()) for (const one of this.nodes) one.knows(known);
      this.#tick(node, life);
      if (quiet !== true) this.#renew(node, life);
      void node.halted.then((refusal) => {
        halted = true;
        const isDue = refusal.reason === 'store-failure' ? failed : isForeign && refusal.field === 'data directory';
        if (isDue) tell(`${name} halts: ${refusal.message}`);
        else watch.halted(name, refusal);
      });
    }, (error: unknown) => {
      if (failed) return;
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

  /** An event reaches the process of a member: at once, or with others in the next turn of a busy event loop. */
  deliver({ trouble, waiting }: Member, event: () => void): void {
    const { world } = this.#parts;
    if (waiting.length === 0) {
      if (Math.max(trouble.busy, trouble.paused) <= world.now) return event();
      const ms = trouble.paused > world.now ? trouble.paused - world.now : this.#draws.between(...TURN_MS);
      world.after(ms, () => { for (const one of waiting.splice(0)) one(); });
    }
    // An event loop takes its sockets in any order.
    waiting.splice(this.#draws.below(waiting.length + 1), 0, event);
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
      this.#era += 1;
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

  /** All links are good again, and all members have their own disks, with room. */
  heal(): void {
    for (const { name, trouble, machine } of this.members.values()) {
      Object.assign(trouble, NO_TROUBLE);
      if (machine.full.until < Infinity) machine.full = { until: 0 };
      this.returnDirectory(name);
    }
  }

  #add(name: string): Member {
    const { world, seed } = this.#parts;
    const member: Member = { name, id: deriveNodeId(name), machine: new SimulatedMachine(world, seed, name), trouble: { ...NO_TROUBLE }, waiting: [], process: null };
    this.members.set(name, member);
    return member;
  }

  #tick(node: GroupNode, life: Life): void {
    this.#parts.world.after(TICK_MS, () => {
      node.tick(BigInt(TICK_MS)).catch(() => {}); // Why it does not go on, `halted` says.
      this.#tick(node, life);
    }, life);
  }

  #renew(node: GroupNode, life: Life): void {
    const { world } = this.#parts;
    world.after(LEASE_MS, () => {
      const gone = new AbortController();
      world.after(LEASE_MS, () => gone.abort(new Error('the next one is due')), life);
      if (node.standing.role === 'leader') node.renewLease(BigInt(world.now + LEASE_MS), gone.signal).catch(() => {}); // The next one is due soon.
      // A member that has applied something else stops, which is found as any halt.
      const { digest } = node;
      if (digest !== null) for (const other of this.nodes) other.compare(node.name, digest);
      this.#renew(node, life);
    }, life);
  }

  /** Carries something from one member to another; it may come late, twice, or never. False: the call fails for its caller. */
  #carry(from: Member, to: Member | undefined, arrives: (node: GroupNode) => void, bytes = 0): boolean {
    const { world } = this.#parts;
    const is = (trouble: Trouble): boolean => Math.max(from.trouble[trouble], to?.trouble[trouble] ?? 0) > world.now;
    if (to === undefined || is('cut') || (bytes > NARROW && is('narrow')) || (is('bad') && this.#draws.percent(LOST))) return false;
    const era = this.#era;
    const times = is('bad') && this.#draws.percent(DOUBLED) ? 2 : 1;
    for (let time = 0; time < times; time += 1) {
      const [least, most] = is('slow') ? SLOW_MS : from.trouble.late > world.now ? LATE_MS : DELAY_MS;
      const event = (): void => { if (era === this.#era && to.process?.node) arrives(to.process.node); };
      world.after(this.#draws.between(least, most), () => this.deliver(to, event));
    }
    return to.process !== null && !(is('reset') && this.#draws.percent(LOST));
  }

  /** Asks another member, and answers as it does, or with what stands for no answer. */
  async #ask<Answer>(from: Member, life: Life, to: Member | undefined, question: (node: GroupNode) => Promise<Answer>, silence: Answer): Promise<Answer> {
    return await new Promise<Answer>((answered) => {
      this.#carry(from, to, (node) => {
        question(node).then((answer) => { if (to) this.#carry(to, from, () => { if (!life.over) answered(answer); }); }, () => {});
      });
      this.#parts.world.after(PATIENCE_MS, () => answered(silence), life);
    });
  }

  #byId(id: bigint): Member | undefined {
    return [...this.members.values()].find((member) => member.id === id);
  }

  #network(from: Member, life: Life): Network {
    return {
      // A process that died in the middle of something has still come to its end.
      send: (to, message) => {
        const member = this.#byId(to);
        if (life.over || member?.loses?.(message) === true) return;
        if (this.#carry(from, member, (node) => node.receive(message), splitMessage(message).message.length)) return;
        const report = (): void => { if (!life.over) from.process?.node?.unreached(to); };
        this.#parts.world.after(this.#draws.between(...REPORT_MS), () => this.deliver(from, report), life);
      },
      sendSnapshot: (to, message, snapshot) => this.#ask(from, life, this.#byId(to), (node) => node.receiveSnapshot(message, snapshot), false),
    };
  }

  #peers(from: Member, life: Life): Peers {
    const never = new AbortController().signal;
    return {
      capability: (member) => this.#ask(from, life, this.members.get(member), async (node) => {
        const answer = await node.admin('GetCapability', adminMessage('Empty'), never);
        return answer.is === 'response' ? answer.response : null;
      }, null),
      forward: (to, rpc, request) => {
        // gRPC runs a call at most once. A duplicate would be a second call, and the first one could get it refused.
        let answer: Promise<AdminAnswer<typeof rpc>> | undefined;
        const once = (node: GroupNode): NonNullable<typeof answer> => answer ??= node.admin(rpc, request, never, true);
        return this.#ask(from, life, this.members.get(to), once, NO_ANSWER);
      },
    };
  }
}

/** What a follower says that has passed a call on and heard nothing. */
const NO_ANSWER: AdminAnswer<never> & { readonly is: 'refusal' } =
  { is: 'refusal', code: 'UNKNOWN', refusal: null, message: 'the leader has not answered', trailers: { 'cutcheck-outcome': 'unknown' } };

/** Refused, so that nothing was done; anything else leaves the fate of a write open. */
export const isRefusal = (error: unknown): error is Refusal => error instanceof Refusal;
