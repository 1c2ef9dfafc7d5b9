/** Implements `cutcheck rehearse`: runs each chosen fault on a fresh cluster, and writes the reports. */
import { availableParallelism, cpus } from 'node:os';
import { tell } from '../shared/exit.js';
import { printLines, tellText } from '../shared/print.js';
import { makeDirectory } from '../shared/make-directory.js';
import { packageVersion } from '../../spec/common/package-root.js';
import { NotDriven } from './cluster/crashes.js';
import type { LastLines } from './cluster/log-lines.js';
import { readClusterFile } from './config/file.js';
import { FAULTS, faultNames, pageOf, stepsFor, usualFaults, type FaultName } from './faults/faults.js';
import { FAULT } from './checks/judge.js';
import { processorTime } from './cluster/proc.js';
import { Rehearsals, type Rehearsed } from './rehearsals.js';
import { exitCodeOf, verdictOf, writeReports } from './report/report.js';
import type { RehearsalVerdict } from './report/schema.js';
import { lastLinesText, linesOf } from './report/round-lines.js';
import { impossible } from './faults/steps.js';
import { unusedEntries } from './config/unused.js';
import { COLUMNS, fitLine } from '../shared/fit-line.js';

export interface Options {
  readonly faults: readonly FaultName[];
  readonly seed: number;
  /** Repeat the faults for this long; with null, each runs once. */
  readonly forMs: number | null;
  /** Repeat and shrink a failed rehearsal, and compare it with runs that have no cutover. */
  readonly repeat: boolean;
  readonly out: string;
  readonly anyAddress: boolean;
  /** The duration of a cutover without a fault; with null it is measured. */
  readonly takes: number | null;
  /** Keep the data of the first failed run in `out`. */
  readonly keep: boolean;
  /** The number of parallel clusters; with null it depends on the CPUs. */
  readonly jobs: number | null;
}

/** One fault with one seed. */
interface Task { readonly fault: FaultName; readonly seed: number; readonly nth: number }

export const listFaults = (): void => printLines(faultNames.map((name) => {
  const { why, finding } = FAULTS[name];
  return `${name.padEnd(27)}${usualFaults.includes(name) ? '' : '(only by name) '}${why}${finding === null ? '' : ` (${pageOf(finding)})`}`;
}));

/** The maximum number of clusters per CPU. */
const MOST_JOBS = 3;

/** The CPU time of this run so far, and the machine's idle time, in milliseconds. */
const used = (): { readonly own: number | null; readonly idle: number } => ({ own: processorTime(), idle: cpus().reduce((sum, { times }) => sum + times.idle, 0) });

/**
 * Estimates from the first run's CPU use how many clusters fit in parallel, since nodes mostly wait.
 * @param before the CPU times when that run began
 */
function jobsAllowed(before: ReturnType<typeof used>): number {
  const now = used();
  if (now.own === null || before.own === null) return availableParallelism();
  const fit = Math.floor(1 + (now.idle - before.idle) / Math.max(now.own - before.own, 1));
  return Math.max(Math.min(2, availableParallelism()), Math.min(fit, MOST_JOBS * availableParallelism()));
}

export async function run(path: string, { faults, seed, forMs, repeat, out, anyAddress, takes, keep, jobs = null }: Options): Promise<void> {
  const file = readClusterFile(path, anyAddress);
  makeDirectory(out);
  const say = (what: string): void => tellText(`${what}\n`);
  for (const sentence of unusedEntries(file)) say(`note on ${path}: ${sentence}`);
  const begun = performance.now();
  const [started, done, notTested]: [Date, Map<number, Rehearsed>, Set<string>] = [new Date(), new Map(), new Set()];
  const rounds = (): readonly Rehearsed[] => [...done].sort(([left], [right]) => left - right).map(([, one]) => one);
  const verdicts = (): readonly RehearsalVerdict[] => rounds().map(({ round }) => round.verdict);
  /** The last output of the processes that kept the cluster from running. */
  let lastLines: LastLines[] = [];
  /** @param problem why the run ended early, or null */
  const report = (verdict: RehearsalVerdict, problem: string | null): void => writeReports(out, {
    schema: 1, version: packageVersion(), started: started.toISOString(), duration_ms: Math.round(performance.now() - begun), name: file.name, seed, verdict, problem, not_tested: [...notTested], rounds: rounds().map(({ round }) => round),
    ...lastLines.length > 0 && { last_lines: lastLines },
  }, rounds().map(({ timeline }) => timeline));
  const onSignal = (signal: string): void => {
    report(verdictOf([...verdicts(), 'undecided']), `interrupted by ${signal}`);
    tell(`interrupted by ${signal}; the results so far are in ${out}`);
  };
  const possible = faults.filter((fault) => {
    const why = impossible(file, stepsFor(file, fault, seed));
    if (why !== null) notTested.add(`${fault}: ${why}`);
    return why === null;
  });
  const rehearsals = new Rehearsals({ path, file, seed, out, takes, repeat, keep, say, onSignal });
  let problem: string | null = null;
  const cannot = new Set<FaultName>();
  const play = async ({ fault, seed: own, nth }: Task, alone: boolean): Promise<void> => {
    if (problem !== null || cannot.has(fault)) return;
    try {
      const rehearsed = await rehearsals.run(fault, own, nth, alone ? say : (what) => say(`${fault.padEnd(24)} ${what}`));
      if (typeof rehearsed === 'string') {
        notTested.add(`${fault}: ${rehearsed}`);
        cannot.add(fault);
        return;
      }
      const { round } = rehearsed;
      // The parallel clusters may have caused this, so repeat it alone.
      if (!alone && (round.verdict === 'undecided' || (round.verdict === 'nothing-ran' && round.checks.some(({ check }) => check === FAULT)))) {
        say(`${fault}: ${round.verdict === 'undecided' ? 'undecided' : 'not tested'} while other clusters ran in parallel; it will be repeated alone`);
        late.push({ fault, seed: own, nth });
        return;
      }
      done.set(nth, rehearsed);
      for (const { check, verdict: its, what } of round.checks) if (its === 'not-tested') notTested.add(`${check === FAULT ? fault : check}: ${what}`);
      printLines(linesOf(round, file));
    } catch (error) {
      if (!(error instanceof NotDriven)) throw error;
      if (problem === null) lastLines = [...error.lastLines];
      problem ??= error.message;
    }
  };
  const late: Task[] = [];
  const task = (nth: number): Task | null => {
    const left = forMs === null ? nth < possible.length : performance.now() - begun < forMs && cannot.size < possible.length;
    return left && possible.length > 0 ? { fault: possible[nth % possible.length] ?? 'none', seed: seed + Math.floor(nth / possible.length), nth: nth + 1 } : null;
  };
  let next = 0;
  // The run without a fault goes first: it shows whether the others can pass at all, and how long a cutover takes.
  const before = used();
  if (possible[0] === 'none') await play(task(next++) ?? { fault: 'none', seed, nth: 1 }, true);
  const change = done.get(1);
  if (change?.halted === true && change.round.fault === 'none') for (const fault of possible.slice(1)) notTested.add(`${fault}: the change fails without a fault`);
  else {
    const atATime = Math.min(jobs ?? (change === undefined ? availableParallelism() : jobsAllowed(before)), forMs === null ? possible.length - next : Infinity);
    if (atATime > 1) say(`${atATime} clusters run at a time`);
    // Each parallel run adds signal listeners.
    process.setMaxListeners(process.getMaxListeners() + Math.max(atATime, 0));
    await Promise.all(Array.from({ length: Math.max(atATime, 1) }, async () => {
      for (let one = task(next++); one !== null && problem === null; one = task(next++)) await play(one, atATime <= 1);
    }));
    for (const one of late) await play(one, true);
  }

  const verdict = verdictOf([...verdicts(), ...problem === null ? [] : ['not-driven' as const]]);
  report(verdict, problem);
  if (problem !== null) tell(`the cluster could not be run: ${problem}`);
  for (const line of lastLinesText(lastLines)) say(`  ${line}`);
  const names = new Set([...notTested].map((one) => one.split(':')[0]));
  const passed = verdicts().filter((each) => each === 'conformant').length;
  const line = fitLine(`${verdict}: `, file.name, `, ${passed} of ${done.size} rehearsals passed`);
  const gaps = names.size === 0 ? '' : `not tested: ${[...names].join(', ')}`;
  const joined = gaps === '' ? line : `${line}, ${gaps}`;
  printLines([...joined.length <= COLUMNS ? [joined] : [line, `  ${gaps}`], `reports: ${out}`]);
  process.exitCode = exitCodeOf(verdict);
}
