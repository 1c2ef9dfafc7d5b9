/** A seeded pseudo-random generator: the same seed gives the same numbers on every machine. */

/** Uses sfc32, a small and fast algorithm with 128 bits of state. */
export class Draws {
  readonly #state = new Uint32Array(4);

  /** @param purpose names an independent stream of the same seed, so that extra draws in one stream shift no other */
  constructor(seed: number, purpose = '') {
    this.#state.set([seed, Math.floor(seed / 2 ** 32), 0, 1]);
    for (const letter of purpose) {
      this.#state[2] = (this.#state[2] ?? 0) ^ letter.charCodeAt(0);
      this.#next();
    }
    for (let round = 0; round < 12; round += 1) this.#next();
  }

  /** An integer from 0 up to, but excluding, `end`. */
  below(end: number): number {
    return Math.floor(this.#next() / 2 ** 32 * end);
  }

  /** An integer between two inclusive bounds. */
  between(least: number, most: number): number {
    return least + this.below(most - least + 1);
  }

  /** True with a probability of `cases` percent. */
  percent(cases: number): boolean {
    return this.below(100) < cases;
  }

  /** @throws RangeError if the list is empty */
  pick<Item>(items: readonly Item[]): Item {
    if (items.length === 0) throw new RangeError('there is nothing to pick from');
    return items[this.below(items.length)] as Item;
  }

  bytes(length: number): Uint8Array {
    return Uint8Array.from({ length }, () => this.#next() & 0xff);
  }

  #next(): number {
    const [a = 0, b = 0, c = 0, count = 0] = this.#state;
    const drawn = (a + b + count) >>> 0;
    this.#state.set([b ^ b >>> 9, c + (c << 3), (c << 21 | c >>> 11) + drawn, count + 1]);
    return drawn;
  }
}
