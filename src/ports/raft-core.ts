/**
 * The port to the raft core, a state machine for consensus. The node reports time, messages and finished writes to it, and does the work
 * that it returns. The core has no clock, no files and no network. Each node has one core. To stop it, drop the object.
 *
 * This file implements no clause. base/leader-role (spec/base/leader.md) says what the core decides.
 */

/** The state that the node must persist for the core, and pass back at the next start. */
export interface HardState {
  readonly term: bigint;
  /** The member that got the vote of this node in the term; 0 if there is none. */
  readonly vote: bigint;
  readonly commit: bigint;
}

/** `normal` is an entry for the replica. `change` and `joint-change` are membership changes, for the core. */
export type CoreEntryKind = 'normal' | 'change' | 'joint-change';

/** An entry of the log, as the core returns it. */
export interface CoreEntry {
  readonly index: bigint;
  readonly term: bigint;
  readonly kind: CoreEntryKind;
  readonly data: Uint8Array;
}

/** The snapshot that replaces the beginning of the log. */
export interface CoreSnapshot {
  readonly index: bigint;
  readonly term: bigint;
  /** The members at this index, in the core's own encoding. */
  readonly members: Uint8Array;
  readonly data: Uint8Array;
}

/** The log and the votes of a node when it starts. */
export interface CoreStart {
  readonly id: bigint;
  /** The minimum election timeout. */
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  readonly hard: HardState;
  readonly snapshot: CoreSnapshot;
  readonly applied: bigint;
  readonly last: bigint;
  /** The first index of each term in the log. */
  readonly terms: readonly { readonly index: bigint; readonly term: bigint }[];
  /** The membership entries of the log. */
  readonly changes: readonly { readonly index: bigint; readonly kind: CoreEntryKind }[];
}

export type CoreRole = 'follower' | 'candidate' | 'leader' | 'pre-candidate';

export interface CoreStatus {
  readonly term: bigint;
  /** 0 if it is unknown. */
  readonly leader: bigint;
  readonly commit: bigint;
  readonly last: bigint;
  readonly role: CoreRole;
  /** The target of a leadership transfer in progress; 0 or missing if there is none. */
  readonly handsTo?: bigint;
}

/** What the leader knows about a member. */
export interface CoreProgress {
  readonly id: bigint;
  /** The member's match index, or the index of the snapshot that it is receiving. */
  readonly has: bigint;
  /** The member has answered since the last quorum check, which runs once per election timeout. */
  readonly active: boolean;
  /** The member is receiving a snapshot. */
  readonly installs: boolean;
}

/** A message to another member. */
export interface CoreMessage {
  readonly to: bigint;
  /** True for a snapshot. Report to the core whether it arrived, or the core never sends this member another one. */
  readonly isSnapshot: boolean;
  /** The index of that snapshot. If it is missing, it is the newest snapshot that the core knows. */
  readonly snapshot?: bigint;
  /** A heartbeat response. It promises nothing durable, so it need not wait for an fsync. */
  readonly isSign?: boolean;
  readonly data: Uint8Array;
}

/** A `Ready` of raft-rs: the work that the node must do now, in the order of these fields. */
export interface CoreWork {
  /** When `hard`, `snapshot` and `entries` are durable, call `persisted` with this number. */
  readonly number: bigint;
  /** The messages may be sent before that fsync. */
  readonly sendFirst: boolean;
  readonly hard: HardState | null;
  readonly snapshot: CoreSnapshot | null;
  /** New entries for the log. They replace all entries from their first index on. */
  readonly entries: readonly CoreEntry[];
  readonly messages: readonly CoreMessage[];
  /** The entries to apply, both indices included; null if there are none. */
  readonly committed: { readonly from: bigint; readonly to: bigint } | null;
  /** Reads that may be answered when this index is applied. */
  readonly reads: readonly { readonly index: bigint; readonly context: Uint8Array }[];
  /** Entries that a lagging member needs, and that the core no longer has in memory. Pass them to `fetched`, in this order. */
  readonly fetches: readonly { readonly from: bigint; readonly before: bigint }[];
  /** True if a member needs a snapshot. Pass it to `offer`, or to `compacted` if the core has no `offer`. */
  readonly wantsSnapshot: boolean;
}

/** A member that joins, with or without a vote, or leaves. */
export interface MemberChange {
  readonly id: bigint;
  readonly becomes: 'voter' | 'learner' | 'gone';
}

/** The core of one node. */
export interface RaftCore {
  readonly status: CoreStatus;
  tick(): void;
  /** Begins an election at once. */
  campaign(): void;
  /** Delivers a message of another member. Returns false if it is malformed, or its sender is not a member. */
  step(message: Uint8Array): boolean;
  /**
   * Appends an entry to the log of a leader at once, and returns its index. Returns null if this node does not lead, or is transferring its
   * leadership.
   */
  propose(data: Uint8Array): bigint | null;
  /**
   * Like `propose`, for a membership change. While an earlier change is unapplied, the core appends a no-op instead.
   */
  proposeChange(changes: readonly MemberChange[]): bigint | null;
  /** Applies a membership entry, and returns the new members. */
  applyChange(entry: CoreEntry): Uint8Array;
  readIndex(context: Uint8Array): void;
  transfer(to: bigint): void;
  unreachable(id: bigint): void;
  snapshotSent(id: bigint, arrived: boolean): void;
  /** Null if there is nothing to do. */
  work(): CoreWork | null;
  persisted(number: bigint): void;
  applied(index: bigint): void;
  fetched(entries: readonly CoreEntry[]): void;
  /** Call this when a snapshot has replaced the log up to its index. */
  compacted(snapshot: CoreSnapshot): void;
  /** Passes a snapshot for the member that needs one. The log stays as it is. */
  offer?(snapshot: CoreSnapshot): void;
  /** The replication progress of all members, including this one. Empty if this node does not lead. */
  progress?(): readonly CoreProgress[];
}

/** The host provides randomness for election timeouts, and receives the core's error messages. */
export interface CoreHost {
  readonly random: (length: number) => Uint8Array;
  readonly tell: (text: string) => void;
}

/** Starts the core of a node. @throws Error if it cannot start from this state */
export type StartCore = (start: CoreStart, host: CoreHost) => RaftCore;
