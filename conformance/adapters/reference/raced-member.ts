/** A node of the suite inside the server's own `MemberLoop`, for one race: its callers, and what they are told. */
import type { CallerClass } from '../../../src/6E-2/caller-classes.js';
import { Refusal } from '../../../src/base/errors.js';
import { FateUnknown } from '../../../src/group/fate-unknown.js';
import { GroupLog } from '../../../src/group/group-log.js';
import { LogSize } from '../../../src/group/log-size.js';
import { LogTerms } from '../../../src/group/log-terms.js';
import { MemberLoop } from '../../../src/group/member-loop.js';
import { Membership } from '../../../src/group/membership.js';
import { systemRandom } from '../../../src/ports/random.js';
import type { RaceReply, StalledCall } from '../../protocol/race-operations.js';
import { bytes } from './handlers.js';
import { entryMessage } from './node-messages.js';
import { reasonsOf, type OpenNode } from './node.js';
import { StandInCore } from './stand-in-core.js';

/** All that the loop waits for: the other callers before it takes a turn, and a write to one of its stores. */
export type Wait = (what: 'callers' | 'log' | 'fsm') => Promise<void>;

export interface Caller extends Omit<StalledCall, 'end'> {
  /** `unknown`: it was told so, or has left. A success carries the index of the entry. */
  outcome: 'waits' | 'unknown' | Refusal | bigint;
  /** Its call has ended. A caller that has left does not wait for that. */
  hasReturned: boolean;
  readonly leave: () => void;
}

const nothing = (): void => {};

const isExpiry = (outcome: Caller['outcome']): boolean =>
  outcome === 'unknown' || (outcome instanceof Refusal && ['call-expired', 'hold-expired'].includes(outcome.reason));

export class RacedMember {
  readonly core: StandInCore;
  readonly loop: MemberLoop;
  readonly callers: Caller[] = [];
  readonly #node: OpenNode;
  readonly #results: RaceReply['results'] = [];
  #halt: Refusal | null = null;
  /** What callers got that is no answer of the spec. It fails the request. */
  readonly #defects: unknown[] = [];
  /** The callers that were told of an expiry while they waited, and the node led. */
  readonly #expired: Caller[] = [];

  /** Takes the node over, until `close`. */
  constructor(node: OpenNode, wait: Wait) {
    const { replica, leader } = node;
    const { role, term } = leader.state();
    const core = new StandInCore(replica.last, { leads: role === 'leader', term });
    this.#node = node;
    this.core = core;
    this.loop = new MemberLoop({
      node: { replica, leader }, core, others: () => wait('callers'), random: systemRandom, say: nothing,
      network: { send: nothing, sendSnapshot: async () => false }, fetchKeys: async () => {},
      membership: new Membership(core, { index: replica.last, members: new Uint8Array() }, [], 1, nothing),
      log: new GroupLog('', nothing), size: new LogSize(replica.last, null), terms: new LogTerms(replica, []),
      applied: ({ index }) => this.#results.push({ index: `${index}`, outcome: 'apply' }),
      // As in the server, a turn that throws ends the node.
      whyEnded: (error) => new Refusal('replica-halted', {
        clause: '6E-2/intake', field: 'turn of the loop', expected: 'one that ends', got: String(error),
      }),
    });
    void this.loop.ended.then((why) => { this.#halt = why; });
    node.logEnd.core = core;
    node.node.machine.writes.latency = wait;
  }

  get hasHalted(): boolean {
    return this.#halt !== null;
  }

  get waiting(): Caller[] {
    return this.callers.filter(({ outcome }) => outcome === 'waits');
  }

  /** 6E-2/liveness: the undisturbed calls that have expired. */
  get expired(): readonly Caller[] {
    return this.hasHalted ? [] : this.#expired;
  }

  /** The answer of each cutover call that has succeeded. */
  get cutoverIndexes(): bigint[] {
    const outcomes = this.callers.filter(({ call }) => call === 'cutover').map(({ outcome }) => outcome);
    return outcomes.filter((outcome) => typeof outcome === 'bigint');
  }

  /** Changes the core, as a message from another member would. */
  tellCore(change: (core: StandInCore) => void): void {
    this.loop.core.tell(() => change(this.core));
  }

  /** The loop compacts between two turns. */
  compact(): void {
    this.loop.compact().catch((error: unknown) => {
      if (!(error instanceof Refusal)) this.#defects.push(error);
    });
  }

  write(source: CallerClass, data: string): Caller {
    return this.#start({ call: 'write', data }, (gone) => this.loop.write(source, bytes(data), gone));
  }

  /** @param data null: this node's own registration */
  proposeAsAdmin(source: CallerClass, data: string | null): Caller {
    return this.#start({ call: 'admin' }, (gone) => this.loop.write(source, data === null ? null : bytes(data), gone));
  }

  /** Like `GroupAdmin`, the caller only waits, and ends the call if it leaves. The loop takes the steps. */
  cutOver(): Caller {
    const { loop } = this;
    const { leader } = this.#node;
    return this.#start({ call: 'cutover' }, async (gone) => {
      const { call } = await loop.run(() => leader.begin());
      const expire = (): void => { void loop.run(() => leader.expire(call)).then(() => loop.wake()); };
      gone.addEventListener('abort', expire);
      if (gone.aborted) expire();
      loop.wake();
      await loop.until(() => leader.report(call).answer !== null);
      const { answer } = leader.report(call);
      if (answer?.is === 'not-appended') throw answer.refusal;
      return answer?.is === 'applied' ? answer.index : 'unknown';
    });
  }

  #start(what: Omit<StalledCall, 'end'>, call: (gone: AbortSignal) => Promise<bigint | 'unknown'>): Caller {
    const gone = new AbortController();
    const { role, term } = this.core.status;
    const answer = (outcome: Caller['outcome']): void => {
      caller.hasReturned = true;
      if (caller.outcome !== 'waits') return;
      caller.outcome = outcome;
      const isUndisturbed = role === 'leader' && this.core.status.term === term;
      if (isUndisturbed && isExpiry(outcome)) this.#expired.push(caller);
    };
    const leave = (): void => {
      if (caller.outcome !== 'waits') return;
      caller.outcome = 'unknown';
      gone.abort();
    };
    const caller: Caller = { ...what, outcome: 'waits', hasReturned: false, leave };
    this.callers.push(caller);
    call(gone.signal).then(answer, (error: unknown) => {
      const isAnswer = error instanceof Refusal || error instanceof FateUnknown || gone.signal.aborted;
      if (!isAnswer) this.#defects.push(error);
      answer(error instanceof Refusal ? error : 'unknown');
    });
    return caller;
  }

  /** What all races report. The loop has no back-off, so a caller that waits on an idle leader waits for ever. */
  observations(): Pick<RaceReply, 'entries' | 'results' | 'acknowledged' | 'stalled' | 'halted'> {
    if (this.#defects.length > 0) throw this.#defects[0];
    const halted = this.#halt && { reasons: [...reasonsOf(this.#halt)], index: `${this.#node.replica.applied + 1n}` };
    const stalled = this.hasHalted ? [] : this.waiting;
    return {
      entries: this.core.entries.map(entryMessage), results: this.#results, ...halted && { halted },
      acknowledged: this.callers.flatMap(({ data, outcome }) => typeof outcome === 'bigint' ? data ?? [] : []),
      stalled: stalled.map(({ call, data }) => ({ call, data, end: 'never' })),
    };
  }

  /** Gives the node back to the suite's other requests. */
  close(): void {
    const { replica, leader, logEnd, node } = this.#node;
    logEnd.core = null;
    node.machine.writes.latency = null;
    replica.watch(leader);
  }
}
