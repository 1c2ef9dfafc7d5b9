/** Transcripts of scenarios that need not have failed. A run writes only those of its first failures. */
import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { STEPS_CHECK, type RunEvent } from '../../conformance/driver/events.js';
import { Transcripts } from '../../conformance/driver/transcripts.js';

/**
 * For each top-level folder of scenarios, writes the transcript of the last one without a race. Earlier scenarios have
 * then used up some ids. The run must have had one job.
 *
 * @returns the files by folder
 */
export async function transcriptsByFamily(out: string): Promise<Map<string, string>> {
  const transcripts = new Transcripts(out, () => ({ title: '', steps: [] }));
  const plays = new Map<string, RunEvent[]>();
  let play: RunEvent[] = [];
  for await (const line of createInterface({ input: createReadStream(join(out, 'events.ndjson')) })) {
    const event = JSON.parse(line) as RunEvent;
    if (event.type === 'run') transcripts.see(event);
    else if (event.type !== 'verdict') play.push(event);
    if (event.type !== 'scenario') continue;
    const hasRace = play.some((one) => one.type === 'request' && ['race', 'preempt'].includes(one.op));
    const failure = { kind: 'answer', expected: '', got: '' } as const;
    play.push({ type: 'verdict', check: STEPS_CHECK, case: event.scenario, verdict: 'failed', failure }, event);
    if (!hasRace) plays.set(event.scenario.replace(/\/.*/, ''), play);
    play = [];
  }
  return new Map([...plays].flatMap(([family, events]) =>
    events.flatMap((event) => transcripts.see(event) ?? []).map(({ file }) => [family, file] as const)));
}
