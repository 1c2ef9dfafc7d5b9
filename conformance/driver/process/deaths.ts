/** Tells the death of an adapter from an exit that the protocol allows, and names the case that ran last. Pure. */
import { CRASH_STATUS } from '../../protocol/limits.js';

export const isDeath = (kind: string): boolean => ['exited', 'closed-stdout', 'closed-stdin'].includes(kind);

/** Follows the requests to one process. */
export class DeathWatch {
  /** `exits` of the handshake: the statuses with which the process refuses to start a node. */
  exits: Readonly<Record<string, string>> = {};
  #op = '';
  #case: string | undefined;
  #armed = false;
  #onFiles = false;

  sent(op: string, args: Readonly<Record<string, unknown>>, id: string | undefined): void {
    this.#armed = op === 'crash.arm' || (this.#armed && this.#op !== 'reset' && this.#op !== 'crash.disarm');
    if (op === 'open') this.#onFiles = args['disk'] === 'dir';
    this.#op = op;
    this.#case = id ?? this.#case;
  }

  get lastCase(): string | undefined {
    return this.#case;
  }

  /** No request follows the last one. */
  get saidBye(): boolean {
    return this.#op === 'bye';
  }

  /** The case that is blamed. Undefined if this is no death, or if the process never ran a case. */
  blamedFor({ kind, code }: { readonly kind: string; readonly code?: number }): string | undefined {
    const crashes = code === CRASH_STATUS && (this.#armed || this.#op === 'crash.now');
    const refuses = this.#op === 'open' && Object.hasOwn(this.exits, `${code}`);
    const allowed = (this.#onFiles && (crashes || refuses)) || (this.saidBye && code === 0);
    return isDeath(kind) && !allowed ? this.#case : undefined;
  }
}
