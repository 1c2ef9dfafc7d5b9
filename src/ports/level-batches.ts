/** Verifies LevelDB's write-ahead log: the `.log` files with the batches that are not in a table yet. */
import { copyFile, open, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { LevelFile } from './level-file.js';
import { SYNCED, type SyncedEnd } from './level-log.js';
import { readRecords } from './level-records.js';
import { DamagedStore } from './store.js';

/** The header of a batch: its first sequence number (u64), and the count of its changes (u32). */
const BATCH_HEADER = 12;

/**
 * Checks the log files, the oldest first. No batch may be missing or corrupt, except for a torn write at the very end.
 *
 * @clause base/start
 * @param synced the end of the fsynced part of the log, or null if it is unknown
 * @throws DamagedStore, whose `goBack` rolls the store back to the last intact batch; system errors
 */
export async function checkBatches(store: string, logs: readonly string[], synced: SyncedEnd | null): Promise<void> {
  let next: bigint | null = null;
  /** The error for a torn end of the previous log file. It counts only if a later file has data. */
  let tornEnd: DamagedStore | null = null;
  for (const [at, name] of logs.entries()) {
    const endingAt = (length: number, got: string): DamagedStore =>
      new DamagedStore({ file: name, got, goBack: () => truncateLog(store, { name, length, later: logs.slice(at + 1) }) });
    let gap = -1;
    const { size, broken } = await LevelFile.read(store, name, async (file) => ({
      size: file.size,
      broken: await readRecords(file, BATCH_HEADER, (head, offset) => {
        const first = head.readBigUInt64LE();
        if (next !== null && first !== next && gap < 0) gap = offset;
        next = first + BigInt(head.readUInt32LE(8));
      }),
    }));
    if (tornEnd !== null && size > 0) throw tornEnd;
    if (gap >= 0) throw endingAt(gap, `a missing batch before offset ${gap}`);
    const length = broken?.at ?? size;
    const fault = endingAt(length, broken === null ? `${size} bytes` : `corrupt data from offset ${length} on`);
    if (broken?.torn === false || (synced !== null && synced.log === parseInt(name, 10) && synced.length > length)) throw fault;
    if (broken !== null) tornEnd = fault;
  }
}

/** The point to which the log is rolled back, and the log files after that point. */
interface LogEnd {
  readonly name: string;
  readonly length: number;
  readonly later: readonly string[];
}

/**
 * Truncates the log, and keeps the damaged files as `*.damaged`, which LevelDB ignores. The newest file goes first, so
 * that after a crash the rollback can be repeated.
 */
async function truncateLog(store: string, { name, length, later }: LogEnd): Promise<void> {
  for (const log of later.toReversed()) await rename(join(store, log), join(store, `${log}.damaged`));
  await copyFile(join(store, name), join(store, `${name}.damaged`));
  const file = await open(join(store, name), 'r+');
  try {
    await file.truncate(length);
    await file.sync();
  } finally {
    await file.close();
  }
  await rm(join(store, SYNCED), { force: true });
}
