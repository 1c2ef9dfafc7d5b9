/** `cutcheck` as a process of its own, with something on its stdin. */
import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const main = fileURLToPath(new URL('../../conformance/cli/main.js', import.meta.url));

export interface Ran { readonly code: number | null; readonly stdout: string; readonly stderr: string }

/** The command, with this on its stdin. */
export const cutcheck = (args: readonly string[], input = '', started: (pid: number | undefined) => void = () => undefined): Promise<Ran> => new Promise((resolve) => {
  const child = spawn(process.execPath, [main, ...args], { stdio: 'pipe' });
  started(child.pid);
  let [stdout, stderr] = ['', ''];
  child.stdout.on('data', (chunk: Buffer) => { stdout += chunk.toString(); });
  child.stderr.on('data', (chunk: Buffer) => { stderr += chunk.toString(); });
  child.on('close', (code) => resolve({ code, stdout, stderr }));
  child.stdin.on('error', () => undefined);
  child.stdin.end(input);
});

/** The steps of a scenario that were shown. */
export const stepsOf = (stdout: string): number[] => [...stdout.matchAll(/^step (\d+) · /gm)].map(([, number]) => Number(number));
