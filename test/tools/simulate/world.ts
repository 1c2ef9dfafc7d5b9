/**
 * A world without a clock of its own: time goes from one event to the next, and each event is over, with all that follows from it at once, before the next one
 * begins. So the order in which things happen is the same in every run.
 */

/** One run of one process. What a dead one still waits for never comes. */
export class Life {
  over = false;
  readonly #ends: (() => void)[] = [];

  /** Called when the process dies: a connection to it breaks. */
  whenOver(tell: () => void): void {
    this.#ends.push(tell);
  }

  end(): void {
    this.over = true;
    for (const tell of this.#ends.splice(0)) tell();
  }
}

interface Happening {
  readonly at: number;
  readonly run: () => void;
}

export class World {
  /** Milliseconds since the beginning. */
  now = 0;
  /** So many things have happened: no two at once, so that the calls of clients are in an order. */
  #moments = 0;
  /** In the order of their times; of two at one time that which was planned first comes first. */
  readonly #planned: Happening[] = [];

  /** Who waits for the next turn of an event loop. */
  readonly #immediates: (() => void)[] = [];

  /** As `setImmediate`: answers after the events of this turn, each caller with all that follows from it at once. */
  nextTurn(life: Life): Promise<void> {
    return new Promise((done) => { this.#immediates.push(() => { if (!life.over) done(); }); });
  }

  /** A moment that no other has. */
  moment(): number {
    return this.#moments += 1;
  }

  /** Has something happen later, unless its process has died by then. */
  after(ms: number, run: () => void, life?: Life): void {
    const happening = { at: this.now + ms, run: life === undefined ? run : (): void => { if (!life.over) run(); } };
    let [low, high] = [0, this.#planned.length];
    while (low < high) {
      const middle = low + high >> 1;
      if ((this.#planned[middle]?.at ?? Infinity) <= happening.at) low = middle + 1;
      else high = middle;
    }
    this.#planned.splice(low, 0, happening);
  }

  /** Answers after a time; to a process that has died, never. */
  sleep(ms: number, life?: Life): Promise<void> {
    return new Promise((done) => { this.after(ms, done, life); });
  }

  /** Goes on until something holds, and looks after each event. False: the time ran out. */
  async until(holds: () => boolean, most: number, look: () => void): Promise<boolean> {
    for (const end = this.now + most; ;) {
      // Nothing here waits for the machine: when the event loop comes round, all that follows from an event has happened.
      await new Promise((settled) => { setImmediate(settled); });
      const immediate = this.#immediates.shift();
      if (immediate !== undefined) {
        immediate();
        continue;
      }
      look();
      if (holds()) return true;
      const next = this.#planned[0];
      if (next === undefined || next.at > end) {
        this.now = end;
        return false;
      }
      this.#planned.shift();
      this.now = next.at;
      next.run();
    }
  }
}
