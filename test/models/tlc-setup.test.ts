/**
 * What TLC needs before it can run: a Java that is new enough, and the jar that is known, wherever it comes from. The official release is
 * fetched from a server on this machine; the Maven client and Java are stand-ins, except where the title says otherwise.
 */
import { createHash } from 'node:crypto';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import { EXIT, SetUpError } from '../../conformance/models/tlc/errors.js';
import { findJar, MAVEN, RELEASE } from '../../conformance/models/tlc/jar.js';
import { cutcheckProcess } from '../support/command.js';
import { findJava } from '../../conformance/models/tlc/java.js';
import { COMMUNITY, fetched, PRE_RELEASE } from '../../conformance/models/tlc/libraries.js';

const inFolder = (title: string, work: (t: ExecutionContext, folder: string) => Promise<void>): void => {
  test(title, async (t) => {
    const folder = mkdtempSync(join(tmpdir(), 'cutcheck-test-tlc-'));
    try {
      await work(t, folder);
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  });
};
/** Puts a command there that does what a shell script says. */
const command = (path: string, script: string): void => {
  mkdirSync(join(path, '..'), { recursive: true });
  writeFileSync(path, `#!/bin/sh\n${script}\n`);
  chmodSync(path, 0o755);
};
const refused = async (t: ExecutionContext, work: Promise<unknown>, why: keyof typeof EXIT, sentence: RegExp): Promise<void> => {
  const error = await t.throwsAsync<SetUpError>(work, { instanceOf: SetUpError, message: sentence });
  t.is(error.exitCode, EXIT[why]);
  t.notRegex(error.message, /\n/);
};
const sha256 = (bytes: string): string => createHash('sha256').update(bytes).digest('hex');

inFolder('Java is looked for in JAVA_HOME and then on the path, and has to be 11 or newer', async (t, folder) => {
  const java = (place: string, version: string): void => command(join(folder, place, 'java'), `echo 'openjdk version "${version}" 2025-04-15' >&2`);
  java('old/bin', '1.8.0_392');
  java('new/bin', '21');
  java('path', '11.0.2');
  const find = async (home: string | undefined, path: string): Promise<string> =>
    (await findJava({ ...home === undefined ? {} : { JAVA_HOME: join(folder, home) }, PATH: `${join(folder, path)}:/bin` })).command;
  t.is(await find('new', 'path'), join(folder, 'new/bin/java'));
  t.is(await find('old', 'path'), 'java');
  t.is(await find('nothing', 'path'), 'java');
  t.is(await find(undefined, 'path'), 'java');
  const none = (home?: string): ReturnType<typeof findJava> => findJava({ ...home === undefined ? {} : { JAVA_HOME: join(folder, home) }, PATH: join(folder, 'nothing') });
  await refused(t, none(), 'NO_JAVA', /^Java 11 or newer is needed, and the path has none: install it .*, or set JAVA_HOME to one$/);
  await refused(t, none('old'), 'NO_JAVA', /JAVA_HOME has Java 8, and the path has none/);
  command(join(folder, 'asks/bin/java'), 'exec /bin/sleep 3600');
  await refused(t, findJava({ JAVA_HOME: join(folder, 'asks'), PATH: join(folder, 'nothing') }, 300), 'NO_JAVA', /JAVA_HOME has one that did not print its version within 0\.3 s/);
});

inFolder('the official release is fetched from its address, kept whole, and not fetched again', async (t, folder) => {
  const jar = 'not really a jar';
  const release = { ...RELEASE, sha256: sha256(jar) };
  let asked = 0;
  let answer = { status: 200, body: jar };
  const server = createServer((_, response) => {
    asked += 1;
    response.writeHead(answer.status).end(answer.body);
  });
  await new Promise<void>((resolve) => { server.listen(0, '127.0.0.1', resolve); });
  t.teardown(() => server.close());
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}/tla2tools.jar`;
  const find = (cache: string): ReturnType<typeof findJar> =>
    findJar({ release, env: { PATH: join(folder, 'nothing'), XDG_CACHE_HOME: join(folder, cache), TLA2TOOLS_URL: address } });

  const [one, beside] = await Promise.all([find('one'), find('one')]);
  t.like(one, { from: 'release', path: join(folder, 'one/cutcheck', RELEASE.file) });
  t.deepEqual(beside, one);
  t.is(readFileSync(one.path, 'utf8'), jar);
  t.deepEqual(readdirSync(join(one.path, '..')), [RELEASE.file]);
  t.is(asked, 2);
  t.like(await find('one'), { from: 'cache', path: one.path });
  t.is(asked, 2);

  // A damaged one in the cache is fetched anew; one that comes with another hash is refused, and not kept.
  writeFileSync(one.path, 'damaged');
  t.like(await find('one'), { from: 'release' });
  t.is(readFileSync(one.path, 'utf8'), jar);
  answer = { status: 200, body: 'another' };
  await refused(t, find('two'), 'WRONG_JAR', new RegExp(`expected the SHA-256 ${release.sha256}, got ${sha256('another')}: .*set TLA2TOOLS_JAR`));
  t.false(existsSync(join(folder, 'two')));
  answer = { status: 404, body: '' };
  await refused(t, find('three'), 'NO_JAR', /there is no mvn on the path; .*: the server answers 404\): .*set TLA2TOOLS_JAR/);
});

inFolder('the Maven client is asked for the known artifact, before any address', async (t, folder) => {
  const maven = { ...MAVEN, sha256: sha256('by maven\n') };
  command(join(folder, 'bin/mvn'), `for one in "$@"; do case "$one" in -DoutputDirectory=*) out="\${one#*=}";; -Dartifact=*) what="\${one#*=}";; esac; done
[ "$what" = ${MAVEN.artifact} ] && echo 'by maven' > "$out/${MAVEN.file}"`);
  const server = createServer((_, response) => { response.writeHead(404).end(); });
  await new Promise<void>((resolve) => { server.listen(0, '127.0.0.1', resolve); });
  t.teardown(() => server.close());
  const env = { PATH: `${join(folder, 'bin')}:/bin`, XDG_CACHE_HOME: join(folder, 'cache'), TLA2TOOLS_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}/` };
  t.like(await findJar({ maven, env }), { from: 'maven', path: join(folder, 'cache/cutcheck', MAVEN.file) });
  // Where it fails, both problems are told.
  command(join(folder, 'bin/mvn'), 'echo "JAVA_HOME is wrong" >&2; exit 1');
  const first = await cutcheckProcess(['model', 'QuiescenceBarrier'],
    { env: { ...env, XDG_CACHE_HOME: join(folder, 'empty'), TLA2TOOLS_JAR: '' } });
  t.regex(first.stderr, /downloading TLC, once/);
  await refused(t, findJar({ maven, env: { ...env, XDG_CACHE_HOME: join(folder, 'empty') } }), 'NO_JAR', /mvn: JAVA_H/);
  command(join(folder, 'bin/mvn'), String.raw`printf '\033[0m[ERROR] no such artifact\n[ERROR] \n'; exit 1`);
  await refused(t, findJar({ maven, env: { ...env, XDG_CACHE_HOME: join(folder, 'empty') } }), 'NO_JAR', /mvn: no such artifact; http:/);
  writeFileSync(join(folder, 'file'), '');
  command(join(folder, 'bin/mvn'), `for one in "$@"; do case "$one" in -DoutputDirectory=*) echo 'by maven' > "\${one#*=}/${MAVEN.file}";; esac; done`);
  await refused(t, findJar({ maven, env: { ...env, XDG_CACHE_HOME: join(folder, 'file') } }), 'NO_JAR', /cannot be stored in .*: set XDG_CACHE_HOME/);
});

inFolder('TLA2TOOLS_JAR comes first, and may be any build; the commands end with an exit code of their own where there is none', async (t, folder) => {
  const file = join(folder, 'my.jar');
  writeFileSync(file, 'mine');
  t.like(await findJar({ maven: { ...MAVEN, sha256: sha256('mine') }, env: { TLA2TOOLS_JAR: file } }), { from: 'TLA2TOOLS_JAR', path: file });
  t.like(await findJar({ env: { TLA2TOOLS_JAR: file } }), { from: 'TLA2TOOLS_JAR', path: file, sha256: sha256('mine') });
  await refused(t, findJar({ env: { TLA2TOOLS_JAR: `${file}x` } }), 'NO_JAR', /expected a file, got .* which cannot be read/);

  command(join(folder, 'bin/java'), 'echo \'openjdk version "17.0.15"\' >&2');
  for (const name of ['tlc', 'sany', 'pcal']) {
    const run = (env: NodeJS.ProcessEnv): { status: number | null; stdout: string; stderr: string } =>
      spawnSync(process.execPath, [fileURLToPath(new URL(`../../conformance/models/tlc/bin/${name}.js`, import.meta.url)), 'X.tla'], { env, encoding: 'utf8' });
    t.like(run({ PATH: join(folder, 'nothing'), TLA2TOOLS_JAR: file }), { status: EXIT.NO_JAVA, stdout: '' });
    const none = run({ PATH: `${join(folder, 'bin')}:/bin`, TLA2TOOLS_JAR: `${file}x` });
    t.like(none, { status: EXIT.NO_JAR, stdout: '' });
    t.regex(none.stderr, new RegExp(`^${name}: TLA2TOOLS_JAR or --jar: expected a file, .*\n$`));
  }
});

inFolder('without Java, no command starts a download', async (t, folder) => {
  const env = {
    PATH: join(folder, 'nothing'), JAVA_HOME: '', XDG_CACHE_HOME: folder, TLA2TOOLS_JAR: '',
    TLA2TOOLS_URL: 'no address', TLA2TOOLS_1_8_URL: 'no address', COMMUNITY_MODULES_URL: 'no address',
  };
  writeFileSync(join(folder, 'M.tla'), '---- MODULE M ----\n====\n');
  writeFileSync(join(folder, 'M.cfg'), 'INIT Init NEXT Next');
  for (const line of [
    'model install', 'model install --module M.tla --property P', 'check M.tla --distributed localhost',
    'check M.tla --tlc 1.8', 'check M.tla --with community',
  ]) {
    const { code, stderr } = await cutcheckProcess(line.split(' '), { cwd: folder, env });
    t.is(code, EXIT.NO_JAVA, line);
    t.notRegex(stderr, /download/, line);
  }
});

inFolder('of two cached builds the official one wins; a failed download mentions proxies', async (t, folder) => {
  const [maven, release] = [{ ...MAVEN, sha256: sha256('fork') }, { ...RELEASE, sha256: sha256('official') }];
  const env = { PATH: join(folder, 'nothing'), XDG_CACHE_HOME: folder, TLA2TOOLS_URL: 'no address' };
  await refused(t, findJar({ maven, release, env }), 'NO_JAR', /proxy.*NODE_USE_ENV_PROXY/);
  await refused(t, fetched(COMMUNITY, 'no address', { env }), 'NO_JAR', /proxy.*NODE_USE_ENV_PROXY/);
  mkdirSync(join(folder, 'cutcheck'));
  writeFileSync(join(folder, 'cutcheck', MAVEN.file), 'fork');
  t.like(await findJar({ maven, release, env }), { version: MAVEN.version });
  writeFileSync(join(folder, 'cutcheck', RELEASE.file), 'official');
  t.like(await findJar({ maven, release, env }), { version: RELEASE.version });
});

inFolder('tlc checks a PROPERTY with one worker, unless its build is known to be fixed', (t, folder) => {
  command(join(folder, 'bin/java'), 'echo \'openjdk version "17.0.15"\' >&2; echo "$@"');
  mkdirSync(join(folder, 'cutcheck'));
  const files = {
    'own.jar': 'mine', [`cutcheck/${PRE_RELEASE.file}`]: 'newer', 'Live.tla': '', 'Safe.tla': '',
    'Live.cfg': 'SPECIFICATION Spec PROPERTIES Done', 'Safe.cfg': 'INVARIANT Small \\* PROPERTY Done',
    'Both.tla': '---- MODULE Both ----\n====\n---- CONFIG Both ----\nPROPERTY Done\n====\n',
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const tlc = fileURLToPath(new URL('../../conformance/models/tlc/bin/tlc.js', import.meta.url));
  const env = { PATH: `${join(folder, 'bin')}:/bin`, XDG_CACHE_HOME: folder, TLA2TOOLS_JAR: 'own.jar' };
  for (const [given, passed] of [
    ['-workers 2 Live', '-workers 1 Live'],
    ['-workers 1 Live.tla -workers AUTO', '-workers 1 Live.tla -workers 1'],
    ['-workers 4 -config Live Safe', '-workers 1 -config Live Safe'],
    ['-workers 4 Live -dump Safe', '-workers 1 Live -dump Safe'],
    ['-workers 4 -config Both.tla Both', '-workers 1 -config Both.tla Both'],
    ['-workers 4 InALibrary', '-workers 1 InALibrary'],
    ['-workers 4 Safe', '-workers 4 Safe'],
    ['-workers 1 Live', '-workers 1 Live'],
    ['--tlc 1.8 -workers 4 Live', '-workers 4 Live'],
  ] as const) {
    const options = { cwd: folder, env, encoding: 'utf8' } as const;
    const { stdout, stderr } = spawnSync(process.execPath, [tlc, ...given.split(' ')], options);
    t.is(stdout.trim().split('tlc2.TLC ')[1], passed);
    t.is(stderr.startsWith('tlc: using one worker'), !given.endsWith(passed), given);
  }
  return Promise.resolve();
});
