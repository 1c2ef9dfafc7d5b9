/** Keys that are written before the cutover, and never again. In the end each node that leads has to answer for them: a cutover may convert old files, and lose some. */
import { setTimeout as after } from 'node:timers/promises';
import type { Draws } from '../../shared/faults/draws.js';
import { newValue } from '../clients/clients.js';
import type { Store } from '../clients/store-calls.js';

const [MOST, WRITE_MS, AT_ONCE] = [5_000, 3_000, 8];
/** A wrong or missing answer is asked for again, for so long: a node that leads since a moment ago may refuse calls. */
const [READ_MS, AGAIN_MS] = [20_000, 300];

/** A key with another answer than its value. */
export interface Lost { readonly key: string; /** Undefined: no answer at all. */ readonly got: string | null | undefined }

/** The answers for all old keys under one leader. */
export interface Answers { readonly leader: string | null; readonly lost: readonly Lost[]; /** Keys with a wrong answer at first, and the right one later. */ readonly stale: number }

export class OldKeys {
  readonly values = new Map<string, string>();
  readonly answers: Answers[] = [];
  readonly #store: Pick<Store, 'write' | 'read'>;
  readonly #draws: Draws;
  #begun = 0;

  constructor(store: Pick<Store, 'write' | 'read'>, draws: Draws) {
    [this.#store, this.#draws] = [store, draws];
  }

  /** As many as can be written in a few seconds. One without a confirmation does not count. */
  async write(): Promise<void> {
    // Client programs start with their first call.
    await Promise.all(Array.from({ length: AT_ONCE }, () => this.#one()));
    const deadline = performance.now() + WRITE_MS;
    await Promise.all(Array.from({ length: AT_ONCE }, async () => { while (this.#begun < MOST && performance.now() < deadline) await this.#one(); }));
  }

  async #one(): Promise<void> {
    const [key, value] = [`o${this.#begun += 1}`, newValue(this.#draws)];
    if (await this.#store.write(key, value)) this.values.set(key, value);
    else await after(AGAIN_MS);
  }

  /** So many more, while a node is away. @returns false: the store did not confirm them in time */
  async more(count: number): Promise<boolean> {
    const goal = this.values.size + count;
    const deadline = performance.now() + READ_MS;
    await Promise.all(Array.from({ length: AT_ONCE }, async () => { while (this.values.size < goal && performance.now() < deadline) await this.#one(); }));
    return this.values.size >= goal;
  }

  /** Reads all of them. @param leader who leads now */
  async read(leader: string | null): Promise<void> {
    this.answers.push({ leader, ...await readAll(this.#store, this.values) });
  }
}

/** Asks for all keys. A wrong or missing answer is asked for again, for a while. */
export async function readAll(store: Pick<Store, 'read'>, values: ReadonlyMap<string, string | null>): Promise<Omit<Answers, 'leader'>> {
  const deadline = performance.now() + READ_MS;
  const [left, lost] = [[...values], [] as Lost[]];
  let stale = 0;
  await Promise.all(Array.from({ length: AT_ONCE }, async () => {
    for (let next = left.pop(); next !== undefined; next = left.pop()) {
      const [key, value] = next;
      let got = await store.read(key);
      // A follower may leave reads to the leader. That is no reason to wait.
      if (got === undefined && lost.length < AT_ONCE) got = await store.read(key, true);
      if (got === value) continue;
      const first = got;
      // The first few tell whether it is worth while to wait for the others.
      for (let tries = lost.length < AT_ONCE ? 10 : 1; got !== value && tries > 0 && performance.now() < deadline; tries -= 1) {
        await after(AGAIN_MS);
        got = await store.read(key, got === undefined);
      }
      if (got !== value) lost.push({ key, got });
      else if (first !== undefined) stale += 1;
    }
  }));
  return { lost, stale };
}
