/**
 * Where the directories of nodes go: below a temporary directory that is removed, or below one that the user names.
 *
 * A directory that the user names must not be there yet, be empty, or carry our mark; anything else is refused and
 * nothing in it is touched. What a former run left there under our names is removed, and nothing else ever is.
 * A directory that another run is using is refused too.
 */
import {
  accessSync, constants, existsSync, mkdtempSync, readdirSync, realpathSync, rmSync, statfsSync, writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { InputError, UsageError } from '../../spec/common/errors.js';
import { makeDirectory } from '../shared/make-directory.js';
import { lockDirectory } from './directory-lock.js';
import { DiskSpace, NEEDED_BYTES } from './disk-space.js';

const MARK = '.cutcheck-data';
const MARK_TEXT = 'Directories of nodes, made by cutcheck and removed by its next run.\n';
const OURS = /^run-\d{5,}$/;

/** The worst failure of a play: whether the profile requires its check. */
export type Severity = 'none' | 'optional' | 'required';

export class Directories {
  /** What `hello` says as the data root. */
  readonly root: string;
  readonly space: DiskSpace;
  readonly #kept: boolean;
  #unlock: (() => void) | undefined;
  #made = 0;
  #lastFailed: { readonly directory: string; readonly severity: Severity } | undefined;
  /** The directories that have not been released. */
  readonly #inUse = new Set<string>();

  private constructor(root: string, kept: boolean, unlock?: () => void) {
    this.root = root;
    this.space = new DiskSpace(root);
    this.#kept = kept;
    this.#unlock = unlock;
  }

  /**
   * @throws UsageError when the reports go there too
   * @throws InputError when the directory is not one of ours, is in use, or cannot be made
   */
  static below(data: string | null, out: string | null = null, temporaryRoot = tmpdir()): Directories {
    if (data === null) return new Directories(temporaryDirectory(temporaryRoot), false);
    const root = resolve(data);
    if (out !== null && real(out) === real(data)) {
      throw new UsageError(`--data: expected another directory than that of the reports (--out), got "${data}" for both; the next run removes everything in --data`);
    }
    const fail = (got: string): InputError => new InputError(`--data: expected a directory that is not there yet, is empty, or was made by cutcheck, got "${data}", ${got}`);
    let unlock: (() => void) | null = null;
    try {
      const there = existsSync(root) ? readdirSync(root) : [];
      if (there.length > 0 && !there.includes(MARK)) throw fail(`which has other files (${there.slice(0, 3).join(', ')}${there.length > 3 ? ', …' : ''})`);
      makeDirectory(root);
      if (there.length === 0) writeFileSync(join(root, MARK), MARK_TEXT);
      unlock = lockDirectory(root);
      if (unlock === null) {
        throw new InputError(`--data: expected a directory for this run alone, got "${data}", `
          + 'which another run is using. Wait until that has ended, or name another directory');
      }
      const leftovers = readdirSync(root).filter((name) => OURS.test(name));
      for (const name of leftovers) rmSync(join(root, name), { recursive: true, force: true });
    } catch (error) {
      unlock?.();
      if (error instanceof InputError) throw error;
      new DiskSpace(root).throwIfCauseOf(error);
      const { code } = error as NodeJS.ErrnoException;
      throw fail(code === 'ENOTDIR' ? 'which is not a directory' : `which cannot be used (${code ?? String(error)})`);
    }
    return new Directories(root, true, unlock);
  }

  /** A path for one run of one scenario; nothing is there. */
  next(): string {
    this.#made += 1;
    const directory = join(this.root, `run-${String(this.#made).padStart(5, '0')}`);
    if (this.#kept) this.#inUse.add(directory);
    return directory;
  }

  /**
   * The nodes of a play are closed. Where the user named the place, its directory stays until `release`.
   *
   * @param said the message of whatever went wrong
   * @throws InputError if something went wrong on a full disk
   */
  done(directory: string, said?: string): void {
    if (said !== undefined) this.space.throwIfFull(said);
    else this.space.measure();
    if (!this.#kept) remove(directory);
  }

  /**
   * The play is judged. Only the last failed one is kept, or the run would fill the disk itself. An optional failure
   * displaces no required one. A second call changes nothing.
   */
  release(directory: string, severity: Severity): void {
    if (!this.#inUse.delete(directory) || !existsSync(directory)) return;
    const isOutranked = severity === 'optional' && this.#lastFailed?.severity === 'required';
    if (severity === 'none' || isOutranked) return remove(directory);
    if (this.#lastFailed !== undefined) remove(this.#lastFailed.directory);
    this.#lastFailed = { directory, severity };
  }

  /** The run is over. */
  end(): void {
    if (!this.#kept) remove(this.root);
    for (const directory of this.#inUse) this.release(directory, 'none');
    this.#unlock?.();
    this.#unlock = undefined;
  }
}

/** @throws InputError */
export function temporaryDirectory(parent: string): string {
  try {
    return mkdtempSync(join(parent, 'cutcheck-'));
  } catch (error) {
    new DiskSpace(parent).throwIfCauseOf(error);
    const { code } = error as NodeJS.ErrnoException;
    throw new InputError(
      `TMPDIR: expected a directory that can be written, got "${parent}" (${code ?? String(error)})`);
  }
}

const TMPFS_MAGIC = 0x01021994;

/**
 * A tmpfs with room for a run, unless the user has set TMPDIR. A run starts over a thousand nodes, and on a disk each
 * start waits for an fsync. A container's default of 64 MiB is left to others.
 */
export function memoryBackedRoot(path = '/dev/shm'): string | undefined {
  if (process.env['TMPDIR'] !== undefined) return undefined;
  try {
    accessSync(path, constants.W_OK);
    const { type, bavail, bsize } = statfsSync(path);
    return type === TMPFS_MAGIC && bavail * bsize >= NEEDED_BYTES ? path : undefined;
  } catch {
    return undefined;
  }
}

/** The path as the system has it; as it is written where there is nothing yet. */
function real(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    return resolve(path);
  }
}

/**
 * What the adapter left there may be beyond removing; that is no reason to lose a run. It blocks, because Node's
 * asynchronous `rm` takes several turns of the thread pool for each of these small files.
 */
function remove(directory: string): void {
  try {
    rmSync(directory, { recursive: true, force: true });
  } catch {
    // It stays.
  }
}
