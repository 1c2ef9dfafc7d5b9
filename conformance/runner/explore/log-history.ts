/**
 * A history of replicas of which none leads (level L1): the suite writes the log, as a correct leader would, and gives it to them piece by piece.
 * The leader is a node that is not there. What it had not committed may be gone in the next term.
 */
import type { Draws } from '../../shared/faults/draws.js';
import type { Cluster } from '../cluster/cluster.js';
import type { NodeName, Payload, ScenarioEntry } from '../../suite/scenarios/schema.js';
import { ANY, KEYS, REFUSABLE, Story, type Steps } from './story.js';

const MOVES = 40;
const MOVES_WITH_REJECTED_ENTRIES = 6;
/** The nodes that lead, in turn. */
const LEADERS: readonly NodeName[] = ['n8', 'n9'];

interface Written { readonly name: string; readonly term: number; readonly payload: Payload | null }

export class LogHistory extends Story {
  readonly #writes: (name: string, entry: ScenarioEntry) => void;
  #log: readonly Written[] = [];
  #committed = 0;
  #term = 0;
  /** Nodes whose disks have failed. Their logs may end anywhere, so each append to them names its index. */
  readonly #failed = new Set<NodeName>();
  /** Another key that may have the id of one that was lost. */
  #again: string | null = null;

  /** @param writes takes the entries down, before a step names them */
  constructor(draws: Draws, cluster: Cluster, most: number, writes: (name: string, entry: ScenarioEntry) => void) {
    super(draws, cluster, Math.min(most, 3));
    this.#writes = writes;
  }

  *steps(): Steps {
    for (const node of this.nodes) yield* this.start(node);
    this.#leads();
    // A long life before the first keys.
    for (let left = this.draws.pick([0, 0, 4]); left > 0; left -= 1) {
      yield* this.goesOn(this.draws.pick(this.nodes));
      yield* this.compact();
    }
    if (this.draws.percent(90)) this.#bootstrap();
    if (this.draws.percent(50)) this.#cutover();
    yield* this.moves([
      [6, () => this.#some(() => this.#write())], [2, () => this.#some(() => this.#lease())], [2, () => this.#some(() => this.#register())], [6, () => this.#some(() => this.#rotate())],
      [1, () => this.#some(() => this.#bootstrap())], [1, () => this.#some(() => this.#storage())], [2, () => this.#some(() => this.#cutover())], [2, () => this.#some(() => this.#leads())],
      [6, () => this.#gets()], [4, () => this.restart()], [1, () => this.stop()], [2, () => this.compact()], [2, () => this.files()], [1, () => this.backup()], [1, () => this.#header()], [2, () => this.#failing()],
    ], MOVES);
    for (let twice = 2; twice > 0; twice -= 1) {
      this.#write();
      this.#committed = this.#log.length;
      for (const node of this.nodes) yield* this.restart(node);
      for (const node of this.nodes) yield* this.#gets(node);
    }
  }

  /**
   * A history with key entries that every replica rejects, as a leader without repair/refuse-before-append may append
   * them. Then each replica gets its first state back, and replays the log beside its newest sidecar.
   */
  *stepsWithRejectedEntries(): Steps {
    const backups = this.nodes.map((on) => ({ on, copy: this.name('copy') }));
    for (const { on, copy } of backups) {
      yield* this.start(on);
      yield* this.stop(on);
      yield { on, file: 'fsm', edit: { keep: copy } };
      yield* this.start(on);
    }
    this.#leads();
    if (this.draws.percent(50)) this.#rejected();
    this.#bootstrap();
    if (this.draws.percent(70)) this.#rejected();
    const writes = [this.#rejected, this.#write, this.#register, this.#rotate, this.#storage, this.#cutover];
    yield* this.moves([
      ...writes.map((write) => [1, () => this.#some(() => write.call(this))] as const),
      [1, () => this.restart()],
    ], MOVES_WITH_REJECTED_ENTRIES);
    // This raises the sidecar's applied index above all rejected entries.
    this.#rotate();
    for (const { on, copy } of backups) {
      yield* this.goesOn(on);
      yield* this.stop(on);
      yield { on, file: 'fsm', edit: { restore: copy } };
      yield* this.start(on);
      yield* this.goesOn(on);
    }
  }

  protected stopped(): void { /* No node leads. */ }

  *start(node: NodeName): Steps {
    yield { on: node, op: 'open', may: REFUSABLE };
    if (this.draws.percent(70)) yield* this.#applies(node);
  }

  // ── What stands in the log ────────────────────────────────────────────────────────────────────────────────

  get #leader(): NodeName { return LEADERS[this.#term % LEADERS.length] ?? 'n9'; }
  #payloads(): readonly Payload[] { return this.#log.flatMap(({ payload }) => payload ?? []); }
  /** The active key of a purpose; null before the first keys. */
  #active(purpose: 'raft' | 'storage'): string | null {
    return this.#payloads().reduce<string | null>((key, payload) => 'bootstrap' in payload ? payload.bootstrap[purpose] : 'rotation' in payload && payload.rotation.purpose === purpose ? payload.rotation.key : key, null);
  }

  #append(payload: Payload | null, plain = false): void {
    const name = this.name('e');
    const key = this.#payloads().some((one) => 'cutover' in one) && !plain ? this.#active('raft') : null;
    this.#writes(name, payload === null ? { empty: true } : key === null ? { plain: payload } : { sealed: { payload, key, node: this.#leader, epoch: this.#term } });
    this.#log = [...this.#log, { name, term: this.#term, payload }];
  }

  /** Another leader: what was not committed is kept in part. */
  #leads(): void {
    const kept = this.draws.between(this.#committed, this.#log.length);
    const lost = this.#log.slice(kept).flatMap(({ payload }) => payload !== null && 'rotation' in payload && payload.rotation.purpose === 'raft' ? [payload.rotation.key.replace(/^\w+/, 'again')] : []);
    this.#again = lost.find((key) => key in KEYS) ?? this.#again;
    this.#log = this.#log.slice(0, kept);
    this.#term += 1;
    this.#append(null);
  }

  get #proposer(): { readonly node: NodeName; readonly epoch: number } { return { node: this.#leader, epoch: this.#term }; }
  #write(): void { this.#append({ text: this.text() }); }
  #lease(): void { this.#append({ lease: `${this.draws.between(1, 90) * 1000}` }); }
  #register(): void {
    const key = this.#active(this.draws.percent(80) ? 'raft' : 'storage');
    if (key !== null) this.#append({ registration: { key, ...this.#proposer } });
  }
  #bootstrap(): void {
    if (this.#active('raft') !== null) return;
    const writers = [...this.nodes, ...LEADERS].flatMap((node) => ['storage-1', 'raft-1'].map((key) => ({ key, node, epoch: 0 })));
    this.#append({ bootstrap: { storage: 'storage-1', raft: 'raft-1', writers } });
  }
  #rotate(): void {
    if (this.#active('raft') === null) return;
    const purpose = this.draws.percent(80) ? 'raft' : 'storage';
    const drawn = purpose === 'raft' && this.#again !== null ? this.#again : this.freshKey(purpose);
    if (purpose === 'raft') this.#again = null;
    // The last key is repeated once the keys have run out. A correct leader never gives its id to another key.
    const logged = this.#payloads().flatMap((payload) => 'rotation' in payload ? payload.rotation.key : []);
    const key = logged.find((other) => KEYS[other] === KEYS[drawn]) ?? drawn;
    this.#append({ rotation: { key, purpose, proposer: this.#proposer } });
  }
  #storage(): void {
    const key = this.#active('storage');
    if (key !== null) this.#append({ storage_cutover: { key, proposer: this.#proposer } });
  }
  /** A rotation before the bootstrap, or a second bootstrap. Later entries are written as if it were not there. */
  #rejected(): void {
    const [storage, raft] = ['rejected-storage', 'rejected-raft'];
    const writers = [storage, raft].map((key) => ({ key, ...this.#proposer }));
    this.#append(this.#active('raft') === null
      ? { rotation: { key: storage, purpose: 'storage', proposer: this.#proposer } }
      : { bootstrap: { storage, raft, writers } });
    this.#log = this.#log.map((entry) => entry === this.#log.at(-1) ? { ...entry, payload: null } : entry);
  }
  #cutover(): void {
    const key = this.#active('raft');
    if (key !== null && !this.#payloads().some((one) => 'cutover' in one)) this.#append({ cutover: { key, proposer: this.#proposer } }, true);
  }

  // ── What replicas get of it ───────────────────────────────────────────────────────────────────────────────

  /** Something is written, and mostly some replica gets it. */
  *#some(write: () => void): Steps {
    write();
    if (this.draws.percent(40)) this.#committed = this.draws.between(this.#committed, this.#log.length);
    if (this.draws.percent(60)) yield* this.#gets();
  }

  protected *goesOn(on: NodeName): Steps {
    this.#write();
    this.#committed = this.#log.length;
    yield* this.#gets(on);
  }

  *#gets(on = this.draws.pick(this.nodes)): Steps {
    if (!this.works(on)) return;
    const own = this.log(on);
    const from = this.#log.findIndex(({ name }, at) => own[at]?.entry !== name);
    const lacks = from === -1 ? [] : this.#log.slice(from, this.draws.percent(80) ? undefined : from + 1);
    for (let at = 0; at < lacks.length;) {
      const { term } = lacks[at] as Written;
      const behind = lacks.findIndex((one, place) => place > at && one.term !== term);
      const some = lacks.slice(at, behind === -1 ? undefined : behind);
      yield { on, op: 'append', entries: some.map(({ name }) => name), ...((at === 0 && from < own.length) || this.#failed.has(on)) && { at: `${from + at + 1}` }, term: `${term}`, may: REFUSABLE };
      at += some.length;
    }
    yield* this.#applies(on);
  }

  /** Up to what is committed, as far as the replica has it. */
  *#applies(on: NodeName): Steps {
    const known = this.#log.slice(0, this.#committed).findLast(({ name }, _at) => this.log(on).some(({ entry }) => entry === name));
    if (known === undefined || !this.works(on)) return;
    yield { on, op: 'commit', to: known.name, may: REFUSABLE };
    yield { on, op: 'apply', ...this.draws.percent(10) && { step: true as const }, may: ANY };
  }

  *#header(on = this.draws.pick(this.nodes)): Steps { if (this.works(on)) yield { on, op: 'snapshot.header' }; }
  *#failing(): Steps {
    const on = this.draws.pick(this.nodes);
    if (!this.works(on)) return;
    this.#failed.add(on);
    yield* this.onFailingDisk(on, () => this.#gets(on));
  }
}
