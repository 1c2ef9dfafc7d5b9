/**
 * The harness of the tests that judge a store: it takes a store of `stores.ts`, edits and a selection. It changes the
 * directory of the process, so use it in a `test.serial`.
 */
import type { SuiteOptions } from '../../conformance/driver/options.js';
import type { Report } from '../../conformance/driver/report-schema.js';
import type { Profile } from '../../conformance/protocol/messages.js';
import { judgeStage6E } from '../../conformance/runner/run-suite.js';
import { cutcheck, type CommandResult } from './command.js';
import { built, type Edit, type Store } from './stores.js';

export interface JudgeOptions extends Omit<SuiteOptions, 'command' | 'adapter' | 'run' | 'profile' | 'signal'> {
  readonly profile?: Profile;
  /** Variables of the adapter. One build can hold many mistakes if a variable switches them on. */
  readonly env?: Readonly<Record<string, string>>;
  /** Arguments of the adapter. */
  readonly args?: readonly string[];
}

/**
 * Runs the Stage 6E suite. Only `out` makes it write report files. Relative paths start at the folder of the build.
 *
 * @param run patterns as for `--run`; none for a whole run
 */
export async function judge(
  store: Store, edits: readonly Edit[], run: readonly string[], { env = {}, args = [], ...options }: JudgeOptions = {},
): Promise<Report> {
  const { folder, command } = built(store, edits);
  // Coverage slows an adapter down, and a copied store adds nothing to it.
  const variables = Object.entries({ NODE_V8_COVERAGE: '', ...env }).map(([name, value]) => `${name}=${value}`);
  const directory = process.cwd();
  process.chdir(folder);
  try {
    return await judgeStage6E({
      profile: store.profile, seed: '01', slow: 10, jobs: 1, ...options,
      command: ['env', ...variables, ...command, ...args], run, signal: new AbortController().signal,
    }, { cache: true });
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
