/** Counts the errors of failed client calls, which often name the cause of a failure. */

export interface Refusal { readonly what: string; readonly times: number }

/** The maximum number of distinct errors. Errors that differ only in their numbers count as one. */
const MOST = 1_000;

export class Refusals {
  readonly #counts = new Map<string, { readonly what: string; times: number }>();

  /** The latest error. */
  last = 'nothing';

  add(what: string): void {
    this.last = what.slice(0, 300);
    const kind = what.slice(0, 300).replace(/\b[0-9a-f]{8,}\b|(?<!^status \d*)\d+/gi, '#');
    const known = this.#counts.get(kind);
    if (known !== undefined) known.times += 1;
    else if (this.#counts.size < MOST) this.#counts.set(kind, { what: what.slice(0, 300), times: 1 });
  }

  /** Returns the most frequent errors. */
  most(count: number): readonly Refusal[] {
    return [...this.#counts.values()].sort((left, right) => right.times - left.times).slice(0, count);
  }
}
