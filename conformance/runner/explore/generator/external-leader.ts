/**
 * The suite as a leader: it writes the entries of a term itself. At level L1 it leads every term.
 *
 * Each entry has the form that its index demands. Unlike a repaired leader, the suite may append a key entry that every
 * replica has to reject, as an older release would.
 */
import type { NodeName, Payload, ScenarioEntry } from '../../../suite/scenarios/schema.js';
import { ADD_N2 } from '../../../suite/tables/entries.js';
import type { Payloads } from './payloads.js';
import type { Raft } from './raft.js';
import { may, type Simulation, type Steps } from './simulation.js';
import type { Action, Workload } from './workload.js';

/** The suite's node id in nonces and registry rows. That node is never started. */
const LEADER = 'n9';

export class ExternalLeader implements Workload {
  readonly #sim: Simulation;
  readonly #raft: Raft;
  readonly #payloads: Payloads;
  readonly #actions: readonly Action[];
  #term = 0;

  constructor(sim: Simulation, raft: Raft, payloads: Payloads) {
    this.#sim = sim;
    this.#raft = raft;
    this.#payloads = payloads;
    this.#actions = sim.swarm.subsetOf<Action>([
      [5, (on) => this.write(on)], [3, (on) => this.lease(on)], [4, (on) => this.rotation(on)],
      [2, (on) => this.cutover(on)], [2, (on) => this.storageCutover(on)], [1, (on) => this.bootstrap(on)],
      [3, (on) => this.#registration(on)], [2, (on) => this.#entryWithoutProposal(on)],
    ]);
  }

  /** Does the suite lead the newest term? */
  get isInOffice(): boolean {
    const { source } = this.#raft;
    return this.#term === this.#sim.term && source !== null && this.#sim.works(source);
  }

  /** Begins a term, with the log of this node. */
  *lead(on: NodeName): Steps<boolean> {
    const sim = this.#sim;
    if (sim.logState(on) === null || !(yield* this.#raft.beginTerm(on))) return false;
    this.#term = sim.term;
    yield { on, op: 'role', is: 'follower', term: `${sim.term}`, may };
    yield* this.#append(on, [{ empty: true }]);
    return this.isInOffice;
  }

  *anything(on: NodeName): Steps {
    yield* this.#sim.swarm.pick(this.#actions)(on);
  }

  write(on: NodeName): Steps {
    return this.#propose(on, [this.#payloads.write(this.#sim.hasCutover(on))]);
  }

  lease(on: NodeName): Steps {
    return this.#propose(on, [this.#payloads.lease()]);
  }

  burst(on: NodeName): Steps {
    const { swarm } = this.#sim;
    const length = swarm.aboveAPowerOfTwo([2, 4, 5, 6, 6, 7, 7, 8, 8]);
    const payloadAt = (at: number): Payload => swarm.percent(5) ? this.#payloads.lease() : { text: `${at % 10}` };
    return this.#propose(on, Array.from({ length }, (_, at) => payloadAt(at)));
  }

  *bootstrap(on: NodeName): Steps {
    const isFirst = this.#payloads.activeKey(on, 'raft') === undefined;
    if (isFirst || this.#sim.isRepaired) yield* this.#propose(on, [{ bootstrap: this.#payloads.bootstrap(on) }]);
  }

  *rotation(on: NodeName): Steps {
    const rotation = this.#payloads.rotation(on, LEADER);
    if (rotation !== null) yield* this.#afterBootstrap(on, { rotation });
  }

  *storageCutover(on: NodeName): Steps {
    if (!this.#payloads.encryptsStorage) return;
    yield* this.#afterBootstrap(on, { storage_cutover: this.#payloads.cutover(on, 'storage', LEADER) });
  }

  *cutover(on: NodeName): Steps {
    if (!this.#sim.hasCutover(on)) {
      yield* this.#afterBootstrap(on, { cutover: this.#payloads.cutover(on, 'raft', LEADER) });
    }
  }

  #registration(on: NodeName): Steps {
    return this.#afterBootstrap(on, { registration: this.#payloads.registration(on) });
  }

  /** A membership change, or data that the apply hook skips. */
  #entryWithoutProposal(on: NodeName): Steps {
    return this.#append(on, [this.#sim.swarm.pick([{ membership: ADD_N2 }, { raw: 'ff' }])]);
  }

  *#afterBootstrap(on: NodeName, payload: Payload): Steps {
    const mayComeFirst = this.#sim.isRepaired && this.#sim.swarm.percent(20);
    if (this.#payloads.activeKey(on, 'raft') !== undefined || mayComeFirst) yield* this.#propose(on, [payload]);
  }

  /** Only the last payload may be a key entry, since that can change the form of the next. */
  *#propose(on: NodeName, payloads: readonly Payload[]): Steps {
    const state = this.#sim.logState(on);
    if (state === null) return;
    // A leader wraps under the key that it has applied, so entries after a rotation may still have the old one.
    const applied = this.#sim.swarm.sometimes('old keys', 70) ? this.#sim.logState(on, this.#sim.applied(on)) : null;
    const key = state.cutover > 0n ? (applied?.active ?? state.active)?.raft.name : undefined;
    const entryOf = (payload: Payload): ScenarioEntry =>
      key === undefined ? { plain: payload } : { sealed: { payload, key, node: LEADER } };
    yield* this.#append(on, payloads.map(entryOf));
  }

  *#append(on: NodeName, written: readonly ScenarioEntry[]): Steps {
    const sim = this.#sim;
    if (!this.isInOffice) return;
    const entries = written.map((entry) => {
      const name = sim.name('w');
      sim.entries[name] = entry;
      return name;
    });
    yield { on, op: 'append', entries, term: `${this.#term}`, may };
  }
}
