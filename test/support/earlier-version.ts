/** The command of an earlier commit, made from the history of this repository, with the packages of today. */
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { packageRoot } from '../../spec/common/package-root.js';

const run = promisify(execFile);

/** What a node, and an operator's call to one, consist of. */
const PARTS = ['package.json', 'conformance', 'spec', 'src'];

/**
 * Makes `cutcheck` as of a commit, with the commands around a node.
 *
 * @param folder that does not exist
 * @returns the program for `node`
 */
export async function earlierVersion(commit: string, folder: string): Promise<string> {
  const root = packageRoot();
  mkdirSync(folder);
  // The first releases have the commands around a node in a folder of their own.
  const service = await run('git', ['cat-file', '-e', `${commit}:service`], { cwd: root }).then(() => ['service'], () => []);
  await run('git', ['archive', `--output=${join(folder, 'sources.tar')}`, commit, ...PARTS, ...service], { cwd: root }).catch((error: unknown) => {
    throw new Error(`the history of this repository up to commit ${commit} is needed, and git does not have it here; "git fetch --unshallow" gets it`, { cause: error });
  });
  await run('tar', ['xf', 'sources.tar'], { cwd: folder });
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
  const { errors } = await build({
    absWorkingDir: folder, entryPoints: ['conformance/cli/main.ts', service.length > 0 ? 'service/cli/main.ts' : 'conformance/cli/node/main.ts'], outbase: '.', outdir: 'dist',
    bundle: true, packages: 'external', platform: 'node', format: 'esm', tsconfigRaw: {}, logLevel: 'silent',
    // The commands of the suite, which no node needs.
    external: ['./suite.js'],
  });
  // The bundle is one folder deeper than the file that looks for the module of the raft core.
  symlinkSync(join(folder, 'src'), join(folder, 'dist/src'));
  const program = join(folder, 'dist/conformance/cli/main.js');
  if (errors.length > 0 || !existsSync(program)) throw new Error(`commit ${commit} could not be built`);
  return program;
}
