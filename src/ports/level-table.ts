/**
 * LevelDB's tables: a `.ldb`, or `.sst` in older versions, has rows in order, and is never changed after it was written.
 *
 * A table is blocks without gaps, and a foot of 48 bytes. After each block stand its compression u8 and the checksum of both u32,
 * little-endian. First come the blocks of rows, then a filter, then the list of filters, then the list of the blocks of rows. The foot has
 * the places of the two lists and a magic number. A place is offset and length, each a varint.
 */
import { uncompress } from 'snappyjs';
import type { LevelFile } from './level-file.js';
import { checksumOf, LevelBytes } from './level-bytes.js';

const FOOT = 48;
const MAGIC = 0xdb47_7524_8b80_fb57n;
const TRAIL = 5; // compression, checksum
const SNAPPY = 1;

interface Place {
  readonly at: number;
  readonly length: number;
}

const placeIn = (bytes: LevelBytes): Place => ({ at: bytes.varint(), length: bytes.varint() });

/**
 * Reads a table.
 *
 * @clause base/start
 * @returns what is not as it was written; null: nothing
 * @throws the system's errors
 */
export async function faultOfTable(file: LevelFile): Promise<string | null> {
  const foot = await file.copy(Math.max(0, file.size - FOOT), FOOT);
  if (foot.length < FOOT || foot.readBigUInt64LE(FOOT - 8) !== MAGIC) return 'a corrupt footer';
  const bytes = new LevelBytes(foot);
  const lists = [placeIn(bytes), placeIn(bytes)] as const;
  // The lists first, since they say where the others are.
  for (const list of lists) {
    if (!await isWhole(file, list)) return `corrupt data in the block at ${list.at}`;
  }
  const [filters, rows] = [await placesIn(file, lists[0]), await placesIn(file, lists[1])];
  let end = 0;
  for (const block of [...rows, ...filters, ...lists]) {
    if (block.at !== end || !await isWhole(file, block)) return `corrupt data in the block at ${end}`;
    end += block.length + TRAIL;
  }
  return end === file.size - FOOT ? null : `corrupt data from offset ${end} on`;
}

async function isWhole(file: LevelFile, { at, length }: Place): Promise<boolean> {
  if (at + length + TRAIL > file.size - FOOT) return false;
  const sum = await file.checksum(at, length + 1);
  return sum === checksumOf((await file.bytes(at + length + 1, 4)).readUInt32LE());
}

/**
 * The places in a list. A row of it is `shared varint ‖ own varint ‖ length varint ‖ own part of the key ‖ place`; after all rows stand
 * offsets u32, and their count u32.
 */
async function placesIn(file: LevelFile, { at, length }: Place): Promise<readonly Place[]> {
  const stored = await file.copy(at, length + 1);
  const block = stored[length] === SNAPPY ? uncompress(stored.subarray(0, length)) : stored.subarray(0, length);
  const rows = block.subarray(0, block.length - 4 * (Buffer.from(block.subarray(-4)).readUInt32LE() + 1));
  const places: Place[] = [];
  for (const bytes = new LevelBytes(rows); !bytes.ended;) {
    bytes.varint();
    const own = bytes.varint();
    bytes.varint();
    bytes.skip(own);
    places.push(placeIn(bytes));
  }
  return places;
}
