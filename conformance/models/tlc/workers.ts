/**
 * The workers of TLC's distributed mode: on this machine, or on another by a remote shell.
 *
 * Another host needs Java and a POSIX shell for the one who logs in, and nothing else: the jar comes with the call, and goes with the worker.
 */
import { mkdtemp } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { collectorOf } from './java.js';
import { runLines } from './process.js';

export const SERVER = 'tlc2.tool.distributed.TLCServer';
const WORKER = 'tlc2.tool.distributed.TLCWorker';

export interface Workplace {
  readonly java: string;
  readonly jar: string;
  /** A folder on this machine for what workers unpack. */
  readonly folder: string;
  /** Name under which the workers reach this machine, and the port there. */
  readonly server: string;
  readonly port: number;
  readonly threads: number;
  /** Program and arguments, behind which host and command line are put. */
  readonly shell: readonly [string, ...string[]];
  readonly signal: AbortSignal;
}

export const isHere = (host: string): boolean => ['localhost', '127.0.0.1', '::1', hostname()].includes(host);

/** What server and workers have in common: how each is reached, and by which port the server is. */
export const reached = (host: string, port: number): string[] => [...collectorOf([]), `-Djava.rmi.server.hostname=${host}`, `-D${SERVER}.port=${port}`];

export interface WorkEnd {
  /** The server sent it home. */
  readonly done: boolean;
  /** Its host, and the last that it told. */
  readonly told: string;
}

/** Runs until the server needs it no more, or it is lost; that is no error. */
export async function work(host: string, { java, jar, folder, server, port, threads, shell, signal }: Workplace): Promise<WorkEnd> {
  const args = (temporary: string, path: string): string[] =>
    [...reached(host.replace(/^.*@/, ''), port), `-D${WORKER}.threadCount=${threads}`, `-Djava.io.tmpdir=${temporary}`, '-cp', path, WORKER, server];
  let [last, done] = ['it printed nothing', false];
  const onLine = (line: string): void => {
    if (line.trim() !== '') last = line.trim();
    done ||= line.includes('work completed');
  };
  try {
    const [program, ...before] = shell;
    const { stderr } = isHere(host)
      ? await runLines(java, { args: args(await mkdtemp(join(folder, 'worker-')), jar), onLine, signal })
      : await runLines(program, { args: [...before, host, `d=$(mktemp -d) && trap 'rm -rf "$d"' EXIT && cat > "$d/tlc.jar" && java ${args('$d', '$d/tlc.jar').map((arg) => `"${arg}"`).join(' ')}`], input: jar, onLine, signal });
    return { done, told: `${host}: ${stderr.trim().split('\n').at(-1) || last}` };
  } catch (error) {
    return { done, told: `${host}: ${error instanceof Error ? error.message : String(error)}` };
  }
}
