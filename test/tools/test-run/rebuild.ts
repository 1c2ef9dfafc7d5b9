/** For ava's watch mode, which follows `dist`: builds again when a source changes. */
import { spawnSync } from 'node:child_process';
import { watch } from 'node:fs';
import { join } from 'node:path';

const SOURCES = ['spec', 'src', 'conformance', 'test', 'docs'];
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
    watch(join(root, folder), { recursive: true }, (_event, file) => {
      if (file === null || !file.endsWith('.ts')) return;
      clearTimeout(timer);
      timer = setTimeout(build, SETTLE_MS);
    }).unref();
  }
}
