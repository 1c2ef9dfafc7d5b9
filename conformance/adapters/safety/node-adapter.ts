/** What a store implements to run under the profile `safety`, and the Raft library that it gets. */

type Awaitable<T> = T | Promise<T>;

/** A store, as the suite starts it. The suite is its Raft library, and runs three nodes of it in one process. */
export interface NodeAdapter {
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
  open(context: NodeContext): Awaitable<StoreNode>;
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

/** The Raft library of one node. All but `callLeader` reject on a follower, and when the node loses its leadership. */
export interface Raft {
  /** Resolves when this node has applied the entry. Proposals that are pending at the same time have no order. */
  propose(proposal: Proposal): Promise<void>;
  /** The first half of `propose`: resolves when the entry is in the leader's log. */
  append(proposal: Proposal): Promise<Entry>;
  /** The second half of `propose`. It rejects if another entry has replaced this one. */
  applied(entry: Entry): Promise<void>;
  /** Resolves when this leader has applied every entry that its log has now. */
  barrier(): Promise<void>;
  /** Calls `onCall` of the leader that this node knows. It rejects if there is none. */
  callLeader(request: Uint8Array): Promise<Uint8Array>;
}

/**
 * One running node. `write`, `enableEncryption` and `rotateKey` are calls of clients: they may wait for Raft, and may
 * throw to refuse. If any other method throws, the node has halted. The others must not wait for Raft.
 */
export interface StoreNode {
  /** The applied index that the node recovered from its files. Default: 0. Raft replays the log from there. */
  readonly applied?: number;
  /** Applies a committed entry. No-ops are left out, unless the node has `onAppend`. */
  apply(index: number, data: Uint8Array): Awaitable<void>;
  /** A new leader may not have applied its log yet: see `Raft.barrier`. The result is not awaited. */
  onLeadership(leads: boolean, term: number): unknown;
  /** Resolves when the write is acknowledged. `signal` aborts when the client times out. */
  write(key: string, value: string, signal: AbortSignal): Promise<unknown>;
  /** The value in the applied state of this replica, whether it leads or not. */
  read(key: string): Awaitable<string | null | undefined>;
  /** Resolves when the cutover is done, by this call or by an earlier one. */
  enableEncryption(signal: AbortSignal): Promise<unknown>;

  /** A snapshot at the applied index, or at the earlier `index` that it returns. Null: none now. */
  snapshot?(): Awaitable<Uint8Array | { readonly index: number; readonly data: Uint8Array } | null>;
  /** Replaces the state. If it returns `later`, nothing has changed, and the leader offers its snapshot again. */
  restore?(snapshot: Entry): Awaitable<void | 'later'>;
  rotateKey?(signal: AbortSignal): Promise<unknown>;
  /** Time has passed. Under the suite, timers run on this clock alone. */
  tick?(ms: number): Awaitable<void>;
  /** For a store that keeps its own log: these entries replace it from the first one's index on. */
  onAppend?(entries: readonly Entry[]): Awaitable<void>;
  /** Answers `Raft.callLeader` of another node. If it throws, that call rejects. */
  onCall?(request: Uint8Array): Awaitable<Uint8Array>;
  /** For a store with I/O or background work: resolves when only Raft or a tick can make it do more. */
  idle?(): Awaitable<void>;
  /** The node crashes. It releases files and timers, and should flush nothing. */
  close?(): Awaitable<void>;
}
