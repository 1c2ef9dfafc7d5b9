/**
 * The calls of a race, which the kit does not pause, and what becomes of them: their proposals, their answers, and
 * whether they return at all (spec/6E-2/liveness.md). The kit judges nothing here.
 */
import { endsWith } from './calls.ts';
import { Invocation, Unknown } from './invocation.ts';
import type { Caller, CutoverResult, Phase } from './leader.ts';
import { PATIENCE_MS, sleep } from './pending-work.ts';
import type { RaftCore } from './raft-core.ts';
import { reasonsOf, type Reasons } from './serve.ts';

export type Call = Invocation<unknown>;
type RacePhase = Phase | 'idle' | 'proposed';
type Condition = () => boolean | Promise<boolean>;

/** The clock advances in short steps for a second, and then in longer ones up to the limit. */
const CLOCK = { shortStepMs: 10, shortStepsEndMs: 1000, longStepMs: 100, limitMs: 60_000 };
const EXPIRY_REASONS = ['call-expired', 'hold-expired', 'unknown'];
const expiryOf: Reasons = (error) =>
  error instanceof Unknown || ['Unknown', 'AbortError', 'TimeoutError'].includes(error.name) ? ['unknown'] : [];

/** The store has shown that its calls wait for the suite's clock, as a back-off does. */
let backsOffOnClock = false;

export const hasReturned = ({ result }: Call): boolean => result !== null;
export const hasSucceeded = ({ result }: Call): boolean => result !== null && 'value' in result;

export class Racers {
  /** By payload in hex, the last attempt to write it. */
  readonly writes = new Map<string, Call>();
  readonly cutovers: Invocation<CutoverResult>[] = [];
  /** All calls in their order, also the attempts that a later one has replaced. */
  readonly started: Call[] = [];
  /** The phase of the latest cutover call. */
  phase: RacePhase = 'idle';
  readonly #core: RaftCore;
  readonly #admins: Call[] = [];
  /** In the order of their append. A queue may lose a proposal's caller, so each has a stand-in. */
  readonly #proposals: Call[] = [];
  readonly #cutoverProposals = new Set<Call>();
  /** By payload in hex. */
  readonly #phases = new Map<string, { readonly started: RacePhase; proposed?: RacePhase }>();
  /** The calls that still waited when the patience was over. */
  readonly #overdue = new Set<Call>();
  /** The probes whose first attempts have expired. */
  readonly #repeats = new Set<Call>();
  /** The cutover calls that have closed the gate themselves. */
  readonly #gated = new Set<Call | undefined>();
  /** The calls during which the node did not lead all the time. */
  readonly #deposed = new Set<Call>();
  /** By stand-in, the call that has proposed, where that is certain. */
  readonly #proposers = new Map<Call, Call | undefined>();
  #patienceMs = PATIENCE_MS;

  constructor(core: RaftCore) {
    this.#core = core;
    core.standIn = (data, signal) => this.#enqueue(data, signal);
  }

  /** Gives Raft back to the stepped requests. */
  end(): void {
    this.#core.standIn = null;
    this.leave();
  }

  /** The callers that still wait cancel their calls. */
  leave(): void {
    for (const call of this.running) call.cancel();
  }

  /** The term is about to end, which may end the running calls with any error. */
  depose(): void {
    for (const call of this.running) this.#deposed.add(call);
  }

  get running(): Call[] {
    return this.#calls.filter((call) => !hasReturned(call));
  }

  /** A caller that has left waits for no answer, even if the store goes on with its call. */
  get #awaited(): Call[] {
    return this.running.filter(({ isCancelled }) => !isCancelled);
  }

  get #calls(): Call[] {
    return [...this.cutovers, ...this.writes.values(), ...this.#admins];
  }

  write(source: Caller, payload: string): Call {
    const call = new Invocation();
    this.writes.set(payload, call);
    this.#phases.set(payload, { started: this.phase });
    return this.#start(call, (signal) => this.#core.store.propose(source, Buffer.from(payload, 'hex'), signal));
  }

  admin(source: Caller, payload: string | null): Call {
    const call = new Invocation();
    const bytes = payload === null ? null : Buffer.from(payload, 'hex');
    this.#admins.push(call);
    return this.#start(call, (signal) => this.#core.store.propose(source, bytes, signal));
  }

  cutover(onPhase: (phase: Phase) => void = () => {}): Call {
    const call = new Invocation<CutoverResult>();
    const reached = async (phase: Phase): Promise<void> => {
      if (!call.isCancelled) this.phase = phase;
      this.#gated.add(call);
      onPhase(phase);
    };
    this.cutovers.push(call);
    return this.#start(call, (signal) => this.#core.store.cutover({ signal, reached }));
  }

  /** A second attempt takes the place of a probe that has expired. If it expires too, it counts as stalled. */
  repeat(expired: Call, start: () => Call): Call {
    for (const calls of [this.cutovers, this.#admins] as Call[][]) {
      if (calls.includes(expired)) calls.splice(calls.indexOf(expired), 1);
    }
    const call = start();
    this.#repeats.add(call);
    return call;
  }

  #start<Value>(call: Invocation<Value>, method: (signal: AbortSignal) => Promise<Value>): Call {
    this.#core.calls.add(call);
    this.started.push(call);
    if (!this.#core.leads) this.#deposed.add(call);
    call.start(method);
    return call;
  }

  // ── Proposals ─────────────────────────────────────────────────────────────────────────────────────────────────

  /** Those that wait for their append, the next one first. */
  get proposals(): Call[] {
    return this.#proposals.filter(({ proposal }) => proposal !== null);
  }

  get isCutoverProposed(): boolean {
    return this.#cutoverProposals.size > 0;
  }

  isCutoverEntry(proposal: Call): boolean {
    return this.#cutoverProposals.has(proposal);
  }

  isAppended(call: Call): boolean {
    return [...this.#proposers].some(([{ entry }, proposer]) => proposer === call && entry !== null);
  }

  /** The first cutover entry of a term overtakes every write that the drain has not waited for. */
  #enqueue(data: Uint8Array, signal: AbortSignal | undefined): Call {
    const standIn = new Invocation();
    const caller = Invocation.of(signal);
    const plaintext = [...this.#phases].find(([payload]) => endsWith(data, Buffer.from(payload, 'hex')));
    if (plaintext !== undefined) plaintext[1].proposed = this.phase;
    // A queue may run in the async context of another call.
    const proposer = plaintext === undefined ? Invocation.ownerOf(signal) : this.writes.get(plaintext[0]);
    this.#proposers.set(standIn, proposer ?? (this.running.length === 1 ? caller : undefined));
    const isOfCutover = plaintext === undefined && this.cutovers.some((call) => call === caller && !hasReturned(call));
    const isFirst = [...this.#cutoverProposals].every(({ proposal, entry }) => proposal === null && entry === null);
    if (isOfCutover) {
      this.#cutoverProposals.add(standIn);
      this.#gated.add(caller);
    }
    if (isOfCutover && isFirst) {
      this.phase = 'drained';
      this.#proposals.unshift(standIn);
    } else {
      this.#proposals.push(standIn);
    }
    return standIn;
  }

  // ── Liveness ──────────────────────────────────────────────────────────────────────────────────────────────────

  /** Have all calls returned, with no write counted and the gate open? */
  async isAtRest(): Promise<boolean> {
    if (this.#awaited.length > 0) return false;
    const { gate, in_flight: inFlight = 0 } = await this.#core.store.state();
    return gate?.users !== 'closed' && inFlight === 0;
  }

  /** Is the gate closed although every cutover call has returned? */
  async isGateLeftClosed(): Promise<boolean> {
    return this.cutovers.every(hasReturned) && await this.#core.gate() === 'closed';
  }

  /** Waits for what the store owes at once: for one second on the suite's clock, and then in real time. */
  async waitBriefly(condition: Condition): Promise<boolean> {
    if (await condition() || await this.#holdsOnClock(condition, CLOCK.shortStepsEndMs)) return true;
    return this.#holdsInRealTime(condition);
  }

  /**
   * Waits for the store while Raft has nothing to do: first in real time, and then on the suite's clock.
   * @returns false if the condition never holds
   */
  async waitUntil(condition: Condition): Promise<boolean> {
    if (await condition()) return true;
    if (backsOffOnClock && await this.#holdsOnClock(condition, CLOCK.shortStepsEndMs)) return true;
    if (await this.#holdsInRealTime(condition)) return true;
    for (const call of this.#awaited) this.#overdue.add(call);
    const holds = await this.#holdsOnClock(condition, CLOCK.limitMs);
    if (holds && ![...this.#overdue].some((call) => this.hasExpired(call))) backsOffOnClock = true;
    return holds;
  }

  async #holdsInRealTime(condition: Condition): Promise<boolean> {
    await this.#core.settle();
    const deadline = performance.now() + this.#patienceMs;
    while (performance.now() < deadline) {
      if (await condition()) return true;
      await sleep();
    }
    // A further wait must still fit into the time limit of the request.
    this.#patienceMs /= 5;
    await this.#core.settle();
    return condition();
  }

  async #holdsOnClock(condition: Condition, limitMs: number): Promise<boolean> {
    await this.#core.settle();
    let passedMs = 0;
    while (!await condition()) {
      if (passedMs >= limitMs) return false;
      const stepMs = passedMs < CLOCK.shortStepsEndMs ? CLOCK.shortStepMs : CLOCK.longStepMs;
      await this.#core.advance(stepMs);
      passedMs += stepMs;
    }
    return true;
  }

  // ── Answers ───────────────────────────────────────────────────────────────────────────────────────────────────

  reasonsOf({ error }: Call): string[] {
    return reasonsOf(error, this.#core.reasons);
  }

  /** 6E-2/liveness: only an abort, a timeout or an unknown outcome is an expiry. */
  hasExpired(call: Call): boolean {
    const own = this.reasonsOf(call);
    const reasons = own.length > 0 ? own : reasonsOf(call.error, expiryOf);
    return reasons.some((reason) => EXPIRY_REASONS.includes(reason));
  }

  /** Has its caller stayed, and has the node led throughout? Then the error of the call is the store's own doing. */
  #isUndisturbed(call: Call): boolean {
    return !call.isCancelled && !this.#deposed.has(call) && !this.#core.isHalted;
  }

  /** Has an undisturbed call expired before the patience was over? */
  get hasTimedOut(): boolean {
    return this.#calls.some((call) => this.#isUndisturbed(call) && this.hasExpired(call) && !this.isStalled(call));
  }

  /** Does it break 6E-2/liveness? */
  isStalled(call: Call): boolean {
    if (!hasReturned(call)) return this.#overdue.has(call);
    return (this.#overdue.has(call) || this.#repeats.has(call)) && this.hasExpired(call);
  }

  /** Throws the error of an undisturbed call if it has no reason and is no expiry. That makes the reply a `fault`. */
  throwUnnamedError(): void {
    const failed = this.started.filter((call) => hasReturned(call) && !hasSucceeded(call));
    for (const call of failed.filter((one) => this.#isUndisturbed(one))) {
      if (this.reasonsOf(call).length === 0 && !this.hasExpired(call)) throw call.error;
    }
  }

  /** The payloads whose callers were told that they will never be applied. */
  get refused(): string[] {
    return this.#payloads((call) => this.reasonsOf(call).length > 0 && !call.isCancelled && !this.hasExpired(call));
  }

  /** The fields that the replies of all races have. See `race` in conformance/adapters/README.md. */
  get observations(): object {
    const stalled = this.started.filter((call) => this.isStalled(call)).map((call) => {
      const [data] = this.#payloads((write) => write === call);
      const kind = data !== undefined ? 'write' : this.#admins.includes(call) ? 'admin' : 'cutover';
      const end = hasReturned(call) ? 'expired' : 'never';
      return { call: kind, data, end, probe: this.#repeats.has(call), has_gated: this.#gated.has(call) };
    });
    const phases = [...this.#phases].flatMap(([data, { started, proposed }]) =>
      proposed === undefined ? [] : [{ data, started, proposed }]);
    return { acknowledged: this.#payloads(hasSucceeded), stalled, phases };
  }

  #payloads(isChosen: (call: Call) => boolean): string[] {
    return [...this.writes].filter(([, call]) => isChosen(call)).map(([payload]) => payload);
  }
}
