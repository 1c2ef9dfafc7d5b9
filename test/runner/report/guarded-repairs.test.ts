/** Under the profile proposal, a list of known failures also guards the repairs that a store has. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { stage6EExitCode } from '../../../conformance/runner/report/report-json.js';
import { judgeAdapter } from '../../../conformance/run-suite.js';
import { cutcheck } from '../../support/command.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-repairs-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

async function judge(baseline: string, composition: 'proposal' | 'repaired', hole: string, record = false) {
  const run = ['cutover/first-wins/index-stays', `holes/${hole}/*`];
  const options = { profile: 'proposal', baseline, run, slow: 10, signal: new AbortController().signal } as const;
  const report = await judgeAdapter(options, { composition, record, cache: true });
  if (report.profile === 'safety') throw new Error('expected a report of Stage 6E');
  return { ...report, code: stage6EExitCode(report) };
}

test('a store that loses a repair fails against a new list', async (t) => {
  const list = join(home, 'new.txt');
  await judge(list, 'repaired', 'h2', true);
  t.regex(readFileSync(list, 'utf8'), /\n#repairs\n$/);
  const lost = await judge(list, 'proposal', 'h2');
  t.like(lost, { verdict: 'conformant', code: 1, causes: [{ case: 'holes/h2' }] });
  t.truthy(lost.causes?.[0]?.story);
});

test('the command after "again:" fails for a lost repair, and passes once it is back', async (t) => {
  writeFileSync(join(home, 'again.txt'), '#repairs\n');
  const run = (line: string) => cutcheck(line.replaceAll("'", '').split(' '), { cwd: home });
  const { stdout } = await run('run --profile proposal --composition proposal --baseline again.txt --slow 10 '
    + '--run cutover/first-wins/index-stays --run holes/h2/*');
  const again = /again: cutcheck (.*)/.exec(stdout)?.[1] ?? '';
  const lost = await run(again);
  t.is(lost.code, 1, again + lost.stdout);
  const repaired = await run(again.replace('--composition proposal', '--composition repaired'));
  t.is(repaired.code, 0, again + repaired.stdout);
});

test('an older list gets a note, and then covers only the repairs that were recorded', async (t) => {
  const list = join(home, 'old.txt');
  writeFileSync(list, '#repairs come later\n');
  await judge(list, 'proposal', 'h2', true);
  const uncovered = await judge(list, 'proposal', '{h1,h2}');
  t.like(uncovered, { code: 0, causes: [] });
  t.regex(uncovered.notes.join(), /old\.txt does not cover the repairs.*--record/);
  t.is((await judge(list, 'repaired', 'h2')).code, 3);
});

test('a check whose situation no longer arises fails against the list, until it is recorded', async (t) => {
  const baseline = join(home, 'not-run.txt');
  // The published design refuses the undamaged twin of this scenario's start.
  const run = ['cutover/first-wins/index-stays', 'compaction/older-state/*'];
  const options = { profile: 'proposal', baseline, run, slow: 10, signal: new AbortController().signal } as const;
  const codeOf = async (composition: 'proposal' | 'repaired', record = false) => {
    const report = await judgeAdapter(options, { composition, record, cache: true });
    return report.profile === 'safety' ? null : stage6EExitCode(report);
  };
  writeFileSync(baseline, '# An older list\n');
  t.is(await codeOf('proposal'), 0);

  writeFileSync(baseline, '#not-run holes/h25/unselected  # stays\n');
  t.is(await codeOf('repaired'), 0);
  t.is(await codeOf('proposal'), 1);
  await codeOf('proposal', true);
  t.regex(readFileSync(baseline, 'utf8'), /# stays\n[^]*^#not-run compaction\/older-state\//m);
  t.is(await codeOf('proposal'), 0);
});
