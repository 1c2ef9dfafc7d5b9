/** Runs jobs side by side, so that the processors are busy and not overloaded: many tests have real-time limits. */
import { cpus } from 'node:os';
import { setTimeout as after } from 'node:timers/promises';

export type Job = () => Promise<void>;

const FEWEST = 2;
const MOST = 5;
/** A further job starts if more than this part of one processor was idle. */
const IDLE_ENOUGH = 0.3;
const SAMPLE_MS = 1_000;

const idleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0);

/** Waits for one sample. */
async function hasIdleProcessor(): Promise<boolean> {
  const [idleBefore, begun] = [idleMs(), performance.now()];
  await after(SAMPLE_MS, undefined, { ref: false });
  return idleMs() - idleBefore > IDLE_ENOUGH * (performance.now() - begun);
}

/** Starts the jobs in their order: two always run, and more while those mostly wait. */
export async function runJobs(jobs: readonly Job[], isIdle = hasIdleProcessor): Promise<void> {
  const running = new Set<Promise<void>>();
  for (const job of jobs) {
    while (running.size >= FEWEST) {
      const idle = await Promise.race<unknown>(running.size < MOST ? [...running, isIdle()] : running);
      if (idle === true) break;
    }
    const done: Promise<void> = job().finally(() => running.delete(done));
    running.add(done);
  }
  await Promise.all(running);
}

/** Short files share a start of ava. The batches shrink, so that all processors finish together. */
export function batchesOf<T>(files: readonly T[]): T[][] {
  const left = [...files];
  const batches: T[][] = [];
  while (left.length > 0) batches.push(left.splice(0, Math.ceil(left.length / 6)));
  return batches;
}
