/** A directory at one moment, in memory. Paths have one character for each byte, since a name need not be UTF-8. */
import { createHash } from 'node:crypto';
import { closeSync, fstatSync, linkSync, mkdirSync, openSync, readdirSync, readSync } from 'node:fs';
import { truncateSync, writeFileSync } from 'node:fs';
import { printable } from '../../../../spec/common/text.js';
import type { NodeId } from '../../../suite/safety/scenario.js';

/** The bytes of a file. They never change, so images share them. Two paths with one object are hard links. */
export class Content {
  /** From the end of `data` up to `size`, the file has zeros. So a preallocated file costs no memory. */
  readonly data: Buffer;
  readonly size: number;
  #digest: string | undefined;

  constructor(data: Buffer = Buffer.alloc(0), size = data.length) {
    this.data = data;
    this.size = size;
  }

  get digest(): string {
    this.#digest ??= `${this.size}:${createHash('sha1').update(this.data).digest('base64')}`;
    return this.#digest;
  }

  slice(offset: number, length: number): Buffer {
    return Buffer.concat([this.data.subarray(offset, offset + length), Buffer.alloc(0)], length);
  }

  resized(size: number): Content {
    return new Content(this.data.subarray(0, size), size);
  }

  written(offset: number, bytes: Buffer): Content {
    const data = this.slice(0, Math.max(this.data.length, offset + bytes.length));
    bytes.copy(data, offset);
    return new Content(data, Math.max(this.size, data.length));
  }
}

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
const realPath = (directory: string, path: string): Buffer => Buffer.from(`${bytePath(directory)}/${path}`, 'latin1');

/** Creates the directory. All is private to its owner, since a store may refuse a key file that others can read. */
export function writeImage(directory: string, image: Image): void {
  mkdirSync(directory, { recursive: true });
  const written = new Map<Content, Buffer>();
  for (const [path, content] of image) {
    const file = realPath(directory, path);
    const link = content && written.get(content);
    if (content === null) mkdirSync(file, { recursive: true, mode: 0o700 });
    else if (link) linkSync(link, file);
    else {
      writeFileSync(file, content.data, { mode: 0o600 });
      if (content.size > content.data.length) truncateSync(file, content.size);
      written.set(content, file);
    }
  }
}

/** So many of the zeros at the end of a preallocated file are compared. */
const ZEROS_COMPARED = 1 << 16;

/** A path at which the real directory differs from the image. Its store may change it meanwhile. */
export function firstDifference(directory: string, image: Image): string | undefined {
  const unseen = new Set(image.keys());
  const parents = [''];
  let path = '';
  try {
    for (const parent of parents) {
      for (const entry of readdirSync(realPath(directory, parent), { encoding: 'latin1', withFileTypes: true })) {
        path = parent + entry.name;
        const content = image.get(path);
        if (!unseen.delete(path)) return path;
        if (content === null && entry.isDirectory()) parents.push(`${path}/`);
        else if (!content || !entry.isFile() || !hasContent(realPath(directory, path), content)) return path;
      }
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === undefined) throw error;
    return path;
  }
  return [...unseen][0];
}

function hasContent(file: Buffer, content: Content): boolean {
  const descriptor = openSync(file, 'r');
  try {
    const real = Buffer.allocUnsafe(Math.min(content.size, content.data.length + ZEROS_COMPARED));
    return fstatSync(descriptor).size === content.size && readSync(descriptor, real) === real.length
      && real.equals(content.slice(0, real.length));
  } finally {
    closeSync(descriptor);
  }
}
