/** By language, the command of the reference behind that kit's five functions. */
import { join } from 'node:path';
import { root } from './tools.js';

const KITS = join(root, 'dist/test/adapters/kits');

export const REFERENCE_ADAPTERS: Readonly<Record<string, (...flags: readonly string[]) => readonly string[]>> = {
  typescript: (...flags) => ['node', join(KITS, 'reference-adapter.js'), ...flags],
  python: (...flags) => [
    'python3', join(root, 'test/adapters/kits/reference_adapter.py'),
    join(root, 'conformance/adapters/templates/python'), ...flags,
    '--', 'node', join(KITS, 'reference-server.js'), ...flags,
  ],
};
