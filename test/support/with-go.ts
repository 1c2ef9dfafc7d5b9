/** Tests that need Go. */
import { spawnSync } from 'node:child_process';
import { testNeeding, type DeclareTest } from './with-program.js';

export const withGo = testNeeding('Go', spawnSync('go', ['version']).status === 0);

/** For tests that also need the dependencies of the module in this folder, which it downloads. */
export function withGoModules(folder: string): DeclareTest {
  const { status } = spawnSync('go', ['mod', 'download'], { cwd: folder });
  return testNeeding('Go and its modules', status === 0);
}
