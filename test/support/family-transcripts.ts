/** Transcripts of scenarios that need not have failed. A run writes only those of its first failures. */
import { STEPS_CHECK, type RunEvent } from '../../conformance/driver/events.js';
import { Transcripts } from '../../conformance/driver/transcripts.js';

/**
 * For each top-level folder of scenarios, keeps the last play without a race. Earlier scenarios have then used up some
 * ids. The run must have one job.
 */
export class FamilyTranscripts {
  readonly #transcripts: Transcripts;
  readonly #plays = new Map<string, RunEvent[]>();
  readonly #current: RunEvent[] = [];

  constructor(out: string) {
    this.#transcripts = new Transcripts(out, () => ({ title: '', steps: [] }));
  }

  readonly see = (event: RunEvent): void => {
    if (event.type === 'run') this.#transcripts.see(event);
    else if (event.type !== 'verdict') this.#current.push(event);
    if (event.type !== 'scenario') return;
    const play = this.#current.splice(0);
    if (play.some((one) => one.type === 'request' && ['race', 'preempt'].includes(one.op))) return;
    // The event after a failed verdict ends a transcript.
    const failure = { kind: 'answer', expected: '', got: '' } as const;
    play.push({ type: 'verdict', check: STEPS_CHECK, case: event.scenario, verdict: 'failed', failure }, event);
    this.#plays.set(event.scenario.replace(/\/.*/, ''), play);
  };

  /** Returns the files by folder. */
  write(): Map<string, string> {
    return new Map([...this.#plays].flatMap(([family, events]) =>
      events.flatMap((event) => this.#transcripts.see(event) ?? []).map(({ file }) => [family, file] as const)));
  }
}
