/** `--crash all`: records scenarios, and checks their crash states within a budget. */
import { z } from 'zod';
import { count } from '../../../../spec/common/text.js';
import type { SafetyDeclaration } from '../../../protocol/safety.js';
import { CRASH_OPERATIONS } from '../../../suite/safety/scenario.js';
import type { Played, Script } from '../cases/play.js';
import { Violation } from '../oracle/properties.js';
import { NotModelled } from './file-system.js';
import { isHarmless, type CrashPlayer } from './player.js';
import { restartFrom } from './restart.js';
import { caseOf, inTurns, Selection } from './selection.js';
import { crashWords, lossWords, lostPaths, type CrashState, type Recording } from './state.js';

/** A state costs about as much as a case, and a recording a few times as much. */
const [STATES_PER_CASE, RECORDINGS_PER_CASE] = [3, 0.4];
/** A run of a few cases gets at least these. */
const [LEAST_STATES, LEAST_RECORDINGS] = [100, 20];
/** With a time limit, memory bounds the states, and recording may take this part of the time. */
const [MOST_STATES, RECORDING_SHARE] = [20_000, 1 / 3];
/** After so many scenarios in a row that cannot be modelled, the others are not tried. */
const MOST_UNMODELLED = 3;

/** The cases of the report, with their titles. They do not depend on the budget, so a baseline can list them. */
export const CRASH_CASES: ReadonlyMap<string, string> = new Map(
  ([['crash', 'A process crash'], ['power-loss', 'A power loss']] as const).flatMap(([kind, words]) =>
    CRASH_OPERATIONS.map((operation) => [`safety/${kind}/${operation}`, `${words} in the operation ${operation}`])));

const n = z.int().min(0);
export const crashCounts = z.object({
  scenarios: n.describe('Those that were recorded.'),
  found: n.describe('The distinct states of each request.'),
  checked: n,
  shapes: n,
  shapes_checked: n,
});
export type CrashCounts = z.infer<typeof crashCounts>;

export interface CrashOptions {
  /** Replaces the budget of states. */
  readonly ms?: number | undefined;
  /** The budget. Default: by the number of cases. */
  readonly states?: number | undefined;
  readonly onProgress?: ((progress: CrashStateProgress) => void) | undefined;
}

export interface CrashStateProgress {
  readonly phase: 'scenarios recorded' | 'crash states checked';
  readonly done: number;
  readonly total: number;
}

export interface CrashListener {
  /** A state of this case was checked. */
  onChecked(id: string, ms: number): void;
  /** The first violation of each property in each case. @returns true to end the check */
  onViolation(id: string, played: Played, violation: Violation, player: CrashPlayer): Promise<boolean>;
}

export class CrashCheck {
  readonly #options: CrashOptions;
  readonly #listener: CrashListener;
  readonly #checkedShapes = new Set<string>();
  readonly #violated = new Set<string>();
  /** Why scenarios were not modelled, with the first case of each reason. */
  readonly #unmodelled = new Map<string, string>();
  readonly #firstStartFailures: string[] = [];
  #selection = new Selection(0);
  #recorded = 0;
  #checked = 0;
  #unconfirmed = 0;
  #hidesLog = false;
  #hasWritten = false;

  constructor(options: CrashOptions, listener: CrashListener) {
    this.#options = options;
    this.#listener = listener;
  }

  /** @param cases those that pass without a crash @throws NotDriven, Interrupted */
  async run(cases: readonly (readonly [string, Script])[], players: readonly CrashPlayer[]): Promise<void> {
    const { ms = Infinity, states = Math.max(LEAST_STATES, STATES_PER_CASE * cases.length) } = this.#options;
    const begun = performance.now();
    const isTimed = ms < Infinity;
    this.#selection = new Selection(isTimed ? MOST_STATES : states);
    const most = isTimed ? Infinity : Math.max(LEAST_RECORDINGS, RECORDINGS_PER_CASE * cases.length);
    // The second part of an id names a family of scenarios, such as those with snapshots.
    const chosen = inTurns(cases, ([id]) => id.split('/')[1] ?? '').slice(0, most);
    await this.#record(chosen, players, begun + ms * RECORDING_SHARE);
    await Promise.all(players.map(({ recorder }) => recorder.close()));
    if (this.#hasWritten) await this.#checkAll(players, begun + ms);
  }

  async #record(
    cases: readonly (readonly [string, Script])[], players: readonly CrashPlayer[], deadline: number,
  ): Promise<void> {
    let failedInARow = 0;
    for (let done = 0; done < cases.length && failedInARow < MOST_UNMODELLED; done += players.length) {
      if (this.#recorded > 0 && performance.now() > deadline) return;
      this.#options.onProgress?.({ phase: 'scenarios recorded', done, total: cases.length });
      const batch = cases.slice(done, done + players.length);
      const ends = await Promise.allSettled(
        batch.map(([, script], at) => (players[at] as CrashPlayer).recorder.record(script, false)));
      for (const [at, end] of ends.entries()) {
        failedInARow = end.status === 'fulfilled' ? 0 : failedInARow + 1;
        if (end.status === 'rejected') this.#noteUnmodelled(batch[at]?.[0] ?? '', end.reason);
        else {
          this.#recorded += 1;
          this.#hasWritten ||= end.value.states.some(({ after }) => after !== undefined);
          this.#selection.add(end.value.states);
        }
      }
    }
  }

  #noteUnmodelled(id: string, error: unknown): void {
    if (!(error instanceof NotModelled || error instanceof Violation)) throw error;
    const reason = `${error instanceof Violation ? 'it fails under strace without a crash: ' : ''}${error.message}`;
    if (!this.#unmodelled.has(reason)) this.#unmodelled.set(reason, id);
  }

  async #checkAll(players: readonly CrashPlayer[], deadline: number): Promise<void> {
    const queue = this.#selection.states;
    const total = queue.length;
    // The states of one recording share a directory.
    const busy = new Set<Recording>();
    const work = async (player: CrashPlayer): Promise<void> => {
      while (this.#checked === 0 || performance.now() < deadline) {
        const next = queue.findIndex(({ request }) => !busy.has(request.recording));
        if (next === -1) return;
        const state = queue.splice(next, 1)[0] as CrashState;
        this.#options.onProgress?.({ phase: 'crash states checked', done: this.#checked, total });
        busy.add(state.request.recording);
        if (await this.#check(state, player)) queue.length = 0;
        busy.delete(state.request.recording);
      }
    };
    const ends = await Promise.allSettled(players.map((player) => work(player).catch((error: unknown) => {
      queue.length = 0;
      throw error;
    })));
    for (const end of ends) if (end.status === 'rejected') throw end.reason;
  }

  /** @returns true to end the check */
  async #check(state: CrashState, player: CrashPlayer): Promise<boolean> {
    const [id, begun] = [caseOf(state), performance.now()];
    const { violation: first, hidesLog } = await restartFrom(state, player.connection);
    this.#checked += 1;
    this.#checkedShapes.add(state.shape);
    this.#hidesLog ||= hidesLog;
    this.#listener.onChecked(id, performance.now() - begun);
    if (first === null) return false;
    if (isHarmless(state, first)) {
      const parts = [crashWords(state), ...lossWords(state, lostPaths(state)), first.message];
      this.#firstStartFailures.push(parts.join('; '));
      return first.hung;
    }
    if (this.#violated.has(`${id}/${first.property}`)) return first.hung;

    // An earlier state may have left a lock or a cache in the process.
    await player.connection.close();
    const { violation } = await restartFrom(state, player.connection);
    if (violation === null) this.#unconfirmed += 1;
    if (violation === null || this.#violated.has(`${id}/${violation.property}`)) return false;
    this.#violated.add(`${id}/${violation.property}`);
    const played = await player.tell(state, violation);
    return await this.#listener.onViolation(id, played, violation, player) || violation.hung;
  }

  get coversAllShapes(): boolean {
    return this.#checkedShapes.size === this.#selection.shapes.size;
  }

  get counts(): CrashCounts {
    const { found, shapes } = this.#selection;
    return {
      scenarios: this.#recorded, found: this.#hasWritten ? found : 0, checked: this.#checked,
      shapes: this.#hasWritten ? shapes.size : 0, shapes_checked: this.#checkedShapes.size,
    };
  }

  /** What it has not tested, and why. */
  gaps({ syncs = false, snapshots, ownSnapshot = false }: SafetyDeclaration): string[] {
    const { scenarios, checked, shapes, shapes_checked: shapesChecked } = this.counts;
    const unmodelled = [...this.#unmodelled].slice(0, MOST_UNMODELLED)
      .map(([reason, id]) => `crash states${scenarios === 0 ? '' : ` of ${id}`}: ${reason}`);
    if (checked === 0 && unmodelled.length > 0 && scenarios === 0) return unmodelled;
    if (checked === 0) {
      return [`crash states: ${scenarios === 0 ? 'no scenario was recorded' : 'no node wrote to its directory'}`];
    }
    return [
      ...unmodelled,
      ...syncs ? [] : ['power loss: the adapter does not declare syncs'],
      ...this.coversAllShapes ? []
        : [`${shapes - shapesChecked} of ${count(shapes, 'shape')} of crash states: --crash-time gives more time`],
      ...this.#hidesLog ? ["entries that a crash loses from the store's own log: the node has no readLog"] : [],
      ...snapshots && !ownSnapshot
        ? ['a snapshot that a crash loses, if the store saves its own: the adapter does not declare ownSnapshot'] : [],
      'a second crash in the recovery, power loss on several nodes, reordered writes: the model of the disk has none',
    ];
  }

  get notes(): string[] {
    const [example] = this.#firstStartFailures;
    return [
      ...example === undefined ? [] : [
        `No data at stake: ${count(this.#firstStartFailures.length, 'crash state')} failed before a node had its first `
        + `entry. For example: ${example}`,
      ],
      ...this.#unconfirmed === 0 ? [] : [
        `${count(this.#unconfirmed, 'crash state')} failed, and then passed in a new process. Does the adapter keep `
        + 'a lock or a cache after close?',
      ],
    ];
  }
}
