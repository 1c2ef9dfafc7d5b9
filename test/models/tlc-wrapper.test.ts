/** `tlc`, `sany` and `pcal` for specs of a user: modules from folders and jars, other builds of TLC, options for Java, and downloads from a server of the test's own. */
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ExecutionContext } from 'ava';
import { findJar } from '../../conformance/models/tlc/jar.js';
import { COMMUNITY, fetched } from '../../conformance/models/tlc/libraries.js';
import { jarOf } from '../support/jar-file.js';
import { withTlc, write } from '../support/with-tlc.js';

const EXTRA = '---- MODULE Extra ----\nEXTENDS Naturals\nTwice(x) == 2 * x\n====\n';
const MODEL = {
  'spec/Model.tla': "---- MODULE Model ----\nEXTENDS Extra\nVARIABLE x\nInit == x = 1\nNext == x < 8 /\\ x' = Twice(x)\n====\n",
  'spec/Model.cfg': 'INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n', 'lib/Extra.tla': EXTRA,
};

interface Ran { readonly code: number | null; readonly stdout: string; readonly stderr: string }

const ran = (folder: string, name: string, args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<Ran> => new Promise((resolve) => {
  const child = spawn(process.execPath, [fileURLToPath(new URL(`../../conformance/models/tlc/bin/${name}.js`, import.meta.url)), ...args], { cwd: folder, env: { ...process.env, ...env }, stdio: ['ignore', 'pipe', 'pipe'] });
  let [stdout, stderr] = ['', ''];
  child.stdout.on('data', (chunk: Buffer) => { stdout += chunk.toString(); });
  child.stderr.on('data', (chunk: Buffer) => { stderr += chunk.toString(); });
  child.once('close', (code) => { resolve({ code, stdout, stderr }); });
});

/** Serves one file on this machine, and counts the requests. */
async function served(t: ExecutionContext, body: Buffer): Promise<{ readonly address: string; readonly asked: () => number }> {
  let asked = 0;
  const server = createServer((_, response) => {
    asked += 1;
    response.end(body);
  });
  await new Promise<void>((resolve) => { server.listen(0, '127.0.0.1', resolve); });
  t.teardown(() => server.close());
  return { address: `http://127.0.0.1:${(server.address() as AddressInfo).port}/file`, asked: () => asked };
}

withTlc('modules come from folders and jars, named on the command line or by the environment, from any working directory', async (t, folder) => {
  write(folder, MODEL);
  writeFileSync(join(folder, 'extra.jar'), jarOf({ 'Extra.tla': EXTRA }));
  const found = /4 distinct states found/;
  t.regex((await ran(folder, 'tlc', ['--lib', 'lib', 'spec/Model.tla'])).stdout, found);
  t.regex((await ran(folder, 'tlc', ['-Xmx300m', '--lib=extra.jar', 'spec/Model.tla'])).stdout, found);
  t.regex((await ran(join(folder, 'spec'), 'tlc', ['Model'], { TLA2TOOLS_LIB: '../extra.jar' })).stdout, found);
  t.is((await ran(folder, 'tlc', ['spec/Model.tla'])).code, 150);
  t.like(await ran(folder, 'tlc', ['--lib', 'nowhere', 'spec/Model.tla']), { code: 102, stdout: '', stderr: 'tlc: --lib: expected a folder or a jar with modules, got nowhere, which does not exist\n' });
});

withTlc('the parser ends with 255 where it tells of errors, and hands all else through', async (t, folder) => {
  write(folder, { ...MODEL, 'Wrong.tla': '---- MODULE Wrong ----\nX == Nowhere\n====\n' });
  const wrong = await ran(folder, 'sany', ['Wrong.tla']);
  t.is(wrong.code, 255);
  t.regex(wrong.stdout, /Unknown operator: `Nowhere'/);
  t.is((await ran(folder, 'sany', ['--lib', 'lib', 'spec/Model.tla'])).code, 0);
});

withTlc('any build of TLC may be named; the pre-release is fetched once and told by its hash', async (t, folder) => {
  write(folder, MODEL);
  const own = join(folder, 'own.jar');
  const bytes = readFileSync((await findJar()).path);
  // Another hash, and the same program.
  writeFileSync(own, Buffer.concat([bytes, Buffer.from('\n')]));
  t.regex((await ran(folder, 'tlc', ['--jar', own, '--lib', 'lib', 'spec/Model.tla'])).stdout, /4 distinct states found/);
  const { address, asked } = await served(t, bytes);
  const env = { XDG_CACHE_HOME: join(folder, 'cache'), TLA2TOOLS_1_8_URL: address };
  const first = await ran(folder, 'tlc', ['--tlc', '1.8', '--lib', 'lib', 'spec/Model.tla'], env);
  t.regex(first.stdout, /4 distinct states found/);
  t.true(first.stderr.includes(`which has the SHA-256 ${createHash('sha256').update(bytes).digest('hex')}; remove it to download a later one`), first.stderr);
  t.is((await ran(folder, 'tlc', ['--tlc', '1.8', '--lib', 'lib', 'spec/Model.tla'], env)).code, 0);
  t.is(asked(), 1);
});

withTlc('the community modules are held to their hash', async (t, folder) => {
  const jar = jarOf({ 'Extra.tla': EXTRA });
  const { address, asked } = await served(t, jar);
  const env = { XDG_CACHE_HOME: join(folder, 'cache') };
  const known = { ...COMMUNITY, sha256: createHash('sha256').update(jar).digest('hex') };
  t.deepEqual(readFileSync(await fetched(known, address, { env })), jar);
  t.is(await fetched(known, address, { env }), join(folder, 'cache/cutcheck', COMMUNITY.file));
  t.is(asked(), 1);
  write(folder, MODEL);
  const other = await ran(folder, 'tlc', ['--with', 'community', 'spec/Model.tla'], { XDG_CACHE_HOME: join(folder, 'empty'), COMMUNITY_MODULES_URL: address, TLA2TOOLS_JAR: (await findJar()).path });
  t.is(other.code, 103);
  t.regex(other.stderr, new RegExp(`expected the SHA-256 ${COMMUNITY.sha256 ?? ''}, got `));
  t.false(existsSync(join(folder, 'empty')));
});

withTlc('Java gets its options, and says itself what is wrong with them', async (t, folder) => {
  write(folder, { ...MODEL, 'spec/Extra.tla': EXTRA });
  t.is((await ran(folder, 'tlc', ['spec/Model.tla'], { JDK_JAVA_OPTIONS: '-XX:+UseSerialGC' })).code, 0);
  t.like(await ran(folder, 'tlc', ['spec/Model.tla'], { JDK_JAVA_OPTIONS: '-Xmx8gb' }), { code: 101, stdout: '' });
  t.regex((await ran(folder, 'tlc', ['spec/Model.tla'], { JDK_JAVA_OPTIONS: '-Xmx8gb' })).stderr, /^tlc: Java does not start: Invalid maximum heap size: -Xmx8gb/);
  t.like(await ran(folder, 'tlc', ['--with', 'tlaps', 'x']), { code: 2, stderr: 'tlc: --with: expected community, got "tlaps"\n' });
});

const specOf = (value: string): string =>
  `---- MODULE M ----\nEXTENDS Helper\nVARIABLE x\nInit == x = ${value}\nNext == UNCHANGED x\nOne == x = 1\n====\n`;
const helperOf = (definition: string): string => `---- MODULE Helper ----\n${definition}\n====\n`;
const [UNCHECKED, CHECKED] = ['INIT Init NEXT Next', 'INIT Init NEXT Next INVARIANT One'];
/** It violates its invariant. Its namesakes in the working directory do not. */
const IDEA = { 'idea/M.tla': specOf('Value'), 'idea/M.cfg': CHECKED, 'idea/Helper.tla': helperOf('Value == 2') };
const NAMESAKES = { 'M.tla': specOf('1'), 'M.cfg': UNCHECKED, 'Helper.tla': helperOf('Value == 1') };
const BROKEN_HELPER = helperOf('Value == Nowhere');

/** A file with the text null is left out. */
type Layout = readonly [title: string, files: Record<string, string | null>, command: string, code: number];
const LAYOUTS: readonly Layout[] = [
  ['a namesake of each file', NAMESAKES, 'tlc idea/M', 12],
  ['a namesake of an imported module', { 'Helper.tla': NAMESAKES['Helper.tla'] }, 'tlc ./idea/M.tla', 12],
  ['a module only in the working directory',
    { ...NAMESAKES, 'Helper.tla': IDEA['idea/Helper.tla'], 'idea/Helper.tla': null }, 'tlc idea/M.tla', 12],
  ['a library of the user',
    { 'M.tla': specOf('1'), 'lib/Helper.tla': IDEA['idea/Helper.tla'], 'idea/Helper.tla': null },
    'tlc -DTLA-Library=lib idea/M.tla', 12],
  ['-config in the working directory', NAMESAKES, 'tlc idea/M.tla -config M', 0],
  ['-config with an absolute path', NAMESAKES, 'tlc -config $PWD/M.cfg idea/M.tla', 0],
  ['-config only beside the spec', { ...NAMESAKES, 'idea/B.cfg': CHECKED }, 'tlc -config B.cfg idea/M.tla', 12],
  ['an output named like a spec', NAMESAKES, 'tlc -config idea/M.cfg M.tla -dump dot idea/M', 0],
  ['no such spec', { ...NAMESAKES, 'idea/M.tla': null }, 'tlc idea/M.tla', 102],
  ['no default configuration', { ...NAMESAKES, 'idea/M.cfg': null }, 'tlc idea/M.tla', 255],
  ['no namesake', {}, 'sany idea/M.tla', 0],
  ['a namesake of a broken module', { ...NAMESAKES, 'idea/Helper.tla': BROKEN_HELPER }, 'sany M idea/M.tla', 255],
  ['a broken namesake', { 'Helper.tla': BROKEN_HELPER }, 'sany idea/M.tla', 0],
  ['a module only in the working directory', { ...NAMESAKES, 'idea/Helper.tla': null }, 'sany idea/M.tla', 0],
];

for (const [title, files, command, code] of LAYOUTS) {
  withTlc(`the spec's folder comes first: "${command}" with ${title}`, async (t, folder) => {
    const present = Object.entries({ ...IDEA, ...files }).filter((file): file is [string, string] => file[1] !== null);
    write(folder, Object.fromEntries(present));
    const [name, ...args] = command.split(' ').map((word) => word.replace('$PWD', folder));
    const result = await ran(folder, name!, ['-XX:TieredStopAtLevel=1', ...args]);
    t.is(result.code, code, result.stdout + result.stderr);
    t.false(existsSync(join(folder, 'idea/states')));
  });
}
