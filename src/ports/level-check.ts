/**
 * Checks whether the files of a LevelDB store are as they were written. They have checksums, but LevelDB does not verify them when it reads
 * a row. It skips what it cannot read, and if CURRENT is missing, it begins an empty store. So rows could be missing or changed unnoticed.
 *
 * Call it for a closed store, or for a copy. If a file is damaged while the store is open, the next check finds that. But it finds nothing
 * if LevelDB has already merged the damaged table into another one: LevelDB has no option to verify the table then.
 */
import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { checkBatches } from './level-batches.js';
import { LevelFile } from './level-file.js';
import { logsAmong, readSyncedEnd } from './level-log.js';
import { readManifest } from './level-manifest.js';
import { faultOfTable } from './level-table.js';
import { DamagedStore } from './store.js';

const CURRENT = 'CURRENT';
/** LevelDB replaces it before it opens a new store, so it never describes a row. */
const FIRST_MANIFEST = 'MANIFEST-000001';

/**
 * Reads every file that a store is made of, and changes nothing.
 *
 * @clause base/start
 * @throws DamagedStore; the system's errors
 */
export async function checkLevelFiles(store: string): Promise<void> {
  const names = await namesIn(store);
  const manifest = await manifestOf(store, names);
  if (manifest === null) return;
  const files = await LevelFile.read(store, manifest, readManifest);
  if (typeof files === 'string') throw new DamagedStore({ file: manifest, got: files });
  for (const [number, length] of files.tables) {
    const older = nameOf(number, 'sst');
    const name = names.includes(older) ? older : nameOf(number, 'ldb');
    const fault = await LevelFile.read(store, name, async (file) =>
      file.size === length ? await faultOfTable(file) : `${file.size} of ${length} bytes`);
    if (fault !== null) throw new DamagedStore({ file: name, got: fault });
  }
  const logs = logsAmong(names).filter((name) => parseInt(name, 10) >= files.log);
  const synced = readSyncedEnd(store, names);
  // A log goes when all of it is in a table, and the MANIFEST names a later one.
  const due = [files.log, synced !== null && synced.length > 0 ? synced.log : 0].filter((log) => log > 0 && log >= files.log);
  const missing = due.map((log) => nameOf(log, 'log')).find((name) => !logs.includes(name));
  if (missing !== undefined) throw new DamagedStore({ file: missing, got: 'no file' });
  await checkBatches(store, logs, synced);
}

/**
 * LevelDB does not fsync its first MANIFEST, so a power loss can leave it empty or torn, and LevelDB then refuses to
 * open. If the store has no row yet, this removes CURRENT, and LevelDB creates the store again.
 *
 * @clause base/start
 * @throws DamagedStore; the system's errors
 */
export async function discardUnfinishedCreation(store: string): Promise<void> {
  const names = await namesIn(store);
  if (!names.includes(FIRST_MANIFEST) || await manifestOf(store, names) !== FIRST_MANIFEST) return;
  if (typeof await LevelFile.read(store, FIRST_MANIFEST, readManifest) !== 'string') return;
  if (!await hasRows(store, names)) await rm(join(store, CURRENT));
}

/**
 * Does the directory list no CURRENT?
 *
 * @clause base/start
 * @throws the system's errors
 */
export const isNewStore = async (store: string): Promise<boolean> => !(await namesIn(store)).includes(CURRENT);

async function hasRows(store: string, names: readonly string[]): Promise<boolean> {
  if (names.some((name) => /^\d+\.(ldb|sst)$/.test(name))) return true;
  for (const log of logsAmong(names)) {
    if (await LevelFile.read(store, log, (file) => Promise.resolve(file.size > 0))) return true;
  }
  return false;
}

const nameOf = (number: number, ending: string): string => `${`${number}`.padStart(6, '0')}.${ending}`;

async function namesIn(store: string): Promise<readonly string[]> {
  try {
    return await readdir(store);
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return [];
    throw error;
  }
}

/** The MANIFEST that counts; null where nothing was ever written, or the store was only being made. @throws DamagedStore; the system's errors */
async function manifestOf(store: string, names: readonly string[]): Promise<string | null> {
  if (names.includes(CURRENT)) {
    const name = /^(MANIFEST-\d+)\n$/.exec(await readFile(join(store, CURRENT), 'latin1'))?.[1];
    if (name === undefined) throw new DamagedStore({ file: CURRENT, got: 'corrupt data' });
    return name;
  }
  if (await hasRows(store, names)) throw new DamagedStore({ file: CURRENT, got: 'no file' });
  return null;
}
