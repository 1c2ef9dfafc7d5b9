/** What a power loss leaves of each file and directory, by the rules of spec/safety/disk.md. */
import type { CrashKind } from '../suite/scenario.js';
import { PAGE, pagesIn, type Content } from './content.js';
import { applyTo, pathsTo, type Directory, type File, type Inode, type NameChange } from './inodes.js';

/** A file at the moment when a sync began, and what has become of its size since. */
class Checkpoint {
  synced: Content;
  /** The synced content after all later truncations and extensions. The journal can save those without any data. */
  resized: Content;
  isExtended = false;
  /** A write has begun beyond the end of the file, so the file did not grow byte by byte. */
  hasGap = false;

  constructor(content: Content) {
    this.synced = content;
    this.resized = content;
  }

  survivor(live: Content, kind: Exclude<CrashKind, 'process-crash'>): Content {
    switch (kind) {
      case 'power-loss': case 'names-kept': return this.synced;
      case 'torn-append': return this.isExtended ? this.resized : this.#tornAppend(live);
      case 'first-pages': case 'last-pages': {
        const { resized } = this;
        const dirty = live.resized(resized.size).pagesUnlike(resized);
        const middle = Math.ceil(dirty.length / 2);
        return resized.withPagesOf(live, kind === 'first-pages' ? dirty.slice(0, middle) : dirty.slice(middle));
      }
    }
  }

  #tornAppend(live: Content): Content {
    const { synced } = this;
    const isAppend = !this.hasGap && live.size > synced.size && live.resized(synced.size).digest === synced.digest;
    return isAppend ? live.resized(Math.floor((synced.size + live.size) / 2)) : synced;
  }
}

/**
 * Follows the changes of one disk from some moment on. All that was written before that moment counts as durable. It
 * must be told of each change before the inode changes.
 */
export class Durability {
  readonly #root: Directory;
  /** For each changed file: the last completed sync, and then those that are running, in the order of their start. */
  readonly #checkpoints = new Map<File, Checkpoint[]>();
  readonly #syncedNames = new Map<Directory, Map<string, Inode>>();
  /** Oldest first. The changes of one system call, such as the two of a rename, become durable together. */
  #unsyncedNames: (readonly NameChange[])[] = [];
  /** The files that are new, or have a new size or new blocks. Each change gets a token of its own. */
  readonly #unsyncedMetadata = new Map<File, symbol>();

  constructor(root: Directory) {
    this.#root = root;
  }

  get hasUnsyncedData(): boolean {
    return this.#checkpoints.size > 0;
  }

  get hasUnsyncedNames(): boolean {
    return this.#unsyncedNames.length > 0;
  }

  hasUnsyncedMetadata(file: File): boolean {
    return this.#unsyncedMetadata.has(file);
  }

  noteMetadata(file: File): void {
    this.#unsyncedMetadata.set(file, Symbol());
  }

  /** @returns what completes it. A change in between stays unsynced */
  beginMetadataSync(file: File): () => void {
    const token = this.#unsyncedMetadata.get(file);
    return () => {
      if (this.#unsyncedMetadata.get(file) === token) this.#unsyncedMetadata.delete(file);
    };
  }

  #checkpointsOf(file: File): Checkpoint[] {
    const checkpoints = this.#checkpoints.get(file) ?? [new Checkpoint(file.content)];
    this.#checkpoints.set(file, checkpoints);
    return checkpoints;
  }

  beforeWrite(file: File, offset: number): void {
    for (const checkpoint of this.#checkpointsOf(file)) checkpoint.hasGap ||= offset > file.content.size;
  }

  beforeResize(file: File, size: number): void {
    for (const checkpoint of this.#checkpointsOf(file)) {
      checkpoint.isExtended ||= size > file.content.size;
      // Cutting off a part of an unsynced append extends nothing.
      const grows = size > file.content.size;
      checkpoint.resized = checkpoint.resized.resized(grows ? size : Math.min(size, checkpoint.resized.size));
    }
  }

  /** Freeing or zeroing a range changes only metadata, as a truncation does. */
  beforeZeroing(file: File, from: number, to: number): void {
    for (const checkpoint of this.#checkpointsOf(file)) checkpoint.resized = checkpoint.resized.zeroed(from, to);
  }

  beforeNaming(changes: readonly NameChange[]): void {
    for (const { directory } of changes) {
      if (!this.#syncedNames.has(directory)) this.#syncedNames.set(directory, new Map(directory.names));
    }
    this.#unsyncedNames.push(changes);
  }

  /** An fsync covers what was written when it began. @returns what completes it */
  beginDataSync(file: File): () => void {
    const begun = new Checkpoint(file.content);
    const checkpoints = this.#checkpointsOf(file);
    checkpoints.push(begun);
    return () => {
      // A sync that began later may have completed first.
      if (!checkpoints.includes(begun)) return;
      checkpoints.splice(0, checkpoints.indexOf(begun));
      if (checkpoints.length === 1 && begun.synced === file.content) this.#checkpoints.delete(file);
    };
  }

  /** Saves the pages in a range of bytes, and the size that is needed to read them. */
  syncRange(file: File, from: number, to: number): void {
    const live = file.content;
    const end = Math.min(Math.ceil(to / PAGE) * PAGE, live.size);
    for (const checkpoint of this.#checkpoints.get(file) ?? []) {
      const { resized } = checkpoint;
      const synced = resized.withPagesOf(live, pagesIn(from, end), Math.max(resized.size, end));
      Object.assign(checkpoint, { synced, resized: synced, isExtended: false });
    }
  }

  /** Counts these pages as part of a sync that has completed already. No size changes. */
  addToLastSync(file: File, pages: readonly number[]): void {
    for (const checkpoint of this.#checkpoints.get(file) ?? []) {
      checkpoint.synced = checkpoint.synced.withPagesOf(file.content, pages);
      checkpoint.resized = checkpoint.resized.withPagesOf(file.content, pages);
    }
  }

  /** An fsync saves the names in its directory, the path that leads to its inode, and what those names depend on. */
  beginNameSync(synced: Inode): () => void {
    const earlier = new Set(this.#unsyncedNames);
    const reachable = new Set<Inode | null>(earlier.size === 0 ? [] : pathsTo(synced, this.#root));
    const saved: (readonly NameChange[])[] = [];
    const isNeeded = ({ directory, name, inode }: NameChange): boolean => directory === synced || reachable.has(inode)
      || saved.some((later) => later.some((change) => change.directory === directory && change.name === name));
    for (const changes of [...earlier].reverse()) {
      if (!changes.some(isNeeded)) continue;
      saved.unshift(changes);
      for (const { directory } of changes) for (const inode of pathsTo(directory, this.#root)) reachable.add(inode);
    }
    return () => {
      for (const change of saved.filter((changes) => this.#unsyncedNames.includes(changes)).flat()) {
        applyTo(this.#syncedNames.get(change.directory) as Map<string, Inode>, change);
      }
      this.#unsyncedNames = this.#unsyncedNames.filter((changes) => !saved.includes(changes));
    };
  }

  namesOf(directory: Directory): ReadonlyMap<string, Inode> {
    return this.#syncedNames.get(directory) ?? directory.names;
  }

  contentOf(file: File, kind: Exclude<CrashKind, 'process-crash'>): Content {
    return this.#checkpoints.get(file)?.[0]?.survivor(file.content, kind) ?? file.content;
  }
}
