/** The running calls of one node, and which of them a proposal belongs to. */
import { Invocation } from './invocation.ts';
import { isPanic, reasonsOf, type Reasons } from './serve.ts';

type Call = Invocation<unknown>;

const mayProposeFirst = (call: Call): boolean => call.isWaiting && !call.hasProposed && !call.isCancelled;

export class Calls {
  /** Oldest first. A call that has returned stays until `throwPanic` has seen it. */
  #calls: Call[] = [];

  add(call: Call): void {
    this.#calls.push(call);
  }

  get running(): readonly Call[] {
    return this.#calls.filter(({ result }) => result === null);
  }

  /**
   * A call's own signal identifies it. A queue may pass another signal or none, and may run in the async context of an
   * earlier call. Then a plaintext proposal is known by its payload, and an encrypted one by its place in the queue.
   */
  proposerOf(data: Uint8Array, signal: AbortSignal | undefined): Call | undefined {
    const owner = Invocation.ownerOf(signal);
    if (owner !== undefined) return owner;
    const current = Invocation.of(undefined);
    if (current !== undefined && mayProposeFirst(current)) return current;
    const unappended = this.running.filter(({ isWaiting, entry }) => isWaiting && entry === null);
    return unappended.find(({ write }) => write?.payload != null && endsWith(data, write.payload))
      ?? unappended.find(mayProposeFirst)
      ?? (unappended.length === 1 ? unappended[0] : current);
  }

  /** Throws the panic of a call once, even if the suite never asks for that call's answer. */
  throwPanic(reasons: Reasons): void {
    const errors = this.#calls.map(({ error }) => error);
    this.#calls = [...this.running];
    for (const error of errors) {
      if (isPanic(error) && reasonsOf(error, reasons).length === 0) throw error;
    }
  }
}

export function endsWith(data: Uint8Array, payload: Uint8Array): boolean {
  return Buffer.compare(data.subarray(-payload.length), payload) === 0;
}
