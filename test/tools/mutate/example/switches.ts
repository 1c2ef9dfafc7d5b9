/**
 * The switches inside the mutated example. One process serves all mutations. It talks to the tool through two files
 * beside its program, because scenarios crash it.
 */
import { appendFileSync, readFileSync } from 'node:fs';

/** Holds the number of the mutation that is on. */
export const ACTIVE_FILE = 'active';
/** While no mutation is on, this gets the number of each that would have changed a value, one on each line. */
export const COVERAGE_FILE = 'coverage';
export const NO_MUTATION = -1;

let active = NO_MUTATION;
const covered = new Set<number>();

/** Called whenever a node starts. */
export function reload(): void {
  active = Number(readFileSync(new URL(ACTIVE_FILE, import.meta.url), 'utf8'));
  covered.clear();
}

function cover(number: number): void {
  if (covered.has(number)) return;
  covered.add(number);
  appendFileSync(new URL(COVERAGE_FILE, import.meta.url), `${number}\n`);
}

/** For code with effects, where a mutation makes a difference whenever it is reached. */
export function isOn(number: number): boolean {
  if (active === NO_MUTATION) cover(number);
  return number === active;
}

type Evaluate = () => unknown;

function outcomeOf(evaluate: Evaluate): unknown {
  try {
    return evaluate();
  } catch (error) {
    return error;
  }
}

/** For code without effects, whose variants can be evaluated beside the original. */
export function choose(original: Evaluate, variants: readonly (readonly [number, Evaluate])[]): unknown {
  if (active !== NO_MUTATION) {
    const chosen = variants.find(([number]) => number === active)?.[1] ?? original;
    return chosen();
  }
  const expected = outcomeOf(original);
  for (const [number, variant] of variants) {
    if (!covered.has(number) && outcomeOf(variant) !== expected) cover(number);
  }
  if (expected instanceof Error) throw expected;
  return expected;
}
