/** The Raft library of one node, from one start to its crash. The suite decides all that consensus would. */
import { bytesOf, ContractError, typeOf } from './errors.js';
import type { AdapterOfAnyKind, Entry, Generation, NodeContext, Raft, Snapshot } from './node-adapter.js';
import type { RaftLog } from './raft-log.js';

export type AnyNode = Awaited<ReturnType<Generation['open']>>;

/** What the nodes of a kit share. */
export interface Network {
  readonly adapter: AdapterOfAnyKind;
  /** The ids of the nodes that are partitioned from the others. */
  readonly isolated: Set<string>;
  /** Likely mistakes of the adapter, for the next reply. */
  readonly hints: Set<string>;
}

type Proposal = Parameters<Raft['append']>[0];
interface Waiting<T> { readonly resolve: (value: T) => void; readonly reject: (error: unknown) => void }
/** What a library does on a thread of its own. It may end with a new snapshot. */
type Work = () => Promise<Entry | null> | null;

const notLeader = (): Promise<never> => Promise.reject(new Error('not the leader'));
/** The store gets copies, so that it may decrypt in place. */
const copyOf = (entry: Entry): Entry => ({ ...entry, data: Buffer.from(entry.data) });

export class RaftNode {
  store!: AnyNode;
  applied = 0;
  /** Known only to a leader, and only under `readIndex`. */
  commit = 0;
  /** The proposals that wait for `admit`, by ticket. */
  readonly pending = new Map<string, Waiting<Entry> & { readonly proposal: Proposal }>();
  readonly #id: string;
  readonly #network: Network;
  readonly #log: RaftLog;
  #waiters: (Waiting<void> & { readonly index: number })[] = [];
  /** The work that waits for `deliver`. Null: work is done at once. */
  #delayed: Work[] | null = null;
  #tickets = 0;
  #term = 0;
  #noOpIndex = 0;
  #leads = false;
  #leader: RaftNode | undefined;

  constructor(id: string, network: Network, log: RaftLog) {
    this.#id = id;
    this.#network = network;
    this.#log = log;
  }

  readonly #raft: Raft = {
    propose: async (proposal) => await this.#raft.applied(await this.#raft.append(proposal)),
    append: (proposal) => !this.#leads ? notLeader() : new Promise((resolve, reject) => {
      const kept = typeof proposal === 'function' ? proposal : this.#bytes(proposal, 'propose');
      this.#tickets += 1;
      this.pending.set(`p${this.#tickets}`, { proposal: kept, resolve, reject });
    }),
    applied: ({ index, term }) => this.#log.at(index)?.term === term ? this.#awaitApplied(index)
      : Promise.reject(new Error('another leader has replaced the entry')),
    barrier: () => this.#awaitApplied(
      this.#network.adapter.readIndex === true ? Math.max(this.commit, this.#noOpIndex) : this.#log.last),
    callLeader: async (request) => {
      const leader = this.#leads ? this : this.#leader;
      if (leader === undefined || !leader.#leads) throw new Error('no leader is known');
      const { isolated } = this.#network;
      if (leader !== this && (isolated.has(this.#id) || isolated.has(leader.#id))) {
        throw new Error('the leader is unreachable');
      }
      if (leader.store.onCall === undefined) throw new Error('the leader has no onCall');
      const reply = await leader.store.onCall(request);
      for (const [where, value] of Object.entries<unknown>({ callLeader: request, onCall: reply })) {
        if (typeof value === 'string') this.#network.hints.add(`${where}: expected a Uint8Array, got a string`);
      }
      return reply;
    },
  };

  #bytes(value: unknown, where: string): Uint8Array {
    return bytesOf(value, where, this.#network.hints);
  }

  #awaitApplied(index: number): Promise<void> {
    if (!this.#leads) return notLeader();
    if (index <= this.applied) return Promise.resolve();
    return new Promise((resolve, reject) => { this.#waiters.push({ index, resolve, reject }); });
  }

  /** Starts the store. If its state is older than the snapshot, it restores that. */
  async open(generation: Pick<Generation, 'open'>, context: Omit<NodeContext, 'id' | 'raft'>): Promise<void> {
    const store: unknown = await generation.open({ ...context, id: this.#id, raft: this.#raft });
    if (typeof store !== 'object' || store === null) {
      throw new ContractError(`open: expected a node with the method apply, got ${typeOf(store)}`);
    }
    this.store = store as AnyNode;
    this.applied = this.store.applied ?? 0;
    const { snapshot } = this.#log;
    if (snapshot === null || snapshot.index <= this.applied) return;
    if (!await this.#restore(snapshot)) throw new Error('it defers its own snapshot');
  }

  /** The crash. The library of the old store refuses everything from now on. */
  async close(): Promise<void> {
    this.#leader = undefined;
    this.#stepDown(true);
    // A start that threw has left no store.
    await (this.store as AnyNode | undefined)?.close?.();
  }

  delay(): void {
    this.#delayed ??= [];
  }

  /** Does the delayed work in its order. @returns the snapshot that it has persisted, if any */
  async deliver(): Promise<Entry | null> {
    const delayed = this.#delayed ?? [];
    this.#delayed = null;
    let snapshot: Entry | null = null;
    for (const work of delayed) snapshot = await work() ?? snapshot;
    return snapshot;
  }

  #unlessDelayed(work: Work): ReturnType<Work> {
    if (this.#delayed === null) return work();
    this.#delayed.push(work);
    return null;
  }

  /** A node that still leads loses its term first, and its store gets no time to react in between. */
  async lead(term: number): Promise<void> {
    this.follow(term, undefined);
    this.#leads = true;
    const noOp = this.#log.put({ index: this.#log.last + 1, term, data: new Uint8Array() });
    this.#noOpIndex = noOp.index;
    this.#notify(true, term);
    await this.store.onAppend?.([copyOf(noOp)]);
  }

  follow(term: number, leader: RaftNode | undefined): void {
    [this.#term, this.#leader] = [term, leader];
    if (!this.#leads) return;
    this.#stepDown(!this.#network.adapter.proposalsOutliveTerm);
    this.#notify(false, term);
  }

  #stepDown(dropsProposals: boolean): void {
    this.#leads = false;
    const lost = [...this.#waiters.splice(0), ...dropsProposals ? this.pending.values() : []];
    if (dropsProposals) this.pending.clear();
    for (const { reject } of lost) reject(new Error('leadership lost'));
  }

  #notify(leads: boolean, term: number): void {
    const notify = (): null => {
      // An async callback may wait for a barrier, which rejects when the term ends. That is no halt.
      Promise.resolve(this.store.onLeadership(leads, term)).catch(() => {});
      return null;
    };
    if (this.#network.adapter.lateLeadership === true) void this.#unlessDelayed(notify);
    else notify();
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
    const entry = { index, term: this.#term, data: this.#bytes(data, 'propose') };
    await this.append([entry]);
    resolve(copyOf(entry));
    return entry;
  }

  drop(ticket: string): void {
    this.pending.get(ticket)?.reject(new Error('proposal dropped'));
    this.pending.delete(ticket);
  }

  async append(entries: readonly Entry[]): Promise<void> {
    for (const entry of entries) this.#log.put(entry);
    await this.store.onAppend?.(entries.map(copyOf));
  }

  async apply(to: number): Promise<void> {
    const { store } = this;
    while (this.applied < to) {
      const last = store.applyBatch === undefined ? this.applied + 1 : to;
      const batch = this.#log.range(this.applied + 1, last)
        .filter(({ data }) => data.length > 0 || store.onAppend !== undefined).map(copyOf);
      const [first] = batch;
      if (first !== undefined && store.applyBatch !== undefined) await store.applyBatch(batch);
      else if (first !== undefined) await store.apply(first.index, first.data);
      this.applied = last;
      for (const waiter of this.#waiters) if (waiter.index <= last) waiter.resolve();
      this.#waiters = this.#waiters.filter((waiter) => waiter.index > last);
    }
  }

  /** Takes a snapshot. Null: the store has none that is newer than the last, or will persist it later. */
  async compact(): Promise<Entry | null> {
    const { store, applied } = this;
    if (store.beginSnapshot === undefined) return this.#keep(await store.snapshot?.(), applied, 'snapshot');
    const persist = await store.beginSnapshot() ?? null;
    if (persist === null) return null;
    if (typeof persist !== 'function') {
      throw new ContractError(`beginSnapshot: expected a function or null, got ${typeOf(persist)}`);
    }
    return await this.#unlessDelayed(async () => this.#keep(await persist(), applied, 'beginSnapshot'));
  }

  #keep(taken: Snapshot | null = null, applied: number, where: string): Entry | null {
    if (taken === null) return null;
    if (typeof taken !== 'object') {
      throw new ContractError(`${where}: expected a Uint8Array, { index, data } or null, got ${typeOf(taken)}`);
    }
    const { index, data } = taken instanceof Uint8Array ? { index: applied, data: taken } : taken;
    return this.#log.compact(index, this.#bytes(data, where));
  }

  /** False: the store has deferred it. */
  async install(snapshot: Entry): Promise<boolean> {
    if (!await this.#restore(snapshot)) return false;
    this.#log.install(snapshot);
    return true;
  }

  /** An earlier generation without snapshots defers them all. */
  async #restore(snapshot: Entry): Promise<boolean> {
    if (this.store.restore === undefined || await this.store.restore(copyOf(snapshot)) === 'later') return false;
    this.applied = snapshot.index;
    return true;
  }
}
