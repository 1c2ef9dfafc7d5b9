/**
 * The ports and options with which a replica is opened. A replica does all its I/O through these ports, so the same
 * code runs on real files and in a simulation.
 */
import type { RaftIndex } from '../base/ids.js';
import type { GivenKek } from '../base/kek.js';
import type { Clock } from '../ports/clock.js';
import type { Files } from '../ports/files.js';
import type { RandomBytes } from '../ports/random.js';
import type { OpenStore } from '../ports/store.js';
import type { OpenRequests, Requests } from './requests.js';
import type { Sealing } from './sealing.js';

/** A replica's access to files, stores, time and randomness. */
export interface ReplicaPorts {
  readonly files: Files;
  readonly openStore: OpenStore;
  readonly clock: Clock;
  readonly random: RandomBytes;
  /** False turns off the fsync of store batches, for runs that do not test durability. */
  readonly sync: boolean;
  /** Receives log lines about recovery at a start. They never contain a key or a value. */
  readonly tell?: (line: string) => void;
}

/** The cutover index and wrap switch of another Raft group in the same process. */
export interface OtherGroup {
  readonly recorded: RaftIndex;
  readonly sealing: Sealing;
}

/** The configuration of a replica. */
export interface StartOptions<Of extends Requests = Requests> {
  readonly directory: string;
  /** The id of the node. A replica that never leads needs none. */
  readonly raftId?: string;
  /**
   * The key-encryption key, or null for a node that cannot encrypt. A function is called only when the start needs the
   * key, and may throw a Refusal.
   */
  readonly kek: GivenKek | null | (() => GivenKek);
  /** Whether encryption is enabled. Default: true if there is a KEK. */
  readonly encryption?: boolean;
  /** The raft ids of all members, as far as they are known. */
  readonly members?: readonly string[];
  /** How many Raft groups share this replica's sidecar. Default: 1. */
  readonly groups?: number;
  /** Returns the current replicas of the other groups in this process. Default: none. */
  readonly others?: () => readonly OtherGroup[];
  /** Creates the handler that applies client requests. By default, requests are opaque bytes. */
  readonly requests?: OpenRequests<Of>;
  /**
   * How many applied requests may share one write batch of the state store. By default, each has its own. After a
   * crash, the replica replays the unwritten ones from its log.
   */
  readonly gathers?: number;
}
