/** The files that implement clauses, or decide otherwise: the reference without its server, and the designs that it can be. Paths from the root. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

const NO_REFERENCE = /^src\/server\//;

export const referenceFiles = (root: string): readonly string[] => ['src', 'conformance/adapters/reference/designs'].filter((folder) => existsSync(join(root, folder)))
  .flatMap((folder) => readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).sort().map((name) => `${folder}/${name.replaceAll('\\', '/')}`))
  .filter((file) => file.endsWith('.ts') && !NO_REFERENCE.test(file));

const MAIN_MODULES: Readonly<Record<string, string>> = { 'spec/6E-3/start-up-guards.md': 'src/node/start-replica.ts' };

/** The file to read beside a page of the spec, if it exists: with one exception, the file of the same name. */
export const mainModuleOf = (page: string): string => MAIN_MODULES[page] ?? page.replace(/^spec(.+)md$/, 'src$1ts');
