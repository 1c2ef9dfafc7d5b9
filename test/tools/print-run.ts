/**
 * Prints what `cutcheck run` prints about the bundled reference, for the same options. The reference runs in this process and on virtual disks: that
 * takes a third of the time, and changes no count.
 */
import { parseArgs } from 'node:util';
import pc from 'picocolors';
import type { Composition } from '../../spec/rules.js';
import { profile as profiles } from '../../conformance/protocol/messages.js';
import { consoleOf } from '../../conformance/runner/output/console.js';
import { isTranscript, type RunEvent } from '../../conformance/driver/events.js';
import { tally } from '../../conformance/runner/report/tally.js';
import { run, type RunOptions } from '../../conformance/runner/run.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';
import { suiteOfRun } from '../../conformance/suite/tables/subset.js';
import { startsInProcess } from '../../conformance/driver/process/in-process.js';
import { baseCommand, servedInProcess } from '../../conformance/driver/process/bundled.js';

Error.stackTraceLimit = 0;
const { values } = parseArgs({
  allowPositionals: true,
  options: {
    profile: { type: 'string', default: 'repaired' }, composition: { type: 'string' },
    run: { type: 'string', multiple: true, default: [] }, slow: { type: 'string', default: '1' },
    figures: { type: 'boolean', default: false }, milestone: { type: 'string' },
  },
});
const profile = profiles.parse(values.profile);
const again = (['profile', 'composition', 'milestone'] as const).flatMap((name) => {
  const value = values[name];
  return value === undefined || (name === 'profile' && value === 'repaired') ? [] : [`--${name}`, value];
});
const events: RunEvent[] = [];
const report = await run({
  ...suiteOfRun(loadSuite(), { run: values.run }),
  profile, run: values.run, skip: [], seed: '5e1f02', slow: Number(values.slow), out: null,
  command: baseCommand(values.composition as Composition | undefined ?? profile), start: startsInProcess(servedInProcess),
  again: { command: null, options: again },
  ...values.milestone !== undefined && { milestone: values.milestone as NonNullable<RunOptions['milestone']> },
  onEvent: (event) => { if (!isTranscript(event)) events.push(event); },
});
process.stdout.write(consoleOf(tally(events), report, 'cutcheck-report', pc.createColors(false), { figures: values.figures }));
