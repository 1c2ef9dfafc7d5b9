/** What a node of the reference has gone through in a history, where that decides whether a difference is allowed. */
import type { Moment } from '../scenarios/played.js';

export class NodePast {
  #termsLed = 0;
  #sidecarIndex: string | undefined;
  #isSidecarAhead = false;

  take({ op, outcome, states }: Moment): void {
    const state = states.at(-1);
    if (op === 'open') this.#termsLed = 0;
    if (op === 'role' && 'ok' in outcome && state?.role?.is === 'leader') this.#termsLed += 1;
    if (state === undefined || state.sidecar?.index === this.#sidecarIndex) return;
    this.#sidecarIndex = state.sidecar?.index;
    this.#isSidecarAhead = op !== 'apply';
  }

  /** It has led more than one term since its start. */
  get hasLedAgain(): boolean {
    return this.#termsLed > 1;
  }

  /** A compaction or a snapshot has raised the sidecar's applied index above the last key change. */
  get isSidecarAhead(): boolean {
    return this.#isSidecarAhead;
  }
}
