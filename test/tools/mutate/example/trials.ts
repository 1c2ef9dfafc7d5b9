/** Plays scenarios on an adapter that has the switches of `switches.ts`, and finds the check that kills a mutation. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Profile } from '../../../../conformance/protocol/messages.js';
import { selectIds } from '../../../../conformance/driver/patterns.js';
import { checkIds, planFor, type ScenarioBatch } from '../../../../conformance/runner/plan/plan.js';
import { kekOf } from '../../../../conformance/driver/process/handshake.js';
import { Sessions } from '../../../../conformance/driver/process/sessions.js';
import type { RunEvent } from '../../../../conformance/driver/events.js';
import { Directories } from '../../../../conformance/driver/directories.js';
import { ScenarioLedger } from '../../../../conformance/runner/scenarios/ledger.js';
import { runScenario } from '../../../../conformance/runner/scenarios/run.js';
import { loadSuite } from '../../../../conformance/suite/scenarios/library.js';
import { ACTIVE_FILE, COVERAGE_FILE, NO_MUTATION } from './switches.js';
import { suiteOfRun } from '../../../../conformance/suite/tables/subset.js';

const SEED = '5e1f02';
/** A timeout kills a mutation, so a busy machine must not cause one. */
const SLOW = 2;

interface Candidate {
  readonly batch: ScenarioBatch;
  /** The mutations that change a value in this scenario. No other can make it fail. */
  readonly covers: ReadonlySet<number>;
  readonly kills: number[];
}

export class Trials {
  private readonly suite = suiteOfRun(loadSuite()).library;
  private readonly directory: string;
  private readonly profile: Profile;
  private readonly directories: Directories;
  private readonly sessions: Sessions;
  private readonly candidates: Candidate[] = [];

  /** @param directory has the adapter's program, and gets the files of its nodes */
  constructor(command: readonly string[], directory: string, profile: Profile) {
    this.directory = directory;
    this.profile = profile;
    this.directories = Directories.below(join(directory, 'nodes'));
    const session = { command, profile, seed: SEED, slow: SLOW, out: null, digest: this.suite.digest };
    this.sessions = new Sessions({ ...session, dataRoot: this.directories.root, onEvent: () => undefined });
  }

  /** Plays the required checks that match `patterns` (none: all) without a mutation. Throws if one fails. */
  async recordCoverage(patterns: readonly string[]): Promise<void> {
    const { hello } = await this.sessions.current();
    const plan = planFor(this.suite, hello, this.profile, selectIds(checkIds(this.suite), patterns, []));
    const required = new Set(plan.event.checks.filter((check) => check.required).map(({ id }) => id));
    const isRequired = ({ id }: { readonly id: string }): boolean => required.has(id);
    const file = join(this.directory, COVERAGE_FILE);
    for (const { checks, invariants, ...rest } of plan.scenarios) {
      const batch = { ...rest, checks: checks.filter(isRequired), invariants: invariants.filter(isRequired) };
      if (batch.checks.length + batch.invariants.length === 0) continue;
      writeFileSync(file, '');
      const failure = await this.play(batch, NO_MUTATION);
      if (failure !== null) throw new Error(`without a mutation, the store fails ${failure}`);
      const covers = new Set(readFileSync(file, 'utf8').match(/\d+/g)?.map(Number));
      this.candidates.push({ batch, covers, kills: [] });
    }
  }

  /** The first failure with this mutation, or null if it survives. */
  async kill(mutation: number): Promise<string | null> {
    const covering = this.candidates.filter(({ covers }) => covers.has(mutation));
    const ranked = covering.map((candidate) => ({ candidate, rank: this.rank(candidate, mutation) }));
    for (const { candidate } of ranked.sort((one, other) => other.rank - one.rank)) {
      const failure = await this.play(candidate.batch, mutation);
      if (failure === null) continue;
      candidate.kills.push(mutation);
      return failure;
    }
    return null;
  }

  async end(): Promise<void> {
    await this.sessions.end();
    this.directories.end();
  }

  /** A scenario is a likely killer if it has killed neighbouring mutations, or is one of few that cover them. */
  private rank({ covers, kills }: Candidate, mutation: number): number {
    const nearness = (other: number): number => 1 / (1 + Math.abs(other - mutation));
    const rarity = (other: number): number => 1 / this.candidates.filter((each) => each.covers.has(other)).length;
    const neighbours = [...covers].filter((other) => Math.abs(other - mutation) <= 5);
    return [...kills.map(nearness), ...neighbours.map(rarity)].reduce((sum, each) => sum + each, 0);
  }

  private async play(batch: ScenarioBatch, mutation: number): Promise<string | null> {
    writeFileSync(join(this.directory, ACTIVE_FILE), `${mutation}`);
    const failures: string[] = [];
    const emit = (event: RunEvent): void => {
      if (event.type !== 'verdict' || event.verdict !== 'failed') return;
      failures.push(`${event.check}: ${event.failure?.got ?? 'failed'}`);
    };
    const { sessions, directories } = this;
    const kek = Buffer.from(kekOf(SEED), 'hex');
    const ledger = new ScenarioLedger(emit);
    await runScenario(batch, { sessions, directories, kek, ledger, emit, brief: true, probation: { on: false } });
    return failures[0] ?? null;
  }
}
