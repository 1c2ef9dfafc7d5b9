/** Stands in for the Raft core of one node: its role and term, the append of its proposals, and its clock. */
import { Invocation } from './invocation.ts';
import type { Leader, Raft } from './leader.ts';
import { PATIENCE_MS, settle, sleep } from './pending-work.ts';
import type { Entry, Replica, State } from './replica.ts';
import { Refused, type Reasons } from './serve.ts';
import { unexplainedWait, type Obstacles } from './waits.ts';

const gateOf = (state: State) => state['gate'] as { readonly users?: string; readonly admins?: string } | undefined;

export class RaftCore implements Raft {
  readonly reasons: Reasons;
  readonly #replica: () => Replica<Leader>;
  readonly #quietMs: number;
  /** The calls that have proposed in this term. */
  readonly #proposers = new Set<Invocation<unknown>>();
  /** The calls that may not have returned yet. */
  #calls: Invocation<unknown>[] = [];
  #noOpIndex = 0n;
  #leads = false;
  /** The highest term that the node has led or followed in since its start. */
  #term = 0n;
  #nowMs = 0;
  #timers: { readonly dueMs: number; readonly controller: AbortController }[] = [];

  /** @param replica returns the replica once the store is open */
  constructor(replica: () => Replica<Leader>, reasons: Reasons, quietMs: number) {
    this.#replica = replica;
    this.reasons = reasons;
    this.#quietMs = quietMs;
  }

  get store(): Leader {
    return this.#replica().store;
  }

  get leads(): boolean {
    return this.#leads;
  }

  get isHalted(): boolean {
    return this.#replica().isHalted;
  }

  get role(): object {
    return { is: this.#leads ? 'leader' : 'follower', term: this.#term };
  }

  settle(): Promise<void> {
    return settle(this.#quietMs);
  }

  /** Calls a method of the store, and lets it run as far as it can. */
  async start<Value>(invocation: Invocation<Value>, method: (signal: AbortSignal) => Promise<Value>): Promise<void> {
    this.#calls = [...this.#calls.filter(({ result }) => result === null), invocation];
    invocation.start(method);
    await this.settle();
  }

  /**
   * Waits until a call has returned or proposed, or until `isExplained` accepts its wait.
   * @throws AdapterFault if none of these happens in time. It says what was `expected`
   */
  async waitFor(
    invocation: Invocation<unknown>, expected: string, isExplained: (obstacles: Obstacles) => boolean,
  ): Promise<void> {
    const deadline = performance.now() + PATIENCE_MS;
    while (invocation.result === null && invocation.proposal === null) {
      if (isExplained(await this.#obstaclesOf(invocation))) return;
      if (performance.now() > deadline) throw unexplainedWait(expected);
      await sleep();
      await this.settle();
    }
  }

  /** The gate for users: `open`, `closed`, or undefined if the store does not report it. */
  async gate(): Promise<string | undefined> {
    return gateOf(await this.store.state())?.users;
  }

  async #obstaclesOf(invocation: Invocation<unknown>): Promise<Obstacles> {
    const state = await this.store.state();
    const gate = gateOf(state);
    const hasOtherCall = this.#calls.some((call) => call !== invocation && call.result === null);
    const hasUnapplied = state.applied < state.last;
    return {
      applied: state.applied,
      isGated: gate === undefined ? hasOtherCall || hasUnapplied : gate.users === 'closed',
      isGatedForAdmins: gate?.admins === 'closed',
      hasInFlight: hasOtherCall || Number(state['in_flight'] ?? 0) > 0,
      hasUnapplied,
      isNoOpUnapplied: state.applied < this.#noOpIndex,
    };
  }

  /** Did this node append the entry in the term that it still leads? */
  isOfThisTerm(entry: Entry): boolean {
    return this.#leads && entry.term === this.#term;
  }

  async propose(data: Uint8Array, signal?: AbortSignal): Promise<Entry> {
    const invocation = Invocation.of(signal);
    if (invocation === undefined) throw new Error('Raft.propose: expected the signal of a call, got another or none');
    if (invocation.proposal !== null) throw new Error('Raft.propose: expected one proposal at a time for each call');
    signal?.throwIfAborted();
    if (!this.#leads) throw new Refused(['not-leader']);
    this.#proposers.add(invocation);
    return new Promise((resolve, reject) => {
      const proposal = { data, resolve, reject };
      invocation.proposal = proposal;
      signal?.addEventListener('abort', () => {
        if (invocation.proposal === proposal) invocation.reject(signal.reason);
      });
    });
  }

  /** Appends the entry for which a call waits. Returns null if the store refuses it; the call then gets that error. */
  async admit(invocation: Invocation<unknown>): Promise<Entry | null> {
    const { proposal } = invocation;
    if (proposal === null) return null;
    invocation.proposal = null;
    invocation.delays = 0;
    try {
      const entry = await this.#nextEntry(this.#term, proposal.data);
      this.store.mayAppend?.(entry);
      invocation.entry = await this.#replica().appendOwn(entry);
      proposal.resolve(entry);
    } catch (error) {
      proposal.reject(error);
    }
    await this.settle();
    return invocation.entry;
  }

  async checkTerm(term: bigint): Promise<void> {
    if (term <= this.#term || term <= await this.#replica().lastTerm()) throw new Refused(['term-old']);
  }

  /** Appends the no-op of a new term, and returns it. */
  async lead(term: bigint): Promise<Entry> {
    const noOp = await this.#replica().appendOwn(await this.#nextEntry(term, new Uint8Array()));
    this.#leads = true;
    this.#term = term;
    this.#noOpIndex = noOp.index;
    await this.store.lead(term, noOp.index);
    return noOp;
  }

  /** Tells the store, and fails the proposals that wait for their append. */
  async follow(term: bigint, leader: string | null): Promise<void> {
    this.#leads = false;
    if (term > this.#term) this.#term = term;
    await this.store.follow(leader);
    const reason = this.isHalted ? 'replica-halted' : 'not-leader';
    for (const invocation of this.#proposers) invocation.reject(new Refused([reason]));
    this.#proposers.clear();
  }

  timeout(ms: number): AbortSignal {
    const controller = new AbortController();
    this.#timers.push({ dueMs: this.#nowMs + ms, controller });
    return controller.signal;
  }

  /** Fires the timeouts that fall due, in their order, each at its own time. */
  async tick(ms: number): Promise<void> {
    const endMs = this.#nowMs + ms;
    for (;;) {
      const [first, ...later] = this.#timers.toSorted((one, other) => one.dueMs - other.dueMs);
      if (first === undefined || first.dueMs > endMs) break;
      this.#timers = later;
      this.#nowMs = first.dueMs;
      first.controller.abort(new DOMException('the operation timed out', 'TimeoutError'));
      await this.settle();
    }
    this.#nowMs = endMs;
    await this.store.tick?.(ms);
  }

  async #nextEntry(term: bigint, data: Uint8Array): Promise<Entry> {
    const { last } = await this.store.state();
    return { index: last + 1n, term, type: 'normal', data };
  }
}
