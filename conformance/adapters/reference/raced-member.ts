/**
 * A leader of the suite inside the server's own `MemberLoop`, for the time of one race. This file plays the followers,
 * and keeps track of the callers. Time is counted in turns of the event loop, so a race repeats exactly.
 */
import { Refusal, refusalIn } from '../../../src/base/errors.js';
import type { CallerClass } from '../../../src/6E-2/caller-classes.js';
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

/** An entry commits this many turns after the one before. */
const COMMIT_TURNS = 4;
/** A write to a store takes this many turns: longer than the loop needs to begin its next one. */
const DISK_TURNS = 4;
/** The loop has no timer, so what has not happened after this many turns never will. */
const PATIENCE_TURNS = 500;

const nothing = (): void => {};

/** One turn of the event loop. The book's player runs in a browser, which has no `setImmediate`. */
const turn = (): Promise<void> => new Promise((resolve) => {
  if (typeof setImmediate === 'function') setImmediate(resolve);
  else setTimeout(resolve);
});

async function diskLatency(): Promise<void> {
  for (let turns = 0; turns < DISK_TURNS; turns += 1) await turn();
}

type Caller = Omit<StalledCall, 'end'>;

export class RacedMember {
  readonly #node: OpenNode;
  readonly #core: StandInCore;
  readonly #loop: MemberLoop;
  readonly #waiting = new Set<Caller>();
  readonly #callersLeave = new AbortController();
  readonly #results: RaceReply['results'] = [];
  readonly #acknowledged: string[] = [];
  #succeeded = false;
  #halt: Refusal | null = null;
  /** What a caller got that is no refusal. It is a defect, and fails the request. */
  #defect: { readonly error: unknown } | null = null;

  /** Takes the node over, until `close`. */
  constructor(node: OpenNode) {
    const { replica, leader } = node;
    const core = new StandInCore(replica.last);
    this.#node = node;
    this.#core = core;
    this.#loop = new MemberLoop({
      node: { replica, leader }, core, others: turn, random: systemRandom, say: nothing, fetchKeys: async () => {},
      network: { send: nothing, sendSnapshot: async () => false }, log: new GroupLog('', nothing),
      membership: new Membership(core, { index: replica.last, members: new Uint8Array() }, [], 1, nothing),
      size: new LogSize(replica.last, null), terms: new LogTerms(replica, []),
      applied: ({ index }) => this.#results.push({ index: `${index}`, outcome: 'apply' }),
      // As in the server, a turn that throws ends the node.
      whyEnded: (error) => new Refusal('replica-halted', {
        clause: '6E-2/intake', field: 'turn of the loop', expected: 'one that ends', got: String(error),
      }),
    });
    void this.#loop.ended.then((why) => { this.#halt = why; });
    node.logEnd.core = core;
    node.node.machine.writes.latency = diskLatency;
  }

  /** True if a cutover call has succeeded, and the replica still runs. */
  get hasCutOver(): boolean {
    return this.#succeeded && this.#halt === null;
  }

  /** Does a caller of this kind still wait? */
  awaits(kind: Caller['call']): boolean {
    return [...this.#waiting].some(({ call }) => call === kind);
  }

  /** Starts a write. */
  write(source: CallerClass, data: string, onRefused = nothing): void {
    const written = this.#loop.write(source, bytes(data), this.#callersLeave.signal);
    this.#track({ call: 'write', data }, written.then(() => { this.#acknowledged.push(data); }, onRefused));
  }

  /** Starts a cutover call. Like `GroupAdmin`, the caller only waits: the loop takes the steps. */
  cutOver(): void {
    this.#track({ call: 'cutover' }, this.#cutOver().catch(refusalIn));
  }

  async #cutOver(): Promise<void> {
    const { leader } = this.#node;
    const { call } = await this.#loop.run(() => leader.begin());
    this.#loop.wake();
    await this.#loop.until(() => leader.report(call).answer !== null);
    this.#succeeded ||= leader.report(call).answer?.is === 'applied';
  }

  #track(caller: Caller, returns: Promise<unknown>): void {
    this.#waiting.add(caller);
    returns.catch((error: unknown) => { this.#defect ??= { error }; }).finally(() => this.#waiting.delete(caller));
  }

  /** Lets the loop turn, and commits what it stores, until the condition holds, the replica halts or nothing moves. */
  async runUntil(isOver: (turns: number) => boolean, eachTurn = nothing): Promise<void> {
    for (let turns = 0; turns < PATIENCE_TURNS && !isOver(turns) && this.#halt === null; turns += 1) {
      eachTurn();
      // Telling the core something wakes the loop. Without news that would hide a lost wake-up.
      const commits = turns % COMMIT_TURNS === COMMIT_TURNS - 1 && this.#core.canCommit;
      if (commits) this.#loop.core.tell(() => this.#core.commitOne());
      await this.#betweenTurns();
    }
  }

  async #betweenTurns(): Promise<void> {
    await turn();
    await this.#loop.run(nothing);
  }

  /** Waits for all callers, gives the node back, and reports. The loop has no back-off, so no clock is advanced. */
  async close(): Promise<RaceReply> {
    const { replica, leader, logEnd, node } = this.#node;
    await this.runUntil(() => this.#waiting.size === 0 && replica.applied === this.#core.status.last);
    const stalled = [...this.#halt === null ? this.#waiting : []].map((one) => ({ ...one, end: 'never' as const }));
    this.#callersLeave.abort();
    await this.#betweenTurns();
    logEnd.core = null;
    node.machine.writes.latency = null;
    replica.watch(leader);
    if (this.#defect !== null) throw this.#defect.error;

    const halted = this.#halt && { reasons: [...reasonsOf(this.#halt)], index: `${replica.applied + 1n}` };
    return {
      entries: this.#core.entries.map(entryMessage), results: this.#results, acknowledged: this.#acknowledged,
      succeeded: this.#succeeded, stalled, ...halted && { halted },
    };
  }
}
