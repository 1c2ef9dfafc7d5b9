/** What a store has answered to calls that failed: often that names the cause. */

export interface Refusal { readonly what: string; readonly times: number }

/** Answers that differ in their numbers alone are one. So many different ones are kept. */
const MOST = 1_000;

export class Refusals {
  readonly #counts = new Map<string, { readonly what: string; times: number }>();

  /** What was answered to the last one. */
  last = 'nothing';

  add(what: string): void {
    this.last = what.slice(0, 300);
    const kind = what.slice(0, 300).replace(/\b[0-9a-f]{8,}\b|(?<!^status \d*)\d+/gi, '#');
    const known = this.#counts.get(kind);
    if (known !== undefined) known.times += 1;
    else if (this.#counts.size < MOST) this.#counts.set(kind, { what: what.slice(0, 300), times: 1 });
  }

  /** The most frequent ones. */
  most(count: number): readonly Refusal[] {
    return [...this.#counts.values()].sort((left, right) => right.times - left.times).slice(0, count);
  }
}
