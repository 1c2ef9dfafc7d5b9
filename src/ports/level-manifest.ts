/**
 * LevelDB's MANIFEST: which files make up a store. Each record changes what the ones before it say.
 */
import type { LevelFile } from './level-file.js';
import { LevelBytes } from './level-bytes.js';
import { readRecords } from './level-records.js';

/** What stands in a record: its tag, and then its fields. */
const TAG = { comparator: 1, log: 2, compactFrom: 5, tableGone: 6, table: 7 } as const;

/** The files of a store. */
export interface LevelFiles {
  /** Length of each table, by its number. */
  readonly tables: ReadonlyMap<number, number>;
  /** The batches that are in no table stand in the log file of this number, and in those of higher ones; 0: there was none yet. */
  readonly log: number;
}

/**
 * Reads a MANIFEST.
 *
 * @clause base/start
 * @returns what is not as it was written, where something is not
 * @throws the system's errors
 */
export async function readManifest(file: LevelFile): Promise<LevelFiles | string> {
  // A table that changes its level has the same number in both.
  const tables = new Map<string, readonly [number: number, length: number]>();
  let log: number | null = null;
  const broken = await readRecords(file, Infinity, (record) => {
    for (const bytes = new LevelBytes(record); !bytes.ended;) {
      const tag = bytes.varint();
      const level = tag === TAG.compactFrom || tag === TAG.tableGone || tag === TAG.table ? bytes.varint() : 0;
      const number = bytes.varint();
      switch (tag) {
        case TAG.comparator: case TAG.compactFrom: bytes.skip(number); break;
        case TAG.tableGone: tables.delete(`${level} ${number}`); break;
        case TAG.table: {
          tables.set(`${level} ${number}`, [number, bytes.varint()]);
          // Its first and its last key.
          bytes.skip(bytes.varint());
          bytes.skip(bytes.varint());
          break;
        }
        case TAG.log: log = number; break;
        // Other counts.
        default:
      }
    }
  });
  // If the process died while it wrote the last record, that record does not count.
  if (broken !== null && !broken.torn) return `corrupt data from offset ${broken.at} on`;
  return log === null ? 'a truncated file' : { tables: new Map(tables.values()), log };
}
