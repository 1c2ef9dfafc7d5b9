/** The workload of a rehearsal: clients that write and read continuously, and record the history. */
import { setTimeout as after } from 'node:timers/promises';
import type { Draws } from '../../shared/faults/draws.js';
import type { ClientCall } from '../../shared/faults/history.js';
import type { Store } from './store-calls.js';

const PAUSE_MS = 50;
/** After `LONG_MS` a client leaves its call pending and makes the next, up to `MOST_WAITING` pending calls in all. */
const [LONG_MS, MOST_WAITING] = [500, 32];
/** The maximum number of times that a key is read again after a stale value. */
const MAX_REREADS = 10;
const CLIENTS = 4;
const KEYS = ['k1', 'k2', 'k3', 'k4', 'k5', 'k6'];
const LETTERS = [...'abcdefghijklmnopqrstuvwxyz0123456789'];
export const VALUE_LENGTH = 24;

/** Generates a unique value. */
export const newValue = (draws: Draws): string => Array.from({ length: VALUE_LENGTH }, () => draws.pick(LETTERS)).join('');

/** A call that failed or timed out. */
export interface FailedCall { readonly does: ClientCall['does']; readonly start: number; readonly end: number }

export class Clients {
  readonly calls: ClientCall[] = [];
  /** In the order of their ends. */
  readonly failed: FailedCall[] = [];
  readonly keys = KEYS;
  /** The time from which the clients write nothing. */
  settled = Infinity;
  readonly #store: Pick<Store, 'write' | 'read'>;
  readonly #draws: Draws;
  readonly #begun = performance.now();
  #works: Promise<unknown> = Promise.resolve();
  readonly #calls = new Set<Promise<boolean>>();
  #stops = false;
  /** The keys that are being read again after a stale value. No client writes them meanwhile. */
  readonly #rereading = new Set<string>();

  constructor(store: Pick<Store, 'write' | 'read'>, draws: Draws) {
    this.#store = store;
    this.#draws = draws;
  }

  /** Milliseconds since the clients began: the clock of the run. */
  get now(): number {
    return performance.now() - this.#begun;
  }

  begin(): void {
    this.#stops = false;
    this.#works = Promise.all(Array.from({ length: CLIENTS }, async () => {
      for (; !this.#stops; await after(PAUSE_MS)) {
        const key = this.#draws.pick(KEYS);
        const call = this.#draws.percent(60) && !this.#rereading.has(key) ? this.write(key) : this.#readTwice(key);
        this.#calls.add(call);
        void call.finally(() => this.#calls.delete(call));
        await Promise.race([call, after(LONG_MS)]);
        while (this.#calls.size >= MOST_WAITING) await Promise.race(this.#calls);
      }
    }));
  }

  async stop(): Promise<void> {
    this.#stops = true;
    await this.#works;
    await Promise.all(this.#calls);
  }

  settle(): void {
    this.settled = this.now;
  }

  /** Writes a new unique value. A failed write is never retried, so that the history stays checkable. */
  async write(key: string): Promise<boolean> {
    const value = newValue(this.#draws);
    const start = this.now;
    const done = await this.#store.write(key, value);
    this.calls.push({ key, does: 'write', value, start, end: done ? this.now : null });
    if (!done) this.failed.push({ does: 'write', start, end: this.now });
    return done;
  }

  /** @param anyNode fail over until a node answers */
  async read(key: string, anyNode = false): Promise<boolean> {
    return await this.#read(key, anyNode) !== null;
  }

  async #read(key: string, anyNode = false): Promise<ClientCall | null> {
    const start = this.now;
    const value = await this.#store.read(key, anyNode);
    if (value === undefined) {
      this.failed.push({ does: 'read', start, end: this.now });
      return null;
    }
    const call: ClientCall = { key, does: 'read', value, start, end: this.now };
    this.calls.push(call);
    return call;
  }

  /**
   * Reads a key. After a stale value it reads again while writes to the key pause, to tell a stale read from a lost
   * write.
   */
  async #readTwice(key: string): Promise<boolean> {
    const first = await this.#read(key);
    if (first === null || this.#rereading.has(key) || !this.#isOld(first, first.start)) return first !== null;
    this.#rereading.add(key);
    for (let [again, last]: [number, ClientCall | null] = [0, first]; again < MAX_REREADS && (last === null || this.#isOld(last, first.start)); again += 1) {
      await after(PAUSE_MS);
      last = await this.#read(key);
    }
    this.#rereading.delete(key);
    return true;
  }

  /** Was the value overwritten by a write that was acknowledged before `moment`? */
  #isOld({ key, value }: ClientCall, moment: number): boolean {
    const writes = this.calls.filter((call) => call.does === 'write' && call.key === key && call.end !== null);
    const written = value === null ? -Infinity : writes.find((write) => write.value === value)?.end ?? Infinity;
    return writes.some(({ start, end }) => start >= written && (end ?? Infinity) <= moment);
  }

  /** Returns the successful calls that began at or after `moment`. */
  since(moment: number, does: ClientCall['does']): readonly ClientCall[] {
    return this.calls.filter((call) => call.does === does && call.end !== null && call.start >= moment);
  }
}
