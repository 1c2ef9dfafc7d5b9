/** What the Raft library of a node keeps across a crash. */
import type { Entry } from './node-adapter.js';

export class RaftLog {
  snapshot: Entry | null = null;
  /** By index. Compaction leaves the entries in place: they still say whose entry had an index. */
  readonly #entries: Entry[] = [];

  get last(): number {
    return Math.max(this.#entries.length - 1, 0);
  }

  at(index: number): Entry | undefined {
    return this.#entries[index];
  }

  /** Both ends are included. */
  range(from: number, to: number): Entry[] {
    return this.#entries.slice(from, to + 1);
  }

  /** Replaces the log from this entry's index on. */
  put(entry: Entry): Entry {
    this.#entries.length = entry.index;
    this.#entries.push(entry);
    return entry;
  }

  install(snapshot: Entry): void {
    this.#entries.length = 0;
    this.snapshot = this.put(snapshot);
  }

  /** Keeps the node's own snapshot. Null: it is no newer than the last. */
  compact(index: number, data: Uint8Array): Entry | null {
    if (index <= (this.snapshot?.index ?? 0)) return null;
    this.snapshot = { index, term: this.at(index)?.term ?? 0, data };
    return this.snapshot;
  }
}
