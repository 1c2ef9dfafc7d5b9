/** Collects the verdicts on the checks of one play, and the checks that it could not judge. */
import type { Outcome } from '../../suite/scenarios/match.js';
import type { ScenarioCheckSpec } from '../../suite/scenarios/schema.js';
import type { Failure } from '../../driver/events.js';
import { outcomeText } from '../cluster/nodes.js';
import type { NoVerdict } from '../cluster/no-verdict.js';
import { noVerdict } from '../excuses/no-verdict.js';

export class Verdicts {
  /** By the name of a check; null: passed. */
  readonly judged = new Map<string, Failure | null>();
  /** By the name of a check, why it has no verdict. */
  readonly notRun = new Map<string, NoVerdict>();
  /** The outcomes of the starts that can be twins, by their names. */
  readonly #starts = new Map<string, Outcome>();
  /** The verdicts on refusals that wait for their twin, by the name of the check. */
  readonly #pending = new Map<string, { readonly twin: string; readonly failure: Failure | null }>();

  has(check: string): boolean {
    return this.judged.has(check) || this.notRun.has(check) || this.#pending.has(check);
  }

  /** A verdict on a refusal counts only once the check's twin has started. Any other counts at once. */
  add({ check, twin }: ScenarioCheckSpec, failure: Failure | null, isRefusal = false): void {
    if (twin === undefined || !isRefusal) return this.#record(check, failure);
    this.#pending.set(check, { twin, failure: this.#pending.get(check)?.failure ?? failure });
    this.#resolve();
  }

  /** Leaves a check without a verdict, unless it has already failed. */
  skip({ check, continues }: ScenarioCheckSpec, why: NoVerdict): void {
    const hasEarlierPart = continues === true && this.has(check);
    if (why.scope !== 'step' || !hasEarlierPart) this.#skip(check, why);
  }

  isStart(name: string): boolean {
    return this.#starts.has(name);
  }

  noteStart(name: string, outcome: Outcome): void {
    this.#starts.set(name, outcome);
    this.#resolve();
  }

  /** Ends the play. A twin that was never tried confirms no pass, and excuses no failure. */
  close(): void {
    for (const [check, { failure }] of this.#pending) {
      if (failure === null) this.#skip(check, noVerdict('twin-not-tried'));
      else this.#record(check, failure);
    }
    this.#pending.clear();
  }

  #resolve(): void {
    for (const [check, { twin, failure }] of this.#pending) {
      const start = this.#starts.get(twin);
      if (start === undefined) continue;
      this.#pending.delete(check);
      if ('ok' in start) this.#record(check, failure);
      else this.#skip(check, noVerdict('twin-refused', outcomeText(start)));
    }
  }

  #skip(check: string, why: NoVerdict): void {
    if (this.judged.get(check)) return;
    this.judged.delete(check);
    this.notRun.set(check, why);
  }

  /** If a step runs on several nodes, the first failure stands. */
  #record(check: string, failure: Failure | null): void {
    this.notRun.delete(check);
    this.judged.set(check, this.judged.get(check) ?? failure);
  }
}
