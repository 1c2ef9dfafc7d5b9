/** The thread in which the second checker runs: one module, one answer. */
import { parentPort, workerData } from 'node:worker_threads';
import { check_spec_with_options, initSync } from 'tla-checker';
import { z } from 'zod';

const question = z.object({ checker: z.instanceof(WebAssembly.Module), module: z.string(), options: z.string() });
const { checker, module, options } = question.parse(workerData);
initSync({ module: checker });
parentPort?.postMessage(check_spec_with_options(module, options));
