/** Which crash states are checked, and in which order: a budget covers only some. */
import { createHash } from 'node:crypto';
import { withoutIds } from '../oracle/properties.js';
import type { Change } from './file-system.js';
import { digestAt, type Image } from './image.js';
import { isPowerLoss, type CrashState } from './state.js';

const hashOf = (text: string): string => createHash('sha1').update(text).digest('base64');

/**
 * A file is old or new if the request found or left it so. In between, its changes are counted, since an engine with
 * one file has all its commits there.
 *
 * @param context what else makes states differ, such as the operation
 * @param changes those of the request on this disk, up to the crash
 */
export function shapeOf(
  context: readonly unknown[], image: Image, [first, last]: readonly [Image, Image], changes: readonly Change[],
): string {
  const files = [...new Set([...image.keys(), ...first.keys(), ...last.keys()])].flatMap((path) => {
    const [now, old, final] = [image, first, last].map((one) => digestAt(one, path));
    if (now === old && now === final) return [];
    const between = image.get(path)?.size === 0 ? 'empty' : changes.filter((change) => change.path === path).length;
    const stage = now === undefined ? 'absent' : now === old ? 'old' : now === final ? 'new' : between;
    return `${withoutIds(path)} ${stage} ${old === undefined} ${final === undefined}`;
  });
  return hashOf(JSON.stringify([context, files.sort()]));
}

/** One item of each group, then the second of each, and so on. Later keys do the same within a group. */
export function inTurns<Item>(items: readonly Item[], ...[key, ...more]: ((item: Item) => string)[]): Item[] {
  if (key === undefined) return [...items];
  const groups = new Map<string, Item[]>();
  for (const item of items) {
    const name = key(item);
    if (groups.get(name)?.push(item) === undefined) groups.set(name, [item]);
  }
  return [...groups.values()].flatMap((group) => inTurns(group, ...more).map((item, turn) => ({ item, turn })))
    .sort((one, other) => one.turn - other.turn).map(({ item }) => item);
}

/** The case of the report to which a state belongs. */
export const caseOf = (state: CrashState): string =>
  `safety/${isPowerLoss(state) ? 'power-loss' : 'crash'}/${state.request.operation}`;

interface Candidate {
  /** Null once it is taken. It still counts as a turn of its operation. */
  state: CrashState | null;
  readonly number: number;
  /** Spreads the choice over the scenarios, and is the same in each run. */
  readonly lot: string;
  readonly leaks: boolean;
  /** The case of the report. All first starts take their turns as one. */
  readonly group: string;
  readonly systemCall: string;
  readonly shape: string;
}

/** Keeps the states that a budget reaches. */
export class Selection {
  found = 0;
  readonly shapes = new Set<string>();
  readonly #budget: number;
  #candidates: Candidate[] = [];

  constructor(budget: number) {
    this.#budget = budget;
  }

  add(states: readonly CrashState[]): void {
    for (const state of states) {
      const { shape, leak, isFirstStart, after = '' } = state;
      this.#candidates.push({
        state, shape, number: this.found, lot: hashOf(`${this.found}`), leaks: leak !== undefined,
        group: isFirstStart ? '' : caseOf(state), systemCall: withoutIds(after),
      });
      this.shapes.add(shape);
      this.found += 1;
    }
    if (this.#candidates.length > 2 * this.#budget) this.#candidates = this.#best();
  }

  /** The next states to check, the most promising first. Each is marked as taken when it is yielded. */
  * take(): Generator<CrashState> {
    for (const candidate of this.#best()) {
      const { state } = candidate;
      candidate.state = null;
      if (state !== null) yield state;
    }
  }

  /** Frees the memory of the states that are not taken. A later state of the same shape stands in for each. */
  dropUntaken(): void {
    this.#candidates = this.#candidates.filter(({ state }) => state === null);
  }

  /**
   * New shapes with plaintext come first, then other new shapes. What is left of the budget goes to duplicates.
   * Operations take turns, or the many states of an engine's start would use up the budget.
   */
  #best(): Candidate[] {
    const isTaken = ({ state }: Candidate): boolean => state === null;
    const takenFirst = (one: Candidate, other: Candidate): number => Number(isTaken(other)) - Number(isTaken(one));
    const firstOfShape = new Map<string, Candidate>();
    for (const one of this.#candidates.sort((left, right) => takenFirst(left, right) || left.number - right.number)) {
      if (!firstOfShape.has(one.shape)) firstOfShape.set(one.shape, one);
    }
    const tierOf = (one: Candidate): number => firstOfShape.get(one.shape) !== one ? 2 : one.leaks ? 0 : 1;
    const drawn = this.#candidates.sort((one, other) => takenFirst(one, other) || (one.lot < other.lot ? -1 : 1));
    const ranked = [0, 1, 2].flatMap((tier) => inTurns(
      drawn.filter((one) => tierOf(one) === tier),
      ({ group }) => group, ({ systemCall }) => systemCall, ({ shape }) => shape,
    ));
    return ranked.sort(takenFirst).slice(0, this.#budget);
  }
}
