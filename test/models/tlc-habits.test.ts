/** What users of TLC bring along: refinements, comments and ALIAS in configurations, libraries, runtimes, clusters. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { chmodSync, copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import { MODULES } from '../../conformance/models/models.js';
import { configText, readConfig } from '../../conformance/models/tlc/config.js';
import { findJar } from '../../conformance/models/tlc/jar.js';
import { findJava } from '../../conformance/models/tlc/java.js';
import { COMMUNITY, PRE_RELEASE } from '../../conformance/models/tlc/libraries.js';
import { mutantCommand } from '../../conformance/selftest/listed-mutants.js';
import { jarOf } from '../support/jar-file.js';
import { ALONE } from '../support/only-loopback.js';
import { blocksOf } from '../support/page-blocks.js';
import { terminal } from '../support/terminal.js';
import { withNamespace, withTlc, write } from '../support/with-tlc.js';
import { COMMAND } from '../tools/kills/process.js';

/** Standard error, standard output and the exit code, in one text. */
function run(cwd: string, [program = '', ...args]: readonly string[], env: NodeJS.ProcessEnv = {}): string {
  const all = { ...process.env, GITHUB_ACTIONS: '', ...env };
  const { status, stdout, stderr } = spawnSync(program, args, { cwd, encoding: 'utf8', env: all });
  return `${stderr}${stdout}exit ${String(status)}`;
}
const cutcheck = (line: string): string[] => [process.execPath, COMMAND, ...line.split(' ')];

const COUNT = String.raw`---- MODULE Count ----
EXTENDS Naturals
CONSTANT Limit
VARIABLE x
Next == x < Limit /\ x' = x + 1
Spec == x = 0 /\ [][Next]_x /\ WF_x(Next)
Small == x <= Limit
Ends == <>(x = Limit)
Never == <>(x > Limit)
Shown == [double |-> 2 * x]
====
`;
const BASE = 'SPECIFICATION Spec\nCONSTANT Limit = 2\n';

/** Writes `bin/java`, which runs a shell line and then the real Java with these options. */
async function javaIn(folder: string, line: string, options = ''): Promise<void> {
  const real = spawnSync('sh', ['-c', 'command -v "$0"', (await findJava()).command], { encoding: 'utf8' }).stdout;
  write(folder, { 'bin/java': `#!/bin/sh\n${line}\nexec '${real.trim()}' ${options} "$@"\n` });
  chmodSync(join(folder, 'bin/java'), 0o755);
}

withTlc('--property takes a refinement, and decides the kind of a property by its level', async (t, folder) => {
  write(folder, {
    'Mine.tla': String.raw`---- MODULE Mine ----
EXTENDS DispatchRefinement
X == Abstract!Spec
Text == "[]" # "<>"
Step == deaths' = deaths
====
`,
  });
  const ask = (more: string): string => run(folder, cutcheck(`model cutover --module Mine.tla --property ${more}`));
  t.regex(ask('X --bound terms=1'), /^cutover, repaired: holds in all [^]*exit 0$/);
  t.regex(ask('X --design proposal'), /^cutover, proposal: breaks X in \d+ steps\n.*\nchecker: .*\nexit 1$/m);
  t.regex(ask('Text --config'), /^SPECIFICATION Spec\n[^]*\nINVARIANT Text\n/);
  t.regex(ask('Step'), /got the action Step; define \[\]\[Step\]_vars\n[^]*exit 2$/);
});

withTlc("an edited module gets neither the bundled model's advice nor its scenario", async (t, folder) => {
  const bundled = readFileSync(join(MODULES, 'Dispatch.tla'), 'utf8');
  const ask = (more: string): string => run(folder, cutcheck(`model dispatch --module Dispatch.tla ${more}`));
  write(folder, { 'Dispatch.tla': bundled });
  const holds = ask('--drop strict-greater --bound forms=plain');
  const refused = ask('--drop drain');
  t.regex(holds, /holds in all [^]*exit 0$/);
  t.regex(refused, /expected a rule that Dispatch\.tla [^]*exit 2$/);
  t.notRegex(holds + refused, /cutcheck model \w/);

  const scenario = ask('--drop strict-greater --to-scenario');
  t.regex(scenario, /"title": "A counterexample of your model Dispatch\.tla without strict-greater, [^]*exit 1$/);

  const forget = String.raw`Forget(n) == node' = [node EXCEPT ![n].recorded = None]
  /\ UNCHANGED <<leaders, terms, log, call, committed, deaths>>
Next ==
    \/ \E n \in Node : Forget(n)`;
  write(folder, { 'Dispatch.tla': bundled.replace(/^Next ==/m, forget) });
  t.regex(ask('--to-scenario'), /--to-scenario: expected .* got others from Dispatch\.tla[^]*exit 2$/);
});

withTlc('a counterexample that ends without a leader becomes a scenario', async (t, folder) => {
  const printed = run(folder, cutcheck('model cutover --drop startup-init --to-scenario'));
  write(folder, { 'mine/from-models/startup-init.json': printed.replace(/exit 1$/, '') });
  const play = cutcheck('run --scenarios mine --run extra/** --jobs 1 --slow 10');
  t.regex(run(folder, play), /exit 0$/);
  t.regex(run(folder, [...play, '--', ...mutantCommand('without-startup-init')]), /FAIL [^]*exit 1$/);
});

withTlc('the default search of keys catches a nonce counter that never advances', async (t, folder) => {
  const bundled = readFileSync(join(MODULES, 'Keys.tla'), 'utf8');
  write(folder, { 'Keys.tla': bundled.replace('![n].counted = @ + 1', '![n].counted = @') });
  t.regex(run(folder, cutcheck('model keys --module Keys.tla --workers 1')), /breaks nonce-once [^]*exit 1$/);
});

withTlc('cutover takes I11 and I12, and they can fail there', async (t, folder) => {
  const ask = (more: string): string => run(folder, cutcheck(`model cutover --property ${more}`));
  t.regex(ask('I12 --bound proposals=0'), /^cutover, repaired: holds in all [^]*exit 0$/);
  t.regex(ask('I12 --drop honest-outcomes'), /breaks I12 in \d+ steps\n.*\n.*\nchecker: .*\nexit 1$/);
  t.regex(ask('I11 --drop apply-installs-wrap'), /breaks I11 in \d+ steps\n.*\n.*\nchecker: .*\nexit 1$/);
});

withTlc('an answer without coverage says so, and --coverage adds it', async (t, folder) => {
  const ask = (more: string): string => run(folder, cutcheck(`model members --bound nodes=1 ${more}`));
  t.regex(ask('--workers 1'), /actions were not counted; --coverage lists/);
  t.regex(ask('--workers 1 --coverage'), /^members, repaired: holds .*\n(.*\n){4}never happened: Add/);
  t.regex(ask('--simulate 1 --coverage'), /--coverage: it needs a full search[^]*exit 2$/);
});

test('a comment in a configuration may follow a word directly, and may be nested', (t) => {
  const text = 'PROPERTIES A B\\* C\nINVARIANT D(* E (* F *) G *)H\nCONSTANT s = "\\* (*"\nCHECK_DEADLOCK FALSE\\* I';
  t.is(configText(readConfig(text)), 'PROPERTY A B\nINVARIANT D H\nCONSTANT s = "\\* (*"\nCHECK_DEADLOCK FALSE\n');
});

withTlc('a property before a comment is named, and ALIAS names the TLC that it needs', async (t, folder) => {
  const check = (text: string): string => {
    write(folder, { 'Count.tla': COUNT, 'Count.cfg': text });
    return run(folder, cutcheck('check Count.tla'));
  };
  t.regex(check(`${BASE}PROPERTIES Ends Never\\* a comment\nCHECK_DEADLOCK FALSE\\* too\n`), /: breaks Never after /);
  // TLC fails differently after each of these.
  for (const before of ['', 'INVARIANT Small\n', 'CHECK_DEADLOCK FALSE\n']) {
    t.regex(check(`${BASE}${before}ALIAS Shown\n`), /no result: .*\(ALIAS needs TLC 1\.8: try --tlc 1\.8\).*\nchecker: TLC .*\nexit 6$/);
  }
});

withTlc('--with community chooses TLC 1.8 and says so, unless a jar is named', async (t, folder) => {
  // The stand-in for the modules needs something that only the stand-in for TLC 1.8 has.
  const modules = jarOf({ 'Extra.tla': '---- MODULE Extra ----\nEXTENDS Newer\n====\n' });
  const newer = jarOf({
    'META-INF/MANIFEST.MF': 'Manifest-Version: 1.0\nClass-Path: ../older.jar\n',
    'Newer.tla': '---- MODULE Newer ----\nEXTENDS Naturals\n====\n',
  });
  const libraries = import.meta.resolve('../../conformance/models/tlc/libraries.js');
  write(folder, {
    'Count.tla': COUNT.replace('Naturals', 'Extra'), 'Count.cfg': `${BASE}CHECK_DEADLOCK FALSE\n`,
    'cutcheck/pin.mjs': `import { COMMUNITY } from '${libraries}';
      COMMUNITY.sha256 = '${createHash('sha256').update(modules).digest('hex')}';`,
  });
  writeFileSync(join(folder, 'cutcheck', COMMUNITY.file), modules);
  writeFileSync(join(folder, 'cutcheck', PRE_RELEASE.file), newer);
  copyFileSync((await findJar()).path, join(folder, 'older.jar'));
  const pin = pathToFileURL(join(folder, 'cutcheck/pin.mjs')).href;
  const env = { XDG_CACHE_HOME: folder, TLA2TOOLS_JAR: '', NODE_OPTIONS: `--import=${pin}` };
  const tlc = [process.execPath, fileURLToPath(new URL('../../conformance/models/tlc/bin/tlc.js', import.meta.url))];
  const says = /--with community: using TLC 1\.8/;
  for (const command of [cutcheck('check'), tlc]) {
    const chosen = run(folder, [...command, 'Count.tla', '--with', 'community'], env);
    t.regex(chosen, says);
    t.regex(chosen, /\b3 distinct states[^]*exit 0$/);
    const named = command === tlc
      ? run(folder, [...command, 'Count.tla', '--with', 'community'], { ...env, TLA2TOOLS_JAR: 'older.jar' })
      : run(folder, [...command, 'Count.tla', '--with', 'community', '--jar', 'older.jar'], env);
    t.notRegex(named, says);
    t.regex(named, /Cannot find source file for module Newer/);
  }
});

withTlc('Java without a class-data archive works, and one that cannot start is quoted', async (t, folder) => {
  write(folder, { 'Count.tla': COUNT, 'Count.cfg': `${BASE}CHECK_DEADLOCK FALSE\n` });
  const env = { JAVA_HOME: folder, XDG_CACHE_HOME: folder, TLA2TOOLS_JAR: (await findJar()).path };
  // Like a runtime from jlink, it loads no base archive.
  await javaIn(folder, '', '-Xshare:off');
  t.regex(run(folder, cutcheck('check Count.tla'), env), /^Count\.tla: holds · 3 distinct states/);
  await javaIn(folder, '[ "$1" = -version ] || { echo "Error occurred during initialization of VM"; exit 1; }');
  t.regex(run(folder, cutcheck('check Count.tla'), env), /exit code 1: Error occurred during initialization of VM/);
});

const PAGE = blocksOf('docs/tlc.md');

function followExamples(t: ExecutionContext, folder: string, distributed: boolean): void {
  for (const { mark, text } of PAGE) if (mark.startsWith('save as ')) write(folder, { [mark.slice(8)]: text });
  const env = { ...terminal(join(folder, 'npm')), GITHUB_ACTIONS: '' };
  const steps = PAGE.filter(({ text }) => text.includes('--distributed') === distributed)
    .flatMap(({ text }) => text.split(/^\$ /m).slice(1));
  t.true(steps.length > 0);
  const untimed = (text: string): string => text.replace(/ · [\d.]+ s$|exit \d+$/gm, '');
  for (const [command = '', ...shown] of steps.map((step) => step.split('\n'))) {
    const printed = run(folder, [...distributed ? ['unshare', ...ALONE] : [], 'sh', '-c', command], env);
    t.is(untimed(printed), untimed(shown.join('\n')), command);
  }
}

withTlc('the example of docs/tlc.md prints what the page shows', async (t, folder) => followExamples(t, folder, false));
withNamespace('so does its distributed example', async (t, folder) => followExamples(t, folder, true));

withNamespace('the server and all workers of distributed TLC get the chosen jar and libraries', async (t, folder) => {
  write(folder, {
    'Count.tla': COUNT.replace('Naturals', 'InFolder, InJar'),
    'Count.cfg': `\ufeff${BASE}INVARIANT Small\nCHECK_DEADLOCK FALSE\\* a comment\n`, 'stuck.cfg': BASE,
    'my lib/InFolder.tla': '---- MODULE InFolder ----\nEXTENDS Naturals\n====\n', 'my lib/a/Override.class': 'bytes',
    'bin/ssh': '#!/bin/sh\ncd / && exec sh -c "$2"\n',
  });
  chmodSync(join(folder, 'bin/ssh'), 0o755);
  const library = jarOf({ 'InJar.tla': '---- MODULE InJar ----\n====\n' });
  const own = Buffer.concat([readFileSync((await findJar()).path), Buffer.from('\n')]);
  writeFileSync(join(folder, 'library.jar'), library);
  writeFileSync(join(folder, 'own.jar'), own);
  // Each Java notes its main class, and the size of each jar and class on its class path.
  await javaIn(folder, String.raw`(while [ $# -gt 0 ] && [ "$1" != -cp ]; do shift; done; [ $# = 0 ] && exit; IFS=:
    sizes=$(find $2 -name '*.jar' -printf ' %s' -o -name '*.class' -printf ' %s')
    echo "$3$sizes" >> '${folder}/started')`);
  const env = { JAVA_HOME: folder, PATH: `${join(folder, 'bin')}${delimiter}${process.env['PATH'] ?? ''}` };
  const check = (more: string): string => run(folder, [
    'unshare', ...ALONE, ...cutcheck(`check Count.tla --jar own.jar --lib library.jar ${more}`), '--lib', 'my lib',
  ], env);
  // One run for each kind of worker: with two, the search could end before the second has started.
  for (const host of ['localhost', '127.0.0.2']) {
    write(folder, { started: '' });
    t.regex(check(`--distributed ${host}`), /^Count\.tla: holds · 3 distinct states/);
    t.deepEqual(readFileSync(join(folder, 'started'), 'utf8').trim().split('\n'),
      ['TLCServer', 'TLCWorker'].map((main) => `tlc2.tool.distributed.${main} ${own.length} ${library.length} 5`));
  }
  t.regex(check('--distributed localhost --config stuck.cfg'), /x: 1 → 2\nCount\.tla: deadlock.*\nchecked: no invariant or property\nthe search is incomplete.*\nchecker: TLC .*\nexit 1$/);
});

withNamespace('distributed TLC refuses what it cannot do', async (t, folder) => {
  write(folder, { 'Count.tla': COUNT, 'Count.cfg': BASE });
  const check = (more: string): string => run(folder, ['unshare', ...ALONE, ...cutcheck(`check Count.tla ${more}`)]);
  t.regex(check('--distributed localhost --for 1s'), /leave out --for\n[^]*exit 2$/);
  t.regex(check('--distributed localhost --workers auto'), /leave out --workers auto\n[^]*exit 2$/);
  t.regex(check('--distributed localhost,-v'), /expected a host name or address, or USER@HOST, got "-v"\n[^]*exit 2$/);
});
