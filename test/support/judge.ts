/**
 * The harness of the tests that judge a store: it takes a store of `stores.ts`, edits and a selection. It changes the
 * directory of the process, so use it in a `test.serial`.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RunEvent } from '../../conformance/driver/events.js';
import type { SuiteOptions } from '../../conformance/driver/options.js';
import type { Report } from '../../conformance/driver/report-schema.js';
import type { Profile } from '../../conformance/protocol/messages.js';
import { judgeStage6E } from '../../conformance/runner/run-suite.js';
import { cutcheck, type CommandResult } from './command.js';
import { runFixedSelection } from './fixed-selection.js';
import { built, home, type Edit, type Store } from './stores.js';

export interface JudgeOptions extends Omit<SuiteOptions, 'command' | 'adapter' | 'run' | 'profile' | 'signal'> {
  readonly profile?: Profile;
  /** Variables of the adapter. One build can hold many mistakes if a variable switches them on. */
  readonly env?: Readonly<Record<string, string>>;
  /** Arguments of the adapter. */
  readonly args?: readonly string[];
  readonly onEvent?: (event: RunEvent) => void;
}

/** Patterns as for `--run`, none for a whole run, or the fixed selection and the scenarios of some patterns. */
export type Selection = readonly string[] | { readonly fixedAnd: readonly string[] };

/** The selection of `fixed-selection.ts`. Of the options, only `profile`, `env` and `args` apply to it. */
export const FIXED: Selection = { fixedAnd: [] };

/** Variants of a leader differ in how they admit and drain writes, begin a term and replay, so they play all of that. */
export const FIXED_FOR_LEADERS: Selection = {
  fixedAnd: ['barrier/**', 'gate/**', 'intake/**', 'append/**', 'leader/**', 'holes/h2*/*', 'replay/**', 'halt/**'],
};

/** Runs the Stage 6E suite. Only `out` makes it write report files. Relative paths start at the build's folder. */
export async function judge(
  store: Store, edits: readonly Edit[], run: Selection, { env = {}, args = [], ...options }: JudgeOptions = {},
): Promise<Report> {
  const { folder, command } = built(store, edits);
  // Coverage slows an adapter down, and a copied store adds nothing to it.
  const variables = Object.entries({ NODE_V8_COVERAGE: '', ...env }).map(([name, value]) => `${name}=${value}`);
  const adapter = ['env', ...variables, ...command, ...args];
  const directory = process.cwd();
  process.chdir(folder);
  try {
    if ('fixedAnd' in run) return await runFixedSelection(adapter, options.profile ?? store.profile, run.fixedAnd);
    return await judgeStage6E({
      profile: store.profile, seed: '01', slow: 10, jobs: 1, ...options,
      command: adapter, run, signal: new AbortController().signal,
    }, { cache: true, ...options.onEvent && { onEvent: options.onEvent } });
  } finally {
    process.chdir(directory);
  }
}

/** The same through `cutcheck run`, for a test of what it prints or writes. `program()` is the reference. */
export async function runCommand(
  store: Store, edits: readonly Edit[], run: readonly string[], ...flags: readonly string[]
): Promise<CommandResult & { readonly folder: string }> {
  const { folder, command } = built(store, edits);
  const options = ['--profile', store.profile, '--slow', '10', '--jobs', '1', ...flags];
  const selection = run.flatMap((pattern) => ['--run', pattern]);
  const adapter = command.length === 0 ? [] : ['--', ...command];
  return { ...await cutcheck(['run', ...options, ...selection, ...adapter], { cwd: folder }), folder };
}

/** The required failures, one line for each. */
export const failuresOf = ({ failures }: Report): string[] =>
  failures.filter(({ required }) => required).map(({ check, clause, got }) => `${check} ${clause}: ${got}`);

/** The path of a list of known failures that this version has recorded for a store without any. */
export function emptyListOf(version: string): string {
  const file = join(home, `known-${version}.txt`);
  writeFileSync(file, `# Recorded with cutcheck ${version}\n`);
  return file;
}
