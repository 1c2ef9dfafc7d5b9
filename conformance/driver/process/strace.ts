/** The start of an adapter under strace, for `--strace` and for the crash states of the profile `safety`. */
import { spawnSync } from 'node:child_process';
import { UsageError } from '../../../spec/common/errors.js';
import { printable } from '../../../spec/common/text.js';

/** Follow threads and children, name the file behind each descriptor, and print nothing but system calls. */
const FLAGS = ['-f', '-y', '-qq', '-e', 'signal=none'];

/** The command that runs `command`, and writes its system calls to `file`. */
export const underStrace = (flags: readonly string[], file: string, command: readonly string[]): string[] =>
  ['strace', ...FLAGS, ...flags, '-o', file, '--', ...command];

/**
 * Traces a trivial command with these flags.
 *
 * @param option what needs strace, as the user wrote it
 * @throws UsageError that says what is needed
 */
export function requireStrace(option: string, flags: readonly string[]): void {
  const refusal = (got: string): UsageError =>
    new UsageError(`${option}: expected "strace" to run and to be allowed to trace, got ${got}`);
  if (process.platform !== 'linux') {
    throw refusal(`the system ${process.platform}; strace needs Linux, so use a container or a virtual machine`);
  }
  const [, ...args] = underStrace(flags, '/dev/null', [process.execPath, '--version']);
  const { error, status, stderr } = spawnSync('strace', args, { encoding: 'utf8' });
  if (status === 0) return;
  if (error !== undefined) throw refusal('no such command; install it, for example with "apt-get install strace"');
  const advice = /not permitted|permission denied/i.test(stderr)
    ? 'allow ptrace: "docker run --cap-add SYS_PTRACE", kernel.yama.ptrace_scope below 2, and no other tracer'
    : 'it needs strace 5.3 or later';
  throw refusal(`exit code ${status}: ${printable(stderr.split('\n')[0] ?? '', 200)}; ${advice}`);
}
