/** Where the package lies: the nearest directory above this file that holds its package.json. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

let root: string | undefined;
let known: string | undefined;

/** Absolute path of the package's root, in a checkout or installed. */
export function packageRoot(): string {
  if (root !== undefined) return root;
  let at = dirname(fileURLToPath(import.meta.url));
  while (!existsSync(join(at, 'package.json'))) at = dirname(at);
  return root = at;
}

/** Version of the suite. Read without zod, which would be a fifth of the start of a node. */
export function packageVersion(): string {
  if (known !== undefined) return known;
  const { version } = JSON.parse(readFileSync(join(packageRoot(), 'package.json'), 'utf8')) as { readonly version?: unknown };
  if (typeof version !== 'string') throw new Error('package.json: expected a version, got none');
  return known = version;
}
