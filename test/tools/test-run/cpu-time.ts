/** The cost of a process, which load on the machine changes less than its wall-clock time. */
import { readFileSync } from 'node:fs';

const TICKS_PER_SECOND = 100;

/** The CPU time of this process. On Linux it includes the children that it has waited for. */
export function cpuSeconds(): number {
  if (process.platform === 'linux') {
    const fields = readFileSync('/proc/self/stat', 'latin1').replace(/^.*\) /s, '').split(' ');
    return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_PER_SECOND;
  }
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}
