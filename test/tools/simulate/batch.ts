/** Many simulated groups, on as many threads as there are processors. Which thread has a seed changes nothing in its run. */
import { availableParallelism } from 'node:os';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import type { Composition } from '../../../spec/rules.js';
import { planRun } from './plan.js';
import { simulate, type RunReport } from './run.js';

export interface Batch {
  readonly composition: Composition;
  /** Groups that share the members of a run; left out: one. */
  readonly groups?: number;
  readonly from: number;
  readonly seeds: number;
}

interface Share extends Batch {
  readonly step: number;
}

/** The result of one seed. */
export type SeedReport = RunReport & { readonly seed: number };

/** @param done told of each run, in the order in which they end */
export async function simulateAll(batch: Batch, done: (report: SeedReport) => void): Promise<void> {
  const threads = Math.min(availableParallelism(), batch.seeds);
  await Promise.all(Array.from({ length: threads }, (_, at) => new Promise<void>((ended, failed) => {
    const share: Share = { ...batch, from: batch.from + at, seeds: batch.seeds - at, step: threads };
    new Worker(new URL(import.meta.url), { workerData: share }).on('message', done).on('error', failed).on('exit', () => ended());
  })));
}

if (!isMainThread && parentPort !== null) {
  const { composition, groups, from, seeds, step } = workerData as Share;
  // A run makes hundreds of refusals. A replay has their whole stacks.
  Error.stackTraceLimit = 2;
  for (let seed = from; seed < from + seeds; seed += step) parentPort.postMessage({ seed, ...await simulate(planRun(seed, composition, groups)) } satisfies SeedReport);
}
