/** Some tests read the book or its player as they were built, and `npm run build` builds neither. */
import { execFileSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { join } from 'node:path';

const READERS = /^(book|install$|player(?!-columns|-report))/;

/** Builds what these test files read, if it is missing or older than the code. */
export function buildBookFor(root: string, names: readonly string[]): void {
  const builtAt = (file: string): number => statSync(join(root, file), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const compiledAt = Math.max(builtAt('dist/.tsbuildinfo'), builtAt('dist/docs/.tsbuildinfo'));
  const isStale = (file: string): boolean => builtAt(file) < compiledAt;
  if (isStale('dist/book/index.html') && names.some((name) => READERS.test(name))) {
    execFileSync('npm', ['run', '--silent', 'book'], { cwd: root, stdio: 'inherit' });
  }
  // Every report embeds the player, but only one short file tests it there.
  const player = 'dist/book/player.js';
  if (builtAt(player) === 0 || (isStale(player) && names.includes('player-report'))) {
    execFileSync(process.execPath, ['dist/docs/book/player/build.js'], { cwd: root, stdio: 'inherit' });
  }
}
