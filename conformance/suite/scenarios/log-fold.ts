/**
 * A fold over the entries of a log, which keeps its intermediate states. The invariants look at a log after each step,
 * when it has usually grown by one entry. Only the entries after the common prefix are read again.
 */
export class LogFold<Entry extends object, State> {
  /** By its first entry, the log that was folded last. */
  readonly #known = new WeakMap<Entry, { readonly entries: Entry[]; readonly states: State[] }>();
  readonly #next: (state: State | undefined, entry: Entry) => State;

  /** @param next returns the state after an entry, from the state after the entry before it */
  constructor(next: (state: State | undefined, entry: Entry) => State) {
    this.#next = next;
  }

  /** The state after each entry of a log. The next call may change the array. */
  states(log: readonly Entry[]): readonly State[] {
    const [first] = log;
    if (first === undefined) return [];
    const { entries, states } = this.#known.get(first) ?? { entries: [], states: [] };
    let same = 0;
    while (same < log.length && log[same] === entries[same]) same += 1;
    entries.length = same;
    states.length = same;
    for (const entry of log.slice(same)) {
      states.push(this.#next(states.at(-1), entry));
      entries.push(entry);
    }
    this.#known.set(first, { entries, states });
    return states;
  }

  /** The state after the entry at an index of a log that begins at 1, or after the last entry of a shorter log. */
  at(log: readonly Entry[], index: bigint): State | undefined {
    const states = this.states(log);
    return index === 0n ? undefined : states[Number(index) - 1] ?? states.at(-1);
  }
}
