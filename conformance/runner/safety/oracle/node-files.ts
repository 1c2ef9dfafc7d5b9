/** Reads the files of a node while its store may change them, whatever their size. */
import { spawnSync } from 'node:child_process';
import { closeSync, openSync, readdirSync, readFileSync, readSync, realpathSync, statSync } from 'node:fs';
import { join, sep } from 'node:path';

/** A larger file, such as a preallocated log, is read only on request, and in chunks of this size. */
const LARGE_FILE = 1 << 20;
/** Chunks overlap by more than any leak is long. */
const OVERLAP = 256;
const ZEROS = Buffer.alloc(LARGE_FILE);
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

/** The content of a file, without holes and chunks of zeros. Nothing for a large file, unless `withLarge`. */
export function* chunksOf(path: string, withLarge: boolean): Generator<Buffer> {
  const { size, blocks } = unlessGone(() => statSync(path)) ?? { size: 0, blocks: 0 };
  if (size === 0 || (size > LARGE_FILE && !withLarge)) return;
  const whole = size <= LARGE_FILE ? unlessGone(() => readFileSync(path))
    : size - blocks * 512 > HOLES ? dataOfSparse(path) : null;
  if (whole !== null) {
    yield whole;
    return;
  }
  const descriptor = unlessGone(() => openSync(path, 'r'));
  if (descriptor === null) return;
  try {
    let buffer = Buffer.allocUnsafe(LARGE_FILE);
    for (let position = 0; position < size; position += LARGE_FILE - OVERLAP) {
      const chunk = buffer.subarray(0, readSync(descriptor, buffer, 0, LARGE_FILE, position));
      if (chunk.equals(ZEROS.subarray(0, chunk.length))) continue;
      yield chunk;
      buffer = Buffer.allocUnsafe(LARGE_FILE);
    }
  } finally {
    closeSync(descriptor);
  }
}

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
