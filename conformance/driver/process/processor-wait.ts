/** How long a process was ready to run and did not get a processor: on a busy machine that is no fault of its own. */
import { readFileSync } from 'node:fs';

const NANOSECONDS = 1e6;

/** In ms since the process began; 0 where the system does not tell (all but Linux). The second number of `schedstat` is the time in the queue. */
export function processorWait(pid: number | 'self'): number {
  try {
    return Number(readFileSync(`/proc/${pid}/schedstat`, 'latin1').split(' ')[1]) / NANOSECONDS || 0;
  } catch {
    return 0;
  }
}
