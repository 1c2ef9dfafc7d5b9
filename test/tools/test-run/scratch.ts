/** The tests create, fsync and remove many small files. On a tmpfs that takes less time. */
import { existsSync, mkdtempSync, readFileSync, rmSync, statfsSync } from 'node:fs';

const TMPFS = '/dev/shm';
/** The long tests build Go and Rust projects. A container has 64 MiB by default. */
const NEEDED_BYTES = 8 * 2 ** 30;

/** The tests also run programs from their temporary directories. */
function hasUsableTmpfs(): boolean {
  if (!existsSync(TMPFS) || !existsSync('/proc/mounts')) return false;
  const mount = readFileSync('/proc/mounts', 'utf8').split('\n').findLast((line) => line.includes(` ${TMPFS} tmpfs `));
  if (mount === undefined || mount.includes('noexec')) return false;
  const { bavail, bsize } = statfsSync(TMPFS);
  return bavail * bsize >= NEEDED_BYTES;
}

/** Points TMPDIR at a new directory on a tmpfs, and removes that at exit. A TMPDIR of the user stays. */
export function useTmpfs(): void {
  if (process.env['TMPDIR'] !== undefined || !hasUsableTmpfs()) return;
  const directory = mkdtempSync(`${TMPFS}/tests-`);
  process.env['TMPDIR'] = directory;
  process.once('exit', () => rmSync(directory, { recursive: true, force: true, maxRetries: 3 }));
  process.once('SIGINT', () => process.exit(130));
  process.once('SIGTERM', () => process.exit(143));
}
