/** The excuse `failed-write`, tempted with faults that no failed write explains, and what a count of writes changes. */
import test from 'ava';
import { hasWriteFailed } from '../../../conformance/runner/cluster/failed-writes.js';
import type { Moment } from '../../../conformance/runner/cluster/played.js';
import { gapsOf } from '../../../conformance/runner/report/gaps.js';
import { suiteOfRun } from '../../../conformance/suite/tables/subset.js';
import { runReference, suite } from '../../support/reference-run.js';
import { both, failedIn, filtered, type Fault, type Request } from '../../support/reply-filter.js';

async function play(scenario: string, fault: Fault = () => {}, ...flags: string[]) {
  const run = [`${scenario}/**`];
  return (await runReference(flags, { ...suiteOfRun(suite, { run }), start: filtered(fault), run })).report;
}

const cell = (name: string): string => `tables/writes/${name}/goes-on`;

/** The operations since the last one with this name; none if there was no such operation. */
function since(name: string, earlier: readonly Request[]): string[] {
  const ops = earlier.map(({ op }) => op);
  return ops.includes(name) ? ops.slice(ops.lastIndexOf(name) + 1) : [];
}

const haltsAfter = (name: string, reason = 'store-failure'): Fault => ({ op, node }, _, earlier) =>
  op === 'apply' && node === 'n1' && since(name, earlier).length > 0
    ? { halted: { index: name === 'disk.heal' ? '5' : '3', reasons: [reason], results: [] } } : undefined;

const withoutCount: Fault = ({ op }) => op === 'disk.heal' ? { ok: {} } : undefined;

test.serial('a halt at a failed write, and the row that it leaves, pass with a named excuse', async (t) => {
  for (const scenario of [cell('cutover/sidecar-1'), 'catch-up/snapshot-after-a-failed-write']) {
    const { failures, excused = [] } = await play(scenario, withoutCount);
    t.deepEqual(failures, []);
    t.deepEqual(excused.map(({ check, damage }) => `${check} ${damage}`),
      ['invariants/i2-no-halt failed-write', 'invariants/i10-replay-total failed-write']);
  }
});

const afterRestart = (fault: Fault): Fault => (request, ok, earlier) =>
  since('disk.heal', earlier).includes('open') ? fault(request, ok, earlier) : undefined;

const UNRELATED_HALTS: Readonly<Record<string, readonly [cell: string, fault: Fault]>> = {
  'although no write has failed': ['write/sidecar-1', haltsAfter('disk.fail')],
  'at an entry that does not unwrap': ['write/fsm-1', haltsAfter('disk.fail', 'raft-unwrap-failed')],
  'after an operation that has succeeded': ['write/sidecar-1', both(withoutCount, haltsAfter('disk.heal'))],
  'after a start that has succeeded': ['start/log-3', both(withoutCount, haltsAfter('disk.heal'))],
  'after the restart': ['write/fsm-1', afterRestart(haltsAfter('open'))],
  'after the node has worked again': ['resync/sidecar-1', ({ op, node }, ok, earlier) => {
    const later = since('disk.heal', earlier);
    const hasGoneOn = later.includes('sidecar.resync') && !later.includes('open');
    if (op === 'state' && node === 'n1' && hasGoneOn) ok['halted'] = ['store-failure'];
  }],
};

for (const [when, [name, fault]] of Object.entries(UNRELATED_HALTS)) {
  test.serial(`a failing disk excuses no halt ${when}`, async (t) => {
    t.true(failedIn(await play(cell(name), fault)).includes('i2-no-halt'));
  });
}

test.serial('a halted node may have gained a registry row, but not lost one', async (t) => {
  const losesRows: Fault = ({ op }, ok) => {
    if (op === 'state' && ok['halted']) ok['registry'] = [];
  };
  t.deepEqual(failedIn(await play(cell('cutover/sidecar-1'), losesRows)), ['i10-replay-total']);
});

test.serial('a node that ignores failed writes of its store fails, with or without their count', async (t) => {
  for (const fault of [undefined, withoutCount]) {
    const report = await play('disk/writes-that-fail', fault, '--mutant', 'failed-batch-passed-over');
    t.true(failedIn(report).includes('store-that-failed'));
  }
});

test.serial('the state need not repeat the halt that apply has reported', async (t) => {
  const omitsHalt: Fault = ({ op }, ok) => {
    if (op === 'state') delete ok['halted'];
  };
  const { tallied } = await runReference([], { start: filtered(omitsHalt), run: ['disk/writes-that-fail/*'] });
  t.like(tallied.checks.find(({ check }) => check.id.endsWith('store-that-failed')), { verdict: 'passed' });
});

test.serial('a ceiling that falls at a failed write is wrong, and one that is omitted is unsupported', async (t) => {
  for (const [ceiling, kind] of [['0', 'answer'], [undefined, 'unsupported']]) {
    const changesCeiling: Fault = ({ op }, ok) => {
      if (op === 'state' && (ok['halted'] || ceiling === undefined)) ok['lease_ms'] = ceiling;
    };
    const { failures } = await play('disk/writes-that-fail', changesCeiling);
    t.like(failures, [{ check: 'disk/writes-that-fail/lease-not-raised', kind }]);
  }
});

test('a start that replays its log shows by its results whether a lease needs a write', (t) => {
  const log = [1n, 2n].map((index) => ({ index, noun: 'lease' }));
  const moment = (op: string, index: string, outcome = 'apply') => ({
    node: 'n1', op, log, outcome: { ok: { results: [{ index, outcome }] } }, states: [{ applied: index }],
  }) as unknown as Moment;
  const isPresumed = (outcome: string) => hasWriteFailed({ on: 'n1', op: 'disk.heal', presume: true }, { ok: {} },
    [moment('apply', '1'), moment('open', '1', outcome), moment('apply', '2')]);
  t.false(isPresumed('apply'));
  t.true(isPresumed('reapply'));
});

test.serial('a prescribed write is judged although the adapter reports no failure', async (t) => {
  const countsNone: Fault = ({ op }) => op === 'disk.heal' ? { ok: { failed: 0 } } : undefined;
  const report = await play(cell('cutover/sidecar-1'), countsNone, '--mutant', 'failed-sidecar-passed-over');
  t.true(failedIn(report).includes('answered'));
});

test.serial('a node that goes on after a failed install fails, even if it refuses the snapshot again', async (t) => {
  let snapshot = {};
  const takesSnapshot: Fault = ({ op, node }, ok, earlier) => {
    if (op === 'snapshot.take' && node === 'n2') snapshot = ok;
    const later = since('disk.heal', earlier);
    return op === 'snapshot.take' && later.length > 0 && !later.includes('open') ? { ok: snapshot } : undefined;
  };
  t.true(failedIn(await play(cell('install/log-1'), takesSnapshot)).includes('halts'));
});

test.serial('an adapter that counts no writes is told what remains untested', async (t) => {
  for (const fault of [withoutCount, () => {}]) {
    const { tallied } = await runReference([], { start: filtered(fault), run: ['disk/writes-that-fail/*'] });
    t.is(gapsOf(tallied).some(({ what }) => what.includes('ignored write errors')), fault === withoutCount);
    t.notRegex(JSON.stringify(gapsOf(tallied)), /init --update/, 'it has no kit');
  }
});

test('in our scenarios, a failed write justifies no suspension but that of I2', (t) => {
  const failing = suiteOfRun(suite, { run: ['tables/writes/**'] }).library.scenarios.map(({ scenario }) => scenario)
    .filter(({ steps }) => steps.some((step) => 'fails' in step || ('op' in step && step.op === 'disk.fail')));
  t.not(failing.length, 0);
  t.deepEqual(failing.filter(({ suspends }) => suspends.some((name) => name !== 'I2')).map(({ id }) => id), []);
});

test.serial('proposal requires I16 where the published design keeps it', async (t) => {
  const losesRows: Fault = ({ op }, ok, earlier) => {
    if (op === 'state' && since('snapshot.install', earlier).length === 1) ok['registry'] = [];
  };
  for (const run of [['snapshot/at-the-cutover/**'], [`${cell('install/log-3')}/*`]]) {
    const options = { ...suiteOfRun(suite, { run }), start: filtered(losesRows), run, profile: 'proposal' } as const;
    const { report } = await runReference(['--composition', 'proposal'], options);
    t.true(failedIn(report).includes('required-install-equals-apply'), run[0]);
  }
});

test.serial('"Not tested" names a role of which no write has failed in the whole run', async (t) => {
  const rolesNamed = async (...cells: string[]) => {
    const run = cells.map((name) => `${cell(name)}/**`);
    const { tallied } = await runReference([], { ...suiteOfRun(suite, { run }), run });
    return gapsOf(tallied).flatMap(({ what }) => /^write errors of the role (\w+)/.exec(what)?.[1] ?? []);
  };
  // Applying a client's write does not touch the sidecar.
  t.deepEqual(await rolesNamed('write/sidecar-1', 'write/fsm-1'), ['sidecar']);
  t.deepEqual(await rolesNamed('write/sidecar-1', 'cutover/sidecar-1'), []);
});
