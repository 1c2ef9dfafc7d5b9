/**
 * Stores what an earlier process has read from files, and uses it as long as the files have not changed. Every command needs the suite, and a short
 * command would spend most of its time on reading and checking these hundreds of files.
 */
import { readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';

interface Stored<T> { readonly state: string; readonly value: T }

/**
 * @param path where the value is stored. If this process may not write there, it reads the files each time
 * @param files all that it depends on
 * @param read makes a value of plain data
 * @param write false: use a stored value, but store none
 */
export function stored<T>(path: string, files: readonly string[], read: () => T, write = true): T {
  const state = files.map(stateOf).join('\n');
  const earlier = storedAt<T>(path);
  if (earlier?.state === state) return earlier.value;
  const value = read();
  if (!write) return value;
  try {
    // Another process may be reading it.
    writeFileSync(`${path}.${process.pid}`, JSON.stringify({ state, value } satisfies Stored<T>));
    renameSync(`${path}.${process.pid}`, path);
  } catch {
    // The package may belong to another user, and then this process may not write there.
  }
  return value;
}

function stateOf(file: string): string {
  const found = statSync(file, { throwIfNoEntry: false });
  // Packages come with a time of change that is always the same. This one is the system's.
  return `${file} ${found?.size} ${found?.ctimeMs}`;
}

/** The last file that this process has parsed. Its later runs share the value. */
let parsed: Stored<unknown> | undefined;

function storedAt<T>(path: string): Stored<T> | null {
  try {
    const state = stateOf(path);
    if (parsed?.state !== state) parsed = { state, value: JSON.parse(readFileSync(path, 'utf8')) };
    return parsed.value as Stored<T>;
  } catch {
    return null;
  }
}
