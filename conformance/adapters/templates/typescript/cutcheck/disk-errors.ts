/** Writes that fail when cutcheck asks for it. Needs the capability `disk.failures`. */
import type { Handler } from './serve.ts';

/** The roles of the files whose writes can fail. */
export type WrittenRole = 'log' | 'fsm' | 'sidecar';

export class DiskErrors {
  /** By node and role, the number of writes that still succeed. */
  readonly #left = new Map<string, Map<string, number>>();
  /** By node, the number of writes that have failed. */
  readonly #failed = new Map<string, number>();

  /** Counts a write, or throws the error of a full disk. */
  writing(node: string, role: WrittenRole): void {
    const roles = this.#left.get(node);
    const left = roles?.get(role);
    if (left === undefined) return;
    if (left === 0) {
      this.#failed.set(node, (this.#failed.get(node) ?? 0) + 1);
      throw Object.assign(new Error(`ENOSPC: cutcheck fails a write of the ${role}`), { code: 'ENOSPC' });
    }
    roles?.set(role, left - 1);
  }

  healAll(): void {
    this.#left.clear();
    this.#failed.clear();
  }

  readonly handlers: Readonly<Record<string, Handler>> = {
    'disk.fail': ({ what, from }, node) => {
      this.#left.set(node, new Map(this.#left.get(node)).set(String(what), Number(from) - 1));
      return {};
    },
    'disk.heal': (_, node) => {
      // After a crash, this process has not seen `disk.fail`, and does not know the count.
      const answer = this.#left.has(node) ? { failed: this.#failed.get(node) ?? 0 } : {};
      this.#left.delete(node);
      this.#failed.delete(node);
      return answer;
    },
  };
}
