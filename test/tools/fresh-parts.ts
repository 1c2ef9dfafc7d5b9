/** Writes the parts of the generated files whose inputs have changed since their last run. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

export interface Part {
  /** The files and folders that it reads or writes, with its own code. Paths are from the root. */
  readonly inputs: readonly string[];
  /** Paths below those folders that it never reads. */
  readonly ignores?: RegExp;
  /** Path from the root to text. */
  readonly files: () => Promise<ReadonlyMap<string, string>>;
}

/** For each part, the digest of its inputs before its last successful run. */
const DIGESTS = 'dist/generated';
/** Downloads and by-products of compilers. */
const NO_INPUT = /(^|\/)(node_modules|target|__pycache__|\.tsbuildinfo)$|\.map$/;

/**
 * The digest is taken before the run. So a part that changes its own inputs runs once more, as does one whose input
 * is edited while it runs.
 *
 * @returns the paths of the changed files, or null if the part was skipped
 */
export async function refresh(root: string, name: string, part: Part): Promise<string[] | null> {
  const digestFile = join(root, DIGESTS, name);
  const digest = digestOf(root, part);
  if (hasText(digestFile, digest)) return null;
  const changed = [...await part.files()].filter(([path, text]) => !hasText(join(root, path), text));
  for (const [path, text] of changed) write(join(root, path), text);
  // Inputs that led to a change were stale, and must not count as fresh if they come back.
  write(digestFile, changed.length === 0 ? digest : '');
  return changed.map(([path]) => path);
}

function digestOf(root: string, { inputs, ignores }: Part): string {
  const hash = createHash('sha256').update(process.version);
  function add(path: string): void {
    if (NO_INPUT.test(path) || ignores?.test(path) === true) return;
    const stats = statSync(join(root, path), { throwIfNoEntry: false });
    if (stats?.isFile() === true) hash.update(`${path}\0${stats.size}\0`).update(readFileSync(join(root, path)));
    if (stats?.isDirectory() === true) for (const name of readdirSync(join(root, path)).sort()) add(`${path}/${name}`);
  }
  inputs.forEach(add);
  return hash.digest('hex');
}

const hasText = (path: string, text: string): boolean => existsSync(path) && readFileSync(path, 'utf8') === text;

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}
