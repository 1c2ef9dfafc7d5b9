/** The tutorial, with its gaps filled from the pages. `CUTCHECK_TUTORIAL=whole` runs every milestone in full. */
import test from 'ava';
import { GAPS } from '../../conformance/cli/tutorial-gaps.js';
import { cutcheck } from '../support/command.js';
import { blocksOf } from '../support/page-blocks.js';
import { withTlc } from '../support/with-tlc.js';
import { keepWholeRun } from '../tools/stores/stage-6e.js';
import { gapNumbered, TUTORIAL } from '../tools/tutorial-pages.js';
import { excerptOf } from '../tools/tutorial/excerpts.js';
import { tutorialRuns, type TutorialRun } from '../tools/tutorial/follow.js';

let runs: TutorialRun[] = [];
test.before(async () => {
  runs = await tutorialRuns(process.env['CUTCHECK_TUTORIAL'] === 'whole' ? 'whole' : 'quick');
});

for (const chapter of [0, 1, 2, 3, 4]) {
  test(`the commands of chapter ${chapter} end as the page says`, (t) => {
    // An open gap has several causes, and its excerpt shows one. A single mistake must be the first cause.
    const wrong = runs.filter((run) => run.chapter === chapter).filter(({ code, expectedCode, expectedClause, shown, report }) =>
      code !== expectedCode
      || (shown === null && expectedClause !== null && report.causes?.[0]?.clause !== expectedClause));
    t.is(wrong.length, 0, wrong.map(({ command, expectedClause, output }) =>
      `${command}: expected ${expectedClause ?? 'no check'} to fail\n${output}`).join('\n'));
    t.is(runs.findLast((run) => run.chapter === chapter)?.report.verdict, 'conformant');
  });
}

test('each step shows its real failure, and passes with its solution', (t) => {
  const steps = runs.filter(({ shown }) => shown !== null);
  t.true(steps.length >= GAPS.length);
  for (const step of steps) {
    t.is(step.shown, excerptOf(step), 'the excerpt is stale; run "npm run generate"');
    t.deepEqual(runs.filter(({ command }) => command === step.command).map(({ code }) => code), [1, 0], step.command);
  }
});

test('a pass takes at most twelve lines', (t) => {
  const passes = runs.filter(({ code, report }) => code === 0 && report.verdict === 'conformant');
  t.true(passes.some(({ report }) => report.summary.passed > 500), 'one is a whole run');
  t.deepEqual(passes.map(({ output }) => output.trimEnd()).filter((text) => text.split('\n').length > 12), []);
});

test('no gap takes more than 25 lines of code', (t) => {
  for (const { number } of GAPS) {
    const code = gapNumbered(`${number}`).solution.split('\n').filter((line) => !/^ *(\/\/|$)/.test(line));
    t.true(code.length > 0 && code.length <= 25, `gap ${number}`);
  }
});

test('chapter 3 ends with the files of the example, which pass the whole suite', (t) => {
  t.deepEqual(runs[0]?.differing.toSorted(), [...new Set(GAPS.map(({ file }) => file))].sort());
  const last = runs.findLast(({ chapter }) => chapter === 3);
  t.deepEqual(last?.differing, []);
  t.deepEqual(last && keepWholeRun('TypeScript example', last.report), []);
  t.is(last?.report.partial, null);
  t.deepEqual(last?.report.milestones?.filter(({ required, passed }) => required && passed === 0), []);
  const mustRun = ['6E-1/capability-check', '6E-1/enable-answer', '6E-2/barrier-2-drain', '6E-3/cutover-divergence'];
  t.deepEqual(mustRun.filter((clause) => last?.report.clauses.missing.includes(clause)), []);
});

withTlc('TLC finds the three flaws of chapter 4', async (t, folder) => {
  const blocks = blocksOf(TUTORIAL);
  const commands = blocks.flatMap(({ text }) => text.match(/(?<=^cutcheck )model .*?(?= +#)/gm) ?? []);
  const results = await Promise.all(commands.map((command) => cutcheck(command.split(' '), { cwd: folder })));
  t.deepEqual(results.map(({ code }) => code), [1, 1, 1]);
  for (const { stdout } of results.slice(0, 2)) t.true(stdout.includes('→ <<"cutover", "plaintext">>'), stdout);
  t.regex(results[2]?.stdout ?? '', /snapshot/);
});
