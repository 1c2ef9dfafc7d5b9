/**
 * Generates one random history: a cluster gets its keys, goes through a few rounds of faults, and heals.
 *
 * In each round a key entry or a cutover entry is appended, and events happen before every node has applied it. Stale
 * in-memory state shows only when a node leads, so a round usually ends by electing the focus: the node that most
 * events target.
 */
import type { NodeName } from '../../../suite/scenarios/schema.js';
import { Callers } from './callers.js';
import { ExternalLeader } from './external-leader.js';
import { Faults } from './faults.js';
import { Payloads } from './payloads.js';
import { Raft, type Progress } from './raft.js';
import { Requests } from './requests.js';
import { may, type Simulation, type Steps } from './simulation.js';
import type { Swarm } from './swarm.js';
import type { Action, Workload } from './workload.js';

/** After this number of operations, not counting bursts, no further round or repetition begins. */
const LENGTH = 210;

type Task = keyof Workload;

export class HistoryGenerator {
  readonly #sim: Simulation;
  readonly #swarm: Swarm;
  readonly #callers: Callers;
  readonly #raft: Raft;
  readonly #payloads: Payloads;
  readonly #requests: Requests;
  readonly #external: ExternalLeader;
  readonly #faults: Faults;
  readonly #events: readonly Action[];
  /** The percentage of terms that the suite leads. */
  readonly #externalTerms: number;
  /** How far the focus node catches up whenever the leader applies its log. */
  #focusProgress: Progress = 'apply';
  #maxLength = LENGTH;
  #hasBurst = false;

  constructor(sim: Simulation) {
    this.#sim = sim;
    this.#swarm = sim.swarm;
    this.#callers = new Callers(sim);
    this.#raft = new Raft(sim, this.#callers);
    this.#payloads = new Payloads(sim, () => this.#raft.members);
    this.#requests = new Requests(sim, this.#raft, this.#callers, this.#payloads);
    this.#external = new ExternalLeader(sim, this.#raft, this.#payloads);
    this.#faults = new Faults(sim, this.#raft);
    const { level, hasOwnWire } = sim.capabilities;
    this.#externalTerms = level === 'L1' ? 100 : hasOwnWire ? 0 : sim.swarm.pick([0, 15, 30, 60]);
    this.#events = sim.swarm.subsetOf(this.#allEvents());
  }

  steps(): Steps {
    return this.#faults.within(this.#phases());
  }

  #allEvents(): [weight: number, event: Action][] {
    const [raft, faults, swarm] = [this.#raft, this.#faults, this.#swarm];
    return [
      [3, (on) => raft.replicate(on, raft.someIndex(raft.source ?? on, raft.match(on)))],
      [3, (on) => this.#commitSome(on)], [3, (on) => this.#applySome(on)],
      [4, (on) => this.#installNewest(on)], [3, (on) => raft.compact(on)], [1, (on) => raft.takeSnapshot(on)],
      [2, (on) => raft.install(on, raft.snapshots[swarm.below(raft.snapshots.length)])],
      [5, () => this.#takeOver(swarm.pick(raft.voters))], [3, () => this.#diverge()], [2, () => this.#changeMembers()],
      [6, () => this.#repeat(1.4, () => this.#send('anything'))],
      [2, () => this.#traffic()], [4, () => this.#overtake()],
      [2, () => this.#resume()], [2, () => this.#abandon()], [1, () => this.#tick()],
      [4, (on) => faults.restart(on)], [1, (on) => this.#stop(on)],
      [swarm.has('damage', 35) ? 3 : 0, (on) => faults.backUpOrRestore(on)],
      [swarm.has('damage', 35) ? 1 : 0, () => faults.startWithoutKek(swarm.pick(raft.nodes))],
    ];
  }

  // ── The phases ────────────────────────────────────────────────────────────────────────────────────────────

  *#phases(): Steps {
    const swarm = this.#swarm;
    for (const on of this.#raft.members) yield* this.#raft.start(on);
    this.#refocus();
    if (swarm.has('damage', 35)) yield* this.#faults.backUpOrRestore(this.#raft.focus);
    if (swarm.percent(20)) yield* this.#traffic();
    if (swarm.percent(88)) {
      yield* this.#complete('bootstrap');
      const tasks = swarm.shuffled<Task>(['rotation', 'storageCutover', 'cutover']);
      for (const task of tasks) if (swarm.percent(33)) yield* this.#complete(task);
    }
    swarm.isCalm = false;
    for (let left = swarm.between(2, 4); left > 0 && this.#hasRoom; left -= 1) yield* this.#round();
    swarm.isCalm = true;
    yield* this.#heal();
  }

  *#round(): Steps {
    const [raft, swarm] = [this.#raft, this.#swarm];
    if (swarm.percent(raft.leader === raft.focus ? 60 : 25)) yield* this.#depose();
    else this.#refocus();

    // 1. The leader appends a change, amid other entries.
    yield* this.#traffic();
    const burstsFirst = swarm.percent(70);
    if (burstsFirst) yield* this.#burst();
    yield* this.#send(this.#nextChange());
    if (!burstsFirst) yield* this.#burst();
    for (let left = swarm.pick([0, 1, 1, 2, 3]); left > 0; left -= 1) {
      yield* this.#send(swarm.pick(['write', 'anything']));
    }

    // 2. It commits, stays uncommitted, or is lost with its leader.
    const fate = swarm.pick(['committed', 'committed', 'held', 'held', 'lost']);
    const uncommitted = this.#sim.log(raft.source ?? raft.focus).slice(raft.committed.length);
    if (fate === 'held') raft.heldEntry = uncommitted.findLast(({ encryptionEntry }) => encryptionEntry)?.entry;
    if (fate === 'lost') {
      yield* this.#depose();
      this.#focusProgress = 'nothing';
      yield* this.#traffic();
    }
    yield* raft.commit();
    for (const on of raft.members) {
      if (swarm.percent(70)) yield* raft.catchUp(on, on === raft.focus ? this.#focusProgress : 'entries');
    }

    // 3. Random events from this history's subset.
    for (let left = swarm.between(2, 9); left > 0 && this.#hasRoom; left -= 1) {
      const event = swarm.pick(this.#events);
      yield* this.#requests.read(this.#someNode());
      yield* this.#repeat(2.5, () => event(this.#someNode()));
    }
    if (swarm.percent(75)) yield* this.#takeOver(raft.focus);
    raft.heldEntry = undefined;
  }

  /** Every member runs, and two leaders in turn have to serve. Then all restart, and catch up. */
  *#heal(): Steps {
    const [sim, raft, swarm] = [this.#sim, this.#raft, this.#swarm];
    this.#focusProgress = 'nothing';
    for (const on of raft.members) if (!sim.works(on)) yield* this.#faults.restart(on);
    yield* this.#workload(false);
    for (const on of raft.leaders) if (on !== raft.leader) yield* raft.stepDown(on);
    for (const caller of this.#callers.waiting.filter(({ term }) => term !== sim.term)) {
      yield* this.#callers.abandon(caller);
      this.#callers.forget(caller);
    }
    yield* this.#serve();

    // Electing every node would be too slow, so only one more leads.
    const others = [raft.focus, ...swarm.shuffled(raft.voters)].filter((on) =>
      on !== raft.source && raft.voters.includes(on));
    const [next = raft.source ?? raft.focus] = others;
    if (swarm.percent(60)) yield* raft.catchUp(next);
    if (yield* this.#beginTerm(next, false)) yield* this.#serve();
    if (!sim.avoidsFlaws && swarm.percent(30)) yield* this.#failKeyChange();

    for (const on of raft.members) yield* raft.catchUp(on);
    yield* this.#faults.restoreOldest();
    for (const on of raft.members) {
      if (swarm.percent(20)) yield* raft.compact(on);
      if (on === raft.focus || swarm.percent(60)) yield* this.#faults.restart(on);
    }
  }

  /** The faults of a history are often used up early. This one hits a leader with a long past, at a rotation. */
  *#failKeyChange(): Steps {
    yield* this.#send('rotation');
    yield* this.#raft.commit();
    const on = this.#raft.source;
    if (on !== null) yield* this.#faults.failApply(on);
  }

  /** The leader answers every caller, takes a write, and serves an operator. */
  *#serve(): Steps {
    const [raft, swarm, requests] = [this.#raft, this.#swarm, this.#requests];
    yield* this.#finishCallers();
    yield* this.#settle();
    yield* this.#send('write');
    const on = raft.leader;
    if (on !== null) {
      for (let left = swarm.has('odd payloads') ? 2 : 0; left > 0; left -= 1) yield* requests.write(on, true);
      yield* requests.askForKeys(on, this.#someNode());
      if (swarm.percent(70)) yield* swarm.pick<Action>([
        () => requests.retry(on), () => requests.retry(on), () => requests.rotation(on),
        () => requests.cutover(on), () => requests.storageCutover(on),
      ])(on);
    }
    yield* this.#finishCallers();
  }

  // ── Leaders ───────────────────────────────────────────────────────────────────────────────────────────────

  /** Begins a term unless one has a leader. @returns the leader's workload; null if there is none */
  *#workload(mayBeExternal = true): Steps<Workload | null> {
    const raft = this.#raft;
    const current = (): Workload | null => raft.leader !== null ? this.#requests
      : this.#external.isInOffice && (mayBeExternal || this.#externalTerms === 100) ? this.#external : null;
    for (const on of [this.#someNode(), ...raft.voters]) {
      if (current() === null) yield* this.#beginTerm(on, mayBeExternal);
    }
    return current();
  }

  #beginTerm(on: NodeName, mayBeExternal = true): Steps<boolean> {
    const isExternal = this.#externalTerms === 100 || (mayBeExternal && this.#swarm.percent(this.#externalTerms));
    return isExternal ? this.#external.lead(on) : this.#raft.elect(on);
  }

  /** The request may also go to an old leader, or to a follower. */
  *#send(task: Task): Steps {
    const [raft, swarm] = [this.#raft, this.#swarm];
    const workload = yield* this.#workload();
    if (workload === null || raft.source === null) return;
    const isMisdirected = workload === this.#requests && swarm.sometimes('old leaders', 25);
    yield* workload[task](isMisdirected ? swarm.pick([...raft.leaders, this.#someNode()]) : raft.source);
  }

  /** Another node leads, if possible without the newest entries. The old leader gets the focus. */
  *#depose(): Steps {
    const raft = this.#raft;
    const old = raft.source;
    if (old === null) return;
    yield* this.#requests.read(old);
    this.#refocus();
    raft.focus = old;
    const [next = old] = this.#swarm.shuffled(raft.voters).filter((node) => node !== old)
      .sort((one, other) => Number(raft.wins(other)) - Number(raft.wins(one)));
    yield* this.#beginTerm(next);
  }

  /** A node leads with whatever it has applied, and is asked at once. */
  *#takeOver(on: NodeName): Steps {
    const [raft, swarm] = [this.#raft, this.#swarm];
    yield* raft.catchUp(on, swarm.pick(['nothing', 'nothing', 'nothing', 'entries', 'apply'] as const));
    if (!(yield* this.#beginTerm(on, false))) return;
    if (swarm.percent(45)) yield* this.#settle();
    if (raft.leader === on && swarm.sometimes('retries', 70)) yield* this.#requests.retry(on);
    if (swarm.percent(50)) yield* this.#send('anything');
    if (swarm.percent(70)) yield* this.#send('write');
    const conflicting = raft.members.find((node) => raft.match(node) < this.#sim.log(node).length);
    if (conflicting === undefined || swarm.percent(30)) return;
    raft.focus = conflicting;
    yield* raft.replicate(conflicting, raft.someIndex(on, raft.match(conflicting)));
  }

  /** Leaders follow each other, and each leaves a tail that no quorum has. */
  *#diverge(): Steps {
    const [raft, swarm] = [this.#raft, this.#swarm];
    for (let terms = swarm.between(1, 3); terms > 0 && this.#hasRoom; terms -= 1) {
      if (swarm.percent(60)) yield* this.#settle();
      const tasks = Array.from({ length: swarm.between(1, 5) }, () => swarm.pick<Task>(['write', 'lease', 'anything']));
      tasks.splice(swarm.below(tasks.length + 1), 0, this.#nextChange());
      for (const task of tasks) yield* this.#send(task);
      const follower = swarm.pick(raft.members);
      if (swarm.percent(50)) {
        yield* raft.replicate(follower, raft.someIndex(raft.source ?? follower, raft.match(follower)));
      }
      yield* this.#depose();
    }
  }

  // ── Requests ──────────────────────────────────────────────────────────────────────────────────────────────

  #nextChange(): Task {
    const on = this.#raft.source ?? this.#raft.focus;
    if (this.#payloads.activeKey(on, 'raft') === undefined) return this.#swarm.percent(80) ? 'bootstrap' : 'write';
    if (!this.#sim.hasCutover(on) && this.#swarm.percent(70)) return 'cutover';
    return this.#swarm.percent(80) ? 'rotation' : 'storageCutover';
  }

  /** Sends a few requests, and lets each commit. */
  *#traffic(): Steps {
    const swarm = this.#swarm;
    yield* this.#settle();
    if (this.#raft.source !== null && swarm.percent(40)) yield* this.#raft.takeSnapshot(this.#raft.source);
    if (swarm.has('leases')) yield* this.#send('lease');
    const task = swarm.pick<Task>(['write', 'rotation', 'rotation', 'anything', 'anything']);
    for (let left = swarm.heavyTail(1.5, 20); left > 0 && this.#hasRoom; left -= 1) {
      yield* this.#send(task);
      yield* this.#settle();
    }
  }

  *#burst(): Steps {
    if (this.#hasBurst || !this.#swarm.sometimes('bursts', 50)) return;
    this.#hasBurst = true;
    const { source } = this.#raft;
    // The suite appends a burst in one step, which is much cheaper.
    const isExternal = !this.#sim.capabilities.hasOwnWire && this.#swarm.percent(55);
    if (isExternal && source !== null && !this.#external.isInOffice) yield* this.#external.lead(source);
    const before = this.#sim.length;
    yield* this.#send('burst');
    this.#maxLength += this.#sim.length - before;
  }

  *#complete(task: Task): Steps {
    yield* this.#settle();
    yield* this.#send(task);
    yield* this.#finishCallers();
  }

  /** A request pauses before its append. Meanwhile another takes effect, or the membership changes. */
  *#overtake(): Steps {
    const swarm = this.#swarm;
    yield* this.#settle();
    const earlier = this.#callers.waiting;
    yield* this.#callers.paused(this.#send(swarm.pick<Task>(['write', 'anything', 'anything', this.#nextChange()])));
    const paused = this.#callers.waiting.filter((caller) => !earlier.includes(caller));
    for (const caller of paused) if (swarm.percent(60)) yield* this.#callers.prepare(caller);
    if (swarm.percent(30)) yield* this.#changeMembers();
    else yield* this.#send(swarm.pick<Task>(['rotation', 'anything', this.#nextChange()]));
    yield* this.#applyOnLeader();
    for (const caller of paused) yield* this.#callers.advance(caller);
  }

  *#resume(): Steps {
    const waiting = this.#swarm.shuffled(this.#callers.waiting);
    for (const caller of waiting) if (this.#swarm.percent(70)) yield* this.#callers.advance(caller);
  }

  *#abandon(): Steps {
    const swarm = this.#swarm;
    if (this.#callers.waiting.length === 0) yield* this.#callers.paused(this.#send('anything'));
    const [caller] = swarm.shuffled(this.#callers.waiting);
    const isInOffice = caller?.on === this.#raft.leader && caller.term === this.#sim.term;
    if (caller !== undefined) yield* this.#callers.abandon(caller, isInOffice && swarm.sometimes('drops', 50));
  }

  *#tick(): Steps {
    const on = this.#raft.leader;
    if (on !== null) yield { on, op: 'tick', ms: this.#swarm.pick([1, 1000, 10_000, 60_000]), may };
  }

  // ── Replication ───────────────────────────────────────────────────────────────────────────────────────────

  /** The leader applies its log. The others only store it, which is cheap and leaves them a backlog. */
  *#applyOnLeader(): Steps {
    const raft = this.#raft;
    yield* raft.commit();
    if (raft.source !== null) yield* raft.catchUp(raft.source);
    if (raft.members.includes(raft.focus)) yield* raft.catchUp(raft.focus, this.#focusProgress);
  }

  /** There is a leader, which has applied its log and may wrap. */
  *#settle(): Steps {
    const [sim, raft] = [this.#sim, this.#raft];
    yield* this.#workload();
    yield* this.#applyOnLeader();
    for (const caller of this.#callers.waiting) {
      if (caller.kind !== 'proposal' && this.#swarm.percent(80)) yield* this.#callers.advance(caller);
    }
    const on = raft.leader;
    if (on === null || !sim.hasCutover(on)) return;
    // In the published design, only a start turns on the wrap switch of a former follower (finding H1).
    const lacksWrapSwitch = sim.state(on)?.wrap === false && sim.state(on)?.cutover !== '0';
    if (sim.avoidsFlaws && lacksWrapSwitch && this.#callers.waiting.length === 0) {
      yield* this.#faults.restart(on);
      if (!(yield* raft.elect(on))) return;
      yield* this.#applyOnLeader();
    }
    const last = sim.log(on).findLast(({ encryptionEntry, form }) => encryptionEntry || form === 'empty');
    if (last?.form === 'cutover' || this.#requests.isOwnRegistration(last)) return;
    yield* this.#requests.register(on);
    yield* this.#applyOnLeader();
  }

  /** Everything commits until no caller is left. One that still waits gets the minute that `6E-2/liveness` allows. */
  *#finishCallers(): Steps {
    const [sim, callers] = [this.#sim, this.#callers];
    for (let left = 2 * callers.waiting.length + 3; left > 0; left -= 1) {
      yield* this.#applyOnLeader();
      const on = this.#raft.leader;
      if (on === null || sim.applied(on) < sim.log(on).length) return;
      const awaitsApply = sim.state(on)?.tickets?.some(({ state }) => state === 'admitted') ?? false;
      if (callers.waiting.length === 0 && !awaitsApply) return;
      if (left === 1) yield { on, op: 'tick', ms: 60_000, may };
      for (const caller of callers.waiting) yield* callers.advance(caller);
    }
  }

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

  // ── Nodes ─────────────────────────────────────────────────────────────────────────────────────────────────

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

  #someNode(): NodeName {
    return this.#swarm.percent(65) ? this.#raft.focus : this.#swarm.pick(this.#raft.members);
  }

  #refocus(): void {
    const [raft, swarm] = [this.#raft, this.#swarm];
    const followers = raft.members.filter((node) => node !== raft.source);
    const isKept = raft.members.includes(raft.focus) && swarm.percent(70);
    if (!isKept) raft.focus = swarm.pick(followers.length > 0 && swarm.percent(80) ? followers : raft.members);
    this.#focusProgress = swarm.pick(['nothing', 'nothing', 'entries', 'entries', 'commit', 'apply', 'apply'] as const);
  }

  /** Is the history still below its maximum length? */
  get #hasRoom(): boolean {
    return this.#sim.length < this.#maxLength;
  }

  *#repeat(shape: number, action: () => Steps<unknown>): Steps {
    for (let left = this.#swarm.heavyTail(shape, 40); left > 0 && this.#hasRoom; left -= 1) yield* action();
  }
}
