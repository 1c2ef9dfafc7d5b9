/** The licence notices of the libraries in a bundle. Their licences demand that every copy carries them. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { packageRoot } from '../../../spec/common/package-root.js';

/** The folder and the name of the innermost package of a path. */
const PACKAGE = /^(.*node_modules\/((?:@[^/]+\/)?[^/]+))\//;

const apachePackage = z.object({ author: z.string(), license: z.literal('Apache-2.0') });

function licenceOf(folder: string): string {
  const file = readdirSync(folder).find((entry) => /^licen[cs]e/i.test(entry));
  if (file !== undefined) return readFileSync(join(folder, file), 'utf8');
  // A package may only name the Apache licence. cutcheck's own licence file has the same terms.
  const { data } = apachePackage.safeParse(JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')));
  if (data === undefined) throw new Error(`expected a licence file in ${folder}, got none; do not bundle that package`);
  const [terms] = readFileSync(join(packageRoot(), 'LICENSE'), 'utf8').split('APPENDIX:');
  return `By ${data.author}.\n\n${terms}`;
}

/**
 * A JavaScript comment with the licence file of each package.
 *
 * @param inputs the paths of the bundled files
 * @throws Error if the licence of a package cannot be found
 */
export function licenceNotices(inputs: readonly string[]): string {
  const notices = new Set<string>();
  for (const input of inputs) {
    const [, folder, name] = PACKAGE.exec(input) ?? [];
    if (folder !== undefined) notices.add(`== ${name} ==\n\n${licenceOf(folder).trim()}`);
  }
  const text = [...notices].sort().join('\n\n').replaceAll('*/', '* /').replaceAll('\r', '');
  return `/*! This script includes the following libraries.\n\n${text}\n*/\n`;
}
