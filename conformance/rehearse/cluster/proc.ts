/** Reads Linux's `/proc`. A process may vanish or be inaccessible, so a failed read gives an empty result. */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

export const numbersIn = (directory: string): readonly number[] => attempt(() => readdirSync(directory).map(Number).filter(Number.isInteger)) ?? [];
export const textAt = (path: string): string => attempt(() => readFileSync(path, 'utf8')) ?? '';
export const linkAt = (path: string): string | null => attempt(() => readlinkSync(path));

/**
 * Returns the parent and process group of each pid. In `stat`, the program's name in parentheses may contain spaces.
 */
export const processes = (): ReadonlyMap<number, { readonly parent: number; readonly group: number }> => new Map(numbersIn('/proc').map((pid) => {
  const [, parent = 0, group = 0] = textAt(`/proc/${pid}/stat`).split(') ').at(-1)?.split(' ').map(Number) ?? [];
  return [pid, { parent, group }];
}));

/** Are zombies all that is left of a process group? In a container, nobody may reap them. False without `/proc`. */
export function hasOnlyZombies(group: number): boolean {
  const members = numbersIn('/proc').map((pid) => textAt(`/proc/${pid}/stat`).split(') ').at(-1)?.split(' ') ?? [])
    .filter((fields) => Number(fields[2]) === group);
  // The main thread is a zombie already while the other threads still exit.
  return members.length > 0 && members.every((fields) => fields[0] === 'Z' && Number(fields[17]) <= 1);
}

/** Does the system say which process has made a connection? */
export const listsConnections = (): boolean => textAt('/proc/net/tcp') !== '';

/** Does the system say how long a thread has waited for a processor? */
export const tellsProcessorWait = (): boolean => textAt('/proc/self/schedstat') !== '';

/** The processor time of this process and of its ended children, in milliseconds. Null without `/proc`. */
export function processorTime(): number | null {
  const stat = textAt('/proc/self/stat');
  if (stat === '') return null;
  const { user, system } = process.cpuUsage();
  // In hundredths of a second, from the third field on.
  const ended = stat.split(') ').at(-1)?.split(' ').slice(13, 15).map(Number) ?? [];
  return (user + system) / 1000 + ended.reduce((sum, ticks) => sum + ticks * 10, 0);
}

function attempt<T>(read: () => T): T | null {
  try {
    return read();
  } catch {
    return null;
  }
}
