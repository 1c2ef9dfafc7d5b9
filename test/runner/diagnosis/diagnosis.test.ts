/** A failure of Stage 6E tells what happened, and the first cause names the violated rule. */
import test from 'ava';
import pc from 'picocolors';
import { knownFaults } from '../../../conformance/cli/known-faults.js';
import { consoleOf } from '../../../conformance/runner/output/console.js';
import { answersOf } from '../../../conformance/runner/report/likeness.js';
import { causeSections } from '../../../conformance/runner/output/page-causes.js';
import { causesOf } from '../../../conformance/runner/report/causes.js';
import { newsOf } from '../../../conformance/runner/report/baseline.js';
import { report as reportSchema } from '../../../conformance/driver/report-schema.js';
import { runReference } from '../../support/reference-run.js';
import { filtered, type Fault } from '../../support/reply-filter.js';

/** A process runs one edited mutant at a time, so tests that call this are serial. */
const runMutant = (id: string, ...run: string[]) => runReference(['--mutant', id], { run });

test.serial('a leader that blocks its own cutover entry is told so, not that its gate is open', async (t) => {
  const { report } = await runMutant('gate-without-exemption', 'intake/callers-behind-an-unapplied-cutover/*');
  t.deepEqual(reportSchema.parse(report).causes, report.causes);
  t.is(report.causes?.length, 1);
  t.like(report.causes?.[0], {
    clause: '6E-2/admin-exempt',
    expected: 'n1 appends the cutover entry',
    got: 'the drain has finished, and the cutover entry waits (gate)',
    step: { op: 'cutover.step' },
  });
  t.is(report.causes?.[0]?.checks.length, report.summary.failed);
  // The checks keep their own results.
  t.true(report.failures.every(({ step, clause }) => step?.op !== 'cutover.step' && clause !== '6E-2/admin-exempt'));
});

test.serial('a halt at another entry comes before the difference of its reasons', async (t) => {
  const { report, tallied } = await runMutant('without-strict-greater', 'halt/**', 'replay/from-below-the-cutover/*');
  const [cause] = report.causes ?? [];
  t.is(cause?.clause, '6E-2/dispatch-is-strict');
  t.regex(cause?.got ?? '', /^n1 halts at entry \d, the cutover entry \(.*raft-unwrap-failed\)$/);
  const printed = consoleOf(tallied, report, null, pc.createColors(false), { known: knownFaults });
  t.regex(printed, /^FAIL \S+ {3}6E-2\/dispatch-is-strict\n {5}rule: \S/);
  t.regex(printed, /^ +1(-\d+)?\. .*\n[^]* {7}expected n1 applies entry \d, the cutover entry\n[^]* {5}replay: cutcheck /m);

  const twin = { id: 'twin', wrong: 'unwraps too early', clause: 'base/start', caught: answersOf(newsOf(tallied)) };
  const hinted = consoleOf(tallied, report, null, pc.createColors(false), { known: () => [twin] });
  t.regex(hinted, /looks like: unwraps too early \(a guess, under base\/start;/);
});

test.serial('a check that only reads the state of a wrongly halted node does not head the cause', async (t) => {
  const options = { profile: 'proposal', run: ['replay/from-below-the-cutover/*'] } as const;
  const { report } = await runReference(['--mutant', 'without-strict-greater'], options);
  t.deepEqual(report.causes?.map(({ clause }) => clause), ['6E-2/dispatch-is-strict']);
});

test.serial('a valid cutover entry that is taken for stale is blamed, not the plaintext after it', async (t) => {
  const selection = { run: ['catch-up/ids-in-any-order/*'], skip: ['invariants/*'] };
  const { report } = await runReference(['--mutant', 'cutover-by-the-storage-key'], selection);
  t.like(report.causes?.[0], { clause: '6E-1/cutover-recorded', step: { node: 'n1', op: 'cutover.step' } });
});

test.serial('an invariant that breaks first is the cause, without a later rule or halt', async (t) => {
  const { report } = await runMutant('without-snap-carries-cutover', 'snapshot/at-the-cutover/**');
  t.like(report.causes, [{ clause: 'repair/snapshot-carries-cutover', says: undefined, harm: undefined }]);
});

test.serial('a halt that the scenario expects is not blamed', async (t) => {
  const { report } = await runMutant('without-decode-first', 'halt/what-does-not-open/flipped-tag');
  t.is(report.causes?.[0]?.clause, '6E-2/unwrap-failure-halts');
  t.regex(report.causes?.[0]?.expected ?? '', /^a halt at entry 4, a wrapped write that does not decrypt \(authentication-failed/);
});

test.serial('a guard that never refuses is blamed, and not the order of the guards', async (t) => {
  const { tallied } = await runMutant('probe-left-out', 'guards/order-of-the-disk/disk-before-members');
  const clauses = (refusals: string[]) => {
    const run = { ...tallied, end: { ...tallied.end, start_refusals: refusals } };
    return causesOf(newsOf(tallied), run).map(({ symptom }) => symptom?.clause);
  };
  t.deepEqual(clauses(tallied.end.start_refusals ?? []), ['base/filesystem-probe']);
  t.deepEqual(clauses(['unsupported-filesystem']), ['6E-3/start-up-order']);
});

test.serial('a guard that fails its own check is blamed, although the store gives its reason elsewhere', async (t) => {
  const scenarios = ['guards/order-of-the-disk/*', 'start/disk-that-does-not-sync/*'];
  const { tallied } = await runMutant('probe-left-out', ...scenarios);
  const run = { ...tallied, end: { ...tallied.end, start_refusals: ['unsupported-filesystem'] } };
  const cause = causesOf(newsOf(tallied), run).find(({ shown }) => shown.id === 'guards/order-of-the-disk');
  t.is(cause?.symptom?.clause, 'base/filesystem-probe');
});

test.serial('with a list, an unchanged known failure is not the cause of a changed one', async (t) => {
  const [flags, run] = [['--mutant', 'without-decode-first'], ['halt/what-does-not-open/*']];
  const { failures } = (await runReference(flags, { run })).report;
  const changed = failures.findLast(({ check }) => check.startsWith('halt/'))?.check;
  const known = failures.map(({ check }) => ({ check, fails: check === changed ? 'exited' : '', remark: '' }));
  t.true(known.length > 1);
  const { causes = [] } = (await runReference(flags, { run, baseline: { file: 'known.txt', known } })).report;
  t.deepEqual(causes.map(({ checks }) => checks), [[changed]]);
  t.true((causes[0]?.step?.number ?? 0) > (failures[0]?.step?.number ?? Infinity));
});

test('a run that passes makes no diagnosis', async (t) => {
  const { report, events } = await runReference([], { run: ['barrier/six-steps/*', 'halt/again-after-restart/*'] });
  t.deepEqual([report.verdict, report.causes], ['conformant', []]);
  t.false(events.some(({ type }) => type === 'diagnosis'));
});

test.serial('the page opens the player at the failing step, and keeps the text of a store as text', async (t) => {
  const { tallied } = await runMutant('gate-without-exemption', 'leader/after-the-cutover/*');
  const [cause] = causesOf(newsOf(tallied), tallied);
  if (cause?.symptom === undefined) return t.fail('no cause');
  const html = causeSections([{ ...cause, symptom: { ...cause.symptom, got: '<script>' } }], tallied).join('');
  t.true(html.includes(`data-case="leader/after-the-cutover" data-step="${cause.symptom.step?.number}"`));
  t.regex(html, /<li data-steps="1-\d+">Set-up: n1, n2 and n3 run/);
  t.false(html.includes('<script>'));
});

const runFiltered = (fault: Fault, ...run: string[]) => runReference([], { run, start: filtered(fault), jobs: 1 });

test.serial('a late halt is reported as the missed one, and an early halt as needless', async (t) => {
  const causeOfHaltAt = async (index: string) => {
    const halted = { index, reasons: ['authentication-failed', 'raft-unwrap-failed'], results: [] };
    const halts: Fault = ({ op }) => op === 'apply' ? { halted } : undefined;
    return (await runFiltered(halts, 'halt/again-after-restart/halts-before-it')).report.causes?.[0];
  };
  t.regex((await causeOfHaltAt('5'))?.expected ?? '', /^n1 halts at entry 4, /);
  t.regex((await causeOfHaltAt('3'))?.expected ?? '', /^n1 applies entry 3, /);
});

test.serial("a node's own entry that does not decrypt is not called plaintext", async (t) => {
  const wrongTag: Fault = ({ op }, ok, earlier) => {
    const isOwn = earlier.findLast((one) => one.op === 'propose')?.args?.['source'] === 'registration';
    if (op === 'admit' && isOwn) ok['data'] = String(ok['data']).replace(/^(.{18}01.*).{8}$/, '$1deadbeef');
  };
  const { report } = await runFiltered(wrongTag, 'keys/rotated-again-after-a-restart/**');
  t.true(report.failures.some(({ got }) => got.includes('an envelope that does not decrypt')));
  t.false(report.causes?.some(({ harm, got }) => harm === 'plaintext' || got.includes('plaintext')));
});

test.serial('a correct halt is told by what the node lacks, and a repeated error by its first step', async (t) => {
  // These would break before the halt.
  const skip = ['invariants/i{3,7,8,16,24,26}-*'];
  const causeOf = async (mutant: string, id: string) =>
    (await runReference(['--mutant', mutant], { run: [`${id}/**`], skip })).report.causes?.[0];
  t.regex((await causeOf('cut-takes-the-rest', 'keys/complete-through'))?.expected ?? '', /^n1 has not lost entry 3/);
  t.regex((await causeOf('without-snap-carries-cutover', 'snapshot/at-the-cutover'))?.expected ?? '',
    /^n3 has recorded the cutover before entry 4/);
  t.regex((await causeOf('refused-rotation-keeps-its-id', 'admin/term-lost'))?.got ?? '', /had failed at step \d+$/);
});
