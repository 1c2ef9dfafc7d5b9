/** Stands between the runner and an adapter of the profile `safety`, and damages the reply to one request. */
import { createInterface } from 'node:readline';
import { PassThrough } from 'node:stream';
import { Kit } from '../../conformance/adapters/safety/kit.js';
import type { AdapterOfAnyKind } from '../../conformance/adapters/safety/node-adapter.js';
import { Client } from '../../conformance/driver/process/client.js';
import { AdapterProcess, type StartAdapter } from '../../conformance/driver/process/process.js';
import type { Request } from '../../conformance/protocol/messages.js';
import type { Exit } from '../../conformance/shared/processes.js';

/** Each is worse than a halt. */
export const ERRORS = ['exception', 'no-outcome', 'misshapen', 'garbage', 'unsupported', 'hang', 'death'] as const;
export type Injection = typeof ERRORS[number] | 'halt';

/** Matches what a report says of an injected halt, hang or death. */
export const INJECTED = /the saboteur halts|did not answer|exited with code 3/;

export interface Place {
  /** Counted over all processes of a run. */
  readonly number: number;
  readonly op: string;
  readonly phase: string;
  readonly isTraced: boolean;
  /** The node has been given another master key, or this request gives it one. */
  readonly hasWrongKey: boolean;
  /** The reply before was a halt, with which the process may exit. */
  readonly isAfterHalt: boolean;
}

interface Served { respond(request: Request): Promise<object>; end(): Promise<void> }

let active: Saboteur | undefined;

// A hang times out at once, and no other request ever does.
const { request: send } = Client.prototype;
Client.prototype.request = function (op, args, _limitMs, item, node) {
  return send.call(this, op, args, active?.hangsNext === true ? 1 : 600_000, item, node);
};
const startClient = Client.start.bind(Client);
Client.start = (options) => startClient({ ...options, ...active && { start: active.start } });

/** It serves the store in this process. Only strace gets the real command. Runs must have one job. */
export class Saboteur {
  readonly places: Place[] = [];
  /** What the run is doing. */
  phase = '';
  readonly #store: AdapterOfAnyKind;
  readonly #aim: { readonly number: number; readonly injection: Injection } | undefined;
  #kek: unknown;
  #withWrongKey: string | undefined;
  #hasHalted = false;

  /** Every later adapter process is this one's. */
  static take(store: AdapterOfAnyKind, aim?: { readonly number: number; readonly injection: Injection }): Saboteur {
    active = new Saboteur(store, aim);
    return active;
  }

  private constructor(store: AdapterOfAnyKind, aim?: { readonly number: number; readonly injection: Injection }) {
    this.#store = store;
    this.#aim = aim;
  }

  get hangsNext(): boolean {
    return this.#aim?.injection === 'hang' && this.#aim.number === this.places.length;
  }

  readonly start: StartAdapter = async (command, listener) => {
    const isTraced = command[0] === 'strace';
    const served = isTraced ? await asProcess(command) : { respond: new Kit(this.#store).respond, end: async () => {} };
    const { promise: exited, resolve: exit } = withResolver<Exit>();
    const answer = async (request: Request): Promise<void> => {
      const injection = this.#note(request, isTraced);
      if (injection === 'hang') return;
      if (injection === 'death') {
        exit({ code: 3, signal: null });
        return listener.onStdoutEnd();
      }
      const reply = injection === undefined ? await served.respond(request) : replyOf(injection, request);
      this.#hasHalted = 'halted' in reply;
      const line = injection === 'garbage' ? 'a line of the log' : JSON.stringify({ ...reply, id: request.id });
      listener.onStdout(Buffer.from(`${line}\n`));
    };
    return {
      pid: process.pid, exited, stdoutRead: Promise.resolve(), stderrRead: () => Promise.resolve(),
      write: (line) => void answer(JSON.parse(line) as Request),
      closeInput: () => exit({ code: 0, signal: null }),
      exitedWithin: () => exited,
      async end() {
        exit({ code: 0, signal: null });
        await served.end();
      },
    };
  };

  #note({ op, node, args }: Request, isTraced: boolean): Injection | undefined {
    if (op === 'hello') this.#kek = args['kek'];
    if (op === 'open') this.#withWrongKey = args['kek'] === this.#kek ? undefined : node;
    const number = this.places.length;
    const hasWrongKey = node !== undefined && node === this.#withWrongKey;
    this.places.push({ number, op, phase: this.phase, isTraced, hasWrongKey, isAfterHalt: this.#hasHalted });
    return this.#aim?.number === number ? this.#aim.injection : undefined;
  }
}

function replyOf(injection: Injection, { op }: Request): object {
  switch (injection) {
    case 'halt': return { halted: { reasons: ['the saboteur halts'] } };
    case 'exception': return { fault: { message: 'the saboteur throws' } };
    // The replies to these two have no fields.
    case 'misshapen': return { ok: op === 'reset' || op === 'bye' ? true : { pending: true } };
    case 'unsupported': return { unsupported: { what: op } };
    default: return {};
  }
}

async function asProcess(command: readonly string[]): Promise<Served> {
  const replies = new PassThrough();
  const waiting: ((reply: object) => void)[] = [];
  createInterface({ input: replies }).on('line', (line) => waiting.shift()?.(JSON.parse(line) as object));
  const ignored = { onStderr() {}, onStdoutEnd() {}, onStdinClosed() {} };
  const child = await AdapterProcess.start(command, { ...ignored, onStdout: (chunk) => replies.write(chunk) });
  return {
    respond: (request) => new Promise((resolve) => {
      waiting.push(resolve);
      child.write(`${JSON.stringify(request)}\n`);
    }),
    end: () => child.end(1_000),
  };
}

function withResolver<Value>(): { readonly promise: Promise<Value>; readonly resolve: (value: Value) => void } {
  let resolve: (value: Value) => void = () => {};
  const promise = new Promise<Value>((settle) => { resolve = settle; });
  return { promise, resolve };
}
