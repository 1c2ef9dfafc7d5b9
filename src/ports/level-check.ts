/**
 * Verifies the checksums of a LevelDB store's files. LevelDB does not verify them when it reads a row. It skips what it
 * cannot read, and if CURRENT is missing, it creates an empty store. So rows could be lost or corrupt unnoticed.
 *
 * Call it on a closed store, or on a copy. Corruption while the store is open is found by the next check, unless
 * LevelDB has already compacted the corrupt table into another: it has no option to verify a table then.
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
 * Verifies every live file of a store, and changes nothing.
 *
 * @clause base/start
 * @throws DamagedStore; system errors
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
  // LevelDB deletes a log file only after the MANIFEST names a later one, so these files must exist.
  const required = [files.log, synced !== null && synced.length > 0 ? synced.log : 0].filter((log) => log > 0 && log >= files.log);
  const missing = required.map((log) => nameOf(log, 'log')).find((name) => !logs.includes(name));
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
 * Is there no store in the directory yet, that is, no file CURRENT?
 *
 * @clause base/start
 * @throws system errors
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

/** Returns the name of the current MANIFEST, or null if no row was ever written. @throws DamagedStore; system errors */
async function manifestOf(store: string, names: readonly string[]): Promise<string | null> {
  if (names.includes(CURRENT)) {
    const name = /^(MANIFEST-\d+)\n$/.exec(await readFile(join(store, CURRENT), 'latin1'))?.[1];
    if (name === undefined) throw new DamagedStore({ file: CURRENT, got: 'corrupt data' });
    return name;
  }
  if (await hasRows(store, names)) throw new DamagedStore({ file: CURRENT, got: 'no file' });
  return null;
}
