/** The callers of a history. Each advances by single steps, so any event can fall between two of them. */
import type { AdminNextMessage } from '../../../protocol/admin-operations.js';
import { REMEMBERED } from '../../../protocol/leader-operations.js';
import type { Outcome } from '../../../suite/scenarios/match.js';
import type { NodeName, Step } from '../../../suite/scenarios/schema.js';
import { isUser } from '../../cluster/callers.js';
import { nextOf } from '../../scenarios/administering.js';
import { isOk, may, type Simulation, type Steps } from './simulation.js';

type Unnamed<Op, Name extends string> = Omit<Extract<Step, { op: Op }>, 'on' | Name>;

/** A request without its node and its name, so that it can be sent again. */
export type Request =
  | Unnamed<'propose', 'ticket'> | Unnamed<'cutover.begin', 'call'> | Unnamed<'admin', 'call'>
  | Unnamed<'members.add', 'call'>;

/** A caller that waits for its append or for its answer. */
export interface Caller {
  readonly kind: 'proposal' | 'cutover' | 'rpc';
  readonly name: string;
  readonly on: NodeName;
  readonly run: number;
  readonly term: number;
  /** Its position among the callers of its node. */
  readonly number: number;
  /** What an RPC has last said that it needs. */
  next?: AdminNextMessage | undefined;
}

/** More open calls only wait for each other. */
const MOST_CALLS = 4;

export class Callers {
  readonly #sim: Simulation;
  readonly #waiting = new Set<Caller>();
  readonly #counts = new Map<NodeName, number>();
  /** Every new caller pauses once its request has arrived. */
  #pausesAll = false;

  constructor(sim: Simulation) {
    this.#sim = sim;
  }

  /** A restart ends the callers of its node. */
  get waiting(): Caller[] {
    return [...this.#waiting].filter((caller) => this.#lives(caller));
  }

  /** Sends a request, and usually advances it as far as it can go. Null: it was refused, or not sent. */
  *send(on: NodeName, request: Request, pauses?: boolean): Steps<Caller | null> {
    const sim = this.#sim;
    if (this.#isCrowded(request) || (sim.avoidsFlaws && this.#meetsFlaw(on, request))) return null;
    const kind = request.op === 'propose' ? 'proposal' : request.op === 'cutover.begin' ? 'cutover' : 'rpc';
    const name = sim.name(kind === 'proposal' ? 't' : 'call');
    const number = (this.#counts.get(on) ?? 0) + 1;
    this.#counts.set(on, number);
    const caller: Caller = { kind, name, on, number, run: sim.run(on), term: sim.term };
    const step: Step = request.op === 'propose'
      ? { on, ...request, ticket: name, may } : { on, ...request, call: name, may };
    const outcome = yield step;
    if (!isOk(outcome)) return null;

    caller.next = nextOf(outcome ?? {});
    if (hasEnded(caller.next)) return caller;
    this.#waiting.add(caller);
    if (!(pauses ?? (this.#pausesAll || sim.swarm.sometimes(`slow ${kind}`, 30)))) yield* this.advance(caller, false);
    return caller;
  }

  /** Plays steps whose callers all pause. */
  *paused(steps: Steps): Steps {
    this.#pausesAll = true;
    yield* steps;
    this.#pausesAll = false;
  }

  /** A call gets its reports, or takes one step of its barrier. It stops before its append. */
  *prepare(caller: Caller): Steps {
    const { on, name: call, kind, next } = caller;
    if (!this.#lives(caller)) return;
    if (kind === 'cutover') yield { on, op: 'cutover.step', call, entry: this.#sim.name('cut'), if: call, may };
    if (next?.is === 'probes') caller.next = nextOf((yield { on, op: 'capability', call, may }) ?? {});
  }

  /**
   * A caller goes on until it has to wait, or pauses by chance.
   *
   * @param polls whether an RPC may have moved meanwhile
   */
  *advance(caller: Caller, polls = true): Steps {
    if (!this.#waiting.has(caller) || !this.#lives(caller)) return;
    let isOver = true;
    if (caller.kind === 'proposal') yield this.#admit(caller);
    if (caller.kind === 'cutover') isOver = yield* this.#stepBarrier(caller);
    if (caller.kind === 'rpc') isOver = yield* this.#serve(caller, polls);
    if (isOver) this.#waiting.delete(caller);
  }

  /** The caller cancels, or Raft drops its entry. Its next step then shows whether the store has noticed. */
  *abandon(caller: Caller, mayDrop = false): Steps {
    const { kind, name, on } = caller;
    if (!this.#lives(caller)) return;
    if (kind === 'proposal') yield { on, op: mayDrop ? 'drop' : 'cancel', ticket: name, if: name, may };
    else if (kind === 'rpc') yield { on, op: 'admin.expire', call: name, if: name, may };
    else yield { on, op: mayDrop ? 'cutover.drop' : 'cutover.expire', call: name, if: name, may };

    if (kind === 'rpc' && caller.next?.is === 'ticket' && this.#lives(caller)) yield this.#admit(caller);
    yield* this.advance(caller);
    // The barrier of an RPC goes on without its caller.
    if (kind === 'rpc' && this.#sim.cluster.book.calls.has(name)) this.#waiting.add({ ...caller, kind: 'cutover' });
  }

  forget(caller: Caller): void {
    this.#waiting.delete(caller);
  }

  /** An adapter may forget a ticket once `REMEMBERED` others have ended. Older ones count too, hence the margin. */
  #lives({ on, run, number }: Caller): boolean {
    const isRemembered = (this.#counts.get(on) ?? 0) - number < REMEMBERED * 0.8;
    return isRemembered && this.#sim.run(on) === run && this.#sim.works(on);
  }

  #isCrowded(request: Request): boolean {
    const calls = this.waiting.filter(({ kind, term }) => kind !== 'proposal' && term === this.#sim.term);
    return request.op !== 'propose' && !isRead(request) && calls.length >= MOST_CALLS;
  }

  /** The published barrier stops only the users of the leader that runs it (findings H1, H2, H5 and H7). */
  #meetsFlaw(on: NodeName, request: Request): boolean {
    if (isRead(request)) return false;
    const isWrite = request.op === 'propose' && isUser(request.source);
    const others = this.waiting.filter((caller) => caller.on === on);
    const runsBarrier = others.some(({ name, term }) =>
      term === this.#sim.term && this.#sim.cluster.book.calls.has(name));
    if (runsBarrier) return !isWrite;
    const cutsOver = request.op === 'cutover.begin' || (request.op === 'admin' && request.rpc === 'EnableRaftEnvelope');
    if (cutsOver && others.some(({ kind, term }) => kind === 'rpc' || term !== this.#sim.term)) return true;
    return this.#sim.hasCutover(on) && this.#sim.state(on)?.wrap !== true;
  }

  #admit({ on, name }: Caller): Step {
    return { on, op: 'admit', ticket: name, entry: this.#sim.name('e'), if: name, may };
  }

  /** @returns whether the barrier has ended */
  *#stepBarrier({ on, name: call }: Caller): Steps<boolean> {
    const until = !this.#sim.swarm.sometimes('slow cutover', 35) && { until: 'idle' } as const;
    const outcome = yield { on, op: 'cutover.step', call, ...until, entry: this.#sim.name('cut'), if: call, may };
    const { phase = 'idle', waits } = (outcome?.['ok'] ?? {}) as { readonly phase?: string; readonly waits?: string };
    return phase === 'idle' && waits === undefined;
  }

  /** Gives an RPC what it needs next, for as long as the suite can. @returns whether it has ended */
  *#serve(caller: Caller, polls: boolean): Steps<boolean> {
    const { on, name: call } = caller;
    const { swarm } = this.#sim;
    const poll: Step = { on, op: 'admin.poll', call, may };
    let isStale = polls;
    // Each member reports once, and the leader may register itself first.
    for (let left = 16; left > 0 && this.#lives(caller); left -= 1) {
      if (isStale) caller.next = nextOf((yield poll) ?? {});
      const { next } = caller;
      // A fault may have restarted the node after the poll.
      if (next === undefined || hasEnded(next) || !this.#lives(caller)) return true;
      if (swarm.sometimes('slow rpc', 15)) return false;

      isStale = next.is !== 'probes';
      if (next.is === 'ticket') yield this.#admit(caller);
      else if (next.is === 'probes') caller.next = nextOf((yield* this.#report(caller, next.members)) ?? {});
      else if (next.is !== 'waits' || next.cutover === undefined || !(yield* this.#stepBarrier(caller))) return false;
    }
    return false;
  }

  *#report({ on, name: call }: Caller, members: readonly string[]): Steps<Outcome | null> {
    const { swarm } = this.#sim;
    const member = swarm.pick(members);
    // A node that asks to join need not be one of the scenario's.
    const of = /^n\d$/.test(member) && { of: member as NodeName };
    const says = swarm.sometimes('bad reports', 12) && { says: swarm.pick([null, { encryption_capable: false }]) };
    return yield { on, op: 'capability', call, ...of, ...says, may };
  }
}

const hasEnded = (next: AdminNextMessage | undefined): boolean => next?.is === 'answer' || next?.is === 'forward';

export const isRead = (request: Request): boolean => request.op === 'admin' && /^(Get|Resync)/.test(request.rpc);
