/**
 * The operation `preempt` plays one schedule: the store is parked where it waits for real work, other calls and Raft
 * take some steps, and it is released. The kit judges nothing here.
 */
import { hasHiddenWork, quiesce } from './pending-work.ts';
import { hasReturned, hasSucceeded, Racers, type Call } from './racers.ts';
import { CUTOVER_APPEND, RaftSteps, type RacedNode, type RaftArgs, type RaftEvent, type Step } from './raft-steps.ts';
import { Halted, type Members } from './serve.ts';
import { WaitPoints } from './wait-points.ts';

const CALLER_EVENTS = ['write', 'lease', 'cutover', 'rotation', 'registration', 'cancel'] as const;
type Event = typeof CALLER_EVENTS[number] | RaftEvent | 'raft';

const isOfCaller = (event: Event): boolean => CALLER_EVENTS.some((one) => one === event);

/** See `preempt` in conformance/adapters/README.md. */
type ScheduleArgs = Pick<RaftArgs, keyof RaftArgs> & {
  readonly before?: readonly Event[];
  readonly first: Event;
  readonly meanwhile: readonly Event[];
  readonly released?: readonly Event[];
  readonly before_append?: boolean;
  readonly within_first?: boolean;
  readonly resumes?: boolean;
  readonly impatient?: boolean;
  readonly without_probes?: boolean;
  readonly schedule?: { readonly point: string; readonly steps: number };
  readonly writes: readonly string[];
  readonly last_write: string;
  readonly rotation?: string;
  readonly rotations?: readonly string[];
};

export class Schedule {
  readonly #node: RacedNode;
  readonly #args: ScheduleArgs;
  readonly #racers: Racers;
  readonly #raft: RaftSteps;
  readonly #points: WaitPoints;
  readonly #unusedWrites: string[];
  readonly #unusedRotations: string[];
  /** What happened while the store was parked. */
  readonly #steps: string[] = [];
  /** The calls whose callers have left by the event `cancel`. */
  readonly #cancelled: Call[] = [];
  #firstCall: Call | undefined;
  #lostCancellation: string | undefined;
  /** The reasons with which the store has refused the last cutover call. */
  #cutoverError: string | undefined;
  #isDeadlocked = false;

  constructor(node: RacedNode, args: Members) {
    this.#node = node;
    this.#args = args as ScheduleArgs;
    this.#racers = new Racers(node.core);
    this.#raft = new RaftSteps(node, this.#racers, this.#args);
    this.#points = new WaitPoints(this.#args.schedule?.point);
    this.#unusedWrites = [...this.#args.writes];
    this.#unusedRotations = [...this.#args.rotations ?? []];
  }

  async run(): Promise<object> {
    const { before = [], first, meanwhile, released = [], resumes = false } = this.#args;
    try {
      await this.#play(before);
      await this.#playUntilParked(first);
      const { rest, more } = this.#points.hasParked ? await this.#playWhileParked() : { rest: meanwhile, more: false };
      this.#release();
      await this.#settle();
      await this.#awaitCancelledWrites();
      await this.#play([...resumes ? rest : [], ...released]);
      if (await this.#finish() && !this.#omitsProbes) await this.#probeLeader();
      return await this.#reply(more);
    } finally {
      this.#release();
      this.#racers.end();
    }
  }

  /** Without them there is no election either, whose no-op could rewrite a damaged file. */
  get #omitsProbes(): boolean {
    return this.#args.snapshot !== undefined || this.#args.without_probes === true;
  }

  /** Needs a store in which nothing is parked. Leaves out the events that cannot happen. */
  async #play(events: readonly Event[]): Promise<void> {
    for (const event of events) {
      if (this.#isDeadlocked) return;
      if (event === 'raft') await this.#replicate();
      else if (isOfCaller(event) || await this.#awaitRaft()) await this.#take(this.#next(event));
      if (event === 'cancel') await this.#awaitCancelledWrites();
    }
  }

  /** After the event, Raft works until the store reaches the point of this schedule. */
  async #playUntilParked(first: Event): Promise<void> {
    const { before_append: beforeAppend, within_first: withinFirst } = this.#args;
    // The peer must not be parked.
    if (first === 'install' && !this.#node.core.leads) await this.#raft.peerSnapshot();
    WaitPoints.watch(this.#points);
    const earlier = this.#racers.started.length;
    await this.#take(this.#next(first));
    const call = this.#racers.started[earlier];
    this.#firstCall = call;
    const isInRange = (): boolean => withinFirst !== true || (call !== undefined && !hasReturned(call));
    while (!this.#points.hasParked && isInRange()) {
      const step = this.#next('raft');
      if (step?.awaited !== undefined && this.#points.pass(step.awaited)) this.#raft.withheld = step.subject;
      const endsSearch = beforeAppend === true && step?.awaited === CUTOVER_APPEND;
      if (step === null || endsSearch || this.#points.hasParked) break;
      await this.#take(step);
    }
    if (first === 'step-down' && withinFirst !== true) this.#points.pass('the next election');
    WaitPoints.watch(null);
  }

  /** @returns the events that have not happened, and whether a longer schedule could take another step now */
  async #playWhileParked(): Promise<{ readonly rest: readonly Event[]; readonly more: boolean }> {
    const { meanwhile, schedule } = this.#args;
    for (const [at, event] of meanwhile.entries()) {
      let step = this.#next(event);
      // The later events may depend on this one.
      if (step === null && event !== 'raft') return { rest: meanwhile.slice(at), more: false };
      while (step !== null) {
        if (this.#steps.length === schedule?.steps) return { rest: meanwhile.slice(at), more: true };
        this.#steps.push(step.words);
        await this.#take(step);
        step = event === 'raft' ? this.#next(event) : null;
      }
    }
    return { rest: [], more: false };
  }

  #release(): void {
    WaitPoints.watch(null);
    this.#raft.withheld = undefined;
    this.#points.release();
  }

  /** 6E-2/liveness: an appended write returns when its caller leaves, before Raft goes on. */
  async #awaitCancelledWrites(): Promise<void> {
    const racers = this.#racers;
    const waiting = (): string | undefined => [...racers.writes]
      .find(([, call]) => this.#cancelled.includes(call) && racers.isAppended(call) && !hasReturned(call))?.[0];
    if (this.#lostCancellation !== undefined || await racers.waitBriefly(() => waiting() === undefined)) return;
    this.#lostCancellation = waiting();
  }

  /** Waits until every step of Raft has returned from the store. Returns false if that never happens. */
  async #awaitRaft(): Promise<boolean> {
    this.#isDeadlocked ||= !await this.#racers.waitUntil(() => !this.#raft.isBusy);
    return !this.#isDeadlocked;
  }

  /** Lets Raft work until all calls have returned and the store is at rest. Returns false if that never happens. */
  async #replicate(): Promise<boolean> {
    const racers = this.#racers;
    const raft = this.#raft;
    const hasStep = (): boolean => this.#next('raft') !== null;
    const isAtRest = async (): Promise<boolean> => !this.#node.core.leads || await racers.isAtRest();
    const givesUp = async (): Promise<boolean> => this.#args.impatient === true && await racers.isGateLeftClosed();
    const canGoOn = async (): Promise<boolean> =>
      hasStep() || raft.hasEnded || (!raft.isBusy && (await isAtRest() || await givesUp()));
    while (await racers.waitUntil(canGoOn)) {
      if (!hasStep()) return !raft.hasEnded && !await givesUp();
      await this.#take(this.#next('raft'));
    }
    this.#isDeadlocked = raft.isBusy;
    return false;
  }

  /** A node that has stepped down leads again for the probes, since the liveness rules are those of a leader. */
  async #finish(): Promise<boolean> {
    if (!await this.#awaitRaft()) return false;
    if (!this.#omitsProbes) await this.#take(this.#next('election'));
    else if (!this.#node.core.leads) {
      // These calls may be waiting for an election.
      for (const call of this.#racers.running) call.cancel();
      await this.#settle();
    }
    return this.#replicate();
  }

  /** Cuts over and writes, since what a race has broken may show only in the next calls. */
  async #probeLeader(): Promise<void> {
    const racers = this.#racers;
    const lastWrite = (): Call => racers.write('client-write', this.#args.last_write);
    const cutover = await this.#probe(() => racers.cutover());
    if (cutover === null) return;
    if (!hasSucceeded(cutover)) this.#cutoverError = racers.reasonsOf(cutover).join(' + ');
    const write = await this.#probe(lastWrite);
    // A new term or a new key may need a registration first.
    if (write === null || !racers.reasonsOf(write).includes('writer-not-registered')) return;
    if (await this.#probe(() => racers.admin('registration', null)) !== null) await this.#probe(lastWrite);
  }

  /**
   * Runs a call to its end. It repeats a call that expires once, since load can end a deadline on the real clock.
   * @returns the last attempt, or null if the leader cannot take another call
   */
  async #probe(start: () => Call): Promise<Call | null> {
    const racers = this.#racers;
    const first = start();
    if (!await this.#replicate() || racers.isStalled(first)) return null;
    if (!racers.hasExpired(first)) return first;
    const second = racers.repeat(first, start);
    return await this.#replicate() && !racers.isStalled(second) ? second : null;
  }

  async #reply(more: boolean): Promise<object> {
    const { core, replica } = this.#node;
    const { failure, lostEntry, entries, hasEnded } = this.#raft;
    const error = failure?.error;
    if (failure !== null && !(error instanceof Halted) && lostEntry === undefined) throw error;
    const racers = this.#racers;
    if (!hasEnded) racers.throwUnnamedError();
    const state = this.#isDeadlocked ? undefined : await core.store.state();
    // A follower may keep its gate and its count until it leads again.
    const ofLeader = core.leads ? state : undefined;
    const halted = error instanceof Halted ? { reasons: error.reasons, index: error.index } : undefined;
    return {
      points: this.#points.passed, parked: this.#points.hasParked, steps: this.#steps, more, random: false,
      entries, halted, ...racers.observations, refused: racers.refused,
      cutover_indexes: racers.cutovers.filter(hasSucceeded).map(({ value }) => value?.index),
      timed_out: !hasEnded && racers.hasTimedOut, deadlocked: this.#isDeadlocked,
      gate_closed: ofLeader?.gate?.users === 'closed', in_flight: ofLeader?.in_flight ?? 0,
      lost_cancellation: this.#lostCancellation, lost_entry: lostEntry, cutover_error: this.#cutoverError,
      chain: state && (await replica.state() as Members)['chain'], chain_by_kit: state && state.chain === undefined,
      lease_ms: state?.lease_ms,
    };
  }

  // ── Steps ─────────────────────────────────────────────────────────────────────────────────────────────────────

  async #take(step: Step | null): Promise<void> {
    if (step === null) return;
    const started = step.run();
    if (started instanceof Promise) await started;
    await this.#settle();
  }

  /** Waits until the store can do no more, without the work at which it is parked. */
  async #settle(): Promise<void> {
    const { core } = this.#node;
    const inspect = (): void => this.#points.inspect();
    await quiesce(inspect);
    if (this.#points.isFleeting || !(hasHiddenWork() || core.expectsHiddenWork)) return;
    // Each call that is not accounted for by a proposal or an entry may be doing work that the kit cannot see.
    await core.grace(() => this.#raft.isBusy || this.#racers.running.length > this.#raft.backlog);
    await quiesce(inspect);
  }

  /** What an event does now, or null if it cannot happen. */
  #next(event: Event): Step | null {
    const racers = this.#racers;
    const write = (): string => this.#unusedWrites.shift() ?? '';
    const rotation = (): string => this.#unusedRotations.shift() ?? this.#args.rotation ?? '';
    switch (event) {
      case 'write': return { words: 'a write starts', run: () => racers.write('client-write', write()) };
      case 'lease': return { words: 'a lease renewal starts', run: () => racers.write('lease-renewal', write()) };
      case 'cutover': return { words: 'a cutover call starts', run: () => racers.cutover() };
      case 'rotation': return { words: 'a rotation starts', run: () => racers.admin(event, rotation()) };
      case 'registration': return { words: 'a registration starts', run: () => racers.admin(event, null) };
      case 'cancel': return { words: 'its caller leaves', run: () => this.#cancel() };
      default: return this.#raft.next(event);
    }
  }

  /** If the event `first` is no call, the latest caller that waits leaves. */
  #cancel(): void {
    const call = this.#firstCall ?? this.#racers.started.findLast((one) => !hasReturned(one) && !one.isCancelled);
    if (call === undefined || hasReturned(call)) return;
    this.#cancelled.push(call);
    call.cancel();
  }
}
