/** The licence notices of the libraries in a bundle. Their licences demand that every copy carries them. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The folder and the name of the innermost package of a path. */
const PACKAGE = /^(.*node_modules\/((?:@[^/]+\/)?[^/]+))\//;

/**
 * A JavaScript comment with the licence file of each package.
 *
 * @param inputs the paths of the bundled files
 * @throws Error if a package has no licence file
 */
export function licenceNotices(inputs: readonly string[]): string {
  const notices = new Set<string>();
  for (const input of inputs) {
    const [, folder, name] = PACKAGE.exec(input) ?? [];
    if (folder === undefined) continue;
    const file = readdirSync(folder).find((entry) => /^licen[cs]e/i.test(entry));
    if (file === undefined) throw new Error(`expected a licence file in ${folder}, got none; do not bundle ${name}`);
    notices.add(`== ${name} ==\n\n${readFileSync(join(folder, file), 'utf8').trim()}`);
  }
  const text = [...notices].sort().join('\n\n').replaceAll('*/', '* /').replaceAll('\r', '');
  return `/*! This script includes the following libraries.\n\n${text}\n*/\n`;
}
