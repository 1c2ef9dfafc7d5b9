/** What can happen in a round of a history. Each event is general: none is there for one known bug. */
import type { NodeName } from '../../../suite/scenarios/schema.js';
import type { Callers } from './callers.js';
import type { Dispatcher } from './dispatcher.js';
import type { Raft } from './raft.js';
import { may, type Simulation, type Steps } from './simulation.js';
import type { Swarm } from './swarm.js';
import type { Action, Task } from './workload.js';

export class Events {
  readonly #sim: Simulation;
  readonly #swarm: Swarm;
  readonly #dispatcher: Dispatcher;
  readonly #callers: Callers;
  readonly #raft: Raft;
  /** The events of this history, each repeated by its weight. */
  readonly #subset: readonly Action[];
  #hasBurst = false;

  constructor(sim: Simulation, dispatcher: Dispatcher) {
    this.#sim = sim;
    this.#swarm = sim.swarm;
    this.#dispatcher = dispatcher;
    this.#callers = dispatcher.callers;
    this.#raft = dispatcher.raft;
    this.#subset = sim.swarm.subsetOf(this.#allEvents());
  }

  /** Reads from a node, and then plays a random event once or several times. */
  *random(): Steps {
    const dispatcher = this.#dispatcher;
    const event = this.#swarm.pick(this.#subset);
    yield* dispatcher.requests.read(dispatcher.someNode());
    yield* this.#repeat(2.5, () => event(dispatcher.someNode()));
  }

  #allEvents(): [weight: number, event: Action][] {
    const [{ raft, faults }, swarm] = [this.#dispatcher, this.#swarm];
    return [
      [3, (on) => raft.replicate(on, raft.someIndex(raft.source ?? on, raft.match(on)))],
      [3, (on) => this.#commitSome(on)], [3, (on) => this.#applySome(on)],
      [4, (on) => this.#installNewest(on)], [3, (on) => raft.compact(on)], [1, (on) => raft.takeSnapshot(on)],
      [2, (on) => raft.install(on, raft.snapshots[swarm.below(raft.snapshots.length)])],
      [5, () => this.takeOver(swarm.pick(raft.voters))], [3, () => this.#diverge()], [2, () => this.#changeMembers()],
      [6, () => this.#repeat(1.4, () => this.#dispatcher.send('anything'))],
      [2, () => this.traffic()], [4, () => this.#overtake()],
      [2, () => this.#resume()], [2, () => this.#abandon()], [1, () => this.#tick()],
      [4, (on) => faults.restart(on)], [1, (on) => this.#stop(on)],
      [swarm.has('damage', 35) ? 3 : 0, (on) => faults.backUpOrRestore(on)],
      [swarm.has('damage', 35) ? 1 : 0, () => faults.startWithoutKek(swarm.pick(raft.nodes))],
    ];
  }

  // ── Leaders ──────────────────────────────────────────────────────────────────────────────────────────────

  /** Another node leads, if possible without the newest entries. The old leader gets the focus. */
  *depose(): Steps {
    const dispatcher = this.#dispatcher;
    const raft = this.#raft;
    const old = raft.source;
    if (old === null) return;
    yield* dispatcher.requests.read(old);
    dispatcher.refocus();
    raft.focus = old;
    const [next = old] = this.#swarm.shuffled(raft.voters).filter((node) => node !== old)
      .sort((one, other) => Number(raft.wins(other)) - Number(raft.wins(one)));
    yield* dispatcher.beginTerm(next);
  }

  /** A node leads with whatever it has applied, and is asked at once. */
  *takeOver(on: NodeName): Steps {
    const [dispatcher, raft, swarm] = [this.#dispatcher, this.#raft, this.#swarm];
    yield* raft.catchUp(on, swarm.pick(['nothing', 'nothing', 'nothing', 'entries', 'apply'] as const));
    if (!(yield* dispatcher.beginTerm(on, false))) return;
    if (swarm.percent(45)) yield* dispatcher.settle();
    if (raft.leader === on && swarm.sometimes('retries', 70)) yield* dispatcher.requests.retry(on);
    if (swarm.percent(50)) yield* dispatcher.send('anything');
    if (swarm.percent(70)) yield* dispatcher.send('write');
    const conflicting = raft.members.find((node) => raft.match(node) < this.#sim.log(node).length);
    if (conflicting === undefined || swarm.percent(30)) return;
    raft.focus = conflicting;
    yield* raft.replicate(conflicting, raft.someIndex(on, raft.match(conflicting)));
  }

  /** Leaders follow each other, and each leaves a tail that no quorum has. */
  *#diverge(): Steps {
    const [dispatcher, raft, swarm] = [this.#dispatcher, this.#raft, this.#swarm];
    for (let terms = swarm.between(1, 3); terms > 0 && this.#sim.hasRoom; terms -= 1) {
      if (swarm.percent(60)) yield* dispatcher.settle();
      const tasks = Array.from({ length: swarm.between(1, 5) }, () => swarm.pick<Task>(['write', 'lease', 'anything']));
      tasks.splice(swarm.below(tasks.length + 1), 0, dispatcher.nextChange());
      for (const task of tasks) yield* dispatcher.send(task);
      const follower = swarm.pick(raft.members);
      if (swarm.percent(50)) {
        yield* raft.replicate(follower, raft.someIndex(raft.source ?? follower, raft.match(follower)));
      }
      yield* this.depose();
    }
  }

  // ── Requests ─────────────────────────────────────────────────────────────────────────────────────────────

  /** Sends a few requests, and lets each commit. */
  *traffic(): Steps {
    const [dispatcher, swarm] = [this.#dispatcher, this.#swarm];
    yield* dispatcher.settle();
    if (this.#raft.source !== null && swarm.percent(40)) yield* this.#raft.takeSnapshot(this.#raft.source);
    if (swarm.has('leases')) yield* dispatcher.send('lease');
    const task = swarm.pick<Task>(['write', 'rotation', 'rotation', 'anything', 'anything']);
    for (let left = swarm.heavyTail(1.5, 20); left > 0 && this.#sim.hasRoom; left -= 1) {
      yield* dispatcher.send(task);
      yield* dispatcher.settle();
    }
  }

  *burst(): Steps {
    if (this.#hasBurst || !this.#swarm.sometimes('bursts', 50)) return;
    this.#hasBurst = true;
    const { external, raft: { source } } = this.#dispatcher;
    // The suite appends a burst in one step, which is much cheaper.
    const isExternal = !this.#sim.capabilities.hasOwnWire && this.#swarm.percent(55);
    if (isExternal && source !== null && !external.isInOffice) yield* external.lead(source);
    const before = this.#sim.length;
    yield* this.#dispatcher.send('burst');
    this.#sim.maxLength += this.#sim.length - before;
  }

  /** A request pauses before its append. Meanwhile another takes effect, or the membership changes. */
  *#overtake(): Steps {
    const [dispatcher, swarm] = [this.#dispatcher, this.#swarm];
    yield* dispatcher.settle();
    const earlier = this.#callers.waiting;
    const task = swarm.pick<Task>(['write', 'anything', 'anything', dispatcher.nextChange()]);
    yield* this.#callers.paused(dispatcher.send(task));
    const paused = this.#callers.waiting.filter((caller) => !earlier.includes(caller));
    for (const caller of paused) if (swarm.percent(60)) yield* this.#callers.prepare(caller);
    if (swarm.percent(30)) yield* this.#changeMembers();
    else yield* dispatcher.send(swarm.pick<Task>(['rotation', 'anything', dispatcher.nextChange()]));
    yield* dispatcher.applyOnLeader();
    for (const caller of paused) yield* this.#callers.advance(caller);
  }

  *#resume(): Steps {
    const waiting = this.#swarm.shuffled(this.#callers.waiting);
    for (const caller of waiting) if (this.#swarm.percent(70)) yield* this.#callers.advance(caller);
  }

  *#abandon(): Steps {
    const swarm = this.#swarm;
    if (this.#callers.waiting.length === 0) yield* this.#callers.paused(this.#dispatcher.send('anything'));
    const [caller] = swarm.shuffled(this.#callers.waiting);
    const isInOffice = caller?.on === this.#raft.leader && caller.term === this.#sim.term;
    if (caller !== undefined) yield* this.#callers.abandon(caller, isInOffice && swarm.sometimes('drops', 50));
  }

  *#tick(): Steps {
    const on = this.#raft.leader;
    if (on !== null) yield { on, op: 'tick', ms: this.#swarm.pick([1, 1000, 10_000, 60_000]), may };
  }

  // ── Replication ──────────────────────────────────────────────────────────────────────────────────────────

  *#commitSome(on: NodeName): Steps {
    const raft = this.#raft;
    yield* raft.commit(raft.someIndex(raft.source ?? on, raft.committed.length));
    yield* raft.catchUp(on, 'commit');
  }

  *#applySome(on: NodeName): Steps {
    yield* this.#raft.learn(on);
    yield* this.#raft.apply(on, this.#raft.someIndex(on, this.#sim.applied(on)));
  }

  *#installNewest(preferred: NodeName): Steps {
    const [sim, raft, swarm] = [this.#sim, this.#raft, this.#swarm];
    const from = swarm.percent(80) ? raft.source : swarm.pick(raft.members);
    if (from === null) return;
    if (swarm.percent(50)) yield* this.#applySome(from);
    const on = [preferred, ...raft.members].find((node) => sim.works(node) && sim.applied(node) < sim.applied(from));
    if (on === undefined) return;
    // The entries after a snapshot may overtake it.
    if (swarm.percent(35)) yield* raft.replicate(on);
    raft.focus = on;
    yield* raft.install(on, yield* raft.takeSnapshot(from));
  }

  // ── Nodes ────────────────────────────────────────────────────────────────────────────────────────────────

  /** One node changes its role. If a second follows at once, the cluster may have the same size as before. */
  *#changeMembers(): Steps {
    const [raft, swarm] = [this.#raft, this.#swarm];
    const { leader } = raft;
    if (leader !== null && swarm.percent(25)) {
      yield* raft.tellMembers(leader, true);
      yield* this.#resume();
      yield* raft.tellMembers(leader);
    }
    for (const node of swarm.shuffled(raft.nodes).slice(0, swarm.between(1, 2))) {
      const roles = raft.members.includes(node)
        ? ['voter', 'learner', 'gone', 'gone'] as const : ['voter', 'learner'] as const;
      yield* raft.changeMember(node, swarm.pick(roles));
    }
  }

  *#stop(on: NodeName): Steps {
    yield { on, op: 'close' };
  }

  *#repeat(shape: number, action: () => Steps<unknown>): Steps {
    for (let left = this.#swarm.heavyTail(shape, 40); left > 0 && this.#sim.hasRoom; left -= 1) yield* action();
  }
}
