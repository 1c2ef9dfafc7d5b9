/** Crash states on the ways in which storage engines write: each planted bug fails, and its correct twin passes. */
import { existsSync } from 'node:fs';
import test from 'ava';
import { crashStateProgress } from '../../conformance/cli/progress.js';
import { safetyCases } from '../../conformance/safety/cases/cases.js';
import type { Script } from '../../conformance/safety/cases/play.js';
import type { CrashStateProgress } from '../../conformance/safety/crash/check.js';
import { lossWords } from '../../conformance/safety/crash/missing-fsyncs.js';
import { crashWords, type CrashState } from '../../conformance/safety/crash/state.js';
import { NO_DIAGNOSIS } from '../../conformance/safety/crash/player.js';
import type { Restarted } from '../../conformance/safety/crash/restart.js';
import { safetyExitCode } from '../../conformance/safety/report/report.js';
import { runSafety } from '../../conformance/safety/run.js';
import { withStrace } from '../support/strace.js';
import { checkStates, hasPython, pythonStore, withPlayer, type Checked } from './crash-states/check.js';

// Only the model needs the fsyncs, and in memory they cost nothing.
if (existsSync('/dev/shm')) process.env['TMPDIR'] = '/dev/shm';

const STATES = 48;
const store = (words: string): string[] => pythonStore(...words.split(' '));
const ROTATIONS: Script = { title: 'Two rotations, a write and a snapshot', steps: [
  { on: 'n1', op: 'elect' }, { on: 'n1', op: 'rotate', retry: true }, { on: 'n1', op: 'rotate', retry: true },
  { on: 'n1', op: 'write', retry: true }, { on: 'n1', op: 'compact' },
] };

/** What the bug is, the correct store, the variant that plants the bug, and the counterexample. */
const TWINS: readonly (readonly [string, string, string, RegExp])[] = [
  ['a keyring of several pages is overwritten in place', 'log', 'keyring-in-place',
    /keyring lacks an fsync, and keeps only the (first|last) half of its changed pages/],
  ['a record in preallocated space has no checksum', 'preallocated', 'no-checksum',
    /log lacks an fsync, and keeps only the first half of its changed pages/],
  ['only a header is written with O_DSYNC', 'dsync', 'header-only', /The file log [^]* has lost /],
  ['a record written with O_DSYNC has no checksum', 'dsync', 'no-checksum',
    /before the sync of the write to log\. [^]*The file log has \d+ of \d+ bytes/],
  ['an O_TMPFILE gets plaintext', 'log spills-ciphertext', 'spills-plaintext',
    /^safety\/crash\/apply\/no-plaintext.* without a name has the value of k\d+ in plaintext/],
  ['a memory map is never synced', 'mapped', 'unsynced', /log lacks an fsync[^]* has lost /],
  ['SQLite with a rollback journal never syncs', 'sqlite', 'unsynced', /^safety\/power-loss\/.*lacks an fsync/],
  ['SQLite in WAL mode never syncs', 'sqlite-wal', 'unsynced', /^safety\/power-loss\/.*lacks an fsync/],
];

const twins = new Map<string, Checked>();
for (const [bug, correct, variant, words] of TWINS) {
  withStrace(`a store fails if ${bug}, and passes otherwise`, async (t) => {
    const faulty = await checkStates(store(`${correct} ${variant}`), [ROTATIONS], { states: 100 });
    t.regex(faulty.failures.join(), words);
    const twin = twins.get(correct) ?? await checkStates(store(correct), [ROTATIONS], { states: STATES });
    twins.set(correct, twin);
    const { failures, badReplies, counts, verdict } = twin;
    t.deepEqual([failures, badReplies], [[], []]);
    t.like(counts, { checked: STATES, unmodelled: 0 });
    t.regex(verdict, /a new file that is synced while its directory is not/);
    t.is(/crashes after \d+ system calls: their requests wrote to a memory map/.test(verdict),
      ['mapped', 'sqlite-wal'].includes(correct));
    t.is(verdict.includes('the suite counts it as synced'), correct === 'mapped');
  }, hasPython);
}

withStrace('a store passes that extends its file, and refuses a size that it never had', async (t) => {
  const { failures, counts } = await checkStates(store('extended'), [ROTATIONS], { states: STATES });
  t.deepEqual([failures, counts.checked], [[], STATES]);
}, hasPython);

withStrace('a first file that is never synced does not mask a later mistake', async (t) => {
  const unmasked = /written before this request has reached the disk\. The file keyring lacks an fsync/;
  const { failures } =
    await checkStates(store('log first-file-unsynced keyring-unsynced'), [ROTATIONS], { states: 100 }, unmasked);
  t.regex(failures[0] ?? '', /The file identity lacks an fsync/);
  t.regex(failures.at(-1) ?? '', unmasked);
}, hasPython);

withStrace('a counterexample has the weakest crash, and blames no fsync that would not cure it', async (t) => {
  await withPlayer(store('log first-file-unsynced refuses-temporary-file'), async (player) => {
    const { states } = await player.recorder.record(ROTATIONS, true);
    const found = states.find(({ kind, after }) => kind === 'names-kept' && after === 'fsync(keyring.tmp)');
    const failed = await player.restart(found as CrashState) as Restarted;
    t.is((await player.diagnose(found as CrashState, failed)).cure, null);
    t.deepEqual(lossWords(found as CrashState),
      ['the file identity is empty', 'the damage comes from an earlier request: the write to identity']);

    const [weakest, confirmed] = await player.weakest(found as CrashState, failed);
    t.is(weakest.kind, 'process-crash');
    // Shrinking plays only the named state. This one was listed before the fsync, which a process crash does not see.
    const { scenario } = await player.tell(weakest, confirmed, NO_DIAGNOSIS);
    t.is((await player.play(scenario, { stepsOnly: true })).violation?.message, confirmed.violation?.message);
  });
}, hasPython);

withStrace('two equal system calls of one request are told apart', async (t) => {
  const { states } = await withPlayer(store('log saves-twice'), (player) => player.recorder.record(ROTATIONS, true));
  const told = states.map(crashWords).join('\n');
  t.regex(told, /after the write to keyring\.tmp \(number 1 of 2\)/);
  t.regex(told, /after the write to keyring\.tmp \(number 2 of 2, following rename\(keyring\.tmp, keyring\)\)/);
}, hasPython);

const memo = {};
const judged = (words: string, ids: readonly string[], states: number) => runSafety({
  target: store(words), cases: safetyCases(), selected: new Set(ids.map((id) => `safety/${id}`)),
  crashStates: { states }, jobs: 1, slow: 10, memo,
});

withStrace('recording goes on after scenarios that cannot be modelled, and the verdict says "in part"', async (t) => {
  const installs = ['snapshot/across-the-cutover', 'snapshot/then-restart', 'snapshot/relayed', 'snapshot/overwritten'];
  const report = await judged('log links-in-install', [...installs, 'snapshot/own'], 10);
  t.regex(report.headline, /^conformant: .*; crash states: in part/);
  t.like(report.crash_states, { scenarios: 1, unmodelled: 4, not_crashed: ['install'] });
  t.regex(report.not_tested.join('\n'), /and 3 more: n\d makes a symbolic link\na crash in the operation install: no/);
  t.is(safetyExitCode(report), 0);
}, hasPython);

withStrace('a bad reply after a crash is reported with its steps, and the check goes on', async (t) => {
  const report = await judged('log bad-reply', ['rotation/no-faults'], 40);
  t.is(safetyExitCode(report), 4);
  t.regex(report.problem ?? '', /^after a crash, .*applied/);
  t.regex(report.bad_replies?.[0]?.steps.at(-1) ?? '', /while it applies entry \d, after .*keyring\.tmp/);
  t.true((report.crash_states?.checked ?? 0) > 25);
  t.is(safetyExitCode(await judged('log bad-reply spills-plaintext', ['rotation/no-faults'], 40)), 1);
}, hasPython);

withStrace('with --fail-fast, a failure comes before the next scenario is recorded', async (t) => {
  const recorded = async (isEager: boolean): Promise<number> =>
    (await checkStates(store('log spills-plaintext'), [ROTATIONS, ROTATIONS], { states: 4, isEager })).counts.scenarios;
  t.deepEqual([await recorded(true), await recorded(false)], [1, 2]);
}, hasPython);

withStrace('with --crash-time, the progress has the time', async (t) => {
  const reports: CrashStateProgress[] = [];
  await checkStates(store('log'), [ROTATIONS], { ms: 500, onProgress: (progress) => reports.push(progress) });
  t.deepEqual([...new Set(reports.map(({ phase, time }) => `${phase} ${time?.limitMs}`))],
    ['scenarios recorded 500', 'crash states checked 500']);
}, hasPython);

test.serial('the command line prints that time in place of the total', (t) => {
  const [{ now }, { write }] = [performance, process.stderr];
  let [clock, printed] = [0, ''];
  const onProgress = crashStateProgress(() => {});
  try {
    performance.now = () => clock;
    process.stderr.write = (text) => {
      printed += String(text);
      return true;
    };
    for (clock of [0, 60_000]) {
      onProgress({ phase: 'crash states checked', done: 7, total: 20_000, time: { ms: clock, limitMs: 600_000 } });
    }
  } finally {
    performance.now = now;
    process.stderr.write = write;
  }
  t.regex(printed, /7 crash states checked, after 60 of 600 s\.\n$/);
});
