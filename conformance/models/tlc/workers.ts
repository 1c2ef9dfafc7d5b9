/**
 * The workers of TLC's distributed mode: on this machine, or on another by a remote shell.
 *
 * Another host needs Java and a POSIX shell, and nothing else: the jar comes with the call, and goes with the worker.
 * With libraries, both machines also need tar.
 */
import { lookup } from 'node:dns/promises';
import { cp, mkdir, mkdtemp, readdir, stat } from 'node:fs/promises';
import { hostname } from 'node:os';
import { delimiter, join } from 'node:path';
import { collectorOf, FIXED_LOCALE } from './java.js';
import { runLines, type End } from './process.js';
import { remoteCommand } from './remote-worker.js';
import { LOG_CALLS, WorkerMonitor, type WorkerStage } from './worker-monitor.js';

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
  /** The time for the login, and again for registering with the server. Unlimited by default. */
  readonly patienceMs?: number;
}

export const isHere = (host: string): boolean => ['localhost', '127.0.0.1', '::1', hostname()].includes(host);

const commonOptions = (port: number): string[] => [...collectorOf([]), ...FIXED_LOCALE, `-D${SERVER}.port=${port}`];

/** What server and workers have in common: how each is reached, and by which port the server is. */
export const reached = (host: string, port: number): string[] =>
  [`-Djava.rmi.server.hostname=${host}`, ...commonOptions(port)];

export interface WorkEnd {
  /** The server sent it home. */
  readonly done: boolean;
  /** Its host, and why it ended. */
  readonly told: string;
  /** How far it got. */
  readonly stage?: WorkerStage;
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
export async function work(host: string, place: Workplace): Promise<WorkEnd> {
  const monitor = new WorkerMonitor(`${place.server}:${place.port}`, place.patienceMs);
  let reason: string;
  try {
    const signal = AbortSignal.any([place.signal, monitor.lost]);
    const own = await mkdtemp(join(place.folder, 'worker-'));
    const start = isHere(host) ? runHere : runRemotely;
    const { exitCode } = await start(host, { ...place, folder: own, signal }, monitor);
    reason = monitor.reasonOfExit(exitCode);
  } catch (error) {
    reason = error instanceof Error ? error.message : String(error);
  } finally {
    monitor.stop();
  }
  return { done: monitor.stage === 'done', told: `${host}: ${reason}`, stage: monitor.stage };
}

const workerOptions = ({ threads }: Workplace): string[] => [LOG_CALLS, `-D${WORKER}.threadCount=${threads}`];

function runHere(host: string, place: Workplace, monitor: WorkerMonitor): Promise<End> {
  const { java, jar, libraries = [], folder, server, port, signal } = place;
  const classPath = [jar, ...libraries].join(delimiter);
  const options = [...reached(host, port), ...workerOptions(place), `-Djava.io.tmpdir=${folder}`];
  const args = [...options, '-cp', classPath, WORKER, server];
  monitor.enter('java');
  return runLines(java, { args, onLine: monitor.onLine, onErrorLine: monitor.onLine, signal });
}

async function runRemotely(host: string, place: Workplace, monitor: WorkerMonitor): Promise<End> {
  const { jar, libraries = [], folder, server, port, shell: [program, ...options], signal } = place;
  const { input, unpack, classPath } = await uploadOf(jar, libraries, folder);
  const name = host.replace(/^.*@/, '');
  const command = remoteCommand({
    uploadBytes: (await stat(input)).size, unpack, classPath, name, server,
    nameResolves: await lookup(name).then(() => true, () => false),
    options: [...commonOptions(port), ...workerOptions(place)], mainClass: WORKER,
  });
  monitor.enter('login');
  return await runLines(program, {
    args: [...options, host, command], input, keepsInputOpen: true,
    onLine: monitor.onLine, onErrorLine: monitor.onLine, signal,
  });
}
