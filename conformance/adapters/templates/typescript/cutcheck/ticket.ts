/** A call of `Leader.propose`, as a ticket of the protocol. Its final state is what the store told the caller. */
import { Invocation } from './invocation.ts';
import type { Caller } from './leader.ts';
import type { RaftCore } from './raft-core.ts';
import { reasonsOf, Refused, UnknownOutcome } from './serve.ts';
import { delaysProposal } from './waits.ts';

interface Status {
  readonly state: 'accepted' | 'admitted' | 'done' | 'refused' | 'cancelled' | 'lost' | 'unknown';
  readonly refused?: readonly string[];
}

export class Ticket {
  readonly name: string;
  readonly #core: RaftCore;
  readonly #invocation = new Invocation<Error | void>();

  constructor(name: string, core: RaftCore) {
    this.name = name;
    this.#core = core;
  }

  async propose(caller: Caller, payload: Uint8Array | null): Promise<object> {
    await this.#core.start(this.#invocation, (signal) => this.#core.store.propose(caller, payload, signal));
    const expected = 'propose to call Raft.propose or to throw';
    await this.#core.waitFor(this.#invocation, expected, (obstacles) => delaysProposal(caller, obstacles));
    const { result, proposal } = this.#invocation;
    if (result !== null) throw this.#refusal();
    return proposal === null ? { ticket: this.name, waits: 'cutover-in-progress' } : { ticket: this.name };
  }

  async admit(): Promise<object> {
    const wasProposed = this.#invocation.proposal !== null;
    const entry = await this.#core.admit(this.#invocation);
    if (entry !== null) return { index: entry.index, term: entry.term, data: entry.data };
    if (!wasProposed) throw this.#refusal();
    await this.#core.waitFor(this.#invocation, 'propose to throw after a failed append', () => false);
    if (this.#core.isHalted && this.#status().state === 'unknown') throw new UnknownOutcome('the log write failed');
    throw this.#refusal();
  }

  /** Waits for the answer to a caller whose entry is applied. */
  async waitForAnswer(): Promise<void> {
    const { entry, isCancelled } = this.#invocation;
    if (entry === null || isCancelled || !this.#core.isOfThisTerm(entry)) return;
    const expected = 'propose to return once its entry is applied';
    await this.#core.waitFor(this.#invocation, expected, ({ applied }) => applied < entry.index);
  }

  cancel(): void {
    this.#invocation.cancel();
  }

  /** The item of `state.tickets`. */
  describe(): object {
    return { ticket: this.name, index: this.#invocation.entry?.index, ...this.#status() };
  }

  #status(): Status {
    const { result, entry, isCancelled } = this.#invocation;
    if (result === null) {
      // A caller that has cancelled gets no answer, even if the store goes on waiting for its entry.
      if (entry !== null) return { state: isCancelled ? 'unknown' : 'admitted' };
      return { state: 'accepted' };
    }
    if ('value' in result) return result.value === undefined ? { state: 'done' } : this.#rejected(result.value);
    const failure = this.#invocation.failure(result.error, this.#core.reasons);
    if (failure.is === 'unknown') return { state: 'unknown' };
    const { reasons } = failure;
    const hasLostTerm = reasons.includes('not-leader') || reasons.includes('replica-halted');
    if (hasLostTerm || entry !== null) return { state: 'lost' };
    return reasons.includes('call-expired') ? { state: 'cancelled' } : { state: 'refused', refused: reasons };
  }

  /** The entry was applied, and the state machine answered with an error. */
  #rejected(error: Error): Status {
    const refused = reasonsOf(error, this.#core.reasons);
    if (refused.length === 0) throw error;
    return { state: 'done', refused };
  }

  /** Why nothing can be appended for this ticket. */
  #refusal(): Error {
    const { result, entry } = this.#invocation;
    if (result === null || entry !== null) return new Refused([this.#core.leads ? 'call-expired' : 'not-leader']);
    if ('value' in result) return new Error('propose returned, and no entry was appended for it');
    const failure = this.#invocation.failure(result.error, this.#core.reasons);
    return new Refused(failure.is === 'unknown' ? ['call-expired'] : failure.reasons, { cause: result.error });
  }
}
