/** An adapter that dies fails the run, whatever is selected, and the blame goes to what ran last. */
import test from 'ava';
import { puppetCase, puppetCheck } from '../../conformance/selftest/puppet/trial-suites.js';
import { runDefaultHistories } from '../../conformance/runner/explore/default-histories.js';
import { Client } from '../../conformance/driver/process/client.js';
import { DeathWatch } from '../../conformance/driver/process/deaths.js';
import { CRASH_STATUS } from '../../conformance/protocol/limits.js';
import { report as reportSchema, type Report } from '../../conformance/driver/report-schema.js';
import { judged, replica, suiteOf } from '../support/puppet-run.js';
import { runReference } from '../support/reference-run.js';
import { one, run, still } from '../support/small-scenarios.js';

const blamed = ({ failures }: Report): string[] =>
  failures.filter(({ required }) => required).map((each) => `${each.check} ${each.case} ${each.kind}`);
const slow = 30;

const FAULTS = { 'bye': 'bye-unanswered-crash', 'the end of bye': 'bye-crash', 'reset': 'reset-crash' };
for (const [at, faults] of Object.entries(FAULTS)) {
  test.serial(`a death at ${at} fails the last selected check of the scenario`, async (t) => {
    const { report } = await run(faults, [one], { run: ['extra/toy/one/chain'], slow });
    t.deepEqual([report.verdict, blamed(report)], ['nonconformant', ['extra/toy/one/chain extra/toy/one exited']]);
  });
}

test.serial('a death at bye does not fail a vector that ran before the scenario', async (t) => {
  const library = { ...suiteOf(still), checks: [puppetCheck('good', [puppetCase('good/one', {})])] };
  const { report } = await judged(replica(FAULTS.bye, { formats: { puppet: ['codec'] } }), library, { slow });
  t.deepEqual(blamed(report), ['extra/toy/still/nothing-yet extra/toy/still exited']);
  t.is(report.vectors.passed, 1);
});

const UNREPORTED = [
  ['at bye, with only an invariant selected', 'bye-unanswered-crash', { run: ['invariants/i2-*'] }],
  ['at reset, with only an invariant selected', 'reset-crash', { run: ['invariants/i2-*'] }],
  ['after the last selected check', 'close-crash', { run: ['extra/toy/one/chain'] }],
  ['at the bye of an adapter that has no reset', 'no-reset-and-bye-crash', { run: ['extra/toy/one/chain'] }],
  ['after a check that is not required', 'reset-crash', { run: ['extra/toy/one/{chain,epoch}'], profile: 'proposal' }],
] as const;
for (const [when, faults, options] of UNREPORTED) {
  test.serial(`a death ${when} fails a check of its own`, async (t) => {
    const { report } = await run(faults, [one], { ...options, slow });
    t.deepEqual([report.verdict, blamed(report)], ['nonconformant', ['adapter/keeps-running extra/toy/one exited']]);
    t.regex(report.failures.at(-1)?.again ?? '', /^cutcheck run --run '?(invariants|extra)\//);
    t.deepEqual(reportSchema.parse(report), report);
  });
}

test.serial('a death in a random history is blamed on its seed', async (t) => {
  const seeds: string[] = [];
  await runDefaultHistories((event) => {
    if (event.type === 'breakdown') seeds.push(event.case ?? '');
  }, { command: replica(FAULTS.bye), profile: 'repaired', slow, signal: new AbortController().signal, checks: [] });
  t.deepEqual(seeds, ['explored/seed-36']);
});

test('a planned crash, a declared refusal and a clean exit at bye are no deaths', (t) => {
  const blame = (code: number, disk: string, ...ops: readonly string[]): string | undefined => {
    const watch = new DeathWatch();
    watch.exits = { 3: 'log-unreadable' };
    watch.sent('open', { disk }, 'the case');
    for (const op of ops) watch.sent(op, {}, undefined);
    return watch.blamedFor({ kind: 'exited', code });
  };
  for (const allowed of [
    blame(3, 'dir'), blame(CRASH_STATUS, 'dir', 'crash.now'), blame(0, 'dir', 'bye'),
    blame(CRASH_STATUS, 'dir', 'crash.arm', 'append', 'apply'),
  ]) t.is(allowed, undefined);
  for (const death of [
    blame(4, 'dir'), blame(3, 'dir', 'apply'), blame(3, 'virtual'), blame(CRASH_STATUS, 'dir', 'apply'),
    blame(CRASH_STATUS, 'dir', 'crash.arm', 'reset', 'apply'), blame(0, 'dir', 'reset'), blame(1, 'dir', 'bye'),
  ]) t.is(death, 'the case');
});

test.serial('bye has the time of any other operation', async (t) => {
  const limits = new Map<string, boolean>();
  const { request } = Client.prototype;
  t.teardown(() => { Client.prototype.request = request; });
  Client.prototype.request = function (op, args, limitMs, ...more) {
    limits.set(op, (limitMs ?? this.limits.hardMs) === this.limits.hardMs);
    return request.call(this, op, args, limitMs, ...more);
  };
  await runReference([], { run: ['disk/log/*'] });
  t.deepEqual([limits.get('open'), limits.get('bye')], [true, true]);
});
