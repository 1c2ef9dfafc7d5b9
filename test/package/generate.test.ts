/** When `npm run generate` skips a part, and when it must not. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { refresh } from '../tools/fresh-parts.js';

/** A project whose only part copies in/a to out. */
function project(t: ExecutionContext) {
  const root = mkdtempSync(join(tmpdir(), 'cutcheck-generate-'));
  t.teardown(() => rmSync(root, { recursive: true }));
  const write = (path: string, text: string) => writeFileSync(join(root, path), text);
  mkdirSync(join(root, 'in'));
  write('in/a', 'one');
  const run = (meanwhile = () => {}) => refresh(root, 'copy', {
    inputs: ['in', 'out'],
    ignores: /\.go$/,
    files: async () => {
      const text = readFileSync(join(root, 'in/a'), 'utf8');
      meanwhile();
      return new Map([['out', text]]);
    },
  });
  return { root, write, run };
}

test('a part is skipped until an input or an output is edited, added, renamed or removed', async (t) => {
  const { root, write, run } = project(t);
  const settlesAfter = async (changed: string[]) => {
    t.deepEqual(await run(), changed);
    if (changed.length > 0) t.deepEqual(await run(), []);
    t.is(await run(), null);
  };
  await settlesAfter(['out']);
  write('in/a', 'two');
  await settlesAfter(['out']);
  write('out', 'by hand');
  await settlesAfter(['out']);
  rmSync(join(root, 'out'));
  await settlesAfter(['out']);
  write('in/b', '');
  await settlesAfter([]);
  renameSync(join(root, 'in/b'), join(root, 'in/c'));
  await settlesAfter([]);
  write('in/ignored.go', '');
  t.is(await run(), null);
});

test('a part runs again after a reverted output, a failure, or an edit during its run', async (t) => {
  const { write, run } = project(t);
  for (let round = 0; round < 2; round += 1) {
    write('out', 'stale');
    t.deepEqual(await run(), ['out']);
  }
  await t.throwsAsync(run(() => { throw new Error('failed'); }), { message: 'failed' });
  t.deepEqual(await run(() => write('in/a', 'two')), []);
  t.deepEqual(await run(), ['out']);
});

test('an unknown part is refused, with the names of the parts', (t) => {
  const script = join(packageRoot(), 'dist/test/tools/generate.js');
  t.like(spawnSync(process.execPath, [script, 'page'], { encoding: 'utf8' }), {
    status: 2,
    stderr: 'npm run generate: expected a part (results, pages, findings, tutorial, guides), got "page"\n',
  });
});
