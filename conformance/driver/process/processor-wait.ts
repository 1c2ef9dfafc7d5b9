/** Measures how long a process was runnable but waited for a CPU. On a busy machine, that time is not its fault. */
import { readFileSync } from 'node:fs';

const NANOSECONDS = 1e6;

/** Returns the total wait in ms, from the second field of Linux's `schedstat`. On other systems it returns 0. */
export function processorWait(pid: number | 'self'): number {
  try {
    return Number(readFileSync(`/proc/${pid}/schedstat`, 'latin1').split(' ')[1]) / NANOSECONDS || 0;
  } catch {
    return 0;
  }
}
