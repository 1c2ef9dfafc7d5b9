/** The configuration with which `runAva` starts ava. It takes its plan from the environment, and records the events. */
import { appendFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { z } from 'zod';
import { logFailure } from './failure-log.js';

const plan = z.object({ files: z.array(z.string()), concurrency: z.number(), serial: z.boolean(), out: z.string() });
export type Plan = z.infer<typeof plan>;

const { files, concurrency, serial, out } = plan.parse(JSON.parse(process.env['CUTCHECK_TEST_PLAN'] ?? 'null'));
delete process.env['CUTCHECK_TEST_PLAN'];
const order = files.map((file) => resolve(file));

export default {
  files,
  concurrency,
  serial,
  sortTestFiles: (one: string, other: string): number => order.indexOf(one) - order.indexOf(other),
  timeout: '30m',
  // A process has a CPU time of its own, and its crash ends no other file.
  workerThreads: false,
  // The stack of a worker thread, in KiB. Some tests build deeply nested input.
  nodeArguments: ['--stack-size=3900'],
  // These would reorder the files, or leave some to other machines.
  cache: false,
  utilizeParallelBuilds: false,
  require: [[fileURLToPath(new URL('worker-setup.js', import.meta.url)), join(out, 'times')]],
  nonSemVerExperiments: { observeRunsFromConfig: true },
  async observeRun({ events }: { readonly events: AsyncIterable<object> }): Promise<void> {
    for await (const event of events) {
      logFailure(event);
      appendFileSync(join(out, 'events'), `${JSON.stringify(event, ['type', 'testFile', 'title', 'skip'])}\n`);
    }
  },
};
