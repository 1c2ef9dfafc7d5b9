/**
 * Both ways to install cutcheck, in an empty project outside the checkout: from the packed tarball and from git. What the commands read has to be there.
 * npm fetches the dependencies where its cache does not have them.
 */
import { execFile, spawn } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, relative } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import test, { type ExecutionContext } from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { blocksOf } from '../support/page-blocks.js';
import { derivedFiles } from '../tools/derived-files.js';
import { withProgram } from '../support/with-program.js';
import { withTlc } from '../support/with-tlc.js';
import { apiExamples } from '../support/api-examples.js';

const root = packageRoot();
const home = mkdtempSync(join(tmpdir(), 'cutcheck-install-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const env = {
  ...process.env, npm_config_audit: 'false', npm_config_fund: 'false', npm_config_prefer_offline: 'true',
  // From npm 12 on it takes packages from git only where it is told to.
  npm_config_allow_git: 'root',
  // The coverage of the tests does not count the installed package.
  NODE_V8_COVERAGE: undefined,
};

interface Ran { readonly code: unknown; readonly stdout: string; readonly stderr: string }
/** For npm, which downloads: certificates that test/tools/test.ts keeps from all others. */
const downloads = { ...env, NODE_EXTRA_CA_CERTS: process.env['CUTCHECK_TEST_CERTS'] ?? process.env['NODE_EXTRA_CA_CERTS'] };
const run = (cwd: string, command: string, args: readonly string[]): Promise<Ran> => new Promise((resolve) => {
  execFile(command, args, { cwd, env: command === 'npm' ? downloads : env, maxBuffer: 1 << 28 }, (error, stdout, stderr) => { resolve({ code: error === null ? 0 : error.code, stdout, stderr }); });
});

/** What a command says on stdout; it has to end with 0, or as expected. */
async function says(t: ExecutionContext, cwd: string, command: string, args: readonly string[], expected = 0): Promise<string> {
  const { code, stdout, stderr } = await run(cwd, command, args);
  t.is(code, expected, `${basename(command)} ${args.join(' ')}\n${stdout}${stderr}`);
  return stdout;
}

/** An empty project in which a package was installed. */
async function project(t: ExecutionContext, name: string, from: string): Promise<string> {
  const folder = join(home, name);
  mkdirSync(folder);
  writeFileSync(join(folder, 'package.json'), '{ "private": true }');
  await says(t, folder, 'npm', ['install', from]);
  return folder;
}

const installed = (folder: string): string => join(folder, 'node_modules/cutcheck');
const command = (folder: string, name = 'cutcheck'): string => join(folder, 'node_modules/.bin', name);

const packed = join(home, 'packed');

/** A type that no import of the program names: the compiler needs a path to it for the program's declarations. */
const INFERRED = "import { decodeProposal } from 'cutcheck/base/proposal-envelope';\n"
  + 'export const { id } = decodeProposal(new Uint8Array(9).fill(1));';

/** Compiles the examples of the API pages and of the guide as a strict project, and runs them. */
async function examplesRun(t: ExecutionContext, project: string): Promise<void> {
  const folder = mkdtempSync(join(project, 'examples-'));
  const guide = blocksOf('docs/api.md').filter(({ kind }) => kind === 'ts').map(({ text }) => text);
  const examples = [...apiExamples(root), ...guide];
  t.true(guide.length >= 1 && examples.length >= 9);
  const compile = async (programs: readonly string[], name: string): Promise<string[]> => {
    const files = programs.map((_, at) => `${name}-${at}.mts`);
    files.forEach((file, at) => writeFileSync(join(folder, file), programs[at] ?? ''));
    await says(t, folder, process.execPath, [
      join(root, 'node_modules/typescript-7/bin/tsc'), '--strict', '--declaration', '--module', 'nodenext',
      '--target', 'es2023', '--types', 'node', '--typeRoots', join(root, 'node_modules/@types'), ...files,
    ]);
    return files.map((file) => file.replace(/mts$/, 'mjs'));
  };
  for (const file of [...await compile(examples, 'example'), ...await compile([INFERRED], 'inferred')]) {
    await says(t, folder, process.execPath, [file]);
  }
}

test.serial('the packed tarball installs, and its commands work', async (t) => {
  // The build that is there is packed: the other tests run on it.
  const tarball = await says(t, root, 'npm', ['pack', '--ignore-scripts', '--silent', '--pack-destination', home]);
  await project(t, 'packed', join(home, tarball.trim()));
  // The build writes them, and git does not have them.
  for (const [name, text] of derivedFiles()) t.true(existsSync(join(installed(packed), name)) && readFileSync(join(installed(packed), name), 'utf8') === text, name);
  const table: readonly (readonly [args: readonly string[], says: RegExp])[] = [
    [['--version'], /^\d+\.\d+\.\d+\n$/],
    [['list'], /^proposal-envelope\/decode\/big-endian /m],
    [['show', 'holes/h2'], /^scenario holes\/h2 /],
    [['explain', 'repair/gate', '--all'], /passGate \(src\/repair\/gate\.ts:\d+\)/],
    [['run', '--run', 'holes/h2/**', '--run', 'proposal-envelope/decode/**'], /^conformant: /m],
    [['replay', 'holes/h2'], /^nothing failed /m],
    [['selftest', '--mutant', 'proposal-version-ignored'], /^the suite works as expected /m],
    [['vectors', 'lint'], /^no findings$/m],
    [['model', '--list'], /^dispatch\/repaired /m],
  ];
  for (const [args, expected] of table) t.regex(await says(t, packed, command(packed), args), expected, args.join(' '));
  const templates = join(root, 'conformance/adapters/templates');
  for (const language of readdirSync(templates)) {
    await says(t, packed, command(packed), ['init', language, `adapter-${language}`]);
    const due = filesOf(join(templates, language)).map((name) => name.replace('_gitignore', '.gitignore')).filter((name) => !name.includes('__pycache__')).sort();
    const written = filesOf(join(packed, `adapter-${language}`));
    t.deepEqual(due.filter((name) => !written.includes(name)), [], language);
    t.true(written.some((name) => name.startsWith('cutcheck/')), language);
  }
});

test.serial('the examples of the API compile and run against the packed tarball', (t) => examplesRun(t, packed));

test.serial('the TypeScript project of the profile safety installs and passes, as its README says', async (t) => {
  await says(t, packed, command(packed), ['init', 'typescript', '../store', '--profile', 'safety']);
  t.is(blocksOf('conformance/adapters/safety/templates/typescript/README.md')[0]?.text, 'npm install\nnpm start\n');
  await says(t, join(home, 'store'), 'npm', ['install']);
  // The test safety-commands has the full run of this example.
  const printed = await says(t, join(home, 'store'), 'npm', ['start', '--', '--run', 'safety/leader/*']);
  t.regex(printed, /^conformant: in part, my-store, profile safety/m);
});

test.serial('the example store of Stage 6E installs and passes, as its README says', async (t) => {
  await says(t, packed, command(packed), ['init', 'typescript', '../example', '--example']);
  t.is(blocksOf('conformance/adapters/typescript-store/README.md')[0]?.text, 'npm install\nnpm start\n');
  await says(t, join(home, 'example'), 'npm', ['install']);
  // The test of the tutorial has the full run.
  const printed = await says(t, join(home, 'example'), 'npm', ['start', '--', '--run', 'admin/whole-cutover/*']);
  t.regex(printed, /^conformant: stage-6e-example \(profile proposal/m);
});

test.serial('a node of the packed tarball serves, and takes the calls of an operator', async (t) => {
  const node = spawn(command(packed), ['node', '--data', 'data', '--listen', '127.0.0.1:0'], { cwd: packed, env, stdio: 'pipe' });
  let told = '';
  node.stderr.setEncoding('utf8').on('data', (text: string) => { told += text; });
  const ended = new Promise((resolve) => { node.once('exit', resolve); });
  try {
    let address = '';
    for await (const line of createInterface({ input: node.stdout })) {
      address = /^ready address=(\S+)/.exec(line)?.[1] ?? '';
      if (address !== '') break;
    }
    t.not(address, '', told);
    const admin = (...args: readonly string[]): Promise<string> => says(t, packed, command(packed), ['admin', ...args, '--endpoint', address]);
    await admin('bootstrap', '--kek', 'data.kek');
    t.regex(await admin('enable-raft-envelope'), /applied_index=3/);
    await admin('put', 'key', 'value');
    t.is((await admin('get', 'key')).trimEnd(), 'value');
    t.regex(await says(t, packed, command(packed), ['log', 'data']), /encrypted/);
  } finally {
    node.kill('SIGTERM');
  }
  t.is(await ended, 0);
});

withTlc('the packed tarball has what TLC reads', async (t) => {
  t.regex(await says(t, packed, command(packed), ['model', 'dispatch/repaired']), /1 as expected, 0 not/);
  t.regex(await says(t, packed, command(packed), ['trace', 'verify', 'cutcheck-report/events.ndjson']), /1 allowed, 0 not/);
  t.regex(await says(t, packed, command(packed, 'tlc'), [], 1), /TLC2 Version/);
  t.like(await run(packed, command(packed), ['model', '--record']), { code: 2, stderr: 'cutcheck: --record: expected a checkout of cutcheck, which has tla/traces, got the installed package\n' });
});

/** The checkout as git would have it, and nothing that was built. */
async function clone(t: ExecutionContext): Promise<string> {
  const folder = join(home, 'clone');
  const left = ['.git', 'node_modules', 'dist', 'coverage', 'site'].map((name) => join(root, name));
  cpSync(root, folder, { recursive: true, filter: (path) => !left.includes(path) });
  const git = (...args: readonly string[]): Promise<string> => says(t, folder, 'git', ['-c', 'user.name=test', '-c', 'user.email=test@localhost', ...args]);
  await git('init', '--quiet');
  await git('add', '.');
  await git('commit', '--quiet', '--message', 'as it is');
  return folder;
}

/** All but the suite as the first command has stored it. */
const filesOf = (folder: string): string[] => readdirSync(folder, { recursive: true, withFileTypes: true })
  .filter((entry) => entry.isFile()).map((entry) => relative(folder, join(entry.parentPath, entry.name))).filter((name) => name !== 'dist/suite.json').sort();

withProgram('git', 'from git the same is installed; without the compiler the install of a clone says what to type', async (t) => {
  const repository = await clone(t);
  const folder = await project(t, 'from-git', `git+file://${repository}`);
  t.deepEqual(filesOf(installed(folder)), filesOf(installed(packed)));
  t.regex(await says(t, folder, command(folder), ['run', '--run', 'proposal-envelope/decode/**']), /^conformant: /m);

  for (const args of [['start'], ['ci', '--omit=dev']]) {
    const { code, stderr } = await run(repository, 'npm', args);
    t.not(code, 0);
    t.regex(stderr, /npm ci --include=dev/);
  }
  t.false(existsSync(join(repository, 'dist')));
});

withProgram('git', 'the install command of the README makes cutcheck a command, and builds the book once', async (t) => {
  const [repository, prefix] = [join(home, 'clone'), join(home, 'global')];
  mkdirSync(join(prefix, 'lib'), { recursive: true });
  const install = blocksOf('README.md').find(({ text }) => text.includes('npm link'))?.text ?? '';
  const [ci = ''] = install.split(' && ');
  const link = install.trimEnd().split('\n').at(-1) ?? '';
  const options = { cwd: repository, env: { ...downloads, npm_config_prefix: prefix }, maxBuffer: 1 << 28 };
  await promisify(execFile)('sh', ['-c', ci], options);

  const built = filesOf(join(repository, 'dist'));
  t.deepEqual(built.filter((name) => /\.test\.js$|^(test|docs)\/.*\.d\.ts$/.test(name)), []);
  const cutcheck = (...args: readonly string[]) =>
    says(t, repository, process.execPath, ['dist/conformance/cli/main.js', ...args]);
  t.regex(await cutcheck('selftest', '--mutant', 'proposal-version-ignored'), /^the suite works as expected /m);

  // The first reader builds the book. No browser opens for a page that does not exist.
  const { code, stderr } = await run(repository, process.execPath, ['dist/conformance/cli/main.js', 'book', 'nowhere']);
  t.is(code, 2);
  t.regex(stderr, /^cutcheck: building the book, once\ncutcheck: .*"nowhere"/);
  const builtAt = (): number => statSync(join(repository, 'dist/book/index.html')).mtimeMs;
  const first = builtAt();

  await promisify(execFile)('sh', ['-c', link], options);
  t.is(builtAt(), first);
  t.regex(await says(t, home, join(prefix, 'bin/cutcheck'), ['run', '--run', 'proposal-envelope/decode/**']), /^conformant: /m);
});
