/**
 * The staging area for the values of an incoming snapshot. They are written to the state store in chunks, under a key
 * prefix of their own, so neither the transfer nor the install holds all of them in memory.
 *
 * Invariant: staging leaves the live values untouched, and `replace` leaves the staged ones untouched. So the next
 * start can repeat an install that a crash has interrupted.
 *
 * Implements steps 4 and 7 of repair/snapshot-adoption (spec/repair/snapshot-adoption.md) for values.
 */
import { concat, u64be } from '../base/bytes.js';
import { Refusal, refusingSystemLater } from '../base/errors.js';
import { scanRows, type Store, type StoreChange, type StoreRow } from '../ports/store.js';
import { decodeInParts, type ValueRows } from './value-rows.js';

// The key range of the chunks. `}` is the byte after `|`.
const PREFIX = new TextEncoder().encode('snapshot-part|');
const END = new TextEncoder().encode('snapshot-part}');
const MAX_CHUNK_BYTES = 1 << 19;

/**
 * The staged values of one snapshot. Each method throws a Refusal `store-failure` if the store fails.
 *
 * @clause repair/snapshot-adoption
 */
export class ValuesAside {
  readonly #store: Store;
  #chunkCount = 0n;

  constructor(store: Store) {
    this.#store = store;
  }

  get isEmpty(): boolean {
    return this.#chunkCount === 0n;
  }

  /** Deletes all staged chunks, including those that an earlier process has left. */
  async clear(): Promise<void> {
    await refusingSystemLater(() => this.#deleteRange(PREFIX, END), storeFailure);
    this.#chunkCount = 0n;
  }

  /** Stages the next bytes of the encoded values. They become durable with the store's next fsync. */
  async add(bytes: Uint8Array): Promise<void> {
    for (let at = 0; at < bytes.length; at += MAX_CHUNK_BYTES) {
      const chunk = { key: concat(PREFIX, u64be(this.#chunkCount)), value: bytes.subarray(at, at + MAX_CHUNK_BYTES) };
      await refusingSystemLater(() => this.#batch([chunk]), storeFailure);
      this.#chunkCount += 1n;
    }
  }

  /** Decodes all staged chunks, to check that the last row is not truncated. @throws Refusal `snapshot-body` */
  async check(): Promise<void> {
    await refusingSystemLater(async () => {
      for await (const rows of this.#stagedRows()) if (rows.length === 0) return;
    }, storeFailure);
  }

  /**
   * Replaces the live values with the staged ones. This is not atomic, so the caller must first record the install
   * durably. After a crash, the next start then repeats it.
   *
   * @param values values in memory, to install instead of the staged ones
   */
  async replace(values?: ValueRows): Promise<void> {
    await refusingSystemLater(async () => {
      let first = true;
      const pages = values === undefined ? this.#stagedRows() : [[[values.from, values.to] as const, ...values.rows]];
      for await (const rows of pages) {
        // The first row of the first page holds the bounds of the key range to replace.
        const [range] = rows;
        if (first && range !== undefined) await this.#deleteRange(range[0], range[1]);
        await this.#batch((first ? rows.slice(1) : rows).map(([key, value]) => ({ key, value })));
        first = false;
      }
    }, storeFailure);
  }

  #stagedRows(): AsyncGenerator<readonly StoreRow[]> {
    return decodeInParts(this.#stagedChunks());
  }

  async* #stagedChunks(): AsyncGenerator<Uint8Array> {
    for await (const page of scanRows(this.#store, PREFIX, END)) {
      for (const [, chunk] of page) yield chunk;
    }
  }

  async #deleteRange(from: Uint8Array, to: Uint8Array): Promise<void> {
    for await (const page of scanRows(this.#store, from, to)) {
      await this.#batch(page.map(([key]) => ({ key, value: null })));
    }
  }

  async #batch(changes: readonly StoreChange[]): Promise<void> {
    if (changes.length > 0) await this.#store.batch(changes, { sync: false });
  }
}

const storeFailure = (got: string): Refusal =>
  new Refusal('store-failure', { clause: 'repair/snapshot-adoption', field: 'store', expected: 'one that works', got });
