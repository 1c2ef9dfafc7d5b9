/**
 * The log of an open LevelDB store: the file that alone has the latest batches. LevelDB syncs it on request. This file solves three problems.
 *
 * 1. When LevelDB begins the next log file, it syncs neither the file before, where batches may wait for a sync, nor the directory with the
 *    new name. So this file syncs both.
 * 2. On macOS, the sync of LevelDB ends in the cache of the drive. That of Node goes through the cache, so it is used instead.
 * 3. If a log file ends in half a record or in zeros, either a write was interrupted, or synced data is lost. So another file next to it has
 *    the end of the synced part. It is written after each sync, and not synced itself. After a loss of power it may name an earlier end than
 *    the true one, but never a later one.
 *
 * One thing is left to the file system. A LevelDB that opens a store renames CURRENT and then removes the files that it no longer needs,
 * without a sync between them. ext4, xfs and btrfs keep that order; POSIX does not promise it.
 */
import { closeSync, constants, fstatSync, openSync, readdirSync, readFileSync, writeSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32c } from '@node-rs/crc32';

/**
 * The name of that file. LevelDB knows none of this name, and leaves it alone.
 *
 * @clause base/start
 */
export const SYNCED = 'LOG.synced';
const SYNCED_LENGTH = 16; // number of the log file u64, its length u64; after them their checksum u32

/** The point up to which the log of a store was synced. */
export interface SyncedEnd {
  /** The number of the file. */
  readonly log: number;
  readonly length: number;
}

/**
 * The log files among the names in a store, the latest last.
 *
 * @clause base/start
 */
export const logsAmong = (names: readonly string[]): readonly string[] =>
  names.filter((name) => /^\d+\.log$/.test(name)).sort((left, right) => parseInt(left, 10) - parseInt(right, 10));

/**
 * Up to where a store was synced, as far as that is known; null: it is not.
 *
 * @clause base/start
 * @throws the system's errors
 */
export function readSyncedEnd(store: string, names: readonly string[]): SyncedEnd | null {
  if (!names.includes(SYNCED)) return null;
  const bytes = readFileSync(join(store, SYNCED));
  if (bytes.length !== SYNCED_LENGTH + 4 || crc32c(bytes.subarray(0, SYNCED_LENGTH)) !== bytes.readUInt32BE(SYNCED_LENGTH)) return null;
  return { log: Number(bytes.readBigUInt64BE()), length: Number(bytes.readBigUInt64BE(8)) };
}

/**
 * Follows the log of a store that is open.
 *
 * @clause base/log-append base/applied-index
 */
export class LevelLog {
  readonly #store: string;
  readonly #synced: number;
  #file = -1;
  #end: SyncedEnd = { log: 0, length: 0 };
  /** The names, and the files before this one, are still to be synced. */
  #isNew = true;
  #closed = false;

  /** @throws the system's errors */
  constructor(store: string) {
    this.#store = store;
    this.#synced = openSync(join(store, SYNCED), constants.O_WRONLY | constants.O_CREAT);
    this.#follow();
  }

  /**
   * A batch was written.
   *
   * @param alone no other one was being written at the same time, which may not be synced
   * @throws the system's errors
   */
  async written(sync: boolean, alone: boolean): Promise<void> {
    // Another file may have the descriptors by now.
    if (this.#closed) return;
    const length = fstatSync(this.#file).size;
    // A batch makes its file longer. Where this one has not grown, there is a next one.
    if (length > this.#end.length) this.#end = { ...this.#end, length };
    else this.#follow();
    if (!sync) return;
    const end = this.#end;
    if (this.#isNew || process.platform === 'darwin') await this.#syncAll();
    if (alone && !this.#closed) this.#keep(end);
  }

  /** Also while a batch waits for its sync, and more than once. */
  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    closeSync(this.#file);
    closeSync(this.#synced);
  }

  /** Goes on to the latest file. */
  #follow(): void {
    const name = logsAmong(readdirSync(this.#store)).at(-1) ?? '';
    const file = openSync(join(this.#store, name), 'r');
    if (this.#file !== -1) closeSync(this.#file);
    this.#file = file;
    this.#end = { log: parseInt(name, 10), length: fstatSync(file).size };
    this.#isNew = true;
  }

  async #syncAll(): Promise<void> {
    const { log } = this.#end;
    for (const name of logsAmong(readdirSync(this.#store))) await syncFile(join(this.#store, name));
    await syncDirectory(this.#store);
    if (log === this.#end.log) this.#isNew = false;
  }

  #keep({ log, length }: SyncedEnd): void {
    const bytes = Buffer.alloc(SYNCED_LENGTH + 4);
    bytes.writeBigUInt64BE(BigInt(log));
    bytes.writeBigUInt64BE(BigInt(length), 8);
    bytes.writeUInt32BE(crc32c(bytes.subarray(0, SYNCED_LENGTH)), SYNCED_LENGTH);
    writeSync(this.#synced, bytes, 0, bytes.length, 0);
  }
}

/**
 * Syncs the names in a store. Windows cannot sync a directory.
 *
 * @clause base/start
 * @throws the system's errors
 */
export async function syncDirectory(store: string): Promise<void> {
  if (process.platform !== 'win32') await syncFile(store);
}

/** A file that is gone by now has all its batches in a table. */
async function syncFile(path: string): Promise<void> {
  try {
    const file = await open(path, process.platform === 'win32' ? 'r+' : 'r');
    try {
      await file.sync();
    } finally {
      await file.close();
    }
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'ENOENT')) throw error;
  }
}
