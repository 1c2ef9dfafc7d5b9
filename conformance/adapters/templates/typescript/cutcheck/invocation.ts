/** A running call of one of the store's `async` methods. */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { Caller } from './leader.ts';
import type { Entry } from './replica.ts';
import { detailOf, isPanic, reasonsOf, Unknown, type Reasons } from './serve.ts';

export { Unknown };

/** An entry that waits in `Raft.propose` for its place in the log. */
export interface Proposal {
  readonly data: Uint8Array;
  readonly resolve: (entry: Entry) => void;
  readonly reject: (error: unknown) => void;
}

/** What an error tells the caller about its entry. */
export type Failure =
  | { readonly is: 'unknown' }
  | { readonly is: 'not-appended'; readonly reasons: readonly string[]; readonly detail?: string | undefined };

/** The errors that the kit knows without your table. */
const BUILT_IN: Reasons = { Unknown: 'unknown', AbortError: 'call-expired', TimeoutError: 'call-expired' };
const builtInReasons: Reasons = (error) => error instanceof Unknown ? ['unknown'] : reasonsOf(error, BUILT_IN);

/** The arguments of `Leader.propose`. */
interface Write {
  readonly caller: Caller;
  readonly payload: Uint8Array | null;
}

const running = new AsyncLocalStorage<Invocation<unknown>>();
const bySignal = new WeakMap<AbortSignal, Invocation<unknown>>();

export class Invocation<Value> {
  readonly #controller = new AbortController();
  /** Null until the method has returned or thrown. */
  result: { readonly value: Value } | { readonly error: unknown } | null = null;
  proposal: Proposal | null = null;
  /** The entry that was appended for this call, in the layout of cutcheck. */
  entry: Entry | null = null;
  /** The number of short timers that the call has started since the kit last let it go on. */
  delays = 0;
  /** Null for a cutover. */
  write: Write | null = null;
  hasProposed = false;
  /** Raft has dropped a proposal of this call. */
  wasDropped = false;
  /** The kit holds the call, in `reached`. */
  isPaused = false;

  static ownerOf(signal: AbortSignal | undefined): Invocation<unknown> | undefined {
    return signal && bySignal.get(signal);
  }

  /** The call that owns a signal. For a derived signal, the call in whose async context this runs. */
  static of(signal: AbortSignal | undefined): Invocation<unknown> | undefined {
    return Invocation.ownerOf(signal) ?? running.getStore();
  }

  start(method: (signal: AbortSignal) => Value | Promise<Value>): void {
    const { signal } = this.#controller;
    bySignal.set(signal, this);
    running.run(this, async () => method(signal)).then(
      (value) => { this.result = { value }; },
      (error: unknown) => { this.result = { error }; },
    );
  }

  /** What the method has returned, if it has. */
  get value(): Value | undefined {
    return this.result !== null && 'value' in this.result ? this.result.value : undefined;
  }

  /** What the method has thrown, if anything. */
  get error(): unknown {
    return this.result !== null && 'error' in this.result ? this.result.error : undefined;
  }

  /** Is the call somewhere in the store: not returned, and not held by the kit? */
  get isWaiting(): boolean {
    return this.result === null && this.proposal === null && !this.isPaused;
  }

  get isCancelled(): boolean {
    return this.#controller.signal.aborted;
  }

  cancel(): void {
    this.delays = 0;
    this.#controller.abort();
  }

  /** Fails the proposal that waits for its append, if there is one. */
  reject(error: unknown): void {
    const { proposal } = this;
    this.proposal = null;
    this.delays = 0;
    proposal?.reject(error);
  }

  /** Classifies an error of the method. Throws it again if it has no reasons, which makes the reply a `fault`. */
  failure(error: unknown, table: Reasons): Failure {
    const own = reasonsOf(error, table);
    const builtIn = reasonsOf(error, builtInReasons);
    const reasons = own.length > 0 ? own : builtIn;
    if (reasons.length === 0) {
      // The store may have replaced Raft's error by one of its own.
      const isDrop = this.wasDropped && this.entry === null && !isPanic(error);
      if (isDrop) return { is: 'not-appended', reasons: ['proposal-dropped'] };
      throw error;
    }
    // A bare abort ends the wait, and promises nothing about an entry that is in the log.
    const isAbortedAfterAppend = own.length === 0 && this.entry !== null;
    if (isAbortedAfterAppend || [...own, ...builtIn].includes('unknown')) return { is: 'unknown' };
    return { is: 'not-appended', reasons, detail: detailOf(error) };
  }
}
