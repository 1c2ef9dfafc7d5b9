/** One run of the suite on a store, against its list of known failures. */
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { dirname } from 'node:path';
import { exitCodeOf } from '../../../conformance/driver/known-failures.js';
import { judgeAdapter } from '../../../conformance/run-suite.js';
import type { SafetyReport } from '../../../conformance/safety/report/report.js';
import { failureGroups, isUnexplained, knownFailuresOf, type Cost, type FailureGroup } from './digest.js';
import type { Run, Store } from './manifest.js';

export interface PlayOptions {
  /** The `--run` patterns of a subset, which gets no crash states. None: a whole run. */
  readonly only: readonly string[];
  /** Rewrite the list of known failures. */
  readonly record: boolean;
  readonly slow: number;
  readonly jobs: number;
  /** The directory for the reports. */
  readonly out?: string;
  readonly onProgress?: (text: string) => void;
}

export interface Outcome {
  readonly report: SafetyReport;
  readonly seconds: Cost;
  readonly failures: readonly FailureGroup[];
  /** As `cutcheck run --baseline` has it. A failure that no finding explains gives 1, even if it is listed. */
  readonly code: number;
}

/** Less than the default, to keep all runs within half an hour. Unlike a time limit, it picks the same states again. */
export const CRASH_BUDGET = 250;

const STAT = '/proc/self/stat';
const TICKS_PER_SECOND = 100;

/** The seconds so far. Linux adds the CPU time of a child to `cutime` and `cstime` when that child is reaped. */
function clocks(): { wall: number; runner: number; children: number } {
  const { user, system } = process.cpuUsage();
  const fields = existsSync(STAT) ? readFileSync(STAT, 'utf8').replace(/^.*\) /s, '').split(' ') : [];
  const children = (Number(fields[13]) + Number(fields[14])) / TICKS_PER_SECOND;
  return { wall: performance.now() / 1e3, runner: (user + system) / 1e6, children };
}

/** Only one may run at a time, since it measures the whole process. Without a list, every failure is new. */
export async function play(store: Store, run: Run, command: readonly string[], options: PlayOptions): Promise<Outcome> {
  const { only, record, slow, jobs, out, onProgress = () => {} } = options;
  const list = knownFailuresOf(store, run);
  if (record) mkdirSync(dirname(list), { recursive: true });
  const before = clocks();
  const report = await judgeAdapter({
    profile: 'safety', command, run: only, slow, jobs, out, signal: new AbortController().signal,
    crash: run.crash && only.length === 0 ? 'all' : 'none',
    baseline: record || existsSync(list) ? list : undefined,
  }, {
    record, crashBudget: CRASH_BUDGET, watch: async () => ({ onStatus: onProgress }),
    onCrashStates: ({ done, total, phase }) => onProgress(`${done} of ${total} ${phase}`),
  });
  const after = clocks();
  if (report.profile !== 'safety') throw new Error(`expected a report of the profile safety, got ${report.profile}`);

  const spent = (clock: keyof typeof before): number => Math.round(after[clock] - before[clock]);
  const adapter = existsSync(STAT) ? spent('children') : null;
  const seconds = { wall: spent('wall'), runner: spent('runner'), adapter, load: Math.round(loadavg()[1] ?? 0) };
  const failures = failureGroups(store, run, report);
  return { report, seconds, failures, code: codeOf(report, failures, record) };
}

function codeOf(report: SafetyReport, failures: readonly FailureGroup[], record: boolean): number {
  const { verdict, problem, baseline } = report;
  if (problem !== null) return exitCodeOf('not-driven');
  if (failures.some(isUnexplained)) return exitCodeOf('nonconformant');
  return record && verdict !== 'nothing-ran' ? 0 : exitCodeOf(verdict, baseline);
}
