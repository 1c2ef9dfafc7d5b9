/** The workers of one distributed search, and the report of each that is lost. */
import { setTimeout as after } from 'node:timers/promises';
import { work, type WorkEnd, type Workplace } from './workers.js';

/** So long may workers take to end after the server. */
const GOODBYE_MS = 10_000;

const warningOf = (loss: string): string => `lost the worker on ${loss}`;

export class WorkerPool {
  readonly #onLost: ((warning: string) => void) | undefined;
  readonly #losses: string[] = [];
  readonly #allLost = new AbortController();
  readonly #kill = new AbortController();
  #ends: Promise<unknown> = Promise.resolve();
  #searchIsOver = false;

  constructor(onLost: ((warning: string) => void) | undefined) {
    this.#onLost = onLost;
  }

  /** Aborts when the search has no worker left. */
  get allLost(): AbortSignal { return this.#allLost.signal; }

  /** The host of each lost worker, with the reason. */
  get losses(): readonly string[] { return this.#losses; }

  get warnings(): readonly string[] { return this.#losses.map(warningOf); }

  start(hosts: readonly string[], place: Workplace): void {
    const signal = AbortSignal.any([place.signal, this.#kill.signal]);
    this.#ends = Promise.all(hosts.map(async (host) => {
      const end = await work(host, { ...place, signal });
      const wasInterrupted = place.signal.aborted || (signal.aborted && !this.#searchIsOver);
      if (end.done || wasInterrupted) return;
      this.#report(host, end);
      if (this.#losses.length === hosts.length && !this.#searchIsOver) this.#allLost.abort();
    }));
  }

  searchIsOver(): void {
    this.#searchIsOver = true;
  }

  /** After the server has ended: waits a while for the workers, then kills and reports those that are left. */
  async finish(): Promise<void> {
    await Promise.race([this.#ends, after(GOODBYE_MS, undefined, { ref: false })]);
    await this.kill();
  }

  async kill(): Promise<void> {
    this.#kill.abort(new Error('it had not answered when the search ended'));
    await this.#ends;
  }

  #report(host: string, { stage, told }: WorkEnd): void {
    // Such a worker finds no server any more, which is not the fault of the network.
    const cameLate = this.#searchIsOver && stage === 'java';
    const loss = cameLate ? `${host}: the search ended before it had registered` : told;
    this.#losses.push(loss);
    this.#onLost?.(warningOf(loss));
  }
}
