/** Follows the verdicts during a run, for `--fail-fast` and the crash runs, which cannot wait for the tally. */
import { ADAPTER_CHECKS, type RunEvent } from '../../driver/events.js';

export class FailureWatch {
  /** The ids of the required checks, from the plan on. */
  readonly required = new Set<string>();
  hasFailedRequired = false;
  readonly #failedCases = new Set<string>();

  see(event: RunEvent): void {
    if (event.type === 'plan') {
      for (const { id, required } of [...event.checks, ...ADAPTER_CHECKS]) if (required) this.required.add(id);
    }
    if (event.type === 'verdict' && event.verdict !== 'passed') {
      this.#failedCases.add(`${event.check} ${event.case}`);
      this.hasFailedRequired ||= this.required.has(event.check);
    }
  }

  hasFailed(check: string, id: string): boolean {
    return this.#failedCases.has(`${check} ${id}`);
  }
}
