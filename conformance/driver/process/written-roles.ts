/** Tells from the replies of a run which roles a store must have written to real files, whatever strace has seen. */
import { z } from 'zod';
import type { RunEvent } from '../events.js';
import type { SyncedRole } from './sync-rules.js';

const stateWithCutover = z.object({ cutover: z.string().regex(/^[1-9]/) });

export class WrittenRoles {
  readonly roles = new Set<SyncedRole>();
  /** By process, whether the node that it opened last has real files. */
  readonly #hasRealFiles = new Map<number, boolean>();
  /** By process, the operation of its last request. */
  readonly #lastOp = new Map<number, string>();

  see(event: RunEvent): void {
    if (event.type === 'request') {
      this.#lastOp.set(event.process, event.op);
      if (event.op === 'open') this.#hasRealFiles.set(event.process, event.args['disk'] === 'dir');
    }
    if (event.type !== 'reply' || event.reply?.['ok'] === undefined) return;
    if (this.#hasRealFiles.get(event.process) !== true) return;
    const op = this.#lastOp.get(event.process);
    if (op === 'append' || op === 'admit') this.roles.add('log');
    if (op === 'state' && stateWithCutover.safeParse(event.reply['ok']).success) this.roles.add('sidecar');
  }
}
