/** The child processes of a rehearsal. Each has its own process group, and none outlives the run. */
import type { ChildProcess } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { Socket } from 'node:net';
import { setTimeout as after } from 'node:timers/promises';
import { Child, withParent, type Exit } from '../../shared/processes.js';
import { LastWords } from './log-lines.js';
import { hasOnlyZombies } from './proc.js';

/** The number of trailing characters of output that are kept. */
const KEPT = 20_000;
const [LAST_WORDS_MS, LOOK_MS, DAEMON_MS] = [1_000, 25, 500];
const LOOPBACK = '127.0.0.1,localhost,::1';

/** Adds the loopback to `no_proxy`: curl, Go and Python would otherwise send local calls through `http_proxy`. */
function environment(): NodeJS.ProcessEnv {
  const { no_proxy: lower, NO_PROXY: upper } = process.env;
  const withLoopback = (hosts = ''): string => hosts === '*' ? hosts : hosts === '' ? LOOPBACK : `${hosts},${LOOPBACK}`;
  return { ...process.env, no_proxy: withLoopback(lower || upper), NO_PROXY: withLoopback(upper || lower) };
}

interface Options {
  /** A file to which all output is appended. */
  readonly path?: string | null;
  /** Receives all output. */
  readonly heard?: ((text: string) => void) | undefined;
  /** The command does not exit by itself, so the kernel must kill it if this process dies. */
  readonly longLived?: boolean;
  /** Its background processes may outlive it. */
  readonly daemons?: boolean;
}

/** A running shell command, with its process group. */
export class Running {
  readonly #group: Child;
  readonly child: ChildProcess;
  /** The command has exited, and its output was read. */
  readonly ended: Promise<Exit>;
  /** Its daemons have exited too. */
  readonly gone: Promise<void>;
  /** The tail of all output, and of stderr alone. */
  output = '';
  stderr = '';
  /** Filled only for a long-lived process. */
  readonly lastWords = new LastWords();
  /** The rehearsal has sent it SIGTERM or SIGKILL, so its exit is expected. */
  told = false;
  exit: Exit | null = null;
  /** It has got SIGTERM, and no SIGKILL yet. */
  #shuttingDown = false;

  constructor(command: string, cwd: string, { path = null, heard, longLived = false, daemons = false }: Options = {}) {
    const [file, args] = longLived ? withParent('/bin/sh', ['-c', command]) : ['/bin/sh', ['-c', command]];
    this.#group = Child.group(file, args, { cwd, env: environment() }, ['stdout', 'stderr']);
    const child = this.child = this.#group.process;
    child.stdin.on('error', () => {});
    const keep = (text: string): void => {
      this.output = (this.output + text).slice(-KEPT);
      if (longLived) this.lastWords.add(text);
      if (path !== null) appendFileSync(path, text);
      heard?.(text);
    };
    const streams = [child.stdout, child.stderr];
    for (const stream of streams) stream.setEncoding('utf8').on('data', keep).on('error', () => {});
    child.stderr.on('data', (text: string) => { this.stderr = (this.stderr + text).slice(-KEPT); });
    const closed = Promise.all(streams.map((stream) => new Promise((resolve) => { stream.once('close', resolve); })));
    this.ended = new Promise<Exit>((resolve) => {
      child.once('error', (error) => { keep(error.message); resolve({ code: 127, signal: null }); });
      child.once('exit', (code, signal) => resolve({ code, signal }));
    }).then(async (exit) => {
      if (!daemons) await this.#endGroup();
      // Output may arrive after the exit, but a daemon may hold the pipes open forever. So wait briefly, and then keep
      // reading in the background, or the daemon would get SIGPIPE.
      await within(LAST_WORDS_MS, closed);
      for (const stream of streams) if (stream instanceof Socket && !stream.destroyed) stream.unref();
      this.lastWords.end();
      return this.exit = exit;
    });
    this.gone = this.ended.then(async () => {
      while (daemons && this.#group.signal(0)) await after(DAEMON_MS, undefined, { ref: false });
      this.#group.release();
    });
  }

  /** Sends a signal to the whole process group. */
  signal(signal: NodeJS.Signals): void {
    const ends = signal === 'SIGKILL' || signal === 'SIGTERM';
    if (ends && this.child.exitCode === null && this.child.signalCode === null) this.told = true;
    if (ends) this.#shuttingDown = this.told && signal === 'SIGTERM';
    this.#group.signal(signal);
  }

  /**
   * Kills the rest of the process group. Without `exec`, SIGTERM kills the shell while the store still shuts down, so
   * wait.
   */
  async #endGroup(): Promise<void> {
    const lives = (): boolean => this.#group.signal(0) && !hasOnlyZombies(this.child.pid ?? 0);
    while (this.#shuttingDown && lives()) await after(LOOK_MS);
    this.#group.signal('SIGKILL');
    for (const until = performance.now() + LAST_WORDS_MS; performance.now() < until && lives();) await after(LOOK_MS);
  }
}

async function within(ms: number, work: Promise<unknown>): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  await Promise.race([work, new Promise((resolve) => { timer = setTimeout(resolve, ms); })]);
  clearTimeout(timer);
}

export interface Result extends Exit {
  readonly stdout: string;
  readonly stderr: string;
  /** Both streams. */
  readonly output: string;
  /** The rehearsal has killed it: at its time limit, or because the run is over. */
  readonly late: boolean;
}

export class Processes {
  readonly #cwd: string;
  readonly #running = new Set<Running>();
  #over = false;

  constructor(cwd: string) {
    this.#cwd = cwd;
  }

  start(command: string, printed: string | null = null, heard?: (text: string) => void): Running {
    return this.#start(command, { path: printed, heard, longLived: true });
  }

  /** Runs a command with a timeout. @param daemons let its background processes run until `end` */
  async run(command: string, ms: number, daemons = false): Promise<Result> {
    const running = this.#start(command, { daemons });
    let stdout = '';
    running.child.stdin?.end();
    running.child.stdout?.on('data', (text: string) => { if (stdout.length < KEPT) stdout += text; });
    const timer = setTimeout(() => running.signal('SIGKILL'), ms);
    const exit = await running.ended;
    clearTimeout(timer);
    return { ...exit, stdout, stderr: running.stderr, output: running.output, late: running.told };
  }

  /** Kills all processes. */
  end(): void {
    this.#over = true;
    for (const running of this.#running) running.signal('SIGKILL');
  }

  #start(command: string, options: Options): Running {
    if (this.#over) throw new Error('the rehearsal is over');
    const running = new Running(command, this.#cwd, options);
    this.#running.add(running);
    void running.gone.then(() => this.#running.delete(running));
    return running;
  }
}
