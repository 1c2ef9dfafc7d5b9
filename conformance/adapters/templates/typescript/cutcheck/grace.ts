/**
 * The grace period. A call that seems to wait may be doing work that the kit cannot see, such as a request over a
 * socket. So it gets some real time before the kit reports a wait.
 */
import { hasHiddenWork, noteHiddenWork, pause } from './pending-work.ts';

const GRACE_MS = 25;
/** For a store that has already shown such work. */
const LONG_GRACE_MS = 250;
const POLL_MS = 3;

/**
 * Waits while a call does, but no longer than the grace period, which is at least `leastMs`.
 * It counts polls and does not read the clock, so the period grows on a busy machine.
 */
export async function grace(isWaiting: () => boolean, leastMs: number): Promise<void> {
  if (!isWaiting()) return;
  const periodMs = Math.max(leastMs, hasHiddenWork() ? LONG_GRACE_MS : GRACE_MS);
  for (let waitedMs = 0; waitedMs < periodMs; waitedMs += POLL_MS) {
    await pause(POLL_MS);
    if (!isWaiting()) return noteHiddenWork();
  }
}
