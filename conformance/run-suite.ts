/** A run of the suite, for a program and for `cutcheck run`: chooses between Stage 6E and the profile `safety`. */
import type { NodeAdapter, NodeWithoutCutover } from './adapters/safety/node-adapter.js';
import { checkOptions, type Progress, type SuiteOptions } from './driver/options.js';
import { peekPatterns } from './driver/patterns.js';
import { SafetyOnly } from './driver/process/handshake.js';
import type { Report } from './driver/report-schema.js';
import type { Options, OptionsOfAnyKind } from './driver/run-setup.js';
import type { Profile } from './protocol/messages.js';
import { judgeStage6E, type Stage6EOptions } from './runner/run-suite.js';
import type { SafetyReport } from './safety/report/report.js';
import type { SafetyOptions } from './safety/run-suite.js';
import { isOfSafety } from './safety/suite/files.js';

type Deciding = 'command' | 'adapter' | 'profile';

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
export function runSuite(
  options: SuiteOptions & ({ adapter: NodeAdapter } | { profile: 'safety' }),
): Promise<SafetyReport>;
/** The same for a store in which no call enables encryption. */
export function runSuite(
  options: Omit<SuiteOptions, 'adapter'> & { adapter: NodeAdapter<NodeWithoutCutover> },
): Promise<SafetyReport>;
/** A profile of Stage 6E gives a `Report`. So does the bundled reference without a profile. */
export function runSuite(
  options?: SuiteOptions & ({ profile: Profile } | Partial<Record<Deciding, never>>),
): Promise<Report>;
/** Without a profile, the adapter decides. `profile` in the report tells the two kinds apart. */
export function runSuite(options?: SuiteOptions): Promise<Report | SafetyReport>;
export async function runSuite(options: OptionsOfAnyKind = {}): Promise<Report | SafetyReport> {
  checkOptions(options);
  const failed = new AbortController();
  const signal = AbortSignal.any([failed.signal, ...options.signal === undefined ? [] : [options.signal]]);
  // The callback may abort, so it must not run in the middle of a request.
  const onProgress = (progress: Progress): void => queueMicrotask(() => {
    try {
      if (!signal.aborted) options.onProgress?.(progress);
    } catch (error) {
      failed.abort(error);
    }
  });
  signal.throwIfAborted();
  try {
    return await judgeAdapter({ ...options, signal, onProgress }, {});
  } finally {
    signal.throwIfAborted();
  }
}

/** Runs the profile that the options name, or that the adapter declares. @throws UsageError, InputError, Interrupted */
export async function judgeAdapter(
  options: Options, more: Stage6EOptions & SafetyOptions,
): Promise<Report | SafetyReport> {
  const { adapter, profile } = options;
  const isOpen = profile === undefined && options.command !== undefined;
  if (profile === 'safety' || adapter !== undefined || (isOpen && namesSafety(options))) {
    return await judgeSafety(options, more);
  }
  try {
    return await judgeStage6E({ ...options, profile: profile ?? 'repaired' }, more);
  } catch (error) {
    if (error instanceof SafetyOnly && isOpen) return await judgeSafety(options, more);
    throw error;
  }
}

/** Do the options select cases of the profile `safety`, or add some? @throws InputError */
function namesSafety({ scenarios, run: only = [], skip = [] }: Options): boolean {
  const patterns = [...peekPatterns('--run', only), ...peekPatterns('--skip', skip)];
  return patterns.some((pattern) => pattern.startsWith('safety/'))
    || (scenarios !== undefined && isOfSafety(scenarios));
}

/** A run of Stage 6E needs none of the hundred modules of `safety`, so they are loaded on demand. */
async function judgeSafety(options: Options, more: SafetyOptions): Promise<SafetyReport> {
  const safety = await import('./safety/run-suite.js');
  return await safety.judgeSafety(options, more);
}
