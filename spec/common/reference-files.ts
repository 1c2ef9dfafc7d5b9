/** The files that implement clauses, or decide otherwise: the reference without its server, and the designs that it can be. Paths from the root. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

const NO_REFERENCE = /^src\/server\//;

export const referenceFiles = (root: string): readonly string[] => ['src', 'conformance/adapters/reference/designs'].filter((folder) => existsSync(join(root, folder)))
  .flatMap((folder) => readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).sort().map((name) => `${folder}/${name.replaceAll('\\', '/')}`))
  .filter((file) => file.endsWith('.ts') && !NO_REFERENCE.test(file));

/** These choose between designs, or run a flawed one. */
const SWITCHES = /^src\/(node\/(design|rules|variants)|base\/optional-rules)\.ts$/;

/** The files whose declarations count as the implementation of a clause. */
export const implementingFiles = (root: string): readonly string[] =>
  referenceFiles(root).filter((file) => file.startsWith('src/') && !SWITCHES.test(file));

const MAIN_MODULES: Readonly<Record<string, string>> = { 'spec/6E-3/start-up-guards.md': 'src/node/start-replica.ts' };

/** The file to read beside a page of the spec, if it exists: with one exception, the file of the same name. */
export const mainModuleOf = (page: string): string => MAIN_MODULES[page] ?? page.replace(/^spec(.+)md$/, 'src$1ts');
