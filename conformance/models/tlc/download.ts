/**
 * Files from the network, and the cache in which they are kept: under another name first, synced and renamed, so that it never holds half a file and two
 * runs at once do no harm.
 */
import { createHash, randomUUID } from 'node:crypto';
import { mkdir, open, readFile, rename, rm } from 'node:fs/promises';
import { homedir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import { SetUpError } from './errors.js';

export const PATIENCE_MS = 180_000;

export const sha256 = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('hex');

/** Null: there is no such file, or none that can be read. */
export const hashOf = async (path: string): Promise<string | null> => readFile(path).then(sha256, () => null);

/** What came is not what was asked for. */
export const wrongHash = (file: string, got: string, expected: string, remedy: string): SetUpError =>
  new SetUpError('WRONG_JAR', `the downloaded ${file}: expected the SHA-256 ${expected}, got ${got}: ${remedy}`);

/** By the XDG base directories, which take absolute paths only. */
export function cacheFolder(env: NodeJS.ProcessEnv = process.env): string {
  const xdg = env['XDG_CACHE_HOME'] ?? '';
  return join(isAbsolute(xdg) ? xdg : join(env['HOME'] || homedir(), '.cache'), 'cutcheck');
}

/** @throws SetUpError when the cache cannot be written to */
export async function keep(file: string, bytes: Buffer, env?: NodeJS.ProcessEnv): Promise<string> {
  const folder = cacheFolder(env);
  try {
    return await store(folder, file, bytes);
  } catch (error) {
    throw new SetUpError('NO_JAR', `${file} cannot be stored in ${folder} (${(error as NodeJS.ErrnoException).code ?? String(error)}): set XDG_CACHE_HOME to a folder that this process may write`);
  }
}

async function store(folder: string, file: string, bytes: Buffer): Promise<string> {
  await mkdir(folder, { recursive: true });
  const [path, unfinished] = [join(folder, file), join(folder, `${file}.${randomUUID()}.part`)];
  try {
    const handle = await open(unfinished, 'wx');
    try {
      await handle.writeFile(bytes);
      await handle.sync();
    } finally {
      await handle.close();
    }
    await rename(unfinished, path);
  } finally {
    await rm(unfinished, { force: true });
  }
  return path;
}

/** Ends the message about a failed download. */
export const PROXY_HINT = 'If you are behind a proxy: Node ignores HTTPS_PROXY, unless it is version 24 or newer and '
  + 'NODE_USE_ENV_PROXY=1 is set';

/** @throws Error with the address and the reason */
export async function byAddress(address: string): Promise<Buffer> {
  try {
    const answer = await fetch(address, { signal: AbortSignal.timeout(PATIENCE_MS) });
    if (!answer.ok) throw new Error(`the server answers ${answer.status}`);
    return Buffer.from(await answer.arrayBuffer());
  } catch (error) {
    const cause = error instanceof Error && error.cause instanceof Error ? error.cause.message : '';
    throw new Error(`${address}: ${cause || (error instanceof Error ? error.message : String(error))}`, { cause: error });
  }
}
