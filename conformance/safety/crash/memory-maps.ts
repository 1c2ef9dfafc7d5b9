/**
 * Files that a store writes through a shared memory map. strace does not see those writes, so the files are read at
 * each reply. When within the request a map was written stays unknown.
 */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { join, posix } from 'node:path';
import { allocatedBytes } from '../oracle/node-files.js';
import { PAGE, pageEquals, pageOf, type Content, type Page } from './content.js';
import type { Disk } from './disk.js';
import { realPath, shownPath } from './image.js';
import type { File } from './inodes.js';
import type { Process } from './processes.js';
import { NotModelled } from './trace.js';

/** A file on the disk of a node. */
export interface MappedFile { readonly name: string; readonly disk: Disk; readonly path: string; readonly file: File }

export interface Mapping extends MappedFile {
  /** Forked processes get the same addresses for different files. */
  readonly process: Process;
  readonly address: number;
  readonly length: number;
  /** In the file. */
  readonly offset: number;
  readonly isWritable: boolean;
}

/** A file that was writable through a map in this request. Moments are numbers of system calls. */
interface Exposure extends MappedFile {
  readonly since: number;
  firstSync: number;
  readonly syncedRanges: [from: number, to: number][];
  /** Its content has changed, or has lost a part that could have changed. */
  isChanged: boolean;
  isTruncated: boolean;
}

/** The moments of a request from which on the content of a node's changed maps is unknown. */
export interface Uncertainty {
  /** What a process sees. */
  readonly live: number;
  /** What is synced. */
  readonly synced: number;
}

/** The real content of the exposed files that differ from the model. */
export type Reading = ReadonlyMap<File, Content>;

/** At each reply, at most so much of a mapped file is read. Holes at its end do not count. */
const MOST_READ = 256 << 20;
const CHUNK = Buffer.alloc(1 << 18);

export class MemoryMaps {
  /** A write through a map was counted as synced, since the same request synced its file. */
  hasAssumedOrder = false;
  readonly #root: string;
  #mappings: Mapping[] = [];
  #exposures = new Map<File, Exposure>();

  constructor(root: string) {
    this.#root = root;
  }

  map(mapping: Mapping, moment: number): void {
    this.#mappings.push(mapping);
    if (!mapping.isWritable || this.#exposures.has(mapping.file)) return;
    this.#exposures.set(mapping.file,
      { ...mapping, since: moment, firstSync: Infinity, syncedRanges: [], isChanged: false, isTruncated: false });
  }

  /** The parts of mappings within a range of addresses. A process that has none there may have inherited them. */
  within(process: Process, address: number, length: number): Mapping[] {
    const end = address + Math.ceil(length / PAGE) * PAGE;
    const parts = this.#mappings.flatMap((mapping) => partOf(mapping, address, end));
    const own = parts.filter((part) => part.process === process);
    return own.length > 0 ? own : parts;
  }

  unmap(process: Process, address: number, length: number): void {
    const end = address + Math.ceil(length / PAGE) * PAGE;
    this.#mappings = this.#mappings.flatMap((mapping) =>
      mapping.process !== process ? [mapping] : [...partOf(mapping, 0, address), ...partOf(mapping, end, Infinity)]);
  }

  /** @param file undefined: all files */
  noteSync(moment: number, file?: File, from = 0, to = Infinity): void {
    for (const exposure of this.#exposures.values()) {
      if (file !== undefined && exposure.file !== file) continue;
      exposure.firstSync = Math.min(exposure.firstSync, moment);
      exposure.syncedRanges.push([from, to]);
    }
  }

  noteTruncation(file: File): void {
    const exposure = this.#exposures.get(file);
    if (exposure !== undefined) Object.assign(exposure, { isChanged: true, isTruncated: true });
  }

  /** Null: a file is not as long as the model has it, or not there, so the trace is behind. @throws NotModelled */
  read(): Reading | null {
    const reading = new Map<File, Content>();
    for (const { name, disk, file } of this.#exposures.values()) {
      const path = disk.pathOf(file);
      if (path === undefined) continue;
      const content = readContent(join(this.#root, name), path, file.content);
      if (content === null) return null;
      if (content !== file.content) reading.set(file, content);
    }
    return reading;
  }

  /** Writes a reading into the model. A write counts as synced if its request has synced that part of the file. */
  adopt(reading: Reading): void {
    for (const [file, content] of reading) {
      const exposure = this.#exposures.get(file) as Exposure;
      const synced = content.pagesUnlike(file.content).filter((number) =>
        exposure.syncedRanges.some(([from, to]) => (number + 1) * PAGE > from && number * PAGE < to));
      exposure.disk.overwrite(file, content, synced);
      exposure.isChanged = true;
      this.hasAssumedOrder ||= synced.length > 0;
    }
  }

  /** @returns by node, for those whose maps have changed in the request */
  endRequest(): ReadonlyMap<string, Uncertainty> {
    const uncertain = new Map<string, Uncertainty>();
    for (const exposure of this.#exposures.values()) {
      const { name, disk, file, since, firstSync } = exposure;
      const isNameless = disk.pathOf(file) === undefined;
      if (!exposure.isChanged && !isNameless) continue;
      if (firstSync < Infinity) hideUnreadData(exposure, isNameless);
      const { live = Infinity, synced = Infinity } = uncertain.get(name) ?? {};
      uncertain.set(name, { live: Math.min(live, since), synced: Math.min(synced, firstSync) });
    }
    const mappings = this.#mappings.filter(({ disk, file }) => disk.pathOf(file) !== undefined);
    this.#exposures = new Map();
    this.#mappings = [];
    for (const mapping of mappings) this.map(mapping, -Infinity);
    return uncertain;
  }
}

/**
 * The request has synced a mapped file, and has removed it or cut it short. What that sync saved can no longer be read.
 * So the removal or truncation counts as durable, and no state shows the file without those bytes.
 */
function hideUnreadData({ disk, file, path, isTruncated }: Exposure, isNameless: boolean): void {
  if (isTruncated) disk.syncRange(file, 0, 0);
  if (isNameless) disk.beginSync(disk.find(posix.dirname(`/${path}`).slice(1)) ?? disk.root)();
}

function partOf(mapping: Mapping, from: number, to: number): Mapping[] {
  const [start, end] = [Math.max(mapping.address, from), Math.min(mapping.address + mapping.length, to)];
  if (start >= end) return [];
  return [{ ...mapping, address: start, length: end - start, offset: mapping.offset + start - mapping.address }];
}

/** @returns `known` itself if the file has that content; null if it is gone, or has another size */
function readContent(directory: string, path: string, known: Content): Content | null {
  const file = realPath(directory, path);
  let descriptor: number;
  try {
    descriptor = openSync(file, 'r');
  } catch {
    return null;
  }
  try {
    const stats = fstatSync(descriptor);
    if (stats.size !== known.size) return null;
    const changed: [number, Page | undefined][] = [];
    let unread = allocatedBytes(file, stats);
    let position = 0;
    while (position < known.size && unread > 0) {
      if (position >= MOST_READ) {
        throw new NotModelled(`the mapped file ${shownPath(path)} has ${Math.round(known.size / 2 ** 20)} MiB, and `
          + `at most ${MOST_READ >> 20} MiB are read at each reply; make it smaller for the test`);
      }
      const length = readSync(descriptor, CHUNK, 0, Math.min(CHUNK.length, unread), position);
      if (length === 0) return null;
      for (let at = 0; at < length; at += PAGE) {
        const number = (position + at) / PAGE;
        const bytes = CHUNK.subarray(at, Math.min(at + PAGE, length));
        const isSame = pageEquals(known.page(number), bytes);
        const page = isSame ? known.page(number) : pageOf(bytes);
        if (!isSame) changed.push([number, page]);
        if (page !== undefined) unread -= PAGE;
      }
      position += length;
    }
    return changed.length === 0 ? known : known.withPages(changed);
  } finally {
    closeSync(descriptor);
  }
}
