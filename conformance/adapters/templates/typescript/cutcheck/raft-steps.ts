/**
 * The steps of a Raft node in a schedule. Only orders that a real node can produce are played.
 *
 * Raft runs in one loop, so none of its steps begins while another is still inside the store. The exceptions are those
 * that the adapter declares: an apply and a compaction may run beside it. An append or an election takes at least
 * one turn of the event loop.
 */
import type { Invocation } from './invocation.ts';
import type { Leader } from './leader.ts';
import type { Peer, PeerSnapshot } from './peer.ts';
import { nextTurn } from './pending-work.ts';
import type { Racers } from './racers.ts';
import type { RaftCore } from './raft-core.ts';
import type { Entry, Replica } from './replica.ts';
import { Refused, type Members } from './serve.ts';

/** What a step occupies until it has returned. Two steps overlap only if they share no lane. */
const LANES = {
  'append': ['loop'], 'step-down': ['loop'], 'election': ['loop'],
  'apply': ['loop', 'apply'], 'install': ['loop', 'apply'], 'compaction': ['loop', 'compaction'],
} as const;
export type RaftEvent = keyof typeof LANES;

const CAPS_BESIDE_LOOP: Partial<Record<RaftEvent, string>> = {
  apply: 'apply.beside-loop', compaction: 'compact.beside-loop',
};

export const CUTOVER_APPEND = 'the append of the cutover entry';

/** Something that can happen now. */
export interface Step {
  readonly words: string;
  readonly run: () => unknown;
  /** Of a step of Raft: what the store waits for until it is taken. That is a point too. */
  readonly awaited?: string;
  /** What to withhold if the store is parked at that point. */
  readonly subject?: Invocation<unknown> | bigint;
}

/** The copy of a node on which a schedule is played. */
export interface RacedNode {
  readonly core: RaftCore;
  readonly replica: Replica<Leader>;
  /** Sends a request to the node, and does not wait for the store's reaction. */
  readonly send: (op: string, args: Members) => Promise<object>;
  readonly caps: readonly string[];
}

/** See `preempt` in conformance/adapters/README.md. The kit adds `peer`. */
export interface RaftArgs {
  readonly pipelined?: boolean;
  readonly snapshot?: Members;
  readonly tail?: readonly Members[];
  readonly peer?: Peer;
}

export class RaftSteps {
  /** The entries that the schedule has added to the log, except those of `tail`. */
  readonly entries: Entry[] = [];
  /** The store is parked while it waits for this proposal or index. */
  withheld: Step['subject'];
  /** Each of these two ends the schedule. */
  failure: { readonly error: unknown } | null = null;
  lostEntry: bigint | undefined;
  readonly #node: RacedNode;
  readonly #racers: Racers;
  readonly #args: RaftArgs;
  readonly #busyLanes = new Set<string>();
  /** The indexes of the entries that are not applied yet, and which of them are cutover entries. */
  readonly #unapplied: { readonly index: bigint; readonly isCutover: boolean }[] = [];
  /** The entries of `tail`, from the install until their append. */
  #tail: readonly Members[] = [];
  /** The last entry whose apply has begun. */
  #handedOver = 0n;
  #hasCompacted = false;
  #isInstalling = false;

  constructor(node: RacedNode, racers: Racers, args: RaftArgs) {
    this.#node = node;
    this.#racers = racers;
    this.#args = args;
  }

  get isBusy(): boolean {
    return this.#busyLanes.size > 0;
  }

  get hasEnded(): boolean {
    return this.failure !== null || this.lostEntry !== undefined;
  }

  /** The number of proposals and entries for which Raft has work left. */
  get backlog(): number {
    return this.#racers.proposals.length + this.#unapplied.length;
  }

  /** What an event does now, or null if it cannot happen. */
  next(event: RaftEvent | 'raft'): Step | null {
    const { leads } = this.#node.core;
    if (event === 'raft') {
      const order = this.#args.pipelined === true ? ['append', 'apply'] as const : ['apply', 'append'] as const;
      return this.next(order[0]) ?? this.next(order[1]);
    }
    if (this.hasEnded || this.#lanesOf(event).some((lane) => this.#busyLanes.has(lane))) return null;
    switch (event) {
      case 'apply': return this.#nextApply();
      case 'append': return this.#nextReplication() ?? this.#nextAppend();
      case 'compaction': return this.#step(event, 'the log is compacted', () => this.#compact());
      case 'step-down': return leads ? this.#step(event, 'the node steps down', () => this.#stepDown()) : null;
      case 'election': return leads ? null : this.#stepAfterTurn(event, 'it is elected again', () => this.#lead());
      case 'install': return leads ? null : this.#nextInstall();
    }
  }

  /** The snapshot of the next leader, or null if there is none. It stays the same until the log grows. */
  async peerSnapshot(): Promise<PeerSnapshot | null> {
    return await this.#args.peer?.snapshotAfter(this.entries, this.#node.core.term + 1n) ?? null;
  }

  #nextApply(): Step | null {
    const { replica } = this.#node;
    const [next] = this.#unapplied;
    if (next === undefined || next.index === this.withheld) return null;
    const { index, isCutover } = next;
    const step = this.#step('apply', `Raft applies entry ${index}`, async () => {
      if (this.#hasCompacted && await this.#hasLostEntry()) return;
      this.#handedOver = index;
      if (isCutover) this.#racers.phase = 'applied';
      await replica.commit(index);
      await replica.apply(index, false);
      this.#unapplied.shift();
    });
    return { ...step, awaited: `the commit of entry ${index}`, subject: index };
  }

  /** The leader's entries can arrive together with its snapshot. */
  #nextReplication(): Step | null {
    const entries = this.#tail;
    if (entries.length === 0) return null;
    const step = this.#step('append', 'Raft appends the entries after the snapshot', async () => {
      this.#tail = [];
      await this.#node.send('append', { entries });
      this.#unapplied.push(...entries.map(({ index }) => ({ index: BigInt(String(index)), isCutover: false })));
    });
    return { ...step, awaited: 'the entries after the snapshot' };
  }

  #nextAppend(): Step | null {
    const proposal = this.#racers.proposals.find((one) => one !== this.withheld);
    if (proposal === undefined) return null;
    const isCutover = this.#racers.isCutoverEntry(proposal);
    const words = `Raft appends ${isCutover ? 'the cutover entry' : 'a proposal'}`;
    const step = this.#stepAfterTurn('append', words, async () => {
      if (this.#hasCompacted && await this.#hasLostEntry()) return;
      await this.#node.core.append(proposal);
      if (proposal.entry === null) return;
      if (isCutover) this.#racers.phase = 'proposed';
      this.#noteAppended(proposal.entry, isCutover);
    });
    return { ...step, awaited: isCutover ? CUTOVER_APPEND : 'the append of a proposal', subject: proposal };
  }

  #nextInstall(): Step {
    const words = 'the node installs a snapshot';
    const { snapshot, tail = [] } = this.#args;
    if (snapshot !== undefined) {
      return this.#step('install', words, async () => {
        await this.#node.send('snapshot.install', snapshot);
        this.#tail = tail;
      });
    }
    const run = async (): Promise<void> => {
      const ofPeer = await this.peerSnapshot();
      if (ofPeer !== null) this.#step('install', words, () => this.#install(ofPeer)).run();
    };
    return { words, run };
  }

  async #install({ args, noOp }: PeerSnapshot): Promise<void> {
    this.#isInstalling = true;
    if (await this.#isAccepted('snapshot.install', args)) {
      this.entries.push(noOp);
      this.#unapplied.length = 0;
    }
    this.#isInstalling = false;
  }

  async #compact(): Promise<void> {
    this.#hasCompacted = true;
    await this.#isAccepted('compact', {});
    await this.#hasLostEntry();
  }

  async #isAccepted(op: string, args: Members): Promise<boolean> {
    try {
      await this.#node.send(op, args);
      return true;
    } catch (error) {
      if (error instanceof Refused) return false;
      throw error;
    }
  }

  /** Has a compaction removed the end of the log, or an entry that is not applied? */
  async #hasLostEntry(): Promise<boolean> {
    const expectedLast = this.entries.at(-1)?.index ?? 0n;
    const { first = 1n, last } = await this.#node.core.store.state();
    const due = this.#unapplied.find(({ index }) => index > this.#handedOver)?.index ?? first;
    if (this.#isInstalling) return false;
    if (last < expectedLast) this.lostEntry ??= last + 1n;
    if (due < first) this.lostEntry ??= due;
    return this.lostEntry !== undefined;
  }

  async #stepDown(): Promise<void> {
    if (this.#racers.phase === 'gated' || this.#racers.phase === 'drained') this.#racers.phase = 'idle';
    this.#racers.depose();
    await this.#node.core.follow(0n, null);
    this.#racers.leave();
  }

  /**
   * It skips a term, in which another leader has kept this log, and has appended nothing that survives but its no-op.
   */
  async #lead(): Promise<void> {
    const { core } = this.#node;
    this.#noteAppended(await core.lead(core.term + 2n), false);
  }

  #noteAppended(entry: Entry, isCutover: boolean): void {
    // The append may meet the loss before its compaction has returned.
    const reusesIndex = this.entries.some(({ index }) => index === entry.index);
    if (this.#hasCompacted && reusesIndex) this.lostEntry ??= entry.index;
    this.entries.push(entry);
    this.#unapplied.push({ index: entry.index, isCutover });
  }

  #lanesOf(event: RaftEvent): readonly string[] {
    const isBeside = this.#node.caps.some((cap) => cap === CAPS_BESIDE_LOOP[event]);
    return LANES[event].filter((lane) => lane !== 'loop' || !isBeside);
  }

  /** The kit does not await a step of Raft, since the store may be parked inside it. */
  #step(event: RaftEvent, words: string, work: () => Promise<void>): Step {
    const lanes = this.#lanesOf(event);
    const run = (): void => {
      for (const lane of lanes) this.#busyLanes.add(lane);
      void work()
        .catch((error: unknown) => { this.failure ??= { error }; })
        .finally(() => lanes.forEach((lane) => this.#busyLanes.delete(lane)));
    };
    return { words, run };
  }

  #stepAfterTurn(event: RaftEvent, words: string, work: () => Promise<void>): Step {
    return { words, run: () => nextTurn().then(this.#step(event, words, work).run) };
  }
}
