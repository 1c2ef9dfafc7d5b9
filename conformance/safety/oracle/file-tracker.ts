/** Follows the files of the nodes from one request to the next: which have changed, and what each has replaced. */
import { digestOf, filesBelow, readFile, type Extent } from './node-files.js';

/** One file, under all its names. */
export interface FileIdentity { readonly node: string }

export interface ChangedFile {
  readonly name: string;
  readonly identity: FileIdentity;
  /** The file that had this name before, if it is gone now: a rename has replaced it. */
  readonly replaced: FileIdentity | undefined;
  /** Those that have changed. */
  readonly extents: readonly Extent[];
  /** The offsets of the others. */
  readonly unchanged: ReadonlySet<number>;
}

interface Tracked {
  readonly inode: string;
  readonly identity: FileIdentity;
  /** Of its extents, by offset. */
  readonly digests: ReadonlyMap<number, string>;
}

export class FileTracker {
  /** The symbolic links that leave the directory of the scenario. */
  readonly foreignLinks = new Set<string>();
  readonly #root: string;
  /** By node and name, the last file that had this name. */
  readonly #tracked = new Map<string, Map<string, Tracked>>();

  /** @param root the directory of the scenario */
  constructor(root: string) {
    this.#root = root;
  }

  /**
   * The parts of files that differ from their last reading. No other can have the value of a write that began since.
   *
   * @param mostBytes a larger file is not read
   */
  changes(node: string, directory: string, mostBytes = Infinity): ChangedFile[] {
    const before = this.#tracked.get(node) ?? new Map<string, Tracked>();
    const files = filesBelow(directory, this.#root).flatMap(({ name, path }) => {
      if (path === null) this.foreignLinks.add(name);
      const file = path === null ? null : readFile(path, mostBytes);
      return file === null ? [] : { name, ...file };
    });
    const identities = new Map([...before.values()].map(({ inode, identity }) => [inode, identity]));
    const present = new Set(files.map(({ inode }) => inode));
    // A file that was renamed leaves nothing behind under its old name.
    const now = new Map([...before].filter(([, { inode }]) => !present.has(inode)));
    const changed: ChangedFile[] = [];
    for (const { name, inode, extents } of files) {
      const last = before.get(name);
      const replaced = last !== undefined && !present.has(last.inode) ? last.identity : undefined;
      const identity = identities.get(inode) ?? replaced ?? { node };
      const known = identity === last?.identity ? last.digests : new Map<number, string>();
      const digests = extents === null ? known : new Map(extents.map((extent) => [extent.offset, digestOf(extent)]));
      now.set(name, { inode, identity, digests });
      const unchanged = new Set([...digests.keys()].filter((offset) => digests.get(offset) === known.get(offset)));
      const own = extents?.filter(({ offset }) => !unchanged.has(offset)) ?? [];
      if (own.length > 0) changed.push({ name, identity, replaced, extents: own, unchanged });
    }
    this.#tracked.set(node, now);
    return changed;
  }

  /** From now on every file counts as new. */
  forget(): void {
    this.#tracked.clear();
  }
}
