/** Tests that need strace. Without it they say so and are skipped; with CUTCHECK_REQUIRE_STRACE set they fail. */
import { spawnSync } from 'node:child_process';
import test, { type ExecutionContext } from 'ava';

const canTrace = spawnSync('strace', ['-o', '/dev/null', 'true']).status === 0;
const required = (process.env['CUTCHECK_REQUIRE_STRACE'] ?? '') !== '';

/** @param hasTools false if another program is missing */
export function withStrace(title: string, work: (t: ExecutionContext) => void | Promise<void>, hasTools = true): void {
  if ((canTrace && hasTools) || required) test.serial(title, work);
  else test.skip(`${title} (not run: this machine lacks strace or another tool, or may not trace)`, work);
}
