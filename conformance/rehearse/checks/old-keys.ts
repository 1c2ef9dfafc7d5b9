/**
 * Keys that are written once, before the cutover. In the end every leader must return their values: a cutover may
 * convert old files, and lose data in doing so.
 */
import { setTimeout as after } from 'node:timers/promises';
import type { Draws } from '../../shared/faults/draws.js';
import { newValue } from '../clients/clients.js';
import type { Store } from '../clients/store-calls.js';

const [MOST, WRITE_MS, AT_ONCE] = [5_000, 3_000, 8];
/** The timeout and interval for retrying a wrong or missing answer, since a new leader may refuse calls at first. */
const [READ_MS, AGAIN_MS] = [20_000, 300];

/** A key for which the store did not return the written value. */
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

  /** Writes keys for a few seconds. Only acknowledged writes count. */
  async write(): Promise<void> {
    // Client programs start on their first call, which must not use up that time.
    await Promise.all(Array.from({ length: AT_ONCE }, () => this.#one()));
    const deadline = performance.now() + WRITE_MS;
    await Promise.all(Array.from({ length: AT_ONCE }, async () => { while (this.#begun < MOST && performance.now() < deadline) await this.#one(); }));
  }

  async #one(): Promise<void> {
    const [key, value] = [`o${this.#begun += 1}`, newValue(this.#draws)];
    if (await this.#store.write(key, value)) this.values.set(key, value);
    else await after(AGAIN_MS);
  }

  /** Writes `count` more keys. @returns false if the store did not acknowledge them in time */
  async more(count: number): Promise<boolean> {
    const goal = this.values.size + count;
    const deadline = performance.now() + READ_MS;
    await Promise.all(Array.from({ length: AT_ONCE }, async () => { while (this.values.size < goal && performance.now() < deadline) await this.#one(); }));
    return this.values.size >= goal;
  }

  /** Reads all keys, and records the result. @param leader the current leader */
  async read(leader: string | null): Promise<void> {
    this.answers.push({ leader, ...await readAll(this.#store, this.values) });
  }
}

/** Reads all keys, and retries wrong or missing answers for a while. */
export async function readAll(store: Pick<Store, 'read'>, values: ReadonlyMap<string, string | null>): Promise<Omit<Answers, 'leader'>> {
  const deadline = performance.now() + READ_MS;
  const [left, lost] = [[...values], [] as Lost[]];
  let stale = 0;
  await Promise.all(Array.from({ length: AT_ONCE }, async () => {
    for (let next = left.pop(); next !== undefined; next = left.pop()) {
      const [key, value] = next;
      let got = await store.read(key);
      // A follower may refuse reads, so try the other nodes at once.
      if (got === undefined && lost.length < AT_ONCE) got = await store.read(key, true);
      if (got === value) continue;
      const first = got;
      // Once several keys are lost despite retries, retry the rest only once.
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
