/**
 * The batches of a LevelDB store that are in no table yet: they stand in its log files, one after the other.
 */
import { copyFile, open, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { LevelFile } from './level-file.js';
import { SYNCED, type SyncedEnd } from './level-log.js';
import { readRecords } from './level-records.js';
import { DamagedStore } from './store.js';

/** In front of the changes of a batch: the number of the first u64, and their count u32. */
const HEAD = 12;

/**
 * Reads log files, the oldest first. None of their batches may be missing or changed, but for one at the very end whose write was cut short.
 *
 * @clause base/start
 * @param synced up to where the log was synced; null if that is unknown
 * @throws DamagedStore, which can take the store back; the system's errors
 */
export async function checkBatches(store: string, logs: readonly string[], synced: SyncedEnd | null): Promise<void> {
  let next: bigint | null = null;
  /** What is wrong with the end of the log before, if anything comes after it. */
  let cutShort: DamagedStore | null = null;
  for (const [at, name] of logs.entries()) {
    const endingAt = (length: number, got: string): DamagedStore =>
      new DamagedStore({ file: name, got, goBack: () => endLogs(store, { name, length, later: logs.slice(at + 1) }) });
    let gap = -1;
    const { size, broken } = await LevelFile.read(store, name, async (file) => ({
      size: file.size,
      broken: await readRecords(file, HEAD, (head, place) => {
        const first = head.readBigUInt64LE();
        if (next !== null && first !== next && gap < 0) gap = place;
        next = first + BigInt(head.readUInt32LE(8));
      }),
    }));
    if (cutShort !== null && size > 0) throw cutShort;
    if (gap >= 0) throw endingAt(gap, `a missing batch before offset ${gap}`);
    const length = broken?.at ?? size;
    const fault = endingAt(length, broken === null ? `${size} bytes` : `corrupt data from offset ${length} on`);
    if (broken?.torn === false || (synced !== null && synced.log === parseInt(name, 10) && synced.length > length)) throw fault;
    if (broken !== null) cutShort = fault;
  }
}

/** Where the batches of a store are to end. */
interface LogEnd {
  readonly name: string;
  readonly length: number;
  readonly later: readonly string[];
}

/**
 * Ends the logs at a place. They are kept as they were under names that LevelDB does not know. A crash on the way leaves a store that can
 * be taken back again.
 */
async function endLogs(store: string, { name, length, later }: LogEnd): Promise<void> {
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
