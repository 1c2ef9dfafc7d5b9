/** The progress of a run, from its events. */
import type { RunEvent } from './report/events.js';

/** How far a run is. A case is one test vector, or one scenario with all its checks. */
export interface Progress {
  /** The cases that have begun. */
  readonly done: number;
  readonly total: number;
  /** The id of the case that began last; empty before the first. */
  readonly current: string;
}

/** Returns a listener for the events of one run, which reports the plan and then each case. */
export function trackProgress(onProgress: (progress: Progress) => void): (event: RunEvent) => void {
  const begun = new Set<string>();
  let total = 0;
  return (event) => {
    if (event.type === 'plan') {
      const sent = event.checks.filter(({ run }) => run === 'sent');
      const scenarios = new Set(sent.flatMap(({ scenario }) => scenario ?? []));
      total = sent.reduce((sum, { cases, kind }) => sum + (kind === undefined ? cases : 0), scenarios.size);
      onProgress({ done: 0, total, current: '' });
    } else if (event.type === 'request' && event.case !== undefined && !begun.has(event.case)) {
      begun.add(event.case);
      onProgress({ done: Math.min(total, begun.size), total, current: event.case });
    }
  };
}
