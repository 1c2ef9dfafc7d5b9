/** The clients of the benchmarks, in a process of their own (load.ts). */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { addressText, type Address } from '../../../src/server/listen.js';

/** How many write at a time. */
export const CALLERS = 32;

/** Milliseconds that the clients waited, and of processor time that the nodes spent on it; both for one write. */
export interface Cost { readonly waited: number; readonly spent: number }

/**
 * Two rows of a table, from the wall time per write of each case. Each client sends its next write when it has an
 * answer, so the mean latency follows from Little's law.
 *
 * @param ratio wall time per write, divided by that of the baseline
 */
export const speedRows = (waited: readonly number[], ratio: number): readonly (readonly string[])[] => [
  ['throughput, writes/s', ...waited.map((ms) => (1_000 / ms).toFixed(0)), ratio.toFixed(2)],
  ['mean latency, ms', ...waited.map((ms) => (ms * CALLERS).toFixed(0)), ratio.toFixed(2)],
];

/** Milliseconds of processor time that this process has used. */
export function ownTime(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

export interface Load { readonly write: (to: readonly Address[], writes: number) => Promise<Cost>; readonly close: () => void }

/** @param timeOfNodes left out: this process has the nodes and nothing else */
export function startLoad(timeOfNodes: (() => number) | null = null): Load {
  const child = spawn(process.execPath, [new URL('load.js', import.meta.url).pathname], { stdio: ['pipe', 'pipe', 'inherit'] });
  const answers = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const time = timeOfNodes ?? ownTime;
  return {
    write: async (addresses, writes) => {
      const before = time();
      child.stdin.write(`${addresses.map(addressText).join()} ${writes}\n`);
      const { value } = await answers.next();
      return { waited: Number(value) / writes, spent: (time() - before) / writes };
    },
    close: () => { child.stdin.end(); },
  };
}
