/** Finds or elects a leader, sends it requests, and lets them commit. The phases and the events both build on this. */
import type { NodeName } from '../../../suite/scenarios/schema.js';
import { Callers } from './callers.js';
import { ExternalLeader } from './external-leader.js';
import { Faults } from './faults.js';
import { Payloads } from './payloads.js';
import { Raft, type Progress } from './raft.js';
import { Requests } from './requests.js';
import { may, type Simulation, type Steps } from './simulation.js';
import type { Swarm } from './swarm.js';
import type { Task, Workload } from './workload.js';

export class Dispatcher {
  readonly callers: Callers;
  readonly raft: Raft;
  readonly requests: Requests;
  readonly external: ExternalLeader;
  readonly faults: Faults;
  /** How far the focus node catches up whenever the leader applies its log. */
  focusProgress: Progress = 'apply';
  readonly #sim: Simulation;
  readonly #swarm: Swarm;
  readonly #payloads: Payloads;
  /** The percentage of terms that the suite leads. */
  readonly #externalTerms: number;

  constructor(sim: Simulation) {
    this.#sim = sim;
    this.#swarm = sim.swarm;
    this.callers = new Callers(sim);
    this.raft = new Raft(sim, this.callers);
    this.#payloads = new Payloads(sim, () => this.raft.members);
    this.requests = new Requests(sim, this.raft, this.callers, this.#payloads);
    this.external = new ExternalLeader(sim, this.raft, this.#payloads);
    this.faults = new Faults(sim, this.raft);
    const { level, hasOwnWire } = sim.capabilities;
    this.#externalTerms = level === 'L1' ? 100 : hasOwnWire ? 0 : sim.swarm.pick([0, 15, 30, 60]);
  }

  /** The request may also go to an old leader, or to a follower. */
  *send(task: Task): Steps {
    const [raft, swarm] = [this.raft, this.#swarm];
    const workload = yield* this.workload();
    if (workload === null || raft.source === null) return;
    const isMisdirected = workload === this.requests && swarm.sometimes('old leaders', 25);
    yield* workload[task](isMisdirected ? swarm.pick([...raft.leaders, this.someNode()]) : raft.source);
  }

  *complete(task: Task): Steps {
    yield* this.settle();
    yield* this.send(task);
    yield* this.finishCallers();
  }

  /** Begins a term unless one has a leader. @returns the leader's workload; null if there is none */
  *workload(mayBeExternal = true): Steps<Workload | null> {
    const raft = this.raft;
    const current = (): Workload | null => raft.leader !== null ? this.requests
      : this.external.isInOffice && (mayBeExternal || this.#externalTerms === 100) ? this.external : null;
    for (const on of [this.someNode(), ...raft.voters]) {
      if (current() === null) yield* this.beginTerm(on, mayBeExternal);
    }
    return current();
  }

  beginTerm(on: NodeName, mayBeExternal = true): Steps<boolean> {
    const isExternal = this.#externalTerms === 100 || (mayBeExternal && this.#swarm.percent(this.#externalTerms));
    return isExternal ? this.external.lead(on) : this.raft.elect(on);
  }

  /** There is a leader, which has applied its log and may wrap. */
  *settle(): Steps {
    const [sim, raft] = [this.#sim, this.raft];
    yield* this.workload();
    yield* this.applyOnLeader();
    for (const caller of this.callers.waiting) {
      if (caller.kind !== 'proposal' && this.#swarm.percent(80)) yield* this.callers.advance(caller);
    }
    const on = raft.leader;
    if (on === null || !sim.hasCutover(on)) return;
    // In the published design, only a start turns on the wrap switch of a former follower (finding H1).
    const lacksWrapSwitch = sim.state(on)?.wrap === false && sim.state(on)?.cutover !== '0';
    if (sim.avoidsFlaws && lacksWrapSwitch && this.callers.waiting.length === 0) {
      yield* this.faults.restart(on);
      if (!(yield* raft.elect(on))) return;
      yield* this.applyOnLeader();
    }
    const last = sim.log(on).findLast(({ encryptionEntry, form }) => encryptionEntry || form === 'empty');
    if (last?.form === 'cutover' || this.requests.isOwnRegistration(last)) return;
    yield* this.requests.register(on);
    yield* this.applyOnLeader();
  }

  /** The leader applies its log. The others only store it, which is cheap and leaves them a backlog. */
  *applyOnLeader(): Steps {
    const raft = this.raft;
    yield* raft.commit();
    if (raft.source !== null) yield* raft.catchUp(raft.source);
    if (raft.members.includes(raft.focus)) yield* raft.catchUp(raft.focus, this.focusProgress);
  }

  /** Everything commits until no caller is left. One that still waits gets the minute that `6E-2/liveness` allows. */
  *finishCallers(): Steps {
    const [sim, callers] = [this.#sim, this.callers];
    for (let left = 2 * callers.waiting.length + 3; left > 0; left -= 1) {
      yield* this.applyOnLeader();
      const on = this.raft.leader;
      if (on === null || sim.applied(on) < sim.log(on).length) return;
      const awaitsApply = sim.state(on)?.tickets?.some(({ state }) => state === 'admitted') ?? false;
      if (callers.waiting.length === 0 && !awaitsApply) return;
      if (left === 1) yield { on, op: 'tick', ms: 60_000, may };
      for (const caller of callers.waiting) yield* callers.advance(caller);
    }
  }

  nextChange(): Task {
    const on = this.raft.source ?? this.raft.focus;
    if (this.#payloads.activeKey(on, 'raft') === undefined) return this.#swarm.percent(80) ? 'bootstrap' : 'write';
    if (!this.#sim.hasCutover(on) && this.#swarm.percent(70)) return 'cutover';
    return this.#swarm.percent(80) ? 'rotation' : 'storageCutover';
  }

  someNode(): NodeName {
    return this.#swarm.percent(65) ? this.raft.focus : this.#swarm.pick(this.raft.members);
  }

  refocus(): void {
    const [raft, swarm] = [this.raft, this.#swarm];
    const followers = raft.members.filter((node) => node !== raft.source);
    const isKept = raft.members.includes(raft.focus) && swarm.percent(70);
    if (!isKept) raft.focus = swarm.pick(followers.length > 0 && swarm.percent(80) ? followers : raft.members);
    this.focusProgress = swarm.pick(['nothing', 'nothing', 'entries', 'entries', 'commit', 'apply', 'apply'] as const);
  }
}
