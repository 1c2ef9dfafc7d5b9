/**
 * The operation `race`: writes overlap a cutover, and `reached` pauses nothing. The kit judges nothing here.
 *
 * Plain load finds few races, because other writes keep the drain waiting. So one write is aimed at the closing of the
 * gate, a write at every microtask is aimed at its opening, and the last writes overlap each other.
 */
import { endsWith } from './calls.ts';
import { Invocation } from './invocation.ts';
import type { Caller, Leader, Phase } from './leader.ts';
import { callbacksRun, nextCallback, PATIENCE_MS, settle, sleep } from './pending-work.ts';
import type { RaftCore } from './raft-core.ts';
import type { Entry, Replica } from './replica.ts';
import { Halted, type Members } from './serve.ts';

type Call = Invocation<unknown>;

/** A probe tries a write at this many microtasks in a row, and then lets the event loop run. */
const BURST = 80;
const LONGEST_PROBE_MS = 1000;
const LONGEST_TURN_MS = 50;
/** A cutover that stands still for this long is given up. That fails no check. */
const STALL_MS = 2000;

/** See `race` in docs/protocol.md. */
type RaceArgs = {
  readonly source: Caller;
  readonly writes: readonly string[];
  readonly after: readonly string[];
  readonly lead?: number;
  readonly hold_ms?: number;
  readonly calls?: number;
};

const hasReturned = ({ result }: Call): boolean => result !== null;
const hasSucceeded = ({ result }: Call): boolean => result !== null && 'value' in result;

export class Race {
  readonly #core: RaftCore;
  readonly #replica: Replica<Leader>;
  readonly #args: RaceArgs;
  /** By payload, the last attempt to write it. */
  readonly #writes = new Map<string, Call>();
  readonly #cutovers: Call[] = [];
  /** What waits in Raft, in the order of its append. A queue may lose a proposal's caller, so each has a stand-in. */
  readonly #proposals: Call[] = [];
  readonly #entries: Entry[] = [];
  readonly #results: unknown[] = [];
  #isCutoverProposed = false;
  #halted: object | undefined;

  constructor(core: RaftCore, replica: Replica<Leader>, args: Members) {
    this.#core = core;
    this.#replica = replica;
    this.#args = args as RaceArgs;
  }

  async run(): Promise<object> {
    this.#core.standIn = (signal) => this.#enqueue(signal);
    try {
      await this.#start();
      await this.#replicate(() => this.#isCutoverOver, STALL_MS);
      const succeeded = this.#isCutoverOver && this.#cutovers.some(hasSucceeded);
      if (succeeded && this.#halted === undefined) {
        for (const payload of this.#args.after) this.#write(payload);
      }
      await this.#replicate(() => this.#areWritesOver, succeeded ? PATIENCE_MS : STALL_MS);
      const acknowledged = [...this.#writes].filter(([, call]) => hasSucceeded(call)).map(([payload]) => payload);
      return { entries: this.#entries, results: this.#results, halted: this.#halted, acknowledged, succeeded };
    } finally {
      this.#core.standIn = null;
      for (const call of this.#core.calls.running) call.cancel();
    }
  }

  get #isCutoverOver(): boolean {
    return this.#cutovers.every(hasReturned);
  }

  get #areWritesOver(): boolean {
    return [...this.#writes.values()].every(hasReturned);
  }

  /** Has a write started, and neither returned nor reached Raft? */
  get #isWriteUnderWay(): boolean {
    return this.#proposals.length === 0 && !this.#areWritesOver;
  }

  /** Aims the first write at the closing of the gate. */
  async #start(): Promise<void> {
    const { lead, hold_ms: holdMs, writes } = this.#args;
    const isCutoverUnderWay = (): boolean => !this.#isCutoverProposed && !this.#isCutoverOver;
    if (holdMs !== undefined) {
      this.#tryWrite();
      await waitWhile(() => this.#isWriteUnderWay, STALL_MS);
      this.#beginCutover();
      await waitWhile(isCutoverUnderWay, holdMs);
    } else if (lead === undefined) {
      for (const payload of writes.slice(0, 3)) this.#write(payload);
      this.#beginCutover();
      await this.#burst();
    } else if (lead >= 0) {
      this.#tryWrite();
      await afterTurns(lead, () => this.#isWriteUnderWay, () => this.#beginCutover());
    } else {
      this.#beginCutover();
      await afterTurns(-lead, isCutoverUnderWay, () => this.#tryWrite());
    }
  }

  #beginCutover(): void {
    const reached = async (phase: Phase): Promise<void> => {
      if (phase === 'drained') queueMicrotask(() => this.#tryClosedGate());
    };
    while (this.#cutovers.length < (this.#args.calls ?? 1)) {
      const call = new Invocation();
      this.#cutovers.push(call);
      this.#core.calls.add(call);
      call.start((signal) => this.#core.store.cutover({ signal, reached }));
    }
  }

  #write(payload: string): void {
    const call = new Invocation();
    this.#writes.set(payload, call);
    this.#core.calls.add(call);
    call.start((signal) => this.#core.store.propose(this.#args.source, Buffer.from(payload, 'hex'), signal));
  }

  /** Starts a write that is new or was refused, if there is one. */
  #tryWrite(): void {
    const payload = this.#args.writes.find((one) => {
      const call = this.#writes.get(one);
      return call === undefined || call.error !== undefined;
    });
    if (payload !== undefined) this.#write(payload);
  }

  /** Tries a write at each of the next microtasks, up to the first after the cutover has returned. */
  async #burst(skipped = 0): Promise<void> {
    for (let turn = 0; turn < BURST; turn += 1) {
      if (turn >= skipped || this.#isCutoverOver) this.#tryWrite();
      if (this.#isCutoverOver) return;
      await null;
    }
  }

  /** Runs a burst now, and after each callback of the event loop, until a write gets through. */
  async #probe(): Promise<void> {
    const deadline = performance.now() + LONGEST_PROBE_MS;
    // A store that refuses slowly uses up the payloads. Each lead puts the resulting gaps at other microtasks.
    const skipped = Math.max(0, this.#args.lead ?? 0);
    for (;;) {
      await this.#burst(skipped);
      await microtasksRun();
      const isOver = this.#isCutoverOver || this.#halted !== undefined || this.#proposals.length > 0;
      if (isOver || performance.now() > deadline) return;
      await nextCallback(LONGEST_TURN_MS);
    }
  }

  /** The gate must stay closed between the steps. Only some rounds test that: blocked writes use up the payloads. */
  #tryClosedGate(): void {
    const { lead = 0 } = this.#args;
    if (lead % 4 === 2 && !this.#isCutoverOver) void this.#burst();
  }

  /** The cutover entry overtakes every write that the drain has not waited for. */
  #enqueue(signal: AbortSignal | undefined): Call {
    const standIn = new Invocation();
    const caller = Invocation.of(signal);
    if (!this.#isCutoverProposed && this.#cutovers.some((call) => call === caller)) {
      this.#isCutoverProposed = true;
      this.#proposals.unshift(standIn);
    } else {
      this.#proposals.push(standIn);
    }
    return standIn;
  }

  /** Appends and applies proposals until none is left and `isOver`, or until none has come for `patienceMs`. */
  async #replicate(isOver: () => boolean, patienceMs: number): Promise<void> {
    while (this.#halted === undefined) {
      await waitWhile(() => this.#proposals.length === 0 && !isOver(), patienceMs);
      await settle(0);
      if (this.#proposals.length === 0) return;
      // During the cutover, the drain gets a chance to end after each single write.
      const batch = this.#proposals.splice(0, this.#isCutoverOver ? Infinity : 1);
      for (const proposal of batch) await this.#core.append(proposal);
      if (this.#isCutoverProposed) this.#tryClosedGate();
      await this.#core.settle();
      const entries = batch.flatMap(({ entry }) => entry ?? []);
      this.#entries.push(...entries);
      const last = entries.at(-1);
      if (last === undefined) continue;
      if (this.#isCutoverOver || this.#isPlaintextWrite(last)) await this.#apply(last.index);
      else await this.#applyCutover(last.index);
    }
  }

  #isPlaintextWrite({ data }: Entry): boolean {
    return this.#args.writes.some((payload) => endsWith(data, Buffer.from(payload, 'hex')));
  }

  /** Aims writes at the opening of the gate. */
  async #applyCutover(index: bigint): Promise<void> {
    // A write that has slipped through the gate gets the time to choose its form before the switch.
    await this.#core.grace(() => this.#isWriteUnderWay);
    await Promise.all([this.#probe(), this.#apply(index)]);
  }

  async #apply(index: bigint): Promise<void> {
    try {
      await this.#replica.commit(index);
      const { results } = await this.#replica.apply(index, false);
      this.#results.push(...results);
    } catch (error) {
      if (!(error instanceof Halted)) throw error;
      this.#results.push(...error.results);
      this.#halted = { reasons: error.reasons, index: error.index };
    }
  }
}

async function waitWhile(condition: () => boolean, mostMs: number): Promise<void> {
  await settle(0);
  const deadline = performance.now() + mostMs;
  while (condition() && performance.now() < deadline) await sleep();
}

/** Resolves when no other microtask is queued, before the event loop goes on. */
async function microtasksRun(): Promise<void> {
  for (;;) {
    const withOwnCallback = callbacksRun() + 1;
    await null;
    if (callbacksRun() <= withOwnCallback) return;
  }
}

/**
 * Calls `action` after some turns of a running call, or once it has nothing left to do.
 * A turn is a microtask. If the store has none queued, it is the next callback of the event loop.
 */
async function afterTurns(turns: number, isUnderWay: () => boolean, action: () => void): Promise<void> {
  for (let turn = 0; turn < turns && isUnderWay(); turn += 1) {
    const withOwnCallback = callbacksRun() + 1;
    await null;
    if (callbacksRun() === withOwnCallback) await nextCallback(LONGEST_TURN_MS);
  }
  action();
}
