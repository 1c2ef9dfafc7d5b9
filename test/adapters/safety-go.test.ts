/**
 * The profile `safety` in Go: the example of the kit, the stores in safety-go/stores, and those on etcd's Raft and on
 * hashicorp/raft. Each passes, and a variant with a bug fails with the property that it breaks. Only the example
 * gets the whole suite.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { safetyCases } from '../../conformance/safety/cases/cases.js';
import type { SafetyReport } from '../../conformance/safety/report/report.js';
import { runSafety } from '../../conformance/safety/run.js';
import { connect } from '../support/safety-connection.js';
import { playTranscript, transcript } from '../support/safety-transcript.js';
import { testNeeding } from '../support/with-program.js';

const root = packageRoot();
const home = mkdtempSync(join(tmpdir(), 'cutcheck-safety-go-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const CUTCHECK = join(root, 'dist/conformance/cli/main.js');
const ETCD = join(root, 'conformance/rehearse/examples/go-store');
const HASHICORP = join(root, 'conformance/adapters/safety/hashicorp');
const FIXTURES = join(root, 'test/adapters/safety-go');
const env = { ...process.env, CUTCHECK };
const run = (cwd: string, command: string, ...args: string[]) =>
  spawnSync(command, args, { cwd, env, encoding: 'utf8', maxBuffer: 1 << 26 });

const hasGo = run(root, 'go', 'version').status === 0;
const hasModules = (folder: string) => hasGo && run(folder, 'go', 'mod', 'download').status === 0;

function withGo(there: boolean, title: string, work: (t: ExecutionContext) => void | Promise<void>) {
  testNeeding('Go and its modules', there)(title, work);
}

function done(t: ExecutionContext, folder: string, ...command: [string, ...string[]]) {
  const { error, status, stdout, stderr } = run(folder, ...command);
  t.is(status, 0, `${command.join(' ')}: ${error?.message ?? stdout + stderr}`);
  return stdout;
}

const INIT = join(home, 'init');

/** The kit that `init` writes, beside the sources of a store. */
function project(t: ExecutionContext, name: string, ...sources: string[]) {
  const folder = join(home, name);
  if (!existsSync(INIT)) done(t, home, CUTCHECK, 'init', 'go', INIT, '--profile', 'safety');
  for (const source of sources) cpSync(source, folder, { recursive: true });
  cpSync(join(INIT, 'cutcheck'), join(folder, 'cutcheck'), { recursive: true });
  t.is(done(t, folder, 'gofmt', '-l', '.'), '');
  return folder;
}

function plant(t: ExecutionContext, file: string, right: string, wrong: string) {
  const parts = readFileSync(file, 'utf8').split(right);
  t.is(parts.length, 2, `${file}: expected "${right}" once`);
  writeFileSync(file, parts.join(wrong));
}

/** The command of the program `store` in a folder, with these variables in its environment. */
const storeIn = (folder: string, ...variables: string[]) => ['env', ...variables, join(folder, 'store')];

/** Runs the cases whose ids match, from this process. */
function judge(target: readonly string[], ids: RegExp): Promise<SafetyReport> {
  const cases = new Map([...safetyCases(join(FIXTURES, 'scenarios'))].filter(([id]) => ids.test(id)));
  return runSafety({ target, cases, slow: 10, jobs: 1 });
}

async function passes(t: ExecutionContext, target: readonly string[], ids: RegExp) {
  const report = await judge(target, ids);
  const { verdict, headline, problem, failures } = report;
  t.is(verdict, 'conformant', [headline, problem, ...failures.map(({ check, got }) => `${check}: ${got}`)].join('\n'));
  return report;
}

async function violated(target: readonly string[], ids: RegExp) {
  const { failures } = await judge(target, ids);
  return [...new Set(failures.map(({ property }) => property))];
}

const STALE_WRITE = /is committed with the value of \w+ in plaintext/;

const subtestsOf = (output: string) => Object.fromEntries([...output.matchAll(/--- (\w+): Test\w+\/(\S+)/g)]
  .map(([, result = '', name = '']) => [name, result]));

withGo(hasGo, 'go test passes the example with a subtest for each case, and fails it with no read barrier', (t) => {
  const folder = project(t, 'example', INIT);
  done(t, folder, 'go', 'vet', './...');
  const output = done(t, folder, 'go', 'test', '-v', '.');
  const subtests = subtestsOf(output);
  t.deepEqual(Object.keys(subtests).map((name) => `safety/${name}`).sort(), [...safetyCases().keys()].sort());
  t.like(subtests, { 'leader/unapplied': 'PASS', 'random/seed-100': 'PASS', 'rotation/missed': 'SKIP' });
  t.regex(output, /conformant: go-example, profile safety, \d+ scenarios and \d+ schedules\n/);
  t.like(subtests, { 'leader/stale-write': 'PASS', 'leader/stale-write-unapplied': 'PASS' });
  t.notRegex(output, STALE_WRITE);

  plant(t, join(folder, 'store.go'), 's.raft.Barrier(ctx)', 'ctx.Err()');
  const wrong = run(folder, 'go', 'test', '-v', '-run', 'TestSafety/^leader$/^(change|unapplied)$', '.');
  t.is(wrong.status, 1);
  t.deepEqual(subtestsOf(wrong.stdout), { 'leader/unapplied': 'FAIL', 'leader/change': 'PASS' });
  t.regex(wrong.stdout, / 1\. [^]*Violated "no-plaintext"/);
});

withGo(hasGo, 'the example needs its check of the term, or it commits a stale write', (t) => {
  const folder = project(t, 'example', INIT);
  const staleWrites = () =>
    done(t, folder, 'go', 'test', '-vet=off', '-v', '-run', 'TestSafety/^leader$/^stale-write', '.');
  t.notRegex(staleWrites(), STALE_WRITE);
  plant(t, join(folder, 'store.go'), 's.term != termAtStart', 's.term < termAtStart');
  t.regex(staleWrites(), STALE_WRITE);
});

/** Puts a script in the place of cutcheck. It lists the cases a to d, and then runs these commands. */
function fakeSuite(commands: string) {
  const list = JSON.stringify(['a', 'b', 'c', 'd'].map((name) => ({ id: `safety/${name}` })));
  // Outside the module, like an installed cutcheck: go test ignores changes there.
  const script = join(home, 'suite.sh');
  writeFileSync(script, `#!/bin/sh\nif [ "$1" = list ]; then echo '${list}'; exit; fi\n${commands}\n`, { mode: 0o755 });
  return `CUTCHECK=${script}`;
}

const printing = (report: object) => `cat <<'END'\n${JSON.stringify(report)}\nEND`;

withGo(hasGo, 'go test shows skips, stacks and problems, is never cached, and stops the suite in time', async (t) => {
  const folder = project(t, 'example', INIT);
  const goTest = (commands: string, ...flags: string[]) =>
    run(folder, 'env', fakeSuite(commands), 'go', 'test', '-vet=off', '-v', ...flags, '.');
  const first = goTest(printing({ cases: [
    { id: 'safety/a', verdict: 'passed' },
    { id: 'safety/b', verdict: 'passed', reached: false, missing: 'n2 is elected' },
    { id: 'safety/c', verdict: 'unsupported', needs: 'timers' },
  ] }));
  t.is(first.status, 0);
  t.deepEqual(subtestsOf(first.stdout), { a: 'PASS', b: 'SKIP', c: 'SKIP', d: 'SKIP' });
  t.regex(first.stdout, /did not reach its state \(missing: n2 is elected\)/);
  t.regex(first.stdout, /it needs timers/);

  const failure = { case: 'safety/a', property: 'no-halt', got: 'n1 halts', stack: 'at main.apply (store.go:7)' };
  t.regex(goTest(printing({ failures: [failure] })).stdout, /n1 halts\n\s+at main\.apply \(store\.go:7\)/);

  // A suite that cannot drive the store is a failure, although each subtest is skipped.
  const broken = goTest(printing({ problem: 'open: no key', stack: 'at main.open (store.go:3)' }));
  t.is(broken.status, 1);
  t.regex(broken.stdout, /open: no key\n\s+at main\.open/);

  t.is(goTest('echo $$ > suite.pid; exec sleep 60', '-timeout=4s').status, 1);
  await sleep(100);
  t.throws(() => process.kill(Number(readFileSync(join(folder, 'suite.pid'), 'utf8')), 0), { code: 'ESRCH' });
});

withGo(hasGo, 'a project of 9314957 passes with its own kit, and with the current one', async (t) => {
  const released = join(home, 'released');
  mkdirSync(released);
  done(t, released, 'tar', '-xzf', join(FIXTURES, 'project-9314957.tar.gz'));
  const ids = /^safety\/(snapshot\/relayed|keys\/bit-flip|random\/seed-1)$/;
  const output = done(t, released, 'go', 'test', '-vet=off', '-v', '-run',
    'TestSafety/^(leader|snapshot|keys|random)$/^(stale|relayed|wrong-master-key|bit-flip|seed-[1-3])$', '.');
  t.deepEqual(Object.values(subtestsOf(output)), Array(7).fill('PASS'));

  const renewed = project(t, 'renewed', released);
  done(t, renewed, 'go', 'build', '-o', 'store', '.');
  await passes(t, storeIn(renewed), ids);
});

const hasStores = hasModules(join(FIXTURES, 'stores'));

/** The folder with the program that has all stores of safety-go/stores. */
function stores(t: ExecutionContext) {
  const folder = join(home, 'stores');
  if (existsSync(folder)) return folder;
  project(t, 'stores', INIT, join(FIXTURES, 'stores'));
  done(t, folder, 'go', 'test', '-vet=off', '-c', '-o', 'store', '.');
  return folder;
}

const store = (t: ExecutionContext, name: string, ...variables: string[]) =>
  storeIn(stores(t), `STORE=${name}`, ...variables);

withGo(hasStores, 'child processes, an open iterator and a panic under a lock accuse no store', async (t) => {
  await passes(t, store(t, 'ordinary'), /^safety\/keys\/(bit-flip|wrong-master-key)$/);
});

withGo(hasStores, 'the kit names a goroutine that never blocks', async (t) => {
  // The suite would wait for its time limit, and then quote this line as the last on stderr.
  const child = spawn('env', store(t, 'spins').slice(1));
  t.teardown(() => void child.kill());
  child.stdin.write(`${JSON.stringify({ id: 1, op: 'hello', args: { dataRoot: home, kek: '00'.repeat(32) } })}\n`);
  const [said] = await once(child.stderr.setEncoding('utf8'), 'data') as [string];
  t.regex(said, /\nthe store is not idle: goroutine \d+ \[runnable\] in \S+\.spin \(ordinary_test\.go:\d+\)\n$/);
});

withGo(hasStores, 'a panic leads to its line', async (t) => {
  const { problem, stack } = await judge(store(t, 'panics-in-open'), /cutover\/no-faults/);
  t.regex(problem ?? '', /open: no configuration/);
  t.regex(stack ?? '', /^\s*at \S+ \(\S+\/ordinary_test\.go:\d+\)/);

  const { failures: [failure] } = await judge(store(t, 'panics-in-write'), /cutover\/no-faults/);
  t.regex(failure?.got ?? '', /assignment to entry in nil map/);
  t.regex(failure?.stack ?? '', /^\s*at \S+\(\*nilMap\)\.Write \(\S+\/ordinary_test\.go:\d+\)$/);
});

/** What the runner learns when n1 is elected. A hang takes 4 s. */
async function electionIn(t: ExecutionContext, target: readonly string[]): Promise<string> {
  const { connection } = await connect(t, target, { slow: 0.4 });
  const response = await connection.request('role', { is: 'leader', term: '1' }, 'n1');
  return 'stopped' in response ? response.stopped : 'ok';
}

withGo(hasStores, 'a failure quotes the cause of log.Fatal or a panic, and names a blocked goroutine', async (t) => {
  await Promise.all(Object.entries({
    'exits': /exited with code 1; last on stderr: the index is damaged$/,
    'panics-with-entry': /^cannot decrypt: no such key$/,
    'panics-with-struct': /\{Index:7\}$/,
    'deadlocks': /the store does not return: goroutine 1 \[\S+\] in \S+\.lockTwice \(failures_test\.go:\d+\)$/,
    'sleeps': /did not answer "role" .* does not return: goroutine 1 \[sleep\] in \S+ \(failures_test\.go:\d+\)$/,
  }).map(async ([name, cause]) => t.regex(await electionIn(t, store(t, name)), cause)));
});

withGo(hasStores, 'a Digester may have no digest now, halts at an error, and must return text', async (t) => {
  const open = (answer: string) => connect(t, store(t, 'digests', `DIGEST=${answer}`));
  const { safety, digest } = await open('none');
  t.true(safety.digests);
  t.like(await digest(), { ok: { pending: [], digest: undefined } });
  t.like(await (await open('error')).digest(), { stopped: 'the keyring is closed' });
  await t.throwsAsync((await open('bytes')).digest, { message: /digest: expected UTF-8 text, got other bytes/ });
});

withGo(hasStores, 'the kit reproduces the transcript of callbacks', async (t) => {
  for (const kind of ['basic', 'library'] as const) {
    t.deepEqual(await playTranscript(kind, store(t, kind)), transcript[kind]);
  }
});

withGo(hasStores, 'a store that forwards writes passes with ReadIndex and dropped proposals', async (t) => {
  await passes(t, store(t, 'forwards'), /^safety\/(forward\/(unapplied|partition)|drop\/write|appended\/write)$/);
});

withGo(hasStores, 'a store that encrypts its write-ahead log passes, and its bugs fail', async (t) => {
  const always = await passes(t, store(t, 'wal-always'), /^safety\/(snapshot\/relayed|keys\/.*|random\/seed-[1-3])$/);
  const upgraded = await passes(t, store(t, 'wal-by-configuration'), /upgrade-0\/(rolling|old-snapshot)$|seed-[1-3]$/);
  for (const { properties } of [always, upgraded]) {
    t.like(properties.find(({ property }) => property === 'no-plaintext'), { verdict: 'held' });
  }
  t.deepEqual(await violated(store(t, 'wal-always', 'BUG=plaintext-snapshot'), /snapshot\/own$/), ['no-plaintext']);
  t.deepEqual(await violated(store(t, 'wal-by-configuration', 'BUG=refuses-old-records'), /0\/rolling$/), ['no-halt']);
});

const minor = Number(/go1\.(\d+)/.exec(hasGo ? run(root, 'go', 'version').stdout : '')?.[1]);
const SYNCTEST = "under testing/synctest, real timers run on the suite's clock";
if (hasGo && minor < 25) test.skip(`${SYNCTEST} (not run: it needs Go 1.25)`, () => {});
else {
  withGo(hasStores, SYNCTEST, (t) => {
    const output = done(t, stores(t), './store', '-test.v', '-test.run', 'TestTimers/^leader$/^change$');
    t.deepEqual(subtestsOf(output), { 'leader/change': 'PASS' });
  });
  withGo(hasStores, 'under testing/synctest, a hang names the goroutine that stops the clock', async (t) => {
    const said = await electionIn(t, [join(stores(t), 'store'), '-test.run', 'TestStoppedClock']);
    t.regex(said, /in \S+\.awaitLock \(synctest_test\.go:\d+\)\. .* waits for a mutex stops the clock, .* no fault/);
  });
}

withGo(hasModules(ETCD), "the store on etcd's Raft passes, and halts if it keeps a rolled-back cutover", async (t) => {
  const folder = project(t, 'etcd', ETCD, join(root, 'test/adapters/go-kit/go-store-safety'));
  const bug = 'if entry.Index <= l.cutover && os.Getenv("BUG") == "" {';
  plant(t, join(folder, 'log.go'), 'if entry.Index <= l.cutover {', bug);
  done(t, folder, 'go', 'test', '-vet=off', '-c', '-o', 'store', '.');
  await passes(t, storeIn(folder), /^safety\/(appended\/rollback|restart\/all|keys\/.*|random\/seed-[1-3])$/);
  t.deepEqual(await violated(storeIn(folder, 'BUG=1'), /^safety\/appended\/rollback$/), ['no-halt']);
});

/** The example on hashicorp/raft with the variants of safety-go/hashicorp, built for the suite and for the library. */
function hashicorp(t: ExecutionContext) {
  const folder = join(home, 'hashicorp');
  if (existsSync(folder)) return folder;
  project(t, 'hashicorp', HASHICORP, join(FIXTURES, 'hashicorp'));
  for (const [file, right, wrong] of [
    ['fsm.go', 'type FSM struct {', 'type FSM struct {\nadditions'],
    ['fsm.go', 'func (f *FSM) Apply(', 'func (f *FSM) exampleApply('],
    ['fsm.go', 'func (f *FSM) Snapshot(', 'func (f *FSM) exampleSnapshot('],
    ['fsm.go', 'func (f *FSM) Restore(', 'func (f *FSM) exampleRestore('],
    ['store.go', 'if !s.FSM.encrypts() {\n\t\tif err', 'if s.FSM.needsBarrier() {\n\t\tif err'],
    ['store.go', 's.FSM.mutex.RLock()', 'if variant != "" { return s.put(key, value) }\ns.FSM.mutex.RLock()'],
    ['adapter/main.go', 'return node{', 'go fsm.Watch(library.LeaderCh())\nreturn node{'],
    ['adapter/main.go', 'cutcheck.Main(adapter)', 'cutcheck.Main(withReleases(adapter))'],
  ] as const) plant(t, join(folder, file), right, wrong);
  done(t, folder, 'go', 'build', '-o', 'store', './adapter');
  done(t, folder, 'go', 'test', '-vet=off', '-c', '-o', 'real', '.');
  return folder;
}

const onLibrary = (folder: string, variant: string, tests: string) =>
  run(folder, 'env', `VARIANT=${variant}`, './real', '-test.v', '-test.run', tests);

const hasHashicorp = hasModules(HASHICORP);

withGo(hasHashicorp, 'the store on hashicorp/raft passes on the library and under the suite', async (t) => {
  const folder = hashicorp(t);
  const { status, stdout } = onLibrary(folder, '', '.');
  t.is(status, 0, stdout);
  t.regex(stdout, /--- PASS: TestCutoverOnTheRealLibrary/);
  await passes(t, storeIn(folder), /^safety\/(late-\w+\/(installed|unapplied)|keys\/.*|random\/seed-[1-3])$/);
  t.deepEqual(await violated(storeIn(folder, 'VARIANT=returns-error'), /keys\/bit-flip/), ['integrity']);
});

withGo(hasHashicorp, 'the Barrier of hashicorp/raft keeps a stale write from committing in plaintext', async (t) => {
  const report = await passes(t, storeIn(hashicorp(t)), /^safety\/leader\/stale-write/);
  t.deepEqual(report.cases.map(({ verdict, reached }) => verdict === 'passed' && reached !== false), [true, true]);
  t.is(report.case_notes, undefined);
});

withGo(hasHashicorp, 'after an error from Restore the leader tries again, and at a start it is a halt', async (t) => {
  const folder = hashicorp(t);
  const { status, stdout, stderr } = onLibrary(folder, 'restores-on-retry', 'CutoverOnTheRealLibrary');
  t.is(status, 0, stdout);
  t.regex(stderr, /Restore refuses/);
  await passes(t, storeIn(folder, 'VARIANT=restores-on-retry'), /^safety\/snapshot\/overwritten$/);

  const failureIn = async (id: RegExp) => (await judge(storeIn(folder, 'VARIANT=never-restores'), id)).failures[0];
  const lasting = await failureIn(/^safety\/snapshot\/across-the-cutover$/);
  t.is(lasting?.property, 'progress');
  t.regex(lasting?.got ?? '', /keeps refusing the snapshot of n\d: the key service does not answer$/);
  const atStart = await failureIn(/^safety\/snapshot\/own$/);
  t.is(atStart?.property, 'no-halt');
  t.regex(atStart?.got ?? '', /halts at its start: it refuses its own snapshot: the key service does not answer$/);
});

withGo(hasHashicorp, 'the library keeps a refused snapshot, which a start must restore', async (t) => {
  const folder = hashicorp(t);
  const id = /^safety\/upgrade-0\/new-snapshot-then-restart$/;
  const { failures: [failure] } = await judge(storeIn(folder, 'VARIANT=new-format'), id);
  t.regex(failure?.got ?? '', /^n3 halts at its start: its library has saved a snapshot that it refuses/);
  await passes(t, storeIn(folder, 'VARIANT=same-format'), id);
  // This node is upgraded before it restarts, and then starts from the snapshot that it had refused.
  await passes(t, storeIn(folder, 'VARIANT=new-format'), /^safety\/upgrade-0\/new-snapshot$/);
  // This one falls back on its own snapshot, which the real library keeps only for fewer refusals than `retain`.
  await passes(t, storeIn(folder, 'VARIANT=new-format'), /refused-after-an-own-snapshot$/);
});

for (const [variant, ids] of [
  ['lock-across-apply', /pending-under-a-lock$|drop\/write$/],
  ['response', /^safety\/(write\/concurrent|batch\/at-the-leader)$/],
  ['locked-snapshot', /^safety\/late-snapshot\/(across-a-rotation|crash)$/],
  ['ordered', /pending-under-a-lock$/],
] as const) {
  withGo(hasHashicorp, `the variant ${variant} passes on hashicorp/raft and under the suite`, async (t) => {
    const folder = hashicorp(t);
    const { status, stdout } = onLibrary(folder, variant, 'SlowPersist|LateLeaderCh');
    t.is(status, 0, stdout);
    await passes(t, storeIn(folder, `VARIANT=${variant}`), ids);
  });
}

for (const [variant, realTest, realFailure, id, property] of [
  ['lazy-snapshot', 'SlowPersist', /authentication failed/, /late-snapshot\/across-a-rotation$/, 'no-divergence'],
  ['leader-channel', 'LateLeaderCh', /after the cutover in plaintext/, /late-leadership\/unapplied$/, 'no-plaintext'],
] as const) {
  withGo(hasHashicorp, `the variant ${variant} fails on hashicorp/raft and under the suite`, async (t) => {
    const folder = hashicorp(t);
    const { stdout, stderr } = onLibrary(folder, variant, realTest);
    t.regex(stdout + stderr, realFailure);
    t.deepEqual(await violated(storeIn(folder, `VARIANT=${variant}`), id), [property]);
  });
}
