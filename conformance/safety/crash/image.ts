/** A directory at one moment, in memory. Paths have one character for each byte, since a name need not be UTF-8. */
import { closeSync, fstatSync, ftruncateSync, linkSync, mkdirSync, openSync, readdirSync, readSync } from 'node:fs';
import { writeSync } from 'node:fs';
import { posix } from 'node:path';
import { printable } from '../../../spec/common/text.js';
import type { NodeId } from '../suite/scenario.js';
import { PAGE, pageEquals, pagesIn, type Content, type Page } from './content.js';

/** By relative path, in order: the content of a file, or null for a directory. */
export type Image = ReadonlyMap<string, Content | null>;

/** The directories of all nodes. */
export type Images = Readonly<Record<NodeId, Image>>;

/** Equal for equal contents, and for two directories. Undefined if the image lacks the path. */
export const digestAt = (image: Image, path: string): string | undefined =>
  image.has(path) ? image.get(path)?.digest ?? 'directory' : undefined;

/** A real path, as images and traces have it. */
export const bytePath = (path: string): string => Buffer.from(path).toString('latin1');
/** A path of an image, for people. */
export const shownPath = (path: string): string => printable(Buffer.from(path, 'latin1').toString(), 200);
export const realPath = (directory: string, path: string): Buffer =>
  Buffer.from(`${bytePath(directory)}/${path}`, 'latin1');

/** Creates the directory. All is private to its owner, since a store may refuse a key file that others can read. */
export function writeImage(directory: string, image: Image): void {
  mkdirSync(directory, { recursive: true });
  const written = new Map<Content, Buffer>();
  for (const [path, content] of image) {
    const file = realPath(directory, path);
    const link = content && written.get(content);
    // The search for a missing fsync may add a file to an image without its directory.
    const folder = content === null ? path : posix.dirname(path);
    if (folder !== '.') mkdirSync(realPath(directory, folder), { recursive: true, mode: 0o700 });
    if (link) linkSync(link, file);
    else if (content !== null) {
      writeContent(file, content);
      written.set(content, file);
    }
  }
}

/** Pages of zeros become holes. */
function writeContent(file: Buffer, content: Content): void {
  const descriptor = openSync(file, 'w', 0o600);
  try {
    ftruncateSync(descriptor, content.size);
    for (const number of content.pagesUnlike()) {
      const { bytes } = content.page(number) as Page;
      writeSync(descriptor, bytes, 0, bytes.length, number * PAGE);
    }
  } finally {
    closeSync(descriptor);
  }
}

/** So much of the start of each file is always compared. */
const HEAD = 1 << 16;

/**
 * A path at which the real directory differs from the image. Its store may change it meanwhile. Sockets and pipes hold
 * no data, and do not count.
 *
 * @param compared an earlier image that was equal. Behind its start, a file is compared only where it has changed since
 */
export function firstDifference(directory: string, image: Image, compared?: Image): string | undefined {
  const unseen = new Set(image.keys());
  const parents = [''];
  let path = '';
  try {
    for (const parent of parents) {
      for (const entry of readdirSync(realPath(directory, parent), { encoding: 'latin1', withFileTypes: true })) {
        if (entry.isSocket() || entry.isFIFO()) continue;
        path = parent + entry.name;
        const content = image.get(path);
        if (!unseen.delete(path)) return path;
        if (content === null && entry.isDirectory()) parents.push(`${path}/`);
        else if (!content || !entry.isFile()) return path;
        else if (!hasContent(realPath(directory, path), content, compared?.get(path) ?? undefined)) return path;
      }
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === undefined) throw error;
    return path;
  }
  return [...unseen][0];
}

function hasContent(file: Buffer, content: Content, compared: Content | undefined): boolean {
  const descriptor = openSync(file, 'r');
  try {
    const real = Buffer.allocUnsafe(PAGE);
    const numbers = new Set([...pagesIn(0, Math.min(content.size, HEAD)), ...content.pagesUnlike(compared)]);
    return fstatSync(descriptor).size === content.size && [...numbers].every((number) =>
      pageEquals(content.page(number), real.subarray(0, readSync(descriptor, real, 0, PAGE, number * PAGE))));
  } finally {
    closeSync(descriptor);
  }
}
