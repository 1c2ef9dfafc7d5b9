/** A run of the profile `safety`: checks the options, loads the cases, and gives them to its runner. */
import { existsSync } from 'node:fs';
import { UsageError } from '../../spec/common/errors.js';
import { packageVersion } from '../../spec/common/package-root.js';
import { stamped } from '../driver/baseline-file.js';
import { checkAdapter } from '../driver/options.js';
import { referenceFlags, safetyReferenceCommand } from '../driver/process/bundled.js';
import { baselineOf, defaultJobs, temporaryRootOf, type CommonOptions, type Options } from '../driver/run-setup.js';
import { selectCases } from './case-selection.js';
import { safetyCases } from './cases/cases.js';
import { WATCHED_CASES } from './cases/halt-watch.js';
import type { CrashOptions } from './crash/check.js';
import { CRASH_CASES } from './crash/coverage.js';
import { CheckNames, KnownFailures } from './failures/known-failures.js';
import type { SafetyReport } from './report/report.js';
import { runSafety, type SafetyRun } from './run.js';

/** What `cutcheck run` has for the profile `safety` beyond the options of `runSuite`. */
export interface SafetyOptions extends CommonOptions {
  /** Gives what prints failures and progress before the run ends. */
  readonly watch?: () => Promise<Pick<SafetyRun, 'onFailure' | 'onInterrupt' | 'onStatus'>>;
  /** The number of crash states to check, in place of the default. */
  readonly crashBudget?: number;
  readonly onCrashStates?: CrashOptions['onProgress'];
}

/** @throws UsageError, InputError, Interrupted */
export async function judgeSafety(
  options: Options, { record = false, ...more }: SafetyOptions,
): Promise<SafetyReport> {
  const { adapter, command, profile = 'safety', crash = 'none' } = options;
  if (adapter !== undefined) {
    checkAdapter(adapter);
    if (command !== undefined) throw new UsageError('expected adapter or command, got both');
    if (profile !== 'safety') throw new UsageError(`profile: expected "safety" for a NodeAdapter, got "${profile}"`);
  }
  const [foreign] = Object.entries({
    vectors: options.vectors, strace: more.traced, seed: options.seed, milestone: options.milestone,
    cells: options.cells,
  }).filter(([, value]) => value !== undefined).map(([name]) => name);
  if (foreign !== undefined) {
    const hint = foreign === 'seed' ? '; its seeds are fixed, and "cutcheck explore" takes others' : '; leave it out';
    throw new UsageError(`--${foreign} is no option of the profile safety${hint}`);
  }
  if (crash !== 'none' && crash !== 'all') {
    throw new UsageError(`--crash: expected "all" or "none" under the profile safety, got "${crash}"`);
  }
  if (crash === 'none' && more.crashMs !== undefined) throw new UsageError('--crash-time: expected --crash all too');
  const cases = safetyCases(options.scenarios);
  const ids = [...cases.keys()];
  const allIds = [...ids, ...CRASH_CASES.keys(), ...WATCHED_CASES.keys()];
  const checks = new CheckNames(allIds);
  const baseline = baselineOf(options, record, allIds.flatMap((id) => checks.ofCase(id)));
  const { run = [], skip = [] } = options;
  const { selected, namesCases, skipsControlRuns, crashCases } = selectCases(ids, run, skip, crash === 'all');
  const crashStates = crash === 'none' ? undefined
    : { ms: more.crashMs, states: more.crashBudget, onProgress: more.onCrashStates, ...crashCases };
  const isTraced = crash === 'all' || [...cases].some(([id, script]) => selected.has(id) && script.crash !== undefined);
  // A list that --record is about to create is no older than any case.
  const list = baseline === null || existsSync(baseline.path) ? baseline : stamped(baseline, packageVersion());
  return await runSafety({
    ...options, ...await more.watch?.(), cases, selected, skipsControlRuns, namesCases,
    records: record, crashStates, temporaryRoot: temporaryRootOf(options, isTraced),
    jobs: options.jobs ?? defaultJobs(options),
    target: adapter ?? command ?? safetyReferenceCommand(more, isTraced),
    replayWith: command === undefined ? referenceFlags(more) : undefined,
    baseline: list === null ? undefined : new KnownFailures(list),
  });
}
