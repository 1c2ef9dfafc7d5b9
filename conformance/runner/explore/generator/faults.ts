/** Restarts, crashes, failed writes, restored files and a missing KEK. */
import { AUDIT_NODES } from '../../../suite/scenarios/audit-steps.js';
import type { Outcome } from '../../../suite/scenarios/match.js';
import type { NodeName, ScenarioCheckSpec, Step } from '../../../suite/scenarios/schema.js';
import { opOf } from '../../cluster/played.js';
import { hasReusedKey } from '../../invariants/key-history.js';
import { changeOf } from '../../invariants/places.js';
import type { Raft } from './raft.js';
import { isOk, may, type Simulation, type Steps } from './simulation.js';

type Role = 'fsm' | 'sidecar' | 'log';

/** By operation, the files that it may write. */
const WRITES: Readonly<Record<string, readonly Role[]>> = {
  'apply': ['fsm', 'fsm', 'sidecar'], 'snapshot.install': ['fsm', 'fsm', 'sidecar', 'sidecar', 'log'],
  'compact': ['fsm', 'sidecar', 'log'], 'sidecar.resync': ['sidecar'],
  'append': ['log'], 'replicate': ['log'], 'admit': ['log'], 'cutover.step': ['log'],
};

/** The percentage of steps that a fault hits. A rare operation gets more, and any other one 1. */
const FAULT_RATES: Readonly<Record<string, number>> = {
  'snapshot.install': 25, 'compact': 20, 'sidecar.resync': 25, 'apply': 5, 'cutover.step': 5, 'role': 2, 'replicate': 2,
};

/** An apply of a key entry writes both the sidecar and the store, so a fault can separate them. */
const FAULT_RATE_AT_KEY_ENTRIES = 30;

/** What a halted replica is still asked. */
const AFTER_A_HALT: readonly string[] = ['close', 'crash.now', 'disk.heal'];

interface Backup { readonly on: NodeName; readonly file: 'fsm' | 'sidecar'; readonly name: string }

export class Faults {
  readonly #sim: Simulation;
  readonly #raft: Raft;
  readonly #backups: Backup[] = [];
  /** The nodes that have had an older file or no KEK. They need not equal a fresh node. */
  readonly #damaged = new Set<NodeName>();
  /** The faults that may still hit a step. */
  #left: number;
  /** On real files a crash starts another process, which can take a second. */
  #crashesLeft = 1;

  constructor(sim: Simulation, raft: Raft) {
    this.#sim = sim;
    this.#raft = raft;
    this.#left = sim.swarm.pick([0, 0, 1, 2, 4]);
  }

  /**
   * Plays steps, and now and then kills a node inside one of them, or directly after it. That can happen anywhere,
   * so a step is skipped if its node cannot take it any more.
   */
  *within(steps: Steps): Steps {
    for (let next = steps.next(null); next.done !== true;) {
      const outcome = this.#isPossible(next.value) ? yield* this.#withFault(next.value) : null;
      next = steps.next(outcome);
    }
  }

  *restart(on: NodeName, followsFailedWrite = false): Steps {
    const { swarm } = this.#sim;
    const others = swarm.sometimes('crashes', 50) ? yield* this.#crash(on) : [];
    yield { on, op: 'close' };
    yield* this.#raft.start(on);
    if (swarm.has('twin', 35) || followsFailedWrite) yield* this.#audit(on);
    for (const node of others) yield* this.#raft.start(node);
    if (swarm.sometimes('early snapshots', 60)) yield* this.#raft.takeSnapshot(on);
    if (followsFailedWrite) yield* this.#sendSnapshot(on);
    if (swarm.sometimes('late replay', 70)) return;
    yield* this.#raft.learn(on, this.#sim.applied(on));
    yield* this.#raft.apply(on);
  }

  /** The node's next apply writes the sidecar, and fails to write the store. */
  *failApply(on: NodeName): Steps {
    yield* this.#raft.learn(on);
    yield { on, op: 'disk.fail', what: 'fsm', from: 1 };
    yield { on, op: 'apply', may };
    yield { on, op: 'disk.heal' };
    yield* this.restart(on, true);
  }

  /** Keeps a copy of a file, or puts an earlier one back. */
  *backUpOrRestore(on: NodeName): Steps {
    const { swarm, capabilities, avoidsFlaws } = this.#sim;
    const own = this.#backups.filter((backup) => backup.on === on);
    const file = swarm.pick(['fsm', 'fsm', 'sidecar'] as const);
    if (avoidsFlaws || !capabilities.hasFile(file)) return;
    yield { on, op: 'close' };
    if (own.length > 0 && swarm.percent(75)) return yield* this.#restore(swarm.pick(own));
    const name = this.#sim.name('copy');
    this.#backups.push({ on, file, name });
    yield { on, file, edit: { keep: name } };
    yield* this.#raft.start(on);
  }

  /** The oldest copy makes its node replay the most. */
  *restoreOldest(): Steps {
    const oldest = this.#backups.find(({ file }) => file === 'fsm');
    if (oldest === undefined) return;
    yield { on: oldest.on, op: 'close' };
    yield* this.#restore(oldest);
  }

  /** A node may refuse to start without its KEK. If it starts, it halts at the first key that it needs. */
  *startWithoutKek(on: NodeName): Steps {
    if (this.#raft.voters.includes(on) || this.#sim.avoidsFlaws || !this.#sim.capabilities.has('start.options')) return;
    this.#damaged.add(on);
    yield { on, op: 'close' };
    if (isOk(yield { on, op: 'open', as: { encryption: false, kek: 'none' }, may })) yield* this.#raft.tellMembers(on);
    else yield* this.#raft.start(on);
  }

  /** The node keeps the older file only if its replay gets as far as it was. */
  *#restore({ on, file, name }: Backup): Steps {
    const sim = this.#sim;
    const [applied, newest] = [sim.applied(on), sim.name('copy')];
    this.#damaged.add(on);
    yield { on, file, edit: { keep: newest } };
    yield { on, file, edit: { restore: name } };
    yield* this.#raft.start(on);
    yield* this.#raft.learn(on);
    yield* this.#raft.apply(on);
    if (sim.works(on) && sim.applied(on) >= applied && file === 'fsm') return;
    yield { on, op: 'close' };
    yield { on, file, edit: { restore: newest } };
    yield* this.#raft.start(on);
  }

  *#withFault(step: Step): Steps<Outcome | null> {
    const { swarm, avoidsFlaws } = this.#sim;
    const { on } = step;
    const op = opOf(step);
    const mayFail = this.#left > 0 && !swarm.isCalm && this.#sim.works(on) && !['close', 'crash.now'].includes(op);
    if (!mayFail || !swarm.percent(this.#faultRate(step))) return yield step;
    this.#left -= 1;

    // A write that fails ends the operation where a crash would.
    const roles = avoidsFlaws || swarm.percent(35) ? undefined : WRITES[op];
    const failure = roles && { what: swarm.pick(roles), from: swarm.pick([1, 1, 1, 2, 2, 3]) };
    if (failure) yield { on, op: 'disk.fail', ...failure };
    const outcome = yield step;
    if (failure) yield { on, op: 'disk.heal' };
    // Nothing else fails during the restart.
    const left = this.#left;
    this.#left = 0;
    yield* this.within(this.restart(on, failure !== undefined));
    this.#left = left;
    return outcome;
  }

  #faultRate(step: Step): number {
    const sim = this.#sim;
    const op = opOf(step);
    const due = sim.log(step.on).slice(sim.applied(step.on), Number(sim.cluster.running.get(step.on)?.commit ?? 0));
    const hasKeyEntry = op === 'apply' && due.some((entry) => changeOf(entry) !== null);
    return hasKeyEntry ? FAULT_RATE_AT_KEY_ENTRIES : FAULT_RATES[op] ?? 1;
  }

  /** Before its replay, a node's sidecar may be ahead of its state. Only a receiver shows what its snapshot then has. */
  *#sendSnapshot(from: NodeName): Steps {
    const sim = this.#sim;
    const on = this.#raft.members.find((node) => sim.works(node) && sim.applied(node) < sim.applied(from));
    if (on !== undefined) yield* this.#raft.install(on, yield* this.#raft.takeSnapshot(from));
  }

  /** On real files the whole process dies, so the other nodes are shut down first. @returns those nodes */
  *#crash(on: NodeName): Steps<NodeName[]> {
    const sim = this.#sim;
    const isVirtual = sim.capabilities.has('disk.virtual');
    if (!sim.runs(on) || !sim.capabilities.has('crash.points') || (!isVirtual && this.#crashesLeft === 0)) return [];
    this.#crashesLeft -= 1;
    const others = isVirtual ? [] : this.#raft.nodes.filter((node) => node !== on && sim.runs(node));
    for (const node of others) yield { on: node, op: 'close' };
    yield { on, op: 'crash.now' };
    return others;
  }

  /** I24 has judged the state after the start. This also compares the node with a fresh one of the same store. */
  *#audit(on: NodeName): Steps {
    if (!this.#sim.isRepaired || this.#damaged.size > 0 || this.#raft.nodes.includes(AUDIT_NODES.twin)) return;
    // A sidecar that is ahead of the state may already have the key's next purpose.
    if (this.#raft.nodes.some((node) => hasReusedKey(this.#sim.log(node)))) return;
    const check: ScenarioCheckSpec = {
      check: this.#sim.name('audit'), clause: 'base/same-log-same-state',
      says: 'The restarted node equals a fresh one that has applied its log.', expect: { ok: { differences: [] } },
    };
    yield { on, op: 'compare', checks: [check] };
  }

  #isPossible(step: Step): boolean {
    const sim = this.#sim;
    const op = opOf(step);
    if ('file' in step || op === 'open') return !sim.runs(step.on);
    return AFTER_A_HALT.includes(op) ? sim.runs(step.on) : sim.works(step.on);
  }
}
