/**
 * What stands in a log, looked at as a whole: a word for a place in it, the markers in it, the keys that it brings. Pure.
 */
import { createHash } from 'node:crypto';
import { keyChange } from '../../suite/oracle/read.js';
import type { Standing } from '../../suite/scenarios/standing.js';

/**
 * What logs come to, entry by entry. A log is looked at after each step, and most often it has grown by an entry: only what is new is read, so that a scenario of
 * thousands of steps takes as long for each of them.
 */
export class Along<State> {
  /** The last log that began with an entry. */
  readonly #known = new WeakMap<Standing, { readonly log: readonly Standing[]; readonly states: State[] }>();
  readonly #next: (state: State | undefined, entry: Standing) => State;

  /** @param next returns the state after an entry, from the state after the entry before it */
  constructor(next: (state: State | undefined, entry: Standing) => State) {
    this.#next = next;
  }

  /** After each entry of a log. */
  states(log: readonly Standing[]): readonly State[] {
    const [first] = log;
    if (first === undefined) return [];
    const { log: earlier, states } = this.#known.get(first) ?? { log: [], states: [] };
    let same = 0;
    while (same < log.length && log[same] === earlier[same]) same += 1;
    states.length = same;
    for (let at = same; at < log.length; at += 1) states.push(this.#next(states[at - 1], log[at] ?? first));
    this.#known.set(first, { log, states });
    return states;
  }

  /** After the entry at an index of a log that begins at index 1; after the last one where it ends earlier. */
  at(log: readonly Standing[], index: bigint): State | undefined {
    const states = this.states(log);
    return index === 0n ? undefined : states[Number(index) - 1] ?? states.at(-1);
  }
}

/** The words of logs, entry by entry. */
export class Places {
  readonly #words = new Along<string>((before = '', { entry, index }) => createHash('sha256').update(`${before} ${index} ${entry}`).digest('hex'));

  /** A log, which begins at index 1, up to an index, in a word: equal for two nodes with the same entries there. */
  place(log: readonly Standing[], to: bigint): string {
    return this.#words.at(log, to) ?? '';
  }
}

const changes = new WeakMap<Standing, ReturnType<typeof keyChange>>();

/** What an entry does to the keys of a replica that reads it rightly; null: nothing. */
export function changeOf(entry: Standing): ReturnType<typeof keyChange> {
  const known = changes.get(entry);
  if (known !== undefined) return known;
  const { type, plain, sealed, opens } = entry;
  const change = plain === null || type !== 'normal' || (sealed && !opens) ? null : keyChange(Buffer.from(plain, 'hex'));
  changes.set(entry, change);
  return change;
}

/**
 * The cutover entries of a log that name the raft key which is active by then, sealed ones too: the first plain one is N, and
 * there has to be no other behind it. One of another key is a no-op, and no marker.
 */
export function markersOf(log: readonly Standing[]): readonly Standing[] {
  let active: number | null = null;
  const markers: Standing[] = [];
  for (const entry of log) {
    // What is sealed below N reaches no applier.
    const change = entry.sealed && markers.length === 0 ? null : changeOf(entry);
    if (change === null) continue;
    if (change.does === 'bootstrap') active ??= change.raft;
    else if (change.does === 'rotation' && change.purpose === 2) active = change.key;
    else if (change.does === 'cutover' && change.sound && change.key === active) markers.push(entry);
  }
  return markers;
}

/** The ids of the keys that an entry brings with it. */
export function keysBrought(entry: Standing): readonly number[] {
  const change = changeOf(entry);
  if (change === null) return [];
  return change.does === 'bootstrap' ? [change.storage, change.raft] : change.does === 'rotation' ? [change.key] : [];
}
