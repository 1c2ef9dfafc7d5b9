/** Tests that need another program. */
import { spawnSync } from 'node:child_process';
import test, { type ExecutionContext } from 'ava';

type Work = (t: ExecutionContext) => void | Promise<void>;
export type DeclareTest = (title: string, work: Work) => void;

/**
 * Declares serial tests. If what they need is missing, they are skipped with a message. With CUTCHECK_REQUIRE_PROGRAMS
 * set, as in CI, they fail instead.
 */
export function testNeeding(need: string, isPresent: boolean): DeclareTest {
  if (isPresent) return test.serial;
  const isRequired = (process.env['CUTCHECK_REQUIRE_PROGRAMS'] ?? '') !== '';
  if (isRequired) return (title) => test.serial(title, (t) => t.fail(`this test needs ${need}; install it`));
  return (title, work) => test.skip(`${title} (not run: it needs ${need})`, work);
}

export function withProgram(program: string, title: string, work: Work): void {
  const argument = ['go', 'openssl'].includes(program) ? 'version' : '--version';
  testNeeding(program, spawnSync(program, [argument]).status === 0)(title, work);
}
