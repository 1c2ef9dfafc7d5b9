/**
 * Real pipes for the output of child processes.
 *
 * Node's `stdio: 'pipe'` makes sockets, and Linux refuses to open a socket by name. So a child could not open
 * `/dev/stdout` or `/dev/stderr`. Node has no `pipe(2)` either, so these are FIFOs, unlinked once both ends are open.
 */
import { spawnSync } from 'node:child_process';
import { constants, mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isMainThread } from 'node:worker_threads';

/** The descriptors of both ends. Whoever takes a pipe closes them. */
export interface Pipe { readonly read: number; readonly write: number }

/** One `mkfifo` makes so many: a rehearsal may start a command for each call. */
const BATCH = 32;
const spare: Pipe[] = [];
/**
 * Other systems can open these names on a socket. A worker thread closes every descriptor that it has opened when it
 * ends, even one that a stream has closed and another thread has reused.
 */
let usable = process.platform === 'linux' && isMainThread;

/** A new pipe; null if there is none to be had, and a socket has to do. */
export function takePipe(): Pipe | null {
  if (usable && spare.length === 0) usable = makePipes();
  return spare.pop() ?? null;
}

function makePipes(): boolean {
  let directory: string | undefined;
  try {
    const made = directory = mkdtempSync(join(tmpdir(), 'cutcheck-pipes-'));
    const paths = Array.from({ length: BATCH }, (_, nth) => join(made, String(nth)));
    const { status, signal } = spawnSync('mkfifo', paths, { stdio: 'ignore' });
    if (status !== 0) return signal !== null;
    for (const path of paths) {
      // The reader comes first, and without blocking: each end of a FIFO otherwise waits for the other.
      const read = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
      spare.push({ read, write: openSync(path, constants.O_WRONLY) });
    }
    return true;
  } catch {
    return false;
  } finally {
    if (directory !== undefined) rmSync(directory, { recursive: true, force: true });
  }
}
