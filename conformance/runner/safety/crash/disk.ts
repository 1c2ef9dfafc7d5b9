/** The model of the disk in spec/safety/disk.md: files and directories, each as it is now and as it is synced. */
import type { CrashKind } from '../../../suite/safety/scenario.js';
import { Content, type Image } from './image.js';

export class File {
  live = new Content();
  synced = this.live;
}

export class Directory {
  readonly live = new Map<string, Inode>();
  readonly synced = new Map<string, Inode>();
}

export type Inode = File | Directory;

/** A name in a directory gets an inode, or is removed. */
export interface NameChange { readonly directory: Directory; readonly name: string; readonly inode: Inode | null }

export class Disk {
  readonly root = new Directory();
  /** Oldest first. The changes of one system call, such as the two of a rename, become durable together. */
  #unsynced: (readonly NameChange[])[] = [];

  /** @param path relative to the root, which is '' */
  find(path: string): Inode | undefined {
    let inode: Inode | undefined = this.root;
    for (const name of path === '' ? [] : path.split('/')) {
      inode = inode instanceof Directory ? inode.live.get(name) : undefined;
    }
    return inode;
  }

  changeNames(...changes: readonly NameChange[]): void {
    for (const change of changes) applyTo(change.directory.live, change);
    this.#unsynced.push(changes);
  }

  /** An fsync saves a file's data or a directory's names, the path that leads there, and what these names depend on. */
  sync(synced: Inode): void {
    if (synced instanceof File) synced.synced = synced.live;
    const reachable = new Set<Inode | null>(pathsTo(synced, this.root));
    const saved: (readonly NameChange[])[] = [];
    const isNeeded = ({ directory, name, inode }: NameChange): boolean => directory === synced || reachable.has(inode)
      || saved.some((later) => later.some((change) => change.directory === directory && change.name === name));
    for (const changes of this.#unsynced.toReversed()) {
      if (!changes.some(isNeeded)) continue;
      saved.unshift(changes);
      for (const { directory } of changes) for (const inode of pathsTo(directory, this.root)) reachable.add(inode);
    }
    for (const change of saved.flat()) applyTo(change.directory.synced, change);
    this.#unsynced = this.#unsynced.filter((changes) => !saved.includes(changes));
  }

  syncAll(inode: Inode = this.root): void {
    this.sync(inode);
    if (inode instanceof Directory) for (const child of inode.live.values()) this.syncAll(child);
  }

  /** What a crash at this moment leaves. */
  image(kind: CrashKind = 'process-crash'): Image {
    const contents = new Map<File, Content>();
    const image = new Map<string, Content | null>();
    const add = (directory: Directory, prefix: string): void => {
      const names = kind === 'power-loss' ? directory.synced : directory.live;
      for (const [name, inode] of [...names].sort(([one], [other]) => one < other ? -1 : 1)) {
        if (inode instanceof Directory) {
          image.set(prefix + name, null);
          add(inode, `${prefix}${name}/`);
        } else {
          const content = contents.get(inode) ?? survivingContent(inode, kind);
          contents.set(inode, content);
          image.set(prefix + name, content);
        }
      }
    };
    add(this.root, '');
    return image;
  }
}

/** The inode, and the directories that lead to it. A file with hard links has several paths. */
function pathsTo(inode: Inode, from: Directory): Inode[] {
  const leading = (at: Inode): Inode[] => {
    if (at === inode) return [at];
    const below = at instanceof Directory ? [...at.live.values()].flatMap(leading) : [];
    return below.length === 0 ? [] : [at, ...below];
  };
  return [inode, ...leading(from)];
}

function applyTo(names: Map<string, Inode>, { name, inode }: NameChange): void {
  if (inode === null) names.delete(name);
  else names.set(name, inode);
}

function survivingContent({ live, synced }: File, kind: CrashKind): Content {
  if (kind === 'process-crash') return live;
  // A write into preallocated space is no append: real disks tear it only between sectors, and stores rely on that.
  const isTorn = kind === 'torn-append' && live.data.length > synced.size
    && live.data.subarray(0, synced.size).equals(synced.data);
  return isTorn ? live.resized((synced.size + live.data.length) >> 1) : synced;
}
