/**
 * Generates one random history: a cluster gets its keys, goes through a few rounds of faults, and heals.
 *
 * In each round a key entry or a cutover entry is appended, and events happen before every node has applied it. Stale
 * in-memory state shows only when a node leads, so a round usually ends by electing the focus: the node that most
 * events target.
 */
import { Dispatcher } from './dispatcher.js';
import { Events } from './events.js';
import type { Raft } from './raft.js';
import type { Simulation, Steps } from './simulation.js';
import type { Swarm } from './swarm.js';
import type { Action, Task } from './workload.js';

export class HistoryGenerator {
  readonly #sim: Simulation;
  readonly #swarm: Swarm;
  readonly #dispatcher: Dispatcher;
  readonly #raft: Raft;
  readonly #events: Events;

  constructor(sim: Simulation) {
    this.#sim = sim;
    this.#swarm = sim.swarm;
    this.#dispatcher = new Dispatcher(sim);
    this.#raft = this.#dispatcher.raft;
    this.#events = new Events(sim, this.#dispatcher);
  }

  steps(): Steps {
    return this.#dispatcher.faults.within(this.#phases());
  }

  *#phases(): Steps {
    const [dispatcher, swarm] = [this.#dispatcher, this.#swarm];
    for (const on of this.#raft.members) yield* this.#raft.start(on);
    dispatcher.refocus();
    if (swarm.has('damage', 35)) yield* dispatcher.faults.backUpOrRestore(this.#raft.focus);
    if (swarm.percent(20)) yield* this.#events.traffic();
    if (swarm.percent(88)) {
      yield* dispatcher.complete('bootstrap');
      const tasks = swarm.shuffled<Task>(['rotation', 'storageCutover', 'cutover']);
      for (const task of tasks) if (swarm.percent(33)) yield* dispatcher.complete(task);
    }
    swarm.isCalm = false;
    for (let left = swarm.between(2, 4); left > 0 && this.#sim.hasRoom; left -= 1) yield* this.#round();
    swarm.isCalm = true;
    yield* this.#heal();
  }

  *#round(): Steps {
    const [dispatcher, raft, swarm] = [this.#dispatcher, this.#raft, this.#swarm];
    if (swarm.percent(raft.leader === raft.focus ? 60 : 25)) yield* this.#events.depose();
    else dispatcher.refocus();

    // 1. The leader appends a change, amid other entries.
    yield* this.#events.traffic();
    const burstsFirst = swarm.percent(70);
    if (burstsFirst) yield* this.#events.burst();
    yield* dispatcher.send(dispatcher.nextChange());
    if (!burstsFirst) yield* this.#events.burst();
    for (let left = swarm.pick([0, 1, 1, 2, 3]); left > 0; left -= 1) {
      yield* dispatcher.send(swarm.pick(['write', 'anything']));
    }

    // 2. It commits, stays uncommitted, or is lost with its leader.
    const fate = swarm.pick(['committed', 'committed', 'held', 'held', 'lost']);
    const uncommitted = this.#sim.log(raft.source ?? raft.focus).slice(raft.committed.length);
    if (fate === 'held') raft.heldEntry = uncommitted.findLast(({ encryptionEntry }) => encryptionEntry)?.entry;
    if (fate === 'lost') {
      yield* this.#events.depose();
      dispatcher.focusProgress = 'nothing';
      yield* this.#events.traffic();
    }
    yield* raft.commit();
    for (const on of raft.members) {
      if (swarm.percent(70)) yield* raft.catchUp(on, on === raft.focus ? dispatcher.focusProgress : 'entries');
    }

    // 3. Random events from this history's subset.
    for (let left = swarm.between(2, 9); left > 0 && this.#sim.hasRoom; left -= 1) yield* this.#events.random();
    if (swarm.percent(75)) yield* this.#events.takeOver(raft.focus);
    raft.heldEntry = undefined;
  }

  /** Every member runs, and two leaders in turn have to serve. Then all restart, and catch up. */
  *#heal(): Steps {
    const [sim, dispatcher, raft, swarm] = [this.#sim, this.#dispatcher, this.#raft, this.#swarm];
    dispatcher.focusProgress = 'nothing';
    for (const on of raft.members) if (!sim.works(on)) yield* dispatcher.faults.restart(on);
    yield* dispatcher.workload(false);
    for (const on of raft.leaders) if (on !== raft.leader) yield* raft.stepDown(on);
    for (const caller of dispatcher.callers.waiting.filter(({ term }) => term !== sim.term)) {
      yield* dispatcher.callers.abandon(caller);
      dispatcher.callers.forget(caller);
    }
    yield* this.#serve();

    // Electing every node would be too slow, so only one more leads.
    const others = [raft.focus, ...swarm.shuffled(raft.voters)].filter((on) =>
      on !== raft.source && raft.voters.includes(on));
    const [next = raft.source ?? raft.focus] = others;
    if (swarm.percent(60)) yield* raft.catchUp(next);
    if (yield* dispatcher.beginTerm(next, false)) yield* this.#serve();
    if (!sim.avoidsFlaws && swarm.percent(30)) yield* this.#failKeyChange();

    for (const on of raft.members) yield* raft.catchUp(on);
    yield* dispatcher.faults.restoreOldest();
    for (const on of raft.members) {
      if (swarm.percent(20)) yield* raft.compact(on);
      if (on === raft.focus || swarm.percent(60)) yield* dispatcher.faults.restart(on);
    }
  }

  /** The faults of a history are often used up early. This one hits a leader with a long past, at a rotation. */
  *#failKeyChange(): Steps {
    yield* this.#dispatcher.send('rotation');
    yield* this.#raft.commit();
    const on = this.#raft.source;
    if (on !== null) yield* this.#dispatcher.faults.failApply(on);
  }

  /** The leader answers every caller, takes a write, and serves an operator. */
  *#serve(): Steps {
    const dispatcher = this.#dispatcher;
    const [raft, swarm, requests] = [this.#raft, this.#swarm, dispatcher.requests];
    yield* dispatcher.finishCallers();
    yield* dispatcher.settle();
    yield* dispatcher.send('write');
    const on = raft.leader;
    if (on !== null) {
      for (let left = swarm.has('odd payloads') ? 2 : 0; left > 0; left -= 1) yield* requests.write(on, true);
      yield* requests.askForKeys(on, dispatcher.someNode());
      if (swarm.percent(70)) yield* swarm.pick<Action>([
        () => requests.retry(on), () => requests.retry(on), () => requests.rotation(on),
        () => requests.cutover(on), () => requests.storageCutover(on),
      ])(on);
    }
    yield* dispatcher.finishCallers();
  }
}
