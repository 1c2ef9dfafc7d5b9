/** What the tests of adapter projects share: commands as a reader of the guides has them, and tests that need the tool of a language. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { packageRoot } from '../../../spec/common/package-root.js';

export const root = packageRoot();
export const home = mkdtempSync(join(tmpdir(), 'cutcheck-projects-'));
process.on('exit', () => rmSync(home, { recursive: true, force: true }));

/** The commands of a clone are on the path, and Go downloads nothing. */
const env = {
  ...process.env, PATH: `${join(root, 'node_modules/.bin')}${delimiter}${process.env['PATH'] ?? ''}`,
  GOPROXY: 'off',
};
export const run = (command: string, args: readonly string[], cwd = home): SpawnSyncReturns<string> => spawnSync(command, args, { cwd, env, encoding: 'utf8', maxBuffer: 1 << 26 });

const TOOLS: Readonly<Record<string, readonly [tool: string, argument: string]>> = { go: ['go', 'version'], python: ['python3', '--version'], typescript: ['node', '--version'] };

/** A test that needs the tool of a language. Without it the test says so and is skipped; with CUTCHECK_REQUIRE_GO or CUTCHECK_REQUIRE_PYTHON set it fails instead. */
export function withTool(language: string, title: string, work: (t: ExecutionContext) => void): void {
  const [tool = '', argument = ''] = TOOLS[language] ?? [];
  const there = run(tool, [argument]).status === 0;
  if (there || (process.env[`CUTCHECK_REQUIRE_${language.toUpperCase()}`] ?? '') !== '') test(title, work);
  else test.skip(`${title} (not run: no ${tool} on this machine)`, work);
}
