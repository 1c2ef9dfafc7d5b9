/** Which crash states are checked, and in which order: a budget covers only some. */
import { createHash } from 'node:crypto';
import { withoutIds } from '../oracle/properties.js';
import type { Change } from './file-system.js';
import { digestAt, type Image } from './image.js';
import { caseOf, type CrashState } from './state.js';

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

/** Merges two rankings, and gives every nth place to the second. An item that is in both gets one place. */
function withShare<Item>(main: readonly Item[], minor: readonly Item[], nth: number): Item[] {
  const placed = new Set<Item>();
  const waiting = minor.values();
  for (const item of main) {
    placed.add(item);
    while (placed.size % nth === nth - 1) {
      const next = waiting.next();
      if (next.done === true) break;
      placed.add(next.value);
    }
  }
  return [...new Set([...placed, ...waiting])];
}

/** A failed first start is usually excused, so first starts get only one place in so many. */
const FIRST_START_SHARE = 10;
/** One place in so many ignores rarity. Files with random names make many calls look rare, which would take all. */
const LOTTERY_SHARE = 4;
/** The version that last changed which shapes a budget reaches. */
export const SAMPLE_SINCE = '0.15.0';

const FIRST_STARTS = 'first starts';
const groupOf = (state: CrashState): string => state.isFirstStart ? FIRST_STARTS : caseOf(state);
const systemCallOf = (state: CrashState): string => `${groupOf(state)} ${withoutIds(state.after ?? '')}`;

interface Candidate {
  /** Null once it is taken. It still counts as a turn of its operation. */
  state: CrashState | null;
  readonly number: number;
  /** Spreads the choice over the scenarios, and is the same in each run. */
  readonly lot: string;
  readonly leaks: boolean;
  /** The case of the report. All first starts take their turns as one. */
  readonly group: string;
  readonly kind: string;
  readonly afterWriteback: boolean;
  /** The call that leaves this state. */
  readonly systemCall: string;
  /** The call that turns it into the next state of its request, or else `systemCall`. */
  readonly nextCall: string;
  readonly shape: string;
}

/** Keeps the states that a budget reaches. */
export class Selection {
  found = 0;
  readonly shapes = new Set<string>();
  readonly #budget: number;
  #candidates: Candidate[] = [];
  /** By system call, the number of states that it has left. */
  readonly #frequencies = new Map<string, number>();

  constructor(budget: number) {
    this.#budget = budget;
  }

  /** @param states those of one request and kind in the order of their system calls */
  add(states: readonly CrashState[]): void {
    for (const [at, state] of states.entries()) {
      const { shape, leak, kind, afterWriteback } = state;
      const systemCall = systemCallOf(state);
      const next = states[at + 1] ?? state;
      const isSuccessor = next.kind === kind && next.request.number === state.request.number;
      this.#candidates.push({
        state, shape, number: this.found, lot: hashOf(`${this.found}`), leaks: leak !== undefined,
        group: groupOf(state), kind, afterWriteback, systemCall,
        nextCall: isSuccessor ? systemCallOf(next) : systemCall,
      });
      this.#frequencies.set(systemCall, (this.#frequencies.get(systemCall) ?? 0) + 1);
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

  /** New shapes come first. What is left of the budget goes to duplicates. */
  #best(): Candidate[] {
    const firstOfShape = new Map<string, Candidate>();
    for (const one of this.#candidates.sort((left, right) => takenFirst(left, right) || left.number - right.number)) {
      if (!firstOfShape.has(one.shape)) firstOfShape.set(one.shape, one);
    }
    const isNewShape = (one: Candidate): boolean => firstOfShape.get(one.shape) === one;
    const drawn = this.#candidates.sort((one, other) => takenFirst(one, other) || (one.lot < other.lot ? -1 : 1));
    // A run that reaches all shapes can call a known failure repaired, so every version must take the same duplicates.
    const duplicates = inTurns(drawn.filter((one) => !isNewShape(one)),
      ({ group }) => group, ({ systemCall }) => systemCall, ({ shape }) => shape);
    return [...this.#rankShapes(drawn.filter(isNewShape)), ...duplicates].sort(takenFirst).slice(0, this.#budget);
  }

  /** States with plaintext come first, but leave room for one first start. */
  #rankShapes(drawn: readonly Candidate[]): Candidate[] {
    const leaks = spread(drawn.filter((one) => one.leaks));
    const firstStarts = this.#rareFirst(drawn.filter((one) => !one.leaks && one.group === FIRST_STARTS));
    const others = this.#rareFirst(drawn.filter((one) => !one.leaks && one.group !== FIRST_STARTS));
    const room = Math.max(this.#budget - FIRST_START_SHARE, 0);
    return [...leaks.slice(0, room), ...withShare([...leaks.slice(room), ...others], firstStarts, FIRST_START_SHARE)];
  }

  /** A rare system call is likely to be a commit point, so the states just before and after it come first. */
  #rareFirst(drawn: readonly Candidate[]): Candidate[] {
    const frequencyOf = ({ systemCall, nextCall }: Candidate): number =>
      Math.min(this.#frequencies.get(systemCall) ?? 0, this.#frequencies.get(nextCall) ?? 0);
    const byRarity = [...drawn].sort((one, other) => takenFirst(one, other) || frequencyOf(one) - frequencyOf(other));
    return withShare(spread(byRarity), spread(drawn), LOTTERY_SHARE);
  }
}

const takenFirst = (one: Candidate, other: Candidate): number =>
  Number(other.state === null) - Number(one.state === null);

/**
 * Operations take turns, or the many states of an engine's start would use up the budget. Power losses of only the
 * request's own changes get every other turn, since older damage cannot mask their failures. Then the kinds of loss
 * take turns, and then the system calls.
 */
const spread = (candidates: readonly Candidate[]): Candidate[] => inTurns(
  candidates,
  ({ group }) => group, ({ afterWriteback }) => `${afterWriteback}`, ({ kind }) => kind, ({ systemCall }) => systemCall,
);
