/** Runs a store's cutover one step at a time: it pauses in `reached` and `Raft.propose` until the suite asks. */
import { Invocation, type Failure } from './invocation.ts';
import type { CutoverCall, CutoverResult, Phase } from './leader.ts';
import type { RaftCore } from './raft-core.ts';
import type { Entry } from './replica.ts';
import { Refused } from './serve.ts';
import { delaysAdmin, QUEUED, type Obstacles } from './waits.ts';

const PHASES = ['idle', 'gated', 'drained', 'proposed', 'applied', 'switched'] as const;
type KnownPhase = (typeof PHASES)[number];

const WAITS_FOR: Partial<Record<KnownPhase, string>> = { gated: 'drain', proposed: 'apply' };

type Answer = Failure | { readonly is: 'applied'; readonly index: bigint; readonly already: boolean };

export class Barrier<Result extends CutoverResult = CutoverResult> {
  readonly name: string;
  readonly invocation = new Invocation<Result>();
  readonly #core: RaftCore;
  /** The last phase that the suite was told. The store may already be paused in the next. */
  #phase: KnownPhase = 'gated';
  #pause: { readonly phase: Phase; readonly resume: () => void } | null = null;
  #hasBegun = false;
  #runsFreely = false;
  #isAbandoned = false;

  constructor(name: string, core: RaftCore) {
    this.name = name;
    this.#core = core;
  }

  /** Has the store passed its checks, and reached a step? */
  get hasBegun(): boolean {
    return this.#hasBegun || this.invocation.proposal !== null || this.invocation.entry !== null;
  }

  /** Did the caller cancel without getting an answer? Then the outcome is unknown to it, whatever comes later. */
  get isAbandoned(): boolean {
    return this.#isAbandoned;
  }

  async start(method: (call: CutoverCall) => Promise<Result>): Promise<void> {
    await this.#core.start(this.invocation, (signal) => method({ signal, reached: (phase) => this.#reached(phase) }));
  }

  /** Waits until the store has paused, proposed or returned, or has a reason to wait. */
  async waitForStep(isAskingMembers = (): boolean => false): Promise<void> {
    if (isAskingMembers()) return;
    const expected = `the cutover to ${this.hasBegun ? `go on from the phase "${this.#phase}"` : 'begin or to throw'}`;
    const begun = performance.now();
    await this.#core.waitFor(this.invocation, expected, (obstacles) =>
      isAskingMembers() || this.#mayWait(obstacles, performance.now() - begun));
  }

  #mayWait(obstacles: Obstacles, waitedMs: number): boolean {
    if (this.#runsFreely) return true;
    // A store may back off on the suite's clock before it proposes again.
    if (this.invocation.wasDropped && this.invocation.entry === null) return true;
    if (!this.hasBegun) return delaysAdmin(obstacles);
    if (this.invocation.entry !== null) return obstacles.hasUnapplied;
    // The call has closed the gate for users itself, so that explains nothing.
    return delaysAdmin({ ...obstacles, isGated: false }) || this.#core.waitsForTimer(waitedMs);
  }

  /** The reply to `cutover.begin`. */
  async begin(method: (call: CutoverCall) => Promise<Result>): Promise<object> {
    const wasGated = await this.#core.gate() === 'closed';
    await this.start(method);
    await this.waitForStep();
    // A store that does not call `reached` shows by its gate that it has begun to drain.
    const hasClosedGate = !wasGated && await this.#core.gate() !== 'open';
    const answer = this.#answer();
    if (answer?.is === 'not-appended') throw new Refused(answer.reasons, { cause: this.invocation.error });
    const waitsForOtherCall = !hasClosedGate && answer === undefined && !this.hasBegun;
    return { call: this.name, ...this.poll(), ...waitsForOtherCall && { waits: 'cutover-in-progress' } };
  }

  poll(): object {
    return { phase: this.invocation.result === null ? this.#phase : 'idle', answer: this.#answer() };
  }

  async step(): Promise<object> {
    await this.#runToNextStep();
    const progress = this.invocation.result === null ? await this.#advance() : {};
    return { ...this.poll(), ...progress };
  }

  /** The reply to `cutover.drop`. */
  async drop(): Promise<object> {
    if (this.#phase !== 'drained') return this.poll();
    await this.#runToNextStep();
    if (await this.#isQueued()) throw new Refused([QUEUED]);
    await this.#core.drop(this.invocation);
    return this.poll();
  }

  async #runToNextStep(): Promise<void> {
    if (this.#pause?.phase === this.#phase) {
      this.#resume();
      await this.#core.settle();
    }
    await this.waitForStep();
  }

  /** Does the cutover entry wait behind an admin's proposal? Behind a user's, the drain has ended too early. */
  async #isQueued(): Promise<boolean> {
    if (this.#phase !== 'drained' || !this.invocation.isWaiting) return false;
    const { isBehindProposal, isBehindUser, isNoOpUnapplied } = await this.#core.obstaclesOf(this.invocation);
    return isBehindProposal && !isBehindUser && !isNoOpUnapplied;
  }

  /** Moves to the next phase if the store has reached it, or says what the store waits for. */
  async #advance(): Promise<{ readonly entry?: Entry; readonly waits?: string }> {
    if (this.invocation.proposal !== null && this.#phase === 'drained') {
      const entry = await this.#core.admit(this.invocation);
      if (entry === null) {
        await this.waitForStep();
        return {};
      }
      this.#phase = 'proposed';
      return { entry };
    }
    if (await this.#isQueued()) return { waits: QUEUED };
    const next = this.invocation.proposal === null ? this.#pause?.phase : 'drained';
    if (next === undefined) return { waits: WAITS_FOR[this.#phase] ?? 'store' };
    this.#phase = next;
    // The entry then waits for Raft, so the suite can act between its proposal and its append.
    if (next === 'drained') await this.#runToNextStep();
    return {};
  }

  /** The caller cancels. After the append, the suite goes on stepping the call. */
  async cancel(): Promise<void> {
    this.invocation.cancel();
    if (this.invocation.entry === null) this.release();
    await this.#core.react([this.invocation]);
    if (this.invocation.result === null) this.#isAbandoned = true;
  }

  /** Pauses the store no more, so that it can answer its caller. */
  release(): void {
    this.#runsFreely = true;
    this.#resume();
  }

  async #reached(phase: Phase): Promise<void> {
    this.#hasBegun = true;
    if (this.#runsFreely || PHASES.indexOf(phase) < PHASES.indexOf(this.#phase)) return;
    await new Promise<void>((resume) => {
      this.#pause = { phase, resume };
      this.invocation.isPaused = true;
    });
  }

  #resume(): void {
    this.invocation.delays = 0;
    this.#pause?.resume();
    this.#pause = null;
    this.invocation.isPaused = false;
  }

  #answer(): Answer | undefined {
    const { result } = this.invocation;
    if (this.#isAbandoned) return { is: 'unknown' };
    if (result === null) return undefined;
    if ('error' in result) return this.invocation.failure(result.error, this.#core.reasons);
    return { is: 'applied', index: result.value.index, already: result.value.wasAlreadyActive };
  }
}
