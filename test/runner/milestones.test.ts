/** The verdict by milestone: what `--milestone` requires, and what the five rows say. */
import test from 'ava';
import pc from 'picocolors';
import { helloReply } from '../../conformance/protocol/messages.js';
import { selectIds } from '../../conformance/driver/patterns.js';
import { checkIds, libraryUpTo, planFor } from '../../conformance/runner/plan/plan.js';
import { consoleOf } from '../../conformance/runner/output/console.js';
import { reportOf, stage6EExitCode } from '../../conformance/runner/report/report-json.js';
import { tally } from '../../conformance/runner/report/tally.js';
import { runSuite } from '../../conformance/index.js';
import { runReference, suite } from '../support/reference-run.js';

const atMilestone = async (composition: string, profile: 'proposal' | 'repaired', milestone: '6E-1' | '6E-2') => {
  const options = { profile, milestone, failFast: milestone === '6E-2' };
  return (await runReference(['--composition', composition], options)).report;
};

test('under proposal, 6E-1 alone passes its milestone', async (t) => {
  const report = await atMilestone('6e-1', 'proposal', '6E-1');
  t.regex(report.headline, /^conformant: up to 6E-1, /);
  t.not(report.partial, null);
  t.deepEqual(report.notes.filter((note) => note.includes('declares')), []);
  t.deepEqual(report.milestones?.map(({ name, required }) => required && name), ['base', '6E-1', false, false, false]);
});

for (const composition of ['6e-1', '6e-2-unwrap', '6e-2-wrap']) {
  test(`under proposal, ${composition} fails 6E-2, and no earlier row`, async (t) => {
    const report = await atMilestone(composition, 'proposal', '6E-2');
    t.is(report.verdict, 'nonconformant');
    t.deepEqual(report.milestones?.filter((row) => row.required && row.failed > 0).map(({ name }) => name), ['6E-2']);
  });
}

test('under repaired, 6E-1 must refuse the cutover or wrap', async (t) => {
  t.is((await atMilestone('6e-1-repaired', 'repaired', '6E-1')).verdict, 'conformant');
  t.is((await atMilestone('repaired', 'repaired', '6E-1')).verdict, 'conformant');
  t.like(await atMilestone('6e-1', 'repaired', '6E-1'), { verdict: 'nonconformant', holesExposed: ['H25'] });
});

test('a check belongs to the milestone of its steps, and the milestones are cumulative', (t) => {
  const upTo = (milestone: '6E-1' | '6E-2' | '6E-3') => new Set(checkIds(libraryUpTo(suite, milestone, 'proposal')));
  const [first, second, third] = [upTo('6E-1'), upTo('6E-2'), upTo('6E-3')];
  t.true([...first].every((id) => second.has(id)));
  t.deepEqual([...third], checkIds(suite));
  // Its clause is of 6E-1, and its log has a wrapped entry.
  const wrapped = suite.scenarioChecks.find(({ id }) => id === 'cutover/first-wins/index-stays');
  t.regex(wrapped?.clause ?? '', /^6E-1\//);
  t.deepEqual([first, second].map((ids) => ids.has(wrapped?.id ?? '')), [false, true]);
  t.deepEqual(suite.scenarioChecks.filter(({ id, clause }) => clause.startsWith('6E-3/') && second.has(id)), []);
});

/** The report of an adapter that declares this, and passes every check that it can run. */
async function passingWith(declared: object, milestone?: '6E-2', run: string[] = []) {
  const hello = helloReply.parse({
    protocol: 1, implementation: { name: 'store' }, level: 'L2', profile: 'proposal', formats: {}, ...declared,
  });
  const { events } = await runReference([], { profile: 'proposal', run: ['cutover/first-wins/index-stays'] });
  const { event: plan } = planFor(suite, hello, 'proposal', selectIds(checkIds(suite), run, []));
  const verdicts = plan.checks.filter((check) => check.run === 'sent')
    .map(({ id }) => ({ type: 'verdict', check: id, case: id, verdict: 'passed' } as const));
  const ends = events.filter(({ type }) => type === 'run' || type === 'end').map((event) =>
    event.type === 'run' ? { ...event, milestone, selection: { ...event.selection, run } } : event);
  const tallied = tally([...ends, { type: 'hello', declared: hello }, plan, ...verdicts]);
  const report = reportOf(tallied);
  const print = (figures = false) => consoleOf(tallied, report, 'out', pc.createColors(false), { figures }).trimEnd();
  return { report, plan, print };
}

test('a store that declares no capability is told that its guards were tested only in part', async (t) => {
  const { report, print } = await passingWith({});
  const guards = report.milestones?.find(({ name }) => name === '6E-3');
  t.true(guards !== undefined && guards.not_run > guards.passed);
  for (const need of ['disk.dir', 'start.options', 'format startup-guards']) t.true(guards?.needs.includes(need), need);
  t.regex(report.headline, /^conformant: .*; every milestone tested in part$/);
  t.regex(print(), /^conformant: store \(profile proposal\), tested in part\n/);
  t.regex(print(), /^Not tested: byte formats, [^]*damaged\sfiles/m);
  t.regex(print(true), /^ {2}- power loss: declare "disk.virtual" in "caps"$/m);
});

test('a pass takes at most twelve lines of 100 columns, and one selected check at most four', async (t) => {
  const declared = { kit: { name: 'kit', clauses: ['base/halted-replica'] }, implementation: { name: 'x'.repeat(99) } };
  const whole = (await passingWith(declared)).print().split('\n');
  const one = (await passingWith(declared, undefined, ['cutover/first-wins/index-stays'])).print().split('\n');
  t.true(whole.length <= 12 && one.length <= 4, whole.join('\n'));
  t.deepEqual([...whole, ...one].filter((line) => line.length > 100), []);
  t.regex(one[1] ?? '', /^1 check \D+1 passed\.$/);
});

test('a milestone of which the adapter can run no check is not tested, whatever is selected', async (t) => {
  const formats = { 'kek-wrap': ['codec'] };
  for (const run of [[], ['kek-wrap/**']]) {
    const { report, print } = await passingWith({ level: 'L0', formats }, '6E-2', run);
    t.deepEqual([report.verdict, stage6EExitCode(report)], ['nothing-ran', 5]);
    t.regex(print(), /^6E-2 was not tested: /m);
    const failed = { ...report, verdict: 'nonconformant' } as const;
    t.is(stage6EExitCode(failed), 1);
    t.is(stage6EExitCode({ ...failed, baseline: { file: '', differing: [], same: 1, untested: 0 } }), 5);
  }
  t.is(stage6EExitCode((await passingWith({ formats }, '6E-2', ['kek-wrap/**'])).report), 0);
  const { report, print } = await passingWith({ level: 'L0', formats });
  t.regex(report.headline, /^conformant: .*; base tested in part; 6E-1, 6E-2, 6E-3 not tested$/);
  t.regex(print(), /^ {2}6E-1 +0 +0 +\d+ {3}not tested$/m);
});

test('at L1, the verdict says that no leader was tested', async (t) => {
  const { report, print } = await passingWith({ level: 'L1' });
  for (const text of [report.headline, print()]) t.regex(text, /^conformant: .*, no leader was tested/);
});

test('admin.enable runs the checks of the cutover call, and admin implies it', async (t) => {
  const runs = async (caps: string[]) => {
    const { plan } = await passingWith({ caps });
    const ids = ['admin/stale-member/incapable-learner', 'admin/first-keys-and-rotation/first-keys-applied'];
    return ids.map((id) => plan.checks.find((check) => check.id === id)?.run);
  };
  t.deepEqual(await runs([]), ['unsupported', 'unsupported']);
  t.deepEqual(await runs(['admin.enable']), ['sent', 'unsupported']);
  t.deepEqual(await runs(['admin']), ['sent', 'sent']);
});

test('the report marks the checks that the kit answers', async (t) => {
  t.is((await passingWith({})).report.kit, undefined);
  const kit = { name: 'kit', reasons: ['log-gap'], clauses: ['base/halted-replica'], operations: ['transfer'] };
  const { report } = await passingWith({ kit, caps: ['disk.dir'], files: { log: 'log' } });
  const marked = suite.scenarioChecks.filter(({ id }) => report.kit?.checks.includes(id));
  const isAbout = (text: string) => marked.some(({ spec }) => JSON.stringify(spec).includes(text));
  t.deepEqual(['log-gap', 'base/halted-replica', '6E-2/dispatch-is-strict'].map(isAbout), [true, true, false]);
  t.is(report.milestones?.reduce((sum, row) => sum + row.by_kit, 0), report.kit?.checks.length);
});

test('a milestone that does not exist is refused, and so is one under safety', async (t) => {
  await t.throwsAsync(runSuite({ milestone: '6E-4' as '6E-1' }), { message: /milestone: expected "6E-1" or / });
  await t.throwsAsync(runSuite({ milestone: '6E-1', profile: 'safety' }), { message: /--milestone is no option/ });
});
