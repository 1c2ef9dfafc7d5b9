/** Copies of conformance/adapters/go-etcd-raft, so that its commands leave nothing in the repository. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { editFile } from './example-project.js';
import { GO_ENV, type Edit } from './go-store-build.js';
import { withGoModules } from './with-go.js';

export const ETCD_RAFT = 'conformance/adapters/go-etcd-raft';
export const withEtcdRaft = withGoModules(join(packageRoot(), ETCD_RAFT));

/** Returns the root of the copy. The path of an edit is relative to the example. */
export function copyExample(home: string, edits: readonly Edit[] = []): string {
  const clone = mkdtempSync(join(home, 'clone-'));
  for (const part of ['go.mod', 'go-kit', 'go-store', 'go-etcd-raft']) {
    const path = join('conformance/adapters', part);
    cpSync(join(packageRoot(), path), join(clone, path), { recursive: true });
  }
  for (const [file, before, after] of edits) editFile(join(clone, ETCD_RAFT, 'example', file), before, after);
  return clone;
}

/** Runs commands that must succeed, and returns what they print. */
export function shell(t: ExecutionContext, cwd: string, commands: string, env: NodeJS.ProcessEnv = GO_ENV): string {
  const { status, stdout, stderr } = spawnSync('bash', ['-ec', commands], { cwd, env, encoding: 'utf8' });
  t.is(status, 0, `${commands}\n${stdout}${stderr}`);
  return stdout;
}
