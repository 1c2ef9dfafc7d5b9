/** Writes that fail when cutcheck asks for it. Needs the capability `disk.failures`. */
import type { Handler } from './serve.ts';

/** The roles of the files whose writes can fail. */
export type WrittenRole = 'log' | 'fsm' | 'sidecar';

export class DiskErrors {
  /** By node and role, the number of writes that still succeed. */
  readonly #left = new Map<string, Map<string, number>>();

  /** Counts a write, or throws the error of a full disk. */
  writing(node: string, role: WrittenRole): void {
    const roles = this.#left.get(node);
    const left = roles?.get(role);
    if (left === undefined) return;
    if (left === 0) throw Object.assign(new Error(`ENOSPC: cutcheck fails a write of the ${role}`), { code: 'ENOSPC' });
    roles?.set(role, left - 1);
  }

  healAll(): void {
    this.#left.clear();
  }

  readonly handlers: Readonly<Record<string, Handler>> = {
    'disk.fail': ({ what, from }, node) => {
      this.#left.set(node, new Map(this.#left.get(node)).set(String(what), Number(from) - 1));
      return {};
    },
    'disk.heal': (_, node) => {
      this.#left.delete(node);
      return {};
    },
  };
}
