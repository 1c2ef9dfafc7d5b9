/**
 * The required checks in pieces, a group of vectors or a scenario each, and what the reference with a mutation fails in them. Behind them come drawn histories, in which it is compared
 * with the reference that has none. Both run in this process.
 */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Able } from '../../../conformance/runner/explore/able.js';
import { findingOf } from '../../../conformance/runner/explore/findings.js';
import { Player, type Told } from '../../../conformance/runner/explore/player.js';
import { processorWait } from '../../../conformance/runner/process/processor-wait.js';
import type { StartAdapter } from '../../../conformance/runner/process/process.js';
import { run } from '../../../conformance/runner/run.js';
import { NotDriven } from '../../../conformance/runner/process/sessions.js';
import { loadSuite } from '../../../conformance/suite/scenarios/library.js';
import { vectorsAlone } from '../../../conformance/selftest/drive.js';
import { startsInProcess } from '../../../conformance/runner/process/in-process.js';
import { oneByOne, trialsOf, type JudgedSuite } from '../../../conformance/selftest/judged.js';
import { SCENARIOS } from '../../../conformance/selftest/listed-mutants.js';
import { baseCommand, servedInProcess } from '../../../conformance/runner/process/bundled.js';
import { mutations } from './awake.js';

/** No piece asks so often for mutations, by far. */
const MOST_QUESTIONS = 50_000_000;

/** A busy machine reaches no limit of time. */
const SLOW = 3;

/** What the reference asks for in a piece. */
export interface Reach { readonly piece: string; readonly reached: readonly number[]; readonly differing: readonly number[] }

/** So many histories are played with a mutation that no check finds. */
const HISTORIES = 8;
const DRAWN = 'explored/';
export const isHistory = (piece: string): boolean => piece.startsWith(DRAWN);

const SEED = '5e1f02';

export class Pieces {
  readonly #all: ReadonlyMap<string, JudgedSuite>;
  /** On the reference without a mutation. */
  readonly #drawn = new Map<string, Told>();
  readonly #served: string;
  readonly #start: StartAdapter;

  /** @param copy directory of the reference with all mutations */
  constructor(copy: string) {
    const suite = loadSuite();
    const groupOf = ({ id }: { readonly id: string }): string => id.slice(0, id.lastIndexOf('/'));
    this.#all = new Map([
      ...[...new Set(suite.checks.map(groupOf))].map((name) => [name, vectorsAlone(suite.checks.filter((check) => groupOf(check) === name))] as const),
      ...trialsOf({ format: SCENARIOS, claims: [] }, suite).flatMap(oneByOne).map(({ name, suite: part }) => [name, part] as const),
    ]);
    this.#served = pathToFileURL(join(copy, 'dist/conformance/selftest/mutants/serve.js')).href;
    const start = startsInProcess(this.#served);
    this.#start = async (...args) => ({ ...await start(...args), waited: () => processorWait('self') });
  }

  /** The first failure in a piece; null: it passes. Nodes are on virtual disks unless `real`, and always where one dies: on a real disk it would take this process with it. */
  async failure(piece: string, mutation: number, real: boolean): Promise<string | null> {
    if (isHistory(piece)) return this.#differs(piece, mutation);
    const suite = this.#all.get(piece);
    if (suite === undefined) throw new Error(`no piece ${piece}`);
    const dies = suite.scenarios.some(({ scenario }) => scenario.steps.some((step) => 'op' in step && step.op === 'crash.now'));
    [mutations.on, mutations.left] = [mutation, MOST_QUESTIONS];
    const required = new Set<string>();
    const failed: string[] = [];
    const { problem } = await run({
      command: [process.execPath, this.#served, ...real && !dies ? [] : ['--virtual']], start: this.#start,
      library: { digest: '', unjudged: [], notOurs: 0, ...suite }, profile: 'repaired', run: [], skip: [], out: null, seed: SEED, slow: SLOW, failFast: true,
      onEvent: (event) => {
        if (event.type === 'plan') for (const check of event.checks) if (check.required) required.add(check.id);
        if (event.type === 'verdict' && event.verdict !== 'passed' && required.has(event.check)) failed.push(`${event.check}: ${event.failure?.got ?? event.verdict}`);
      },
    });
    return problem ?? failed[0] ?? null;
  }

  async #differs(piece: string, mutation: number): Promise<string | null> {
    const common = { profile: 'repaired', seed: SEED, slow: SLOW } as const;
    let due = this.#drawn.get(piece);
    if (due === undefined) {
      const reference = new Player({ ...common, command: baseCommand('repaired'), start: startsInProcess(servedInProcess) });
      due = await reference.draw(Number(piece.slice(DRAWN.length)), new Able(await reference.hello()));
      this.#drawn.set(piece, due);
      await reference.end();
    }
    [mutations.on, mutations.left] = [mutation, MOST_QUESTIONS];
    const tested = new Player({ ...common, command: [process.execPath, this.#served, '--virtual'], start: this.#start });
    try {
      return findingOf(due, await tested.play(due.history))?.kind ?? null;
    } catch (error) {
      if (error instanceof NotDriven) return error.message;
      throw error;
    } finally {
      await tested.end();
    }
  }

  /** What is asked for without a mutation: first when the reference is loaded, then in each piece. */
  async reach(): Promise<Reach[]> {
    const taken = (piece: string): Reach => {
      const reach = { piece, reached: [...mutations.reached], differing: [...mutations.differing] };
      mutations.reached.clear();
      mutations.differing.clear();
      return reach;
    };
    await import(this.#served);
    const all = [taken('')];
    for (const piece of [...this.#all.keys(), ...Array.from({ length: HISTORIES }, (_, at) => `${DRAWN}${at + 1}`)]) {
      const failure = await this.failure(piece, -1, true);
      if (failure !== null) throw new Error(`without a mutation, the reference fails ${piece}: ${failure}`);
      all.push(taken(piece));
    }
    return all;
  }
}
