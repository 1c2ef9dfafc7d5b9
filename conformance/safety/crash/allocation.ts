/** Which pages of each file have blocks on the disk. A write to any other page changes the file's metadata. */
import { PAGE, pagesIn } from './content.js';
import type { File } from './inodes.js';

export class Allocation {
  readonly #written = new WeakMap<File, Set<number>>();
  readonly #mapped = new WeakSet<File>();

  /** @returns whether the file is new */
  add(file: File): boolean {
    if (this.#written.has(file)) return false;
    this.#written.set(file, new Set());
    return true;
  }

  /** @returns whether one of the pages needs a new block */
  write(file: File, pages: Iterable<number>): boolean {
    const written = this.#written.get(file) ?? new Set<number>();
    const before = written.size;
    for (const page of pages) written.add(page);
    return written.size > before;
  }

  free(file: File, from: number, to: number): void {
    const written = this.#written.get(file) ?? new Set<number>();
    for (const page of written) if (page * PAGE >= from && (page + 1) * PAGE <= to) written.delete(page);
  }

  noteWritableMap(file: File): void {
    this.#mapped.add(file);
  }

  /** A write through a map is seen only at the reply. Until then, it may have gone to any page without a block. */
  mayHaveGrown(file: File): boolean {
    const written = this.#written.get(file);
    return this.#mapped.has(file) && [...pagesIn(0, file.content.size)].some((page) => written?.has(page) !== true);
  }
}
