/** The way to an adapter of the profile `safety`: a child process, or a `NodeAdapter` in this process. */
import { z } from 'zod';
import { UsageError } from '../../../spec/common/errors.js';
import { packageVersion } from '../../../spec/common/package-root.js';
import { printable } from '../../../spec/common/text.js';
import { Kit } from '../../adapters/safety/kit.js';
import type { AdapterOfAnyKind } from '../../adapters/safety/node-adapter.js';
import { problems, type Outcome } from '../../adapters/serve.js';
import { PROTOCOL } from '../../protocol/messages.js';
import { MAX_SAFETY_LINE, safetyHello, type SafetyHello } from '../../protocol/safety.js';
import { pagePath } from '../../shared/manual.js';
import { Interrupted, onUnhandledRejection } from '../../shared/processes.js';
import { NODE_IDS } from '../../protocol/safety.js';
import type { RunEvent } from '../../driver/events.js';
import { Client, type Breakdown, type ClientOptions } from '../../driver/process/client.js';
import { kekOf } from '../../driver/process/handshake.js';
import { limitsFor, MAX_MESSAGE } from '../../driver/process/limits.js';
import { SpawnError } from '../../driver/process/process.js';
import { NotDriven } from '../../driver/process/sessions.js';
import { UnreadStderr } from '../../driver/process/stderr.js';
import { checkDeclaration, unknownFieldWarnings } from './declaration.js';

/** The master key of every run. It is fixed like the schedules, and is no secret. */
export const MASTER_KEY = kekOf('safety');

/** The node halted or refused, or its process ended or hung. */
export interface Stopped {
  readonly stopped: string;
  readonly hung: boolean;
  readonly exited?: boolean;
  readonly trace?: string | undefined;
}

/** The answer to a request. */
export type Response = { readonly ok: Readonly<Record<string, unknown>> } | Stopped;

/** The adapter has broken the protocol. No state of the store explains that, so it ends the run wherever it arrives. */
export class ProtocolError extends NotDriven {}

/** The adapter has said that it is broken. */
export class AdapterFault extends ProtocolError {
  readonly trace: string | undefined;

  constructor({ message, trace }: { readonly message: string; readonly trace?: string | undefined }, op: string) {
    super(`the adapter failed${op === 'hello' ? '' : ` at "${op}"`}: ${printable(message, MAX_MESSAGE)}`);
    this.trace = trace;
  }
}

type Args = Readonly<Record<string, unknown>>;

interface Transport {
  request(op: string, args: Args, node?: string): Promise<Outcome | Breakdown>;
  /** Sends `bye`. @returns how the adapter broke down, or else its reply if it gave one */
  close(): Promise<Outcome | Breakdown | null>;
}

export interface ConnectionOptions extends Pick<ClientOptions, 'out' | 'onEvent' | 'onStderr' | 'signal'> {
  readonly target: AdapterOfAnyKind | readonly string[];
  readonly dataRoot: string;
  readonly slow: number;
  /** Numbers the processes of a run. */
  readonly nextNumber: () => number;
}

async function childProcess(command: readonly string[], options: ConnectionOptions): Promise<Transport> {
  let lastReply: Outcome | Breakdown | null = null;
  const onEvent = (event: RunEvent): void => {
    if (event.type === 'reply') {
      lastReply = event.reply as Outcome | undefined ?? { kind: 'garbage', detail: `answered with ${event.malformed}` };
    }
    options.onEvent?.(event);
  };
  const number = options.nextNumber();
  const client = await Client.start({ ...options, command, onEvent, number, maxLine: MAX_SAFETY_LINE })
    .catch((error: unknown) => {
      throw error instanceof SpawnError ? new NotDriven(`${error.message}.`) : error;
    });
  return {
    async request(op, args, node) {
      const answer = await client.request(op, args, undefined, undefined, node);
      if (answer.kind === 'reply') return answer.reply;
      if (answer.kind === 'breakdown') return answer.breakdown;
      throw new ProtocolError(answer.kind === 'not-sent' ? `the request "${op}" is too long. ${LINE_LIMIT}; ${HELP}.`
        : `the adapter answered "${op}" with ${answer.detail}; ${HELP}.`);
    },
    async close() {
      lastReply = null;
      return await client.close() ?? lastReply;
    },
  };
}

const BEAT_MS = 100;

/** The time limit counts beats of a timer. A debugger that pauses the store pauses the timer too. */
function inProcess(adapter: AdapterOfAnyKind, { slow, signal }: ConnectionOptions): Transport {
  const kit = new Kit(adapter);
  const stopListening = onUnhandledRejection(kit.onUnhandledRejection);
  const { hardMs } = limitsFor(slow);
  const request: Transport['request'] = (op, args, node) => new Promise((resolve) => {
    let beats = 0;
    const timer = setInterval(() => {
      beats += 1;
      if (beats * BEAT_MS < hardMs && signal?.aborted !== true) return;
      clearInterval(timer);
      resolve({ kind: 'timed-out', detail: `did not answer "${op}" within ${hardMs / 1000} s` });
    }, BEAT_MS);
    void kit.respond({ id: 0, op, args, ...node !== undefined && { node } }).then((outcome) => {
      clearInterval(timer);
      resolve(outcome);
    });
  });
  return { request, close: () => request('bye', {}).finally(stopListening) };
}

const wordsOf = ({ detail, lastWords }: Breakdown): string =>
  `the adapter ${detail}${lastWords === undefined ? '' : `; last on stderr: ${lastWords}`}`;
const HELP = `see ${pagePath('docs/safety-protocol.md')}`;
const LINE_LIMIT =
  `A line may have ${MAX_SAFETY_LINE >> 20} MiB, so an entry or a snapshot must stay below half of that`;

/** What a cluster needs of an adapter. */
export type Channel = Pick<Connection, 'request' | 'isOpen'>;
/** Makes a further connection of a run, which closes it. */
export type Connect = (changed?: Partial<Pick<ConnectionOptions, 'target' | 'slow'>>) => Connection;

/** One adapter at a time. After it has ended, the next scenario starts another. */
export class Connection {
  /** What the first of its adapters that did not end well did at `bye`. The run must fail with it. */
  byeProblem: string | null = null;
  /** About the last reply to `hello`. */
  warnings: readonly string[] = [];
  readonly #options: ConnectionOptions;
  readonly #stderr = new UnreadStderr();
  #open: { readonly transport: Transport; readonly hello: SafetyHello } | null = null;

  constructor(options: ConnectionOptions) {
    const onStderr = (chunk: Buffer): void => {
      this.#stderr.push(chunk);
      options.onStderr?.(chunk);
    };
    this.#options = { ...options, onStderr };
  }

  get isOpen(): boolean {
    return this.#open !== null;
  }

  /**
   * What the adapter's processes have written to stderr since the last call, up to its first MiB. It is empty for an
   * adapter in this process. stderr is a separate pipe, so output from just before a reply may arrive after it.
   */
  takeStderr(): Buffer {
    return this.#stderr.take();
  }

  /** Starts the adapter unless it runs. @throws UsageError if it lacks the profile; NotDriven; Interrupted */
  async hello(): Promise<SafetyHello> {
    if (this.#open !== null) return this.#open.hello;
    const { target, dataRoot, signal } = this.#options;
    const transport = 'open' in target ? inProcess(target, this.#options) : await childProcess(target, this.#options);
    try {
      // Released adapters know only two profiles, and echo the one that they are asked for. So this is a new field.
      const reply = await transport.request('hello', {
        protocol: PROTOCOL, suite: packageVersion(), digest: '', profile: 'repaired', safety: true, seed: '00',
        dataRoot, kek: MASTER_KEY, nodeIds: NODE_IDS,
      });
      if (signal?.aborted === true) throw new Interrupted('the run was interrupted');
      const { hello, warnings } = helloOf(reply);
      this.#open = { transport, hello };
      this.warnings = warnings;
      return hello;
    } finally {
      if (this.#open === null) await transport.close();
    }
  }

  /** @throws NotDriven if the adapter breaks the protocol; Interrupted */
  async request(op: string, args: Args, node?: string): Promise<Response> {
    if (this.#open === null) return { stopped: 'the adapter has ended', hung: false, exited: true };
    const reply = await this.#open.transport.request(op, args, node);
    if (this.#options.signal?.aborted === true) throw new Interrupted('the run was interrupted');
    if ('ok' in reply) return reply;
    if ('halted' in reply || 'refused' in reply) {
      const { reasons, detail = reasons.join(', ') } = 'halted' in reply ? reply.halted : reply.refused;
      const trace = 'halted' in reply ? reply.halted.trace : undefined;
      return { stopped: printable(detail, MAX_MESSAGE), hung: false, trace };
    }
    if ('fault' in reply) throw new AdapterFault(reply.fault, op);
    if (!('kind' in reply)) {
      throw new ProtocolError(`the adapter answered "${op}" with ${printable(JSON.stringify(reply), 300)}; ${HELP}.`);
    }
    await this.#end();
    if (reply.kind === 'line-too-long') {
      throw new ProtocolError(`the reply to "${op}" is too long. ${LINE_LIMIT}; ${HELP}.`);
    }
    if (reply.kind !== 'exited' && reply.kind !== 'timed-out') throw new ProtocolError(`${wordsOf(reply)}; ${HELP}.`);
    return { stopped: wordsOf(reply), hung: reply.kind === 'timed-out', exited: reply.kind === 'exited' };
  }

  /** Closes all nodes after a scenario. @returns how the adapter broke down at that, if it did */
  async reset(): Promise<Stopped | null> {
    const response = this.#open === null ? null : await this.request('reset', {});
    return response !== null && 'stopped' in response ? response : null;
  }

  /** @param isAfterHalt a node has just halted, so it may halt again, and the process may exit with it */
  async close(isAfterHalt = false): Promise<void> {
    const end = await this.#end();
    if (end === null || 'ok' in end || 'unsupported' in end) return;
    if (isAfterHalt && ('halted' in end || ('kind' in end && end.kind === 'exited'))) return;
    const words = 'kind' in end ? wordsOf(end) : `the adapter answered ${printable(JSON.stringify(end), 300)}`;
    this.byeProblem ??= `${words}, at "bye".`;
  }

  async #end(): Promise<Outcome | Breakdown | null> {
    const open = this.#open;
    this.#open = null;
    return await open?.transport.close() ?? null;
  }
}

/** @throws NotDriven if the fields are not those of the protocol */
export function parsed<Schema extends z.ZodType>(schema: Schema, fields: unknown, op: string): z.output<Schema> {
  const { data, error } = z.safeParse(schema, fields);
  if (error === undefined) return data;
  const wrong = printable(problems(error), 300);
  throw new ProtocolError(`the reply to "${op}" does not match the protocol (${wrong}); ${HELP}.`);
}

function helloOf(reply: Outcome | Breakdown): { hello: SafetyHello; warnings: string[] } {
  if ('kind' in reply) throw new ProtocolError(`${wordsOf(reply)}, before it answered hello; ${HELP}.`);
  if ('fault' in reply) throw new AdapterFault(reply.fault, 'hello');
  if (!('ok' in reply)) {
    throw new ProtocolError(`the adapter answered hello with ${printable(JSON.stringify(reply), 300)}; ${HELP}.`);
  }
  if (reply.ok['safety'] === undefined) {
    throw new UsageError('--profile safety: expected an adapter with the field "safety" in its reply to hello, got one '
      + 'without it; leave the option out, or start from "cutcheck init LANGUAGE DIR --profile safety"');
  }
  const hello = parsed(safetyHello, reply.ok, 'hello');
  if (hello.protocol > PROTOCOL.max) {
    throw new NotDriven(`the adapter speaks protocol ${hello.protocol}, and this suite speaks up to ${PROTOCOL.max}.`);
  }
  checkDeclaration(hello.safety);
  return { hello, warnings: unknownFieldWarnings(reply.ok as SafetyHello) };
}
