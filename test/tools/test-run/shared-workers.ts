/** Starting a worker and loading the code takes longer than the tests of a small file. So such files share a worker. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';

const FOLDER = 'dist/shared-workers';
/** Before each file, a worker declares a marker with this title and the path. It is not counted as a test. */
export const MARKER = 'next file: ';

/** These folders share a worker with others. The server's tests mostly wait, so they have their own. */
const WORKER_OF: Readonly<Record<string, string>> = {
  'adapters': 'commands', 'cli': 'commands', 'docs': 'commands', 'rehearse': 'commands',
  'models': 'suite', 'package': 'suite', 'selftest': 'suite', 'reference/server': 'server',
};

/**
 * Writes one test file for each worker, which imports the given files of its folders in `dist/test`.
 *
 * @returns the paths of the written files. All paths are from `root`
 */
export function writeSharedWorkers(root: string, files: readonly string[]): string[] {
  mkdirSync(join(root, FOLDER), { recursive: true });
  const workers = new Map<string, string>();
  for (const file of files) {
    const marker = `${basename(file, '.test.js')}.marker.js`;
    const title = JSON.stringify(MARKER + file);
    writeFileSync(join(root, FOLDER, marker), `import test from 'ava';\ntest(${title}, (t) => t.pass());\n`);
    const [, , folder = '', inner] = file.split('/');
    const worker = `${FOLDER}/shared-${WORKER_OF[`${folder}/${inner}`] ?? WORKER_OF[folder] ?? folder}.test.js`;
    const imports = `import './${marker}';\nimport ${JSON.stringify(pathToFileURL(join(root, file)))};\n`;
    workers.set(worker, (workers.get(worker) ?? '') + imports);
  }
  for (const [worker, text] of workers) writeFileSync(join(root, worker), text);
  return [...workers.keys()];
}
