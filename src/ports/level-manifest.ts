/** Reads LevelDB's MANIFEST, which lists the files of a store. Each record is an edit to that list. */
import type { LevelFile } from './level-file.js';
import { LevelBytes } from './level-bytes.js';
import { readRecords } from './level-records.js';

/** The tags of the fields in a record. */
const TAG = { comparator: 1, log: 2, compactFrom: 5, tableGone: 6, table: 7 } as const;

/** The files of a store. */
export interface LevelFiles {
  /** Length of each table, by its number. */
  readonly tables: ReadonlyMap<number, number>;
  /** The oldest log file that has batches outside the tables; 0 if there is none yet. */
  readonly log: number;
}

/**
 * Replays the edits of a MANIFEST.
 *
 * @clause base/start
 * @returns the files, or a description of the corruption
 * @throws system errors
 */
export async function readManifest(file: LevelFile): Promise<LevelFiles | string> {
  // Keyed by level and number: a table that moves to another level is deleted and added under the same number.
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
          // Skip the table's smallest and largest key.
          bytes.skip(bytes.varint());
          bytes.skip(bytes.varint());
          break;
        }
        case TAG.log: log = number; break;
        // The other tags have one number, which is already read.
        default:
      }
    }
  });
  // A torn last record is ignored: the process died while writing it.
  if (broken !== null && !broken.torn) return `corrupt data from offset ${broken.at} on`;
  return log === null ? 'a truncated file' : { tables: new Map(tables.values()), log };
}
