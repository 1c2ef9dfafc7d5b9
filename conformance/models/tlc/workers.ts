/**
 * The workers of TLC's distributed mode: on this machine, or on another by a remote shell.
 *
 * Another host needs Java and a POSIX shell for the one who logs in, and nothing else: the jar comes with the call, and goes with the worker.
 * With libraries, both machines also need tar.
 */
import { cp, mkdir, mkdtemp, readdir, stat } from 'node:fs/promises';
import { hostname } from 'node:os';
import { delimiter, join } from 'node:path';
import { collectorOf } from './java.js';
import { runLines, type End } from './process.js';

export const SERVER = 'tlc2.tool.distributed.TLCServer';
const WORKER = 'tlc2.tool.distributed.TLCWorker';

export interface Workplace {
  readonly java: string;
  readonly jar: string;
  /** Folders and jars. A worker gets modules from the server, but their Java classes only from its class path. */
  readonly libraries?: readonly string[];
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

/** What a remote worker reads from stdin, the command that unpacks it into `$d`, and its class path there. */
interface Upload { readonly input: string; readonly unpack: string; readonly classPath: string }

async function uploadOf(jar: string, libraries: readonly string[], own: string): Promise<Upload> {
  if (libraries.length === 0) return { input: jar, unpack: 'cat > "$d/tlc.jar"', classPath: '$d/tlc.jar' };
  const names: string[] = [];
  for (const path of [jar, ...libraries]) {
    const isFolder = (await stat(path)).isDirectory();
    const name = `${names.length}${isFolder ? '' : '.jar'}`;
    names.push(name);
    if (isFolder) await mkdir(join(own, name));
    const files = isFolder ? (await readdir(path, { recursive: true })).filter((one) => one.endsWith('.class')) : [''];
    for (const file of files) await cp(join(path, file), join(own, name, file), { dereference: true });
  }
  const args = ['-cf', 'upload.tar', ...names];
  const { exitCode, stderr } = await runLines('tar', { args, cwd: own, onLine: () => undefined });
  if (exitCode !== 0) throw new Error(`tar cannot pack the libraries: ${stderr.trim()}`);
  const classPath = names.map((name) => `$d/${name}`).join(':');
  return { input: join(own, 'upload.tar'), unpack: '(cd "$d" && tar -xf -)', classPath };
}

/** Runs until the server needs it no more, or it is lost; that is no error. */
export async function work(host: string, { java, jar, libraries = [], folder, server, port, threads, shell, signal }: Workplace): Promise<WorkEnd> {
  const args = (temporary: string, path: string): string[] =>
    [...reached(host.replace(/^.*@/, ''), port), `-D${WORKER}.threadCount=${threads}`, `-Djava.io.tmpdir=${temporary}`, '-cp', path, WORKER, server];
  let [last, done] = ['it printed nothing', false];
  const onLine = (line: string): void => {
    if (line.trim() !== '') last = line.trim();
    done ||= line.includes('work completed');
  };
  try {
    const own = await mkdtemp(join(folder, 'worker-'));
    const remote = ({ input, unpack, classPath }: Upload): Promise<End> => {
      const [program, ...before] = shell;
      const quoted = args('$d', classPath).map((arg) => `"${arg}"`).join(' ');
      const line = `d=$(mktemp -d) && trap 'rm -rf "$d"' EXIT && ${unpack} && java ${quoted}`;
      return runLines(program, { args: [...before, host, line], input, onLine, signal });
    };
    const { stderr } = isHere(host)
      ? await runLines(java, { args: args(own, [jar, ...libraries].join(delimiter)), onLine, signal })
      : await remote(await uploadOf(jar, libraries, own));
    return { done, told: `${host}: ${stderr.trim().split('\n').at(-1) || last}` };
  } catch (error) {
    return { done, told: `${host}: ${error instanceof Error ? error.message : String(error)}` };
  }
}
