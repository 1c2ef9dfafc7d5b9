/** The command or the node of an earlier commit, from the history of this repository, with today's packages. */
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { packageRoot } from '../../spec/common/package-root.js';
import type { GroupNode } from '../../src/group/group-node.js';
import type { Replica, ReplicaPorts } from '../../src/node/replica.js';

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
  // The first releases have the commands around a node in a folder of their own.
  const service = await run('git', ['cat-file', '-e', `${commit}:service`], { cwd: packageRoot() })
    .then(() => ['service'], () => []);
  await checkOut(commit, [...PARTS, ...service], folder);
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

/** The release runs with its own design and raft core, and with a KEK of its own class. */
const opening = (kek: Uint8Array): string => `
import { Kek } from './src/base/kek.ts';
import { GroupNode } from './src/group/group-node.ts';
import { designOf } from './src/node/design.ts';
import { nodeAead } from './src/ports/aead-node.ts';
const kek = new Kek(nodeAead, 'test', Uint8Array.of(${kek.join()}));
export const open = (_design, { startCore, ...ports }, options) =>
  GroupNode.open(designOf(), ports, { ...options, kek });`;

/**
 * `GroupNode.open` as of a commit, for the simulator.
 *
 * @param folder that does not exist
 * @param kek the bytes of the KEK of all its nodes
 */
export async function earlierGroupNode(
  commit: string, folder: string, kek: Uint8Array,
): Promise<typeof GroupNode.open> {
  return await bundled(commit, folder, opening(kek));
}

/** Starts the replica in `/n1`, with the bytes of its KEK or without one. */
export type OpenReplica = (ports: ReplicaPorts, kek: Uint8Array | null) => Promise<Replica>;

/** `Replica.open` as of a commit. @param folder that does not exist */
export const earlierReplica = (commit: string, folder: string): Promise<OpenReplica> => bundled(commit, folder, `
import { Kek } from './src/base/kek.ts';
import { designOf } from './src/node/design.ts';
import { Replica } from './src/node/replica.ts';
import { nodeAead } from './src/ports/aead-node.ts';
export const open = (ports, kek) =>
  Replica.open(designOf(), ports, { directory: '/n1', kek: kek && new Kek(nodeAead, 'test', kek) });`);

/** The export `open` of a module that imports the sources of a commit. */
async function bundled<Open>(commit: string, folder: string, source: string): Promise<Open> {
  await checkOut(commit, ['package.json', 'spec', 'src'], folder);
  // From here, it finds the module of its raft core.
  const outfile = join(folder, 'dist/src/ports/open.js');
  await build({
    stdin: { contents: source, resolveDir: folder }, outfile,
    bundle: true, packages: 'external', platform: 'node', format: 'esm', tsconfigRaw: {}, logLevel: 'silent',
  });
  return (await import(pathToFileURL(outfile).href) as { readonly open: Open }).open;
}

async function checkOut(commit: string, paths: readonly string[], folder: string): Promise<void> {
  const root = packageRoot();
  mkdirSync(folder);
  await run('git', ['archive', `--output=${join(folder, 'sources.tar')}`, commit, ...paths], { cwd: root }).catch((error: unknown) => {
    throw new Error(`the history of this repository up to commit ${commit} is needed, and git does not have it here; "git fetch --unshallow" gets it`, { cause: error });
  });
  await run('tar', ['xf', 'sources.tar'], { cwd: folder });
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
}
