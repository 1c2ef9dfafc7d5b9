/** The thread in which the second checker runs: one module, one answer. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { parentPort, workerData } from 'node:worker_threads';
import { check_spec_with_options, initSync } from 'tla-checker';
import { z } from 'zod';

const { module, options } = z.object({ module: z.string(), options: z.string() }).parse(workerData);
initSync({ module: readFileSync(createRequire(import.meta.url).resolve('tla-checker/tla_checker_bg.wasm')) });
parentPort?.postMessage(check_spec_with_options(module, options));
