/** Reads the output of strace for `--strace`: the writes, fsyncs and renames of an adapter, and its replies. */
import { realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { TracedFiles, type Descriptor } from './traced-files.js';

/** A call with a question mark does not exist on every architecture. */
const TRACED = '?open,openat,?openat2,?creat,dup,?dup2,dup3,fcntl,?fcntl64,?mmap,?mmap2,mremap,'
  + 'write,writev,pwrite64,pwritev,pwritev2,sendmsg,sendto,'
  + 'fsync,fdatasync,msync,sync,syncfs,?rename,?renameat,renameat2,?io_uring_enter';
/** Eight bytes of a write tell a reply from a line of the store's log. */
export const STRACE_FLAGS = ['-ttt', '-s', '8', '-e', `trace=${TRACED}`];

export interface SystemCall {
  /** By the clock of the system, in seconds. */
  readonly at: number;
  /** `ring`: a submission to io_uring, whose writes and fsyncs strace cannot see. */
  readonly does: 'write' | 'sync' | 'msync' | 'rename' | 'reply' | 'ring';
  /** For a rename, the new name. Empty for a sync that may cover any file. */
  readonly path: string;
  readonly oldPath?: string;
  /** Of a rename: the trace has a write to an earlier file with the new name. */
  readonly replaces?: boolean;
  /** Of a write: the trace has no earlier one to this file. */
  readonly isFirst?: boolean;
  /** Of a write: the file has its name from a rename, and its directory has not been synced since. */
  readonly hasUnsyncedName?: boolean;
}

/** The path without symbolic links, as strace names a descriptor. Its last parts may no longer exist. */
export function realPath(path: string): string {
  try {
    return realpathSync(path);
  } catch (error) {
    // Asking first whether it exists would race with the removal of a finished scenario's directory.
    if (dirname(path) === path) throw error;
    return join(realPath(dirname(path)), basename(path));
  }
}

const LINE = /^(\d+) +(\d+\.\d+) (<\.\.\. \w+ resumed>)?(.*?)( <unfinished \.\.\.>)?$/;
/** A kit may move the protocol to another descriptor than 1, so a reply is known by its first field. */
const REPLY = /^\w+\(\d+<(?:pipe|socket):.*?"\{ ?\\"(?:id|ok)\\"/;
const FIRST_DESCRIPTOR = /^\w+\((\d+)<([^>]*)>/;
const RETURNED_DESCRIPTOR = /\) += (\d+)<([^>]*)>/;
const SHARED_DESCRIPTOR = /MAP_SHARED[^,]*, (\d+)<([^>]*)>/;
const PATH_ARGUMENT = /(?:<([^>]*)>, )?"((?:[^"\\]|\\.)*)"/g;
const CONTROL_CHARACTERS: Readonly<Record<string, string>> = { t: '\t', n: '\n', v: '\v', f: '\f', r: '\r' };

/** strace prints a path as a C string, with an octal escape for each byte that is not ASCII. */
function decodePath(printed: string): string {
  const bytes = printed.replace(/\\([0-7]{1,3}|.)/g, (_, escape: string) =>
    /\d/.test(escape) ? String.fromCharCode(parseInt(escape, 8)) : CONTROL_CHARACTERS[escape] ?? escape);
  return Buffer.from(bytes, 'latin1').toString('utf8');
}

/** The successful calls, in their order. One that another thread has interrupted counts when it ends. */
export function systemCallsIn(trace: string): SystemCall[] {
  const unfinished = new Map<string, string>();
  const files = new TracedFiles();
  return trace.split('\n').flatMap((line): SystemCall[] => {
    const [, thread = '', time, resumed, text = '', interrupted] = LINE.exec(line) ?? [];
    const at = Number(time);
    if (interrupted !== undefined) unfinished.set(thread, text);
    // The runner can read a reply before the call that writes it has ended.
    if (REPLY.test(text)) return [{ at, does: 'reply', path: '' }];
    if (interrupted !== undefined) return [];
    const call = resumed === undefined ? text : `${unfinished.get(thread)}${text}`;
    return /\) += \d/.test(call) ? effectsOf(call, files).map((effect) => ({ at, ...effect })) : [];
  });
}

/** The time of the last complete line; 0 if there is none. */
export function endOfTrace(trace: string): number {
  const end = trace.lastIndexOf('\n');
  const line = trace.substring(trace.lastIndexOf('\n', end - 1) + 1, end);
  return Number(LINE.exec(line)?.[2] ?? 0);
}

type Effect = Omit<SystemCall, 'at'>;

/** @param files is kept up to date */
function effectsOf(call: string, files: TracedFiles): Effect[] {
  const name = call.slice(0, call.indexOf('('));
  const descriptor = descriptorIn(call, FIRST_DESCRIPTOR);
  if (name === 'io_uring_enter') return [{ does: 'ring', path: '' }];
  if (/^(mmap|mremap|msync)/.test(name)) return effectsOnMaps(name, call, files);
  if (/^(open|creat|dup|fcntl)/.test(name)) {
    const isSynchronous = name.startsWith('open') ? /\bO_D?SYNC\b/.test(call) : files.isSynchronous(descriptor);
    const opened = descriptorIn(call, RETURNED_DESCRIPTOR);
    if (opened.path !== '') files.open(opened, isSynchronous);
    return [];
  }
  if (name.startsWith('rename')) {
    const [oldPath, newPath] = [...call.matchAll(PATH_ARGUMENT)].map(absolutePath);
    if (oldPath === undefined || newPath === undefined) return [];
    const replaces = files.wasWritten(newPath);
    files.rename(oldPath, newPath);
    return [{ does: 'rename', path: newPath, oldPath, replaces }];
  }
  const path = name === 'syncfs' ? '' : descriptor.path;
  if (name.includes('sync')) {
    files.sync(path);
    return [{ does: 'sync', path }];
  }
  if (!isAbsolute(path)) return [];
  const write: Effect = { does: 'write', path, ...files.write(path) };
  if (files.isSynchronous(descriptor) || /\bRWF_D?SYNC\b/.test(call)) return [write, { does: 'sync', path }];
  return [write];
}

function effectsOnMaps(name: string, call: string, files: TracedFiles): Effect[] {
  const [address = NaN, length = 0, newLength = 0] = call.slice(name.length + 1).split(', ').map(Number);
  const start = Number(/= (0x\w+)$/.exec(call)?.[1]);
  if (name.startsWith('mmap')) {
    const { path } = descriptorIn(call, SHARED_DESCRIPTOR);
    if (path !== '') files.map(start, length, path);
    return [];
  }
  const path = files.pathMappedAt(address);
  if (name === 'mremap') {
    if (path !== undefined) files.map(start, newLength, path);
    return [];
  }
  return path !== undefined && /\bMS_SYNC\b/.test(call) ? [{ does: 'msync', path }] : [];
}

/** Its path is empty if the call has none there. */
function descriptorIn(call: string, place: RegExp): Descriptor {
  const [, number, printed = ''] = place.exec(call) ?? [];
  return { number: Number(number), path: decodePath(printed) };
}

/** Undefined for a relative name whose directory strace does not show. */
function absolutePath([, directory = '', name = '']: readonly string[]): string | undefined {
  const path = decodePath(isAbsolute(name) ? name : join(directory, name));
  return isAbsolute(path) ? join(realPath(dirname(path)), basename(path)) : undefined;
}
