/** The output of strace, as system calls. */
import { closeSync, openSync, readSync } from 'node:fs';

/** With `?`, strace accepts a call that the architecture lacks. */
const TRACED = `?open openat ?openat2 ?creat write writev pwrite64 pwritev pwritev2 read readv lseek dup ?dup2 dup3
  fcntl ftruncate truncate fallocate copy_file_range sendfile splice ioctl mmap munmap mremap msync ?rename ?renameat
  renameat2 ?link linkat ?symlink symlinkat ?unlink unlinkat ?mkdir mkdirat ?rmdir chdir fchdir fsync fdatasync sync
  syncfs clone ?clone3 ?fork ?vfork io_uring_setup io_setup`.split(/\s+/);

export const STRACE_FLAGS = [
  '--seccomp-bpf', '-e', `trace=${TRACED.join(',')}`,
  // Strings and paths are in hex, so no name or content can be mistaken for syntax.
  '-xx', '-s', `${16 << 20}`,
  // A read only moves an offset: its data is not needed.
  '-e', 'raw=read,readv',
  // Asynchronous I/O would hide an fsync. Libraries fall back to system calls if the kernel lacks it.
  '-e', 'inject=io_uring_setup,io_setup:error=ENOSYS',
];

/** The store does something that the model cannot follow, so its crash states would be wrong. */
export class NotModelled extends Error {
  override readonly name = 'NotModelled';
}

/** A system call that has succeeded, or has begun. Arguments and result are as strace prints them. */
export interface SystemCall {
  readonly thread: string;
  readonly name: string;
  readonly args: readonly string[];
  /** Null: it has begun, and other threads make calls before it ends. It comes again, or `FAILED` does. */
  readonly result: string | null;
}

/** The name of the event that ends a call which has begun, and has not succeeded. */
export const FAILED = 'failed';
/** For these calls it matters what has happened before their start. */
const WITH_A_START = /^(fsync|fdatasync|sync|syncfs|clone3?|v?fork|munmap)\((.*)$/;

const UNFINISHED = ' <unfinished ...>';
/** Commas inside an array or a struct do not end an argument. */
const ARGUMENT = /(?:\[[^\]]*\]|\{[^}]*\}|[^,[{]+)+/g;
const argumentsIn = (text: string): string[] => (text.match(ARGUMENT) ?? []).map((arg) => arg.trim());

export class TraceParser {
  /** By thread: the start of a call that the line of another thread has interrupted. */
  readonly #unfinished = new Map<string, string>();
  #partialLine = '';

  /** The calls in this part of the output, which may stop in the middle of a line. */
  parse(output: string): SystemCall[] {
    if (!output.includes('\n')) {
      this.#partialLine += output;
      return [];
    }
    const lines = (this.#partialLine + output).split('\n');
    this.#partialLine = lines.pop() ?? '';
    return lines.flatMap((line) => this.#callOf(line) ?? []);
  }

  #callOf(line: string): SystemCall | null {
    const [prefix = '', thread = '', resumed] = /^(\d+) +(<\.\.\. \w+ resumed>)?/.exec(line) ?? [];
    const text = (resumed === undefined ? '' : this.#unfinished.get(thread) ?? '') + line.slice(prefix.length);
    if (text.endsWith(UNFINISHED)) {
      const start = text.slice(0, -UNFINISHED.length);
      this.#unfinished.set(thread, start);
      const [, name, args = ''] = WITH_A_START.exec(start) ?? [];
      return name === undefined ? null : { thread, name, args: argumentsIn(args), result: null };
    }
    this.#unfinished.delete(thread);
    const [, name, args = '', result = ''] = /^(\w+)\((.*)\) += (\d\S*)/.exec(text) ?? [];
    if (name === undefined) {
      const hadStart = resumed !== undefined && WITH_A_START.test(text);
      return hadStart ? { thread, name: FAILED, args: [], result: '' } : null;
    }
    return { thread, name, args: argumentsIn(args), result };
  }
}

/** Each byte has four characters, such as `\x2f`. A write may have millions, so this makes no copy of the text. */
function unhex(text: string): Buffer {
  const digitAt = (at: number): number => (text.charCodeAt(at) & 0xf) + 9 * (text.charCodeAt(at) >> 6);
  const bytes = Buffer.allocUnsafe(text.length >> 2);
  for (let at = 0; at < bytes.length; at += 1) bytes[at] = 16 * digitAt(4 * at + 2) + digitAt(4 * at + 3);
  return bytes;
}

/** The bytes of a string, or of all strings in an I/O vector. */
export const bytesOf = (arg = ''): Buffer =>
  Buffer.concat([...arg.matchAll(/"([^"]*)"/g)].map(([, hex = '']) => unhex(hex)));

/** The number in `3</a/file>`, `0x3` or `[3]`. NaN for `NULL`. */
export const numberOf = (arg = ''): number => parseInt(arg.replace(/^\[/, ''));

/** The path in `3</a/file>`, with one character for each byte. Empty if there is none. */
export const pathOf = (descriptor = ''): string =>
  unhex(/<((?:\\x\w\w)*)/.exec(descriptor)?.[1] ?? '').toString('latin1');

/** Has the file lost the name that `pathOf` gives? Another file may have it now. */
export const isUnlinked = (descriptor = ''): boolean => descriptor.includes('(deleted)');

/**
 * Reads the file that strace is writing. strace prints a call before it lets the thread go on, so all calls that led to
 * a reply are in the file when the reply arrives.
 */
export class TraceFile {
  bytesRead = 0;
  readonly #descriptor: number;
  readonly #parser = new TraceParser();
  readonly #chunk = Buffer.alloc(1 << 20);

  constructor(path: string) {
    this.#descriptor = openSync(path, 'r');
  }

  * newCalls(): Generator<SystemCall> {
    for (;;) {
      const length = readSync(this.#descriptor, this.#chunk);
      if (length === 0) return;
      this.bytesRead += length;
      yield* this.#parser.parse(this.#chunk.toString('latin1', 0, length));
    }
  }

  close(): void {
    closeSync(this.#descriptor);
  }
}
