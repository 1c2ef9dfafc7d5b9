/** Reads the files of a node while its store may change them, whatever their size. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { closeSync, fstatSync, openSync, readdirSync, readSync, realpathSync, statfsSync, statSync } from 'node:fs';
import type { Stats } from 'node:fs';
import { join, sep } from 'node:path';

/** A larger file, such as a preallocated log, is read in chunks of this size, and not after every request. */
export const LARGE_FILE = 1 << 20;
/** Chunks overlap by more than any leak is long. */
const OVERLAP = 256;
const PAGE = 4_096;
/** Every read goes here first: most of a preallocated file is zeros, which are never copied or searched. */
const CHUNK = Buffer.alloc(LARGE_FILE + OVERLAP);
const ZEROS = Buffer.alloc(CHUNK.length);
/** A file is sparse if it is this much longer than its blocks. */
const HOLES = 16 << 20;
const MOST_SPARSE_DATA = 256 << 20;

export interface NodeFile {
  /** Its path in the directory of the node. */
  readonly name: string;
  /** Null: a symbolic link that leaves the directory of the scenario. */
  readonly path: string | null;
}

/** The regular files below a directory, each once. @param root links are followed within this directory */
export function filesBelow(directory: string, root: string): NodeFile[] {
  const files: NodeFile[] = [];
  const followed = new Set<string>();
  const visit = (folder: string, prefix: string): void => {
    for (const one of unlessGone(() => readdirSync(folder, { withFileTypes: true })) ?? []) {
      const [name, path] = [`${prefix}${one.name}`, join(folder, one.name)];
      if (one.isFile()) files.push({ name, path });
      else if (one.isDirectory()) visit(path, `${name}/`);
      else if (one.isSymbolicLink()) unlessGone(() => follow(name, realpathSync(path)));
    }
  };
  const follow = (name: string, target: string): void => {
    const stats = statSync(target);
    if (followed.has(target) || !(stats.isFile() || stats.isDirectory())) return;
    followed.add(target);
    if (isWithin(target, realpathSync(directory))) return;
    if (!isWithin(target, realpathSync(root))) files.push({ name, path: null });
    else if (stats.isFile()) files.push({ name, path: target });
    else visit(target, `${name}/`);
  };
  visit(directory, '');
  return files;
}

const isWithin = (path: string, directory: string): boolean => `${path}${sep}`.startsWith(`${directory}${sep}`);

/** A run of pages that are not all zeros. */
export interface Extent { readonly offset: number; readonly bytes: Buffer }

export interface FileReading {
  /** The same after a rename. A file system may reuse an inode number, so the time of birth is part of it. */
  readonly inode: string;
  /** The content without holes and pages of zeros. Null: the file is large, and was not read. */
  readonly extents: Extent[] | null;
}

/** Null: the file is gone. @param mostBytes a larger file is not read */
export function readFile(path: string, mostBytes: number): FileReading | null {
  const descriptor = unlessGone(() => openSync(path, 'r'));
  if (descriptor === null) return null;
  try {
    const stats = fstatSync(descriptor);
    const extents = stats.size > mostBytes ? null : extentsOf(path, descriptor, stats);
    return { inode: `${stats.ino} ${stats.birthtimeMs}`, extents };
  } finally {
    closeSync(descriptor);
  }
}

function extentsOf(path: string, descriptor: number, stats: Stats): Extent[] {
  const { size, blocks } = stats;
  const allocated = allocatedBytes(path, stats);
  if (allocated <= LARGE_FILE) {
    // If all allocated pages are at the start of the file, the rest is a hole.
    const head = withoutZeroPages(CHUNK.subarray(0, readSync(descriptor, CHUNK, 0, allocated, 0)), 0);
    if ((head[0]?.bytes.length ?? 0) === allocated) return head;
  }
  const sparseData = size - blocks * 512 > HOLES ? dataOfSparse(path) : null;
  if (sparseData !== null) return [{ offset: 0, bytes: sparseData }];

  const extents: Extent[] = [];
  for (let position = 0; position < size; position += LARGE_FILE) {
    const length = readSync(descriptor, CHUNK, 0, Math.min(CHUNK.length, size - position), position);
    extents.push(...withoutZeroPages(CHUNK.subarray(0, length), position));
  }
  return extents;
}

/** ext4, tmpfs and XFS. A file system that compresses, or allocates late, reports fewer blocks than a file has data. */
const EXACT_FILE_SYSTEMS = [0xef53, 0x01021994, 0x58465342];

/** At most so many bytes of a file, in whole pages, are not in holes. Infinity if that is all, or is not known. */
export function allocatedBytes(path: string | Buffer, { size, blocks }: Stats): number {
  const allocated = Math.ceil(blocks * 512 / PAGE) * PAGE;
  const fileSystem = allocated < size && process.platform === 'linux' ? unlessGone(() => statfsSync(path)) : null;
  return fileSystem?.bsize === PAGE && EXACT_FILE_SYSTEMS.includes(fileSystem.type) ? allocated : Infinity;
}

/** Copies what it keeps. No value has a page of zeros in it, so none is cut. */
function withoutZeroPages(chunk: Buffer, position: number): Extent[] {
  const isZero = (from: number, length: number): boolean => {
    const to = Math.min(from + length, chunk.length);
    return chunk[from] === 0 && ZEROS.compare(chunk, from, to, 0, to - from) === 0;
  };
  const extents: Extent[] = [];
  for (let from = 0; from < chunk.length && !isZero(from, chunk.length);) {
    while (isZero(from, PAGE)) from += PAGE;
    let to = from + PAGE;
    while (to < chunk.length && !isZero(to, PAGE)) to += PAGE;
    extents.push({ offset: position + from, bytes: Buffer.from(chunk.subarray(from, to)) });
    from = to;
  }
  return extents;
}

/** Equal for equal contents. A checksum would not do: files that end in their own CRC all have the same one. */
export const digestOf = ({ bytes }: Extent): string => createHash('sha1').update(bytes).digest('base64');

/** Node cannot seek to data, and tar can: its archive has the data without the holes. Null: it has failed. */
function dataOfSparse(path: string): Buffer | null {
  const { status, stdout } = spawnSync('tar', ['-cSf', '-', path], { maxBuffer: MOST_SPARSE_DATA });
  return status === 0 ? stdout : null;
}

function unlessGone<T>(read: () => T): T | null {
  try {
    return read();
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    if (['ENOENT', 'ENOTDIR', 'ELOOP', 'ENAMETOOLONG'].includes(code)) return null;
    throw error;
  }
}
