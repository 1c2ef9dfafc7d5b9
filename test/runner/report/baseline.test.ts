/** Lists of known failures: how they are read and written, what differs from them, and the script for CI as its page has it. */
import { execFile, spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import pc from 'picocolors';
import { baselineText, knownIn, parseBaseline, readBaseline } from '../../../conformance/driver/baseline-file.js';
import { packageRoot } from '../../../spec/common/package-root.js';
import { comparedWith, howItFails } from '../../../conformance/runner/report/baseline.js';
import { comparedLines, recordedWords } from '../../../conformance/driver/known-failures.js';
import { consoleOf } from '../../../conformance/runner/output/console.js';
import { failureKind, type Failure, type RunEvent } from '../../../conformance/driver/events.js';
import { junitOf } from '../../../conformance/runner/output/junit.js';
import { reportPage } from '../../../conformance/runner/output/page.js';
import { reportOf, stage6EExitCode } from '../../../conformance/runner/report/report-json.js';
import { exitCodeOf } from '../../../conformance/driver/known-failures.js';
import { report as reportSchema } from '../../../conformance/driver/report-schema.js';
import { tally, type Tally } from '../../../conformance/runner/report/tally.js';
import { judgeAdapter } from '../../../conformance/run-suite.js';
import { isReason } from '../../../spec/reasons.js';
import { cutcheck } from '../../support/command.js';
import { declares, home, puppet } from '../../support/puppet-run.js';
import { withProgram } from '../../support/with-program.js';

const CHECKS = ['a/b/one', 'a/b/two', 'a/b/three', 'a/b/four', 'invariants/i1-x'];

type Case = readonly [check: string, id: string, kind?: Failure['kind'], reasons?: readonly string[]];

/** A run with these cases, beside this list. */
function ran(list: string, cases: readonly Case[], more: { readonly crash?: string; readonly histories?: number; readonly problem?: string } = {}): Tally {
  const ids = [...new Set(cases.map(([check]) => check))];
  const events: RunEvent[] = [
    {
      type: 'run', schema: 1, suite: '1', digest: 'd', profile: 'repaired', seed: 'ab', slow: 1, at: '', command: ['x'], again: { options: [], command: ['x'] }, selection: { run: [], skip: [], fail_fast: false },
      ...(more.crash !== undefined && { crash: more.crash }), baseline: { file: 'known.txt', known: knownIn(parseBaseline('known.txt', list, CHECKS)) },
    },
    { type: 'hello', declared: declares({ reasons: { ErrShort: 'envelope-too-short' } }) },
    { type: 'plan', level: 'L0', required_clauses: [], unjudged: [], not_ours: 0, notes: [], checks: ids.map((id) => ({ id, clause: 'base/proposal-decode', kind: 'invariant', cases: 1, required: true, run: 'sent' })) },
    ...cases.map(([check, id, kind, reasons]): RunEvent => ({
      type: 'verdict', check, case: id, verdict: kind === undefined ? 'passed' : 'failed', ...(kind !== undefined && { failure: { kind, expected: '', got: '', ...(reasons !== undefined && { answer: { result: 'invalid', reasons: [...reasons] } }) } }),
    })),
    ...more.histories === undefined ? [] : [{ type: 'explored' as const, notes: [], histories: more.histories }],
    { type: 'end', ms: 1, problem: more.problem ?? null, stopped: null },
  ];
  return tally(events);
}

const differing = (...args: Parameters<typeof ran>): string[] => (comparedWith(ran(...args))?.differing ?? []).map(({ is, check }) => `${is} ${check}`);

test('no kind of failure is the name of a reason: a line has both', (t) => {
  t.deepEqual(failureKind.options.filter(isReason), []);
});

test('a check fails in the same way while kinds and published reasons are the same', (t) => {
  const how = (...cases: readonly Case[]): string => {
    const [first] = ran('', cases).checks;
    return first === undefined ? '' : howItFails(first, { ErrShort: 'envelope-too-short' });
  };
  t.is(how(['a/b/one', '1', 'answer', ['key-not-loaded', 'ErrShort']], ['a/b/one', '2', 'exited']), 'answer exited envelope-too-short key-not-loaded');
  t.is(how(['a/b/one', '1', 'answer', ['at 0xc000123 the 4th time']]), 'answer', 'what is no published reason may change with each run');
  t.is(how(['a/b/one', 's@sidecar.renamed#1', 'exited']), 'crash:exited');
  t.is(how(['a/b/one', 'explored/seed-3', 'answer'], ['a/b/one', 's@p#1', 'exited'], ['a/b/one', 's', 'answer']), 'answer', 'what every run shows counts');
});

test('the exit code says whether something differs, and the verdict does not', (t) => {
  const table: readonly (readonly [what: string, list: string, cases: readonly Case[], differs: readonly string[], code: number])[] = [
    ['all known', 'a/b/one answer  # later', [['a/b/one', '1', 'answer'], ['a/b/two', '1']], [], 0],
    ['any failure of a check is known', 'a/b/one', [['a/b/one', '1', 'timed-out']], [], 0],
    ['a new one', 'a/b/one answer', [['a/b/one', '1', 'answer'], ['a/b/two', '1', 'answer']], ['new a/b/two'], 1],
    ['another reason', 'a/b/one answer key-not-loaded', [['a/b/one', '1', 'answer', ['ErrShort']]], ['changed a/b/one'], 1],
    ['one that passes now', 'a/b/one answer\na/b/two answer', [['a/b/one', '1'], ['a/b/two', '1', 'answer']], ['passes a/b/one'], 3],
    ['no such check', 'a/b/tow answer', [['a/b/one', '1']], ['gone a/b/tow'], 3],
    ['not tested here', 'a/b/one answer\nextra/mine/x/y answer\nsyncs/before-the-answer answer', [['a/b/two', '1']], [], 0],
  ];
  for (const [what, list, cases, differs, code] of table) {
    const tallied = ran(list, cases);
    const report = reportOf(tallied);
    t.deepEqual((report.baseline?.differing ?? []).map(({ is, check }) => `${is} ${check}`), [...differs], what);
    t.is(exitCodeOf(report.verdict, report.baseline), code, what);
    t.is(report.verdict, cases.some(([, , kind]) => kind !== undefined) ? 'nonconformant' : 'conformant', what);
    t.deepEqual(reportSchema.parse(report), report, what);
    const lines = report.baseline === undefined ? [] : comparedLines(report.baseline);
    for (const one of differs) t.true(lines.some((line) => line.includes(one.split(' ')[1] ?? '?')), `${what}: ${lines.join('\n')}`);
    t.is(junitOf(tallied).match(/<failure /g)?.length ?? 0, differs.filter((one) => /^(new|changed)/.test(one)).length, 'known failures are skipped tests');
  }
  t.is(comparedWith(ran('a/b/one answer', [['a/b/one', '1']], { problem: 'it went away' })), undefined);
});

test('the page of the report sets known failures aside, with the remarks as text', (t) => {
  const tallied = ran('a/b/one answer # <b>later</b>', [['a/b/one', '1', 'answer'], ['a/b/two', '2', 'answer']]);
  const [news = '', known = ''] = reportPage(tallied, reportOf(tallied), new Map(), new Map()).split('<details class="known">');
  t.true(news.includes('a/b/two') && !news.includes('a/b/one'));
  t.true(known.includes('Known failures, listed in known.txt') && known.includes('a/b/one') && known.includes('<b>Remark</b> &lt;b&gt;later&lt;/b&gt;'));
  t.regex(junitOf(tallied), /known failure: <b>later<\/b>/);
});

test('junit.xml does not call a listed check that passes a known failure', (t) => {
  t.regex(junitOf(ran('a/b/one', [['a/b/one', '1', 'answer']])), /<skipped.*known failure/s);
  t.notRegex(junitOf(ran('a/b/one', [['a/b/one', '1']])), /<skipped|known failure/);
});

test('the page shows the title of a scenario that a user has added as text, and ours as Markdown', (t) => {
  const tallied = ran('', [['a/b/one', '1', 'answer']]);
  const titled = (id: string, title: string): string => reportPage(tallied, reportOf(tallied), new Map(), new Map([[id, { title, checks: new Map(), isPlayable: true }]]));
  t.true(titled('extra/mine/one', '**b** `c` \u202egnp').includes('>**b** `c` \\x202egnp<'));
  t.true(titled('mine/one', '**b** `c`').includes('><strong>b</strong> <code>c</code><'));
});

test('a pass counts only where the run could show the failure', (t) => {
  const passes: readonly Case[] = [['invariants/i1-x', 's']];
  t.deepEqual(differing('invariants/i1-x drawn:answer', passes), []);
  t.deepEqual(differing('invariants/i1-x drawn:answer', passes, { histories: 8 }), ['passes invariants/i1-x']);
  t.deepEqual(differing('invariants/i1-x crash:exited', passes, { crash: 'sidecar.renamed' }), []);
  t.deepEqual(differing('invariants/i1-x crash:exited', passes, { crash: 'all' }), ['passes invariants/i1-x']);
});

const I1 = 'invariants/i1-x';
const broken = (...ids: readonly string[]): Case[] => ids.map((id) => [I1, id, 'answer']);
/** The list after a run with `--record`. */
function recorded(...args: Parameters<typeof ran>): string {
  const { baseline, failures } = reportOf(ran(...args));
  return baseline === undefined ? '' : baselineText(parseBaseline('known.txt', args[0], CHECKS), baseline, failures);
}
const BY_CASE = `${I1} answer  # soon\n#case ${I1} s/a answer  # harmless\n#case ${I1} explored/seed-3 answer\n`;

test('an invariant is recorded by its failing cases, and a crash run by its scenario and point', (t) => {
  const cases = [...broken('s/a', 's/b@n2:virtual:Log synced#2+power,fsm#1', 's/b@Log synced#1'), [I1, 's/c'] as const];
  const list = recorded('', cases);
  t.is(list, `${I1} answer\n#case ${I1} s/a answer\n#case ${I1} s/b@log_synced answer\n`);
  t.deepEqual(differing(list, cases), []);
  t.is(recorded(list, cases), list);
});

test('each new case of a known invariant is a new failure, and only those are shown', (t) => {
  const tallied = ran(BY_CASE, broken('s/a', 's/b', 'explored/seed-4'));
  const report = reportOf(tallied);
  t.is(exitCodeOf(report.verdict, report.baseline), 1);
  t.deepEqual(reportSchema.parse(report), report);
  const printed = consoleOf(tallied, report, null, pc.createColors(false));
  t.deepEqual(printed.match(/^new failure.*/gm), [
    `new failure: ${I1} in s/b`,
    `new failure: ${I1} in explored/seed-4; its case is new in cutcheck 0.17.0, and the list is older`,
  ]);
  for (const text of [printed, junitOf(tallied)]) t.true(text.includes('s/b') && !text.includes('s/a'), text);
  t.deepEqual(differing(BY_CASE, [[I1, 's/a', 'exited']]), [`changed ${I1}`]);
});

test('a case that passes is deleted from the list, and one that was not tested stays', (t) => {
  const passing: Case[] = [[I1, 's/a']];
  const { verdict, baseline } = reportOf(ran(BY_CASE, passing));
  t.is(exitCodeOf(verdict, baseline), 3);
  t.regex(baseline === undefined ? '' : recordedWords(baseline), /has 1 known failure now.* without 1 case of invariants/);
  t.is(recorded(BY_CASE, passing), `${I1} answer  # soon\n#case ${I1} explored/seed-3 answer\n`);
  t.is(recorded(BY_CASE, passing, { histories: 8 }), '');
  t.is(recorded(BY_CASE, [[I1, 's/a', 'exited'], ...broken('s/b')], { histories: 8 }),
    `${I1} answer exited  # soon\n#case ${I1} s/b answer\n#case ${I1} s/a exited  # harmless\n`);
});

test('a list without cases still works, with a note that says how to record it again', (t) => {
  for (const list of [`${I1} answer # old\n`, `${I1}\n`]) {
    const tallied = ran(list, broken('s/a', 's/b'));
    const report = reportOf(tallied);
    t.is(exitCodeOf(report.verdict, report.baseline), 0);
    t.regex(report.notes.join(), /^known.txt lists invariants\/i1-x without its cases.*2 cases failed.*--record adds them$/);
    t.notRegex(consoleOf(tallied, report, null, pc.createColors(false), { records: true }), /without its cases/);
    t.is(recorded(list, broken('s/a')), `${list}#case ${I1} s/a answer\n`);
  }
});

test('a line of a case needs a case and the line of its check; other comments stay comments', (t) => {
  t.throws(() => parseBaseline('known.txt', `#case ${I1}`, CHECKS), { message: /line 1: expected a case after/ });
  t.deepEqual(differing(`#case ${I1} s/a answer\n#case closed`, broken('s/a')), [`new ${I1}`]);
  t.is(recorded(`#case ${I1} s/z answer\n#case closed`, broken('s/a')),
    `#case ${I1} s/z answer\n#case closed\n${I1} answer\n#case ${I1} s/a answer\n`);
  t.deepEqual(differing('adapter/keeps-running exited', [['a/b/one', '1']]), ['passes adapter/keeps-running']);
});

const LIST = '# for Anna\n\na/b/one answer key-not-loaded  # für später # wirklich\na/b/two answer\n  \na/b/three\n';

test('a list from any editor is the same list', (t) => {
  const file = join(home, 'known.txt');
  const known = knownIn(parseBaseline('known.txt', LIST, CHECKS));
  t.deepEqual(known, [{ check: 'a/b/one', fails: 'answer key-not-loaded', remark: 'für später # wirklich' }, { check: 'a/b/two', fails: 'answer', remark: '' }, { check: 'a/b/three', fails: '', remark: '' }]);
  const swapped = Buffer.from(`\ufeff${LIST}`, 'utf16le').swap16();
  const forms: Readonly<Record<string, string | Buffer>> = {
    'byte order mark': `\ufeff${LIST}`, 'lines of Windows': LIST.replaceAll('\n', '\r\n'), 'lines of an old Mac': LIST.replaceAll('\n', '\r'), 'no last line end': LIST.trimEnd(),
    'UTF-16': Buffer.from(`\ufeff${LIST}`, 'utf16le'), 'UTF-16 without a mark': Buffer.from(LIST, 'utf16le'), 'big-endian UTF-16': swapped, 'and without a mark': swapped.subarray(2),
    'tabs, capitals, and reasons first': LIST.replace('a/b/one answer key-not-loaded', '\tA/B/One\tKey-Not-Loaded  Answer'), 'twice the same line': `${LIST}a/b/two answer\n`,
  };
  for (const [form, text] of Object.entries(forms)) {
    writeFileSync(file, text);
    t.deepEqual(knownIn(readBaseline(file, true, CHECKS)).slice(0, 3), known, form);
  }
  const refused: readonly (readonly [string | Buffer, RegExp])[] = [
    [Buffer.from(LIST, 'latin1'), /known\.txt: expected text in UTF-8, .* save it as UTF-8$/],
    ['a/b/one answer\na/b/two anser', /known\.txt, line 2: expected .* got "anser"; nearest: answer/],
    ['<<<<<<< HEAD\na/b/one answer', /line 1: .* "<<<<<<< HEAD", the marker of a merge conflict/],
    ['a/b/one answer\r\na/b/one exited\r\n>>>>>>> theirs', /line 3: .* merge conflict/],
    ['a/b/one answer\na/b/one exited', /line 2: a\/b\/one is in line 1 too/],
  ];
  for (const [text, message] of refused) {
    writeFileSync(file, text);
    t.throws(() => readBaseline(file, true, CHECKS), { message });
  }
});

test('a list that is written again keeps what people wrote', (t) => {
  const cases: readonly Case[] = [['a/b/one', '1', 'answer', ['ErrShort']], ['a/b/two', '1'], ['a/b/four', '1', 'exited']];
  const compared = comparedWith(ran(LIST, cases));
  const text = compared === undefined ? '' : baselineText(parseBaseline('known.txt', LIST.replaceAll('\n', '\r\n'), CHECKS), compared);
  t.is(text, '# for Anna\n\na/b/one answer envelope-too-short  # für später # wirklich\n  \na/b/three\na/b/four exited\n'.replaceAll('\n', '\r\n'));
  t.deepEqual(differing(text, cases), [], 'and differs in nothing');
});

// ── Under the profile proposal, a list also guards the repairs that a store has ────────────────────────────────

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

test.serial('the command after "again:" fails for a lost repair, and passes once it is back', async (t) => {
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

// ── The script of the page ─────────────────────────────────────────────────────────────────────────────────────

const root = packageRoot();
const page = readFileSync(join(root, 'docs/ci.md'), 'utf8');

/** A repository whose build puts the command of this build where that of cutcheck puts its own. */
async function standIn(folder: string): Promise<string> {
  const at = join(folder, 'origin');
  mkdirSync(at);
  const link = `const { mkdirSync, symlinkSync } = require('node:fs'); mkdirSync('node_modules/.bin', { recursive: true }); symlinkSync(${JSON.stringify(join(root, 'dist/conformance/cli/main.js'))}, 'node_modules/.bin/cutcheck');`;
  writeFileSync(join(at, 'link.cjs'), link);
  writeFileSync(join(at, 'package.json'), JSON.stringify({ name: 'stand-in', version: '1.0.0', scripts: { 'build:unchecked': 'node link.cjs' } }));
  writeFileSync(join(at, 'package-lock.json'), JSON.stringify({ name: 'stand-in', version: '1.0.0', lockfileVersion: 3, packages: { '': { name: 'stand-in', version: '1.0.0' } } }));
  const git = (...args: readonly string[]) => promisify(execFile)('git', ['-c', 'user.name=a', '-c', 'user.email=a@localhost', '-C', at, ...args]);
  await git('init', '--quiet');
  await git('add', '.');
  await git('commit', '--quiet', '-m', 'One');
  return (await git('rev-parse', 'HEAD')).stdout.trim();
}

withProgram('git', 'the script for CI works as the page has it, from the first day to the last failure', async (t) => {
  const folder = join(home, 'ci');
  mkdirSync(folder);
  const [, script = ''] = /^```sh\n(#!\/bin\/sh\n[^]*?)^```$/m.exec(page) ?? [];
  const commit = await standIn(folder);
  writeFileSync(join(folder, 'cutcheck.sh'), script.replace('https://github.com/OWNER/cutcheck', join(folder, 'origin')).replace('COMMIT', commit));
  // Of a store that gets every proposal envelope wrong; then of one that gets them right.
  const adapter = (...words: readonly string[]): void => {
    writeFileSync(join(folder, 'my-adapter'), `#!/bin/sh\nexec ${words.map((word) => `'${word}'`).join(' ')}\n`);
    chmodSync(join(folder, 'my-adapter'), 0o755);
  };
  const job = (...args: readonly string[]): Promise<{ code: unknown; said: string }> => promisify(execFile)('sh', ['cutcheck.sh', '--run', 'proposal-envelope/**', ...args], { cwd: folder })
    .then(({ stdout, stderr }) => ({ code: 0, said: stdout + stderr }), ({ code, stdout, stderr }: { code: unknown; stdout: string; stderr: string }) => ({ code, said: stdout + stderr }));
  const list = join(folder, 'known-failures.txt');

  adapter(...puppet('well', { formats: { 'proposal-envelope': ['codec'] } }));
  const first = await job();
  t.is(first.code, 2, first.said);
  t.regex(first.said, /there is no file "known-failures.txt"; the same command with --record writes it/);
  const recorded = await job('--record');
  t.is(recorded.code, 0, recorded.said);
  const known = readFileSync(list, 'utf8').trimEnd().split('\n').filter((line) => !line.startsWith('#'));
  t.true(known.length > 5);
  const green = await job();
  t.is(green.code, 0, green.said);
  t.regex(green.said, /^nonconformant: .*\n.*\nknown-failures\.txt: \d+ known failures, and nothing else$/m);
  t.true(existsSync(join(folder, 'report/junit.xml')), 'where the jobs look for it');

  // This adapter is of level L0, so there is nothing to explore.
  const explored = spawnSync('sh', ['cutcheck.sh', 'explore', '--histories', '50'], { cwd: folder, encoding: 'utf8' });
  t.is(explored.status, 5, explored.stdout + explored.stderr);

  writeFileSync(list, known.slice(1).join('\n'));
  const red = await job();
  t.is(red.code, 1, red.said);
  t.true(red.said.includes(`new failure: ${known[0]?.split(' ')[0] ?? '?'}`), red.said);

  adapter(process.execPath, join(root, 'dist/conformance/adapters/reference/main.js'));
  const better = await job();
  t.is(better.code, 3, better.said);
  t.regex(better.said, /^passes now: proposal-envelope\//m);
  const last = await job('--record');
  t.is(last.code, 0, last.said);
  t.regex(readFileSync(list, 'utf8'), /^# Recorded with cutcheck \S+\n$/);
  t.is((await job()).code, 0);
});
