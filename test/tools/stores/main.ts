/** `npm run stores`: builds the adapters of real stores, confirms their findings, and runs the suite on them. */
import { availableParallelism, cpus } from 'node:os';
import { join, relative } from 'node:path';
import { Command } from 'commander';
import { comparedLines, recordedWords } from '../../../conformance/driver/known-failures.js';
import { tellError } from '../../../conformance/shared/exit.js';
import { printLines, printText } from '../../../conformance/shared/print.js';
import { UsageError } from '../../../spec/common/errors.js';
import { packageRoot } from '../../../spec/common/package-root.js';
import { count } from '../../../spec/common/text.js';
import { useTmpfs } from '../test-run/scratch.js';
import { fromOne } from '../whole-number.js';
import { digestOf, isUnexplained, readDigest, tiedAgain, writeRecord, type FailureGroup } from './digest.js';
import { NotConfirmed, replay, runWitness } from './findings.js';
import { BuildError, goVersion, isRecentGo, Workspace } from './go.js';
import { readStores, selectRuns, STORES, type Run, type Store } from './manifest.js';
import { play } from './run.js';

/** The exit codes with their meanings. If runs end differently, the first of these wins. */
const ENDS = new Map([
  [1, 'a failure is new or unexplained, or a finding was not confirmed'],
  [4, 'an adapter could not be built or driven'],
  [5, 'no case ran'],
  [3, 'a record is out of date: known failures pass now, or the cases have changed'],
  [0, 'as expected'],
]);
const worstOf = (codes: readonly number[]): number => [...ENDS.keys()].find((code) => codes.includes(code)) ?? 0;

const PROGRESS_EVERY_MS = 15_000;

interface Flags {
  readonly record?: true;
  readonly findings?: true;
  readonly run?: readonly string[];
  readonly slow: number;
  readonly jobs: number;
  readonly stores: string;
  readonly out: string;
}

const command = new Command('npm run stores --')
  .description('run the suite on the stores of docs/results.md, and compare with their records; this needs Go 1.26')
  .argument('[names...]', `folders of ${STORES}, or ids of runs (default: all)`)
  .option('--record', 'rewrite the files in recorded/, from which "npm run generate" makes docs/results.md')
  .option('--findings', 'only replay the findings, and run their witnesses')
  .option('--run <pattern>', 'play only these cases, without crash states and findings (repeatable)',
    (pattern, earlier: readonly string[] = []) => [...earlier, pattern])
  .option('--slow <n>', 'multiply the timeouts by n', fromOne, 1)
  .option('--jobs <n>', 'run up to n adapter processes in parallel', fromOne, 2)
  .option('--stores <dir>', 'directory with a folder for each store', join(packageRoot(), STORES))
  .option('--out <dir>', 'directory for the builds and the reports', join(packageRoot(), 'dist/stores'))
  .addHelpText('after', ['', 'Exit codes:', ...[...ENDS, [2, 'usage or input error']]
    .map(([code, meaning]) => `  ${code}    ${meaning}`).sort()].join('\n'))
  .exitOverride();

const say = ({ id }: Run, text: string): void => printText(`${id}: ${text}`);

function tellFailures(run: Run, groups: readonly FailureGroup[]): void {
  for (const group of groups) {
    const cause = isUnexplained(group) ? 'NO FINDING EXPLAINS' : `${group.findings.join(' or ')} explains`;
    say(run, `${cause} ${count(group.cases, 'failure')}, such as ${group.case}: ${group.message}`);
  }
}

/** One run of a store with its findings. Its methods return exit codes. */
class Job {
  readonly #store: Store;
  readonly #run: Run;
  readonly #workspace: Workspace;
  readonly #flags: Flags;

  constructor(store: Store, run: Run, workspace: Workspace, flags: Flags) {
    this.#store = store;
    this.#run = run;
    this.#workspace = workspace;
    this.#flags = flags;
  }

  async all(go: string): Promise<number> {
    say(this.#run, `building ${this.#run.module} ${this.#run.version}`);
    try {
      const adapter = await this.#workspace.adapter(this.#run);
      const confirmed = this.#flags.run === undefined ? await this.#confirmFindings(adapter) : 0;
      return worstOf([confirmed, this.#flags.findings ? this.#tieRecord() : await this.#play(adapter, go)]);
    } catch (error) {
      if (!(error instanceof BuildError)) throw error;
      say(this.#run, error.message);
      return 4;
    }
  }

  async #confirmFindings(adapter: readonly string[]): Promise<number> {
    let code = 0;
    for (const finding of this.#store.findings.filter(({ run }) => run === this.#run)) {
      try {
        const replayed = await replay(this.#store, finding, adapter, this.#flags.slow);
        await runWitness(this.#workspace, finding);
        if (this.#flags.record) writeRecord(this.#store, finding, replayed);
        const witness = finding.witness === undefined ? '' : `, and ${finding.witness} passes`;
        say(this.#run, `${finding.id} fails after ${count(replayed.steps.length, 'step')}${witness}`);
      } catch (error) {
        if (!(error instanceof NotConfirmed)) throw error;
        say(this.#run, `NOT CONFIRMED: ${error.message}`);
        code = 1;
      }
    }
    return code;
  }

  #tieRecord(): number {
    const recorded = readDigest(this.#store, this.#run);
    if (recorded === null) return 0;
    const tied = tiedAgain(this.#store, this.#run, recorded);
    if (this.#flags.record) writeRecord(this.#store, this.#run, tied);
    const unexplained = tied.failures.filter(isUnexplained);
    tellFailures(this.#run, unexplained);
    return unexplained.length > 0 ? 1 : 0;
  }

  async #play(adapter: readonly string[], go: string): Promise<number> {
    const { run: only = [], record = false, slow, jobs } = this.#flags;
    const out = join(this.#flags.out, 'reports', this.#run.id);
    let progress = 'the control runs';
    const timer = setInterval(() => say(this.#run, progress), PROGRESS_EVERY_MS);
    const { report, seconds, failures, code } = await play(this.#store, this.#run, adapter, {
      only, record, slow, jobs, out, onProgress: (text) => { progress = text; },
    }).finally(() => clearInterval(timer));

    say(this.#run, report.problem ?? report.headline);
    tellFailures(this.#run, failures);
    if (report.baseline === undefined) {
      if (report.problem === null) say(this.#run, 'it has no list of known failures; --record writes one');
    } else if (!record) {
      printLines(comparedLines(report.baseline));
    } else if (report.verdict !== 'nothing-ran') {
      const machine = `${count(availableParallelism(), 'core')} of ${cpus()[0]?.model.trim() ?? 'an unknown CPU'}`;
      const setting = { go, machine, seconds, lines: this.#workspace.lines };
      writeRecord(this.#store, this.#run, digestOf(this.#store, this.#run, report, setting));
      say(this.#run, recordedWords(report.baseline));
    }
    say(this.#run, `${seconds.wall} s; CPU time: runner ${seconds.runner} s, adapter ${seconds.adapter ?? '?'} s; `
      + `report: ${relative('.', join(out, 'report.html'))}`);
    return code;
  }
}

async function main(): Promise<number> {
  const flags = command.parse().opts<Flags>();
  if (flags.run !== undefined && (flags.record ?? flags.findings)) {
    throw new UsageError('--run: leave out --record and --findings, which do not work on a subset of the cases');
  }
  const stores = readStores(flags.stores);
  if (stores.length === 0) throw new UsageError(`--stores: expected a folder with a store.json in ${flags.stores}`);
  const selected = selectRuns(stores, command.args);
  const go = await goVersion();
  if (go === null || !isRecentGo(go)) {
    throw new UsageError(`expected Go 1.26 or later on the PATH, got ${go ?? 'none'}`);
  }
  useTmpfs();

  const workspaces = new Map<Store, Workspace>();
  const codes = new Map<string, number>();
  for (const { store, run } of selected) {
    const workspace = workspaces.get(store) ?? new Workspace(store, join(flags.out, 'builds'));
    workspaces.set(store, workspace);
    codes.set(run.id, await new Job(store, run, workspace, flags).all(go));
  }
  printLines(['', ...[...codes].map(([id, code]) => `${id}: ${ENDS.get(code)}`)]);
  if (flags.record) printText('"npm run generate" now rewrites docs/results.md, and runs.md of each store.');
  return worstOf([...codes.values()]);
}

process.exitCode = await main().catch(tellError);
