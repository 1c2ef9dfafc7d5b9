/** The network of a simulated group. It loses, delays and doubles messages, and carries the calls between members. */
import { Draws } from '../../../conformance/shared/faults/draws.js';
import type { AdminAnswer } from '../../../src/6E-1/admin-answers.js';
import type { Peers } from '../../../src/group/group-admin.js';
import { splitMessage } from '../../../src/group/group-id-formats.js';
import type { GroupNode } from '../../../src/group/group-node.js';
import type { Network } from '../../../src/ports/network.js';
import { resume, type Member, type Trouble } from './member.js';
import type { Life, World } from './world.js';

const DELAY_MS: readonly [number, number] = [1, 3];
const SLOW_MS: readonly [number, number] = [300, 900];
/** Of the messages to and from a member whose link is bad so many of 100 are lost, and so many come twice. */
const [LOST, DOUBLED] = [30, 10];
/** A narrow link loses Raft messages with more bytes than this: heartbeats and votes pass, and entries do not. */
const NARROW = 45;
/** A member that asks another one gives up after this time. */
const PATIENCE_MS = 2_500;
/** The timeout of the server for a forwarded call or a snapshot part. It counts while the peer is frozen. */
const LONG_CALL_MS = 60_000;
/** A server reports a failed call to the core after this time. */
const REPORT_MS = [1, 30] as const;
/** A busy event loop takes its events so seldom. The messages of a late member take this time. */
const [TURN_MS, LATE_MS] = [[10, 40], [20, 150]] as const;
/** So many of 100 parts are the one that is delayed, and release a delayed one. The last part always does. */
const [DELAYED, RELEASES] = [60, 25];

/** A call of one member at another. */
interface Call<Answer> {
  readonly from: Member;
  readonly life: Life;
  readonly to: Member | undefined;
  readonly question: (node: GroupNode) => Promise<Answer>;
  /** What stands for no answer. */
  readonly silence: Answer;
  readonly isLong?: true;
  readonly gone?: AbortSignal;
}

export class SimulatedNetwork {
  readonly #world: World;
  readonly #draws: Draws;
  readonly #members: ReadonlyMap<string, Member>;
  readonly #tell: (line: string) => void;
  /** The delayed snapshot part of each member. */
  readonly #delayed = new Map<Member, (node: GroupNode) => Promise<boolean>>();
  /** Messages of an earlier one do not arrive any more. */
  #era = 0;

  constructor(world: World, seed: number, members: ReadonlyMap<string, Member>, tell: (line: string) => void) {
    this.#world = world;
    this.#draws = new Draws(seed, 'network');
    this.#members = members;
    this.#tell = tell;
  }

  /** Loses all that is under way. */
  clear(): void {
    this.#era += 1;
    this.#delayed.clear();
  }

  /** An event reaches the process of a member: at once, or with others in the next turn of a busy event loop. */
  deliver({ trouble, waiting, process }: Member, event: () => void): void {
    const { now } = this.#world;
    if (process?.frozen) return void process.frozen.push(event);
    if (waiting.length === 0) {
      if (Math.max(trouble.busy, trouble.paused) <= now) return event();
      const ms = trouble.paused > now ? trouble.paused - now : this.#draws.between(...TURN_MS);
      this.#world.after(ms, () => { for (const one of waiting.splice(0)) one(); });
    }
    // An event loop takes its sockets in any order.
    waiting.splice(this.#draws.below(waiting.length + 1), 0, event);
  }

  /** The network port of one process. */
  port(from: Member, life: Life): Network {
    return {
      // A process that died in the middle of something has still come to its end.
      send: (to, message) => {
        const member = this.#byId(to);
        if (life.over || member?.loses?.(message) === true) return;
        if (this.#carry(from, member, (node) => node.receive(message), splitMessage(message).message.length)) return;
        const report = (): void => { if (!life.over) from.process?.node?.unreached(to); };
        this.#world.after(this.#draws.between(...REPORT_MS), () => this.deliver(from, report), life);
      },
      sendSnapshot: (to, message, snapshot) => this.#sendParts(from, life, this.#byId(to), message, [snapshot]),
      sendParts: (to, message, parts) => this.#sendParts(from, life, this.#byId(to), message, parts),
    };
  }

  /** The peers of one process. */
  peers(from: Member, life: Life): Peers {
    const never = new AbortController().signal;
    const at = (name: string): Pick<Call<never>, 'from' | 'life' | 'to'> =>
      ({ from, life, to: this.#members.get(name) });
    return {
      capability: (name) => this.#call({ ...at(name), silence: null, question: async (node) => {
        const answer = await node.admin('GetCapability', {}, never);
        return answer.is === 'response' ? answer.response : null;
      } }),
      groupId: (name) => this.#call({ ...at(name), silence: null, question: (node) => Promise.resolve(node.groupId) }),
      forward: (name, rpc, request, gone) => this.#call({
        ...at(name), silence: NO_ANSWER, isLong: true, gone, question: (node) => node.admin(rpc, request, never, true),
      }),
    };
  }

  /** As the server does: one call for each part, and the message with the last one. */
  async #sendParts(
    from: Member, life: Life, to: Member | undefined, message: Uint8Array,
    parts: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  ): Promise<boolean> {
    if (to === undefined) return false;
    const all: Uint8Array[] = [];
    for await (const data of parts) all.push(data);
    let offset = 0n;
    for (const [at, data] of all.entries()) {
      const [part, isLast] = [{ from: from.name, offset, data }, at === all.length - 1];
      const receive = (node: GroupNode): Promise<boolean> => node.receivePart(part, isLast ? message : null);
      const question = (node: GroupNode): Promise<boolean> => this.#partArrives(to, node, receive, isLast);
      if (!await this.#call({ from, life, to, question, silence: false, isLong: true })) return false;
      offset += BigInt(data.length);
    }
    return true;
  }

  /** The call of a delayed part fails for its sender. The part arrives later, in the same turn as another one. */
  #partArrives(
    to: Member, node: GroupNode, receive: (node: GroupNode) => Promise<boolean>, isLast: boolean,
  ): Promise<boolean> {
    const delayed = this.#delayed.get(to);
    if (delayed === undefined && to.delaysPart && this.#draws.percent(DELAYED)) {
      to.delaysPart = false;
      this.#delayed.set(to, receive);
      return Promise.resolve(false);
    }
    const taken = receive(node);
    if (delayed !== undefined && (isLast || this.#draws.percent(RELEASES))) {
      this.#tell(`a delayed snapshot part reaches ${to.name}`);
      this.#delayed.delete(to);
      delayed(node).catch(() => {}); // Nobody waits for the answer.
    }
    return taken;
  }

  /** Carries something to another member: late, twice, or never. False: the call fails for its caller. */
  #carry(from: Member, to: Member | undefined, arrives: (node: GroupNode) => void, bytes = 0): boolean {
    const world = this.#world;
    const is = (trouble: Trouble): boolean => Math.max(from.trouble[trouble], to?.trouble[trouble] ?? 0) > world.now;
    if (to === undefined || is('cut') || (bytes > NARROW && is('narrow'))) return false;
    if (is('bad') && this.#draws.percent(LOST)) return false;
    const era = this.#era;
    const times = is('bad') && this.#draws.percent(DOUBLED) ? 2 : 1;
    for (let time = 0; time < times; time += 1) {
      const [least, most] = is('slow') ? SLOW_MS : from.trouble.late > world.now ? LATE_MS : DELAY_MS;
      const event = (): void => { if (era === this.#era && to.process?.node) arrives(to.process.node); };
      world.after(this.#draws.between(least, most), () => this.deliver(to, event));
    }
    return to.process !== null && !(is('reset') && this.#draws.percent(LOST));
  }

  #call<Answer>({ from, life, to, question, silence, isLong, gone }: Call<Answer>): Promise<Answer> {
    return new Promise<Answer>((answered) => {
      // gRPC runs a call at most once. A duplicate would be a second call, and the first one could get it refused.
      let answer: Promise<Answer> | undefined;
      const respond = (response: Answer): void => {
        if (to !== undefined) this.#carry(to, from, () => { if (!life.over) answered(response); });
      };
      this.#carry(from, to, (node) => this.#mayFreeze(to, () => {
        answer ??= question(node);
        answer.then(respond, () => {});
      }));
      const end = this.#world.now + LONG_CALL_MS;
      const giveUp = (): void => {
        if (isLong && to?.process?.frozen && this.#world.now < end) this.#world.after(PATIENCE_MS, giveUp, life);
        else answered(silence);
      };
      this.#world.after(PATIENCE_MS, giveUp, life);
      gone?.addEventListener('abort', () => { if (!life.over) answered(silence); }, { once: true });
    });
  }

  /** Runs the handler of a call, at once or after the member was frozen. */
  #mayFreeze(member: Member | undefined, handler: () => void): void {
    if (!member?.process || member.freezesFor === 0 || member.process.frozen) return handler();
    const { process } = member;
    this.#tell(`${member.name} freezes inside a call`);
    process.frozen = [handler];
    this.#world.after(member.freezesFor, () => resume(process));
    member.freezesFor = 0;
  }

  #byId(id: bigint): Member | undefined {
    for (const member of this.#members.values()) if (member.id === id) return member;
    return undefined;
  }
}

/** What a follower says that has passed a call on and heard nothing. */
const NO_ANSWER: AdminAnswer<never> & { readonly is: 'refusal' } = {
  is: 'refusal', code: 'UNKNOWN', refusal: null, message: 'the leader has not answered',
  trailers: { 'cutcheck-outcome': 'unknown' },
};
