/** Stands between the runner and a correct Stage 6E adapter, and damages the reply to one request. */
import { createInterface } from 'node:readline';
import { PassThrough } from 'node:stream';
import { setTimeout as after } from 'node:timers/promises';
import { Client } from '../../conformance/driver/process/client.js';
import { limitsFor } from '../../conformance/driver/process/limits.js';
import type { StartAdapter } from '../../conformance/driver/process/process.js';
import type { Exit } from '../../conformance/shared/processes.js';

/** No correct adapter does any of these. */
export const ERRORS = [
  'exception', 'panic', 'no-outcome', 'misshapen', 'garbage', 'unsupported', 'twice', 'hang', 'death',
  'deadlock', 'expiry',
] as const;
export type Injection = typeof ERRORS[number] | 'halt';

/** Can this error be injected into a request with this operation? */
export function fits(error: Injection, op: string): boolean {
  if (error === 'misshapen') return /^(state|apply|vec|preempt)$/.test(op);
  if (error === 'unsupported') return op !== 'reset' && op !== 'bye';
  return (error !== 'deadlock' && error !== 'expiry') || op === 'race' || op === 'preempt';
}

/** The `nth` request with this operation, counted from 1 over all processes of a run. */
export interface Place { readonly op: string; readonly nth: number }

interface Request { readonly id: number; readonly op: string; readonly node?: string; readonly args: Fields }
type Fields = Record<string, unknown>;
interface Reply { readonly ok?: Fields }
type Forward = (request: Request) => Promise<Reply>;
type Action = Fields | Reply | 'garbage' | 'hang' | 'death';

/** The `--slow` of every adapter that runs beside a saboteur and has none, such as the reference of a history. */
export const WITHOUT_SABOTEUR = 100;

const REASONS = ['raft-unwrap-failed', 'authentication-failed'];
const WORKS_WHEN_HALTED = /^(state|open|close|reset|bye|text\.encode|crash\.|disk\.)/;
const HANDSHAKE = /^(hello|no-such-operation)/;

let active: Saboteur | undefined;

// A hang times out at once, and no other request ever does.
const { request: send } = Client.prototype;
Client.prototype.request = function (op, args, _limitMs, item, node) {
  const hangs = this.limits.softMs !== limitsFor(WITHOUT_SABOTEUR).softMs && active?.hangsAt(op) === true;
  return send.call(this, op, args, hangs ? 1 : 600_000, item, node);
};

/** Only the latest one may be in use. */
export class Saboteur {
  /** Every request after the handshake. `canHalt`: a sound node has applied an entry there. */
  readonly places: (Place & { readonly canHalt: boolean })[] = [];
  /** The fault has been injected. */
  hasHit = false;
  readonly #inner: StartAdapter;
  readonly #aim: (Place & { readonly injection: Injection }) | undefined;
  readonly #counts = new Map<string, number>();
  /** By node, the index at which it has halted. */
  readonly #halted = new Map<string, string>();
  /** The suite has edited the files of these nodes, or made their disks fail. */
  readonly #damaged = new Set<string | undefined>();

  static inFrontOf(inner: StartAdapter, aim?: Place & { readonly injection: Injection }): Saboteur {
    active = new Saboteur(inner, aim);
    return active;
  }

  private constructor(inner: StartAdapter, aim?: Place & { readonly injection: Injection }) {
    this.#inner = inner;
    this.#aim = aim;
  }

  hangsAt(op: string): boolean {
    return this.#aim?.injection === 'hang' && this.#aim.op === op && this.#aim.nth === (this.#counts.get(op) ?? 0) + 1;
  }

  readonly start: StartAdapter = async (command, listener) => {
    const replies = new PassThrough();
    const waiting: ((reply: Reply) => void)[] = [];
    createInterface({ input: replies }).on('line', (line) => waiting.shift()?.(JSON.parse(line)));
    const ignored = { onStderr() {}, onStdoutEnd() {}, onStdinClosed() {} };
    const inner = await this.#inner(command, { ...ignored, onStdout: (chunk) => replies.write(chunk) });
    const forward: Forward = (request) => new Promise((resolve) => {
      waiting.push(resolve);
      inner.write(`${JSON.stringify(request)}\n`);
    });
    let exit: (status: Exit) => void;
    const exited = new Promise<Exit>((resolve) => { exit = resolve; });
    const answer = async (request: Request): Promise<void> => {
      const injection = this.#injectionAt(request);
      const action = await this.#answer(request, injection, forward);
      if (action === 'death') {
        exit({ code: 3, signal: null });
        listener.onStdoutEnd();
      } else if (action !== 'hang') {
        const line = action === 'garbage' ? 'a line of the log' : JSON.stringify({ ...action, id: request.id });
        listener.onStdout(Buffer.from(`${line}\n`.repeat(injection === 'twice' ? 2 : 1)));
      }
    };
    return {
      pid: inner.pid, exited, stdoutRead: Promise.resolve(), stderrRead: () => Promise.resolve(),
      write: (line) => void answer(JSON.parse(line)),
      closeInput: () => exit({ code: 0, signal: null }),
      exitedWithin: (ms) => Promise.race([exited, after(ms, null, { ref: false })]),
      async end() {
        await inner.end(100);
        exit({ code: 0, signal: null });
      },
    };
  };

  #injectionAt({ op, node = '', args }: Request): Injection | undefined {
    if (op === 'reset' || op === 'hello') this.#halted.clear();
    if (op === 'reset') this.#damaged.clear();
    if (op === 'open') this.#halted.delete(node);
    if (/^disk\.(fail|write|remove)/.test(op) || args['fails'] !== undefined) this.#damaged.add(node);
    const nth = (this.#counts.get(op) ?? 0) + 1;
    this.#counts.set(op, nth);
    return this.#aim?.op === op && this.#aim.nth === nth ? this.#aim.injection : undefined;
  }

  async #answer(request: Request, injection: Injection | undefined, forward: Forward): Promise<Action> {
    const { op, node = '' } = request;
    const damage = injection && await this.#damage(request, injection, forward);
    if (damage !== undefined) {
      this.hasHit = true;
      return damage;
    }

    const index = this.#halted.get(node);
    if (index !== undefined && op === 'apply') return { halted: { reasons: REASONS, index, results: [] } };
    if (index !== undefined && !WORKS_WHEN_HALTED.test(op)) return { refused: { reasons: ['replica-halted'] } };
    const reply = await forward(request);
    if (index !== undefined && op === 'state') return { ok: { ...reply.ok, halted: REASONS } };

    const results = (reply.ok?.['results'] ?? []) as readonly Fields[];
    const applies = op === 'apply' && results.some(({ outcome }) => outcome === 'apply') && !this.#damaged.has(node);
    const canHalt = applies || op === 'race' || op === 'preempt';
    if (!HANDSHAKE.test(op)) this.places.push({ op, nth: this.#counts.get(op) ?? 0, canHalt });
    return reply;
  }

  /** Undefined: the injection does not fit this request. */
  async #damage(request: Request, injection: Injection, forward: Forward): Promise<Action | undefined> {
    const { op, node = '' } = request;
    switch (injection) {
      case 'exception': return { fault: { message: 'the saboteur throws' } };
      case 'panic': return { fault: { message: 'the saboteur panics', panic: true } };
      case 'no-outcome': return {};
      case 'misshapen': return { ok: { applied: true, results: true } };
      case 'unsupported': return { unsupported: { what: op } };
      case 'twice': return forward(request);
      case 'garbage': case 'hang': case 'death': return injection;
      default:
    }
    if (op === 'race' || op === 'preempt') {
      const { ok } = await forward(request);
      return { ok: damagedRace(request, injection, ok as unknown as RaceReply) };
    }
    if (injection !== 'halt' || op !== 'apply') return undefined;
    const { ok: state } = await forward({ ...request, op: 'state', args: {} });
    const index = `${BigInt(String(state?.['applied'])) + 1n}`;
    this.#halted.set(node, index);
    return { halted: { reasons: REASONS, index, results: [] } };
  }
}

interface RaceReply { readonly acknowledged: readonly string[]; readonly entries: readonly { index: string }[] }

/** What a kit reports of a store that halts at the last entry, deadlocks, or lets its last calls expire. */
function damagedRace({ op, args }: Request, injection: Injection, ok: RaceReply): Fields {
  const last = (op === 'race' ? args['after'] : [args['last_write']]) as readonly string[];
  const acknowledged = ok.acknowledged.filter((data) => !last.includes(data));
  const index = ok.entries.at(-1)?.index ?? '1';
  if (injection === 'halt') return { ...ok, acknowledged, halted: { reasons: REASONS, index } };
  if (op === 'race') {
    const end = injection === 'deadlock' ? 'never' : 'expired';
    return { ...ok, acknowledged, stalled: last.map((data) => ({ call: 'write', data, end })) };
  }
  if (injection === 'deadlock') return { ...ok, deadlocked: true };
  // Without probes, only a call of the race itself can expire.
  if (args['without_probes'] === true) return { ...ok, timed_out: true, stalled: [{ call: 'write', end: 'expired' }] };
  const entries = ok.entries.slice(0, acknowledged.length < ok.acknowledged.length ? -1 : undefined);
  return { ...ok, acknowledged, entries, cutover_indexes: [], timed_out: true, gate_closed: false, halted: undefined };
}
