/** A fault that occurs only once fails the run, wherever the runner plays something again. */
import test from 'ava';
import { baseCommand } from '../../conformance/driver/process/bundled.js';
import { explore } from '../../conformance/runner/explore/explore.js';
import { runDefaultHistories } from '../../conformance/runner/explore/default-histories.js';
import type { RunOptions } from '../../conformance/runner/run.js';
import { allCells, idOf } from '../../conformance/suite/tables/cells.js';
import { runReference, suite } from '../support/reference-run.js';
import { both, changing, failedIn, filtered, inPlays, nameOf, type Fault } from '../support/reply-filter.js';
import { suiteOf } from '../tools/tables/find-flaws.js';

const AUDITED = 'tables/last-entry/lease/plaintext/restart';
/** `proposal` excuses each check of its audit, and requires `writes`. */
const EXCUSED_AUDIT = 'tables/last-entry/storage-rotation-back/plaintext/install';
const PROPOSAL = ['--composition', 'proposal'];

const cells = allCells();
const play = (cell: string, fault: Fault, options: Partial<RunOptions> = {}) =>
  runReference(options.profile === 'proposal' ? PROPOSAL : [], {
    start: filtered(fault), library: suiteOf(cells.filter((one) => idOf(one) === cell)), ...options,
  });

/** It fails `writes`, the last check of a cell. */
const forgetsTickets = changing('n1', 'state', (ok) => ok['tickets'] = []);
const damagedBySnapshot: Fault = (request, ok, earlier) =>
  earlier.some(({ op }) => op === 'snapshot.take') ? forgetsTickets(request, ok, earlier) : undefined;
const wrongLease = changing('n1', 'state', (ok) => ok['lease_ms'] = `${Math.floor(Math.random() * 2 ** 40)}`);

const SELECTIONS = (cell: string): Partial<RunOptions>[] =>
  [{}, { run: [`${cell}/writes`] }, { skip: [`${cell}/as-found`] }, { run: ['clause:6E-2/intake'] }];

for (const cell of [AUDITED, EXCUSED_AUDIT]) {
  test.serial(`a wrong answer in the first play fails its own check, under every selection: ${cell}`, async (t) => {
    for (const selection of SELECTIONS(cell)) {
      const { report } = await play(cell, inPlays([1], forgetsTickets), { ...selection, profile: 'proposal' });
      t.is(report.verdict, 'nonconformant');
      t.true(failedIn(report).includes('writes'));
    }
  });
}

test.serial('a flaw that repeats, in an older check and in the audit, hides no fault that occurs once', async (t) => {
  const { report } = await play(AUDITED, both(wrongLease, inPlays([1], forgetsTickets)));
  t.deepEqual(failedIn(report),
    ['same-state', 'as-found', 'as-leader', 'restarted', 'writes', 'i24-same-log-same-state']);
});

test.serial('a fault that only the second or the third play meets fails its check too', async (t) => {
  const second = await play(AUDITED, both(wrongLease, inPlays([2], forgetsTickets)));
  t.true(failedIn(second.report).includes('writes'));
  const third = await play(AUDITED, both(inPlays([1], wrongLease), inPlays([3], forgetsTickets)));
  t.true(failedIn(third.report).includes('writes'));
});

test.serial('a broken invariant of the first play stands, although another failure repeats', async (t) => {
  const switchOff = changing('n1', 'state', (ok) => ok['wrap'] = false);
  const { report } = await play(AUDITED, both(wrongLease, inPlays([1], switchOff)));
  t.true(failedIn(report).includes('i8-applied-means-sealing'));
});

const STOPS = { refusal: { refused: { reasons: ['store-failure'] } }, exception: { fault: { message: 'broken' } } };

for (const [what, reply] of Object.entries(STOPS)) {
  test.serial(`one ${what} that stops the scenario fails the checks after it`, async (t) => {
    const fault = inPlays([1], ({ op }) => op === 'cutover.begin' ? reply : undefined);
    t.true(failedIn((await play(AUDITED, fault, { run: [`${AUDITED}/writes`] })).report).includes('writes'));
  });
}

test.serial('a failure that the audit causes stays with the older check if no check of the audit counts', async (t) => {
  t.deepEqual(failedIn((await play(AUDITED, damagedBySnapshot)).report), ['as-found']);
  t.deepEqual(failedIn((await play(AUDITED, damagedBySnapshot, { skip: ['**/as-found'] })).report), ['peer']);
  t.deepEqual(failedIn((await play(AUDITED, damagedBySnapshot, { run: ['**/writes'] })).report), ['writes']);
});

test.serial('a written scenario that is played again after a crash keeps the failures of both plays', async (t) => {
  const crashes = inPlays([1], ({ op }) => op === 'apply' ? 'exit' : undefined);
  const wrongCutover = inPlays([2], changing('n1', 'state', (ok) => ok['wrap'] = ok['wrap'] !== true));
  const start = filtered(both(crashes, wrongCutover));
  const { report } = await runReference([], { start, run: ['cutover/first-wins/**'] });
  t.true(report.failures.some(({ kind }) => kind === 'exited'));
  t.true(failedIn(report).includes('i8-applied-means-sealing'));
});

test.serial('a deadlock in an impatient schedule fails the run, although the patient one has none', async (t) => {
  const closedGate: Fault = ({ op, args }, ok) => {
    if (op === 'hello') ok['caps'] = [...new Set([...ok['caps'] as string[], 'preempt.pairs'])];
    if (op === 'preempt' && args?.['schedule'] !== undefined) ok['gate_closed'] = true;
  };
  const deadlock: Fault = ({ args }, ok) => {
    if (args?.['impatient'] === true) ok['deadlocked'] = true;
  };
  const requiredFailures = async (fault: Fault): Promise<string[]> => {
    const options = { start: filtered(fault), profile: 'proposal', run: ['race/cutover-x-step-down/**'] } as const;
    const { report } = await runReference([], options);
    return report.failures.filter(({ required }) => required).map(({ got }) => got);
  };
  t.deepEqual(await requiredFailures(closedGate), []);
  t.regex((await requiredFailures(both(closedGate, deadlock))).join(), /never returns, although no work is pending/);
});

test.serial('a wrong answer in the play that prepares the crash runs fails the run', async (t) => {
  const fault = inPlays([2], changing('n1', 'state', (ok) => ok['wrap'] = ok['wrap'] !== true));
  const onePoint: Fault = ({ op }, ok) => {
    if (op === 'hello') ok['crashPoints'] = ['never-reached'];
    if (op === 'crash.arm') return { ok: {} };
    return op === 'crash.disarm' ? { ok: { reached: false } } : undefined;
  };
  const options = { run: ['cutover/first-wins/**'], crash: 'never-reached' };
  t.deepEqual(failedIn((await runReference([], { ...options, start: filtered(onePoint) })).report), []);
  const { report } = await runReference([], { ...options, start: filtered(both(onePoint, fault)) });
  t.true(failedIn(report).includes('i8-applied-means-sealing'));
});

test.serial('a race that goes wrong in one schedule fails', async (t) => {
  for (const faulty of [1, 2]) {
    let schedules = 0;
    const fault: Fault = ({ op }, ok) => {
      if (op !== 'preempt') return;
      schedules += 1;
      if (schedules === faulty) ok['halted'] = { index: '4', reasons: ['raft-unwrap-failed'] };
    };
    const { report } = await runReference([], { start: filtered(fault), run: ['race/write-x-cutover/**'] });
    t.true(schedules >= faulty);
    t.deepEqual(report.failures.map(({ problems }) => problems?.includes('halt')), [true]);
  }
});

async function playHistory(seed: number, fault: Fault, options: Partial<RunOptions> = {}) {
  const histories: RunOptions['histories'] = (emit, signal) => runDefaultHistories(emit, {
    command: baseCommand('repaired'), start: filtered(fault), profile: 'repaired', slow: 60, signal,
    checks: suite.invariantChecks, only: seed,
  });
  const { report } = await runReference([], { run: ['cutover/first-wins/**'], histories, ...options });
  return report;
}

test.serial('a random history that goes wrong once fails the run', async (t) => {
  const report = await playHistory(1, inPlays([1], changing('n1', 'state', (ok) => ok['chain'] = '00')));
  t.is(report.verdict, 'nonconformant');
  t.deepEqual(report.failures.map((one) => `${nameOf(one.check)} ${one.case}`),
    ['i13-no-sealed-bytes explored/seed-1', 'i24-same-log-same-state explored/seed-1']);
});

const haltsAtOnce: Fault = ({ op }, _, earlier) =>
  op === 'apply' && earlier.filter((one) => one.op === 'apply').length === 1
    ? { halted: { index: '1', reasons: ['store-failure'] } }
    : undefined;

// Near the end of history 4, a disk fails and the reference halts. In history 6 it refuses to start on an older state.
for (const seed of [4, 6]) {
  test.serial(`damage that stops the reference excuses no earlier halt: history ${seed}`, async (t) => {
    t.true(failedIn(await playHistory(seed, haltsAtOnce)).includes('i2-no-halt'));
    t.deepEqual(failedIn(await playHistory(seed, () => undefined)), []);
  });
}

test.serial('a halt before the damage is marked as new to an older list', async (t) => {
  // Without a selection, since that leaves the invariants out if the list names no version.
  const whole = { run: [], library: suiteOf(cells.filter((one) => idOf(one) === AUDITED)) };
  for (const stamp of [{}, { version: '0.10.0' }]) {
    const baseline = { file: 'known.txt', known: [], ...stamp };
    t.like(await playHistory(4, haltsAtOnce, { ...whole, baseline }),
      { baseline: { differing: [{ check: 'invariants/i2-no-halt', is: 'new', since: '0.17.0' }] } });
  }
});

test.serial('explore does not excuse a difference because the next play lacks it', async (t) => {
  const explored = await explore({
    command: baseCommand('proposal'), start: filtered(inPlays([1], wrongLease)), profile: 'proposal', slow: 60,
    from: 1, histories: 1,
  });
  t.deepEqual(explored?.counterexamples.map(({ isExcused }) => isExcused), [false]);
});
