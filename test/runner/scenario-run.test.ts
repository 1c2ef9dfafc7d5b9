/**
 * Scenarios as they are run: steps and checks, set-up that fails, invariants in both profiles, and a node that
 * misbehaves. Files are in scenario-files.test.ts, crashes in crash-run.test.ts.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import pc from 'picocolors';
import { InputError, UsageError } from '../../spec/common/errors.js';
import { consoleOf } from '../../conformance/runner/output/console.js';
import { events as eventSchema } from '../../conformance/driver/events.js';
import { junitOf } from '../../conformance/runner/output/junit.js';
import { report as reportSchema } from '../../conformance/driver/report-schema.js';
import { tally } from '../../conformance/runner/report/tally.js';
import { home, kinds, suiteOf, type Small } from '../support/puppet-run.js';
import { runReference } from '../support/reference-run.js';
import { both, changing, failedIn, filtered, type Fault } from '../support/reply-filter.js';
import { begin, DISKS, keys, ofLeaders, one, run, still, unopenable } from '../support/small-scenarios.js';

test('a scenario is played step by step, judged, watched, and reported', async (t) => {
  const { report, events } = await run('well', [one, still]);
  t.deepEqual(kinds(report), []);
  t.like(report, { verdict: 'conformant', partial: null, scenarios: { run: 2, passed: 2, synced: 0 }, crashes: { asked: 'none', run: 0 }, vectors: { cases: 0 }, holesExposed: [] });
  t.is(report.summary.passed, 6 + 9, 'six checks and nine invariants');
  t.deepEqual(events.flatMap((event) => event.type === 'request' && event.case === 'extra/toy/still' ? [event.op] : []), ['open', 'state', 'append', 'commit', 'state', 'reset']);
  t.true(events.every((event) => eventSchema.safeParse(event).success));
  t.true(reportSchema.safeParse(report).success);
  const text = consoleOf(tally(events), report, null, pc.createColors(false), { figures: true });
  t.regex(text, /scenarios 2\/2/);
  t.regex(text, /fsyncs requested in 0 of 2 scenarios · crash points: not run/);
});

test('an omitted field of an admin response is zero, and $absent still sees that it was omitted', async (t) => {
  const patterns = { 'zero': false, 'set': true, 'absent': { $absent: true }, 'present': { $absent: false } };
  const calls = Object.entries(patterns).map(([check, pattern]) => {
    const expect = { ok: { next: { response: { sidecar_present: pattern } } } };
    const checks = [{ check, clause: '6E-1/capability-check', says: 'It reports its sidecar.', expect }];
    return { on: 'n1', op: 'admin', rpc: 'GetCapability', call: check, checks } as const;
  });
  const steps = [{ on: 'n1', op: 'open' } as const, ...calls];
  const library = suiteOf({ id: 'toy/zeros', level: 'L2', needs: ['admin'], keys: {}, entries: {}, steps });
  const start = filtered(changing('n1', 'admin', (ok) => Object.assign(ok['next'] as object, { response: {} })));
  const { report } = await runReference([], { library, start, run: ['extra/toy/zeros/*'] });
  t.deepEqual(failedIn(report), ['set', 'present']);
});

test('a check that fails says at which step, what was due and what came, and stops nothing', async (t) => {
  const { report, events } = await run('chain-wrong', [one]);
  t.deepEqual(report.failures.map(({ check, kind }) => [check, kind]), [['extra/toy/one/chain', 'answer'], ['invariants/i13-no-sealed-bytes', 'answer']]);
  t.deepEqual(report.failures[0]?.step, { number: 5, node: 'n1', op: 'state' });
  t.regex(report.failures[0]?.again ?? '', /^cutcheck run --run extra\/toy\/one\/chain /);
  t.like(report, { verdict: 'nonconformant', scenarios: { run: 1, passed: 0 } });
  const tallied = tally(events);
  t.regex(consoleOf(tallied, report, null, pc.createColors(false), { figures: true }), /^FAIL invariants\/i13\S+ {3}repair\/no-sealed-bytes\n[^]* {7}expected .*\(a plaintext bootstrap\)\n {7}got[^]* {5}accounts for 2 checks: /);
  t.regex(junitOf(tallied), /testsuite name="scenarios\/extra\/toy"[^]*fails on n1 in extra\/toy\/one/);
  const answers = events.flatMap((event) => event.type === 'verdict' ? event.failure?.answer ?? [] : []);
  t.deepEqual(answers, [{ result: 'ok', reasons: [] }, { result: 'broken', reasons: [] }]);
});

test('a wrong chain is explained by the first entry that differs, which one apply of three entries hides', async (t) => {
  const { report } = await run('chain-wrong', [one]);
  t.deepEqual(report.failures.map(({ expected, got }) => [expected, got]), [
    ['chain: the state machine gets the plaintext of entry 1 (a plaintext bootstrap)', 'chain: the state machine got other bytes, going by its hash of the applied payloads'],
    ['the state machine gets the plaintext of entry 1 (a plaintext bootstrap)', 'the state machine got other bytes, going by its hash of the applied payloads'],
  ]);
});

test('a step that does not come to what it may fails the checks behind it, in words', async (t) => {
  const { report } = await run('append-refused', [one]);
  t.true(report.failures.every(({ kind }) => kind === 'setup'), kinds(report).join());
  t.is(report.failures.length, 5);
  t.is(report.summary.failed, 5 + 9, 'the invariants were seen nowhere');
  t.is(report.failures[0]?.got, 'n1.append returned refused (log-gap) instead of ok');
  t.deepEqual(report.failures[0]?.step, { number: 2, node: 'n1', op: 'append' });
});

/** What breaks costs its scenario, and the next one is run. */
const broken: [faults: string, kind: string, pattern: RegExp, slow?: number][] = [
  ['node-exits-86', 'exited', /exited with code 86, the status of a planned crash, which nobody had requested/],
  ['apply-exits', 'exited', /exited with code 3/],
  ['apply-faults', 'fault', /no such thing/],
  ['apply-odd', 'malformed', /ok\.results/],
  ['node-hangs', 'timed-out', /did not answer "apply"/, 0.4],
];
for (const [faults, kind, pattern, slow = 4] of broken) {
  test(`what a node breaks off (${faults}) costs its scenario`, async (t) => {
    const { report } = await run(faults, [one, still], { slow, skip: ['invariants/*'] });
    t.deepEqual([...new Set(kinds(report))], [`extra/toy/one ${kind}`]);
    t.is(report.failures.length, 5);
    t.regex(report.failures[0]?.got ?? '', pattern);
    t.like(report, { scenarios: { run: 2, passed: 1 } });
  });
}

test('a scenario that is played well in a fresh process has failed all the same, and says so', async (t) => {
  const { report } = await run('apply-exits-at-second', [one, { ...one, id: 'toy/two' }], { skip: ['invariants/*'] });
  t.deepEqual([...new Set(report.failures.map((failure) => `${failure.case} ${failure.kind} ${failure.order_dependent === true}`))], ['extra/toy/two exited true']);
});

test('a second answer turns the verdicts of its scenario', async (t) => {
  const { report } = await run('state-twice', [still], { skip: ['invariants/*'] });
  t.deepEqual(kinds(report), ['extra/toy/still answered-twice']);
});

test('what was not declared is not sent, and the report says what it would need', async (t) => {
  const find: Small = { ...still, id: 'toy/find', steps: [...begin, { on: 'n1', op: 'close' }, { on: 'n1', find: { text: 'canary', in: ['log'] }, checks: [{ check: 'found', clause: 'base/log-append', says: 'It is there.', expect: { ok: { found: true } } }] }] };
  const { report, events } = await run('well', [find, still], { declared: { caps: [] } });
  // The last three are the two searches of the disks, and I18, which needs a compaction.
  t.like(report, { verdict: 'conformant', summary: { passed: 1 + 9 }, notRequired: { unsupported: 1 + ofLeaders.checks + 3 } });
  t.deepEqual(report.undeclared, [{ what: 'disk.dir', checks: 1 }, ofLeaders]);
  t.regex(consoleOf(tally(events), report, null, pc.createColors(false), { figures: true }), /not declared: disk\.dir \(1 check\), level L2 \(20 checks\)/);
  const below = await run('well', [still], { declared: { level: 'L0' } });
  t.like(below.report, { verdict: 'nothing-ran', undeclared: [{ what: 'level L1', checks: 1 + 9 + 3 }, ofLeaders] });
  const silent = await run('state-without-sidecar', [one], { skip: ['invariants/*'] });
  t.deepEqual(kinds(silent.report), ['extra/toy/one unsupported']);
  t.is(silent.report.failures[0]?.check, 'extra/toy/one/recorded');
});

test('an adapter that cannot forget is started anew for every scenario', async (t) => {
  const { report, events } = await run('node-cannot-forget', [one, still]);
  t.is(report.verdict, 'conformant');
  t.is(events.filter(({ type }) => type === 'start').length, 2);
});

test('a broken invariant fails under repaired, and under proposal only report.json has its hole', async (t) => {
  const repaired = await run('state-without-wrap', [one]);
  t.deepEqual(repaired.report.failures.map(({ check, kind }) => [check, kind]), [['invariants/i8-applied-means-sealing', 'answer']]);
  t.is(repaired.report.verdict, 'nonconformant');
  t.deepEqual((await run('state-without-wrap', [one], { profile: 'proposal' })).report.holesExposed, [], 'the scenario is not about the hole');
  const { report, events } = await run('state-without-wrap', [{ ...one, id: 'holes/h1' }], { profile: 'proposal' });
  t.like(report, { verdict: 'conformant', holesExposed: ['H1'], chapters: { proposal: { passed: 6, run: 6 }, repair: { passed: 7, run: 8 } } });
  t.regex(consoleOf(tally(events), report, null, pc.createColors(false), { figures: true }), /does not require: \d+ passed, 1 failed\nfindings exposed: none/);
});

test('a node that halts breaks I2, unless the scenario says that it is its own doing', async (t) => {
  const halts = { check: 'halts', clause: '6E-2/unwrap-failure-halts', says: 'It halts.', expect: { halted: { at: { $index: 'a' }, reasons: { exactly: ['authentication-failed', 'raft-unwrap-failed'] }, results: { $count: 2 } } } } as const;
  const scenario: Small = { id: 'toy/halt', keys, entries: unopenable.entries, steps: [...unopenable.begin, { on: 'n1', op: 'apply', checks: [{ ...halts, expect: { halted: { ...halts.expect.halted, reasons: { exactly: ['authentication-failed', 'raft-unwrap-failed'] } } } }] }] };
  const { report } = await run('well', [scenario]);
  t.deepEqual(report.failures.map(({ check }) => check), ['invariants/i2-no-halt']);
  const suspended = await run('well', [{ ...scenario, suspends: ['I2'] }]);
  t.is(suspended.report.verdict, 'conformant');
});

test('what is not required and was not reached is exposed by nobody', async (t) => {
  const { report, events } = await run('append-refused', [one], { profile: 'proposal', run: ['extra/toy/one/epoch'] });
  t.like(report, { notRequired: { held: 0, exposed: 0, not_tried: 1, unsupported: 0 }, holesExposed: [] });
  t.regex(consoleOf(tally(events), report, null, pc.createColors(false), { figures: true }), /does not require: 0 passed, 0 failed, 1 failed in their set-up/);
});

test('one point alone, and one that does not exist', async (t) => {
  const { report } = await run('well', [one], { declared: DISKS.virtual, crash: 'fsm' });
  t.deepEqual([...new Set(report.crashes.points.map(({ point, disk }) => `${point} ${disk}`))], ['fsm virtual']);
  const out = join(home, 'no-such-report');
  const error = await t.throwsAsync(run('well', [one], { crash: 'wal', out }), { instanceOf: UsageError });
  t.regex(error.message, /--crash: expected "all", "none" or a crash point that the adapter declares \(sidecar, fsm, never\), got "wal"/);
  t.false(existsSync(out));
  await t.throwsAsync(run('well', [one], { crash: 'wal', data: out }), { instanceOf: UsageError });
  t.false(existsSync(out), 'and no place for nodes is made');
});

/** Appends each write in a step of its own, and applies them. */
function writes(...sizes: number[]): Small {
  const names = sizes.map((_, at) => `write-${at}`);
  const expect = { ok: { applied: `${sizes.length}` } };
  const check = { check: 'applies', clause: 'base/applied-index', says: 'It applies.', expect } as const;
  return {
    id: 'toy/large', keys: {},
    entries: Object.fromEntries(sizes.map((size, at) => [names[at], { plain: { text: `${at}`.repeat(size) } }])),
    steps: [
      { on: 'n1', op: 'open' }, ...names.map((name) => ({ on: 'n1' as const, op: 'append' as const, entries: [name] })),
      { on: 'n1', op: 'commit', to: 'last' }, { on: 'n1', op: 'apply' }, { on: 'n1', op: 'state', checks: [check] },
    ],
  };
}

test.serial('a scenario beyond the line limit is an input error, and a long reply to a small one is not', async (t) => {
  const play = async (scenario: Small, fault: Fault = () => undefined) =>
    (await runReference([], { library: suiteOf(scenario), start: filtered(fault), jobs: 1 })).report;
  const refusal = (what: string) => ({ instanceOf: InputError, message: new RegExp(`large.json: step .*${what}`) });
  const longState: Fault = ({ op }, ok) => op === 'apply' ? { ok: { ...ok, more: 'a'.repeat(1 << 20) } } : undefined;
  const small: Fault = ({ op }, ok) => {
    if (op === 'hello') Object.assign(ok, { limits: { maxLine: 1 << 17 } });
  };
  await t.throwsAsync(play(writes(600_000)), refusal('request'));
  await t.throwsAsync(play(writes(600_000), small), refusal('request'));
  await t.throwsAsync(play(writes(300_000, 300_000), longState), refusal('reply'));
  t.is((await play(writes(300_000, 300_000))).verdict, 'conformant');
  t.is((await play(writes(10), both(small, longState))).verdict, 'nonconformant');
});
