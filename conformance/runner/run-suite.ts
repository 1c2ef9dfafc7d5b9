/** A run of the whole suite, for a program and for `cutcheck run`: loads the checks, and gives them to the runner. */
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { InputError, UsageError } from '../../spec/common/errors.js';
import { loadSuite } from '../suite/scenarios/library.js';
import { tellFirst } from './explore/first.js';
import { checkOptions, type SuiteOptions } from './options.js';
import { checkIds } from './plan.js';
import { referenceCommand, type ReferenceFlags } from './process/bundled.js';
import { trackProgress } from './progress.js';
import { knownIn, readBaseline, writeBaseline, type BaselineFile } from './report/baseline-file.js';
import type { RunEvent } from './report/events.js';
import type { Report } from './report/schema.js';
import { run, type RunOptions } from './run.js';

/**
 * Runs the conformance suite on an adapter, and resolves with the report, whatever its verdict. It prints nothing,
 * installs no signal handler and never ends the process. It leaves files only in `out` and `data`.
 *
 * @throws an error named `UsageError` or `InputError` for a wrong option or file; the reason of `signal` on an abort
 * @example
 * ```ts
 * import assert from 'node:assert/strict';
 * import { runSuite } from 'cutcheck';
 *
 * // Add `command: ['./adapter']` to test your store instead of the reference.
 * const report = await runSuite({ run: ['cutover/first-wins/*'], signal: AbortSignal.timeout(300_000) });
 * assert.deepEqual(report.failures, []);
 * assert.equal(report.verdict, 'conformant');
 * ```
 */
export async function runSuite(options: SuiteOptions = {}): Promise<Report> {
  checkOptions(options);
  const failed = new AbortController();
  const signal = AbortSignal.any([failed.signal, ...options.signal === undefined ? [] : [options.signal]]);
  // The callback may abort, so it must not run in the middle of a request.
  const onEvent = trackProgress((progress) => queueMicrotask(() => {
    try {
      if (!signal.aborted) options.onProgress?.(progress);
    } catch (error) {
      failed.abort(error);
    }
  }));
  signal.throwIfAborted();
  try {
    return await judgeAdapter({ ...options, signal }, { onEvent });
  } finally {
    signal.throwIfAborted();
  }
}

/** What `cutcheck run` has beyond the options of `runSuite`. */
export interface CommandOptions extends ReferenceFlags, Pick<RunOptions, 'traced' | 'crashMs' | 'onCrashProgress'> {
  readonly onEvent: (event: RunEvent) => void;
  /** Write the failures into the list of known failures, if the run has a verdict. */
  readonly record?: boolean;
  /** Cache the parsed suite in the package, for the next command. */
  readonly cache?: boolean;
}

/** @throws UsageError, InputError, Interrupted */
export async function judgeAdapter(
  options: SuiteOptions & { readonly signal: AbortSignal }, { record = false, cache = false, ...more }: CommandOptions,
): Promise<Report> {
  const { command, vectors, scenarios, signal } = options;
  const { profile = 'repaired', run: only = [], skip = [], crash = 'none', slow = 1, failFast = false } = options;
  const library = loadSuite({ vectors, scenarios, cache });
  const baseline = baselineOf(options, record, checkIds(library));
  const isWhole = only.length + skip.length === 0 && !failFast;
  const report = await run({
    ...more, library, signal, profile, run: only, skip, crash, slow, failFast,
    command: command ?? referenceCommand(more, profile),
    data: options.data ?? null,
    out: options.out ?? null,
    seed: options.seed?.toLowerCase() ?? randomBytes(8).toString('hex'),
    jobs: options.jobs ?? 2,
    again: { command: command ?? null, options: flagsOf(options, more) },
    ...baseline !== null && { baseline: { file: baseline.path, known: knownIn(baseline) } },
    // A whole run ends with random histories, in which the store is compared with the reference.
    ...command !== undefined && isWhole && {
      last: (tell) => tellFirst(tell, { command, profile, slow, signal, checks: library.invariantChecks }),
    },
  });
  if (record && baseline !== null && isRecordable(report)) writeBaseline(baseline, report.baseline);
  return report;
}

/** Has the run a verdict that a list of known failures can be written from? */
export const isRecordable = (report: Report): report is Report & { baseline: NonNullable<Report['baseline']> } =>
  report.baseline !== undefined && report.verdict !== 'nothing-ran';

function baselineOf(options: SuiteOptions, record: boolean, checks: readonly string[]): BaselineFile | null {
  const { baseline, failFast } = options;
  if (baseline === undefined) return null;
  if (failFast) {
    throw new UsageError('--baseline: leave out --fail-fast, which ends the run at the first known failure');
  }
  const exists = existsSync(baseline);
  if (!exists && !record) {
    throw new InputError(`--baseline: there is no file "${baseline}"; the same command with --record writes it`);
  }
  return readBaseline(baseline, exists, checks);
}

/** The flags that run a failed check again: those that change what it asks, or how long it may take. */
function flagsOf(options: SuiteOptions, { aead, composition, traced }: CommandOptions): string[] {
  const flag = (name: string, value: string | number | undefined, usual?: string | number): string[] =>
    value === undefined || value === usual ? [] : [`--${name}`, String(value)];
  return [
    ...flag('profile', options.profile, 'repaired'), ...flag('aead', aead), ...flag('composition', composition),
    ...flag('vectors', options.vectors), ...flag('scenarios', options.scenarios),
    ...flag('crash', options.crash, 'none'), ...traced === undefined ? [] : ['--strace'],
    ...flag('seed', options.seed), ...flag('slow', options.slow, 1),
  ];
}
