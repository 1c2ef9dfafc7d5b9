/** A call of `Leader.propose`, as a ticket of the protocol. Its final state is what the store told the caller. */
import { Invocation } from './invocation.ts';
import type { Caller } from './leader.ts';
import type { RaftCore } from './raft-core.ts';
import { reasonsOf, Refused, Unknown } from './serve.ts';
import { delaysProposal, isUser, QUEUED } from './waits.ts';

interface Status {
  readonly state: 'accepted' | 'admitted' | 'done' | 'refused' | 'cancelled' | 'lost' | 'unknown';
  readonly refused?: readonly string[];
}

export class Ticket {
  readonly name: string;
  readonly #core: RaftCore;
  readonly #invocation = new Invocation<Error | void>();
  /** The call was waiting behind another proposal when the suite got its ticket. */
  #wasQueued = false;

  constructor(name: string, core: RaftCore) {
    this.name = name;
    this.#core = core;
  }

  async propose(caller: Caller, payload: Uint8Array | null): Promise<object> {
    const { in_flight: inFlightBefore } = await this.#core.store.state();
    this.#invocation.write = { caller, payload };
    await this.#core.start(this.#invocation, (signal) => this.#core.store.propose(caller, payload, signal));
    const expected = 'propose to call Raft.propose or to throw';
    await this.#core.waitFor(this.#invocation, expected, (obstacles) => delaysProposal(caller, obstacles));
    const { result, proposal } = this.#invocation;
    if (result !== null) throw this.#refusal();
    if (proposal !== null) return { ticket: this.name };
    const waits = await this.#waitOf(caller, inFlightBefore);
    this.#wasQueued = waits !== 'cutover-in-progress';
    return { ticket: this.name, waits };
  }

  /** What a call that has not proposed waits for. Undefined if the store has accepted it, and put it into a queue. */
  async #waitOf(caller: Caller, inFlightBefore = Infinity): Promise<string | undefined> {
    const { isBehindProposal, isGatedForAdmins } = await this.#core.obstaclesOf(this.#invocation);
    if (!isBehindProposal) return 'cutover-in-progress';
    // The kit cannot tell a queue from a lock that admin calls share.
    if (!isUser(caller)) return isGatedForAdmins ? 'cutover-in-progress' : QUEUED;
    const { gate, in_flight: inFlight } = await this.#core.store.state();
    if (inFlight !== undefined && inFlight > inFlightBefore) return undefined;
    return gate?.users === 'closed' ? 'cutover-in-progress' : QUEUED;
  }

  /** Waits until a queued or retried proposal reaches Raft. @throws Refused if it would have to overtake another */
  async #waitForTurn(): Promise<void> {
    const invocation = this.#invocation;
    const { entry, write, wasDropped } = invocation;
    if (entry !== null || write === null || !(this.#wasQueued || wasDropped)) return;
    const expected = 'a queued propose to call Raft.propose or to throw';
    await this.#core.waitFor(invocation, expected, (obstacles) => wasDropped || delaysProposal(write.caller, obstacles));
    if (invocation.isWaiting) throw new Refused([QUEUED]);
  }

  async drop(): Promise<void> {
    await this.#waitForTurn();
    await this.#core.drop(this.#invocation);
  }

  async admit(): Promise<object> {
    await this.#waitForTurn();
    // A write that has waited at the gate may still be on its way to Raft.
    if (this.#invocation.entry === null) await this.#core.grace(() => this.#invocation.isWaiting);
    const wasProposed = this.#invocation.proposal !== null;
    const entry = await this.#core.admit(this.#invocation);
    if (entry !== null) return { index: entry.index, term: entry.term, data: entry.data };
    if (!wasProposed) throw this.#refusal();
    await this.#core.waitFor(this.#invocation, 'propose to throw after a failed append', () => false);
    if (this.#core.isHalted && this.#status().state === 'unknown') throw new Unknown('the log write failed');
    throw this.#refusal();
  }

  /** Waits for the answer to a caller whose entry is applied. */
  async waitForAnswer(): Promise<void> {
    const { entry, isCancelled } = this.#invocation;
    if (entry === null || isCancelled || !this.#core.isOfThisTerm(entry)) return;
    if (!this.#invocation.isWaiting) return;
    const { applied } = await this.#core.store.state();
    if (applied < entry.index) return;
    const expected = 'propose to return once its entry is applied';
    await this.#core.waitFor(this.#invocation, expected, () => false);
  }

  async cancel(): Promise<void> {
    this.#invocation.cancel();
    await this.#core.react([this.#invocation]);
    // A queue may notice the cancellation only when the call's turn has come.
    if (this.#wasQueued) await this.#waitForTurn();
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
