/**
 * Detects a follower whose state has diverged from its leader's, for example after a restore from an old backup. Raft
 * cannot see that, because it compares only terms and indexes.
 *
 * Invariant: all members have the same digest of their applied payloads at each index. A follower that finds a mismatch
 * must halt.
 *
 * The digest is the hash chain of base/applied-index (spec/base/replica.md).
 */
import { equal, hex } from '../base/bytes.js';
import { Refusal } from '../base/errors.js';
import type { RaftIndex } from '../base/ids.js';

/** The digest of all payloads that a member has applied up to an index. */
export interface AppliedDigest {
  readonly index: RaftIndex;
  readonly digest: Uint8Array;
}

/** How many recent digests are kept. The leader's digest is only about one network delay old. */
const HISTORY_LENGTH = 4_096;
const SHOWN_BYTES = 8;

/** @clause base/applied-index */
export class AppliedDigests {
  readonly #digests = new Map<RaftIndex, Uint8Array>();
  #lastApplied = 0n as RaftIndex;
  /** A digest from the leader, for an index that this member has not applied yet. */
  #deferred: { readonly from: string; readonly reported: AppliedDigest } | null = null;

  /** Records this member's digest after an entry. @returns the reason to halt, or null if no mismatch is known */
  applied({ index, digest }: AppliedDigest): Refusal | null {
    // A snapshot install skips indexes.
    if (index !== this.#lastApplied + 1n) this.#digests.clear();
    this.#lastApplied = index;
    this.#digests.set(index, digest);
    this.#digests.delete(index - BigInt(HISTORY_LENGTH) as RaftIndex);
    const deferred = this.#deferred;
    if (deferred === null || deferred.reported.index > index) return null;
    this.#deferred = null;
    return this.heard(deferred.from, deferred.reported);
  }

  /** Compares the leader's digest with this member's, now or once that index is applied. @returns as `applied` */
  heard(from: string, reported: AppliedDigest): Refusal | null {
    const own = this.#digests.get(reported.index);
    if (own === undefined) {
      // Keep the oldest deferred digest: a lagging follower might never reach the newest.
      if (reported.index > this.#lastApplied) this.#deferred ??= { from, reported };
      return null;
    }
    return equal(own, reported.digest) ? null : new Refusal('state-differs', {
      clause: 'base/applied-index', field: `digest of all that was applied up to ${reported.index}`,
      expected: `${hex(reported.digest.subarray(0, SHOWN_BYTES))}, as ${from} has, which leads`,
      got: hex(own.subarray(0, SHOWN_BYTES)),
    });
  }
}
