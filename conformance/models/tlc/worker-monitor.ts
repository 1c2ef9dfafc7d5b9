/**
 * Follows one TLC worker through its output, and gives it up if it cannot join the search.
 *
 * The worker itself never gives up: it retries an unreachable server for ever, and its JVM lives on after the server
 * has failed to call it back.
 */
import { printable } from '../../../spec/common/text.js';
import { LOGGED_IN, STARTING_JAVA } from './remote-worker.js';

export type WorkerStage = 'login' | 'upload' | 'java' | 'registered' | 'done';

/** A worker reports "ready" before it registers. With this option Java logs the server's calls, which prove it. */
export const LOG_CALLS = '-Djava.rmi.server.logCalls=true';
const REGISTERED = 'TLCWorkerRMI.getURI';
const READY = 'threads ready at';
const DISMISSED = 'work completed';
const NO_SERVER = /^Server \S+ unreachable/;
/** How RMI says that it cannot connect, at any depth of a nested exception. */
const NO_CONNECTION = /(?:Exception creating connection to|Connection refused to host|Unknown host): [^;]*/;
const FAILED_REGISTRATION = /^Exception in thread "TLCWorkerThread/;
/** Lines that never say why a worker ended. */
const ROUTINE = /^$|^at |^\.\.\. \d+ more|^TLC Worker|logCall$|RMI TCP Connection/;

const ADDRESS_REMEDY = 'give an address of the host that this machine can reach, and open its firewall';

export class WorkerMonitor {
  readonly #server: string;
  readonly #patienceMs: number | undefined;
  readonly #lost = new AbortController();
  #stage: WorkerStage = 'login';
  #timer: NodeJS.Timeout | undefined;
  #isReady = false;
  #registrationFailed = false;
  #lastLine: string | null = null;

  /** @param server its name and port */
  constructor(server: string, patienceMs: number | undefined) {
    this.#server = server;
    this.#patienceMs = patienceMs;
  }

  /** Aborts with the reason when the worker is given up. */
  get lost(): AbortSignal { return this.#lost.signal; }

  get stage(): WorkerStage { return this.#stage; }

  /** An upload may take any time, and so may a login at a terminal, where ssh can ask for a password. */
  enter(stage: WorkerStage): void {
    this.#stage = stage;
    this.stop();
    const isTimed = stage === 'java' || (stage === 'login' && !process.stderr.isTTY);
    if (!isTimed || this.#patienceMs === undefined) return;
    const seconds = Math.round(this.#patienceMs / 1_000);
    this.#timer = setTimeout(() => this.#giveUp(this.#reasonOfTimeout(seconds)), this.#patienceMs);
  }

  /** Takes each line of stdout and stderr. */
  readonly onLine = (line: string): void => {
    const text = line.trim();
    if (this.#stage === 'done') return;
    if (text === LOGGED_IN) this.enter('upload');
    else if (text === STARTING_JAVA) this.enter('java');
    else if (text.includes(DISMISSED)) this.enter('done');
    else if (text.includes(REGISTERED)) this.enter('registered');
    else if (text.includes(READY)) this.#isReady = true;
    else if (NO_SERVER.test(text)) this.#giveUp(this.#noServer());
    else this.#onOtherLine(text);
  };

  #onOtherLine(text: string): void {
    if (!ROUTINE.test(text)) this.#lastLine = printable(text);
    if (this.#stage !== 'java') return;
    this.#registrationFailed ||= FAILED_REGISTRATION.test(text);
    const cause = NO_CONNECTION.exec(text)?.[0];
    if (cause !== undefined && this.#registrationFailed) {
      this.#giveUp(`the server cannot reach it (${printable(cause)}): ${ADDRESS_REMEDY}`);
    } else if (cause !== undefined) {
      this.#giveUp(this.#noServer(` (${printable(cause)})`));
    } else if (this.#registrationFailed && text.startsWith('at ')) {
      this.#giveUp(`it could not register with the server: ${this.#lastLine ?? ''}`);
    }
  }

  reasonOfExit(exitCode: number | null): string {
    if (this.#stage === 'login' || this.#stage === 'upload') return this.#lastLine ?? 'it printed nothing';
    const end = exitCode === null ? 'it was killed' : `it ended with exit code ${exitCode}`;
    return this.#lastLine === null ? end : `${end}: ${this.#lastLine}`;
  }

  stop(): void {
    clearTimeout(this.#timer);
  }

  #giveUp(reason: string): void {
    this.#lost.abort(new Error(reason));
  }

  #reasonOfTimeout(seconds: number): string {
    if (this.#stage === 'login') return `the login took more than ${seconds} s: try it with ssh alone`;
    if (this.#isReady) return `the server did not reach it within ${seconds} s: ${ADDRESS_REMEDY}`;
    return `after ${seconds} s, ${this.#noServer()}`;
  }

  #noServer(cause = ''): string {
    return `it cannot reach the server at ${this.#server}${cause}: open this machine's firewall for it`;
  }
}
