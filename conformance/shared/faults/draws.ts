/** Numbers that a seed decides: the same seed gives the same numbers on every machine. */

/** Small and fast, with a state of 128 bits: the algorithm sfc32. */
export class Draws {
  readonly #state = new Uint32Array(4);

  /** @param purpose apart from other draws of the same seed: who draws more of one kind changes no other */
  constructor(seed: number, purpose = '') {
    this.#state.set([seed, Math.floor(seed / 2 ** 32), 0, 1]);
    for (const letter of purpose) {
      this.#state[2] = (this.#state[2] ?? 0) ^ letter.charCodeAt(0);
      this.#next();
    }
    for (let round = 0; round < 12; round += 1) this.#next();
  }

  /** A whole number from 0 up to `end`, which is not among them. */
  below(end: number): number {
    return Math.floor(this.#next() / 2 ** 32 * end);
  }

  /** A whole number, both ends included. */
  between(least: number, most: number): number {
    return least + this.below(most - least + 1);
  }

  /** True in so many of 100 cases. */
  percent(cases: number): boolean {
    return this.below(100) < cases;
  }

  /** @throws RangeError of an empty list */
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
