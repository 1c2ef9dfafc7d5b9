/** Builds the Go store of conformance/adapters/go-store, as it is or with a planted mistake. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { packageRoot } from '../../spec/common/package-root.js';
import { GO_SETTINGS } from './go.js';

export const GO_STORE = join(packageRoot(), 'conformance/adapters/go-store');
export const GO_ENV = { ...process.env, ...GO_SETTINGS };

/** Replaces a text that occurs once in a file. The path is relative to the store. */
export type Edit = readonly [file: string, right: string, wrong: string];

/** Builds the store with these edits into a new folder below `home`, and returns the path of the program. */
export function buildGoStore(home: string, edits: readonly Edit[] = [], flags: readonly string[] = []): string {
  const folder = mkdtempSync(join(home, 'go-store-'));
  const replaced: Record<string, string> = {};
  for (const [file, right, wrong] of edits) {
    const source = join(GO_STORE, file);
    const text = readFileSync(replaced[source] ?? source, 'utf8');
    if (text.split(right).length !== 2) throw new Error(`${file}: expected "${right}" once`);
    replaced[source] = join(folder, basename(file));
    writeFileSync(replaced[source], text.replace(right, () => wrong));
  }
  const overlay = join(folder, 'overlay.json');
  writeFileSync(overlay, JSON.stringify({ Replace: replaced }));
  const program = join(folder, 'adapter');
  execFileSync('go', ['build', ...flags, '-overlay', overlay, '-o', program, '.'], { cwd: GO_STORE, env: GO_ENV });
  return program;
}
