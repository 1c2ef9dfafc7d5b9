/** Keeps a full disk from becoming a verdict: a correct store fails there too. */
import { statfsSync } from 'node:fs';
import { InputError, UsageError } from '../../spec/common/errors.js';
import { Interrupted } from '../shared/processes.js';
import { NO_SPACE, OVER_QUOTA } from './process/space-errors.js';

/** With less than this, a disk is full. A store may have removed a temporary file since its write failed. */
const [LEAST_BYTES, LEAST_FILES] = [2 ** 20, 64];
/** A run of the reference needs a few MiB, but other stores preallocate their log files. */
export const NEEDED_BYTES = 256 * 2 ** 20;

/** The free space on the disk of the nodes. */
export class DiskSpace {
  readonly #path: string;
  /** The fewest free bytes so far. */
  #least = Infinity;

  constructor(path: string) {
    this.#path = path;
  }

  /**
   * Call it after a failure, before that is reported or recorded.
   *
   * @param said the failure's message. Only it shows a quota, or a large allocation that has left the space free
   * @throws InputError if the disk is full, or was earlier in this run
   */
  throwIfFull(said = ''): void {
    this.measure();
    const needed = NO_SPACE.test(said) ? NEEDED_BYTES : LEAST_BYTES;
    if (this.#least < needed || OVER_QUOTA.test(said)) throw this.#noVerdict();
  }

  /** The same for an error that ends the command, such as a failed write of the runner itself. */
  throwIfCauseOf(error: unknown): void {
    if (error instanceof InputError || error instanceof UsageError || error instanceof Interrupted) return;
    if (error instanceof Error && 'code' in error && error.code === 'ENOSPC') throw this.#noVerdict();
    this.throwIfFull(String(error));
  }

  /** Call it before files are removed: a play that has failed for lack of their space may be judged later. */
  measure(): void {
    this.#least = Math.min(this.#least, freeBytes(this.#path));
  }

  #noVerdict(): InputError {
    return new InputError(`the disk of the nodes ("${this.#path}") is full, so there is no verdict. `
      + 'Free some space, or choose another disk with TMPDIR, or with --data of "run"');
  }
}

/** 0 without room for new files; Infinity if the file system does not tell. */
function freeBytes(path: string): number {
  try {
    const { blocks, bavail, bsize, files, ffree } = statfsSync(path);
    if (files > 0 && ffree < LEAST_FILES) return 0;
    return blocks > 0 ? bavail * bsize : Infinity;
  } catch {
    return Infinity;
  }
}
