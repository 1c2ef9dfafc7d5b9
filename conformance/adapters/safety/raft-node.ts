/** The Raft library of one node, from one start to its crash. The suite decides all that consensus would. */
import type { Entry, NodeAdapter, NodeContext, Raft, StoreNode } from './node-adapter.js';

/** What the library keeps across a crash. */
export class RaftLog {
  snapshot: Entry | null = null;
  /** By index. Compaction leaves the entries in place: they still say whose entry had an index. */
  readonly #entries: Entry[] = [];

  get last(): number {
    return Math.max(this.#entries.length - 1, 0);
  }

  at(index: number): Entry | undefined {
    return this.#entries[index];
  }

  /** Replaces the log from this entry's index on. */
  put(entry: Entry): Entry {
    this.#entries.length = entry.index;
    this.#entries.push(entry);
    return entry;
  }

  install(snapshot: Entry): void {
    this.#entries.length = 0;
    this.snapshot = this.put(snapshot);
  }
}

type Proposal = Parameters<Raft['append']>[0];
interface Waiting<T> { readonly resolve: (value: T) => void; readonly reject: (error: unknown) => void }

const notLeader = (): Promise<never> => Promise.reject(new Error('not the leader'));
/** The store gets copies, so that it may decrypt in place. */
const copyOf = (entry: Entry): Entry => ({ ...entry, data: Buffer.from(entry.data) });

export class RaftNode {
  store!: StoreNode;
  applied = 0;
  /** The proposals that wait for `admit`, by ticket. */
  readonly pending = new Map<string, Waiting<Entry> & { readonly proposal: Proposal }>();
  readonly #adapter: NodeAdapter;
  readonly #log: RaftLog;
  #waiters: (Waiting<void> & { readonly index: number })[] = [];
  #tickets = 0;
  #term = 0;
  #leads = false;
  #leader: RaftNode | undefined;

  constructor(adapter: NodeAdapter, log: RaftLog) {
    this.#adapter = adapter;
    this.#log = log;
  }

  readonly #raft: Raft = {
    propose: async (proposal) => await this.#raft.applied(await this.#raft.append(proposal)),
    append: (proposal) => !this.#leads ? notLeader() : new Promise((resolve, reject) => {
      const kept = typeof proposal === 'function' ? proposal : Buffer.from(proposal);
      this.pending.set(`p${this.#tickets += 1}`, { proposal: kept, resolve, reject });
    }),
    applied: ({ index, term }) => this.#log.at(index)?.term === term ? this.#awaitApplied(index)
      : Promise.reject(new Error('another leader has replaced the entry')),
    barrier: () => this.#awaitApplied(this.#log.last),
    callLeader: async (request) => {
      const leader = this.#leads ? this : this.#leader;
      if (leader === undefined || !leader.#leads) throw new Error('no leader is known');
      if (leader.store.onCall === undefined) throw new Error('the leader has no onCall');
      return await leader.store.onCall(request);
    },
  };

  #awaitApplied(index: number): Promise<void> {
    if (!this.#leads) return notLeader();
    if (index <= this.applied) return Promise.resolve();
    return new Promise((resolve, reject) => { this.#waiters.push({ index, resolve, reject }); });
  }

  /** Starts the store. If its state is older than the snapshot, it restores that. */
  async open(context: Omit<NodeContext, 'raft'>): Promise<void> {
    this.store = await this.#adapter.open({ ...context, raft: this.#raft });
    this.applied = this.store.applied ?? 0;
    const { snapshot } = this.#log;
    if (snapshot === null || snapshot.index <= this.applied) return;
    if (await this.store.restore?.(copyOf(snapshot)) === 'later') throw new Error('it defers its own snapshot');
    this.applied = snapshot.index;
  }

  /** The crash. The library of the old store refuses everything from now on. */
  async close(): Promise<void> {
    this.#leader = undefined;
    this.#stepDown(true);
    // A start that threw has left no store.
    await (this.store as StoreNode | undefined)?.close?.();
  }

  /** A node that still leads loses its term first, and its store gets no time to react in between. */
  async lead(term: number): Promise<void> {
    this.follow(term, undefined);
    this.#leads = true;
    const noOp = this.#log.put({ index: this.#log.last + 1, term, data: new Uint8Array() });
    this.#notify();
    await this.store.onAppend?.([copyOf(noOp)]);
  }

  follow(term: number, leader: RaftNode | undefined): void {
    [this.#term, this.#leader] = [term, leader];
    if (!this.#leads) return;
    this.#stepDown(!this.#adapter.proposalsOutliveTerm);
    this.#notify();
  }

  #stepDown(dropsProposals: boolean): void {
    this.#leads = false;
    const lost = [...this.#waiters.splice(0), ...dropsProposals ? this.pending.values() : []];
    if (dropsProposals) this.pending.clear();
    for (const { reject } of lost) reject(new Error('leadership lost'));
  }

  /** An async callback may wait for a barrier, which rejects when the term ends. That is no halt. */
  #notify(): void {
    Promise.resolve(this.store.onLeadership(this.#leads, this.#term)).catch(() => {});
  }

  /** Appends a pending proposal. Null: the node does not lead, or the store refused to encode it. */
  async admit(ticket: string): Promise<Entry | null> {
    const waiting = this.pending.get(ticket);
    if (waiting === undefined) return null;
    this.pending.delete(ticket);
    const { proposal, resolve, reject } = waiting;
    const index = this.#log.last + 1;
    let data: Uint8Array;
    try {
      data = !this.#leads ? await notLeader() : typeof proposal === 'function' ? await proposal(index) : proposal;
    } catch (error) {
      reject(error);
      return null;
    }
    const entry = { index, term: this.#term, data: Buffer.from(data) };
    await this.append([entry]);
    resolve(copyOf(entry));
    return entry;
  }

  async append(entries: readonly Entry[]): Promise<void> {
    for (const entry of entries) this.#log.put(entry);
    await this.store.onAppend?.(entries.map(copyOf));
  }

  async apply(to: number): Promise<void> {
    while (this.applied < to) {
      const { index, data } = this.#log.at(this.applied + 1) as Entry;
      if (data.length > 0 || this.store.onAppend !== undefined) await this.store.apply(index, Buffer.from(data));
      this.applied = index;
      for (const waiter of this.#waiters) if (waiter.index <= index) waiter.resolve();
      this.#waiters = this.#waiters.filter((waiter) => waiter.index > index);
    }
  }

  /** Takes a snapshot. Null: the store has none that is newer than the last. */
  async compact(): Promise<Entry | null> {
    const taken = await this.store.snapshot?.() ?? null;
    if (taken === null) return null;
    const { index, data } = taken instanceof Uint8Array ? { index: this.applied, data: taken } : taken;
    if (index <= (this.#log.snapshot?.index ?? 0)) return null;
    return this.#log.snapshot = { index, term: this.#log.at(index)?.term ?? 0, data: Buffer.from(data) };
  }

  /** False: the store has deferred it. */
  async install(snapshot: Entry): Promise<boolean> {
    if (await this.store.restore?.(copyOf(snapshot)) === 'later') return false;
    this.#log.install(snapshot);
    this.applied = snapshot.index;
    return true;
  }
}
