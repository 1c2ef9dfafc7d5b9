/** Reads the output of strace for `--strace`: the writes, fsyncs and renames of an adapter, and its replies. */
import { realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join } from 'node:path';

/** A call with a question mark does not exist on every architecture. */
const TRACED = '?open,openat,?openat2,write,writev,pwrite64,pwritev,pwritev2,sendmsg,sendto,'
  + 'fsync,fdatasync,msync,sync,syncfs,?rename,?renameat,renameat2,?io_uring_enter';
/** Eight bytes of a write tell a reply from a line of the store's log. */
export const STRACE_FLAGS = ['-ttt', '-s', '8', '-e', `trace=${TRACED}`];

export interface SystemCall {
  /** By the clock of the system, in seconds. */
  readonly at: number;
  /** `ring`: a submission to io_uring, whose writes and fsyncs strace cannot see. */
  readonly does: 'write' | 'sync' | 'rename' | 'reply' | 'ring';
  /** For a rename, the new name. Empty for a sync that may cover any file. */
  readonly path: string;
  readonly oldPath?: string;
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
  const synchronous = new Set<string>();
  return trace.split('\n').flatMap((line): SystemCall[] => {
    const [, thread = '', time, resumed, text = '', interrupted] = LINE.exec(line) ?? [];
    const at = Number(time);
    if (interrupted !== undefined) unfinished.set(thread, text);
    // The runner can read a reply before the call that writes it has ended.
    if (REPLY.test(text)) return [{ at, does: 'reply', path: '' }];
    if (interrupted !== undefined) return [];
    const call = resumed === undefined ? text : `${unfinished.get(thread)}${text}`;
    return /\) += \d/.test(call) ? effectsOf(call, at, synchronous) : [];
  });
}

/** @param synchronous the files that were opened with O_SYNC or O_DSYNC; it is kept up to date */
function effectsOf(call: string, at: number, synchronous: Set<string>): SystemCall[] {
  const [, name = '', printed = ''] = /^(\w+)\((?:\d+<([^>]*)>)?/.exec(call) ?? [];
  const path = decodePath(printed);
  if (name === 'io_uring_enter') return [{ at, does: 'ring', path: '' }];
  if (name.startsWith('open')) {
    const opened = /= \d+<([^>]*)>/.exec(call)?.[1];
    if (opened !== undefined && /\bO_D?SYNC\b/.test(call)) synchronous.add(decodePath(opened));
    return [];
  }
  if (name.startsWith('rename')) {
    const [oldPath, newPath] = [...call.matchAll(PATH_ARGUMENT)].map(absolutePath);
    if (oldPath === undefined || newPath === undefined) return [];
    if (synchronous.delete(oldPath)) synchronous.add(newPath);
    return [{ at, does: 'rename', path: newPath, oldPath }];
  }
  if (name.includes('sync')) return [{ at, does: 'sync', path: name === 'syncfs' ? '' : path }];
  if (!isAbsolute(path)) return [];
  const write = { at, does: 'write', path } as const;
  return synchronous.has(path) || /\bRWF_D?SYNC\b/.test(call) ? [write, { at, does: 'sync', path }] : [write];
}

/** Undefined for a relative name whose directory strace does not show. */
function absolutePath([, directory = '', name = '']: readonly string[]): string | undefined {
  const path = decodePath(isAbsolute(name) ? name : join(directory, name));
  return isAbsolute(path) ? join(realPath(dirname(path)), basename(path)) : undefined;
}
