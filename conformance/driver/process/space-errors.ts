/** Finds `ENOSPC` and `EDQUOT` in the errors that an adapter reports. Pure. */
import type { RunEvent } from '../events.js';

export const NO_SPACE = /ENOSPC|no space left on device/i;
export const OVER_QUOTA = /EDQUOT|(dis[ck]|filesystem) quota exceeded/i;

export class SpaceErrors {
  /** The case in which `disk.fail` imitates a full disk. Until its `reset`, the errors prove nothing. */
  #injectedIn: string | undefined;
  #isIgnored = false;
  #message: string | undefined;

  see(event: RunEvent): void {
    if (event.type === 'request') {
      if (event.op === 'disk.fail') this.#injectedIn = event.case;
      const isInjected = event.case !== undefined && event.case === this.#injectedIn;
      // The handshake may list both among the store's names for reasons.
      this.#isIgnored = isInjected || event.case === undefined;
      if (event.op === 'reset') this.#injectedIn = undefined;
    }
    if (this.#isIgnored) return;
    if (event.type === 'reply') this.#search(event.reply);
    if (event.type === 'breakdown') this.#search(event.detail);
  }

  /** The last such error since the previous call. */
  take(): string | undefined {
    const message = this.#message;
    this.#message = undefined;
    return message;
  }

  #search(value: unknown): void {
    if (typeof value === 'string' && (NO_SPACE.test(value) || OVER_QUOTA.test(value))) this.#message = value;
    if (typeof value !== 'object' || value === null) return;
    for (const [field, inner] of Object.entries(value)) if (!WITHOUT_ERRORS.has(field)) this.#search(inner);
  }
}

/** These fields hold bytes, advice or source code. */
const WITHOUT_ERRORS: ReadonlySet<string> = new Set(['data', 'observed', 'not_tested', 'trace']);
