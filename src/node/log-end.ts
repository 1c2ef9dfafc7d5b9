/**
 * The tail of the log, where a leader appends. A running member appends through its Raft core (`CoreLogEnd` in
 * group/member-core.ts). A caller that runs elections and replication itself, such as the suite, uses `ReplicaLogEnd`.
 *
 * Invariant: `place` assigns the index synchronously, so nothing can come between the append rule's check and the
 * append. The entry is persisted later.
 *
 * Implements the leader's part of base/log-append (spec/base/replica.md).
 */
import type { RaftIndex } from '../base/ids.js';
import type { LogEntry } from '../base/log-entry.js';
import type { Replica } from './replica.js';

/** The end of the log of one leader. */
export interface LogEnd {
  /** The index that the next entry gets. */
  readonly next: RaftIndex;
  /** Appends an entry in memory. @throws Refusal `not-leader` if this node no longer leads; nothing is appended */
  place(data: Uint8Array, term: bigint): LogEntry;
  /** Persists the appended entries, unless the Ready loop does that. @throws Refusal `store-failure` */
  store(): Promise<void>;
}

/**
 * Appends directly to a replica's log. The entries are durable when `store` resolves. Between `place` and `store`, the
 * caller must neither append to the replica nor apply.
 *
 * @clause base/log-append base/leader-role
 */
export class ReplicaLogEnd implements LogEnd {
  readonly #replica: Replica;
  #placed: LogEntry[] = [];

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  get next(): RaftIndex {
    return this.#replica.last + BigInt(this.#placed.length) + 1n as RaftIndex;
  }

  place(data: Uint8Array, term: bigint): LogEntry {
    const entry: LogEntry = { index: this.next, term, type: 'normal', data };
    this.#placed.push(entry);
    return entry;
  }

  async store(): Promise<void> {
    const placed = this.#placed;
    this.#placed = [];
    if (placed.length > 0) await this.#replica.append(placed);
  }
}
