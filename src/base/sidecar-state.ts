/** The content of a sidecar, as types (spec/base/sidecar.md). */
import type { KeyId, LocalEpoch, RaftIndex } from './ids.js';

/** One data key as the sidecar holds it. What stands here was read, or is to be written, and is yet to be checked. */
export interface SidecarEntry {
  /** `storage` or `raft`; any other text is refused by the checks. */
  readonly purpose: string;
  /** The key under the KEK; null means none at all, which is not the same as empty. */
  readonly wrapped: Uint8Array | null;
  /** When the key was made. Never looked at. */
  readonly created: string;
  /** The epoch in which this node used the key last. */
  readonly localEpoch: LocalEpoch;
}

/** The members of the sidecar in the order in which they are written. */
export interface SidecarState {
  readonly version: number;
  /** Index of the last entry that changed the sidecar. */
  readonly raftAppliedIndex: RaftIndex;
  readonly storageEnvelopeActive: boolean;
  readonly storageEnvelopeCutover: RaftIndex;
  /** Anything but 0 means that the raft cutover has been applied, at this index. */
  readonly raftEnvelopeCutover: RaftIndex;
  /** The active key of each purpose; 0 means none. */
  readonly active: Readonly<Record<Purpose, KeyId>>;
  /** By key id as it is written; null means no map at all, which is not the same as empty. */
  readonly keys: ReadonlyMap<string, SidecarEntry> | null;
}

/** What a key may be for: the slots of `active`. */
export type Purpose = 'storage' | 'raft';
