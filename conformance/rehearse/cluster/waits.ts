/** Waits that print their progress, so that the user sees what a run is waiting for. */
import { setTimeout as after } from 'node:timers/promises';

/** The interval between progress messages. */
export const TELL_MS = 10_000;
const [RETRY_MS, POLL_MS] = [100, 500];
/**
 * Each poll starts a process, which competes with the nodes for CPU. So the pause is a multiple of its duration,
 * capped.
 */
const [PAUSES, LONGEST_PAUSE_MS] = [3, 1_000];

interface Waiting {
  /** The awaited condition, for messages. */
  readonly what: string;
  readonly ms: number;
  /** Polls once. Resolves to null on success, and otherwise to the error. */
  readonly ask: () => Promise<string | null>;
  /** Returns a reason to give up at once, or null. */
  readonly broken?: () => string | null;
  /** Has the timeout passed, even allowing for machine load? */
  readonly overdue?: (waitedMs: number) => boolean;
  readonly tell: (sentence: string) => void;
}

/** Prints `what` periodically until the work is done. */
export async function withProgress<T>(tell: (sentence: string) => void, what: () => string, work: Promise<T>): Promise<T> {
  const begun = performance.now();
  const timer = setInterval(() => tell(`waiting for ${Math.round((performance.now() - begun) / 1000)} s: ${what()}`), TELL_MS);
  try {
    return await work;
  } finally {
    clearInterval(timer);
  }
}

/** A failed wait. */
export interface Unanswered { readonly why: string; /** More time would not help. */ readonly broken: boolean }

/** Polls until the condition holds. @returns null on success */
export async function waitFor({ what, ms, ask, broken = () => null, overdue = () => false, tell }: Waiting): Promise<Unanswered | null> {
  const begun = performance.now();
  const waited = (): number => Math.round((performance.now() - begun) / 1000);
  let said = 'nothing yet';
  const timers = [setInterval(() => { tell(`waiting for ${what} for ${waited()} s (timeout ${Math.round(ms / 1000)} s); the last answer: ${said}`); }, TELL_MS)];
  // Check `broken` during a poll too, since a poll may hang after a node has died.
  const lost = new Promise<Unanswered>((resolve) => {
    timers.push(setInterval(() => {
      const why = broken();
      if (why !== null) resolve({ why, broken: true });
    }, POLL_MS));
  });
  try {
    for (;;) {
      const asked = performance.now();
      const answer = await Promise.race([ask(), lost]);
      if (answer === null || typeof answer === 'object') return answer;
      said = answer;
      const why = broken();
      if (why !== null) return { why, broken: true };
      const waitedMs = performance.now() - begun;
      const late = overdue(waitedMs);
      if (late || waitedMs > ms) return { why: `timed out after ${waited()} s waiting for ${what}: ${said}`, broken: late };
      await after(Math.min(Math.max(RETRY_MS, PAUSES * (performance.now() - asked)), LONGEST_PAUSE_MS));
    }
  } finally {
    for (const timer of timers) clearInterval(timer);
  }
}
