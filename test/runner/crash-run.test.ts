/** Scenarios whose node dies on the way, at every point that it has: what is counted, what is judged, and by which check. */
import test from 'ava';
import pc from 'picocolors';
import { consoleOf } from '../../conformance/runner/output/console.js';
import { tally } from '../../conformance/runner/report/tally.js';
import type { Small } from '../support/puppet-run.js';
import { begin, DISKS, entries, keys, ofLeaders, one, run, still, unopenable } from '../support/small-scenarios.js';

test('every passage of every point is gone through, on both disks, and what holds is counted', async (t) => {
  const { report, events } = await run('well', [one, still], { crash: 'all' });
  t.deepEqual(report.failures.map(({ check, case: id, got }) => `${check} ${id} ${got}`), []);
  // The sidecar is written at each opening (the one behind the crash among them) and at the cutover, the store for each entry.
  // With the power each twice: all is lost, and a part. On real files, and for a second death, the first passage in each operation.
  const points = report.crashes.points.map(({ point, disk, power, twice, run: n, survived }) => `${point} ${disk} ${power}${twice === true ? ' twice' : ''} ${n}/${survived}`).sort();
  t.deepEqual(points, [
    'fsm dir false 1/1', 'fsm virtual false 3/3', 'fsm virtual false twice 2/2', 'fsm virtual true 6/6',
    'sidecar dir false 2/2', 'sidecar virtual false 3/3', 'sidecar virtual false twice 3/3', 'sidecar virtual true 6/6',
  ]);
  t.like(report.crashes, { asked: 'all', run: 26, survived: 26 });
  // A busy machine adds a note on slow answers, which is no matter here.
  t.deepEqual(report.notes.filter((note) => !note.includes('took longer than')), ['declared crash points that no crash run reached: never']);
  t.true(events.some((event) => event.type === 'verdict' && event.check === 'extra/toy/one/stays' && event.case === 'extra/toy/one@virtual:fsm#2'));
  t.true(events.some((event) => event.type === 'crash' && event.case === 'extra/toy/one@virtual:fsm#1,sidecar#1+power' && event.twice === true));
  t.true(events.some((event) => event.type === 'verdict' && event.check === 'invariants/i10-replay-total' && event.case === 'extra/toy/one@sidecar#1+power'));
  t.true(events.some((event) => event.type === 'verdict' && event.check === 'invariants/i10-replay-total' && event.case === 'extra/toy/one@sidecar#1+power-in-part'));
  t.regex(consoleOf(tally(events), report, null, pc.createColors(false), { figures: true }), /crashes at 2 points: 26 of 26 survived \(process killed 3\/3, node crash 6\/6, power failure 12\/12, second crash during recovery 5\/5\)/);
});

test('a third state behind a crash, a store ahead of the sidecar, and a point that is reached for ever', async (t) => {
  const third = await run('third-state', [one], { crash: 'fsm', run: ['invariants/i10*'], skip: ['invariants/i8*'] });
  t.like(third.report.failures[0], { check: 'invariants/i10-replay-total', kind: 'answer' });
  t.regex(third.report.failures[0]?.expected ?? '', /a store that matches the state before or after one of the step's entries: applied/);
  t.true(third.report.crashes.survived < third.report.crashes.run);
  const ahead = await run('store-before-sidecar', [one], { crash: 'fsm', run: ['invariants/i10*'], skip: ['invariants/i8*'] });
  t.regex(ahead.report.failures[0]?.expected ?? '', /level with the sidecar/);
  const forever = await run('dies-at-first-passage', [one], { declared: DISKS.virtual, crash: 'sidecar', run: ['invariants/i10*'] });
  t.regex(forever.report.failures.map(({ got }) => got).join(), /reached again and again/);
});

test('a node that comes back from one death, and not from a second one on its way', async (t) => {
  const { report } = await run('third-state-at-second-death', [one], { declared: DISKS.virtual, crash: 'fsm', run: ['invariants/*', 'crashes/*'] });
  const failed = new Set(report.failures.map(({ check, case: id }) => `${check} ${id}`));
  t.true(failed.has('crashes/before-or-after extra/toy/one@virtual:fsm#1,fsm#1+power'), [...failed].join());
  t.true([...failed].every((each) => each.includes(',fsm#')));
});

test('a scenario that its node does not get through is crashed by nobody', async (t) => {
  const halts: Small = { ...one, id: 'toy/halts', entries: unopenable.entries, steps: [...unopenable.begin, { on: 'n1', op: 'apply', save: 'all' }, ...one.steps.slice(5)] };
  const { report, events } = await run('well', [halts, one], { declared: DISKS.virtual, crash: 'fsm', profile: 'proposal' });
  t.deepEqual([...new Set(report.failures.filter(({ required }) => required).map(({ check, kind }) => `${check} ${kind}`))], ['extra/toy/halts/stays setup']);
  t.false(events.some((event) => event.type === 'crash' && event.scenario === 'extra/toy/halts'));
});

test('what a crash leaves is judged under proposal too, by a check of its own, and takes nothing else with it', async (t) => {
  const { report, events } = await run('third-state', [one], { crash: 'fsm', profile: 'proposal' });
  t.like(report, { verdict: 'nonconformant', summary: { failed: 1 }, holesExposed: [] });
  t.deepEqual([...new Set(report.failures.map(({ check, required }) => `${check} ${required}`))].sort(), [
    // The store claims to have applied more than the log has, the cutover entry too, and does not wrap.
    'crashes/before-or-after true', 'invariants/i10-replay-total false', 'invariants/i8-applied-means-sealing false',
  ]);
  const text = consoleOf(tally(events), report, null, pc.createColors(false), { figures: true });
  t.regex(text, /FAIL crashes\/before-or-after {3}base\/applied-index\n/);
  t.regex(text.replace(/\s+/g, ' '), /In this case, n1 is made to crash at "fsm" during step 4, and restarts\. 1/);
  t.regex(text, /fails on n1 in extra\/toy\/one@(virtual:)?fsm#1, at step 4\n {7}expected a store that matches the state before or after/);
  t.is(report.causes?.[0]?.step?.number, 4);
  t.regex(text, /crashes at 1 point: 0 of 10 survived .*\nnot survived: extra\/toy\/one@.*fsm#1, .* and 7 more\n/);
});

test('with --run, a crash that is not survived fails the run, and only the selected scenarios are crashed', async (t) => {
  const options = { declared: DISKS.virtual, crash: 'fsm', profile: 'proposal' } as const;
  const scenarios = [one, { ...one, id: 'toy/other' }, still];
  const { report, events } = await run('third-state', scenarios, { ...options, run: ['extra/toy/one/*'] });
  t.is(report.verdict, 'nonconformant');
  t.true(report.failures.some(({ check }) => check === 'crashes/before-or-after'));
  t.deepEqual([...new Set(tally(events).crashes.map(({ scenario }) => scenario))], ['extra/toy/one']);
  const uncrashable = await run('third-state', scenarios, { ...options, crash: 'all', run: [`extra/${still.id}/*`] });
  t.like(uncrashable.report, { verdict: 'conformant', crashes: { run: 0 } });
});

test('the check of the crashes is there when crashes are asked for and can be made', async (t) => {
  const planned = async (declared: object, crash: string) => {
    const selection = ['crashes/*', 'extra/**', 'invariants/*'];
    const { report, events } = await run('well', [one], { declared, crash, run: selection, profile: 'proposal' });
    return { report, check: events.flatMap((event) => event.type === 'plan' ? event.checks : []).find(({ id }) => id.startsWith('crashes/')) };
  };
  t.is((await planned(DISKS.virtual, 'none')).check, undefined);
  const bare = await planned({ caps: [] }, 'all');
  t.like(bare.check, { required: false, run: 'unsupported', lacks: ['crash.points'] });
  t.is(bare.report.verdict, 'conformant');
  const all = await planned(DISKS.virtual, 'all');
  t.like(all.check, { required: true, run: 'sent', cases: 1 });
  t.like(all.report, { verdict: 'conformant', partial: null });
  const never = await planned(DISKS.virtual, 'never');
  t.like(never.report, { verdict: 'conformant', summary: { failed: 0, deselected: 1 } });
  const alone = await run('well', [one], { declared: DISKS.virtual, crash: 'all', run: ['crashes/*'], skip: ['invariants/*'] });
  t.like(alone.report, { verdict: 'conformant', summary: { passed: 1 } });
  t.regex(consoleOf(tally(alone.events), alone.report, null, pc.createColors(false), { figures: true }), /\ncrashes at 2 points: /);
});

/** Two nodes of one process. The first one dies twice: at a step of the scenario, and at a crash point, which the scenario does not name. */
const two: Small = {
  id: 'toy/both', keys, entries, crashable: true,
  steps: [
    { on: 'n2', op: 'open' }, { on: 'n2', op: 'append', entries: ['boot', 'a'] }, { on: 'n2', op: 'commit', to: '2' }, { on: 'n2', op: 'apply', to: '1' },
    ...begin, { on: 'n1', op: 'apply' }, { on: 'n1', op: 'crash.now' }, { on: 'n1', op: 'open' },
    {
      on: 'n2', op: 'state',
      checks: [{ check: 'untouched', clause: 'base/applied-index', says: 'The other one is where it was.', expect: { ok: { applied: '1', log: { last: '2', commit: '2' } } } }],
    },
    { on: 'n2', op: 'apply', checks: [{ check: 'goes-on', clause: 'base/applied-index', says: 'It goes on.', expect: { ok: { applied: '2' } } }] },
  ],
};

test('what dies with a process is brought back before the scenario goes on', async (t) => {
  for (const [disk, declared] of Object.entries(DISKS)) {
    const { report } = await run('well', [two], { declared, crash: 'all' });
    t.deepEqual(report.failures.map(({ check, case: id, got }) => `${check} ${id} ${got}`), [], disk);
    t.true(report.crashes.run >= 5 && report.crashes.survived === report.crashes.run, `${report.crashes.run} crashes`);
  }
  const { report } = await run('well', [two, one], { declared: { limits: { maxNodes: 1 } } });
  t.deepEqual(report.undeclared, [{ what: '2 nodes in a process', checks: 2 }, ofLeaders]);
  t.is(report.scenarios.run, 1);
});
