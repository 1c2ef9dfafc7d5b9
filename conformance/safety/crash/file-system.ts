/** Repeats traced system calls on the model: one disk for each directory below a root. */
import { statSync } from 'node:fs';
import { posix } from 'node:path';
import { Disk, type SyncEnd } from './disk.js';
import { bytePath, shownPath } from './image.js';
import { Directory, File, type Inode, type NameChange } from './inodes.js';
import { MemoryMaps } from './memory-maps.js';
import { Processes, type Handle, type Process } from './processes.js';
import { bytesOf, FAILED, isUnlinked, NotModelled, numberOf, pathOf, type SystemCall } from './trace.js';

/** A system call that has changed a disk. */
export interface Change {
  /** The name of the disk. */
  readonly disk: string;
  /** The file that it changed, on that disk. */
  readonly path: string;
  /** Such as "the write to state" or "rename(state.tmp, state)". */
  readonly words: string;
  readonly isSync: boolean;
  /** Of a write: the range of the file that it wrote. */
  readonly written?: { readonly file: File; readonly offset: number; readonly length: number };
}

interface Place { readonly name: string; readonly disk: Disk; readonly path: string }
interface OpenFile extends Place { readonly handle: Handle }
type Completed = SystemCall & { readonly result: string };

const change = ({ name, path }: Place, words: string, isSync = false): Change[] =>
  [{ disk: name, path, words, isSync }];
/** Linux calls a file from `O_TMPFILE` by its inode number. */
const shown = ({ path }: Place): string =>
  path === '' ? '.' : /(^|\/)#\d+$/.test(path) ? 'a file without a name' : shownPath(path);

/** The second step of a write with `O_DSYNC`. */
export const syncOfWriteWords = (name: string): string => `the sync of the write to ${name}`;

export class FileSystem {
  readonly disks: ReadonlyMap<string, Disk>;
  readonly maps: MemoryMaps;
  /** The number of system calls so far. */
  moment = 0;
  readonly #root: string;
  readonly #processes = new Processes();
  /** For a descriptor that a process has got in a way that is not traced. */
  readonly #handlesByInode = new WeakMap<Inode, Map<number, Handle>>();
  /** By thread, the sync that it has begun. */
  readonly #runningSyncs = new Map<string, () => Change[]>();
  /** The threads whose `munmap` has begun. Another thread may get those addresses before it ends. */
  readonly #unmapping = new Set<string>();
  /** What is left to do of the call that is being applied. */
  readonly #syncsOfWrite: (() => Change[])[] = [];
  /** The process of the call that is being applied. */
  #process: Process = this.#processes.of('');

  /** @param root a real path @param names the directories in it, which exist and are empty */
  constructor(root: string, names: readonly string[]) {
    this.#root = `${bytePath(root)}/`;
    this.disks = new Map(names.map((name) => [name, new Disk()]));
    this.maps = new MemoryMaps(root);
  }

  /** @throws NotModelled */
  apply(call: SystemCall): Change[] {
    return [...this.changesOf(call)];
  }

  /** Applies a call step by step. A write with `O_DSYNC` has two steps, since the power may fail before it returns. */
  * changesOf(call: SystemCall): Generator<Change> {
    yield* this.#applyFirstStep(call);
    for (const sync of this.#syncsOfWrite.splice(0)) yield* sync();
  }

  #applyFirstStep(call: SystemCall): Change[] {
    const { thread, name, args, result } = call;
    this.moment += 1;
    this.#process = this.#processes.of(thread);
    switch (name) {
      case FAILED:
        this.#runningSyncs.delete(thread);
        this.#unmapping.delete(thread);
        this.#processes.endFork(thread);
        return [];
      case 'clone': case 'clone3': case 'fork': case 'vfork':
        this.#processes.clone(call);
        return [];
      case 'fsync': case 'fdatasync': case 'sync': case 'syncfs': return this.#sync(call);
      case 'munmap':
        if (!this.#unmapping.delete(thread)) this.maps.unmap(this.#process, Number(args[0]), Number(args[1]));
        if (result === null) this.#unmapping.add(thread);
        return [];
      default: return result === null ? [] : this.#applyCompleted({ ...call, result });
    }
  }

  #applyCompleted(call: Completed): Change[] {
    const { name, args, result } = call;
    if (args[0]?.startsWith('AT_FDCWD<') === true || name === 'fchdir') {
      this.#process.workingDirectory = pathOf(args[0]);
    }
    switch (name) {
      case 'chdir':
        this.#process.workingDirectory = this.#pathsIn(args)[0] ?? '/';
        return [];
      case 'open': case 'openat': case 'openat2': return this.#open(result, args.join());
      case 'creat': return this.#open(result, 'O_TRUNC');
      case 'read': case 'readv': {
        const handle = this.#process.handles.get(numberOf(args[0]));
        if (handle !== undefined) handle.offset += numberOf(result);
        return [];
      }
      case 'copy_file_range': case 'splice': return this.#copy(call, args[0], args[1], args[2], args[3]);
      case 'sendfile': return this.#copy(call, args[1], args[2], args[0], 'NULL');
      case 'mmap': case 'mremap': return this.#map(call);
      case 'msync': return args[2]?.includes('MS_SYNC') === true ? this.#msync(call) : [];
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
      : [posix.resolve(this.#process.workingDirectory, pathOf(args[at - 1]), bytesOf(arg).toString('latin1'))]);
  }

  /** @param handle undefined: the descriptor is now that of a file outside the root */
  #remember(descriptor: string, handle: Handle | undefined): void {
    const number = numberOf(descriptor);
    if (handle === undefined) {
      this.#process.handles.delete(number);
      return;
    }
    this.#process.handles.set(number, handle);
    const handles = this.#handlesByInode.get(handle.inode) ?? new Map<number, Handle>();
    this.#handlesByInode.set(handle.inode, handles.set(number, handle));
  }

  #fileOf(descriptor: string | undefined): OpenFile | null {
    const place = this.#placeOf(pathOf(descriptor));
    if (place === null) return null;
    const inode = isUnlinked(descriptor) ? undefined : place.disk.find(place.path);
    const number = numberOf(descriptor);
    const own = this.#process.handles.get(number);
    const isOwn = inode === undefined || own?.inode === inode;
    const handle = isOwn ? own : this.#handlesByInode.get(inode)?.get(number) ?? own;
    if (handle === undefined) throw new NotModelled(`${place.name} uses ${shown(place)}, and was not seen to open it`);
    return { ...place, handle };
  }

  #open(descriptor: string, flags: string): Change[] {
    const place = this.#placeOf(pathOf(descriptor));
    if (place === null) {
      this.#remember(descriptor, undefined);
      return [];
    }
    const isAnonymous = flags.includes('O_TMPFILE') || isUnlinked(descriptor);
    const found = isAnonymous ? new File() : place.disk.find(place.path);
    const inode = found ?? new File();
    const syncs = /O_D?SYNC/.exec(flags)?.[0];
    const handle = { inode, offset: 0, appends: flags.includes('O_APPEND'), syncs };
    this.#remember(descriptor, handle);
    if (found === undefined) {
      place.disk.changeNames(naming(place, inode));
      return change(place, `the creation of ${shown(place)}`);
    }
    return flags.includes('O_TRUNC') ? this.#resize(place, inode, 0) : [];
  }

  /** A sync takes effect at its end, and covers what was written at its start. */
  #sync(call: SystemCall): Change[] {
    const { thread, result } = call;
    const running = result === null ? undefined : this.#runningSyncs.get(thread);
    const end = running ?? this.#beginSync(call);
    this.#runningSyncs.delete(thread);
    if (result !== null) return end();
    this.#runningSyncs.set(thread, end);
    return [];
  }

  #beginSync({ name, args }: SystemCall): () => Change[] {
    if (name === 'sync' || name === 'syncfs') {
      if (name === 'syncfs' && this.#isOnAnotherFileSystem(pathOf(args[0]))) return () => [];
      const ends = [...this.disks].map(([own, disk]): [Place, SyncEnd] =>
        [{ name: own, disk, path: '' }, disk.beginSyncAll()]);
      return () => ends.flatMap(([place, end]) => {
        end();
        this.maps.noteSync(this.moment);
        return change(place, `${name}()`, true);
      });
    }
    const open = this.#fileOf(args[0]);
    if (open === null) return () => [];
    const { inode } = open.handle;
    const end = open.disk.beginSync(inode, name === 'fdatasync');
    return () => {
      end();
      if (inode instanceof File) this.maps.noteSync(this.moment, inode);
      return change(open, `${name}(${shown(open)})`, true);
    };
  }

  /** False if the path is gone, which is in favour of the store. */
  #isOnAnotherFileSystem(path: string): boolean {
    const [own, other] = [this.#root, path]
      .map((one) => statSync(Buffer.from(one, 'latin1'), { throwIfNoEntry: false })?.dev);
    return !path.startsWith(this.#root) && other !== undefined && other !== own;
  }

  #map({ name, args, result }: Completed): Change[] {
    const [address, length] = [Number(result), Number(args[name === 'mremap' ? 2 : 1])];
    if (name === 'mremap') {
      const [moved] = this.maps.within(this.#process, Number(args[0]), Number(args[1]));
      this.maps.unmap(this.#process, Number(args[0]), Number(args[1]));
      if (moved !== undefined) this.maps.map({ ...moved, process: this.#process, address, length }, this.moment);
      return [];
    }
    const [, , protection = '', flags = '', descriptor, offset] = args;
    this.maps.unmap(this.#process, address, length);
    const open = flags.includes('MAP_SHARED') ? this.#fileOf(descriptor) : null;
    if (open === null) return [];
    const file = asFile(open, open.handle.inode);
    const isWritable = protection.includes('PROT_WRITE');
    if (isWritable) open.disk.noteWritableMap(file);
    const range = { process: this.#process, address, length, offset: Number(offset) };
    this.maps.map({ ...open, ...range, file, isWritable }, this.moment);
    return [];
  }

  #msync({ args: [address, length] }: Completed): Change[] {
    return this.maps.within(this.#process, Number(address), Number(length)).flatMap((mapping) => {
      const { disk, file, offset } = mapping;
      disk.syncRange(file, offset, offset + mapping.length);
      this.maps.noteSync(this.moment, file, offset, offset + mapping.length);
      const place = { ...mapping, path: disk.pathOf(file) ?? mapping.path };
      return change(place, `msync(${shown(place)})`, true);
    });
  }

  #byHandle({ name, args, result }: Completed): Change[] {
    const file = this.#fileOf(args[0]);
    const [, second = '', third = '', fourth = ''] = args;
    if (name.startsWith('dup') || second.startsWith('F_DUPFD')) this.#remember(result, file?.handle);
    if (file === null) return [];
    const { handle, handle: { inode } } = file;
    switch (name) {
      case 'write': case 'writev': case 'pwrite64': case 'pwritev': case 'pwritev2': {
        const bytes = bytesOf(second).subarray(0, numberOf(result));
        if (bytes.length < numberOf(result)) throw new NotModelled(`a write to ${shown(file)} has more than 16 MiB`);
        return this.#write(file, bytes, numberOf(fourth), args[4]);
      }
      case 'ftruncate': return this.#resize(file, inode, numberOf(second));
      case 'fallocate': return this.#allocate(file, second, numberOf(third), numberOf(third) + numberOf(fourth));
      case 'ioctl':
        if (second.includes('CLONE')) throw new NotModelled(`${file.name} makes ${shown(file)} a reflink`);
        return [];
      case 'lseek':
        handle.offset = numberOf(result);
        return [];
      default:
        if (second === 'F_SETFL') handle.appends = third.includes('O_APPEND');
        return [];
    }
  }

  #allocate(open: OpenFile, mode: string, from: number, to: number): Change[] {
    const file = asFile(open, open.handle.inode);
    if (/COLLAPSE|INSERT/.test(mode)) {
      throw new NotModelled(`${open.name} calls fallocate with ${mode} on ${shown(open)}`);
    }
    const isZeroing = /PUNCH_HOLE|ZERO_RANGE/.test(mode) && from < file.content.size;
    if (isZeroing) open.disk.zero(file, from, to);
    const extension = mode.includes('KEEP_SIZE') ? [] : this.#resize(open, file, Math.max(file.content.size, to));
    return isZeroing ? change(open, `the zeroing of a part of ${shown(open)}`) : extension;
  }

  #copy({ name, result }: Completed, ...[from, fromOffset, to, toOffset]: (string | undefined)[]): Change[] {
    const [source, target] = [this.#fileOf(from), this.#fileOf(to)];
    const length = numberOf(result);
    const start = fromOffset === 'NULL' ? source?.handle.offset ?? 0 : numberOf(fromOffset);
    if (source !== null && fromOffset === 'NULL') source.handle.offset += length;
    if (target === null || length === 0) return [];
    if (source === null) throw new NotModelled(`${target.name} fills ${shown(target)} from outside, with ${name}`);
    return this.#write(target, asFile(source, source.handle.inode).content.slice(start, length), numberOf(toOffset));
  }

  #byPath({ name, args }: Completed): Change[] {
    const verb = name.replace(/at2?$/, '');
    const paths = this.#pathsIn(args);
    const [from = null, to = null] = paths.map((path) => this.#placeOf(path));
    const place = to ?? from;
    // The suite itself makes the directory of a node.
    if (place === null || (verb === 'mkdir' && place.path === '')) return [];
    if (verb === 'symlink') throw new NotModelled(`${place.name} makes a symbolic link`);
    if (verb === 'mkdir') {
      place.disk.changeNames(naming(place, new Directory()));
      return change(place, `mkdir(${shown(place)})`);
    }
    const opened = verb === 'link' ? this.#linkedHandle(args, paths[0] ?? '') : undefined;
    if (opened !== undefined) {
      place.disk.changeNames(naming(place, opened.inode));
      return change(place, `link(an open file, ${shown(place)})`);
    }
    const inode = from?.disk.find(from.path);
    const hasTarget = verb === 'rename' || verb === 'link';
    if (from === null || (hasTarget && from.disk !== to?.disk)) {
      throw new NotModelled(`${place.name} calls ${verb} between ${shown(place)} and a path outside its directory`);
    }
    // A socket or a pipe, which the model leaves out.
    if (inode === undefined && verb === 'unlink') return [];
    if (inode === undefined) throw new NotModelled(`${from.name} has ${shown(from)}, and was not seen to create it`);
    if (verb === 'truncate') return this.#resize(place, inode, numberOf(args[1]));
    const replaced = to?.disk.find(to.path) ?? null;
    // A rename between two links to one file does nothing.
    if (replaced === inode) return [];
    const leftBehind = args.at(-1) === 'RENAME_EXCHANGE' ? replaced : null;
    place.disk.changeNames(...verb === 'link' ? [] : [naming(from, leftBehind)], ...to ? [naming(to, inode)] : []);
    return change(place, to === null ? `the removal of ${shown(from)}` : `${verb}(${shown(from)}, ${shown(to)})`);
  }

  /** `linkat` gives a name to a file from `O_TMPFILE` by its descriptor, directly or through /proc. */
  #linkedHandle(args: readonly string[], source: string): Handle | undefined {
    const descriptor = args[1] === '""' ? args[0] : /^\/proc\/[\w-]+\/fd\/(\d+)$/.exec(source)?.[1];
    return descriptor === undefined ? undefined : this.#process.handles.get(numberOf(descriptor));
  }

  #resize(place: Place, inode: Inode, size: number): Change[] {
    const file = asFile(place, inode);
    if (size === file.content.size) return [];
    const isTruncation = size < file.content.size;
    if (isTruncation) this.maps.noteTruncation(file);
    place.disk.resize(file, size);
    return change(place, `the ${isTruncation ? 'truncation' : 'extension'} of ${shown(place)}`);
  }

  /** @param at NaN or -1: the offset of the handle @param flags of pwritev2 */
  #write(open: OpenFile, bytes: Buffer, at: number, flags = ''): Change[] {
    const { handle, disk } = open;
    const file = asFile(open, handle.inode);
    const { length } = bytes;
    if (length === 0) return [];
    const hasOffset = at >= 0;
    // On Linux, O_APPEND outranks the offset of a pwrite.
    const offset = handle.appends || flags.includes('RWF_APPEND') ? file.content.size : hasOffset ? at : handle.offset;
    disk.write(file, offset, bytes);
    if (!hasOffset) handle.offset = offset + length;
    if (handle.syncs !== undefined || /RWF_D?SYNC/.test(flags)) {
      const isDataOnly = handle.syncs !== 'O_SYNC' && !flags.includes('RWF_SYNC');
      this.#syncsOfWrite.push(() => {
        disk.syncRange(file, offset, offset + length, isDataOnly);
        this.maps.noteSync(this.moment, file, offset, offset + length);
        return change(open, syncOfWriteWords(shown(open)), true);
      });
    }
    return change(open, `the write to ${shown(open)}`).map((one) => ({ ...one, written: { file, offset, length } }));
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
