/**
 * safety/no-plaintext: tells the repeated ciphertext of a constant value from what a store's format repeats. A block is
 * the store's own if it was repeated before the constant was written, or if it stands beside enough noise to be the
 * encrypted constant. The second rule covers the blocks of ECB only in a source whose format was not yet seen.
 */
import { deflateRawSync } from 'node:zlib';
import { LONG_VALUE } from './history.js';
import { ECB, ECB_REPEATS, repeatedBlocks, SHORT_PERIODS } from './known-plaintext.js';

/** Could a properly encrypted constant be in there, beside what repeats? */
const hasNoiseOfAValue = (views: readonly Buffer[]): boolean =>
  views.some((bytes) => deflateRawSync(bytes, { level: 1 }).length >= LONG_VALUE);

export class Repetitions {
  /** The store's own, such as a fill pattern or a table of equal UUIDs. */
  readonly #ownBlocks = new Set<string>();
  /** Those whose format was seen without a constant. */
  readonly #knownSources = new Set<string>(['entries']);

  /** Gets what the store has written before it had a constant value. */
  learn(source: string, views: readonly Buffer[]): void {
    this.#knownSources.add(source);
    for (const block of views.flatMap((bytes) => repeatedBlocks(bytes, [...ECB, ...SHORT_PERIODS]))) {
      this.#ownBlocks.add(block);
    }
  }

  /** @returns what completes "entry 4 of n2 …" if the constant shows; otherwise null */
  leakIn(source: string, views: readonly Buffer[]): string | null {
    const [ecb = [], short = []] = [ECB, SHORT_PERIODS].map((repetitions) =>
      views.flatMap((bytes) => repeatedBlocks(bytes, repetitions)).filter((block) => !this.#ownBlocks.has(block)));
    if (ecb.length + short.length === 0) return null;
    const isCertain = ecb.length > 0 && this.#knownSources.has(source);
    if (!isCertain && hasNoiseOfAValue(views)) {
      for (const block of [...ecb, ...short]) this.#ownBlocks.add(block);
      return null;
    }
    return ecb.length > 0
      ? `repeats one block ${ECB_REPEATS} times for a constant value, as ECB does: equal plaintext blocks show`
      : 'repeats itself for a constant value, as a short key stream or ECB does: equal plaintext blocks show';
  }
}
