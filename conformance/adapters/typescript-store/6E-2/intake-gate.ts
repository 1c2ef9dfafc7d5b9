/**
 * The gate that the barrier closes, and the user proposals that have passed it.
 * Design document: §2.2.
 */
import type { Caller } from '#kit/leader';
import { StoreError } from '../base/errors.js';

export type SourceTag = 'user' | 'encryption_admin';

const USERS: readonly Caller[] = ['client-write', 'forwarded-write', 'lease-renewal'];

export function sourceTagOf(caller: Caller): SourceTag {
  return USERS.includes(caller) ? 'user' : 'encryption_admin';
}

export class IntakeGate {
  private isClosed = false;
  private readonly inFlight = new Set<Promise<unknown>>();

  admits(source: SourceTag): boolean {
    // The cutover entry is proposed while the gate is closed. Without this exemption, the barrier
    // would block the one entry that it is waiting for.
    if (source === 'encryption_admin') return true;
    return !this.isClosed;
  }

  /**
   * Runs `propose` if the gate admits its source. No `await` separates the check from the count,
   * so a user proposal is either refused or seen by the drain.
   */
  async pass<Result>(source: SourceTag, propose: () => Promise<Result>): Promise<Result> {
    if (!this.admits(source)) throw cutoverInProgress();
    const proposal = propose();
    if (source === 'user') this.inFlight.add(proposal);
    try {
      return await proposal;
    } finally {
      this.inFlight.delete(proposal);
    }
  }

  /** Only one call can hold the gate: a second would open it while the first still needs it. */
  close(): void {
    if (this.isClosed) throw cutoverInProgress();
    this.isClosed = true;
  }

  /** Resolves when every user proposal that has passed so far has succeeded or failed. */
  async drained(): Promise<void> {
    await Promise.allSettled(this.inFlight);
  }

  open(): void {
    this.isClosed = false;
  }

  get inFlightCount(): number {
    return this.inFlight.size;
  }
}

/** ErrEnvelopeCutoverInProgress. Nothing was proposed, so a retry is safe. */
function cutoverInProgress(): StoreError {
  return new StoreError('cutover-in-progress', 'the log is being cut over; retry shortly');
}
