/** Runs the Stage 6E suite on a variant or a mutant of the reference, in this process and on virtual disks. */
import { servedInProcess } from '../../conformance/driver/process/bundled.js';
import { startsInProcess } from '../../conformance/driver/process/in-process.js';
import { isTranscript, type RunEvent } from '../../conformance/driver/events.js';
import { tally } from '../../conformance/runner/report/tally.js';
import { run, type RunOptions } from '../../conformance/runner/run.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';

export const suite = loadSuite();

/** @param flags such as `['--composition', '6e-1']` or `['--mutant', ID]` */
export async function runReference(flags: readonly string[], options: Partial<RunOptions> = {}) {
  const events: RunEvent[] = [];
  const report = await run({
    command: ['cutcheck', 'reference', '--virtual', ...flags], start: startsInProcess(servedInProcess),
    library: suite, profile: 'repaired', run: [], skip: [], out: null, seed: '5e1f02', slow: 60,
    ...options,
    onEvent: (event) => {
      if (!isTranscript(event)) events.push(event);
      options.onEvent?.(event);
    },
  });
  return { report, events, tallied: tally(events) };
}
