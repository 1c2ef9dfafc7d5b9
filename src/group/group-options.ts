/**
 * The types of `GroupNode`: its ports, its options, and the status that it reports. A member does all its I/O through
 * these interfaces, so the same code runs in a server and in a simulation.
 */
import type { AdminAnswer } from '../6E-1/admin-answers.js';
import type { AdminMessage, AdminRequest, AdminRpc } from '../6E-1/admin-messages.js';
import type { RaftIndex } from '../base/ids.js';
import type { Network } from '../ports/network.js';
import type { StartCore } from '../ports/raft-core.js';
import type { AdminOptions } from '../node/admin-node.js';
import type { KeptMembers } from './core-start.js';
import type { LogLevel } from './group-log.js';
import type { ReplicaOptions, ReplicaPorts } from '../node/replica.js';

/** The I/O and the callbacks of a member. */
export interface GroupPorts extends ReplicaPorts {
  readonly network: Network;
  /** Starts the Raft core. Default: the bundled raft-rs. */
  readonly startCore?: StartCore;
  /** Yields to concurrent callers, so that their writes share one fsync. Default: `setImmediate`. */
  readonly others?: () => Promise<unknown>;
  /** Receives log lines about leaders, members and snapshots. They never contain a key or a value. */
  readonly log?: (level: LogLevel, line: string) => void;
  /** Called when the membership changes, or when the name of a member becomes known. */
  readonly membersChange?: () => void;
}

/** The replication progress of a member, as the leader sees it. */
export interface MemberProgress {
  readonly raftId: string;
  /** True if it has answered the leader recently. */
  readonly reached: boolean;
  /** Its match index, or the index of the snapshot that it is receiving. */
  readonly has: RaftIndex;
  /** True while it is receiving a snapshot. */
  readonly installs: boolean;
  /** True if it lags, and its match index has not advanced for 5 seconds. */
  readonly stalled?: boolean;
}

/** The configuration of a member. */
export interface GroupOptions extends Omit<ReplicaOptions, 'requests' | 'raftId'>, AdminOptions {
  /** The raft ids of the initial voters, including this node. Default: only this node. A stored membership wins. */
  readonly voters?: readonly string[];
  /** Set this to join an existing group. It fetches the current membership from one of the members. */
  readonly joins?: () => Promise<KeptMembers>;
  /** Omit this on a single node. */
  readonly peers?: Peers;
  /**
   * The log is compacted when it has more entries than this. While a follower still needs them, it may grow to eight
   * times as many. By default the limit is in bytes, which bounds the time of a restart.
   */
  readonly longestLog?: number;
}

/** The Raft status of a member. A candidate counts as a follower. */
export interface GroupStanding {
  readonly role: 'leader' | 'follower';
  readonly term: bigint;
  /** The raft id of the leader; null if none is known. */
  readonly leader: string | null;
  readonly applied: RaftIndex;
}

/** The client for admin RPCs to the other members. */
export interface Peers {
  /** Calls GetCapability on a member. Returns null if it does not answer. */
  capability(member: string): Promise<AdminMessage<'CapabilityReport'> | null>;
  /** Forwards an RPC to another node, marked as forwarded, and returns its answer. */
  forward<Rpc extends AdminRpc>(
    to: string, rpc: Rpc, request: AdminRequest<Rpc>, signal: AbortSignal,
  ): Promise<AdminAnswer<Rpc>>;
  /**
   * The group id of the node at a member's address; null if it has none or does not answer. Without this method, a
   * leaderless member that keeps hearing another group's leader assumes that its own data directory is wrong.
   */
  groupId?(member: string): Promise<string | null>;
}
