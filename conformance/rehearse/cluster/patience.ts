/** Time limits on a machine that others use too. */
import { readFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';

/** The processes that want to run for each processor. */
const load = (): number => Math.max((loadavg()[0] ?? 0) / availableParallelism(), 4 * waited(begun, shares()));

/** How often this container had a share of the processors, and how often it used it up. Linux tells a container the load of the whole machine, which says nothing of that. */
function shares(): string {
  try {
    return readFileSync('/sys/fs/cgroup/cpu.stat', 'utf8');
  } catch {
    return '';
  }
}
const begun = shares();

/** The part of the shares between two looks that was used up, from 0 to 1. */
export function waited(before: string, now: string): number {
  const since = (name: string): number => {
    const [from = 0, to = 0] = [before, now].map((text) => Number(new RegExp(`^${name} (\\d+)$`, 'm').exec(text)?.[1] ?? 0));
    return to - from;
  };
  return since('nr_throttled') / Math.max(since('nr_periods'), 1);
}

/** A time limit, up to four times as long on a busy machine. It is a whole number, since some timers of Node accept no other. */
export const patient = (ms: number, at = load()): number => Math.ceil(ms * Math.min(4, Math.max(1, at)));

/** Writes have to succeed again so soon after the last fault. */
export const RECOVERY_MS = 10_000;
