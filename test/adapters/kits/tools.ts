/** What the tests of adapter projects share: commands as a reader of the guides has them, and tests that need the tool of a language. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { delimiter, join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { packageRoot } from '../../../spec/common/package-root.js';
import { home } from '../../support/stores.js';
import { withProgram } from '../../support/with-program.js';

export const root = packageRoot();
export { home };

/** The commands of a clone are on the path, and Go downloads nothing. */
const env = {
  ...process.env, PATH: `${join(root, 'node_modules/.bin')}${delimiter}${process.env['PATH'] ?? ''}`,
  GOPROXY: 'off',
};
export const run = (command: string, args: readonly string[], cwd = home): SpawnSyncReturns<string> => spawnSync(command, args, { cwd, env, encoding: 'utf8', maxBuffer: 1 << 26 });

const TOOLS: Readonly<Record<string, string>> = { python: 'python3', typescript: 'node' };

/** A test that needs the tool of a language. */
export function withTool(language: string, title: string, work: (t: ExecutionContext) => void | Promise<void>): void {
  withProgram(TOOLS[language] ?? language, title, work);
}
