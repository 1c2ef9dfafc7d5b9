/** Stands in for the Raft core of one node: its role and term, the append of its proposals, and its clock. */
import { Invocation, settle } from './invocation.ts';
import type { Leader, Raft } from './leader.ts';
import type { Entry, Replica } from './replica.ts';
import { Refused, type Reasons } from './serve.ts';

export class RaftCore implements Raft {
  readonly reasons: Reasons;
  readonly #replica: () => Replica<Leader>;
  readonly #quietMs: number;
  /** The calls that have proposed in this term. */
  readonly #proposers = new Set<Invocation<unknown>>();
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

  get role(): object {
    return { is: this.#leads ? 'leader' : 'follower', term: this.#term };
  }

  settle(): Promise<void> {
    return settle(this.#quietMs);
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
    await this.store.lead(term, noOp.index);
    return noOp;
  }

  /** Tells the store, and fails the proposals that wait for their append. */
  async follow(term: bigint, leader: string | null): Promise<void> {
    this.#leads = false;
    if (term > this.#term) this.#term = term;
    await this.store.follow(leader);
    const reason = this.#replica().isHalted ? 'replica-halted' : 'not-leader';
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
