/** The table of stages is complete, and the summary of a run follows it. */
import test from 'ava';
import pc from 'picocolors';
import { compositions } from '../../conformance/adapters/reference/designs/compositions.js';
import { stageOf } from '../../conformance/runner/report/missing-repairs.js';
import { summaryLines } from '../../conformance/runner/output/summary.js';
import { clauses } from '../../spec/clauses.js';
import { REPAIR_STAGES } from '../../spec/repair-order.js';
import { runReference } from '../support/reference-run.js';
import { decisionsThrough, unrepairedIn } from '../tools/repair-order/decisions.js';
import { orderPage } from '../tools/repair-order/page.js';

test('every repair has a stage, and every decision in which the published design differs has one repair', (t) => {
  const repairs = Object.values(clauses).filter(({ page }) => /^repair\/(?!invariants)/.test(page));
  t.deepEqual(repairs.map(({ id }) => id).filter((id) => stageOf(id) === 0), []);
  const differing = new Set([compositions.proposal, compositions.upstream].flatMap(unrepairedIn));
  t.deepEqual(decisionsThrough(REPAIR_STAGES.length).sort(), [...differing].sort());
});

test('the seven stages of the repairs fit on a page', (t) => {
  const [stages = ''] = orderPage().split('## Fixes that are in no stage');
  t.true(stages.split(/\s+/).length <= 900);
});

const PUBLISHED = ['--composition', 'proposal'];

function summaryOf({ tallied, report }: Awaited<ReturnType<typeof runReference>>): string {
  const options = { out: null, records: false, figures: false, causes: report.causes?.length ?? 0 };
  return summaryLines(tallied, report, pc.createColors(false), options).join(' ');
}

test.serial('the summary names the earliest stage, whole and with an "if", and then the first cause', async (t) => {
  const run = ['h13a', 'h2', 'h6-time-out', 'n6'].map((name) => `holes/${name}/*`);
  const played = await runReference(PUBLISHED, { run: ['barrier/six-steps/*', 'cutover/recorded/*', ...run] });
  t.is(/Failed scenarios.*(?=, rebuild)/.exec(summaryOf(played))?.[0], [
    'Failed scenarios test stage 1 of the repairs: repair/append-rule, repair/switch-by-apply, repair/copies-apart.',
    'If your store lacks any of these, first add whole stages in order, with --profile repaired.',
    'Some repairs do harm alone: see "cutcheck book spec/repair/README.md".',
    `Fix the first of the ${played.report.causes?.length} causes above`,
  ].join(' '));
});

test.serial('a green run names a stage only if it has a selection', async (t) => {
  const played = await runReference(PUBLISHED, { profile: 'proposal', run: ['cutover/recorded/*', 'holes/h13e/*'] });
  t.regex(summaryOf(played), /Failed scenarios test stage 7 .*repair\/sidecar-in-place.*README\.md"\. No report/);
  const run = { ...played.tallied.run, selection: { run: [], skip: [], fail_fast: false } };
  t.notRegex(summaryOf({ ...played, tallied: { ...played.tallied, run } }), /Failed scenarios|Some repairs/);
});

test.serial('a store with a basic bug is sent to its first cause, and to no repair', async (t) => {
  const run = ['barrier/six-steps/*', 'cutover/recorded/*', 'holes/h2/*', 'holes/h13a/*'];
  const summary = summaryOf(await runReference(['--composition', '6e-2-unwrap'], { run }));
  t.regex(summary, /Fix the first of/);
  t.notRegex(summary, /repair\//);
});
