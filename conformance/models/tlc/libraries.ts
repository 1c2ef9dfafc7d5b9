/**
 * Locates the TLA+ libraries of a model: the user's folders and jars, and the community modules. These are downloaded
 * once, as is the pre-release of TLC that they need.
 */
import { existsSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { byAddress, cacheFolder, hashOf, keep, PROXY_HINT, sha256, wrongHash } from './download.js';
import { SetUpError } from './errors.js';

/** A file to download. `sha256` is null if the content at the address changes, as that of a pre-release does. */
export interface Fetched { readonly address: string; readonly file: string; readonly sha256: string | null }

export const COMMUNITY: Fetched = {
  address: 'https://github.com/tlaplus/CommunityModules/releases/download/202505152026/CommunityModules-deps.jar',
  file: 'CommunityModules-deps-202505152026.jar', sha256: '044e8ecdfbca92d51d7eb4469422c2a7da1fe25dc8ad39c4a90e6622d6da4d99',
};
export const PRE_RELEASE: Fetched = { address: 'https://github.com/tlaplus/tlaplus/releases/download/v1.8.0/tla2tools.jar', file: 'tla2tools-1.8.0.jar', sha256: null };

export interface Fetching {
  readonly env?: NodeJS.ProcessEnv | undefined;
  /** Receives a progress message before a download, and the hash of a file that is not pinned. */
  readonly onFetch?: ((sentence: string) => void) | undefined;
}

/**
 * Returns the path of a file in the cache, and downloads it first if it is missing or has the wrong hash.
 *
 * @param url overrides the default address
 * @throws SetUpError
 */
export async function fetched({ address, file, sha256: expected }: Fetched, url: string | undefined, { env, onFetch }: Fetching): Promise<string> {
  const path = join(cacheFolder(env), file);
  const cachedHash = await hashOf(path);
  if (cachedHash !== null && (expected ?? cachedHash) === cachedHash) return path;
  onFetch?.(`downloading ${file}, once`);
  const bytes = await byAddress(url || address).catch((error: unknown) => {
    throw new SetUpError('NO_JAR', `${file} could not be downloaded (${error instanceof Error ? error.message : String(error)}): download it yourself, and name it with --lib or --jar. ${PROXY_HINT}`);
  });
  const hash = sha256(bytes);
  if (expected !== null && hash !== expected) throw wrongHash(file, hash, expected, 'download it yourself, and name it with --lib');
  const kept = await keep(file, bytes, env);
  if (expected === null) onFetch?.(`kept ${kept}, which has the SHA-256 ${hash}; remove it to download a later one`);
  return kept;
}

/**
 * Returns the TLC jar that the user chose: a file, or the pre-release. Undefined leaves it to `findJar`.
 * @throws SetUpError
 */
export const chosenJar = async (jar: string | null, preRelease: boolean, onFetch: Fetching['onFetch']): Promise<string | undefined> =>
  jar ?? (preRelease ? await fetched(PRE_RELEASE, process.env['TLA2TOOLS_1_8_URL'], { onFetch }) : undefined);

/**
 * The community modules link only against the pre-release. Returns true, and tells the user, unless a TLC was chosen.
 */
export function communityChoosesTlc(jar: string | null, preRelease: boolean, tell: (sentence: string) => void): boolean {
  if (preRelease || jar !== null || (process.env['TLA2TOOLS_JAR'] ?? '') !== '') return false;
  tell('--with community: using TLC 1.8, which these modules need; --jar names another build');
  return true;
}

/**
 * Splits lists of folders and jars into absolute class path entries, which work from any directory.
 *
 * @throws SetUpError if one does not exist
 */
export const librariesOf = (paths: readonly string[]): readonly string[] => paths.flatMap((each) => each.split(delimiter)).filter((each) => each !== '').map((path) => {
  if (!existsSync(path)) throw new SetUpError('NO_JAR', `--lib: expected a folder or a jar with modules, got ${path}, which does not exist`);
  return resolve(path);
});
