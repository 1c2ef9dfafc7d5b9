/**
 * A history while it is drawn: each step is chosen by what those before have come to on the reference, so that a history is legal without a model of its
 * own. Here is what histories of every level have: names, chance, and the steps on a node that do not depend on the leader.
 */
import { createHash } from 'node:crypto';
import type { Draws } from '../../shared/faults/draws.js';
import type { Cluster } from '../cluster/cluster.js';
import type { Outcome } from '../../suite/scenarios/match.js';
import type { NodeName, Step } from '../../suite/scenarios/schema.js';
import type { Standing } from '../../suite/scenarios/standing.js';

/** Gives steps, and gets what each has come to; null where it was passed over. */
export type Steps<Result = void> = Generator<Step, Result, Outcome | null>;

type Kind = 'ok' | 'refused' | 'halted' | 'unknown';
/** What a step may come to without an end of the history. */
export const REFUSABLE: Kind[] = ['ok', 'refused'];
export const PROPOSING: Kind[] = ['ok', 'refused', 'unknown'];
export const ANY: Kind[] = ['ok', 'refused', 'halted', 'unknown'];

/** The ids of rotated keys, in the order of time. They rise and fall, and sort differently as numbers and as text. */
const RAFT_IDS = [10, 9, 100, 3, 21, 2000, 5, 12, 70_000, 11, 1, 256, 13, 99, 2, 65_536, 14, 101];
const STORAGE_IDS = [31, 4, 200, 30, 6, 1000, 32];
const named = (name: string, ids: readonly number[]): Record<string, number> =>
  Object.fromEntries(ids.map((id, at) => [`${name}-${at + 2}`, id]));

/**
 * The keys of all histories by their names. `again-3` is another key under the id of `raft-3`: the id of a rotation that was lost may be given again.
 */
export const KEYS: Readonly<Record<string, number>> = {
  'storage-1': 7, 'raft-1': 8, ...named('raft', RAFT_IDS), ...named('storage', STORAGE_IDS), ...named('again', RAFT_IDS),
  'rejected-storage': 40, 'rejected-raft': 41,
};
export type Purpose = 'raft' | 'storage';

/** So often a move comes in a row: what goes wrong the second or the eleventh time is what histories are for. */
const IN_A_ROW = [1, 1, 1, 1, 1, 1, 2, 2, 3, 12];
/** So much more often a move comes in one history than in another. */
const FAVOURS = [0, 1, 2, 6];

export abstract class Story {
  readonly draws: Draws;
  /** The nodes of the reference as they stand. */
  readonly cluster: Cluster;
  nodes: readonly NodeName[];
  /** The node that was restarted last, or has got a snapshot. */
  recent: NodeName | null = null;
  readonly #copies: { readonly name: string; readonly on: NodeName; readonly file: 'sidecar' | 'fsm' }[] = [];
  readonly #last: Record<Purpose, number> = { raft: 1, storage: 1 };
  #named = 0;

  constructor(draws: Draws, cluster: Cluster, most: number) {
    [this.draws, this.cluster] = [draws, cluster];
    const names: readonly NodeName[] = ['n1', 'n2', 'n3', 'n4'];
    this.nodes = names.slice(0, Math.min(most, draws.pick([1, 2, 3, 3, 3, 3, 4, 4])));
  }

  /** The whole history. */
  abstract steps(): Steps;
  /** Starts a node, and tells it what a node is told that starts. */
  abstract start(node: NodeName): Steps;
  /** The group writes something, and this node applies it. */
  protected abstract goesOn(node: NodeName): Steps;
  /** Its leader is gone with it. */
  protected abstract stopped(node: NodeName): void;

  name(kind: string): string {
    this.#named += 1;
    return `${kind}-${this.#named}`;
  }
  /** What a client writes: no file has it by chance, so the disks can be searched for it. */
  text(): string { return createHash('sha256').update(this.name('w')).digest('hex').slice(0, 24); }

  runs(node: NodeName): boolean { return this.cluster.running.has(node); }
  /** It runs, and has not halted. */
  works(node: NodeName): boolean { return this.cluster.running.get(node)?.halted === false; }
  log(node: NodeName): readonly Standing[] { return this.cluster.book.log(node).entries ?? []; }

  /** Moves by chance: some come often, some seldom, some never. */
  *moves<Move extends () => Steps>(weights: readonly (readonly [weight: number, move: Move])[], length: number): Steps {
    const drawn = weights.flatMap(([weight, move]) => Array.from({ length: weight * this.draws.pick(FAVOURS) }, () => move));
    for (let left = length; left > 0 && drawn.length > 0; left -= 1) {
      const move = this.draws.pick(drawn);
      for (let times = this.draws.pick(IN_A_ROW); times > 0; times -= 1) yield* move();
    }
  }

  /** A new key, an earlier one again, or another one under the id of an earlier one. */
  nextKey(purpose: Purpose): string {
    const last = this.#last[purpose];
    if (last > 1 && this.draws.percent(25)) {
      return `${purpose === 'raft' && this.draws.percent(50) ? 'again' : purpose}-${this.draws.percent(70) ? last : this.draws.between(2, last)}`;
    }
    return this.freshKey(purpose);
  }
  freshKey(purpose: Purpose): string {
    if (`${purpose}-${this.#last[purpose] + 1}` in KEYS) this.#last[purpose] += 1;
    return `${purpose}-${this.#last[purpose]}`;
  }
  /** The last one that was given. */
  lastKey(purpose: Purpose): string { return `${purpose}-${this.#last[purpose]}`; }

  *stop(node = this.draws.pick(this.nodes)): Steps {
    if (this.runs(node)) yield { on: node, op: 'close' };
    this.stopped(node);
  }

  *restart(node = this.draws.pick(this.nodes)): Steps {
    if (this.runs(node) && this.draws.percent(50)) yield { on: node, op: 'crash.now' };
    yield* this.stop(node);
    this.recent = node;
    yield* this.start(node);
  }

  /** A copy of a file is kept, or comes back, as after a restore of a backup. */
  *files(): Steps {
    const closed = this.nodes.filter((node) => !this.runs(node));
    if (closed.length === 0) return;
    const [on, file] = [this.draws.pick(closed), this.draws.pick(['sidecar', 'fsm'] as const)];
    const own = this.#copies.filter((copy) => copy.on === on && copy.file === file);
    if (own.length > 0 && this.draws.percent(50)) {
      yield { on, file, edit: { restore: this.draws.pick(own).name } };
      return;
    }
    const name = this.name('copy');
    this.#copies.push({ name, on, file });
    yield { on, file, edit: { keep: name } };
  }

  /**
   * A backup of a file comes back after the log was cut off. The reference may refuse it; a node that starts with it is given more to apply. Then the newest
   * file comes back, so that the node takes part again.
   */
  *backup(on = this.draws.pick(this.nodes)): Steps {
    if (!this.works(on)) return;
    const file = this.draws.pick(['fsm', 'fsm', 'sidecar'] as const);
    const [backup, newest, started] = [this.name('copy'), this.name('copy'), this.name('start')];
    yield* this.stop(on);
    yield { on, file, edit: { keep: backup } };
    yield* this.start(on);
    yield* this.goesOn(on);
    yield* this.compact(on);
    yield* this.goesOn(on);
    const to = `${this.cluster.running.get(on)?.commit ?? 0n}`;
    yield* this.stop(on);
    yield { on, file, edit: { keep: newest } };
    yield { on, file, edit: { restore: backup } };
    yield { on, op: 'open', save: started, may: REFUSABLE };
    yield { on, op: 'commit', to, if: started, may: REFUSABLE };
    yield { on, op: 'apply', if: started, may: ANY };
    yield { on, op: 'close' };
    yield { on, file, edit: { restore: newest } };
    yield* this.start(on);
  }

  *compact(on = this.draws.pick(this.nodes)): Steps {
    if (this.works(on)) yield { on, op: 'compact', may: REFUSABLE };
  }

  /** Writes fail while something is done, and then the node is started again. */
  *onFailingDisk(on: NodeName, work: () => Steps): Steps {
    yield { on, op: 'disk.fail', what: this.draws.pick(['fsm', 'fsm', 'sidecar', 'log'] as const), from: this.draws.between(1, 3) };
    yield* work();
    yield { on, op: 'disk.heal' };
    yield* this.restart(on);
  }
}
