/**
 * Injects crashes: the process exits at the crash point that cutcheck has armed. Needs the capability `crash.points`.
 */
import type { Handler } from './serve.ts';

/** The exit status that tells cutcheck that the crash was injected. */
const STATUS = 86;

export class CrashPoints {
  #armed: { readonly node: string; readonly point: string; left: number } | null = null;

  /** Counts a hit of a crash point, and exits if this is the armed hit. */
  passed(node: string, point: string): void {
    if (this.#armed?.node !== node || this.#armed.point !== point) return;
    this.#armed.left -= 1;
    if (this.#armed.left === 0) process.exit(STATUS);
  }

  readonly handlers: Readonly<Record<string, Handler>> = {
    'crash.arm': ({ point, nth }, node) => {
      this.#armed = { node, point: String(point), left: Number(nth) };
      return {};
    },
    'crash.disarm': () => {
      this.#armed = null;
      // Had the process reached the point, it would have exited.
      return { reached: false };
    },
    'crash.now': () => process.exit(STATUS),
  };
}
