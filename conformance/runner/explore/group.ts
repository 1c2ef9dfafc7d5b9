/**
 * A group whose nodes lead by themselves (level L2): who leads, what goes from log to log, and what is committed by that.
 *
 * Legal means: what Raft and an operator may do. A node leads only with the votes of a majority that has no newer log, and only what a majority has is
 * committed.
 */
import type { Draws } from '../../shared/faults/draws.js';
import type { Cluster } from '../cluster/cluster.js';
import type { NodeName, Step } from '../../suite/scenarios/schema.js';
import { ANY, REFUSABLE, Story, type Purpose, type Steps } from './story.js';

/** A ticket or a call, which live as long as the process of their node. */
export interface Given { readonly name: string; readonly on: NodeName; readonly start: number | undefined }

export abstract class Group extends Story {
  voters: readonly NodeName[];
  learners: readonly NodeName[];
  leader: NodeName | null = null;
  /** One that is cut off, and hears of the rest by a snapshot now and then. */
  slow: NodeName | null = null;
  /** One that gets no entry at all. */
  partitioned: NodeName | null = null;
  /** So often, of 100 times, others hear of what was done before the next move comes. */
  readonly settles: number;
  /** What was asked for, to be asked for again. */
  readonly asked: (() => Steps)[] = [];
  readonly #snapshots: string[] = [];
  readonly #unencrypted = new Set<NodeName>();
  /** The terms of what is committed, by index. */
  readonly #committed = new Map<bigint, bigint>();

  constructor(draws: Draws, cluster: Cluster, most: number) {
    super(draws, cluster, most);
    this.voters = this.nodes.slice(0, draws.pick([1, 2, 3, 3, 3]));
    this.settles = draws.pick([60, 90, 100]);
    this.learners = this.nodes.slice(this.voters.length).filter(() => draws.percent(60));
  }

  /** Asks the leader for the keys, and gives the name of the call where it gave them. */
  abstract keysFor(node: NodeName): Steps<string | null>;
  abstract register(): Steps;
  abstract write(): Steps;
  abstract bootstrap(): Steps;
  abstract rotate(purpose: Purpose, key: string): Steps;

  get members(): readonly NodeName[] { return [...this.voters, ...this.learners]; }
  /** The node that leads, and works. */
  get leading(): NodeName | null { return this.leader !== null && this.works(this.leader) ? this.leader : null; }
  get hasSnapshot(): boolean { return this.#snapshots.length > 0; }

  given(name: string, on: NodeName): Given { return { name, on, start: this.cluster.starts.get(on) }; }
  lives({ on, start }: Given): boolean { return this.works(on) && this.cluster.starts.get(on) === start; }

  // ── Starts ────────────────────────────────────────────────────────────────────────────────────────────────

  protected stopped(node: NodeName): void {
    if (this.leader === node) this.leader = null;
  }

  *start(node: NodeName): Steps {
    if (!this.cluster.starts.has(node) && !this.voters.includes(node) && this.draws.percent(25)) this.#unencrypted.add(node);
    yield { on: node, op: 'open', ...this.#unencrypted.has(node) && { as: { encryption: false, kek: 'none' } }, may: REFUSABLE };
    yield* this.rejoin(node);
  }

  /** A node that has started hears of the members, and applies what is committed. */
  *rejoin(node: NodeName): Steps {
    if (!this.works(node)) return;
    yield this.#told(node);
    const known = this.log(node).findLast(({ index, term }) => this.#committed.get(index) === term);
    if (known === undefined) return;
    yield { on: node, op: 'commit', to: `${known.index}`, may: REFUSABLE };
    yield { on: node, op: 'apply', may: ANY };
  }

  #told(on: NodeName): Step {
    return { on, op: 'members', voters: [...this.voters], ...this.learners.length > 0 && { learners: [...this.learners] }, may: REFUSABLE };
  }

  // ── Who leads ─────────────────────────────────────────────────────────────────────────────────────────────

  /** Often the one that something has just happened to. */
  #next(): NodeName {
    return this.recent !== null && this.voters.includes(this.recent) && this.draws.percent(50) ? this.recent : this.draws.pick(this.voters);
  }

  *elect(on = this.#next()): Steps {
    if (this.draws.percent(70)) yield* this.bring(on);
    if (!this.works(on) || !this.#isMajority(this.voters.filter((voter) => this.works(voter) && this.#hasNothingNewer(voter, on)))) return;
    for (const node of this.nodes) if (node !== on && this.works(node)) yield { on: node, op: 'role', is: 'follower', leader: on, may: REFUSABLE };
    const came = yield { on, op: 'role', is: 'leader', entry: this.name('term'), may: REFUSABLE };
    this.leader = came !== null && 'ok' in came ? on : null;
    if (this.draws.percent(85)) yield* this.spread(100);
    if (this.draws.percent(50)) yield* this.register();
  }

  *someoneLeads(): Steps {
    for (const node of [this.#next(), ...this.voters]) if (this.leading === null) yield* this.elect(node);
  }

  #isMajority(nodes: readonly NodeName[]): boolean { return nodes.filter((node) => this.voters.includes(node)).length * 2 > this.voters.length; }
  #hasNothingNewer(node: NodeName, than: NodeName): boolean {
    const [own, other] = [this.log(node).at(-1), this.log(than).at(-1)];
    return own === undefined || (other !== undefined && (own.term < other.term || (own.term === other.term && own.index <= other.index)));
  }
  #hasSameEnd(node: NodeName, other: NodeName): boolean { return this.#hasNothingNewer(node, other) && this.#hasNothingNewer(other, node); }

  // ── What goes to others ───────────────────────────────────────────────────────────────────────────────────

  /** What the leader has goes to one node: by a snapshot where its log does not reach back so far. */
  *bring(on: NodeName): Steps {
    const from = this.leading;
    if (from === null || on === from || on === this.partitioned || !this.works(on) || this.#hasSameEnd(on, from)) return;
    const cannot = (): boolean => typeof this.cluster.book.lacking(on, { from, to: this.cluster.book.last(from) }) === 'string';
    if (cannot() || on === this.slow) yield* this.install(on);
    if (this.leading === from && this.works(on) && !cannot()) yield { on, op: 'replicate', from, may: REFUSABLE };
  }

  /** What the leader has goes to others; what a majority has is committed, and applied by those who have it. */
  *spread(chance = 80): Steps {
    const from = this.leading;
    if (from === null) return;
    for (const on of this.members) if (this.draws.percent(on === this.slow ? chance / 16 : chance)) yield* this.bring(on);
    const have = this.members.filter((node) => this.works(node) && this.#hasSameEnd(node, from));
    if (!this.#isMajority(have)) return;
    for (const { index, term } of this.log(from)) this.#committed.set(index, term);
    for (const on of have) {
      if (this.cluster.running.get(on)?.commit === this.cluster.book.last(on) && this.draws.percent(90)) continue;
      yield { on, op: 'commit', to: 'last', may: REFUSABLE };
      yield { on, op: 'apply', may: ANY };
    }
  }

  // ── Snapshots and members ─────────────────────────────────────────────────────────────────────────────────

  *snapshot(on = this.draws.pick(this.nodes)): Steps {
    if (this.cluster.running.get(on)?.commit !== 0n) yield* this.takeSnapshot(on);
  }

  /** Of a node that has applied something, in this run or an earlier one. Returns the name of the snapshot. */
  *takeSnapshot(on: NodeName): Steps<string | null> {
    if (!this.works(on)) return null;
    const snapshot = this.name('state');
    const came = yield { on, op: 'snapshot.take', snapshot, may: REFUSABLE };
    if (came === null || !('ok' in came)) return null;
    this.#snapshots.push(snapshot);
    return snapshot;
  }

  *resync(on: NodeName): Steps {
    const from = yield* this.keysFor(on);
    if (from !== null && this.works(on)) yield { on, op: 'sidecar.resync', from, may: REFUSABLE };
  }

  /** Keys from the leader, then a snapshot, mostly a new one, on a disk that may fail in between. */
  *install(on: NodeName): Steps {
    if (this.leading === null || on === this.leading || !this.works(on)) return;
    if (this.draws.percent(85)) yield* this.resync(on);
    if (this.leading !== null && this.draws.percent(85)) yield* this.snapshot(this.leading);
    const snapshot = this.draws.percent(85) ? this.#snapshots.at(-1) : this.hasSnapshot ? this.draws.pick(this.#snapshots) : undefined;
    if (snapshot === undefined || !this.works(on)) return;
    const installs = function* (): Steps { yield { on, op: 'snapshot.install', snapshot, if: snapshot, may: ANY }; };
    this.recent = on;
    if (this.draws.percent(20)) yield* this.onFailingDisk(on, installs);
    else yield* installs();
  }

  /** One that lacks something gets a snapshot, and often leads next. */
  *catchUp(): Steps {
    const { leading } = this;
    const behind = leading === null ? [] : this.nodes.filter((node) => this.works(node) && !this.#hasSameEnd(node, leading));
    const on = this.draws.pick(behind.length > 0 && this.draws.percent(90) ? behind : this.nodes);
    yield* this.install(on);
    if (this.voters.includes(on) && this.draws.percent(60)) yield* this.elect(on);
  }

  /** One member goes or comes, when all is committed. */
  *member(): Steps {
    yield* this.spread(100);
    const { leading } = this;
    if (leading === null || !this.#committed.has(this.cluster.book.last(leading))) return;
    const others = this.members.filter((node) => node !== leading);
    const outside = this.nodes.filter((node) => !this.members.includes(node));
    if (outside.length > 0 && (others.length === 0 || this.draws.percent(50))) {
      const node = this.draws.pick(outside);
      if (this.draws.percent(50)) this.learners = [...this.learners, node];
      else this.voters = [...this.voters, node];
      if (!this.works(node)) yield* this.restart(node);
    } else if (others.length > 0) {
      const gone = this.draws.pick(others);
      this.voters = this.voters.filter((node) => node !== gone);
      this.learners = this.learners.filter((node) => node !== gone);
    }
    for (const node of this.nodes) if (this.works(node)) yield this.#told(node);
    yield* this.spread();
  }
}
