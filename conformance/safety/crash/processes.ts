/** The working directory and the open files of each traced process. */
import { bytePath } from './image.js';
import type { Inode } from './inodes.js';
import { numberOf, type SystemCall } from './trace.js';

/** An open file description. Duplicates of a descriptor share it. */
export interface Handle {
  readonly inode: Inode;
  /** `O_SYNC` or `O_DSYNC`, if it was opened with one. */
  readonly syncs: string | undefined;
  offset: number;
  appends: boolean;
}

export interface Process {
  workingDirectory: string;
  /** `close` is not traced. A descriptor stays here until its number is used for another file. */
  readonly handles: Map<number, Handle>;
}

const copyOf = ({ workingDirectory, handles }: Process): Process => ({ workingDirectory, handles: new Map(handles) });

export class Processes {
  /** Threads that began before the scenario belong to the adapter. */
  readonly #adapter: Process = { workingDirectory: bytePath(process.cwd()), handles: new Map() };
  readonly #byThread = new Map<string, Process>();
  /** The threads that are in a fork. A child may make calls before strace shows the result of that fork. */
  readonly #forking = new Set<string>();

  of(thread: string): Process {
    const [parent] = this.#forking;
    const own = this.#byThread.get(thread) ?? (parent === undefined ? this.#adapter : copyOf(this.of(parent)));
    this.#byThread.set(thread, own);
    return own;
  }

  endFork(thread: string): void {
    this.#forking.delete(thread);
  }

  /** Follows `clone`, `fork` and their variants. */
  clone({ thread, args, result }: SystemCall): void {
    const parent = this.of(thread);
    const isThread = args.join().includes('CLONE_FS');
    if (result === null) {
      if (!isThread) this.#forking.add(thread);
      return;
    }
    this.endFork(thread);
    const child = `${numberOf(result)}`;
    if (isThread) this.#byThread.set(child, parent);
    else if (!this.#byThread.has(child)) this.#byThread.set(child, copyOf(parent));
  }
}
