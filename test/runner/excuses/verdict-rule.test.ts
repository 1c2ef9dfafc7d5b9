/** Whatever goes wrong in a played scenario fails the run, or is shown with its excuse. */
import test from 'ava';
import pc from 'picocolors';
import { startsServed } from '../../../conformance/driver/process/in-process.js';
import { consoleOf } from '../../../conformance/runner/output/console.js';
import { stage6EExitCode } from '../../../conformance/runner/report/report-json.js';
import { tally } from '../../../conformance/runner/report/tally.js';
import type { RunOptions } from '../../../conformance/runner/run.js';
import { play, type Fault, type Faults } from '../../../conformance/selftest/puppet/puppet.js';
import type { ScenarioCheckSpec } from '../../../conformance/suite/scenarios/schema.js';
import { judged, suiteOf, type Small } from '../../support/puppet-run.js';
import { begin, entries, keys, still } from '../../support/small-scenarios.js';

type Options = Partial<RunOptions>;

async function run(scenario: Small, faults: Faults, options: Options = {}) {
  const declared = { level: 'L1', caps: ['disk.virtual', 'crash.points'] };
  const start = startsServed({ serveCommand: (_args, streams) => play(faults, declared, streams) });
  const { report, events } = await judged(['puppet'], suiteOf(scenario, still), { start, slow: 60, ...options });
  return {
    report, events, code: stage6EExitCode(report),
    failed: report.failures.filter(({ required }) => required).map(({ check }) => check.replace('extra/toy/', '')),
    printed: consoleOf(tally(events), report, null, pc.createColors(false)),
    figures: consoleOf(tally(events), report, null, pc.createColors(false), { figures: true }),
  };
}

const succeeds = (check: string, clause: ScenarioCheckSpec['clause'] = 'base/applied-index') =>
  [{ check, clause, says: 'It succeeds.', expect: { ok: { applied: { $not: '9' } } } }];
const restart: Small['steps'] = [{ on: 'n1', op: 'close' }, { on: 'n1', op: 'open' }];
const first: Small['steps'] = [...begin, { on: 'n1', op: 'state', checks: succeeds('first') }];

const trailing: Small = { id: 'toy/trailing', keys, entries, steps: [...first, { on: 'n1', op: 'apply' }, ...restart] };
const repair: Small = {
  id: 'toy/repair', keys, entries,
  steps: [...first, { on: 'n1', op: 'apply', checks: succeeds('second', 'repair/no-halt') }, ...restart],
};
const pair: Small = {
  id: 'toy/pair', keys: {},
  steps: [{ on: ['n1', 'n2'], op: 'open' }, { on: ['n1', 'n2'], op: 'state', checks: succeeds('first') }, ...restart],
};
const unchecked: Small = {
  id: 'toy/unchecked', crashable: true, keys, entries, steps: [...begin, { on: 'n1', op: 'apply' }],
};

const answering = (outcome: object): Fault => ({ id }) => `${JSON.stringify({ id, ...outcome })}\n`;
const thrown = { message: 'planted', trace: `Error: planted\n    at apply (${process.cwd()}/store.js:7:1)` };
const throws = answering({ fault: thrown });
const panics = answering({ fault: { ...thrown, panic: true } });
const refuses = answering({ refused: { reasons: ['apply-refused'] } });
const halts = answering({ halted: { reasons: ['apply-refused'], index: '1' } });
/** Breaks I8 once the cutover entry is applied. */
const neverWraps: Faults = { state: ({ right }) => ({ ok: { ...right().ok, wrap: false } }) };

/** Gives the fault to one request, counted over these operations. */
function atRequest(nth: number, fault: Fault, ops: readonly string[]): Faults {
  let seen = 0;
  const counting: Fault = (asked) => {
    seen += 1;
    return seen === nth ? fault(asked) : undefined;
  };
  return Object.fromEntries(ops.map((op) => [op, counting]));
}

const SWEEPS: readonly (readonly [string, Fault, Options])[] = [
  ['an unmarked fault', throws, {}],
  ['a panic under proposal', panics, { profile: 'proposal' }],
  ['a panic with --run', panics, { run: ['extra/toy/*/{first,nothing-yet}'], baseline: { file: 'old', known: [] } }],
  ['a panic with --milestone', panics, { profile: 'proposal', milestone: '6E-1' }],
];
for (const [name, fault, options] of SWEEPS) {
  test(`${name} fails the run at every request, and is printed with its line`, async (t) => {
    const checks = succeeds('cut', '6E-1/cutover-recorded');
    const recorded: Small = { ...trailing, steps: trailing.steps.with(4, { on: 'n1', op: 'apply', checks }) };
    for (const scenario of options.milestone === undefined ? [trailing, repair, pair, unchecked] : [recorded]) {
      const { code, events } = await run(scenario, {}, options);
      t.is(code, 0, scenario.id);
      const ops = events.flatMap((event) =>
        event.type === 'request' && event.case === `extra/${scenario.id}` ? event.op : []);
      for (const [at, op] of ops.entries()) {
        const faulty = await run(scenario, atRequest(at + 1, fault, ops), options);
        t.is(faulty.code, 1, `${scenario.id}, request ${at + 1} (${op})`);
        t.regex(faulty.printed, /exception at \S*store\.js:7/);
        t.notRegex(faulty.printed, /Error in/);
      }
    }
  });
}

test('only --skip and the list excuse an error in an unrequired check', async (t) => {
  const proposal = { profile: 'proposal' } as const;
  const unrequired = await run(repair, { apply: throws }, proposal);
  t.like(unrequired, { code: 1, failed: ['adapter/finishes-scenarios'], report: { excused: undefined } });
  for (const apply of [throws, panics]) {
    const skipped = await run(repair, { apply }, { skip: ['extra/toy/repair/*'] });
    t.is(skipped.code, 0);
    t.regex(skipped.printed, /store\.js:7, excused by --skip/);
  }

  const check = 'adapter/finishes-scenarios';
  const list = { file: 'known.txt', known: [], version: '0.11.0' };
  const older = await run(repair, { apply: throws }, { ...proposal, baseline: list });
  t.like(older, { code: 1, report: { baseline: { differing: [{ check, is: 'new', since: '0.12.0' }] } } });
  const byCase = { check, fails: 'fault', remark: '', cases: [{ case: 'extra/toy/repair', fails: 'fault' }] };
  const ofRepair = { check: 'extra/toy/repair/second', fails: 'fault', remark: '' };
  for (const baseline of [{ ...list, known: [byCase] }, { ...list, known: [ofRepair], repairs: 'all' as const }]) {
    const { code, report } = await run(repair, { apply: throws }, { ...proposal, baseline });
    t.deepEqual([code, report.excused?.map(({ excuse }) => excuse)], [0, ['known']]);
  }
});

test('a listed stop hides no error of another kind in its scenario', async (t) => {
  const check = 'adapter/finishes-scenarios';
  const known = [{ check, fails: 'setup', remark: '', cases: [{ case: 'extra/toy/trailing', fails: 'setup' }] }];
  const options = { profile: 'proposal', baseline: { file: 'known.txt', known, version: '0.12.0' } } as const;
  const selection = { ...options, run: ['extra/toy/trailing/**'] };
  t.is((await run(trailing, { apply: refuses }, selection)).code, 0);
  t.is((await run(trailing, { apply: refuses, bye: throws }, selection)).code, 1);
});

test('--skip of one check excuses no error that also hits another', async (t) => {
  const options = { profile: 'proposal', skip: ['extra/toy/repair/first'] } as const;
  const { code } = await run(repair, atRequest(2, throws, ['state']), options);
  t.is(code, 1);
});

test('a check of two nodes does not pass with the answer of one', async (t) => {
  // The suite also asks for the state after each start.
  t.deepEqual((await run(pair, atRequest(4, throws, ['state']))).failed, ['pair/first']);
});

test('a refusal or halt after the last check fails, unless --run ends at that check', async (t) => {
  for (const apply of [refuses, halts]) {
    const whole = await run(trailing, { apply }, { profile: 'proposal' });
    t.deepEqual(whole.failed, ['adapter/finishes-scenarios']);
    t.regex(whole.printed, /again: cutcheck run --run 'extra\/toy\/trailing\/\*\*'/);
    t.is((await run(trailing, { apply }, { run: ['extra/toy/trailing/**'] })).code, 1);
    const selected = await run(trailing, { apply }, { run: ['extra/toy/trailing/*'] });
    t.is(selected.code, 0);
    t.regex(selected.figures, /Excused by --run: (1 invariant, )?1 scenario that stopped early/);
  }
  const leftOut = await run(repair, { apply: halts }, { run: ['extra/toy/repair/first'] });
  t.is(leftOut.code, 0);
  t.regex(leftOut.figures, /Excused by --run: 1 check, 1 invariant\./);
  t.regex(leftOut.figures,
    /\nBroken invariants, excused by --run: I2\.\nFailed checks, .*: extra\/toy\/repair\/second\./);
  t.is((await run(repair, { close: refuses }, { profile: 'proposal' })).code, 0);
});

test('--run judges the invariants of its scenarios, and each excuse is shown', async (t) => {
  const check = 'invariants/i8-applied-means-sealing';
  const selection = { run: ['extra/toy/trailing/*'] };
  const list = { file: 'known.txt', known: [], version: '0.9.0' };
  const cases = [{ case: 'extra/toy/trailing', fails: 'answer' }];
  const listed = { baseline: { ...list, known: [{ check, fails: 'answer', remark: '', cases }] } };
  t.like(await run(trailing, neverWraps, selection), { code: 1, failed: [check], report: { scenarios: { run: 1 } } });
  t.is((await run(trailing, neverWraps, { ...selection, baseline: list })).code, 1);
  const excuses: Record<string, Options> = {
    'the profile': { profile: 'proposal' }, '--skip': { skip: [check] }, 'the list': listed,
    '--run': { baseline: { ...list, version: undefined } },
  };
  for (const [excuse, options] of Object.entries(excuses)) {
    const { code, figures, report } = await run(trailing, neverWraps, { ...selection, ...options });
    t.deepEqual([code, report.summary.passed, report.summary.failed], [0, 1, options === listed ? 1 : 0], excuse);
    t.true(figures.includes(`Excused by ${excuse}: 1 invariant.`), figures);
    t.true(figures.includes(`\nBroken invariants, excused by ${excuse}: I8.\n`), figures);
  }
  const repaired = await run(trailing, {}, { ...selection, ...listed });
  t.deepEqual(repaired.report.baseline?.differing, [{ check, is: 'passes', known: 'answer' }]);
  t.is((await run(trailing, {}, { run: ['extra/toy/still/*'], ...listed })).code, 0);
});

test('the profile does not excuse an invariant that the scenario requires', async (t) => {
  const options = { profile: 'proposal', run: ['extra/toy/**'] } as const;
  const { code, printed } = await run({ ...trailing, requires: ['I8'] }, neverWraps, options);
  t.is(code, 1);
  t.notRegex(printed, /excused/);
});

test('a scenario without checks can be selected, and its invariants alone make no store conformant', async (t) => {
  const selection = { run: ['extra/toy/unchecked/**'] };
  t.like((await run(unchecked, {}, selection)).report, { verdict: 'nothing-ran', scenarios: { run: 1 } });
  t.is((await run(unchecked, neverWraps, selection)).code, 1);
  const { report } = await run(unchecked, {}, { ...selection, crash: 'all' });
  t.true(report.verdict === 'conformant' && report.crashes.run > 0);
});

test('a follower that refuses an entry fails, unless a check has already failed for it', async (t) => {
  const appending = (applied: string): Small => ({
    id: 'toy/append', keys, entries,
    steps: [
      { on: 'n1', op: 'open' },
      { on: 'n1', op: 'state', checks: succeeds('before').map((one) => ({ ...one, expect: { ok: { applied } } })) },
      { on: 'n1', op: 'append', entries: ['boot', 'a', 'cut'], may: ['ok', 'refused'], save: 'has-boot' },
      { on: 'n1', op: 'state', checks: succeeds('after').map((one) => ({ ...one, if: 'has-boot' })) },
    ],
  });
  const selection = { run: ['extra/toy/append/*'] };
  t.deepEqual((await run(appending('0'), { append: refuses }, selection)).failed,
    ['append/after', 'invariants/i25-log-append']);
  t.deepEqual((await run(appending('1'), { append: refuses }, selection)).failed, ['append/before']);
});
