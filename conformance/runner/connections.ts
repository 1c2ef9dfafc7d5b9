/** The adapter processes of a run. Each has a number of its own, which names its events and its file of stderr. */
import type { RunEvent } from '../driver/events.js';
import { Sessions, type SessionsOptions } from '../driver/process/sessions.js';
import type { HelloReply } from '../protocol/messages.js';
import type { Telling } from './side-by-side.js';

type StartOptions = Omit<SessionsOptions, 'onEvent'>;

/** The processes of one worker, one after the other. */
export class Connection {
  /** The piece of the run to which its events belong. */
  at = 0;
  readonly sessions: Sessions;
  readonly emit: (event: RunEvent) => void;
  readonly #stopping = new AbortController();

  constructor(options: StartOptions, tell: Telling) {
    this.emit = (event) => tell(event, this.at);
    const signal = AbortSignal.any([this.#stopping.signal, options.signal ?? []].flat());
    this.sessions = new Sessions({ ...options, onEvent: this.emit, signal });
  }

  /** Ends its process now, and starts no other. */
  stop(): void {
    this.#stopping.abort();
  }
}

export class Connections {
  readonly #options: StartOptions;
  readonly #jobs: number;
  readonly #tell: Telling;
  readonly #opened: Connection[] = [];
  #highestNumber = 0;

  /** @param jobs the most workers that there can be */
  constructor(options: StartOptions, jobs: number, tell: Telling) {
    this.#options = options;
    this.#jobs = Math.max(1, jobs);
    this.#tell = tell;
  }

  /**
   * For the next worker. The numbers do not depend on timing: with three jobs, the second worker has 2, 5, 8.
   *
   * @param declared the first worker's reply to `hello`, which the others must repeat
   */
  open(declared?: HelloReply): Connection {
    let number = this.#opened.length + 1 - this.#jobs;
    const nextNumber = (): number => {
      number += this.#jobs;
      this.#highestNumber = Math.max(this.#highestNumber, number);
      return number;
    };
    const connection = new Connection({ ...this.#options, ...declared && { declared }, nextNumber }, this.#tell);
    this.#opened.push(connection);
    return connection;
  }

  /** For a worker of the crash runs, which order its events and end its processes themselves. */
  forCrashes(declared: HelloReply, onEvent: SessionsOptions['onEvent']): Sessions {
    const nextNumber = (): number => {
      this.#highestNumber += 1;
      return this.#highestNumber;
    };
    return new Sessions({ ...this.#options, declared, onEvent, nextNumber });
  }

  /** Ends the processes of all connections, without `bye`. */
  async end(): Promise<void> {
    await Promise.all(this.#opened.map(({ sessions }) => sessions.end()));
  }
}
