/**
 * The operation `preempt` with `at`: one schedule on the server's loop. The loop is parked at one of its waits, and
 * calls arrive and Raft moves meanwhile. It learns of them in a later turn, as a running node would.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { hex } from '../../../src/base/bytes.js';
import { Refusal } from '../../../src/base/errors.js';
import type { LogEntry } from '../../../src/base/log-entry.js';
import type { SnapshotMessage } from '../../protocol/leader-operations.js';
import type { PreemptArgs, PreemptEvent, PreemptReply } from '../../protocol/preempt-operations.js';
import { entryOf, snapshotOf } from './node-messages.js';
import type { OpenNode } from './node.js';
import type { Peer } from './peer.js';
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
  isParked = false;
  #resolve = (): void => {};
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
    this.isParked = this.hasParked;
    return this.hasParked;
  }

  release(): void {
    this.isParked = false;
    this.#resolve();
  }

  readonly wait: Wait = async (what) => {
    if (this.pass(WAITS[what])) await new Promise<void>((resolve) => { this.#resolve = resolve; });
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
  readonly #peer: Peer;
  readonly #unusedWrites: string[];
  readonly #unusedRotations: string[];
  /** What happened while the loop was parked. */
  readonly #steps: string[] = [];
  #tail: NonNullable<PreemptArgs['tail']> = [];
  #firstCaller: Caller | undefined;
  /** The callers that have left by the event `cancel`. */
  readonly #cancelled: Caller[] = [];
  #lostCancellation: string | undefined;
  #hasCompacted = false;
  /** The callers of the calls that follow the race. */
  #probes: Caller[] = [];

  /** @param node a copy on a virtual disk, which this uses up */
  constructor(node: OpenNode, args: PreemptArgs, peer: Peer) {
    this.#node = node;
    this.#args = args;
    this.#points = new Points(args.schedule?.point);
    this.#member = new RacedMember(node, this.#points.wait);
    this.#peer = peer;
    this.#unusedWrites = [...args.writes];
    this.#unusedRotations = [...args.rotations ?? []];
  }

  async run(): Promise<PreemptReply> {
    const { before = [], first, meanwhile, released = [], resumes = false, snapshot } = this.#args;
    await this.#play(before);
    await this.#playUntilParked(first);
    const rest = this.#points.hasParked ? await this.#playWhileParked() : meanwhile;
    this.#points.release();
    await this.#points.settle();
    this.#noteLostCancellation();
    await this.#play([...resumes ? rest : [], ...released]);
    // The liveness rules are those of a leader. Without probes, the no-op of an election must not rewrite a file.
    const hasProbes = snapshot === undefined && this.#args.without_probes !== true;
    await this.#play(hasProbes ? ['election', 'raft'] : ['raft']);
    const { callers } = this.#member;
    const racers = callers.length;
    if (hasProbes && this.#isAtRest) await this.#probe();
    this.#probes = callers.slice(racers);
    const reply = this.#reply(this.#points.hasParked && rest.length > 0);
    this.#member.close();
    return reply;
  }

  async #play(events: readonly PreemptEvent[]): Promise<void> {
    for (const step of this.#stepsOf(events)) {
      await this.#take(step);
      this.#noteLostCancellation();
    }
  }

  /** 6E-2/liveness: an appended write returns when its caller leaves. An idle loop has appended all that it accepts. */
  #noteLostCancellation(): void {
    if (this.#points.isParked) return;
    this.#lostCancellation ??= this.#cancelled.find(({ call, hasReturned }) => call === 'write' && !hasReturned)?.data;
  }

  /** After the event, Raft works until the loop reaches the point of this schedule. A commit is a point too. */
  async #playUntilParked(first: PreemptEvent): Promise<void> {
    const points = this.#points;
    const { callers, core } = this.#member;
    const earlierCallers = callers.length;
    const { last } = core.status;
    // The loop appends the cutover entry itself, so the points before that append are those before the log grows.
    const isInRange = (): boolean => this.#args.before_append !== true || core.status.last === last;
    const hasFirstReturned = (): boolean => this.#args.within_first === true && this.#firstCaller?.outcome !== 'waits';
    points.isWatching = isInRange;
    await this.#play([first]);
    this.#firstCaller = callers[earlierCallers];
    for (const step of this.#stepsOf(['raft'])) {
      if (points.hasParked || !isInRange() || hasFirstReturned() || points.pass('a message of Raft')) break;
      await this.#take(step);
    }
    points.isWatching = () => false;
  }

  /** @returns the events that a longer schedule would go on with before the release */
  async #playWhileParked(): Promise<readonly PreemptEvent[]> {
    const { meanwhile, schedule } = this.#args;
    for (const [at, event] of meanwhile.entries()) {
      for (const step of this.#stepsOf([event])) {
        if (this.#steps.length === schedule?.steps) return meanwhile.slice(at);
        this.#steps.push(step.words);
        await this.#take(step);
      }
    }
    return [];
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
    const leads = member.core.status.role === 'leader';
    const { results: _, ...observations } = member.observations();
    const { last } = this.#node.replica;
    const hasLostEntry = this.#hasCompacted && last < member.core.durable;
    const lastOutcomes = new Map(member.callers.map(({ data, outcome }) => [data, outcome]));
    // The loop has no deadline on the real clock, so a probe that expires needs no second attempt.
    const expiredProbes = this.#probes.filter((caller) => member.expired.includes(caller));
    const stalled = [
      ...observations.stalled ?? [],
      ...expiredProbes.map(({ call, data }) => ({ call, data, end: 'expired', probe: true }) as const),
    ];
    return {
      ...observations, stalled, timed_out: member.expired.length > expiredProbes.length,
      points: this.#points.passed, parked: this.#points.hasParked, steps: this.#steps, more,
      refused: [...lastOutcomes].flatMap(([data, outcome]) => outcome instanceof Refusal ? data ?? [] : []),
      cutover_indexes: member.cutoverIndexes.map(String), chain: hex(this.#node.replica.chain),
      lease_ms: `${this.#node.replica.state().leaseMs}`,
      lost_cancellation: this.#lostCancellation, lost_entry: hasLostEntry ? `${last + 1n}` : undefined,
      gate_closed: leads && !gate.users, in_flight: leads ? inFlight : 0, random: false, deadlocked: false,
    };
  }

  async #take(step: Step): Promise<void> {
    await step.take();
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
      case 'lease': {
        const take = (): Caller => member.write('lease-renewal', this.#unusedWrites.shift() ?? '');
        return { words: 'a lease renewal starts', take };
      }
      case 'cutover':
        return { words: 'a cutover call starts', take: () => member.cutOver() };
      case 'rotation':
        return { words: 'a rotation starts', take: () => member.proposeAsAdmin(event, this.#nextRotation()) };
      case 'registration':
        return { words: 'a registration starts', take: () => member.proposeAsAdmin(event, null) };
      case 'cancel':
        return { words: 'its caller leaves', take: () => this.#cancel() };
      case 'step-down':
        return leads ? { words: 'the node steps down', take: () => this.#stepDown() } : null;
      case 'election':
        return leads ? null : { words: 'it is elected again', take: () => member.tellCore((core) => core.campaign()) };
      case 'install':
        return leads ? null : { words: 'a snapshot arrives', take: () => this.#install() };
      case 'compaction':
        return { words: 'a compaction starts', take: () => this.#compact() };
      case 'raft': case 'apply':
        return this.#nextOfRaft();
      // The loop appends a proposal in the turn in which it accepts it.
      case 'append':
        return null;
      case 'enable':
        throw new Error('the event "enable" needs the capability preempt.enable, which the reference does not declare');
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
    if (this.#args.pipelined === true) {
      return { words: 'Raft commits all that is stored', take: () => member.tellCore((core) => core.commitAll()) };
    }
    return { words: `Raft commits entry ${committable}`, take: () => member.tellCore((core) => core.commitOne()) };
  }

  #nextRotation(): string {
    return this.#unusedRotations.shift() ?? this.#args.rotation ?? '';
  }

  /** If the event `first` is no call, the latest caller that waits leaves. */
  #cancel(): void {
    const caller = this.#firstCaller ?? this.#member.waiting.at(-1);
    if (caller === undefined) return;
    this.#cancelled.push(caller);
    caller.leave();
  }

  #compact(): void {
    this.#hasCompacted = true;
    this.#member.compact();
  }

  #stepDown(): void {
    this.#member.tellCore((core) => core.stepDown());
    for (const caller of this.#member.waiting) caller.leave();
  }

  /** The next leader has this log, and a no-op of its own. */
  async #snapshotOfPeer(): Promise<SnapshotMessage | null> {
    const { core } = this.#member;
    const noOp: LogEntry = { index: core.next, term: core.status.term, type: 'normal', data: new Uint8Array() };
    const snapshot = await this.#peer.snapshotAfter([...core.entries, noOp]);
    if (snapshot === null) return null;
    try {
      // As in the server, the core never sees a snapshot that the node refuses, for a key that it lacks for example.
      this.#node.replica.checkSnapshot(snapshotOf(snapshot));
    } catch (error) {
      if (error instanceof Refusal) return null;
      throw error;
    }
    core.entries.push(noOp);
    return snapshot;
  }

  async #install(): Promise<void> {
    const { tail = [] } = this.#args;
    const message = this.#args.snapshot ?? await this.#snapshotOfPeer();
    if (message === null) return;
    const snapshot = snapshotOf(message);
    const { loop, core } = this.#member;
    loop.core.tell(() => core.install(snapshot), snapshot);
    this.#tail = [...tail];
  }
}
