/**
 * The port to stores over `level`: a directory of files that are this library's own.
 *
 * Implements what base/log-append and base/applied-index ask of a store: whole batches, and those that are durable when
 * they answer.
 */
import { Level } from 'level';
import { checkLevelFiles, discardUnfinishedCreation, isNewStore } from './level-check.js';
import { LevelLog, syncDirectory } from './level-log.js';
import { DamagedStore, type OpenStore, type Store, type StoreChange, type StoreRow } from './store.js';

/**
 * Opens a store on the disk.
 *
 * @clause base/log-append base/applied-index
 * @throws DamagedStore; what the system throws
 */
export const openLevelStore: OpenStore = openingWith(true);

/**
 * The same without syncs, for tests that do not test the disk: no batch is synced, also if the caller asks for it.
 *
 * @clause base/log-append base/applied-index
 * @throws DamagedStore; what the system throws
 */
export const openUnsyncedLevelStore: OpenStore = openingWith(false);

function openingWith(syncs: boolean): OpenStore {
  return async (path) => {
    try {
      await discardUnfinishedCreation(path);
      await checkLevelFiles(path);
    } catch (error) {
      // The files of a store that another process has open change under the check.
      if (error instanceof DamagedStore) await refuseInUse(path);
      throw error;
    }
    // If LevelDB's own test for CURRENT fails, it would create a new store, and delete every table.
    const level = levelAt(path, { createIfMissing: await isNewStore(path) });
    await opened(level);
    try {
      // LevelDB has renamed CURRENT without a sync. After a power loss, rows could stand beside the first MANIFEST.
      if (syncs) await syncDirectory(path);
      return storeOver(level, syncs ? new LevelLog(path) : null);
    } catch (error) {
      await level.close();
      throw error;
    }
  };
}

type Making = Readonly<Partial<Record<'errorIfExists' | 'createIfMissing', boolean>>>;

const levelAt = (path: string, making: Making = {}): Level<Uint8Array, Uint8Array> =>
  new Level(path, { keyEncoding: 'view', valueEncoding: 'view', ...making });

const opened = (level: Level<Uint8Array, Uint8Array>): Promise<void> => level.open().catch((error: unknown) => { throw whyOf(error); });

/** The library takes the lock first, and is told to go no further. @throws the system's error, with the code of a store in use */
async function refuseInUse(path: string): Promise<void> {
  await opened(levelAt(path, { createIfMissing: false, errorIfExists: true })).catch((error: unknown) => {
    if (error instanceof Error && 'code' in error && error.code === 'LEVEL_LOCKED') throw error;
  });
}

/** What the library has on Node, and not in its types. */
interface OnDisk {
  compactRange(from: Uint8Array, to: Uint8Array): Promise<void>;
  approximateSize(from: Uint8Array, to: Uint8Array): Promise<number>;
}

/** Below and above all keys of a replica. */
const [FIRST, LAST] = [Uint8Array.of(0), new Uint8Array(16).fill(0xff)];

/** @param log null if no batch is synced, also if the caller asks for it */
function storeOver(level: Level<Uint8Array, Uint8Array>, log: LevelLog | null): Store {
  let [begun, running] = [0, 0];
  let failed: Promise<never> | null = null;
  const write = async (changes: readonly StoreChange[], sync: boolean): Promise<void> => {
    const [turn, first] = [begun += 1, running === 0];
    running += 1;
    try {
      await level.batch(changes.map(({ key, value }) => value === null ? { type: 'del', key } : { type: 'put', key, value }), { sync });
      await log?.written(sync, first && turn === begun);
    } finally {
      running -= 1;
    }
  };
  // After a failed batch, LevelDB accepts later ones and loses them, because its log has a hole before them. So every later batch fails here.
  const batch: Store['batch'] = (changes, { sync }) =>
    failed ?? write(changes, sync && log !== null).catch((error: unknown) => failed ??= Promise.reject(whyOf(error)));
  const files = level as typeof level & OnDisk;
  return {
    get: (key) => level.getSync(key) ?? null,

    rows: async (from, to) => level.iterator({ gte: from, ...(to !== null && { lt: to }) }).all(),

    // The library reads on from the state that it finds here.
    scan: (from, to) => pagesOf(level.iterator({ gte: from, ...(to !== null && { lt: to }), highWaterMarkBytes: PAGE_BYTES })),

    batch,

    compact: async () => {
      // The library leaves a table as it is, old versions included, until a newer one overlaps it: the first pass makes tables of all there
      // is, and the second merges them with one that spans them.
      // A pass reports no error. If it has failed, the batch after it does.
      for (let pass = 0; pass < 2; pass += 1) {
        await files.compactRange(FIRST, LAST);
        await batch([FIRST, LAST].map((key) => ({ key, value: null })), { sync: true });
      }
    },

    size: () => files.approximateSize(FIRST, LAST),

    close: async () => {
      await level.close();
      log?.close();
    },
  };
}

/** A page has about so many bytes, and no more rows than this. */
const [PAGE_BYTES, PAGE_ROWS] = [1 << 19, 1 << 14];

function pagesOf(iterator: { nextv(most: number): Promise<StoreRow[]>; close(): Promise<void> }): AsyncIterableIterator<readonly StoreRow[]> {
  const end = async (): Promise<IteratorReturnResult<undefined>> => {
    await iterator.close();
    return { done: true, value: undefined };
  };
  const pages: AsyncIterableIterator<readonly StoreRow[]> = {
    [Symbol.asyncIterator]: () => pages,
    next: async () => {
      const rows = await iterator.nextv(PAGE_ROWS);
      return rows.length === 0 ? await end() : { done: false, value: rows };
    },
    return: end,
  };
  return pages;
}

/** What the system said, which the library keeps in the text of the cause alone. */
const SYSTEM = {
  'No space left on device': 'ENOSPC', 'Read-only file system': 'EROFS', 'Permission denied': 'EACCES',
  'Too many open files': 'EMFILE', 'quota exceeded': 'EDQUOT',
  // The directory lists CURRENT, so LevelDB's test for it has failed.
  'create_if_missing is false': 'LEVEL_IO_ERROR',
} as const;

/** Why a store does not open, or takes no batch: another code for one that is in use, one that is broken, and a disk without room. */
function whyOf(error: unknown): unknown {
  if (!(error instanceof Error)) return error;
  const cause = error.cause instanceof Error ? error.cause : error;
  const said = Object.entries(SYSTEM).find(([text]) => cause.message.includes(text));
  return said === undefined ? cause : Object.assign(new Error(cause.message, { cause }), { code: said[1] });
}
