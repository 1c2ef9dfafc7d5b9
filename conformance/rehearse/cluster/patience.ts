/** Scales timeouts with the load of the machine. */
import { readFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';

/** The load: runnable processes per CPU, or a measure of this container's CPU throttling if that is higher. */
const load = (): number => Math.max((loadavg()[0] ?? 0) / availableParallelism(), 4 * waited(begun, shares()));

/** Reads the cgroup's CPU statistics. In a container, the load average is the host's, and does not show throttling. */
function shares(): string {
  try {
    return readFileSync('/sys/fs/cgroup/cpu.stat', 'utf8');
  } catch {
    return '';
  }
}
const begun = shares();

/** Returns the fraction of CPU periods that were throttled between two readings of `cpu.stat`. */
export function waited(before: string, now: string): number {
  const since = (name: string): number => {
    const [from = 0, to = 0] = [before, now].map((text) => Number(new RegExp(`^${name} (\\d+)$`, 'm').exec(text)?.[1] ?? 0));
    return to - from;
  };
  return since('nr_throttled') / Math.max(since('nr_periods'), 1);
}

/** Extends a timeout by up to four times under load. The result is an integer, as some of Node's timers require. */
export const patient = (ms: number, at = load()): number => Math.ceil(ms * Math.min(4, Math.max(1, at)));

/** The default limit for writes to succeed again after the last fault. */
export const RECOVERY_MS = 10_000;
