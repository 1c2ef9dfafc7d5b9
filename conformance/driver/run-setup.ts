/** The settings that a run of any profile derives from its options. */
import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { InputError, UsageError } from '../../spec/common/errors.js';
import type { AdapterOfAnyKind } from '../adapters/safety/node-adapter.js';
import { readBaseline, type BaselineFile } from './baseline-file.js';
import { memoryBackedRoot } from './directories.js';
import { recordingCommand, type Compared } from './known-failures.js';
import type { SuiteOptions } from './options.js';
import type { ReferenceFlags } from './process/bundled.js';
import type { TracedSyncs } from './process/traced-syncs.js';

export type OptionsOfAnyKind = Omit<SuiteOptions, 'adapter'> & { readonly adapter?: AdapterOfAnyKind | undefined };
export type Options = OptionsOfAnyKind & { readonly signal: AbortSignal };

/** The options of `cutcheck run` that `runSuite` lacks, and that apply to every profile. */
export interface CommonOptions extends ReferenceFlags {
  /** Write the failures into the list of known failures, if the run has a verdict. */
  readonly record?: boolean;
  /** Starts the adapter under `strace`, to check that it fsyncs its log before it answers. */
  readonly traced?: TracedSyncs;
  /** The time limit of the crash runs. By default there is none. */
  readonly crashMs?: number;
}

/**
 * The bundled reference keeps its nodes in memory, unless its fsyncs are under test. A user's store stays on the usual
 * file system, since it may need `O_DIRECT`.
 */
export const temporaryRootOf = ({ command, adapter }: Options, isTraced: boolean): string | undefined =>
  command === undefined && adapter === undefined && !isTraced ? memoryBackedRoot() : undefined;

/** The default of `--jobs`. The bundled reference uses up to four cores. A user's store may need more memory. */
export const defaultJobs = ({ command, adapter }: Options, cores = availableParallelism()): number =>
  command === undefined && adapter === undefined ? Math.min(Math.max(cores, 2), 4) : 2;

/** Has the run a verdict that a list of known failures can be written from? */
export const isRecordable = <Of extends { readonly verdict: string; readonly baseline?: Compared | undefined }>(
  report: Of,
): report is Of & { baseline: Compared } => report.baseline !== undefined && report.verdict !== 'nothing-ran';

export function baselineOf(
  options: Options, record: boolean, checks: readonly string[], isRerun = false,
): BaselineFile | null {
  const { baseline, failFast } = options;
  if (baseline === undefined) return null;
  if (failFast) {
    throw new UsageError('--baseline: leave out --fail-fast, which ends the run at the first known failure');
  }
  const exists = existsSync(baseline);
  if (!exists && !record) {
    throw new InputError(`--baseline: there is no file "${baseline}"; ${recordingCommand(isRerun)} writes it`);
  }
  return readBaseline(baseline, exists, checks);
}
