/**
 * Linearizable reads with Raft's ReadIndex. The member asks the leader for its commit index, and the leader confirms
 * with a quorum that it still leads. Once the member has applied that index, it serves the read from its own state.
 *
 * Invariant: a read uses only the reply to a request that was sent after the read began. So it sees every write that
 * was committed before it. Reads that arrive while a request is in flight share the next one.
 *
 * Uses base/leader-role (spec/base/leader.md), which leaves the commit index to the Raft core.
 */
import { concat, equal, u64be, view } from '../base/bytes.js';
import type { RaftIndex } from '../base/ids.js';
import type { RandomBytes } from '../ports/random.js';

/** An unanswered request is retried after this many ticks: it may have been lost, or there was no leader. */
const RETRY_TICKS = 3;
const PREFIX_BYTES = 8;

interface Read {
  /** The number of the first request after this read began. The reply to that one, or to a later one, serves it. */
  readonly firstRequest: bigint;
  readonly resolve: () => void;
  readonly reject: (why: unknown) => void;
}

/** @clause base/leader-role */
export class GroupReads {
  readonly #readIndex: (context: Uint8Array) => void;
  /**
   * A request's context is this random prefix, followed by its number. The leader drops a request whose context is
   * already pending, and a reply to an earlier process may arrive late, so contexts must differ across members and
   * restarts.
   */
  readonly #contextPrefix: Uint8Array;
  #awaitingReply: Read[] = [];
  #lastRequest = 0n;
  /** The age of the last request; null if none is in flight. */
  #ticksInFlight: number | null = null;
  #stopped: { readonly why: unknown } | null = null;
  #awaitingApply: { readonly index: RaftIndex; readonly reads: readonly Read[] }[] = [];

  /** @param readIndex passes a ReadIndex request to the Raft core */
  constructor(random: RandomBytes, readIndex: (context: Uint8Array) => void) {
    this.#contextPrefix = random(PREFIX_BYTES);
    this.#readIndex = readIndex;
  }

  /**
   * The read barrier: resolves once this member has applied every entry that was committed before the call.
   *
   * @throws the signal's abort reason; the reason why the node has stopped
   */
  async upToDate(signal?: AbortSignal): Promise<void> {
    signal?.throwIfAborted();
    if (this.#stopped !== null) throw this.#stopped.why;
    await new Promise<void>((resolve, reject) => {
      const onAbort = (): void => reject(signal?.reason);
      const removeListener = (): void => signal?.removeEventListener('abort', onAbort);
      signal?.addEventListener('abort', onAbort, { once: true });
      this.#awaitingReply.push({
        firstRequest: this.#lastRequest + 1n,
        resolve: () => { removeListener(); resolve(); },
        reject: (why) => { removeListener(); reject(why); },
      });
      if (this.#ticksInFlight === null) this.#sendRequest();
    });
  }

  /**
   * Handles a ReadIndex reply. It counts even if its request has been retried since: on a slow link, every reply
   * arrives after the retry.
   */
  readable(context: Uint8Array, index: RaftIndex, applied: RaftIndex): void {
    if (!equal(context.subarray(0, PREFIX_BYTES), this.#contextPrefix)) return;
    const request = view(context).getBigUint64(PREFIX_BYTES);
    const reads = this.#awaitingReply.filter(({ firstRequest }) => firstRequest <= request);
    this.#awaitingApply.push({ index, reads });
    this.#awaitingReply = this.#awaitingReply.filter(({ firstRequest }) => firstRequest > request);
    if (request === this.#lastRequest) this.#ticksInFlight = null;
    this.applied(applied);
    if (this.#ticksInFlight === null && this.#awaitingReply.length > 0) this.#sendRequest();
  }

  /** Releases the reads whose read index is at or below this applied index. */
  applied(index: RaftIndex): void {
    const released = this.#awaitingApply.filter((batch) => batch.index <= index);
    if (released.length === 0) return;
    this.#awaitingApply = this.#awaitingApply.filter((batch) => batch.index > index);
    for (const { resolve } of released.flatMap(({ reads }) => reads)) resolve();
  }

  /** Retries a request that has timed out, if a read still needs it. */
  tick(): void {
    if (this.#ticksInFlight === null) return;
    this.#ticksInFlight += 1;
    if (this.#ticksInFlight < RETRY_TICKS) return;
    if (this.#awaitingReply.length > 0) this.#sendRequest();
    else this.#ticksInFlight = null;
  }

  /** Fails all pending and future reads, because the node has stopped. */
  ended(why: unknown): void {
    this.#stopped ??= { why };
    const reads = [...this.#awaitingReply, ...this.#awaitingApply.flatMap((batch) => batch.reads)];
    this.#awaitingReply = [];
    this.#awaitingApply = [];
    for (const { reject } of reads) reject(why);
  }

  #sendRequest(): void {
    this.#lastRequest += 1n;
    this.#ticksInFlight = 0;
    this.#readIndex(concat(this.#contextPrefix, u64be(this.#lastRequest)));
  }
}
