/** A simulated group: its members, each on a machine of its own, and a network that loses, delays and doubles what it carries. */
import { Draws } from '../../../conformance/shared/faults/draws.js';
import type { AdminAnswer } from '../../../src/6E-1/admin-answers.js';
import { adminMessage } from '../../../src/6E-1/admin-messages.js';
import { Refusal } from '../../../src/base/errors.js';
import { deriveNodeId } from '../../../src/base/ids.js';
import type { Kek } from '../../../src/base/kek.js';
import type { Peers } from '../../../src/group/group-admin.js';
import { GroupNode, type GroupOptions } from '../../../src/group/group-node.js';
import type { Network } from '../../../src/ports/network.js';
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

/** What can be wrong with the link of a member, each until a time. */
type Trouble = 'cut' | 'slow' | 'bad' | 'narrow';

export interface Member {
  readonly name: string;
  readonly id: bigint;
  readonly machine: SimulatedMachine;
  readonly trouble: Record<Trouble, number>;
  /** Messages of the raft core that do not reach it. */
  loses?: (message: Uint8Array) => boolean;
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
export type Watcher = Pick<Watch, 'cores' | 'watched' | 'gone' | 'halted' | 'refusedStart' | 'settled'>;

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
    const { kek, design, watch, tell, options: given, quiet } = this.#parts;
    const ports = { ...member.machine.ports(life), network: this.#network(member, life), others: () => Promise.resolve(), startCore: watch.cores(name) };
    const options = { directory: DIRECTORY, raftId: name, kek, peers: this.#peers(member, life), voters: this.#voters, longestLog: this.#longestLog, ...given, ...more };
    const watched = watch.watched(design, name);
    GroupNode.open(watched, ports, options).then((node) => {
      tell(`${name} has started`);
      process.node = node;
      for (const known of this.members.keys()) for (const one of this.nodes) one.knows(known);
      this.#tick(node, life);
      if (quiet !== true) this.#renew(node, life);
      void node.halted.then((refusal) => { watch.halted(name, refusal); });
    }, (error: unknown) => {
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

  /** All links are good again. */
  heal(): void {
    for (const { trouble } of this.members.values()) Object.assign(trouble, { cut: 0, slow: 0, bad: 0, narrow: 0 });
  }

  #add(name: string): Member {
    const { world, seed } = this.#parts;
    const member: Member = { name, id: deriveNodeId(name), machine: new SimulatedMachine(world, seed, name), trouble: { cut: 0, slow: 0, bad: 0, narrow: 0 }, process: null };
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

  /** Carries something from one member to another; it may come late, twice, or never. */
  #carry(from: Member, to: Member | undefined, arrives: (node: GroupNode) => void, bytes = 0): void {
    const { world } = this.#parts;
    const is = (trouble: Trouble): boolean => [from, to].some((member) => (member?.trouble[trouble] ?? 0) > world.now);
    if (to === undefined || is('cut') || (bytes > NARROW && is('narrow')) || (is('bad') && this.#draws.percent(LOST))) return;
    const era = this.#era;
    const times = is('bad') && this.#draws.percent(DOUBLED) ? 2 : 1;
    for (let time = 0; time < times; time += 1) {
      world.after(this.#draws.between(...is('slow') ? SLOW_MS : DELAY_MS), () => { if (era === this.#era && to.process?.node) arrives(to.process.node); });
    }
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
        if (!life.over && member?.loses?.(message) !== true) this.#carry(from, member, (node) => node.receive(message), message.length);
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
      forward: (to, rpc, request) => this.#ask(from, life, this.members.get(to), (node) => node.admin(rpc, request, never, true), NO_ANSWER),
    };
  }
}

/** What a follower says that has passed a call on and heard nothing. */
const NO_ANSWER: AdminAnswer<never> & { readonly is: 'refusal' } =
  { is: 'refusal', code: 'UNKNOWN', refusal: null, message: 'the leader has not answered', trailers: { 'cutcheck-outcome': 'unknown' } };

/** Refused, so that nothing was done; anything else leaves the fate of a write open. */
export const isRefusal = (error: unknown): error is Refusal => error instanceof Refusal;
