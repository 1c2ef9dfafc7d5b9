/** The files that implement clauses, or decide otherwise: the reference without its server, and the designs that it can be. Paths from the root. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

const NO_REFERENCE = /^src\/server\//;

export const referenceFiles = (root: string): readonly string[] => ['src', 'conformance/adapters/reference/designs'].filter((folder) => existsSync(join(root, folder)))
  .flatMap((folder) => readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).sort().map((name) => `${folder}/${name.replaceAll('\\', '/')}`))
  .filter((file) => file.endsWith('.ts') && !NO_REFERENCE.test(file));
