/** The model of the disk in spec/safety/disk.md: the directory of one node, and what each crash leaves of it. */
import type { CrashKind } from '../suite/scenario.js';
import { Allocation } from './allocation.js';
import { pagesIn, type Content } from './content.js';
import { Durability } from './durability.js';
import type { Image } from './image.js';
import { applyTo, Directory, File, inodesBelow, type Inode, type NameChange } from './inodes.js';

/** Completes a sync that has begun. */
export type SyncEnd = () => void;

const together = (ends: readonly SyncEnd[]): SyncEnd => () => {
  for (const end of ends) end();
};

export class Disk {
  readonly root = new Directory();
  /** Only a sync makes anything durable. */
  readonly #bySyncs = new Durability(this.root);
  /** All that came before the last writeback is durable too. */
  #sinceWriteback = new Durability(this.root);
  #liveImage: Image | undefined;
  readonly #allocation = new Allocation();

  /** @param path relative to the root, which is '' */
  find(path: string): Inode | undefined {
    let inode: Inode | undefined = this.root;
    for (const name of path === '' ? [] : path.split('/')) {
      inode = inode instanceof Directory ? inode.names.get(name) : undefined;
    }
    return inode;
  }

  /** Undefined: the file has no name. */
  pathOf(file: File): string | undefined {
    return [...inodesBelow(this.root)].find(([, inode]) => inode === file)?.[0];
  }

  get #views(): Durability[] {
    return [this.#bySyncs, this.#sinceWriteback];
  }

  #set(file: File, content: Content): void {
    file.content = content;
    this.#liveImage = undefined;
  }

  #changeMetadata(file: File): void {
    for (const view of this.#views) view.noteMetadata(file);
  }

  noteWritableMap(file: File): void {
    this.#allocation.noteWritableMap(file);
  }

  changeNames(...changes: readonly NameChange[]): void {
    for (const { inode } of changes) {
      if (inode instanceof File && this.#allocation.add(inode)) this.#changeMetadata(inode);
    }
    for (const view of this.#views) view.beforeNaming(changes);
    for (const change of changes) applyTo(change.directory.names, change);
    this.#liveImage = undefined;
  }

  write(file: File, offset: number, bytes: Buffer): void {
    for (const view of this.#views) view.beforeWrite(file, offset);
    const end = offset + bytes.length;
    if (this.#allocation.write(file, pagesIn(offset, end)) || end > file.content.size) this.#changeMetadata(file);
    this.#set(file, file.content.written(offset, bytes));
  }

  /** What a memory map has written. @param synced the pages among them that count as synced */
  overwrite(file: File, content: Content, synced: readonly number[]): void {
    for (const view of this.#views) view.beforeWrite(file, 0);
    const needsBlocks = this.#allocation.write(file, content.pagesUnlike(file.content));
    if (needsBlocks && synced.length === 0) this.#changeMetadata(file);
    this.#set(file, content);
    for (const view of this.#views) view.addToLastSync(file, synced);
  }

  resize(file: File, size: number): void {
    for (const view of this.#views) view.beforeResize(file, size);
    this.#allocation.free(file, size, Infinity);
    this.#changeMetadata(file);
    this.#set(file, file.content.resized(size));
  }

  zero(file: File, from: number, to: number): void {
    for (const view of this.#views) view.beforeZeroing(file, from, to);
    this.#allocation.free(file, from, to);
    this.#changeMetadata(file);
    this.#set(file, file.content.zeroed(from, to));
  }

  /** An fsync of a file or a directory. @param isDataOnly an fdatasync */
  beginSync(inode: Inode, isDataOnly = false): SyncEnd {
    return together(this.#views.flatMap((view) => inode instanceof File
      ? [this.#beginCommit(view, inode, isDataOnly), view.beginDataSync(inode)] : [view.beginNameSync(inode)]));
  }

  /** Names reach the disk through the journal. A sync of data alone commits that only if the data depends on it. */
  #beginCommit(view: Durability, file: File, isDataOnly: boolean): SyncEnd {
    const commits = !isDataOnly || view.hasUnsyncedMetadata(file) || this.#allocation.mayHaveGrown(file);
    return together(commits ? [view.beginNameSync(file), view.beginMetadataSync(file)] : []);
  }

  beginSyncAll(): SyncEnd {
    const inodes = [this.root, ...[...inodesBelow(this.root)].map(([, inode]) => inode)];
    return together(inodes.map((inode) => this.beginSync(inode)));
  }

  /** A write with `O_DSYNC`, or an msync. @param isDataOnly false for `O_SYNC` */
  syncRange(file: File, from: number, to: number, isDataOnly = true): void {
    for (const view of this.#views) {
      view.syncRange(file, from, to);
      this.#beginCommit(view, file, isDataOnly)();
    }
  }

  /** The kernel may have written everything back by now, as it does every few seconds. */
  allowWriteback(): void {
    this.#sinceWriteback = new Durability(this.root);
  }

  /** What a crash at this moment leaves. */
  image(kind: CrashKind = 'process-crash', afterWriteback = false): Image {
    const view = afterWriteback ? this.#sinceWriteback : this.#bySyncs;
    const losesNames = kind === 'power-loss' && view.hasUnsyncedNames;
    if (kind === 'process-crash' || !(losesNames || view.hasUnsyncedData)) {
      this.#liveImage ??= imageOf(inodesBelow(this.root), ({ content }) => content);
      return this.#liveImage;
    }
    const inodes = inodesBelow(this.root, losesNames ? (directory) => view.namesOf(directory) : undefined);
    return imageOf(inodes, (file) => view.contentOf(file, kind));
  }
}

/** Hard links get the same object. */
function imageOf(inodes: Iterable<[string, Inode]>, contentOf: (file: File) => Content): Image {
  const contents = new Map<File, Content>();
  return new Map([...inodes].map(([path, inode]) => {
    if (inode instanceof Directory) return [path, null];
    const content = contents.get(inode) ?? contentOf(inode);
    contents.set(inode, content);
    return [path, content];
  }));
}
