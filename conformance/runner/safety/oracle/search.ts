/** safety/no-plaintext: searches entries, snapshots and files for the values of writes. */
import { printable } from '../../../../spec/common/text.js';
import type { SafetyDeclaration } from '../../../protocol/safety.js';
import type { Counts, Place } from './coverage.js';
import type { History } from './history.js';
import { KeyStreams } from './key-streams.js';
import { digestOf, extentsOf, filesBelow } from './node-files.js';
import { Violation, withoutIds, type EntryAt } from './properties.js';
import { ValueIndex } from './value-index.js';

/** Bytes that a store has written. */
export interface Sample {
  readonly place: Place;
  /** For a file, its name without ids and numbers. Otherwise the place. */
  readonly source: string;
  /** In words: "entry 4 of n2". */
  readonly where: string;
  readonly bytes: Buffer;
  /** Where they begin in their file. */
  readonly offset?: number;
}

export interface SearchOptions {
  readonly declared: SafetyDeclaration;
  /** The directory of the scenario. */
  readonly root: string;
  /** It adds to these. */
  readonly searched: Counts['bytes_searched'];
  /** Gets all that the store writes, also before the cutover and in places that are not judged. */
  readonly observe?: ((sample: Sample) => void) | undefined;
}

/** The places that a store claims to encrypt. */
export function judgedPlaces({ encryptsState, encryptsBelowRaft }: SafetyDeclaration): Place[] {
  if (encryptsBelowRaft === true) return ['files'];
  return encryptsState ? ['entries', 'snapshots', 'files'] : ['entries'];
}

/** Could a long value be in these bytes, even compressed? Otherwise they are metadata, or preallocated. */
export function hasRoomForValues(bytes: Buffer): boolean {
  const least = 2_048;
  let used = 0;
  for (let at = 0; at < bytes.length && used < least; at += 1) if (bytes[at] !== 0) used += 1;
  return used === least;
}

export class Search {
  /** The sources of the searched files that had room for values. Each needs a positive control. */
  readonly largeFiles = new Set<string>();
  /** The symbolic links that leave the directory of the scenario. */
  readonly foreignLinks = new Set<string>();
  readonly #history: History;
  readonly #options: SearchOptions;
  readonly #judged: readonly Place[];
  readonly #secrets = new ValueIndex();
  readonly #keyStreams = new KeyStreams();
  /** By path. A file that has not changed cannot have the value of a write that began since it was searched. */
  readonly #searchedFiles = new Map<string, string>();
  /** So many writes have been offered to the index. */
  #indexed = 0;

  constructor(history: History, options: SearchOptions) {
    this.#history = history;
    this.#options = options;
    this.#judged = judgedPlaces(options.declared);
  }

  #isJudgedNow(place: Place): boolean {
    const { writes } = this.#history;
    // A constant value could be a store's padding.
    for (const write of writes.slice(this.#indexed)) if (write.secret && !write.constant) this.#secrets.add(write);
    this.#indexed = writes.length;
    return this.#judged.includes(place) && !this.#secrets.isEmpty;
  }

  /** @throws Violation */
  #look(sample: Sample, entry?: EntryAt): void {
    const { place, source, where, bytes } = sample;
    this.#options.observe?.(sample);
    if (!this.#isJudgedNow(place)) return;
    this.#options.searched[place] += bytes.length;
    if (place === 'files' && !this.largeFiles.has(source) && hasRoomForValues(bytes)) this.largeFiles.add(source);
    const what = this.#leakIn(bytes);
    if (what !== null) throw new Violation('no-plaintext', `${where} has ${what} in plaintext`, { entry });
  }

  #leakIn(bytes: Buffer): string | null {
    const [match] = this.#secrets.find(bytes, 1);
    return match === undefined ? null : `${match.isWhole ? '' : 'part of '}the value of ${match.write.key}`;
  }

  /** What a file with these bytes would leak now, such as "the value of k01". */
  leakInFile(bytes: Buffer): string | null {
    return this.#isJudgedNow('files') ? this.#leakIn(bytes) : null;
  }

  /** Searches a new entry, also for a reused key stream. @throws Violation */
  lookInEntry(node: string, index: number, bytes: Buffer): void {
    const where = `entry ${index} of ${node}`;
    this.#look({ place: 'entries', source: 'entries', where, bytes }, { node, index });
    if (!this.#isJudgedNow('entries')) return;
    const open = this.#history.writes.filter(({ secret, constant, call }) => secret && !constant
      && (call.state === 'running' || call.state === 'cancelled') && (call.node.id === node || call.isForwarded));
    this.#keyStreams.add(where, bytes, open);
  }

  /** @throws Violation */
  lookInSnapshot(node: string, bytes: Buffer): void {
    this.#look({ place: 'snapshots', source: 'snapshots', where: `the snapshot of ${node}`, bytes });
  }

  /** Searches the directory of a node. @param withLarge also the files above 1 MiB @throws Violation */
  lookInFiles(node: string, directory: string, withLarge: boolean): void {
    if (this.#options.observe === undefined && !this.#isJudgedNow('files')) return;
    for (const { name, path } of filesBelow(directory, this.#options.root)) {
      if (path === null) this.foreignLinks.add(sourceOf(name));
      else this.#lookInFile(node, name, path, withLarge);
    }
  }

  #lookInFile(node: string, name: string, path: string, withLarge: boolean): void {
    const extents = extentsOf(path, withLarge);
    if (extents === null) return;
    const digest = digestOf(extents);
    if (this.#searchedFiles.get(path) === digest) return;
    this.#searchedFiles.set(path, digest);
    const file = { place: 'files', source: sourceOf(name), where: `the file ${printable(name)} of ${node}` } as const;
    for (const extent of extents) this.#look({ ...file, ...extent });
  }
}

const sourceOf = (name: string): string => printable(withoutIds(name), 60);
