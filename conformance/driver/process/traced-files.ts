/**
 * What earlier system calls have said about each file: its synchronous descriptors, its memory maps and its renames.
 *
 * strace prints a descriptor with its path, which keeps apart the equal numbers of several processes.
 */
import { dirname } from 'node:path';

export interface Descriptor { readonly number: number; readonly path: string }

interface Mapping { readonly start: number; readonly end: number; path: string }

export class TracedFiles {
  /** By path, the descriptors with O_SYNC or O_DSYNC. `close` is not traced: a number stays until it is used again. */
  readonly #synchronous = new Map<string, Set<number>>();
  /** The shared maps of files, oldest first. */
  #mappings: Mapping[] = [];
  readonly #written = new Set<string>();
  /** By directory, the paths that renames have put there since its last fsync. */
  readonly #unsyncedNames = new Map<string, Set<string>>();

  open({ number, path }: Descriptor, isSynchronous: boolean): void {
    if (isSynchronous) this.#synchronous.set(path, new Set(this.#synchronous.get(path)).add(number));
    else this.#synchronous.get(path)?.delete(number);
  }

  isSynchronous({ number, path }: Descriptor): boolean {
    return this.#synchronous.get(path)?.has(number) === true;
  }

  map(start: number, length: number, path: string): void {
    this.#mappings = this.#mappings.filter((older) => older.start !== start);
    this.#mappings.push({ start, end: start + length, path });
  }

  pathMappedAt(address: number): string | undefined {
    return this.#mappings.findLast(({ start, end }) => start <= address && address < end)?.path;
  }

  wasWritten(path: string): boolean {
    return this.#written.has(path);
  }

  write(path: string): { readonly isFirst: boolean; readonly hasUnsyncedName: boolean } {
    const isFirst = !this.#written.has(path);
    this.#written.add(path);
    return { isFirst, hasUnsyncedName: this.#unsyncedNames.get(dirname(path))?.has(path) === true };
  }

  /** @param path empty for the whole file system */
  sync(path: string): void {
    if (path === '') this.#unsyncedNames.clear();
    else this.#unsyncedNames.delete(path);
  }

  /** Descriptors and maps follow their file, also if its directory is renamed. */
  rename(oldPath: string, newPath: string): void {
    const isMoved = (path: string): boolean => path === oldPath || path.startsWith(`${oldPath}/`);
    const moved = (path: string): string => newPath + path.slice(oldPath.length);
    this.#synchronous.get(newPath)?.clear();
    for (const [path, numbers] of [...this.#synchronous].filter(([known]) => isMoved(known))) {
      this.#synchronous.delete(path);
      this.#synchronous.set(moved(path), numbers);
    }
    for (const mapping of this.#mappings) if (isMoved(mapping.path)) mapping.path = moved(mapping.path);
    if (this.#written.delete(oldPath)) this.#written.add(newPath);
    this.#unsyncedNames.set(dirname(newPath), new Set(this.#unsyncedNames.get(dirname(newPath))).add(newPath));
  }
}
