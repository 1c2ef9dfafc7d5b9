/** The many ways to run TLC, and what it says when something is wrong: the real one, on small models that are written here. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { classArchive } from '../../conformance/models/tlc/archive.js';
import { toItf } from '../../conformance/models/tlc/itf.js';
import { findJar } from '../../conformance/models/tlc/jar.js';
import { findJava } from '../../conformance/models/tlc/java.js';
import { runLines } from '../../conformance/models/tlc/process.js';
import { runTlc } from '../../conformance/models/tlc/run.js';
import { distributed } from '../support/only-loopback.js';
import { onLinux } from '../support/on-linux.js';
import { config, COUNTERS, withNamespace, withTlc, write } from '../support/with-tlc.js';

withTlc('Java keeps an archive of the classes in the cache, and starts with it the next time', async (t, folder) => {
  const [java, jar] = await Promise.all([findJava(), findJar()]);
  const run = async (...more: string[]): Promise<readonly string[]> => {
    const archive = await classArchive(java, jar, folder, { XDG_CACHE_HOME: join(folder, 'cache') });
    const { exitCode, stderr } = await runLines(java.command, { args: [...archive.options, ...more, '-cp', jar.path, 'tlc2.TLC', '-h'], onLine: () => undefined });
    // So it ends behind its help.
    t.deepEqual([exitCode, stderr], [1, '']);
    await archive.keep();
    return archive.options;
  };
  t.true((await run()).some((option) => option.startsWith('-XX:ArchiveClassesAtExit=')));
  // Java would not start if the archive did not fit.
  t.true((await run('-Xshare:on')).some((option) => option.startsWith('-XX:SharedArchiveFile=')));
});

withTlc('a property that the first state breaks is violated', async (t, folder) => {
  write(folder, { 'Zero.tla': '---- MODULE Zero ----\nVARIABLE x\nInit == x = 1\nNext == x\' = x\nSpec == Init /\\ [][Next]_x\nZero == x = 0\n====\n', 'Zero.cfg': 'SPECIFICATION Spec\nPROPERTY Zero\n' });
  const result = await runTlc({ module: join(folder, 'Zero.tla'), config: join(folder, 'Zero.cfg'), small: true });
  t.like(result, { verdict: 'violated', problem: null, violated: { kind: 'invariant', name: 'Zero' } });
  t.deepEqual(result.trace?.states.map(({ variables }) => variables), [{ x: 1 }]);
});

withTlc('a temporal property without fairness fails by stuttering; a deadlock is a verdict of its own', async (t, folder) => {
  write(folder, { ...COUNTERS, 'cfg/done.cfg': config('PROPERTY Done\nCHECK_DEADLOCK FALSE'), 'cfg/dead.cfg': config('') });
  const run = (name: string): ReturnType<typeof runTlc> =>
    runTlc({ module: join(folder, 'model/Counters.tla'), config: join(folder, 'cfg', name), include: [join(folder, 'lib')], small: true });
  const done = await run('done.cfg');
  t.like(done, { verdict: 'violated', exitCode: 13, violated: { kind: 'temporal', name: 'Done' } });
  t.deepEqual(done.trace?.lasso, { kind: 'stuttering' });
  const itf = done.trace && toItf(done.trace, 'Counters.tla');
  t.is(itf?.loop, (itf?.states.length ?? 0) - 1);
  const dead = await run('dead.cfg');
  t.like(dead, { verdict: 'deadlock', exitCode: 11, violated: null });
  t.deepEqual(dead.trace?.states.at(-1)?.variables['count'], { a: 3, b: 3 });
});

withTlc('what says nothing about the model is broken, with the reason', async (t, folder) => {
  const run = async (body: string, rest = ''): Promise<unknown> => {
    write(folder, { 'Broken.tla': `---- MODULE Broken ----\nEXTENDS Naturals, TLC\nVARIABLE x\n${body}\n====\n`, 'Broken.cfg': `INIT Init\nNEXT Next\n${rest}\n` });
    const { verdict, violated, problem } = await runTlc({ module: join(folder, 'Broken.tla'), config: join(folder, 'Broken.cfg'), small: true });
    return [verdict, violated, problem];
  };
  t.deepEqual(await run("Init == y = 0\nNext == x' = x"), ['broken', null, "line 4, col 9 to line 4, col 9 of module Broken Unknown operator: `y'."]);
  t.deepEqual(await run("Init == x = 0\nNext == x' = x", 'INVARIANT Foo'),
    ['broken', null, 'The invariant Foo specified in the configuration file is not defined in the specification.']);
  t.deepEqual(await run("Init == x = 0 /\\ x = 1\nNext == x' = x"), ['broken', null, 'no state satisfies the initial predicate, so nothing was checked']);
  t.deepEqual(await run('Init == x = 0\nNext == x\' = (x + 1) % 3\nInv == x < 2 \\/ x = "a"', 'INVARIANT Inv'),
    ['broken', null, 'Evaluating invariant Inv failed. Attempted to check equality of integer 2 with non-integer: "a"']);
  t.deepEqual(await run('Init == x = 0\nNext == x\' = (x + 1) % 3 /\\ Assert(x < 1, "too big")'), ['violated', { kind: 'assertion', name: '"too big"' }, null]);
  // An endless model, and less time than it takes to start.
  write(folder, { 'Broken.cfg': 'INIT Init\nNEXT Next\n' });
  const late = await runTlc({ module: join(folder, 'Broken.tla'), config: join(folder, 'Broken.cfg'), deadlineMs: 50 });
  t.like(late, { verdict: 'broken', exitCode: null, problem: 'TLC was stopped: it did not finish within 50 ms' });
  const abort = new AbortController();
  setTimeout(() => abort.abort(), 50);
  await t.throwsAsync(runTlc({ module: join(folder, 'Broken.tla'), config: join(folder, 'Broken.cfg'), signal: abort.signal }), { any: true, name: 'AbortError' });
});

withTlc('a verdict is that of the model, whatever TLC warns of: assumptions alone, constraints and symmetry beside temporal properties, an old translation', async (t, folder) => {
  const run = async (body: string, cfg: string): Promise<Awaited<ReturnType<typeof runTlc>>> => {
    write(folder, { 'M.tla': `---- MODULE M ----\nEXTENDS Naturals, TLC\n${body}\n====\n`, 'M.cfg': `${cfg}\n` });
    return await runTlc({ module: join(folder, 'M.tla'), config: join(folder, 'M.cfg'), small: true });
  };
  t.like(await run('ASSUME 1 + 1 = 2', ''), { verdict: 'holds', problem: null, generated: 0 });
  t.like(await run('ASSUME 1 + 1 = 3', ''), { verdict: 'broken', exitCode: 10 });
  const ring = "VARIABLE x\nSpec == x = 0 /\\ [][x' = (x + 1) % 5]_x /\\ WF_x(x' = (x + 1) % 5)\nC == x < 10\nLive == []<>(x = 3)\nInv == x < 4";
  const bounded = 'SPECIFICATION Spec\nCONSTRAINT C\nPROPERTY Live';
  const found = await run(ring, `${bounded}\nINVARIANT Inv`);
  t.like(found, { verdict: 'violated', problem: null, violated: { kind: 'invariant', name: 'Inv' } });
  t.regex(found.warnings[0] ?? '', /constraints during liveness checking is dangerous/);
  t.like(await run(ring, bounded), { verdict: 'nothing-found', problem: null, queue: 0 });
  const old = `--algorithm A
variables y = 0;
begin
  L: y := 1;
end algorithm; *)`;
  write(folder, { 'M.tla': `---- MODULE M ----\nEXTENDS Naturals\n(*${old}\n====\n` });
  spawnSync(process.execPath, [fileURLToPath(new URL('../../conformance/models/tlc/bin/pcal.js', import.meta.url)), 'M.tla'], { cwd: folder });
  write(folder, { 'M.tla': readFileSync(join(folder, 'M.tla'), 'utf8').replace('L: y := 1', 'L: y := 2'), 'M.cfg': 'SPECIFICATION Spec\n' });
  const stale = await runTlc({ module: join(folder, 'M.tla'), config: join(folder, 'M.cfg'), small: true });
  t.like(stale, { verdict: 'holds', warnings: ['The PlusCal algorithm in module M has changed since its last translation.'] });
});

withTlc('a part of the states is no proof: simulation and bounded depth find something or nothing', async (t, folder) => {
  write(folder, { ...COUNTERS, 'cfg/small.cfg': config('INVARIANT Small\nCHECK_DEADLOCK FALSE'), 'cfg/none.cfg': config('CHECK_DEADLOCK FALSE') });
  const run = (name: string, ...flags: string[]): ReturnType<typeof runTlc> =>
    runTlc({ module: join(folder, 'model/Counters.tla'), config: join(folder, 'cfg', name), include: [join(folder, 'lib')], small: true, flags });
  t.like(await run('none.cfg', '-simulate', 'num=5', '-depth', '4'), { verdict: 'nothing-found', exitCode: 0, distinct: null });
  t.like(await run('small.cfg', '-simulate', 'num=100', '-depth', '6', '-seed', '7'), { verdict: 'violated', violated: { kind: 'invariant', name: 'Small' } });
  t.like(await run('none.cfg', '-dfid', '2'), { verdict: 'nothing-found', exitCode: 0 });
  // TLC ends with 0 here, and says that no error was found. The first trace is the one that is told.
  const all = await run('small.cfg', '-continue');
  t.like(all, { verdict: 'violated', exitCode: 0, violated: { kind: 'invariant', name: 'Small' } });
  t.is(all.trace?.states.length, 3);
});

withTlc('the commands hand arguments, output and exit code through', async (t, folder) => {
  write(folder, { ...COUNTERS, 'model/Counters.cfg': config('INVARIANT Small'), 'P.tla': '---- MODULE P ----\n(* --algorithm p { { skip; } } *)\n====\n', 'Bad.tla': '---- MODULE Bad ----\nA == = 1\n====\n' });
  const run = (name: string, cwd: string, ...args: string[]): { status: number | null; stdout: string } => spawnSync(process.execPath,
    [fileURLToPath(new URL(`../../conformance/models/tlc/bin/${name}.js`, import.meta.url)), ...args], { cwd: join(folder, cwd), encoding: 'utf8' });
  write(folder, { 'model/Counting.tla': COUNTERS['lib/Counting.tla'] });
  const tlc = run('tlc', 'model', '-tool', '-metadir', join(folder, 'states'), 'Counters.tla');
  t.is(tlc.status, 12);
  t.regex(tlc.stdout, /STARTMSG 2110:1 @!@!@\nInvariant Small is violated/);
  t.is(run('sany', 'model', 'Counters.tla').status, 0);
  t.is(run('sany', '.', 'Bad.tla').status, 255);
  t.is(run('pcal', '.', 'P.tla').status, 0);
  t.regex(readFileSync(join(folder, 'P.tla'), 'utf8'), /BEGIN TRANSLATION/);
  t.true(existsSync(join(folder, 'P.old')));
});

withNamespace('the distributed mode sees the same states, also when a worker is lost on the way', async (t, folder) => {
  write(folder, { ...COUNTERS, 'cfg/large.cfg': config('CHECK_DEADLOCK FALSE').replace('= 3', '= 90') });
  const files = { module: join(folder, 'model/Counters.tla'), config: join(folder, 'cfg/large.cfg'), include: [join(folder, 'lib')] };
  // In place of ssh: it runs the command line here, and kills the Java that it started once that works and enough was seen.
  const shell = join(folder, 'shell');
  writeFileSync(shell, `#!/bin/sh
cd ${folder}; exec 3<&0
sh -c "$2" <&3 >told & pid=$!
while kill -0 $pid 2>/dev/null && ! { [ -e enough ] && grep -q 'threads ready' told; }; do sleep 0.1; done
kill -9 $(cat /proc/$pid/task/$pid/children) && echo "$1" >killed
wait $pid
`);
  chmodSync(shell, 0o755);
  const result = await distributed({
    ...files, hosts: ['localhost', '127.0.0.2'], server: '127.0.0.1', shell: [shell],
    enough: { states: 500, file: join(folder, 'enough') },
  });
  t.is(readFileSync(join(folder, 'killed'), 'utf8'), '127.0.0.2\n');
  const ordinary = await runTlc({ ...files, small: true });
  t.like(result, { verdict: 'holds', problem: null, queue: 0, depth: null, distinct: ordinary.distinct });
  t.is(ordinary.distinct, 1 + 2 * 90 * 91);
});

withNamespace('what the distributed mode would hide is run again', async (t, folder) => {
  write(folder, { ...COUNTERS, 'cfg/small.cfg': config('INVARIANT Small'), 'cfg/none.cfg': config('CHECK_DEADLOCK FALSE') });
  const run = (name: string, hosts = ['localhost', 'localhost']): ReturnType<typeof distributed> => distributed({
    module: join(folder, 'model/Counters.tla'), config: join(folder, 'cfg', name), include: [join(folder, 'lib')], hosts, shell: ['false'],
  });
  const small = await run('small.cfg');
  t.like(small, { verdict: 'violated', problem: null, violated: { kind: 'invariant', name: 'Small' } });
  t.is(small.trace?.states.length, 3);
  t.like(await run('none.cfg', ['elsewhere']), { verdict: 'broken', problem: 'no worker is left (elsewhere: it printed nothing)' });
});


// Only Linux can promise it.
onLinux(withTlc)('TLC ends with the program that runs it, also when a signal ends that one', async (t, folder) => {
  write(folder, {
    'Long.tla': "---- MODULE Long ----\nEXTENDS Naturals\nVARIABLE x\nInit == x = 0\nNext == x' = x + 1\n====\n", 'Long.cfg': 'INIT Init\nNEXT Next\n',
    'caller.mjs': `import { runTlc } from ${JSON.stringify(import.meta.resolve('../../conformance/models/tlc/run.js'))};
      await runTlc({ module: 'Long.tla', config: 'Long.cfg', small: true, onProgress: () => console.log('searches') });`,
  });
  const caller = spawn(process.execPath, ['caller.mjs'], { cwd: folder, stdio: ['ignore', 'pipe', 'inherit'] });
  await once(caller.stdout, 'data');
  const [java = 0] = readFileSync(`/proc/${String(caller.pid)}/task/${String(caller.pid)}/children`, 'utf8').trim().split(' ').map(Number);
  t.true(readFileSync(`/proc/${java}/cmdline`, 'utf8').includes('tlc2.TLC'));
  caller.kill('SIGTERM');
  await once(caller, 'exit');
  // The kernel has sent the signal by now; Java takes a moment to give back its memory. A process without a command line has ended, and waits for its parent.
  const lives = (): boolean => existsSync(`/proc/${java}/cmdline`) && readFileSync(`/proc/${java}/cmdline`, 'utf8') !== '';
  for (let waits = 0; lives() && waits < 500; waits += 1) await after(20);
  t.false(lives());
});
