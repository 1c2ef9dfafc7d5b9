/**
 * Verifies LevelDB's tables: the sorted, immutable `.ldb` files (`.sst` in older versions).
 *
 * A table is a sequence of blocks and a 48-byte footer. Each block is followed by its compression type (u8) and a
 * checksum over both (u32, little-endian). The data blocks come first, then a filter block, the metaindex and the
 * index. The footer has the handles of the two indexes, and a magic number. A handle is an offset and a length, both
 * varints.
 */
import { uncompress } from 'snappyjs';
import type { LevelFile } from './level-file.js';
import { checksumOf, LevelBytes } from './level-bytes.js';

const FOOTER = 48;
const MAGIC = 0xdb47_7524_8b80_fb57n;
const TRAILER = 5; // compression, checksum
const SNAPPY = 1;

interface BlockHandle {
  readonly at: number;
  readonly length: number;
}

const readHandle = (bytes: LevelBytes): BlockHandle => ({ at: bytes.varint(), length: bytes.varint() });

/**
 * Verifies the checksum of every block, and that the blocks cover the file.
 *
 * @clause base/start
 * @returns a description of the corruption, or null if the table is intact
 * @throws system errors
 */
export async function faultOfTable(file: LevelFile): Promise<string | null> {
  const footer = await file.copy(Math.max(0, file.size - FOOTER), FOOTER);
  if (footer.length < FOOTER || footer.readBigUInt64LE(FOOTER - 8) !== MAGIC) return 'a corrupt footer';
  const bytes = new LevelBytes(footer);
  const indexes = [readHandle(bytes), readHandle(bytes)] as const;
  // Verify the indexes first, since they locate the other blocks.
  for (const index of indexes) {
    if (!await isIntact(file, index)) return `corrupt data in the block at ${index.at}`;
  }
  const [filters, rows] = [await handlesIn(file, indexes[0]), await handlesIn(file, indexes[1])];
  let end = 0;
  for (const block of [...rows, ...filters, ...indexes]) {
    if (block.at !== end || !await isIntact(file, block)) return `corrupt data in the block at ${end}`;
    end += block.length + TRAILER;
  }
  return end === file.size - FOOTER ? null : `corrupt data from offset ${end} on`;
}

async function isIntact(file: LevelFile, { at, length }: BlockHandle): Promise<boolean> {
  if (at + length + TRAILER > file.size - FOOTER) return false;
  const sum = await file.checksum(at, length + 1);
  return sum === checksumOf((await file.bytes(at + length + 1, 4)).readUInt32LE());
}

/**
 * Returns the handles in an index block. Each entry is `shared varint ‖ unshared varint ‖ value length varint ‖ key
 * suffix ‖ handle`. The block ends with the restart offsets and their count, all u32.
 */
async function handlesIn(file: LevelFile, { at, length }: BlockHandle): Promise<readonly BlockHandle[]> {
  const stored = await file.copy(at, length + 1);
  const block = stored[length] === SNAPPY ? uncompress(stored.subarray(0, length)) : stored.subarray(0, length);
  const rows = block.subarray(0, block.length - 4 * (Buffer.from(block.subarray(-4)).readUInt32LE() + 1));
  const handles: BlockHandle[] = [];
  for (const bytes = new LevelBytes(rows); !bytes.ended;) {
    bytes.varint();
    const unshared = bytes.varint();
    bytes.varint();
    bytes.skip(unshared);
    handles.push(readHandle(bytes));
  }
  return handles;
}
