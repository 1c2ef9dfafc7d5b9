/** A writer that keeps what it was answered, over several lives of the node. */
import { status } from '@grpc/grpc-js';
import type { ClientCall } from '../../../conformance/shared/faults/history.js';
import { CallFailed, NodeClient } from '../../../src/server/client.js';
import { keyValueService } from '../../../src/server/services.js';

const KEYS = 5;

/** How a call ends whose node is killed under it. */
export const GONE: ReadonlySet<status> = new Set([status.UNAVAILABLE, status.CANCELLED]);

export class Writer {
  readonly calls: ClientCall[] = [];
  readonly #name: string;
  #acknowledged = 0;

  constructor(name: string) {
    this.#name = name;
  }

  get acknowledged(): number {
    return this.#acknowledged;
  }

  /** Writes until the node is gone. @throws CallFailed for any other answer */
  async write(client: NodeClient): Promise<void> {
    for (let turn = 0; ; turn += 1) {
      const key = `${this.#name}/${turn % KEYS}`;
      const [value, start] = [`${key} in call ${this.calls.length}, ${'.'.repeat(turn % 200)}`, performance.now()];
      const end = await client.call(keyValueService, 'Put', { key: Buffer.from(key), value: Buffer.from(value) }).then(() => performance.now(), (error: unknown) => {
        if (error instanceof CallFailed && GONE.has(error.code)) return null;
        throw error;
      });
      this.calls.push({ key, does: 'write', value, start, end });
      if (end === null) return;
      this.#acknowledged += 1;
    }
  }

  /** Reads everything back. */
  async read(client: NodeClient): Promise<void> {
    for (const key of new Set(this.calls.map((call) => call.key))) {
      const start = performance.now();
      const { response } = await client.call(keyValueService, 'Get', { key: Buffer.from(key) });
      this.calls.push({ key, does: 'read', value: response.found ? Buffer.from(response.value).toString() : null, start, end: performance.now() });
    }
  }
}
