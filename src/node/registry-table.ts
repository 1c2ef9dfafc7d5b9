/**
 * The in-memory copy of the writer registry, which records each node's epoch for each key. Applying an entry changes
 * rows here first, and the state machine then persists them in one batch with the applied index.
 *
 * Invariant: apart from the pending writes, the table equals the store. If the batch fails, they are rolled back.
 *
 * Implements the registry's part of base/applied-index (spec/base/replica.md).
 */
import { hex } from '../base/bytes.js';
import {
  decodeRegistryKey, decodeRegistryValue, type RegistryKey, type RegistryValue,
} from '../base/writer-registry.js';
import type { StoreChange, StoreRow } from '../ports/store.js';

interface Row {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/**
 * The registry rows of one replica, by their encoded keys.
 *
 * @clause base/applied-index
 */
export class RegistryTable {
  readonly #rows: Map<string, Uint8Array>;
  /** The writes that are not persisted yet, each with the previous value for a rollback. */
  #pending: (Row & { readonly before: Uint8Array | undefined })[] = [];

  constructor(rows: readonly StoreRow[]) {
    this.#rows = new Map(rows.map(([key, value]) => [hex(key), value]));
  }

  get(key: Uint8Array): Uint8Array | null {
    return this.#rows.get(hex(key)) ?? null;
  }

  put(key: Uint8Array, value: Uint8Array): void {
    const name = hex(key);
    this.#pending.push({ key, value, before: this.#rows.get(name) });
    this.#rows.set(name, value);
  }

  /** The pending writes, for the next batch. */
  get written(): readonly Row[] {
    return this.#pending.map(({ key, value }) => ({ key, value }));
  }

  /** Marks the pending writes as persisted. */
  settle(): void {
    this.#pending = [];
  }

  /** Rolls the pending writes back, after their batch has failed. */
  takeBack(): void {
    for (const { key, before } of this.#pending.reverse()) {
      if (before === undefined) this.#rows.delete(hex(key));
      else this.#rows.set(hex(key), before);
    }
    this.#pending = [];
  }

  /** The deletes and puts that replace the stored registry with these rows, for a snapshot install. */
  replacing(rows: readonly Row[]): readonly StoreChange[] {
    const adopted = new Set(rows.map(({ key }) => hex(key)));
    const obsolete = [...this.#rows.keys()].filter((key) => !adopted.has(key));
    return [...obsolete.map((key) => ({ key: Buffer.from(key, 'hex'), value: null })), ...rows];
  }

  /** Replaces the rows in memory, once the batch from `replacing` is stored. */
  replace(rows: readonly Row[]): void {
    this.#rows.clear();
    for (const { key, value } of rows) this.#rows.set(hex(key), value);
  }

  /** The encoded rows, in key order. */
  sorted(): readonly Row[] {
    return [...this.#rows]
      .sort(([left], [right]) => left < right ? -1 : 1)
      .map(([key, value]) => ({ key: Uint8Array.from(Buffer.from(key, 'hex')), value }));
  }

  /** The decoded rows, ordered by key id and then by node_id16. @throws Refusal if a row is malformed */
  read(): readonly (RegistryKey & RegistryValue)[] {
    return this.sorted().map(({ key, value }) => ({ ...decodeRegistryKey(key), ...decodeRegistryValue(value) }));
  }
}
