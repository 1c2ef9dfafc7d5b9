/**
 * The operation `preempt` with `at`: one schedule on the server's loop. The loop is parked at one of its waits, and
 * calls arrive and Raft moves meanwhile. It learns of them in a later turn, as a running node would.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { hex } from '../../../src/base/bytes.js';
import { Refusal } from '../../../src/base/errors.js';
import type { PreemptArgs, PreemptEvent, PreemptReply } from '../../protocol/preempt-operations.js';
import { entryOf, snapshotOf } from './node-messages.js';
import type { OpenNode } from './node.js';
import { RacedMember, type Caller, type Wait } from './raced-member.js';

const WAITS = { callers: 'a turn of its loop', log: 'a write of its log', fsm: 'a write of its state' };

/** Something that can happen now. */
interface Step {
  readonly words: string;
  readonly take: () => unknown;
}

/** The waits of the loop. Each one is a point while `isWatching`, and the one of the schedule lasts until `release`. */
class Points {
  readonly passed: string[] = [];
  isWatching = (): boolean => false;
  hasParked = false;
  release = (): void => {};
  readonly #target: string | undefined;
  #pending = 0;

  constructor(target: string | undefined) {
    this.#target = target;
  }

  /** @returns true at the point of the schedule */
  pass(what: string): boolean {
    if (!this.isWatching() || this.hasParked) return false;
    const earlier = this.passed.filter((point) => point.startsWith(`${what} (`));
    const point = `${what} (number ${earlier.length + 1})`;
    this.passed.push(point);
    this.hasParked = point === this.#target;
    return this.hasParked;
  }

  readonly wait: Wait = async (what) => {
    if (this.pass(WAITS[what])) await new Promise<void>((resolve) => { this.release = resolve; });
    this.#pending += 1;
    await nextTurn();
    this.#pending -= 1;
  };

  /** Waits until the loop is idle or parked. On a virtual disk, it waits for nothing but `wait`. */
  async settle(): Promise<void> {
    do await nextTurn(); while (this.#pending > 0);
  }
}

export class Schedule {
  readonly #node: OpenNode;
  readonly #args: PreemptArgs;
  readonly #points: Points;
  readonly #member: RacedMember;
  readonly #unusedWrites: string[];
  /** What happened while the loop was parked. */
  readonly #steps: string[] = [];
  #tail: NonNullable<PreemptArgs['tail']> = [];
  #firstCaller: Caller | undefined;

  /** @param node a copy on a virtual disk, which this uses up */
  constructor(node: OpenNode, args: PreemptArgs) {
    this.#node = node;
    this.#args = args;
    this.#points = new Points(args.schedule?.point);
    this.#member = new RacedMember(node, this.#points.wait);
    this.#unusedWrites = [...args.writes];
  }

  async run(): Promise<PreemptReply> {
    const { before = [], first, released = [] } = this.#args;
    await this.#play(before);
    await this.#playUntilParked(first);
    const more = this.#points.hasParked && await this.#playWhileParked();
    this.#points.release();
    await this.#points.settle();
    await this.#play(released);
    // The liveness rules are those of a leader.
    await this.#play(first === 'install' ? ['raft'] : ['election', 'raft']);
    if (first !== 'install' && this.#isAtRest) await this.#probe();
    return this.#reply(more);
  }

  async #play(events: readonly PreemptEvent[]): Promise<void> {
    for (const step of this.#stepsOf(events)) await this.#take(step);
  }

  /** After the event, Raft works until the loop reaches the point of this schedule. A commit is a point too. */
  async #playUntilParked(first: PreemptEvent): Promise<void> {
    const points = this.#points;
    const { callers, core } = this.#member;
    const earlierCallers = callers.length;
    const { last } = core.status;
    // The loop appends the cutover entry itself, so the points before that append are those before the log grows.
    const isInRange = (): boolean => this.#args.before_append !== true || core.status.last === last;
    points.isWatching = isInRange;
    await this.#play([first]);
    this.#firstCaller = callers[earlierCallers];
    for (const step of this.#stepsOf(['raft'])) {
      if (points.hasParked || !isInRange() || points.pass('a message of Raft')) break;
      await this.#take(step);
    }
    points.isWatching = () => false;
  }

  /** @returns whether a longer schedule could take another step before the release */
  async #playWhileParked(): Promise<boolean> {
    for (const step of this.#stepsOf(this.#args.meanwhile)) {
      if (this.#steps.length === this.#args.schedule?.steps) return true;
      this.#steps.push(step.words);
      await this.#take(step);
    }
    return false;
  }

  /** Cuts over and writes, since what a race has broken may show only in the next calls. */
  async #probe(): Promise<void> {
    const write = async (): Promise<Caller> => {
      const caller = this.#member.write('client-write', this.#args.last_write);
      await this.#points.settle();
      await this.#play(['raft']);
      return caller;
    };
    await this.#play(['cutover', 'raft']);
    if (!this.#isAtRest) return;
    const { outcome } = await write();
    // A new term or a new key may need a registration first.
    if (!(outcome instanceof Refusal) || outcome.reason !== 'writer-not-registered') return;
    await this.#play(['registration', 'raft']);
    await write();
  }

  get #isAtRest(): boolean {
    const { gate, inFlight } = this.#node.leader.state();
    return this.#member.waiting.length === 0 && !this.#member.hasHalted && gate.users && inFlight === 0;
  }

  #reply(more: boolean): PreemptReply {
    const member = this.#member;
    const { gate, inFlight } = this.#node.leader.state();
    const { results: _, ...observations } = member.observations();
    const lastOutcomes = new Map(member.callers.map(({ data, outcome }) => [data, outcome]));
    return {
      ...observations, points: this.#points.passed, parked: this.#points.hasParked, steps: this.#steps, more,
      refused: [...lastOutcomes].flatMap(([data, outcome]) => outcome instanceof Refusal ? data ?? [] : []),
      cutover_indexes: member.cutoverIndexes.map(String), chain: hex(this.#node.replica.chain),
      gate_closed: !gate.users, in_flight: inFlight, random: false, timed_out: member.hasTimedOut, deadlocked: false,
    };
  }

  async #take(step: Step): Promise<void> {
    step.take();
    await this.#points.settle();
  }

  /** Each step is chosen when the one before has been taken. The event `raft` has as many as Raft can take. */
  *#stepsOf(events: readonly PreemptEvent[]): Generator<Step> {
    for (const event of events) {
      for (let step = this.#next(event); step !== null; step = event === 'raft' ? this.#next(event) : null) yield step;
    }
  }

  /** What an event does now, or null if it does nothing. */
  #next(event: PreemptEvent): Step | null {
    const member = this.#member;
    const leads = member.core.status.role === 'leader';
    if (member.hasHalted) return null;
    switch (event) {
      case 'write':
        return { words: 'a write starts', take: () => member.write('client-write', this.#unusedWrites.shift() ?? '') };
      case 'cutover':
        return { words: 'a cutover call starts', take: () => member.cutOver() };
      case 'rotation':
        return { words: 'a rotation starts', take: () => member.proposeAsAdmin(event, this.#args.rotation ?? '') };
      case 'registration':
        return { words: 'a registration starts', take: () => member.proposeAsAdmin(event, null) };
      case 'cancel':
        return { words: 'its caller leaves', take: () => this.#firstCaller?.leave() };
      case 'step-down':
        return leads ? { words: 'the node steps down', take: () => this.#stepDown() } : null;
      case 'election':
        return leads ? null : { words: 'it is elected again', take: () => member.tellCore((core) => core.campaign()) };
      case 'install':
        return { words: 'a snapshot arrives', take: () => this.#install() };
      case 'raft':
        return this.#nextOfRaft();
      // The loop appends a proposal in the turn in which it accepts it.
      case 'append':
        return null;
    }
  }

  #nextOfRaft(): Step | null {
    const member = this.#member;
    if (this.#tail.length > 0) {
      const take = (): void => member.tellCore((core) => core.append(this.#tail.splice(0).map(entryOf)));
      return { words: 'the entries after the snapshot arrive', take };
    }
    const { committable } = member.core;
    if (committable === null) return null;
    return { words: `Raft commits entry ${committable}`, take: () => member.tellCore((core) => core.commitOne()) };
  }

  #stepDown(): void {
    this.#member.tellCore((core) => core.stepDown());
    for (const caller of this.#member.waiting) caller.leave();
  }

  #install(): void {
    const { snapshot: message, tail = [] } = this.#args;
    if (message === undefined) throw new Error('preempt: expected "snapshot" for the event "install", got none');
    const snapshot = snapshotOf(message);
    const { loop, core } = this.#member;
    loop.core.tell(() => core.install(snapshot), snapshot);
    this.#tail = [...tail];
  }
}
