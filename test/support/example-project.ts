/** A project of `cutcheck init typescript DIR --example` that needs no download, and edits to its files. */
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../spec/common/package-root.js';

/** Stands for `npm install`, which the test `install` runs. It links this clone, and its compiler. */
export function linkPackages(project: string): void {
  const [root, modules] = [packageRoot(), join(project, 'node_modules')];
  mkdirSync(join(modules, '.bin'), { recursive: true });
  symlinkSync(root, join(modules, 'cutcheck'));
  for (const name of ['@types', '.bin/tsc', '.bin/cutcheck']) {
    symlinkSync(join(root, 'node_modules', name), join(modules, name));
  }
}

/** Replaces a text that occurs exactly once in a file, or with `null` writes the file. @returns the undo */
export function editFile(path: string, before: string | null, after: string): () => void {
  if (before === null) {
    writeFileSync(path, after);
    return () => rmSync(path);
  }
  const source = readFileSync(path, 'utf8');
  const count = source.split(before).length - 1;
  if (count !== 1) throw new Error(`${path}: expected this text once, found it ${count} times:\n${before}`);
  writeFileSync(path, source.replace(before, () => after));
  return () => writeFileSync(path, source);
}
