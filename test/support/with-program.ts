/** Tests that need a program. Without it they say so and are skipped; with CUTCHECK_REQUIRE_PROGRAMS set they fail. */
import { spawnSync } from 'node:child_process';
import test, { type ExecutionContext } from 'ava';

const required = (process.env['CUTCHECK_REQUIRE_PROGRAMS'] ?? '') !== '';

export function withProgram(
  program: 'git' | 'openssl', title: string, work: (t: ExecutionContext) => void | Promise<void>,
): void {
  if (required || spawnSync(program, ['version']).status === 0) test.serial(title, work);
  else test.skip(`${title} (not run: no ${program} on this machine)`, work);
}
