/** Reports the progress of the crash runs, and estimates the remaining time from the finished scenarios. */
import { createHash } from 'node:crypto';
import type { ScenarioBatch } from '../plan/plan.js';

export interface CrashProgress {
  /** The number of finished scenarios and their total. A scenario counts once for each kind of disk. */
  readonly done: number;
  readonly of: number;
  readonly crashes: number;
  /** The estimated remaining time, or null if there is no basis for one yet. */
  readonly leftMs: number | null;
}

/** The delay before the first progress report, and the interval between reports. */
const EVERY_MS = 15_000;

/**
 * The relative cost of a scenario. It is quadratic, since each step has crash points, and each crash replays all steps.
 */
const weightOf = ({ loaded: { scenario: { steps, entries } } }: ScenarioBatch): number => (steps.length + Object.keys(entries).length) ** 2;

export class CrashClock {
  readonly #begun = performance.now();
  readonly #until: number;
  readonly #everyMs: number;
  readonly #total: number;
  readonly #weight: number;
  readonly #onProgress: ((progress: CrashProgress) => void) | undefined;
  #lastReport = performance.now();
  #done = 0;
  #doneWeight = 0;
  #crashes = 0;

  /** @param until the deadline of the crash runs, which caps the estimate */
  constructor(batches: readonly ScenarioBatch[], until: number, onProgress?: (progress: CrashProgress) => void, everyMs = EVERY_MS) {
    this.#everyMs = everyMs;
    this.#total = batches.length;
    this.#weight = batches.reduce((sum, batch) => sum + weightOf(batch), 0);
    this.#until = until;
    this.#onProgress = onProgress;
  }

  /** Counts a finished scenario. */
  done(batch: ScenarioBatch): void {
    this.#done += 1;
    this.#doneWeight += weightOf(batch);
  }

  /** Counts a crash, and reports the progress if the interval has passed. */
  tell(): void {
    this.#crashes += 1;
    const now = performance.now();
    if (this.#onProgress === undefined || now - this.#lastReport < this.#everyMs) return;
    this.#lastReport = now;
    const estimate = this.#doneWeight === 0 ? null : (now - this.#begun) * (this.#weight - this.#doneWeight) / this.#doneWeight;
    const untilDeadline = Math.max(0, this.#until - now);
    this.#onProgress({ done: this.#done, of: this.#total, crashes: this.#crashes, leftMs: estimate === null ? Number.isFinite(untilDeadline) ? untilDeadline : null : Math.min(estimate, untilDeadline) });
  }
}

/** Shuffles the scenarios deterministically by the seed. */
export const inOrderOf = (seed: string, batches: readonly ScenarioBatch[]): readonly ScenarioBatch[] => {
  const sortKey = ({ loaded: { scenario } }: ScenarioBatch): string => createHash('sha256').update(`${seed} ${scenario.id}`).digest('hex');
  return [...batches].sort((one, other) => sortKey(one) < sortKey(other) ? -1 : 1);
};
