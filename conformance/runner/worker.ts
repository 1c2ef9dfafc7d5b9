/**
 * One adapter process of a run after the other, and the pieces that are asked of them: groups of vectors, and scenarios.
 * Several workers run side by side; each has the ledgers of its own pieces.
 */
import type { HelloReply } from '../protocol/messages.js';
import type { EventOf } from '../driver/events.js';
import type { Directories } from '../driver/directories.js';
import { runGroup } from './vectors/group.js';
import { Ledger } from './vectors/ledger.js';
import type { Batch, Item, ScenarioBatch } from './plan/plan.js';
import type { Asked } from '../driver/process/current-case.js';
import { ScenarioAsked, ScenarioLedger } from './scenarios/ledger.js';
import { runScenario, type Recorder, type ScenarioContext } from './scenarios/run.js';
import type { Connection } from './connections.js';
import type { Worker } from './side-by-side.js';

/** A group of vectors, or a scenario. */
export type Piece = { readonly group: Batch } | { readonly scenario: ScenarioBatch };

/** What is asked, and where. */
export interface Work {
  readonly pieces: readonly Piece[];
  readonly hello: HelloReply;
  readonly directories: Directories;
  readonly kek: Uint8Array;
  readonly brief: boolean;
  readonly syncs: boolean;
  readonly record: Recorder;
  readonly rule: ScenarioContext['rule'];
}

export class AdapterWorker implements Worker {
  readonly #connection: Connection;
  readonly #ledger: Ledger;
  readonly #scenarios: ScenarioLedger;
  readonly #work: Work;
  readonly #probation = { on: false };
  /** The verdicts of the last piece, if that was a scenario. */
  #ofScenario: EventOf<'verdict'>[] | null = null;

  constructor(work: Work, connection: Connection) {
    const { sessions, emit } = connection;
    this.#work = work;
    this.#connection = connection;
    this.#scenarios = new ScenarioLedger((event) => {
      if (event.type === 'verdict') this.#ofScenario?.push(event);
      emit(event);
    });
    this.#ledger = new Ledger(work.hello, sessions.profile, emit);
    sessions.onAnsweredTwice = (asked: Asked) => asked instanceof ScenarioAsked ? this.#scenarios.answeredTwice(asked) : this.#ledger.answeredTwice(asked as Item);
  }

  async run(at: number): Promise<void> {
    this.#connection.at = at;
    const piece = this.#work.pieces[at];
    if (piece === undefined) throw new Error(`no piece ${at}`);
    this.#ofScenario = 'group' in piece ? null : [];
    const { sessions, emit } = this.#connection;
    const common = { sessions, emit, probation: this.#probation };
    const { directories, kek, brief, syncs, record, rule } = this.#work;
    if ('group' in piece) {
      await runGroup(piece.group, { ...common, ledger: this.#ledger });
      const spaceError = sessions.spaceErrors.take();
      if (spaceError !== undefined) directories.space.throwIfFull(spaceError);
      return;
    }
    const ledger = this.#scenarios;
    return runScenario(piece.scenario, { ...common, directories, kek, brief, syncs, record, rule, ledger });
  }

  async leave(at: number): Promise<void> {
    this.#connection.at = at;
    const { sessions, emit } = this.#connection;
    const late = await sessions.close();
    sessions.throwIfInterrupted();
    if (late === null) return;
    if (this.#ofScenario === null) return this.#ledger.blameLast(late);
    // What ran last is blamed: the last of the scenario's own checks that passed.
    const last = this.#ofScenario.findLast(({ check, case: id, failure }) => !failure && check.startsWith(`${id}/`));
    if (last === undefined) return;
    const got = `the adapter ${late.detail}, at the bye after this scenario`;
    const failure = { kind: late.kind, expected: 'an adapter that still works', got };
    emit({ ...last, verdict: 'failed', failure });
  }

  stop(): void {
    this.#connection.stop();
  }
}
