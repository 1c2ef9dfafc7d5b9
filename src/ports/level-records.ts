/**
 * Reads LevelDB's append-only record files: a `.log` has the latest batches, and a `MANIFEST` the list of tables.
 *
 * A file consists of 32 KiB blocks. A record is one fragment, or several if it crosses a block boundary. A fragment is
 * `checksum u32 ‖ length u16 ‖ type u8 ‖ data`, little-endian; the checksum covers type and data.
 */
import { crc32c } from '@node-rs/crc32';
import { checksumOf } from './level-bytes.js';
import type { LevelFile } from './level-file.js';

const BLOCK = 32_768;
const HEADER = 7;
/** The types of fragments: a whole record, its first fragment, or its last. Type 3 is a middle fragment. */
const [FULL, FIRST, LAST] = [1, 2, 4];
/** The unit that a disk writes atomically. */
const SECTOR = 512;

interface Fragment {
  readonly type: number;
  readonly data: Buffer;
  readonly end: number;
}

/** The first record of a file that is corrupt or incomplete. */
export interface Broken {
  /** The offset of the record. */
  readonly at: number;
  /** The record looks like a torn write, and no record follows it. */
  readonly torn: boolean;
}

/**
 * Reads the records of a file, up to the first that is corrupt or incomplete.
 *
 * @clause base/start
 * @param most the number of leading bytes that `take` needs of each record
 * @param take called with these bytes and the offset of the record
 * @returns null if all records are intact
 * @throws system errors
 */
export async function readRecords(file: LevelFile, most: number, take: (bytes: Buffer, at: number) => void): Promise<Broken | null> {
  let record: { readonly at: number; readonly parts: Buffer[]; length: number } | null = null;
  for (let start = 0; start < file.size; start += BLOCK) {
    const block = await file.bytes(start, BLOCK);
    // The end of a block is padding if a header does not fit there.
    for (let at = 0; at < block.length && at + HEADER <= BLOCK;) {
      const fragment = fragmentAt(block, at);
      if (fragment === null) return { at: record?.at ?? start + at, torn: await isTorn(file, start, at) };
      if (startsRecord(fragment) !== (record === null)) return { at: record?.at ?? start + at, torn: false };
      record ??= { at: start + at, parts: [], length: 0 };
      if (record.length < most) record.parts.push(Buffer.from(fragment.data.subarray(0, most - record.length)));
      record.length += fragment.data.length;
      if (fragment.type === FULL || fragment.type === LAST) {
        take(Buffer.concat(record.parts), record.at);
        record = null;
      }
      at = fragment.end;
    }
  }
  return record && { at: record.at, torn: true };
}

const startsRecord = ({ type }: Fragment): boolean => type === FULL || type === FIRST;

/** Returns the fragment at an offset, or null if it is truncated or corrupt. */
function fragmentAt(block: Buffer, at: number): Fragment | null {
  if (at + HEADER > block.length) return null;
  const [type, end] = [block.readUInt8(at + 6), at + HEADER + block.readUInt16LE(at + 4)];
  if (type < FULL || type > LAST || end > block.length || !checksumMatches(block, at, end)) return null;
  return { type, data: block.subarray(at + HEADER, end), end };
}

const checksumMatches = (block: Buffer, at: number, end: number): boolean => checksumOf(block.readUInt32LE(at)) === crc32c(block.subarray(at + 6, end));

/**
 * Can a bad fragment be a torn last write? After a process crash, the file ends inside the fragment. After a power
 * loss, some of its sectors may be zeros, since a file can grow before its data are written. Anything else is
 * corruption.
 *
 * Corruption that truncates or zeroes the end of a file looks the same. Only `LOG.synced` (level-log.ts) tells the two
 * apart, and only if it has survived the power loss.
 */
async function isTorn(file: LevelFile, start: number, at: number): Promise<boolean> {
  let block = await file.bytes(start, BLOCK);
  const end = at + HEADER > block.length ? BLOCK : at + HEADER + block.readUInt16LE(at + 4);
  const cutOff = end > block.length && end <= BLOCK;
  if (!cutOff && !hasLostSector(block, at)) return false;
  // If the checksum fits the rest of the block, the data are complete, and only the length field is corrupt.
  if (at + HEADER <= block.length && checksumMatches(block, at, block.length)) return false;
  // A later record proves that this write had finished. The length is unreliable, so try every offset in this block.
  for (let from = at + 1, next = start; next < file.size; next += BLOCK, from = 0) {
    block = await file.bytes(next, BLOCK);
    while (from < block.length) {
      const fragment = fragmentAt(block, from);
      if (fragment !== null && startsRecord(fragment)) return false;
      if (fragment === null && next !== start) break;
      from = fragment?.end ?? from + 1;
    }
  }
  return true;
}

/** Is any sector from `at` to the end of the block all zeros? The first sector counts only from `at`. */
function hasLostSector(block: Buffer, at: number): boolean {
  for (let from = at; from < block.length;) {
    const to = Math.min(from - from % SECTOR + SECTOR, block.length);
    if (block.subarray(from, to).every((byte) => byte === 0)) return true;
    from = to;
  }
  return false;
}
