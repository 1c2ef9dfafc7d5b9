/**
 * Modules that are not the model's own: folders, jars, and the community modules, which are fetched once. And the pre-release of TLC, of which some of them
 * have need.
 */
import { existsSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { byAddress, cacheFolder, hashOf, keep, PROXY_HINT, sha256, wrongHash } from './download.js';
import { SetUpError } from './errors.js';

/** A file that is fetched; its hash, where the address always has the same one. */
export interface Fetched { readonly address: string; readonly file: string; readonly sha256: string | null }

export const COMMUNITY: Fetched = {
  address: 'https://github.com/tlaplus/CommunityModules/releases/download/202505152026/CommunityModules-deps.jar',
  file: 'CommunityModules-deps-202505152026.jar', sha256: '044e8ecdfbca92d51d7eb4469422c2a7da1fe25dc8ad39c4a90e6622d6da4d99',
};
export const PRE_RELEASE: Fetched = { address: 'https://github.com/tlaplus/tlaplus/releases/download/v1.8.0/tla2tools.jar', file: 'tla2tools-1.8.0.jar', sha256: null };

export interface Fetching {
  readonly env?: NodeJS.ProcessEnv | undefined;
  /** Told before something is fetched, and of what is kept. */
  readonly onFetch?: ((sentence: string) => void) | undefined;
}

/**
 * The path of a file in the cache, which it comes to where it is not there.
 *
 * @param url what stands in the place of the known address
 * @throws SetUpError
 */
export async function fetched({ address, file, sha256: expected }: Fetched, url: string | undefined, { env, onFetch }: Fetching): Promise<string> {
  const path = join(cacheFolder(env), file);
  const there = await hashOf(path);
  if (there !== null && (expected ?? there) === there) return path;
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

/** Another TLC than the one that `findJar` finds: a file, or the pre-release. Undefined: none was chosen. @throws SetUpError */
export const chosenJar = async (jar: string | null, preRelease: boolean, onFetch: Fetching['onFetch']): Promise<string | undefined> =>
  jar ?? (preRelease ? await fetched(PRE_RELEASE, process.env['TLA2TOOLS_1_8_URL'], { onFetch }) : undefined);

/** The community modules link only against the pre-release. So they choose it and say so, unless a TLC was named. */
export function communityChoosesTlc(jar: string | null, preRelease: boolean, tell: (sentence: string) => void): boolean {
  if (preRelease || jar !== null || (process.env['TLA2TOOLS_JAR'] ?? '') !== '') return false;
  tell('--with community: using TLC 1.8, which these modules need; --jar names another build');
  return true;
}

/**
 * Folders and jars with modules as the class path has them, where TLC finds modules from any working directory.
 *
 * @throws SetUpError for one that is not there
 */
export const librariesOf = (paths: readonly string[]): readonly string[] => paths.flatMap((each) => each.split(delimiter)).filter((each) => each !== '').map((path) => {
  if (!existsSync(path)) throw new SetUpError('NO_JAR', `--lib: expected a folder or a jar with modules, got ${path}, which does not exist`);
  return resolve(path);
});
