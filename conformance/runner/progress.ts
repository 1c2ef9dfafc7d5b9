/** The progress of a run, from its events. */
import { historiesFor } from './explore/count.js';
import type { RunEvent } from '../driver/events.js';
import type { Progress } from '../driver/options.js';

/** Counts the cases of one run. It reports the plan, and then each case. */
export class ProgressCounter {
  readonly #onProgress: (progress: Progress) => void;
  readonly #withHistories: boolean;
  readonly #begun = new Set<string>();
  #total = 0;

  constructor(onProgress: (progress: Progress) => void, withHistories = false) {
    this.#onProgress = onProgress;
    this.#withHistories = withHistories;
  }

  see(event: RunEvent): void {
    if (event.type === 'hello' && this.#withHistories) this.#total += historiesFor(event.declared);
    else if (event.type === 'request' && event.case !== undefined) this.begin(event.case);
    else if (event.type === 'plan') {
      const sent = event.checks.filter(({ run }) => run === 'sent');
      const scenarios = new Set(sent.flatMap(({ scenario }) => scenario ?? []));
      this.#total += sent.reduce((sum, { cases, kind }) => sum + (kind === undefined ? cases : 0), scenarios.size);
      this.#onProgress({ done: 0, total: this.#total, current: '' });
    }
  }

  /** Counts a case once. The requests of a random history are no events of the run, so it is announced here. */
  begin(id: string): void {
    if (this.#begun.has(id)) return;
    this.#begun.add(id);
    this.#onProgress({ done: Math.min(this.#total, this.#begun.size), total: this.#total, current: id });
  }
}
