/**
 * The sessions of a run, one after the other: starts a fresh process when the last one broke down, and gives up when
 * three starts in a row failed.
 */
import { isDeepStrictEqual } from 'node:util';
import type { HelloReply } from '../../protocol/messages.js';
import type { RunEvent } from '../events.js';
import { count } from '../../../spec/common/text.js';
import type { Answer, Breakdown } from './client.js';
import { HandshakeError, openSession, type Session, type SessionOptions } from './handshake.js';
import { FAILED_STARTS } from './limits.js';
import type { Asked } from './current-case.js';
import { SpawnError } from './process.js';
import { SpaceErrors } from './space-errors.js';
import { Interrupted } from '../../shared/processes.js';
import { pagePath } from '../../shared/manual.js';

/** The adapter cannot be driven; the message says what it did and which page helps. */
export class NotDriven extends Error {
  override readonly name = 'NotDriven';
}

export interface SessionsOptions extends Omit<SessionOptions, 'number' | 'onAnsweredTwice' | 'onEvent'> {
  readonly onEvent: (event: RunEvent) => void;
  /** The number of the next process. A run with several sessions side by side gives it; without it the session counts. */
  readonly nextNumber?: () => number;
  /** What the adapter declared before in this run. */
  readonly declared?: HelloReply;
}

const HELP = `see ${pagePath('docs/adapter-guide.md')}`;

export class Sessions {
  readonly spaceErrors = new SpaceErrors();
  readonly #options: SessionsOptions;
  #current: Session | null = null;
  #first: HelloReply | null;
  #started = 0;
  #failedStarts = 0;
  /** Told of a case that was answered again; true when it takes the blame. */
  onAnsweredTwice: (item: Asked) => boolean = () => false;

  constructor(options: SessionsOptions) {
    const onEvent = (event: RunEvent): void => {
      this.spaceErrors.see(event);
      options.onEvent(event);
    };
    this.#options = { ...options, onEvent };
    this.#first = options.declared ?? null;
  }

  /** Where the adapters may keep files, and find those that are laid out for them. */
  get dataRoot(): string {
    return this.#options.dataRoot;
  }

  /** The profile that the run judges. */
  get profile(): SessionsOptions['profile'] {
    return this.#options.profile;
  }

  /** The running session, or a fresh one. @throws NotDriven, Interrupted */
  async current(): Promise<Session> {
    for (;;) {
      this.throwIfInterrupted();
      if (this.#current !== null && !this.#current.client.over) return this.#current;
      await this.#current?.client.end();
      this.#current = null;
      await this.#tryStart();
    }
  }

  /** Good-bye; the next session is a fresh one. Gives what the process did instead of taking its leave. */
  async close(): Promise<Breakdown | null> {
    const late = await this.#current?.client.close() ?? null;
    this.#current = null;
    return late;
  }

  /** Ends the running session, if there is one, without good-bye. */
  async end(): Promise<void> {
    await this.#current?.client.end();
    this.#current = null;
  }

  /**
   * Sends one request to a process of its own, whose events do not belong to the run. The running process is closed
   * first, since an adapter may hold a port or a lock.
   *
   * @throws NotDriven, Interrupted
   */
  async probe(op: string, node: string): Promise<Answer> {
    await this.close();
    const separate = new Sessions({ ...this.#options, out: null, onEvent: () => {}, nextNumber: () => 1 });
    try {
      const { client } = await separate.current();
      return await client.request(op, {}, client.limits.hardMs, undefined, node);
    } finally {
      await separate.end();
    }
  }

  /** An event of those for whom requests are sent. */
  note(event: RunEvent): void {
    this.#options.onEvent(event);
  }

  throwIfInterrupted(): void {
    if (this.#options.signal?.aborted === true) throw new Interrupted('the run was interrupted');
  }

  async #tryStart(): Promise<void> {
    const number = this.#options.nextNumber?.() ?? (this.#started += 1);
    try {
      const session = await openSession({ ...this.#options, number, onAnsweredTwice: (item) => this.onAnsweredTwice(item) });
      this.#current = session;
      this.#failedStarts = 0;
      this.#first ??= session.hello;
      if (!sameDeclaration(this.#first, session.hello)) {
        await this.end();
        throw new HandshakeError('changed its reply to hello after a restart', true);
      }
    } catch (error) {
      this.throwIfInterrupted();
      if (error instanceof SpawnError) throw new NotDriven(`${error.message}.`);
      if (!(error instanceof HandshakeError)) throw error;
      this.#options.onEvent({ type: 'failed-start', process: number, detail: error.message });
      this.#failedStarts += 1;
      if (error.final) throw new NotDriven(`the adapter ${error.message}; ${HELP}.`);
      if (this.#failedStarts === FAILED_STARTS) throw new NotDriven(`the adapter ${error.message}; gave up after ${count(FAILED_STARTS, 'failed start')}; ${HELP}.`);
    }
  }
}

/** What verdicts hang on must not change within a run. */
function sameDeclaration(first: HelloReply, again: HelloReply): boolean {
  const decisive = ({ level, profile, formats, choices, reasons, caps, files, crashPoints, firstIndex, exits, stateEncrypted }: HelloReply): unknown =>
    ({ level, profile, formats, choices, reasons, caps, files, crashPoints, firstIndex, exits, stateEncrypted });
  return isDeepStrictEqual(decisive(first), decisive(again));
}
