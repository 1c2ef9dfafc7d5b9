/**
 * The data races of a run, as failures. Pure.
 *
 * A data race is a fact about the process: timing decides during which case the detector reports it, and each process
 * reports it again. So it goes by its two functions, and counts once.
 */
import type { Failure, RunEvent } from '../../driver/events.js';
import { listedCase } from '../../driver/known-failures.js';
import { ONCE_MORE } from '../../driver/transcripts.js';

interface RaceCase { readonly id: string; readonly verdict: 'failed'; readonly failure: Failure }

/** Each has the case during which it was first reported. */
export function dataRacesIn(events: readonly RunEvent[]): RaceCase[] {
  const reports = events.flatMap((event) => {
    if (event.type !== 'fault' || event.data_race === undefined) return [];
    const id = event.case.replace(ONCE_MORE, '');
    return { id, name: event.data_race.join(' ') || listedCase(id), ...event.exception };
  });
  const firsts = reports.filter((report) => report === reports.find(({ name }) => name === report.name));
  return firsts.map(({ id, name, message, stack, stderr }) => {
    const cases = [...new Set(reports.filter((report) => report.name === name).map((report) => report.id))];
    const race = { name, cases, stack, stderr };
    const failure: Failure = { kind: 'fault', expected: 'no data race', got: message, data_race: race };
    return { id, verdict: 'failed', failure };
  });
}
