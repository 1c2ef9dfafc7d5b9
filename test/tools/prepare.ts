/**
 * The last step of npm's `prepare`: builds the player and the book, unless they are newer than all sources. npm
 * prepares twice for an install from git, and again for `npm link`. `npm ci` leaves the book to its first reader.
 */
import { execFileSync } from 'node:child_process';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../spec/common/package-root.js';

const root = packageRoot();
const changedAt = (path: string): number => statSync(join(root, path), { throwIfNoEntry: false })?.ctimeMs ?? 0;

function treeOf(folder: string): string[] {
  const entries = readdirSync(join(root, folder), { withFileTypes: true });
  return [folder, ...entries.flatMap((entry) => {
    const path = join(folder, entry.name);
    return entry.isDirectory() ? treeOf(path) : [path];
  })];
}

const sources = [
  'README.md', 'CONTRIBUTING.md', 'package.json', 'dist/.tsbuildinfo',
  ...['spec', 'src', 'conformance', 'docs', 'tla', 'test'].flatMap(treeOf),
];
const lastChange = sources.reduce((latest, path) => Math.max(latest, changedAt(path)), 0);

/** @param output the last file that only this program writes */
function buildIfStale(program: string, output: string): void {
  if (changedAt(output) <= lastChange) execFileSync(process.execPath, [program], { cwd: root, stdio: 'inherit' });
}

buildIfStale('dist/docs/book/player/build.js', 'dist/book/player.js.gz');
if (process.env['npm_command'] !== 'ci') buildIfStale('dist/docs/book/pages/main.js', 'dist/book/search.js');
