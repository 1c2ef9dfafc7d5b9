/** Runs command lines in one process, which starts and loads once for all of them. Each ends as the command itself does (conformance/cli/main.ts). */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { tellError } from '../../conformance/shared/exit.js';
import { isNodeCommand } from '../../conformance/cli/node-commands.js';

export interface Ran { readonly code: number; readonly stdout: string; readonly stderr: string }

const program = fileURLToPath(import.meta.url);

/** Runs the command lines one after the other in this folder, and returns the result of each. */
export const manyCommands = (lines: readonly (readonly string[])[], cwd: string): Promise<readonly Ran[]> => new Promise((resolve, reject) => {
  execFile(process.execPath, [program, JSON.stringify(lines)], { cwd, maxBuffer: 1 << 26 }, (error, stdout) => {
    if (error === null) resolve(JSON.parse(stdout) as Ran[]);
    else reject(error);
  });
});

/** Runs one command line in this process, and takes over its output. @param nth differs in each call */
export async function ran(args: readonly string[], nth: number): Promise<Ran> {
  const said = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const) {
    process[name].write = (text: string | Uint8Array, ...more: readonly unknown[]): boolean => {
      said[name] += Buffer.from(text).toString();
      const written = more.at(-1);
      if (typeof written === 'function') process.nextTick(written);
      return true;
    };
  }
  process.argv = [process.execPath, 'cutcheck', ...args];
  process.exitCode = 0;
  try {
    // They read their arguments when they are loaded, and are other modules under another address.
    await import(`${new URL(isNodeCommand(args[0]) ? '../../conformance/cli/node/main.js' : '../../conformance/cli/suite.js', import.meta.url).href}?${nth}`);
  } catch (error) {
    process.exitCode = tellError(error);
  }
  return { code: Number(process.exitCode), ...said };
}

if (process.argv[1] === program) {
  const { write } = process.stdout;
  const answers: Ran[] = [];
  for (const [nth, line] of (JSON.parse(process.argv[2] ?? '[]') as string[][]).entries()) answers.push(await ran(line, nth));
  process.exitCode = 0;
  write.call(process.stdout, JSON.stringify(answers));
}
