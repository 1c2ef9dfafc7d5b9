/**
 * The operation `preempt` plays one schedule: the store is parked where it waits for real work, other calls and Raft
 * take some steps, and it is released. The kit judges nothing here.
 *
 * Only orders that a real node can produce are played. Raft runs in one loop, so none of its steps begins while another
 * is still inside the store. An append or an election takes at least one turn of the event loop.
 */
import type { Invocation } from './invocation.ts';
import type { Leader } from './leader.ts';
import { hasHiddenWork, nextTurn, quiesce } from './pending-work.ts';
import { hasSucceeded, Racers } from './racers.ts';
import type { RaftCore } from './raft-core.ts';
import type { Entry, Replica } from './replica.ts';
import { Halted, type Members } from './serve.ts';
import { WaitPoints } from './wait-points.ts';

type Event =
  | 'write' | 'cutover' | 'rotation' | 'registration' | 'cancel'
  | 'raft' | 'append' | 'step-down' | 'election' | 'install';

/** See `preempt` in docs/protocol.md. */
type ScheduleArgs = {
  readonly before?: readonly Event[];
  readonly first: Event;
  readonly meanwhile: readonly Event[];
  readonly released?: readonly Event[];
  readonly before_append?: boolean;
  readonly schedule?: { readonly point: string; readonly steps: number };
  readonly writes: readonly string[];
  readonly last_write: string;
  readonly rotation?: string;
  readonly snapshot?: Members;
  readonly tail?: readonly Members[];
};

const CUTOVER_APPEND = 'the append of the cutover entry';

/** Something that can happen now. */
interface Step {
  readonly words: string;
  readonly run: () => unknown;
  /** Of a step of Raft: what the store waits for until it is taken. That is a point too. */
  readonly awaited?: string;
  /** What to withhold if the store is parked at that point. */
  readonly subject?: Invocation<unknown> | bigint;
}

/** Sends a request to the node, and does not wait for the store's reaction. */
export type Send = (op: string, args: Members) => Promise<object>;

export class Schedule {
  readonly #core: RaftCore;
  readonly #replica: Replica<Leader>;
  readonly #send: Send;
  readonly #args: ScheduleArgs;
  readonly #racers: Racers;
  readonly #points: WaitPoints;
  readonly #unusedWrites: string[];
  /** The entries that this node has appended as the leader. */
  readonly #entries: Entry[] = [];
  /** The indexes of the entries that are not applied yet, and which of them are cutover entries. */
  readonly #unapplied: { readonly index: bigint; readonly isCutover: boolean }[] = [];
  /** What happened while the store was parked. */
  readonly #steps: string[] = [];
  /** The entries of `tail`, from the install until their append. */
  #tail: readonly Members[] = [];
  #firstCall: Invocation<unknown> | undefined;
  #withheld: Step['subject'];
  #isLoopBusy = false;
  #isDeadlocked = false;
  #failure: { readonly error: unknown } | null = null;

  constructor(core: RaftCore, replica: Replica<Leader>, send: Send, args: Members) {
    this.#core = core;
    this.#replica = replica;
    this.#send = send;
    this.#args = args as ScheduleArgs;
    this.#racers = new Racers(core);
    this.#points = new WaitPoints(this.#args.schedule?.point);
    this.#unusedWrites = [...this.#args.writes];
  }

  async run(): Promise<object> {
    const { before = [], first, released = [] } = this.#args;
    try {
      await this.#play(before);
      await this.#playUntilParked(first);
      const more = this.#points.hasParked && await this.#playWhileParked();
      this.#release();
      await this.#settle();
      await this.#play(released);
      if (await this.#finish() && first !== 'install') await this.#probe();
      return await this.#reply(more);
    } finally {
      this.#release();
      this.#racers.end();
    }
  }

  async #play(events: readonly Event[]): Promise<void> {
    for (const event of events) {
      if (event === 'raft') await this.#replicate();
      else await this.#take(this.#next(event));
    }
  }

  /** After the event, Raft works until the store reaches the point of this schedule. */
  async #playUntilParked(first: Event): Promise<void> {
    WaitPoints.watch(this.#points);
    const earlier = this.#racers.running;
    await this.#take(this.#next(first));
    this.#firstCall = this.#racers.running.find((call) => !earlier.includes(call));
    while (!this.#points.hasParked) {
      const step = this.#next('raft');
      if (step?.awaited !== undefined && this.#points.pass(step.awaited)) this.#withheld = step.subject;
      const endsSearch = this.#args.before_append === true && step?.awaited === CUTOVER_APPEND;
      if (step === null || endsSearch || this.#points.hasParked) break;
      await this.#take(step);
    }
    if (first === 'step-down') this.#points.pass('the next election');
    WaitPoints.watch(null);
  }

  /** @returns whether a longer schedule could take another step before the release */
  async #playWhileParked(): Promise<boolean> {
    for (const event of this.#args.meanwhile) {
      let step = this.#next(event);
      // The later events may depend on this one.
      if (step === null && event !== 'raft') return false;
      while (step !== null) {
        if (this.#steps.length === this.#args.schedule?.steps) return true;
        this.#steps.push(step.words);
        await this.#take(step);
        step = event === 'raft' ? this.#next(event) : null;
      }
    }
    return false;
  }

  #release(): void {
    WaitPoints.watch(null);
    this.#withheld = undefined;
    this.#points.release();
  }

  /** Lets Raft work until all calls have returned and the store is at rest. Returns false if that never happens. */
  async #replicate(): Promise<boolean> {
    const hasStep = (): boolean => this.#next('raft') !== null;
    const isAtRest = async (): Promise<boolean> => !this.#core.leads || await this.#racers.isAtRest();
    const canGoOn = async (): Promise<boolean> =>
      hasStep() || this.#hasEnded || (!this.#isLoopBusy && await isAtRest());
    while (await this.#racers.waitUntil(canGoOn)) {
      if (!hasStep()) return !this.#hasEnded;
      await this.#take(this.#next('raft'));
    }
    this.#isDeadlocked = this.#isLoopBusy;
    return false;
  }

  /** A node that has stepped down leads again first, since the liveness rules are those of a leader. */
  async #finish(): Promise<boolean> {
    this.#isDeadlocked = !await this.#racers.waitUntil(() => !this.#isLoopBusy);
    if (this.#isDeadlocked) return false;
    if (this.#args.first !== 'install') await this.#take(this.#next('election'));
    return this.#replicate();
  }

  /** Cuts over and writes, since what a race has broken may show only in the next calls. */
  async #probe(): Promise<void> {
    const racers = this.#racers;
    racers.cutover();
    if (!await this.#replicate()) return;
    const write = racers.write('client-write', this.#args.last_write);
    // A new term or a new key may need a registration first.
    if (!await this.#replicate() || !racers.reasonsOf(write).includes('writer-not-registered')) return;
    racers.admin('registration', null);
    if (!await this.#replicate()) return;
    racers.write('client-write', this.#args.last_write);
    await this.#replicate();
  }

  async #reply(more: boolean): Promise<object> {
    const error = this.#failure?.error;
    if (this.#failure !== null && !(error instanceof Halted)) throw error;
    const racers = this.#racers;
    racers.throwUnnamedError();
    const state = this.#isDeadlocked ? undefined : await this.#core.store.state();
    const halted = error instanceof Halted ? { reasons: error.reasons, index: error.index } : undefined;
    return {
      points: this.#points.passed, parked: this.#points.hasParked, steps: this.#steps, more, random: false,
      entries: this.#entries, halted, ...racers.observations, refused: racers.refused,
      cutover_indexes: racers.cutovers.filter(hasSucceeded).map(({ value }) => value?.index),
      timed_out: !this.#hasEnded && racers.hasTimedOut, deadlocked: this.#isDeadlocked,
      gate_closed: state?.gate?.users === 'closed', in_flight: state?.in_flight ?? 0,
      chain: state && (await this.#replica.state() as Members)['chain'],
    };
  }

  // ── Steps ─────────────────────────────────────────────────────────────────────────────────────────────────────

  get #hasEnded(): boolean {
    return this.#failure !== null;
  }

  async #take(step: Step | null): Promise<void> {
    if (step === null) return;
    const started = step.run();
    if (started instanceof Promise) await started;
    await this.#settle();
  }

  /** Waits until the store can do no more, without the work at which it is parked. */
  async #settle(): Promise<void> {
    const inspect = (): void => this.#points.inspect();
    await quiesce(inspect);
    if (this.#points.isFleeting || !(hasHiddenWork() || this.#core.expectsHiddenWork)) return;
    // Each call that is not accounted for by a proposal or an entry may be doing work that the kit cannot see.
    const inRaft = (): number => this.#racers.proposals.length + this.#unapplied.length;
    await this.#core.grace(() => this.#isLoopBusy || this.#racers.running.length > inRaft());
    await quiesce(inspect);
  }

  /** What an event does now, or null if it cannot happen. */
  #next(event: Event): Step | null {
    const racers = this.#racers;
    const { rotation = '', snapshot = {}, tail = [] } = this.#args;
    if (event === 'cutover') return { words: 'a cutover call starts', run: () => racers.cutover() };
    if (event === 'rotation') return { words: 'a rotation starts', run: () => racers.admin(event, rotation) };
    if (event === 'registration') return { words: 'a registration starts', run: () => racers.admin(event, null) };
    if (event === 'cancel') return { words: 'its caller leaves', run: () => this.#firstCall?.cancel() };
    if (event === 'write') {
      return { words: 'a write starts', run: () => racers.write('client-write', this.#unusedWrites.shift() ?? '') };
    }
    if (this.#isLoopBusy || this.#hasEnded) return null;
    switch (event) {
      case 'raft': return this.#nextApply() ?? this.#nextReplication() ?? this.#nextAppend();
      case 'append': return this.#nextAppend();
      case 'step-down': return this.#core.leads ? this.#inLoop('the node steps down', () => this.#stepDown()) : null;
      case 'election': return this.#core.leads ? null : this.#afterTurn('it is elected again', () => this.#lead());
      case 'install': return this.#inLoop('the node installs a snapshot', async () => {
        await this.#send('snapshot.install', snapshot);
        this.#tail = tail;
      });
    }
  }

  #nextApply(): Step | null {
    const [next] = this.#unapplied;
    if (next === undefined || next.index === this.#withheld) return null;
    const { index, isCutover } = next;
    const step = this.#inLoop(`Raft applies entry ${index}`, async () => {
      if (isCutover) this.#racers.phase = 'applied';
      await this.#replica.commit(index);
      await this.#replica.apply(index, false);
      this.#unapplied.shift();
    });
    return { ...step, awaited: `the commit of entry ${index}`, subject: index };
  }

  /** The leader's entries can arrive together with its snapshot. */
  #nextReplication(): Step | null {
    const entries = this.#tail;
    if (entries.length === 0) return null;
    const step = this.#inLoop('Raft appends the entries after the snapshot', async () => {
      this.#tail = [];
      await this.#send('append', { entries });
      this.#unapplied.push(...entries.map(({ index }) => ({ index: BigInt(String(index)), isCutover: false })));
    });
    return { ...step, awaited: 'the entries after the snapshot' };
  }

  #nextAppend(): Step | null {
    const proposal = this.#racers.proposals.find((one) => one !== this.#withheld);
    if (proposal === undefined) return null;
    const isCutover = this.#racers.isCutoverEntry(proposal);
    const step = this.#afterTurn(`Raft appends ${isCutover ? 'the cutover entry' : 'a proposal'}`, async () => {
      await this.#core.append(proposal);
      if (proposal.entry === null) return;
      if (isCutover) this.#racers.phase = 'proposed';
      this.#noteAppended(proposal.entry, isCutover);
    });
    return { ...step, awaited: isCutover ? CUTOVER_APPEND : 'the append of a proposal', subject: proposal };
  }

  async #stepDown(): Promise<void> {
    if (this.#racers.phase === 'gated' || this.#racers.phase === 'drained') this.#racers.phase = 'idle';
    this.#racers.depose();
    await this.#core.follow(0n, null);
    this.#racers.leave();
  }

  /** It skips a term, in which another leader has kept this log, and has appended nothing that survives. */
  async #lead(): Promise<void> {
    this.#noteAppended(await this.#core.lead(this.#core.term + 2n), false);
  }

  #noteAppended(entry: Entry, isCutover: boolean): void {
    this.#entries.push(entry);
    this.#unapplied.push({ index: entry.index, isCutover });
  }

  /** The kit does not await a step of Raft, since the store may be parked inside it. */
  #inLoop(words: string, work: () => Promise<void>): Step {
    const run = (): void => {
      this.#isLoopBusy = true;
      void work()
        .catch((error: unknown) => { this.#failure = { error }; })
        .finally(() => { this.#isLoopBusy = false; });
    };
    return { words, run };
  }

  #afterTurn(words: string, work: () => Promise<void>): Step {
    return { words, run: () => nextTurn().then(this.#inLoop(words, work).run) };
  }
}
