/** What the tests of released behaviour share: the files that the release has written, its programs compiled against today's declarations, and the command. */
import { execFile, execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../spec/common/package-root.js';

const root = packageRoot();
const released = join(root, 'test', 'released');
/** A folder outside the checkout. */
export const home = mkdtempSync(join(tmpdir(), 'cutcheck-released-'));
process.on('exit', () => rmSync(home, { recursive: true, force: true }));
for (const archive of readdirSync(released).filter((name) => name.endsWith('.tar.gz'))) {
  execFileSync('tar', ['-xzf', join(released, archive), '-C', home]);
}

export const json = (name: string): unknown => JSON.parse(readFileSync(join(home, name), 'utf8'));
export const lines = (name: string): unknown[] => readFileSync(join(home, name), 'utf8').trimEnd().split('\n').map((line) => JSON.parse(line) as unknown);
/** One of the lists beside the programs. */
export const listed = (name: string): unknown => JSON.parse(readFileSync(join(released, name), 'utf8'));

export interface Ran { readonly code: number; readonly stdout: string; readonly stderr: string }
const nodeIn = (cwd: string, args: readonly string[]): Promise<Ran> => new Promise((resolve) => {
  execFile(process.execPath, args, { cwd, maxBuffer: 1 << 28 }, (error, stdout, stderr) => { resolve({ code: error === null ? 0 : Number(error.code), stdout, stderr }); });
});
export const node = (...args: readonly string[]): Promise<Ran> => nodeIn(home, args);
/** Runs the text of a program that imports `cutcheck/…`. */
export const ofThisPackage = (text: string): Promise<Ran> => nodeIn(root, ['--input-type=module', '--eval', text]);
export const cutcheck = (...args: readonly string[]): Promise<Ran> => node(join(root, 'dist/conformance/cli/main.js'), ...args);

/** As a user has it: a project of its own that finds cutcheck in its node_modules. */
const TSCONFIG = {
  compilerOptions: { target: 'ES2023', lib: ['ES2024'], types: ['node'], module: 'NodeNext', strict: true, exactOptionalPropertyTypes: true, skipLibCheck: true, outDir: 'dist' },
  include: ['*.ts'],
};

/** Compiles the programs of the release into `program/dist`. */
export async function compiled(): Promise<Ran> {
  const project = join(home, 'program');
  cpSync(join(released, 'program'), project, { recursive: true });
  mkdirSync(join(project, 'node_modules/@types'), { recursive: true });
  symlinkSync(root, join(project, 'node_modules/cutcheck'));
  symlinkSync(join(root, 'node_modules/@types/node'), join(project, 'node_modules/@types/node'));
  writeFileSync(join(project, 'package.json'), JSON.stringify({ type: 'module' }));
  writeFileSync(join(project, 'tsconfig.json'), JSON.stringify(TSCONFIG));
  return await node(join(root, 'node_modules/typescript-7/bin/tsc'), '--project', project);
}
