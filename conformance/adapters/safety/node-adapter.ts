/** What a store implements to run under the profile `safety`, and the Raft library that it gets. */

type Awaitable<T> = T | Promise<T>;

/**
 * A store, as the suite starts it. The suite is its Raft library, and runs three nodes of it in one process.
 *
 * @typeParam Node `NodeWithoutCutover` if no call enables encryption
 */
export interface NodeAdapter<Node extends NodeWithoutCutover = StoreNode> {
  /** The name in the verdict. */
  readonly name: string;
  /**
   * Can a proposal that was pending when its node lost the leadership still be appended, once that node leads again?
   * With most Raft libraries it can. Say false only if the store checks the term atomically with the append.
   */
  readonly proposalsOutliveTerm: boolean;
  /** True if snapshots and files are encrypted from the cutover on, like the log. The suite then searches them too. */
  readonly encryptsState?: boolean;
  /** Starts a node as a follower, for the first time or after a crash. It throws to refuse the start. */
  open(context: NodeContext): Awaitable<Node>;

  /**
   * What switches encryption on. `by-call`, the default: `enableEncryption`. `always`: nothing. `by-configuration`: a
   * rolling restart from the `earlierGenerations`.
   */
  readonly encryption?: 'by-call' | 'always' | 'by-configuration';
  /** True if entries and snapshots are plaintext in memory, and encrypted in files. Only files are searched then. */
  readonly encryptsBelowRaft?: boolean;
  /** Earlier releases, configurations or master keys, oldest first. The suite upgrades node by node, up to `open`. */
  readonly earlierGenerations?: readonly Generation[];

  /** True if your library reports leadership asynchronously. `onLeadership` may then come after writes and applies. */
  readonly lateLeadership?: boolean;
  /** True if your library may drop a leader's proposal within its term. `append` then rejects: "proposal dropped". */
  readonly dropsProposals?: boolean;
  /** True if followers take writes, and pass them on with `callLeader`. */
  readonly forwardsWrites?: boolean;
  /** True if your library's barrier is ReadIndex. `barrier` then waits only for the commit index and the no-op. */
  readonly readIndex?: boolean;

  /** True if the store fsyncs all that it must not lose. `--crash all` then tests power loss too. */
  readonly syncs?: boolean;
  /** True if the store saves its snapshots, and `open` recovers from them. `--crash all` then withholds Raft's copy. */
  readonly ownSnapshot?: boolean;
}

/** An adapter with or without a cutover call. */
export type AdapterOfAnyKind = NodeAdapter | NodeAdapter<NodeWithoutCutover>;

/** An earlier release, configuration or master key of a store. */
export interface Generation {
  /** The name in counterexamples. */
  readonly name: string;
  /** Only for `encryption: 'by-configuration'`: true if this generation encrypts already. */
  readonly encrypts?: boolean;
  /** As `NodeAdapter.open`. A call that the node has no method for is refused. */
  open(context: NodeContext): Awaitable<NodeWithoutCutover & Partial<StoreNode>>;
}

/** What a node is started with. */
export interface NodeContext {
  /** `n1`, `n2` or `n3`. */
  readonly id: string;
  /** The node's own directory. It exists, is empty at first, and survives a crash. */
  readonly directory: string;
  /** 32 bytes, the same on all nodes. */
  readonly masterKey: Uint8Array;
  readonly raft: Raft;
}

/** A log entry. `data` is empty in the no-op of a new leader. */
export interface Entry {
  readonly index: number;
  readonly term: number;
  readonly data: Uint8Array;
}

/** An entry's bytes, or a function that encodes them atomically with the append. It may throw to refuse. */
type Proposal = Uint8Array | ((index: number) => Awaitable<Uint8Array>);

/** A snapshot's bytes, with its index if that is not the applied one. */
export type Snapshot = Uint8Array | { readonly index: number; readonly data: Uint8Array };

/** The Raft library of one node. All but `callLeader` reject on a follower, and when the node loses its leadership. */
export interface Raft {
  /** Resolves when this node has applied the entry. Proposals that are pending at the same time have no order. */
  propose(proposal: Proposal): Promise<void>;
  /** The first half of `propose`: resolves when the entry is in the leader's log. */
  append(proposal: Proposal): Promise<Entry>;
  /** The second half of `propose`. It rejects if another entry has replaced this one. */
  applied(entry: Entry): Promise<void>;
  /** Resolves when this leader has applied every entry that its log has now; but see `NodeAdapter.readIndex`. */
  barrier(): Promise<void>;
  /** Calls `onCall` of the leader that this node knows. It rejects if there is none, and across a partition. */
  callLeader(request: Uint8Array): Promise<Uint8Array>;
}

/** One running node of a store in which a call enables encryption. */
export interface StoreNode extends NodeWithoutCutover {
  /** Resolves when the cutover is done, by this call or by an earlier one. It is a call like `write`. */
  enableEncryption(signal: AbortSignal): Promise<unknown>;
}

/**
 * One running node. `write`, `rotateKey` and `onCall` are calls: they may wait for Raft, and may throw to refuse. If
 * any other method throws, the node has halted. The others must not wait for Raft.
 */
export interface NodeWithoutCutover {
  /** The applied index that the node recovered from its files. Default: 0. Raft replays the log from there. */
  readonly applied?: number;
  /** Applies a committed entry. No-ops are left out, unless the node has `onAppend`. */
  apply(index: number, data: Uint8Array): Awaitable<void>;
  /**
   * Comes before `onAppend` of the no-op. A new leader may not have applied its log yet: see `Raft.barrier`. A loss
   * reports the new term, which has ended the leadership. The result is not awaited.
   */
  onLeadership(leads: boolean, term: number): unknown;
  /** Resolves when the write is acknowledged. `signal` aborts when the client times out. */
  write(key: string, value: string, signal: AbortSignal): Promise<unknown>;
  /** The value in the applied state of this replica, whether it leads or not. */
  read(key: string): Awaitable<string | null | undefined>;

  /** For a library that applies in batches. It is called in place of `apply`, with all entries that are ready. */
  applyBatch?(entries: readonly Entry[]): Awaitable<void>;
  /** A snapshot at the applied index, or at the earlier `index` that it returns. Null: none now. */
  snapshot?(): Awaitable<Snapshot | null>;
  /**
   * In place of `snapshot`, for a library that persists a snapshot while it applies later entries. The returned
   * function is called later. It gives the state at the applied index of now, or at the `index` that it returns.
   */
  beginSnapshot?(): Awaitable<(() => Awaitable<Snapshot>) | null>;
  /** Replaces the state. If it returns `later`, nothing has changed, and the leader offers its snapshot again. */
  restore?(snapshot: Entry): Awaitable<void | 'later'>;
  rotateKey?(signal: AbortSignal): Promise<unknown>;
  /**
   * Any text of at most 4,096 characters that stands for the replicated state that `read` does not show, such as the
   * ids and dates of keys. Replicas of one generation must agree on it at equal applied index. So it covers only what
   * the log up to that index determines: no wrapped bytes, and no local keys. Null or undefined: none now.
   */
  digest?(): Awaitable<string | null | undefined>;
  /** Time has passed. Under the suite, timers run on this clock alone. */
  tick?(ms: number): Awaitable<void>;
  /** For a store that keeps its own log: these entries replace it from the first one's index on. */
  onAppend?(entries: readonly Entry[]): Awaitable<void>;
  /** For a store that keeps its own log: the entries in it. The suite checks that a restart loses none. */
  readLog?(): Awaitable<readonly Entry[]>;
  /** Answers `Raft.callLeader` of another node. If it throws, that call rejects. */
  onCall?(request: Uint8Array): Awaitable<Uint8Array>;
  /** For a store with I/O or background work: resolves when only Raft or a tick can make it do more. */
  idle?(): Awaitable<void>;
  /** The node crashes. It releases files and timers, and should flush nothing. */
  close?(): Awaitable<void>;
}
