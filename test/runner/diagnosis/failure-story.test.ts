/** The console, report.html and junit.xml tell one story of a failure, and it has the facts that decide it. */
import test from 'ava';
import pc from 'picocolors';
import type { Symptom } from '../../../conformance/driver/events.js';
import { caseText } from '../../../conformance/runner/output/case-text.js';
import { newCauses } from '../../../conformance/runner/report/causes.js';
import { consoleOf } from '../../../conformance/runner/output/console.js';
import { junitOf } from '../../../conformance/runner/output/junit.js';
import { causeSections } from '../../../conformance/runner/output/page-causes.js';
import { reportPage } from '../../../conformance/runner/output/page.js';
import { allCells, idOf, withCells } from '../../../conformance/suite/tables/cells.js';
import { runReference, suite } from '../../support/reference-run.js';

const CELLS = /stale-epoch\/rotation\/raft\/l|call-draining\/re-election|restart\/plaintext\/replica/;
const library = withCells(suite, allCells().filter((cell) => CELLS.test(idOf(cell))));

const asProposed = (...run: string[]) => runReference(['--composition', 'proposal'], { run });

test('all three outputs blame the same node at the same step', async (t) => {
  const { report, tallied } = await asProposed('holes/h1/*');
  const printed = consoleOf(tallied, report, null, pc.createColors(false));
  const html = causeSections(newCauses(tallied), tallied).join('');
  const junit = /name="holes\/h1\/no-replica-halts"[^]*?<\/testcase>/.exec(junitOf(tallied))?.[0] ?? '';
  const story = report.causes?.[0]?.story ?? [];
  for (const text of [printed, html, junit]) {
    t.true(text.includes('fails on n2 in holes/h1'), text);
    t.true(text.includes('n2 wraps every proposal after the cutover entry at 3'), text);
    t.notRegex(text, /halted: expected|step \d+, n1/);
  }
  for (const text of [printed, junit]) t.true(text.includes(`${report.causes?.[0]?.story_steps?.at(-1)?.from}. n1, n2 and n3 halt at entry 5`), text);
  t.is(html.match(/<li /g)?.length, story.length);
});

test('the console names only the finding of its one scenario, and only --figures adds the excuses', async (t) => {
  const runs = [
    ['repaired', 'holes/h1/*', 'H1'], ['repaired', 'holes/h3/no-replica-halts', 'H3'],
    ['repaired', 'holes/h13e/*', 'H13e'], ['proposal', 'holes/h2/*', 'H2'],
  ] as const;
  for (const [profile, pattern, finding] of runs) {
    const { report, tallied } = await runReference(['--composition', 'proposal'], { run: [pattern], profile });
    const printed = (figures: boolean): string => consoleOf(tallied, report, null, pc.createColors(false), { figures });
    t.deepEqual([...new Set(printed(false).match(/\b[HN]\d+[a-z]?\b/g))], [finding], printed(false));
    t.notRegex(printed(false), /excused|worst/i);
    t.is(/Excused by/.test(printed(true)), report.excused !== undefined, pattern);
    t.true(profile === 'repaired' || report.excused !== undefined);
  }
});

test('report.html folds what the selection left out into one line, and lists no capabilities in its head', async (t) => {
  const { report, tallied } = await asProposed('holes/h1/*');
  const scenarios = new Map(['holes/h1', 'holes/h2']
    .map((id) => [id, { title: `about ${id}`, checks: new Map(), isPlayable: true }]));
  const [open = '', folded = ''] = reportPage(tallied, report, new Map(), scenarios).split('<details class="left-out">');
  t.regex(report.headline, /all \d+ formats/);
  t.notRegex(open, /\d formats|not selected|left out|does not declare|about holes\/h2|base\/raft-aad/);
  t.regex(open, /about holes\/h1/);
  t.regex(folded, /^<summary>The selection left out \d+ checks<\/summary>[^]*about holes\/h2[^]*base\/raft-aad/);
});

test('the repair is that of the failed check', async (t) => {
  const { report } = await asProposed('holes/{h13e,h6-answer}/*');
  const repairIn = (id: string): string => report.causes?.find((cause) => cause.case === id)?.repair ?? '';
  t.regex(repairIn('holes/h13e'), /sidecar is ahead of the log.*\(repair\/sidecar-in-place\)\.$/);
  t.regex(repairIn('holes/h6-answer'), /unknown outcome.*\(repair\/honest-outcomes\)\.$/);
});

test('the rule is the sentence of the check, or else of the clause, and none for an unreached check', async (t) => {
  const { tallied, report: { causes: [reported] = [] } } = await asProposed('holes/h13e/*');
  const ruleWith = (change: Partial<Symptom>) => newCauses(tallied)
    .map((cause) => caseText({ ...cause, symptom: cause.symptom && { ...cause.symptom, ...change } }, tallied).rule);
  t.regex(reported?.rule ?? '', /MUST/);
  t.deepEqual(ruleWith({}), [reported?.says]);
  t.deepEqual(ruleWith({ says: undefined }), [reported?.rule]);
  t.deepEqual(ruleWith({ source: 'unreached' }), [undefined]);
});

test('a gate that stays closed after its call is one cause, whichever check shows it', async (t) => {
  const run = ['gate/ends-with-the-term/*', 'leader/during-the-hold/*', 'tables/waits/**'];
  const { report } = await runReference(['--composition', 'upstream'], { library, run, profile: 'proposal' });
  const [cause, ...others] = report.causes ?? [];
  t.is(new Set(cause?.checks.map((id) => id.split('/')[0])).size, 3);
  t.deepEqual(others, []);
});

test('a story names the registry row, the epoch and the backup that decide it', async (t) => {
  const storyOf = async (flags: string[], pattern: string): Promise<string> =>
    (await runReference(flags, { library, run: [pattern] })).report.causes
      ?.flatMap(({ story = [] }) => story).join(' ') ?? '';
  const proposal = ['--composition', 'proposal'];
  t.regex(await storyOf(proposal, 'admin/row-of-another-node/*'),
    /row for node \d+, which has the 16-bit id of n2, with epoch 9/);
  for (const place of ['log', 'leader']) {
    t.regex(await storyOf(proposal, `tables/key-entries/stale-epoch/rotation/raft/${place}/*`),
      /it registers n498 with epoch 4; an earlier entry has registered n498 with epoch 5/);
  }
  t.regex(await storyOf(['--mutant', 'short-log-filled-up'], 'start/refused-starts/log-behind-what-is-applied'),
    /log of n1 as backup A\..*log of n1 as backup B\..*restores the log of n1 from backup A\./);
});

test('a check that reads the state fails after the last step of its story, and its sentence is no rule', async (t) => {
  const { report, tallied } = await runReference(['--composition', 'upstream'],
    { run: ['snapshot/across-the-cutover/adopts-the-cutover'], skip: ['invariants/*'] });
  const printed = consoleOf(tallied, report, null, pc.createColors(false));
  for (const text of [printed, junitOf(tallied), causeSections(newCauses(tallied), tallied).join('')]) {
    t.true(text.includes(`, after step ${report.causes?.[0]?.story_steps?.at(-1)?.to}`), text);
    t.regex(text, /\bcheck\S* +Installing a snapshot/);
  }
});

test('a story counts no refused or rejected writer, nor a row under another key, and is not cut off', async (t) => {
  const { report } = await runReference(['--mutant', 'without-stale-key-no-op'],
    { library, run: ['tables/pasts/restart/plaintext/replica/rejected'] });
  const story = report.causes?.[0]?.story?.join(' ') ?? '';
  t.regex(story, /compacts its log.*n784 with epoch 9 at 14 \(an earlier entry has registered n498 with epoch 5 and/);
  t.regex(story, /storage key 9 at 9 \(it registers n498 with epoch 5\)/);
  t.notRegex(story, /has registered n784|characters\)/);
});
