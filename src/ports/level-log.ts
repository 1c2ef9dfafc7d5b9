/**
 * Makes the write-ahead log of an open LevelDB store durable. LevelDB fsyncs it on request, which leaves three gaps:
 *
 * 1. When LevelDB starts a new log file, it fsyncs neither the previous file, which may have unsynced batches, nor the
 *    directory. This module fsyncs both.
 * 2. On macOS, LevelDB's fsync stops at the drive's cache. Node's flushes that cache, so it is used as well.
 * 3. A log file that ends in half a record or in zeros may have a torn write, or may have lost synced data. To tell
 *    these apart, `LOG.synced` records the end of the synced part after each fsync. That file is not fsynced itself, so
 *    after a power loss it may name an earlier end than the true one, but never a later one.
 *
 * One gap is left to the file system. When LevelDB opens a store, it renames CURRENT and then removes obsolete files,
 * without an fsync in between. ext4, xfs and btrfs keep that order; POSIX does not promise it.
 */
import { closeSync, constants, fstatSync, openSync, readdirSync, readFileSync, writeSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32c } from '@node-rs/crc32';

/**
 * The file that records the synced end of the log. LevelDB ignores this name.
 *
 * @clause base/start
 */
export const SYNCED = 'LOG.synced';
const SYNCED_LENGTH = 16; // log number u64, length u64; their checksum u32 follows

/** The point up to which the log of a store was synced. */
export interface SyncedEnd {
  /** The number of the log file. */
  readonly log: number;
  readonly length: number;
}

/**
 * Selects the log files from a directory listing, the oldest first.
 *
 * @clause base/start
 */
export const logsAmong = (names: readonly string[]): readonly string[] =>
  names.filter((name) => /^\d+\.log$/.test(name)).sort((left, right) => parseInt(left, 10) - parseInt(right, 10));

/**
 * Reads the synced end of the log. Returns null if `LOG.synced` is missing or corrupt.
 *
 * @clause base/start
 * @throws system errors
 */
export function readSyncedEnd(store: string, names: readonly string[]): SyncedEnd | null {
  if (!names.includes(SYNCED)) return null;
  const bytes = readFileSync(join(store, SYNCED));
  if (bytes.length !== SYNCED_LENGTH + 4 || crc32c(bytes.subarray(0, SYNCED_LENGTH)) !== bytes.readUInt32BE(SYNCED_LENGTH)) return null;
  return { log: Number(bytes.readBigUInt64BE()), length: Number(bytes.readBigUInt64BE(8)) };
}

/**
 * Tracks the current log file of an open store.
 *
 * @clause base/log-append base/applied-index
 */
export class LevelLog {
  readonly #store: string;
  readonly #synced: number;
  #file = -1;
  #end: SyncedEnd = { log: 0, length: 0 };
  /** The directory and the earlier log files have not been fsynced since the current file was started. */
  #isNew = true;
  #closed = false;

  /** @throws the system's errors */
  constructor(store: string) {
    this.#store = store;
    this.#synced = openSync(join(store, SYNCED), constants.O_WRONLY | constants.O_CREAT);
    this.#openNewest();
  }

  /**
   * Call this after each batch.
   *
   * @param alone no other batch was in flight. Only then is the whole file known to be synced
   * @throws system errors
   */
  async written(sync: boolean, alone: boolean): Promise<void> {
    // After `close`, the descriptors may belong to other files.
    if (this.#closed) return;
    const length = fstatSync(this.#file).size;
    // Every batch grows the log. If this file has not grown, LevelDB has started a new one.
    if (length > this.#end.length) this.#end = { ...this.#end, length };
    else this.#openNewest();
    if (!sync) return;
    const end = this.#end;
    if (this.#isNew || process.platform === 'darwin') await this.#syncAll();
    if (alone && !this.#closed) this.#recordSyncedEnd(end);
  }

  /** Idempotent, and safe while a batch waits for its fsync. */
  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    closeSync(this.#file);
    closeSync(this.#synced);
  }

  /** Switches to the newest log file. */
  #openNewest(): void {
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

  #recordSyncedEnd({ log, length }: SyncedEnd): void {
    const bytes = Buffer.alloc(SYNCED_LENGTH + 4);
    bytes.writeBigUInt64BE(BigInt(log));
    bytes.writeBigUInt64BE(BigInt(length), 8);
    bytes.writeUInt32BE(crc32c(bytes.subarray(0, SYNCED_LENGTH)), SYNCED_LENGTH);
    writeSync(this.#synced, bytes, 0, bytes.length, 0);
  }
}

/**
 * Fsyncs a store's directory, except on Windows, which cannot.
 *
 * @clause base/start
 * @throws system errors
 */
export async function syncDirectory(store: string): Promise<void> {
  if (process.platform !== 'win32') await syncFile(store);
}

/** Ignores a missing file: LevelDB deletes a log file only when all its batches are in a table. */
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
