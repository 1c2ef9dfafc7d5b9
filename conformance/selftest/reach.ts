/**
 * Reach: which operations a composition looks up while it plays a scenario. A mutant of that composition that replaces none of them
 * comes to the same in that scenario, so that it need not be played.
 */
import type { Composition } from '../../spec/rules.js';
import { scenariosOf, type Trial } from './judged.js';
import type { ListedMutant } from './listed-mutants.js';

export class Reach {
  readonly #of = new Map<string, ReadonlySet<string>>();

  /** Keeps what a composition looked up in its run through one scenario. */
  note(base: Composition, scenario: string, operations: readonly string[]): void {
    this.#of.set(`${base} ${scenario}`, new Set(operations));
  }

  /** The part of a trial in which the mutant can differ from its composition. A scenario of which nothing is known stays in, and so does one with a crash. */
  part(trial: Trial, { replaces, base }: Pick<ListedMutant, 'replaces' | 'base'>): Trial {
    if (trial.crash !== null) return trial;
    return scenariosOf(trial, (scenario) => {
      const reached = this.#of.get(`${base} ${scenario}`);
      return reached === undefined || replaces.some((operation) => reached.has(operation));
    });
  }
}
