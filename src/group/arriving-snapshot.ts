/**
 * Reassembles an incoming snapshot from its chunks. The head (index, term and metadata) stays in memory, and the values
 * go to the staging area on disk (node/values-aside.ts).
 *
 * Invariant: the staged bytes come from one sender, in order and without gaps. Once the snapshot is complete, no chunk
 * changes them until its install has finished or was abandoned.
 *
 * Uses step 1 of repair/snapshot-adoption (spec/repair/snapshot-adoption.md).
 */
import { join } from '../base/bytes.js';
import { refuse } from '../base/errors.js';
import type { Snapshot } from '../node/kept-state.js';
import { splitSnapshot } from '../node/value-rows.js';
import type { ValuesAside } from '../node/values-aside.js';

/** One chunk of a snapshot. */
export interface SnapshotPart {
  readonly from: string;
  /** The byte offset of `data` in the encoded snapshot. */
  readonly offset: bigint;
  readonly data: Uint8Array;
}

const EMPTY = new Uint8Array();

/** The one snapshot that a member is receiving. @clause repair/snapshot-adoption */
export class ArrivingSnapshot {
  #sender = '';
  #nextOffset = 0n;
  /** Buffers the first bytes, until the head can be decoded. */
  #head: Uint8Array = EMPTY;
  #snapshot: Snapshot | null = null;
  #isComplete = false;

  /**
   * Stages a chunk. Offset 0 begins a new snapshot, and discards an incomplete one.
   *
   * @returns false if the chunk is out of sequence, or if another snapshot is being installed
   * @throws Refusal `store-failure`
   */
  async take(staging: ValuesAside, { from, offset, data }: SnapshotPart): Promise<boolean> {
    if (this.#isComplete) return false;
    if (offset === 0n) {
      await staging.clear();
      this.over();
      this.#sender = from;
    }
    if (from !== this.#sender || offset !== this.#nextOffset) return false;
    this.#nextOffset += BigInt(data.length);
    if (this.#snapshot === null) {
      this.#head = join([this.#head, data]);
      const split = splitSnapshot(this.#head);
      if (split === null) return true;
      this.#snapshot = split.snapshot;
      this.#head = EMPTY;
      await staging.add(split.values);
    } else {
      await staging.add(data);
    }
    return true;
  }

  /**
   * Returns the snapshot after its last chunk, and rejects further chunks until `over` is called.
   *
   * @throws Refusal `snapshot-body` if the head or a row is truncated
   */
  async whole(staging: ValuesAside): Promise<Snapshot> {
    if (this.#snapshot === null) {
      return refuse('snapshot-body', {
        clause: 'repair/snapshot-adoption', field: 'snapshot', expected: 'a whole one',
        got: `${this.#head.length} bytes of its beginning`,
      });
    }
    if (!this.#isComplete) await staging.check();
    this.#isComplete = true;
    return staging.isEmpty ? this.#snapshot : { ...this.#snapshot, inParts: true };
  }

  /** Resets for the next snapshot, after this one was installed or abandoned. */
  over(): void {
    this.#sender = '';
    this.#nextOffset = 0n;
    this.#head = EMPTY;
    this.#snapshot = null;
    this.#isComplete = false;
  }
}
