/** For ava's watch mode, which follows `dist`: builds again when a source changes. */
import { spawnSync } from 'node:child_process';
import { lstatSync, readdirSync, watch, type FSWatcher } from 'node:fs';
import { join } from 'node:path';

const SOURCES = ['spec', 'src', 'conformance', 'test', 'docs'];
const NOT_SOURCES = ['node_modules', 'target'];
/** An editor may write a file several times when it saves. */
const SETTLE_MS = 100;

/** The build blocks ava's process, so no test starts on half-written output. */
export function rebuildOnChange(root: string): void {
  const build = (): void => {
    const { status } = spawnSync('npm', ['run', '--silent', 'build'], { cwd: root, stdio: 'inherit' });
    if (status !== 0) console.error('The build has failed: the tests may run old code until it passes.');
  };
  let timer: NodeJS.Timeout | undefined;
  for (const folder of SOURCES) {
    watchSources(join(root, folder), () => {
      clearTimeout(timer);
      timer = setTimeout(build, SETTLE_MS);
    });
  }
}

/**
 * Reports each change of a TypeScript file below a directory, without keeping the process alive.
 *
 * Every directory has its own watcher. On Linux, Node 20's recursive watcher follows files instead, and loses one
 * that an editor saves by rename.
 */
export function watchSources(top: string, onChange: (path: string) => void): void {
  const watchers = new Map<string, FSWatcher>();

  function visit(directory: string, name: string, hasChanged: boolean): void {
    const path = join(directory, name);
    if (hasChanged && name.endsWith('.ts')) onChange(path);
    if (NOT_SOURCES.includes(name)) return;
    try {
      if (!lstatSync(path).isDirectory()) return;
      watchers.get(path)?.close();
      watchers.set(path, watch(path, (_event, changed) => visit(path, changed ?? '.', true)).unref());
      for (const child of readdirSync(path)) visit(path, child, hasChanged);
    } catch (error) {
      // A removal is an event too.
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    }
  }

  visit(top, '.', false);
}
