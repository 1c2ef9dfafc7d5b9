/** Waits that say what they wait for, so that an operator need not guess. */
import { setTimeout as after } from 'node:timers/promises';

/** So often an operator hears of a wait. */
export const TELL_MS = 10_000;
const [AGAIN_MS, LOOK_MS] = [100, 500];
/** A question that starts a program takes the processors from the nodes. So the pause is some times as long as the question took, up to a limit. */
const [PAUSES, LONGEST_PAUSE_MS] = [3, 1_000];

interface Waiting {
  /** What has to happen. */
  readonly what: string;
  readonly ms: number;
  /** Null: it has happened; else the last answer. */
  readonly ask: () => Promise<string | null>;
  /** Why it cannot happen any more; null: it still can. */
  readonly broken?: () => string | null;
  /** After waiting so long: would it have happened by now, however slow the machine was? */
  readonly overdue?: (waitedMs: number) => boolean;
  readonly tell: (sentence: string) => void;
}

/** Says every few seconds what is under way, until the work is done. */
export async function withProgress<T>(tell: (sentence: string) => void, what: () => string, work: Promise<T>): Promise<T> {
  const begun = performance.now();
  const timer = setInterval(() => tell(`waiting for ${Math.round((performance.now() - begun) / 1000)} s: ${what()}`), TELL_MS);
  try {
    return await work;
  } finally {
    clearInterval(timer);
  }
}

/** Why it did not happen. */
export interface Unanswered { readonly why: string; /** More time would not help. */ readonly broken: boolean }

/** Asks again and again. @returns null when it has happened */
export async function waitFor({ what, ms, ask, broken = () => null, overdue = () => false, tell }: Waiting): Promise<Unanswered | null> {
  const begun = performance.now();
  const waited = (): number => Math.round((performance.now() - begun) / 1000);
  let said = 'nothing yet';
  const timers = [setInterval(() => { tell(`waiting for ${what} for ${waited()} s (timeout ${Math.round(ms / 1000)} s); the last answer: ${said}`); }, TELL_MS)];
  // An answer may take long when all is lost already.
  const lost = new Promise<Unanswered>((resolve) => {
    timers.push(setInterval(() => {
      const why = broken();
      if (why !== null) resolve({ why, broken: true });
    }, LOOK_MS));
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
      await after(Math.min(Math.max(AGAIN_MS, PAUSES * (performance.now() - asked)), LONGEST_PAUSE_MS));
    }
  } finally {
    for (const timer of timers) clearInterval(timer);
  }
}
