/**
 * Group options: what a member of a group is started with, and what it says of itself.
 *
 * Implements nothing by itself; base/leader-role (spec/base/leader.md) leaves the group to the core.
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

/** What a member has of its machine. */
export interface GroupPorts extends ReplicaPorts {
  readonly network: Network;
  /** Left out: the core that comes with the package. */
  readonly startCore?: StartCore;
  /** Answers when all callers of this moment have come: they share a sync. Left out: a turn of the event loop. */
  readonly others?: () => Promise<unknown>;
  /** Takes what happens to the member while it runs: leaders, members, snapshots. Never a key or a value. */
  readonly log?: (level: LogLevel, line: string) => void;
  /** Told when others belong to the group than before, or a name of theirs is known. */
  readonly membersChange?: () => void;
}

/** How far another member has come, as the leader knows it. */
export interface MemberProgress {
  readonly raftId: string;
  /** It has answered the leader lately. */
  readonly reached: boolean;
  /** Up to here it has the log. */
  readonly has: RaftIndex;
  /** It is getting a snapshot. */
  readonly installs: boolean;
  /** It lacks entries, and has taken none for 5 seconds. */
  readonly stalled?: boolean;
}

/** Whose node it is, and where. */
export interface GroupOptions extends Omit<ReplicaOptions, 'requests' | 'raftId'>, AdminOptions {
  /** The raft ids with which the group begins, this node among them; left out: it is alone. A directory that knows its members keeps to those. */
  readonly voters?: readonly string[];
  /** Asks one of the members who they are, for a node that is to join a group that goes on already. */
  readonly joins?: () => Promise<KeptMembers>;
  /** Left out: this node is alone. */
  readonly peers?: Peers;
  /**
   * The log is cut off when it has more entries than this. While a member still needs them, it may grow to eight times as many. Left out: the log is cut off by its
   * bytes, so that a start reads it soon.
   */
  readonly longestLog?: number;
}

/** How a member stands to its group. */
export interface GroupStanding {
  readonly role: 'leader' | 'follower';
  readonly term: bigint;
  /** The raft id of the leader; null: none is known. */
  readonly leader: string | null;
  readonly applied: RaftIndex;
}

/** The other members, for the calls of an operator. */
export interface Peers {
  /** What a member says of itself; null: it does not answer. */
  capability(member: string): Promise<AdminMessage<'CapabilityReport'> | null>;
  /** Makes a call at another node, marked as forwarded, and gives its answer. */
  forward<Rpc extends AdminRpc>(to: string, rpc: Rpc, request: AdminRequest<Rpc>, gone: AbortSignal): Promise<AdminAnswer<Rpc>>;
  /**
   * The group id of the node at the address of a member; null if it has none or does not answer. Without this method, a
   * member takes the leader of another group for proof that its own directory is wrong.
   */
  groupId?(member: string): Promise<string | null>;
}
