/**
 * An on-disk cache for a value that is computed from files. Every command needs the suite, and a short command would
 * otherwise spend most of its time on reading and validating hundreds of scenario files.
 */
import { readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';

interface CacheEntry<T> { readonly state: string; readonly value: T }

/**
 * Returns the cached value if none of the files has changed, and otherwise computes and caches it.
 *
 * @param path the cache file. If it is not writable, the value is computed each time
 * @param files all files that the value depends on
 * @param read computes the value, which must survive a round trip through JSON
 * @param write if false, the cache is only read
 */
export function stored<T>(path: string, files: readonly string[], read: () => T, write = true): T {
  const state = files.map(fingerprintOf).join('\n');
  const cached = readCache<T>(path);
  if (cached?.state === state) return cached.value;
  const value = read();
  if (!write) return value;
  try {
    // Replace the file atomically, since another process may be reading it.
    writeFileSync(`${path}.${process.pid}`, JSON.stringify({ state, value } satisfies CacheEntry<T>));
    renameSync(`${path}.${process.pid}`, path);
  } catch {
    // The package may be installed read-only.
  }
  return value;
}

function fingerprintOf(file: string): string {
  const found = statSync(file, { throwIfNoEntry: false });
  // Use ctime, which the system sets: npm gives all files of a package the same fixed mtime.
  return `${file} ${found?.size} ${found?.ctimeMs}`;
}

/** The cache file that was parsed last, so that further runs in this process need not parse it again. */
let parsed: CacheEntry<unknown> | undefined;

function readCache<T>(path: string): CacheEntry<T> | null {
  try {
    const state = fingerprintOf(path);
    if (parsed?.state !== state) parsed = { state, value: JSON.parse(readFileSync(path, 'utf8')) };
    return parsed.value as CacheEntry<T>;
  } catch {
    return null;
  }
}
