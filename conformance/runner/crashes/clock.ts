/** How far the crash runs are, and how long the rest will take, as far as the scenarios that are done can tell. */
import { createHash } from 'node:crypto';
import type { ScenarioBatch } from '../plan/plan.js';

export interface CrashProgress {
  /** Scenarios that were gone through, once for each disk, of all. */
  readonly done: number;
  readonly of: number;
  readonly crashes: number;
  /** What the rest will take, in ms; null: nothing is done that could tell. */
  readonly leftMs: number | null;
}

/** So long nothing is told, and then again. */
const EVERY_MS = 15_000;

/** Crashes are made at each step, and each plays all steps. */
const weightOf = ({ loaded: { scenario: { steps, entries } } }: ScenarioBatch): number => (steps.length + Object.keys(entries).length) ** 2;

export class CrashClock {
  readonly #begun = performance.now();
  readonly #until: number;
  readonly #everyMs: number;
  readonly #of: number;
  readonly #weight: number;
  readonly #onProgress: ((progress: CrashProgress) => void) | undefined;
  #told = performance.now();
  #done = 0;
  #doneWeight = 0;
  #crashes = 0;

  /** @param until the time for crashes ends then, also when some are left */
  constructor(batches: readonly ScenarioBatch[], until: number, onProgress?: (progress: CrashProgress) => void, everyMs = EVERY_MS) {
    this.#everyMs = everyMs;
    this.#of = batches.length;
    this.#weight = batches.reduce((sum, batch) => sum + weightOf(batch), 0);
    this.#until = until;
    this.#onProgress = onProgress;
  }

  /** A scenario was gone through. */
  done(batch: ScenarioBatch): void {
    this.#done += 1;
    this.#doneWeight += weightOf(batch);
  }

  /** Another crash was made. */
  tell(): void {
    this.#crashes += 1;
    const now = performance.now();
    if (this.#onProgress === undefined || now - this.#told < this.#everyMs) return;
    this.#told = now;
    const left = this.#doneWeight === 0 ? null : (now - this.#begun) * (this.#weight - this.#doneWeight) / this.#doneWeight;
    const most = Math.max(0, this.#until - now);
    this.#onProgress({ done: this.#done, of: this.#of, crashes: this.#crashes, leftMs: left === null ? Number.isFinite(most) ? most : null : Math.min(left, most) });
  }
}

/** The same scenarios, the same order from the same seed. */
export const inOrderOf = (seed: string, batches: readonly ScenarioBatch[]): readonly ScenarioBatch[] => {
  const place = ({ loaded: { scenario } }: ScenarioBatch): string => createHash('sha256').update(`${seed} ${scenario.id}`).digest('hex');
  return [...batches].sort((left, right) => place(left) < place(right) ? -1 : 1);
};
