/** Tests that need strace. */
import { spawnSync } from 'node:child_process';
import type { ExecutionContext } from 'ava';
import { onLinux } from './on-linux.js';
import { testNeeding } from './with-program.js';

const canTrace = spawnSync('strace', ['-o', '/dev/null', 'true']).status === 0;

/** @param hasTools false if another program is missing */
export function withStrace(title: string, work: (t: ExecutionContext) => void | Promise<void>, hasTools = true): void {
  const need = canTrace ? 'the compiler and libraries of its store' : 'strace, and the permission to trace';
  onLinux(testNeeding(need, canTrace && hasTools))(title, work);
}
