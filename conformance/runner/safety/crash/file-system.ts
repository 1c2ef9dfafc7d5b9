/** Repeats traced system calls on the model: one disk for each directory below a root. */
import { posix } from 'node:path';
import { Directory, Disk, File, type Inode, type NameChange } from './disk.js';
import { bytePath, shownPath } from './image.js';
import { bytesOf, isUnlinked, numberOf, pathOf, type SystemCall } from './trace.js';

/** The store does something that the model cannot follow, so its crash states would be wrong. */
export class NotModelled extends Error {
  override readonly name = 'NotModelled';
}

/** A system call that has changed a disk. */
export interface Change {
  /** The name of the disk. */
  readonly disk: string;
  /** The file that it changed, on that disk. */
  readonly path: string;
  /** Such as "the write to state" or "rename(state.tmp, state)". */
  readonly words: string;
  readonly isSync: boolean;
}

interface Place { readonly name: string; readonly disk: Disk; readonly path: string }
/** An open file description. Duplicates of a descriptor share it. */
interface Handle { readonly inode: Inode; readonly syncs: boolean; offset: number; appends: boolean }
interface OpenFile extends Place { readonly handle: Handle }

const change = ({ name, path }: Place, words: string, isSync = false): Change[] =>
  [{ disk: name, path, words, isSync }];
const shown = ({ path }: Place): string => path === '' ? '.' : shownPath(path);

export class FileSystem {
  readonly disks: ReadonlyMap<string, Disk>;
  readonly #root: string;
  /** `close` is not traced, since strace names the file behind a descriptor at each use. */
  readonly #lastHandles = new Map<number, Handle>();
  /** Two processes may have the same descriptor for different files. */
  readonly #handlesByInode = new WeakMap<Inode, Map<number, Handle>>();
  #workingDirectory = bytePath(process.cwd());

  /** @param root a real path @param names the directories in it, which exist and are empty */
  constructor(root: string, names: readonly string[]) {
    this.#root = `${bytePath(root)}/`;
    this.disks = new Map(names.map((name) => [name, new Disk()]));
  }

  /** @throws NotModelled */
  apply(call: SystemCall): Change[] {
    const { name, args, result } = call;
    if (args[0]?.startsWith('AT_FDCWD<') === true || name === 'fchdir') this.#workingDirectory = pathOf(args[0]);
    switch (name) {
      case 'chdir':
        this.#workingDirectory = this.#pathsIn(args)[0] ?? '/';
        return [];
      case 'open': case 'openat': case 'openat2': return this.#open(result, args.join());
      case 'creat': return this.#open(result, 'O_TRUNC');
      case 'read': case 'readv': {
        const handle = this.#lastHandles.get(numberOf(args[0]));
        if (handle !== undefined) handle.offset += numberOf(result);
        return [];
      }
      case 'copy_file_range': case 'splice': return this.#copy(call, args[0], args[1], args[2], args[3]);
      case 'sendfile': return this.#copy(call, args[1], args[2], args[0], 'NULL');
      case 'mmap': {
        const place = this.#placeOf(pathOf(args[4]));
        if (place === null || !/PROT_WRITE.*MAP_SHARED/.test(args.join())) return [];
        throw new NotModelled(`${place.name} writes to ${shown(place)} through a memory map`);
      }
      case 'sync': case 'syncfs':
        return [...this.disks].flatMap(([own, disk]) => {
          disk.syncAll();
          return change({ name: own, disk, path: '' }, `${name}()`, true);
        });
      default:
        return /^(rename|(un|sym)?link|mkdir|rmdir|truncate)/.test(name) ? this.#byPath(call) : this.#byHandle(call);
    }
  }

  /** Null if the path is not below the root. */
  #placeOf(absolute: string): Place | null {
    if (!absolute.startsWith(this.#root)) return null;
    const [name = '', ...parts] = absolute.slice(this.#root.length).split('/');
    const disk = this.disks.get(name);
    if (disk === undefined) throw new NotModelled(`a node uses ${shownPath(name)}, next to its own directory`);
    return { name, disk, path: parts.join('/') };
  }

  /** A relative path starts at the descriptor before it, if the call has one. */
  #pathsIn(args: readonly string[]): string[] {
    return args.flatMap((arg, at) => !arg.startsWith('"') ? []
      : [posix.resolve(this.#workingDirectory, pathOf(args[at - 1]), bytesOf(arg).toString('latin1'))]);
  }

  #remember(descriptor: number, handle: Handle): void {
    this.#lastHandles.set(descriptor, handle);
    const handles = this.#handlesByInode.get(handle.inode) ?? new Map<number, Handle>();
    this.#handlesByInode.set(handle.inode, handles.set(descriptor, handle));
  }

  #fileOf(descriptor: string | undefined): OpenFile | null {
    const place = this.#placeOf(pathOf(descriptor));
    if (place === null) return null;
    const inode = isUnlinked(descriptor) ? undefined : place.disk.find(place.path);
    const number = numberOf(descriptor);
    const handle = (inode && this.#handlesByInode.get(inode)?.get(number)) ?? this.#lastHandles.get(number);
    if (handle === undefined) throw new NotModelled(`${place.name} uses ${shown(place)}, and was not seen to open it`);
    return { ...place, handle };
  }

  #open(descriptor: string, flags: string): Change[] {
    const place = this.#placeOf(pathOf(descriptor));
    if (place === null) return [];
    const isAnonymous = flags.includes('O_TMPFILE') || isUnlinked(descriptor);
    const found = isAnonymous ? new File() : place.disk.find(place.path);
    const inode = found ?? new File();
    const handle = { inode, offset: 0, appends: flags.includes('O_APPEND'), syncs: /O_D?SYNC/.test(flags) };
    this.#remember(numberOf(descriptor), handle);
    if (found === undefined) {
      place.disk.changeNames(naming(place, inode));
      return change(place, `the creation of ${shown(place)}`);
    }
    return flags.includes('O_TRUNC') ? resize(place, inode, 0) : [];
  }

  #byHandle({ name, args, result }: SystemCall): Change[] {
    const file = this.#fileOf(args[0]);
    if (file === null) return [];
    const { handle, handle: { inode } } = file;
    const [, second = '', third = '', fourth = ''] = args;
    switch (name) {
      case 'fsync': case 'fdatasync':
        file.disk.sync(inode);
        return change(file, `${name}(${shown(file)})`, true);
      case 'write': case 'writev': case 'pwrite64': case 'pwritev': case 'pwritev2': {
        const bytes = bytesOf(second).subarray(0, numberOf(result));
        if (bytes.length < numberOf(result)) throw new NotModelled(`a write to ${shown(file)} has more than 16 MiB`);
        return write(file, bytes, numberOf(fourth), args[4]);
      }
      case 'ftruncate': return resize(file, inode, numberOf(second));
      case 'fallocate':
        if (second === 'FALLOC_FL_KEEP_SIZE') return [];
        if (second !== '0') throw new NotModelled(`${file.name} calls fallocate with ${second} on ${shown(file)}`);
        return resize(file, inode, Math.max(asFile(file, inode).live.size, numberOf(third) + numberOf(fourth)));
      case 'ioctl':
        if (second.includes('CLONE')) throw new NotModelled(`${file.name} makes ${shown(file)} a reflink`);
        return [];
      case 'lseek':
        handle.offset = numberOf(result);
        return [];
      default:
        if (name.startsWith('dup') || second.startsWith('F_DUPFD')) this.#remember(numberOf(result), handle);
        if (second === 'F_SETFL') handle.appends = third.includes('O_APPEND');
        return [];
    }
  }

  #copy({ name, result }: SystemCall, ...[from, fromOffset, to, toOffset]: (string | undefined)[]): Change[] {
    const [source, target] = [this.#fileOf(from), this.#fileOf(to)];
    const length = numberOf(result);
    const start = fromOffset === 'NULL' ? source?.handle.offset ?? 0 : numberOf(fromOffset);
    if (source !== null && fromOffset === 'NULL') source.handle.offset += length;
    if (target === null || length === 0) return [];
    if (source === null) throw new NotModelled(`${target.name} fills ${shown(target)} from outside, with ${name}`);
    return write(target, asFile(source, source.handle.inode).live.slice(start, length), numberOf(toOffset));
  }

  #byPath({ name, args }: SystemCall): Change[] {
    const verb = name.replace(/at2?$/, '');
    const [from = null, to = null] = this.#pathsIn(args).map((path) => this.#placeOf(path));
    const place = to ?? from;
    // The suite itself makes the directory of a node.
    if (place === null || (verb === 'mkdir' && place.path === '')) return [];
    if (verb === 'symlink') throw new NotModelled(`${place.name} makes a symbolic link`);
    if (verb === 'mkdir') {
      place.disk.changeNames(naming(place, new Directory()));
      return change(place, `mkdir(${shown(place)})`);
    }
    const inode = from?.disk.find(from.path);
    const hasTarget = verb === 'rename' || verb === 'link';
    if (from === null || (hasTarget && from.disk !== to?.disk)) {
      throw new NotModelled(`${place.name} calls ${verb} between ${shown(place)} and a path outside its directory`);
    }
    if (inode === undefined) throw new NotModelled(`${from.name} has ${shown(from)}, and was not seen to create it`);
    if (verb === 'truncate') return resize(place, inode, numberOf(args[1]));
    const replaced = to?.disk.find(to.path) ?? null;
    // A rename between two links to one file does nothing.
    if (replaced === inode) return [];
    const leftBehind = args.at(-1) === 'RENAME_EXCHANGE' ? replaced : null;
    place.disk.changeNames(...verb === 'link' ? [] : [naming(from, leftBehind)], ...to ? [naming(to, inode)] : []);
    return change(place, to === null ? `the removal of ${shown(from)}` : `${verb}(${shown(from)}, ${shown(to)})`);
  }
}

function naming(place: Place, inode: Inode | null): NameChange {
  const slash = place.path.lastIndexOf('/');
  const directory = place.disk.find(place.path.slice(0, Math.max(slash, 0)));
  if (place.path === '') throw new NotModelled(`${place.name} removes or replaces its own directory`);
  if (!(directory instanceof Directory)) throw new NotModelled(`the directory of ${shown(place)} is unknown`);
  return { directory, name: place.path.slice(slash + 1), inode };
}

function asFile(place: Place, inode: Inode): File {
  if (inode instanceof File) return inode;
  throw new NotModelled(`${place.name} uses ${shown(place)} as a file, and was seen to make it a directory`);
}

function resize(place: Place, inode: Inode, size: number): Change[] {
  const file = asFile(place, inode);
  if (size === file.live.size) return [];
  const verb = size < file.live.size ? 'truncation' : 'extension';
  file.live = file.live.resized(size);
  return change(place, `the ${verb} of ${shown(place)}`);
}

/** @param offset NaN or -1: that of the handle @param flags of pwritev2 */
function write(open: OpenFile, bytes: Buffer, offset: number, flags = ''): Change[] {
  const { handle, disk } = open;
  const file = asFile(open, handle.inode);
  if (bytes.length === 0) return [];
  const hasOffset = offset >= 0;
  // On Linux, O_APPEND outranks the offset of a pwrite.
  const start = handle.appends || flags.includes('RWF_APPEND') ? file.live.size : hasOffset ? offset : handle.offset;
  file.live = file.live.written(start, bytes);
  if (!hasOffset) handle.offset = start + bytes.length;
  if (handle.syncs || /RWF_D?SYNC/.test(flags)) disk.sync(file);
  return change(open, `the write to ${shown(open)}`);
}
