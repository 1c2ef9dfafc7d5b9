/** The clients of the benchmarks, in a process of their own (load.ts). */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { addressText, type Address } from '../../../src/server/listen.js';
import { quotient } from './figures.js';

/** How many write at a time. */
export const CALLERS = 32;

/** Milliseconds that the clients waited, and of processor time that the nodes spent on it; both for one write. */
export interface Cost { readonly waited: number; readonly spent: number }

/** A row of a table, from the wall time per write of each case. Its cost ratio is the first rate over the second. */
export function throughputRow(waited: readonly number[]): readonly string[] {
  const rates = waited.map((ms) => 1_000 / ms);
  return ['throughput, writes/s', ...rates.map((rate) => rate.toFixed(0)), quotient(rates.toReversed(), 0).toFixed(2)];
}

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
