/** `--crash all` under the profile `safety`: it finds what only a crash shows, and accuses no correct store. */
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { runSuite } from '../../conformance/index.js';
import { safetyReferenceCommand } from '../../conformance/driver/process/bundled.js';
import { safetyCases } from '../../conformance/safety/cases/cases.js';
import type { Script } from '../../conformance/safety/cases/play.js';
import { inTurns } from '../../conformance/safety/crash/selection.js';
import { safetyJunit } from '../../conformance/safety/report/page.js';
import { failureLines, safetyExitCode, safetyReport } from '../../conformance/safety/report/report.js';
import type { SafetyFailure, SafetyReport } from '../../conformance/safety/report/report.js';
import { runSafety, type SafetyRun } from '../../conformance/safety/run.js';
import { withStrace } from '../support/strace.js';
import { checkStates } from './crash-states/check.js';
import { stateFile } from './crash-states/stores.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-crash-states-'));
// Only the model needs the fsyncs, and in memory they cost nothing.
if (existsSync('/dev/shm')) process.env['TMPDIR'] = '/dev/shm';
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const cases = safetyCases();
const [CUTOVER, INSTALL, OWN_SNAPSHOT] = ['cutover/no-faults', 'snapshot/across-the-cutover', 'snapshot/own'];
const served = (...args: string[]): string[] =>
  [process.execPath, join(packageRoot(), 'dist/test/safety/crash-states/serve.js'), ...args];
const store = (variant: string): string[] => served(variant.startsWith('own') ? 'ownFiles' : 'stateFile', variant);

/** The control runs play no part here, so all stores share those of the first. */
const memo = {};
const judged = (target: readonly string[], id: string, states: number, more: Partial<SafetyRun> = {}) => runSafety({
  target, cases, selected: new Set([`safety/${id}`]), crashStates: { states }, jobs: 1, slow: 10, failFast: true,
  memo, ...more,
});
const told = ({ failures }: SafetyReport): string => failures.flatMap(failureLines).join('\n');

/** It ends the run before the shrinking, which takes most of the time. */
async function firstFailure(target: readonly string[], id: string): Promise<SafetyFailure> {
  const abort = new AbortController();
  let found: SafetyFailure | undefined;
  const onFailure = (failure: SafetyFailure): void => {
    found = failure;
    abort.abort();
  };
  const end: unknown = await judged(target, id, 200, { signal: abort.signal, onFailure }).catch((error) => error);
  if (found === undefined) throw end instanceof Error ? end : new Error('no crash state has failed');
  return found;
}

function passes(t: ExecutionContext, report: SafetyReport): void {
  t.is(report.verdict, 'conformant', report.problem ?? told(report));
  t.true((report.crash_states?.checked ?? 0) > 0, report.not_tested.join('\n'));
}

/** Variant, scenario, the check that fails, and what its counterexample says. */
const FAULTS: readonly (readonly [string, string, RegExp, RegExp])[] = [
  ['no-fsync', CUTOVER, /^power-loss\/.*no-halt/, /The file state lacks an fsync, and (is empty|has \d+ of \d+ bytes)/],
  ['applied-ahead', CUTOVER, /^power-loss\/.*no-divergence/, /state lacks an fsync/],
  ['cutover-in-second-file', CUTOVER, /^crash\/apply\/no-plaintext/, /crashes while it applies entry \d, after /],
  ['plaintext-temporary-file', CUTOVER, /^crash\/apply\/no-plaintext/,
    /after the write to plain and before the removal/],
  ['pointer-unsynced', OWN_SNAPSHOT, /^power-loss\/.*no-halt/, /state lacks an fsync/],
  ['own-log-unsynced', CUTOVER, /^power-loss\/.*no-lost-write/,
    /log lacks an fsync[^]*has lost entry \d from its own log/],
  ['own-torn-tail', CUTOVER, /^power-loss\/append\/no-halt/, /The file log lacks an fsync, and has \d+ of \d+ bytes/],
  ['own-install-in-two-steps', INSTALL, /^crash\/install\/no-halt/, /installs the snapshot[^]*then refuses to start/],
];

for (const [variant, id, check, words] of FAULTS) {
  withStrace(`a crash state shows the fault ${variant}`, async (t) => {
    const failure = await firstFailure(store(variant), id);
    t.regex(failure.check.replace('safety/', ''), check);
    t.regex(failureLines(failure).join('\n'), words);
  });
}

// A crash before the reply loses compacted entries instead, and may come first.
withStrace('a crash state shows the fault own-snapshot-unsynced', async (t) => {
  const lost = /^safety\/power-loss\/.*no-lost-write.*snapshot lacks.*lost its own snapshot/;
  const { failures } = await checkStates(store('own-snapshot-unsynced'), [OWN_SNAPSHOT], { states: 200 }, lost);
  t.regex(failures.at(-1) ?? '', lost);
});

for (const [variant, id, states, what] of [
  ['lazy', OWN_SNAPSHOT, 20, 'loses what Raft replays'],
  ['counter', CUTOVER, 12, 'syncs its nonce counter'],
  ['pointer', OWN_SNAPSHOT, 12, 'has a snapshot that points at synced files'],
  ['saved-before-restore', INSTALL, 30, 'relies on a library that saves a snapshot before the restore'],
  ['socket', CUTOVER, 4, 'has a Unix socket in its directory'],
  ['absolute-path', CUTOVER, 4, 'keeps its own path in a file'],
  ['own', INSTALL, 44, 'keeps log and snapshot, and cuts a torn tail off'],
  ['own-lazy-snapshot', OWN_SNAPSHOT, 30, 'may lose a snapshot while its log has the entries'],
] as const) {
  withStrace(`a correct store passes that ${what}`, async (t) => {
    const report = await judged(store(variant), id, states);
    passes(t, report);
    t.is(report.crash_states?.checked, states);
    t.false(report.notes.join().includes('No data at stake'));
  });
}

withStrace('among unsynced files, the counterexample names the one that matters', async (t) => {
  const report = await judged(store('counter-unsynced'), CUTOVER, 200);
  t.regex(told(report), /The file counter lacks an fsync[^]*reuse a key stream/);
  t.notRegex(told(report), /(state|tmp) lacks|did not repeat/);
});

withStrace('a store with ownSnapshot may recover an index before the no-op in which its snapshot ends', async (t) => {
  const script: Script = { title: 'A snapshot ends in a no-op', steps: [
    { on: 'n1', op: 'elect' }, { on: 'n1', op: 'write', retry: true }, { on: 'n2', op: 'elect' },
    { on: 'n2', op: 'sync' }, { on: 'n2', op: 'compact' },
  ] };
  const correct = await checkStates(served('snapshotFile', 'correct'), [script], { states: 16 });
  t.deepEqual([correct.failures, correct.badReplies], [[], []]);
  t.false(correct.counts.not_crashed?.includes('compaction'));
  const behind = await checkStates(served('snapshotFile', 'one-entry-behind'), [script], { states: 16 });
  t.regex(behind.failures.join(), /n2 has lost its own snapshot at index 3/);
});

withStrace('a crash state that fails once is a failure, also if it passes in a new process', async (t) => {
  for (const when of ['restart', 'recovery']) {
    const once = await checkStates(store(`${when}-fails-once:${join(home, when)}`), [CUTOVER], { states: 8 });
    t.regex(once.failures.join(), /no-halt.*a transient error/, when);
  }
  const locking = await checkStates(store('keeps-a-lock'), [CUTOVER], { states: 16 });
  t.regex(locking.failures.join(), /no-halt.*the directory is locked/);
});

withStrace('a failure before the first entry is a note', async (t) => {
  const report = await judged(store('fragile-first-start'), CUTOVER, 20);
  passes(t, report);
  t.regex(report.notes.join('\n'),
    /No data at stake: \d+ crash states? failed .* while it starts, .*home names another/);
});

withStrace('the verdict says what it could not see', async (t) => {
  const gaps = ({ not_tested: lines }: SafetyReport): string => lines.join('\n');
  const withoutSyncs = await judged(store('claims-no-syncs'), CUTOVER, 4);
  passes(t, withoutSyncs);
  t.regex(gaps(withoutSyncs), /^power loss: needs syncs$/m);
  t.false(withoutSyncs.cases.some(({ id }) => id.startsWith('safety/power-loss/')));

  const unseen = await judged(store('own-unseen'), CUTOVER, 3);
  t.regex(gaps(unseen),
    /needs readLog[^]*needs ownSnapshot[^]*of \d+ shapes of crash states: --crash-time/);

  for (const [variant, reason] of [
    ['in-memory', 'no node wrote to its directory'], ['symbolic-link', 'n1 makes a symbolic link'],
  ] as const) {
    const report = await judged(store(variant), CUTOVER, 10, { slow: 2 });
    t.regex(report.headline, /^conformant: .*crash states: not tested$/);
    t.true(gaps(report).includes(`crash states: ${reason}`), gaps(report));
    t.is(safetyExitCode(report), 5);
    t.regex(safetyJunit(report), new RegExp(`name="crash states are checked"[^>]*>\\s*<failure [^>]*${reason}`));
  }
});

const CUTCHECK = join(packageRoot(), 'dist/conformance/cli/main.js');
const cutcheck = (args: readonly string[], env = process.env) =>
  spawnSync(process.execPath, [CUTCHECK, ...args], { cwd: home, env, encoding: 'utf8' });
const ringstore = (fault: string): string[] => served('syncingRingstore', fault);

withStrace('the keyring that changes in two steps: counterexample, saved directories and replay', async (t) => {
  const [faulty, out] = [ringstore('keyring-rename-in-two-steps'), join(home, 'ring')];
  const report = safetyReport.parse(await judged(faulty, CUTOVER, 400, { out }));
  const [{ scenario = '', crashed = '', steps = [] } = {}] = report.failures;
  t.regex(steps.at(-1) ?? '',
    /^n\d (crashes|loses power) while it applies entry \d, after .*keyring.*\. n\d then refuses to start\. /);
  t.regex(steps.at(-1) ?? '', /A second start fails too\.$/);
  t.true(steps.length <= 8);
  t.deepEqual(readdirSync(crashed), ['n1', 'n2', 'n3']);
  t.true(readdirSync(join(crashed, steps.at(-1)?.slice(0, 2) ?? '')).includes('keyring'));
  t.true(readFileSync(join(out, 'report.html'), 'utf8').includes('then refuses to start'));

  const replayed = cutcheck(['replay', scenario, '--slow', '10', '--', ...faulty]);
  t.is(replayed.status, 1);
  t.regex(replayed.stdout, /then refuses to start\. A second start fails too\.\nViolated "no halt"/);
  t.like(cutcheck(['replay', scenario, '--slow', '10', '--', ...ringstore('none')]), { status: 0, stderr: '' });
});

withStrace('the store with a keyring passes without its fault, also in an upgrade', async (t) => {
  const report = await judged(ringstore('none'), 'upgrade-1/rolling', 20);
  passes(t, report);
  t.true(report.cases.some(({ id }) => id === 'safety/crash/upgrade'));
});

withStrace('a baseline lists failures of crash states, and --crash-time ends a run', (t) => {
  const run = (...more: string[]) => cutcheck([
    'run', '--profile', 'safety', '--run', `safety/${CUTOVER}`, '--crash', 'all', '--slow', '10',
    '--baseline', 'known.txt', ...more, '--', ...store('plaintext-temporary-file'),
  ]);
  writeFileSync(join(home, 'known.txt'), 'safety/crash/apply/no-plaintext answer\n');
  const { status, stdout, stderr } = run('--crash-time', '1s');
  t.is(status, 0, stdout + stderr);
  t.regex(stdout, /^Coverage: \d+ of \d+ cases, \d+ of \d+ crash states, \d+ of \d+ shapes\./m);
});

withStrace('the reference passes with its fsyncs on, also in a snapshot install that it may defer', async (t) => {
  const report = await judged(safetyReferenceCommand({}, true), INSTALL, 12);
  passes(t, report);
  t.false(report.notes.join().includes('No data at stake'));
  t.true(['power-loss/install', 'power-loss/apply']
    .every((id) => report.cases.some((one) => one.id === `safety/${id}`)));
});

const goEnv = { ...process.env, TMPDIR: home };
const go = (cwd: string, ...args: string[]) => spawnSync('go', args, { cwd, env: goEnv, encoding: 'utf8' });
const BBOLT = join(packageRoot(), 'test/safety/crash-states/bbolt');

withStrace('a store on bbolt passes, and fails with two commits in place of one', async (t) => {
  const folder = join(home, 'bbolt');
  t.is(cutcheck(['init', 'go', 'template', '--profile', 'safety']).status, 0);
  cpSync(BBOLT, folder, { recursive: true });
  cpSync(join(home, 'template/cutcheck'), join(folder, 'cutcheck'), { recursive: true });
  t.like(go(folder, 'build', '-o', 'store', '.'), { status: 0, stderr: '' });
  passes(t, await judged([join(folder, 'store')], INSTALL, 30));
  const { steps } = await firstFailure([join(folder, 'store'), 'two-commits'], CUTOVER);
  t.regex(steps.at(-1) ?? '', /while it applies entry \d+, after .*db/);
}, go(BBOLT, 'mod', 'download').status === 0);

test('without the option, the verdict names it', async (t) => {
  const report = await runSuite({ adapter: stateFile('no-fsync'), run: [`safety/${CUTOVER}`] });
  t.is(report.verdict, 'conformant');
  t.true(report.not_tested.some((gap) => gap.includes('--crash all')));
});

test('a missing prerequisite is named', async (t) => {
  await t.throwsAsync(runSuite({ adapter: stateFile('lazy'), crash: 'all' }), { message: /call serveAdapter/ });
  const withPath = (PATH: string): string =>
    cutcheck(['run', '--profile', 'safety', '--crash', 'all'], { ...process.env, PATH }).stderr;
  const bin = mkdtempSync(join(home, 'bin-'));
  t.regex(withPath(bin), /--crash all: .*no such command; install it/);
  writeFileSync(join(bin, 'strace'), '#!/bin/sh\necho "ptrace: Operation not permitted" >&2\nexit 1\n',
    { mode: 0o755 });
  t.regex(withPath(bin), /Operation not permitted; allow ptrace/);
});

withStrace('an older kit is told how to renew itself, and another system what it needs', async (t) => {
  const hello = { protocol: 1, implementation: { name: 'old' }, safety: { proposalsOutliveTerm: true } };
  const oldKit = `readline.createInterface(process.stdin).on('line', (line) =>
    console.log(JSON.stringify({ id: JSON.parse(line).id, ok: ${JSON.stringify(hello)} })))`;
  await t.throwsAsync(judged([process.execPath, '-e', oldKit], CUTOVER, 1),
    { message: /kit is older; run "cutcheck init/ });
  const { platform } = process;
  Object.defineProperty(process, 'platform', { value: 'darwin' });
  t.teardown(() => { Object.defineProperty(process, 'platform', { value: platform }); });
  await t.throwsAsync(judged(store('lazy'), CUTOVER, 1), { message: /the system darwin; strace needs Linux/ });
});

test('groups take turns, also within a group', (t) => {
  t.deepEqual(inTurns(['a1', 'a1', 'a2', 'b1', 'c1', 'b1'], (one) => one.charAt(0), (one) => one.charAt(1)),
    ['a1', 'b1', 'c1', 'a2', 'b1', 'a1']);
});
