/** Some tests read the book as it was built, and `npm run build` does not build it. */
import { execFileSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { join } from 'node:path';

const READERS = /^(book|install$|player(?!-columns|-report))/;

/** Builds the book if one of these test files reads it, and it is older than the code. */
export function buildBookFor(root: string, names: readonly string[]): void {
  const builtAt = (file: string): number => statSync(join(root, file), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const isStale = builtAt('dist/book/index.html') < builtAt('dist/.tsbuildinfo');
  if (isStale && names.some((name) => READERS.test(name))) {
    execFileSync('npm', ['run', '--silent', 'book'], { cwd: root, stdio: 'inherit' });
  }
}
