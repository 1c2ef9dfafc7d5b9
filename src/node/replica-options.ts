/** What a replica is opened with: the ports of its machine, and whose replica it is. */
import type { RaftIndex } from '../base/ids.js';
import type { GivenKek } from '../base/kek.js';
import type { Clock } from '../ports/clock.js';
import type { Files } from '../ports/files.js';
import type { RandomBytes } from '../ports/random.js';
import type { OpenStore } from '../ports/store.js';
import type { OpenRequests, Requests } from './requests.js';
import type { Sealing } from './sealing.js';

/** What a replica has of the machine that it runs on. */
export interface ReplicaPorts {
  readonly files: Files;
  readonly openStore: OpenStore;
  readonly clock: Clock;
  readonly random: RandomBytes;
  /** False for runs in which nothing is about the disk: no batch is synced. */
  readonly sync: boolean;
  /** Takes what a start has done about damage; never a key or a value. */
  readonly tell?: (line: string) => void;
}

/** What a replica reads of the replica of another group in its process. */
export interface OtherGroup {
  readonly recorded: RaftIndex;
  readonly sealing: Sealing;
}

/** Whose replica it is, and where. */
export interface StartOptions<Of extends Requests = Requests> {
  readonly directory: string;
  /** The id of the node; one that never leads needs none. */
  readonly raftId?: string;
  /** Null where the node has none: then it has no cipher either. A function is called when the start comes to the KEK, and may refuse. */
  readonly kek: GivenKek | null | (() => GivenKek);
  /** Is encryption switched on? Left out: where there is a KEK. */
  readonly encryption?: boolean;
  /** The raft ids of all members, as far as they are known. */
  readonly members?: readonly string[];
  /** So many raft groups share the sidecar of this replica: one, where it is left out. */
  readonly groups?: number;
  /** The replicas of the other groups of this process, as they are at the moment; left out: there is none. */
  readonly others?: () => readonly OtherGroup[];
  /** What takes the requests of clients; where it is left out they are opaque bytes. */
  readonly requests?: OpenRequests<Of>;
  /** So many requests may share one batch of the state's store; left out: each has its own. A replica that dies takes those that no batch has from its log again. */
  readonly gathers?: number;
}
