/** Tests that need Go. Without it they say so and are skipped; with CUTCHECK_REQUIRE_GO set they fail. */
import { spawnSync } from 'node:child_process';
import test, { type ExecutionContext } from 'ava';

type DeclareTest = (title: string, work: (t: ExecutionContext) => void | Promise<void>) => void;

const isRequired = (process.env['CUTCHECK_REQUIRE_GO'] ?? '') !== '';

function serialIf(canRun: boolean, reason: string): DeclareTest {
  if (canRun || isRequired) return test.serial;
  return (title, work) => test.skip(`${title} (not run: ${reason})`, work);
}

export const withGo = serialIf(spawnSync('go', ['version']).status === 0, 'no Go on this machine');

/** For tests that also need the dependencies of the module in this folder, which it downloads. */
export function withGoModules(folder: string): DeclareTest {
  const { status } = spawnSync('go', ['mod', 'download'], { cwd: folder });
  return serialIf(status === 0, 'no Go on this machine, or no way to its modules');
}
