/** safety/no-plaintext: searches entries, snapshots and files for the values of writes, and for a misused cipher. */
import { printable } from '../../../spec/common/text.js';
import type { SafetyDeclaration } from '../../protocol/safety.js';
import type { Counts, Place } from './coverage.js';
import { decodedViews } from './encodings.js';
import { FileTracker, type ChangedFile } from './file-tracker.js';
import type { Findings } from './findings.js';
import { LONG_VALUE, type History, type Write } from './history.js';
import { KeyStreamIndex, type View } from './key-stream-index.js';
import { KeyStreams } from './key-streams.js';
import { LARGE_FILE, type Extent } from './node-files.js';
import { Violation, withoutIds, type EntryAt } from './properties.js';
import { Repetitions } from './repetitions.js';
import { ValueIndex } from './value-index.js';
import { hasZeroAesKey, hasZeroStreamKey } from './zero-key.js';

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
  readonly findings: Findings;
  /** It adds to these. */
  readonly searched: Counts['bytes_searched'];
  /** Gets all that the store writes, also before the cutover and in places that are not judged. */
  readonly observe?: ((sample: Sample) => void) | undefined;
  /** No place is judged. */
  readonly onlyObserves?: boolean | undefined;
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

/** Once a long value is written, files up to this size are read after each request. */
const MEDIUM_FILE = 16 * LARGE_FILE;

/** The index of key streams needs memory for all that it sees. So of a large change it gets the first and last MiB. */
function endsOf(extents: readonly Extent[]): Extent[] {
  const total = extents.reduce((sum, { bytes }) => sum + bytes.length, 0);
  let before = 0;
  return extents.filter(({ bytes }) => {
    const isAtAnEnd = before < LARGE_FILE || total - before - bytes.length < LARGE_FILE;
    before += bytes.length;
    return isAtAnEnd;
  });
}

const viewsOf = (extent: Extent): View[] => [
  { ...extent, isDecoded: false },
  ...decodedViews(extent.bytes).map((bytes) => ({ bytes, offset: extent.offset, isDecoded: true })),
];

const sourceOf = (name: string): string => printable(withoutIds(name), 60);

export class Search {
  /** The sources of the searched files that had room for values. Each needs a positive control. */
  readonly largeFiles = new Set<string>();
  readonly #history: History;
  readonly #options: SearchOptions;
  readonly #judged: readonly Place[];
  readonly #files: FileTracker;
  readonly #secrets = new ValueIndex();
  /** The values that are exempt only because their writes began at a deposed leader. */
  #staleValues: ValueIndex | undefined;
  readonly #staleEntries = new Map<Buffer, Write>();
  readonly #keyStreamIndex: KeyStreamIndex;
  #shortKeyStreams: KeyStreams;
  readonly #repetitions = new Repetitions();
  /** So many writes have been offered to the index. */
  #indexed = 0;
  #hasLongSecret = false;
  #hasConstant = false;

  constructor(history: History, options: SearchOptions) {
    this.#history = history;
    this.#options = options;
    this.#judged = options.onlyObserves === true ? [] : judgedPlaces(options.declared);
    this.#files = new FileTracker(options.root);
    this.#keyStreamIndex = new KeyStreamIndex(options.findings);
    this.#shortKeyStreams = new KeyStreams(options.findings);
  }

  /** The symbolic links that leave the directory of the scenario. */
  get foreignLinks(): ReadonlySet<string> {
    return new Set([...this.#files.foreignLinks].map(sourceOf));
  }

  #indexNewWrites(): void {
    const { writes } = this.#history;
    for (const write of writes.slice(this.#indexed)) this.#index(write);
    this.#indexed = writes.length;
  }

  #isJudgedNow(place: Place): boolean {
    this.#indexNewWrites();
    return this.#judged.includes(place) && (!this.#secrets.isEmpty || this.#hasConstant);
  }

  #index(write: Write): void {
    const isLong = write.value.length === LONG_VALUE;
    // A constant value could be a store's padding, so it is not searched for as text.
    if (write.constant) this.#hasConstant ||= write.secret && isLong;
    else if (write.secret) {
      this.#secrets.add(write);
      this.#hasLongSecret ||= isLong;
    } else if (write.isStale) {
      this.#staleValues ??= new ValueIndex();
      this.#staleValues.add(write);
    }
  }

  /** Searches one entry, snapshot or file. @returns whether it is judged, and shows no value @throws Violation */
  #look(
    { place, source, where }: Omit<Sample, 'bytes'>, extents: readonly Extent[],
    { entry, file }: { readonly entry?: EntryAt; readonly file?: ChangedFile } = {},
  ): boolean {
    const { observe, searched, findings } = this.#options;
    for (const extent of extents) observe?.({ place, source, where, ...extent });
    if (!this.#isJudgedNow(place)) return false;
    let leak: string | null = null;
    for (const { bytes } of extents) {
      searched[place] += bytes.length;
      if (place === 'files' && !this.largeFiles.has(source) && hasRoomForValues(bytes)) this.largeFiles.add(source);
      leak ??= this.#leakIn(bytes);
    }
    if (leak !== null) findings.leak(new Violation('no-plaintext', `${where} has ${leak} in plaintext`, { entry }));

    const views = endsOf(extents).flatMap(viewsOf);
    this.#checkConstant({ source, where }, views, entry);
    this.#keyStreamIndex.add(where, views, file);
    return leak === null;
  }

  #leakIn(bytes: Buffer): string | null {
    const [match] = this.#secrets.find(bytes, 1);
    return match === undefined ? null : `${match.isWhole ? '' : 'part of '}the value of ${match.write.key}`;
  }

  /** The ciphertext of a constant value shows ECB, and a key that anyone can guess. @throws Violation */
  #checkConstant({ source, where }: Pick<Sample, 'source' | 'where'>, views: readonly View[], entry?: EntryAt): void {
    const contents = views.map(({ bytes }) => bytes);
    if (!this.#hasConstant) return this.#repetitions.learn(source, contents);
    const leak = (what: string): void =>
      this.#options.findings.leak(new Violation('no-plaintext', `${where} ${what}`, { entry }));
    const repetition = this.#repetitions.leakIn(source, contents);
    if (repetition !== null) leak(repetition);
    if (views.some(({ bytes }) => hasZeroAesKey(bytes))) leak('has a value that an AES key of all zeros decrypts');
    if (entry !== undefined && views.some(({ bytes }) => hasZeroStreamKey(bytes))) {
      leak('has a value that a ChaCha20 or Salsa20 key of all zeros decrypts');
    }
  }

  /** What a file with these bytes would leak now, such as "the value of k01". */
  leakInFile(bytes: Buffer): string | null {
    return this.#isJudgedNow('files') ? this.#leakIn(bytes) : null;
  }

  /** A write that must be encrypted, and whose value is in these bytes. */
  secretIn(bytes: Buffer): Write | undefined {
    this.#indexNewWrites();
    return this.#secrets.find(bytes, 1)[0]?.write;
  }

  /** @throws Violation */
  lookInEntry(node: string, index: number, bytes: Buffer): void {
    const where = `entry ${index} of ${node}`;
    const place = { place: 'entries', source: 'entries', where } as const;
    const isCiphertext = this.#look(place, [{ offset: 0, bytes }], { entry: { node, index } });
    const [stale] = this.#judged.includes('entries') ? this.#staleValues?.find(bytes, 1) ?? [] : [];
    if (stale !== undefined) this.#staleEntries.set(bytes, stale.write);
    if (!isCiphertext) return;
    const open = this.#history.writes.filter(({ secret, constant, call }) => secret && !constant
      && (call.state === 'running' || call.state === 'cancelled') && (call.node.id === node || call.isForwarded));
    this.#shortKeyStreams.add(where, bytes, open);
  }

  /** No property forbids it, but the operator was told that encryption is on before this write began. */
  noteCommit(index: number, bytes: Buffer): void {
    const write = this.#staleEntries.get(bytes);
    if (write === undefined) return;
    this.#options.findings.note('stale-plaintext', `entry ${index} is committed with the value of ${write.key} in `
      + `plaintext. That write began after the cutover, at the deposed leader ${write.call.node.id}. Refuse a proposal `
      + 'at its append if the term has changed since its write began');
  }

  /** @throws Violation */
  lookInSnapshot(node: string, bytes: Buffer): void {
    this.#look({ place: 'snapshots', source: 'snapshots', where: `the snapshot of ${node}` }, [{ offset: 0, bytes }]);
  }

  /** Searches the directory of a node. @param withLarge also the files above 1 MiB @throws Violation */
  lookInFiles(node: string, directory: string, withLarge: boolean): void {
    if (!this.#isJudgedNow('files') && this.#options.observe === undefined) return;
    // A long value can show a reused key stream, and the next step may overwrite it.
    const mostBytes = withLarge ? Infinity : this.#hasLongSecret ? MEDIUM_FILE : LARGE_FILE;
    for (const file of this.#files.changes(node, directory, mostBytes)) {
      const where = `the file ${printable(file.name)} of ${node}`;
      this.#look({ place: 'files', source: sourceOf(file.name), where }, file.extents, { file });
    }
  }

  /** Decides what had to wait for later steps. @throws Violation */
  finish(): void {
    this.#keyStreamIndex.finish();
  }

  /** All nodes go back to a backup. A key stream that is reused across this moment is only a note. @throws Violation */
  beginTimeline(): void {
    this.#keyStreamIndex.beginTimeline();
    this.#shortKeyStreams = new KeyStreams(this.#options.findings);
    this.#files.forget();
  }
}
