/** The Go store of a checkout, built as its README says. */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** Builds the adapter at `binary`, with preemptions if the checkout's kit has them. */
export function buildGoStore(checkout: string, binary: string): void {
  const cwd = join(checkout, 'conformance/adapters/go-store');
  const go = (...args: string[]): string => execFileSync('go', args, { cwd, encoding: 'utf8' }).trim();
  const tool = '../go-kit/overlay.go';
  const overlay = existsSync(join(cwd, tool)) ? ['-overlay', go('run', tool, '.')] : [];
  go('build', ...overlay, '-o', binary, '.');
}
