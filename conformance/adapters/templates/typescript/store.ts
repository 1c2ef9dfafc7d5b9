/**
 * Your store, as cutcheck sees it: open, close, append, apply, state.
 *
 * For now it is an example that keeps its log in one file. It passes the first checks, and decrypts nothing.
 */
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Entry, Give, Place, State, Store } from './cutcheck/replica.ts';

interface Example { applied: number; log: { type: Entry['type']; data: string }[] }

export class MyStore implements Store {
  readonly #file: string;
  readonly #kept: Example;

  private constructor(file: string) {
    this.#file = file;
    const exists = statSync(file, { throwIfNoEntry: false }) !== undefined;
    this.#kept = exists ? JSON.parse(readFileSync(file, 'utf8')) as Example : { applied: 0, log: [] };
  }

  /** NEXT: start your store in this directory, and keep it in the object. A start applies nothing. Then replace the other functions. */
  static async open({ directory }: Place): Promise<MyStore> {
    return new MyStore(join(directory, 'example.json'));
  }

  /** Appends the entries durably. First truncates the log from the index of the first new entry. */
  async append(entries: readonly Entry[]): Promise<void> {
    const before = Number(entries[0]?.index) - 1;
    this.#kept.log = [...this.#kept.log.slice(0, before), ...entries.map(({ type, data }) => ({ type, data: Buffer.from(data).toString('hex') }))];
    this.#save();
  }

  /**
   * Applies the entry at this index of your log. Call `give` with its payload just before your state machine gets it, and not at all for an
   * entry without one. Throw an error if the replica has to halt.
   */
  async apply(index: bigint, give: Give): Promise<void> {
    const { type, data } = this.#kept.log[Number(index) - 1] ?? { type: 'normal', data: '' };
    // The payload follows a version byte and an 8-byte proposal id. After the cutover it is encrypted.
    if (type === 'normal' && data.startsWith('01') && data.length >= 18) give(Buffer.from(data.slice(18), 'hex'));
    this.#kept.applied = Number(index);
    this.#save();
  }

  async state(): Promise<State> {
    return { applied: BigInt(this.#kept.applied), last: BigInt(this.#kept.log.length) };
  }

  async close(): Promise<void> {
    // Stop your store.
  }

  #save(): void {
    writeFileSync(this.#file, JSON.stringify(this.#kept));
  }
}
