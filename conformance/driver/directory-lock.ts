/**
 * Keeps a second run out of a directory. Node has no `flock`, so each run holds a FIFO open there. The kernel closes it
 * however the run ends. A pid would not do: it is reused, and means nothing in another container.
 */
import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { closeSync, constants, openSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';

const LOCK = /^\.cutcheck-lock-[\da-f-]+$/;

/**
 * Where no FIFO can be made, the run goes on without a lock.
 *
 * @returns a function that releases the lock; null if another run holds it
 * @throws the system's errors
 */
export function lockDirectory(directory: string): (() => void) | null {
  // Each run takes its own lock before it looks for others, so two that start together cannot both go on.
  const own = `.cutcheck-lock-${randomUUID()}`;
  const release = holdFifo(join(directory, own));
  const others = readdirSync(directory).filter((name) => LOCK.test(name) && name !== own);
  if (others.some((name) => hasReader(join(directory, name)))) {
    release();
    return null;
  }
  for (const name of others) rmSync(join(directory, name), { force: true });
  return release;
}

function holdFifo(path: string): () => void {
  // Until it is open, another run would take it for that of a killed one.
  const temporary = `${path}.new`;
  if (spawnSync('mkfifo', ['-m', '622', temporary]).status !== 0) return () => {};
  const descriptor = openSync(temporary, constants.O_RDONLY | constants.O_NONBLOCK);
  renameSync(temporary, path);
  return () => {
    closeSync(descriptor);
    rmSync(path, { force: true });
  };
}

function hasReader(fifo: string): boolean {
  try {
    closeSync(openSync(fifo, constants.O_WRONLY | constants.O_NONBLOCK));
    return true;
  } catch (error) {
    if (['ENXIO', 'ENOENT'].includes((error as NodeJS.ErrnoException).code ?? '')) return false;
    throw error;
  }
}
