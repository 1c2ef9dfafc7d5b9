/** Builds the Go store of conformance/adapters/go-store, as it is or with a planted mistake. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../spec/common/package-root.js';
import { editFile } from './example-project.js';
import { GO_SETTINGS } from './go.js';

export const GO_STORE = join(packageRoot(), 'conformance/adapters/go-store');
export const GO_ENV = { ...process.env, ...GO_SETTINGS };

/** Replaces a text that occurs once in a file, or with `null` adds the file. The path is relative to the store. */
export type Edit = readonly [file: string, right: string | null, wrong: string];

/** Builds the store with these edits into a new folder below `home`, and returns the path of the program. */
export const buildGoStore = (home: string, edits: readonly Edit[] = [], flags: readonly string[] = []): string =>
  build(editedCopy(home, edits), flags);

/** The same with yield points, as the store's README builds it. */
export function buildPreemptible(home: string, edits: readonly Edit[] = [], flags: readonly string[] = []): string {
  const store = editedCopy(home, edits);
  const overlay = go(store, 'run', '../go-kit/overlay.go', ...flags, '.').trim();
  return build(store, [...flags, '-overlay', overlay]);
}

/** The same for the small leader in test/adapters/go-kit/leader, which has the kit in its own module. */
export function buildLeader(home: string, edits: readonly Edit[] = []): string {
  const store = join(mkdtempSync(join(home, 'go-leader-')), 'leader');
  cpSync(join(packageRoot(), 'test/adapters/go-kit/leader'), store, { recursive: true });
  cpSync(join(GO_STORE, '../go-kit'), join(store, 'cutcheck'), { recursive: true });
  for (const [file, right, wrong] of edits) editFile(join(store, file), right, wrong);
  return build(store, ['-overlay', go(store, 'run', 'cutcheck/overlay.go', '.').trim()]);
}

const go = (cwd: string, ...args: string[]): string => execFileSync('go', args, { cwd, env: GO_ENV, encoding: 'utf8' });

function build(store: string, flags: readonly string[]): string {
  go(store, 'build', ...flags, '-o', '../adapter', '.');
  return join(store, '../adapter');
}

function editedCopy(home: string, edits: readonly Edit[]): string {
  const module = mkdtempSync(join(home, 'go-store-'));
  for (const part of ['go.mod', 'go-kit', 'go-store']) {
    cpSync(join(GO_STORE, '..', part), join(module, part), { recursive: true });
  }
  for (const [file, right, wrong] of edits) editFile(join(module, 'go-store', file), right, wrong);
  return join(module, 'go-store');
}
