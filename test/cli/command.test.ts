/**
 * Reports and the command: what is made from the events of a run, and `cutcheck run` with its options. run-ends.test.ts has its exit codes and signals.
 */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { text as readAll } from 'node:stream/consumers';
import { setTimeout as after } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import pc from 'picocolors';
import { progressBar } from '../../conformance/cli/progress.js';
import { consoleOf } from '../../conformance/runner/output/console.js';
import { events as eventSchema, type RunEvent } from '../../conformance/driver/events.js';
import { junitOf } from '../../conformance/runner/output/junit.js';
import { plainSentence, reportOf } from '../../conformance/runner/report/report-json.js';
import { exitCodeOf } from '../../conformance/driver/known-failures.js';
import { report as reportSchema, type Report } from '../../conformance/driver/report-schema.js';
import { tally } from '../../conformance/runner/report/tally.js';
import { labelled } from '../../conformance/runner/output/wrap.js';
import { clauses } from '../../spec/clauses.js';
import { shellQuote } from '../../spec/common/text.js';
import { requiredClauses } from '../../conformance/runner/plan/plan.js';
import { manyCommands } from '../support/many-commands.js';
import { declares, home } from '../support/puppet-run.js';
import { ProgressCounter } from '../../conformance/runner/progress.js';

// ── Reports ─────────────────────────────────────────────────────────────────────────────────────────────────────

/** A run as it could have been, told by its events. */
function told(verdicts: readonly [check: string, id: string, verdict: 'passed' | 'failed' | 'unsupported', kind?: 'answer' | 'exited'][], more: Partial<{
  deselected: string[]; optional: string[]; undeclared: string[]; stopped: 'fail-fast'; problem: string; command: string[] | null; clause: string;
}> = {}): RunEvent[] {
  const checks = [...new Set([...verdicts.map(([check]) => check), ...more.deselected ?? [], ...more.undeclared ?? []])].map((id) => ({
    id, clause: more.clause ?? 'base/proposal-decode', format: id.split('/')[0] ?? '', group: 'g', class: 'codec' as const, cases: 2,
    required: more.optional?.includes(id) !== true && more.undeclared?.includes(id) !== true,
    run: more.deselected?.includes(id) === true ? 'deselected' as const : more.undeclared?.includes(id) === true ? 'unsupported' as const : 'sent' as const,
  }));
  return [
    {
      type: 'run', schema: 1, suite: '1.2.3', digest: 'sha256:d', profile: 'repaired', seed: 'ab', slow: 1, at: '2026-01-01T00:00:00.000Z', command: ['./my node'],
      again: { options: [], command: more.command === undefined ? ['./my node', "it's"] : more.command }, selection: { run: ['a/**'], skip: [], fail_fast: false },
    },
    { type: 'hello', declared: declares({ implementation: { name: 'toy', version: '9' } }) },
    { type: 'plan', level: 'L0', checks, required_clauses: ['base/proposal-decode', 'base/read-context'], unjudged: [{ id: 'toy/later', class: 'file', clauses: [], cases: 4, why: 'to come' }], not_ours: 2, notes: ['a note'] },
    ...verdicts.map(([check, id, verdict, kind]): RunEvent => ({
      type: 'verdict', check, case: id, verdict, ...(verdict !== 'passed' && { failure: { kind: kind ?? (verdict === 'unsupported' ? 'unsupported' : 'answer'), expected: 'valid', got: '<invalid> & "more"' } }),
    })),
    { type: 'end', ms: 1234, problem: more.problem ?? null, stopped: more.stopped ?? null },
  ];
}

test('the headline names the level that was judged, not the one that is claimed, and the formats', (t) => {
  const headline = (level: 'L0' | 'L3', more: Parameters<typeof told>[1] = {}): string => reportOf(tally(told([['a/g/c', '1', 'passed']], more)
    .map((event) => event.type === 'hello' ? { ...event, declared: { ...event.declared, level } } : event))).headline;
  t.is(headline('L0'), 'conformant: toy 9, level L0, profile repaired, its one format');
  t.is(headline('L3', { undeclared: ['b/g/c'] }), 'conformant: toy 9, level L0 (it claims L3, which this version cannot test), profile repaired, 1 of 2 formats: a');
});

test('the verdict line fits in 100 columns and names its limits, and --figures has the declaration', (t) => {
  const printed = (events: RunEvent[]): string =>
    consoleOf(tally(events), reportOf(tally(events)), null, pc.createColors(false), { figures: true });
  const events = told([['a/g/c', '1', 'passed']], { deselected: ['x/g/c'], undeclared: ['y/g/c'] });
  const crowded = printed(events.map((event): RunEvent => event.type !== 'hello' ? event
    : { ...event, declared: { ...event.declared, level: 'L3', profile: 'proposal', implementation: { name: '🙂'.repeat(50) } } }));
  t.regex(crowded, /^conformant: (🙂)+… \(profile repaired\), only a selection, no node was tested\n/u);
  t.true(crowded.indexOf('\n') <= 100);
  t.regex(crowded.replace(/\s+/g, ' '), /it claims L3, .* \(it claims proposal\), 2 of 3 formats: a, x /);

  const ended = (end: object) => printed(events.map((event) => event.type === 'end' ? { ...event, ...end } : event));
  t.regex(ended({ stopped: 'interrupted' }), /^conformant: .*, interrupted/);
  t.regex(ended({ crashes_left: 3 }), /^Not tested: some crashes\./m);
});

test('verdict, summary and exit code follow from the events', (t) => {
  const table: [string, RunEvent[], Partial<Report>, number][] = [
    ['all passed', told([['a/g/c', '1', 'passed'], ['a/g/c', '2', 'passed']]),
      { verdict: 'conformant', partial: null, summary: { total: 1, passed: 1, failed: 0, unsupported: 0, deselected: 0 }, clauses: { exercised: 1, required: 2, missing: ['base/read-context'] },
        vectors: { cases: 2, passed: 2, failed: 0, not_judged: 4, not_ours: 2 } }, 0],
    ['one case of two failed', told([['a/g/c', '1', 'passed'], ['a/g/c', '2', 'failed']]), { verdict: 'nonconformant', summary: { total: 1, passed: 0, failed: 1, unsupported: 0, deselected: 0 } }, 1],
    ['failed and unsupported are disjoint', told([['a/g/c', '1', 'unsupported'], ['a/g/c', '2', 'failed'], ['a/g/d', '1', 'unsupported'], ['a/g/d', '2', 'passed']]),
      { verdict: 'nonconformant', summary: { total: 2, passed: 0, failed: 1, unsupported: 1, deselected: 0 } }, 1],
    ['unsupported alone does not conform', told([['a/g/c', '1', 'unsupported'], ['a/g/d', '1', 'passed']]), { verdict: 'nonconformant' }, 1],
    ['a later verdict on a case replaces the first', told([['a/g/c', '1', 'passed'], ['a/g/c', '1', 'failed']]), { verdict: 'nonconformant' }, 1],
    ['a crash exercises no clause', told([['a/g/c', '1', 'failed', 'exited']]), { clauses: { exercised: 0, required: 2, missing: ['base/proposal-decode', 'base/read-context'] } }, 1],
    ['what is not required changes nothing', told([['a/g/c', '1', 'passed'], ['b/g/c', '1', 'failed'], ['c/g/c', '1', 'passed']], { optional: ['b/g/c', 'c/g/c'], undeclared: ['d/g/c'] }),
      { verdict: 'conformant', notRequired: { held: 1, exposed: 1, unsupported: 1, not_tried: 0 } }, 0],
    ['only what is not required ran', told([['b/g/c', '1', 'passed']], { optional: ['b/g/c'] }), { verdict: 'nothing-ran' }, 5],
    ['nothing ran', told([], { deselected: ['a/g/c'] }), { verdict: 'nothing-ran' }, 5],
    ['in part', told([['a/g/c', '1', 'passed']], { deselected: ['b/g/c'] }), { verdict: 'conformant', summary: { total: 2, passed: 1, failed: 0, unsupported: 0, deselected: 1 } }, 0],
    ['driven half-way', told([['a/g/c', '1', 'failed']], { problem: 'it went away.' }), { verdict: 'not-driven', problem: 'it went away.' }, 4],
  ];
  for (const [name, events, expected, code] of table) {
    const report = reportOf(tally(events));
    t.like(report, expected, name);
    t.is(exitCodeOf(report.verdict), code, name);
    t.deepEqual(reportSchema.parse(report), report, name);
    for (const event of events) t.true(eventSchema.safeParse(event).success, name);
  }
});

test('the three renderings tell the same', (t) => {
  const tallied = tally(told([['a/g/c', 'g/1', 'failed'], ['a/g/c', 'g/2', 'failed'], ['b/g/c', 'g/3', 'passed'], ['c/g/c', 'g/4', 'failed']], { optional: ['c/g/c'], deselected: ['d/g/c'] }));
  const report = reportOf(tallied);
  t.is(report.failures[0]?.again, "cutcheck run --run a/g/c -- './my node' 'it'\\''s'");
  t.is(report.headline, "nonconformant: toy 9, level L0, profile repaired, 3 of 4 formats: a, b, d, in part: 2 of 3 required checks were run (--run 'a/**')");

  const rule = labelled('     rule: ', plainSentence(clauses['base/proposal-decode'].text));
  t.is(consoleOf(tallied, report, 'out', pc.createColors(false), { figures: true }), `FAIL a/g/c   base/proposal-decode
${rule.join('\n')}
     g/1
       expected valid
       got      <invalid> & "more"
     g/2
       expected valid
       got      <invalid> & "more"
     again: cutcheck run --run a/g/c -- './my node' 'it'\\''s'

nonconformant: toy (profile repaired), only a selection, no node was tested
2 checks selected: 1 passed, 1 failed.
Fix the cause above, rebuild, and run the command after "again:".

declared: toy 9, level L0, profile repaired, 3 of 4 formats: a, b, d
3 required checks: 1 passed, 1 failed, 1 not selected · clauses 1/2 exercised · vectors 1/3 · not judged yet: 4 cases in 1 group
1 check that this profile does not require: 0 passed, 1 failed
findings exposed: none looked for
note: a note
Report: out/report.html (seed ab, 2 s)
`);
  t.true(consoleOf(tallied, report, null, pc.createColors(true)).includes('\u001b[31mFAIL\u001b[39m'));

  const xml = junitOf(tallied);
  t.is(xml.match(/<testcase /g)?.length, 4);
  t.is(xml.match(/<failure /g)?.length, 1);
  t.is(xml.match(/<skipped\/>/g)?.length, 2);
  t.true(xml.includes('&lt;invalid&gt; &amp; &quot;more&quot;') || xml.includes('&lt;invalid> &amp; &quot;more&quot;'));
});

test('a run of the bundled reference is told as it was asked for', (t) => {
  const report = reportOf(tally(told([['a/g/c', '1', 'failed']], { command: null })));
  t.is(report.failures[0]?.again, 'cutcheck run --run a/g/c');
  for (const [word, quoted] of [['a-b/c.d', 'a-b/c.d'], ['', "''"], ['a b', "'a b'"], ['$x', "'$x'"], ["'", "''\\'''"]] as const) t.is(shellQuote(word), quoted);
});

test('every failure of a scenario names the command that replays it, also one of which no transcript is kept', (t) => {
  const replays = (id: string, ...more: RunEvent[]): string | undefined => reportOf(tally([...told([['a/s/c', id, 'failed']]).map((event): RunEvent => event.type === 'plan'
    ? { ...event, checks: event.checks.map((check) => ({ ...check, kind: 'scenario' as const, scenario: 'a/s' })) }
    : event.type === 'run' ? { ...event, again: { options: ['--profile', 'proposal', '--crash', 'all'], command: ['./n'] } } : event), ...more])).failures[0]?.replay;
  t.is(replays('a/s'), 'cutcheck replay a/s --step --profile proposal -- ./n');
  t.is(replays('a/s', { type: 'kept', case: 'a/s', file: 'out/fail/a_s.ndjson' }), 'cutcheck replay out/fail/a_s.ndjson --step -- ./n');
  t.is(replays('a/s@fsm#1'), undefined);
  t.is(replays('extra/a/s'), undefined);
});

test('an exposed hole is named by its repair', (t) => {
  const clause = requiredClauses('repaired', 'L3').find((id) => id.startsWith('repair/'));
  t.truthy(clause);
  const report = reportOf(tally(told([['a/g/c', '1', 'passed'], ['b/g/c', '1', 'failed']], { optional: ['b/g/c'], clause: clause ?? '' })));
  t.is(report.verdict, 'conformant');
  t.deepEqual(report.chapters, { proposal: { passed: 0, run: 0 }, repair: { passed: 1, run: 2 } });
});

test('progress shows on a terminal only, and only when it takes long', async (t) => {
  const shown = async (isTTY: boolean, ms: number): Promise<string> => {
    const stream = Object.assign(new PassThrough(), { isTTY, columns: 80 });
    const progress = progressBar(stream as unknown as NodeJS.WriteStream);
    const [plan] = told([['a/g/c', '1', 'passed']]).filter(({ type }) => type === 'plan');
    const counter = new ProgressCounter(progress.onProgress);
    if (plan !== undefined) counter.see(plan);
    await after(ms);
    counter.see({ type: 'request', process: 1, id: 1, op: 'vec', args: {}, case: 'g/1' });
    progress.stop();
    return readAll(stream.end());
  };
  const [brief, long, piped] = await Promise.all([shown(true, 50), shown(true, 1_200), shown(false, 1_200)]);
  t.deepEqual([brief, piped], ['', '']);
  t.regex(long, /\/2 cases/);
});

// ── The command ─────────────────────────────────────────────────────────────────────────────────────────────────

const main = fileURLToPath(new URL('../../conformance/cli/main.js', import.meta.url));

interface Ran { readonly code: number | null; readonly stdout: string; readonly stderr: string }

function cutcheck(args: readonly string[]): Promise<Ran> {
  const child = spawn(process.execPath, [main, ...args], { cwd: home, stdio: ['ignore', 'pipe', 'pipe'], env: { ...process.env, FORCE_COLOR: '1' } });
  let [stdout, stderr] = ['', ''];
  child.stdout.setEncoding('utf8').on('data', (text: string) => { stdout += text; });
  child.stderr.setEncoding('utf8').on('data', (text: string) => { stderr += text; });
  return new Promise((resolve) => { child.on('close', (code) => resolve({ code, stdout, stderr })); });
}

test.serial('usage and input errors are one sentence and exit code 2', async (t) => {
  const ELSE = ['--', process.execPath, '-e', '0'];
  const table: [string[], RegExp][] = [
    [['run', '--run', 'no/such/**'], /^cutcheck: --run: the pattern "no\/such\/\*\*" matches no check/],
    [['run', '--aead', 'node', ...ELSE], /^cutcheck: --aead is an option of the bundled reference/],
    [['run', '--aead', 'openssl'], /openssl/],
    [['run', '--profile', 'upstream'], /upstream/],
    [['run', '--seed', 'xyz'], /^cutcheck: --seed: expected .* hex, got "xyz"/],
    [['run', '--slow', '0'], /^cutcheck: --slow: expected a number above 0/],
    [['run', '--vectors', join(home, 'no-such-dir')], /^cutcheck: .*no-such-dir/],
    [['run', '--out', ''], /^cutcheck: --out: expected a directory, got nothing/],
    [['run', '--baseline', ''], /^cutcheck: --baseline: expected a file, got nothing/],
    [['run', '--record'], /^cutcheck: --record needs --baseline FILE/],
    [['run', '--baseline', 'x', '--fail-fast'], /^cutcheck: --baseline: leave out --fail-fast/],
    [['run', '--out', join(fileURLToPath(import.meta.url), 'x')], /^cutcheck: --out: expected a writable directory/],
    [['run', './my-node'], /^cutcheck: "\.\/my-node" was not expected here; put the command of an adapter after "--"/],
    [['run', '--'], /^cutcheck: expected a command after "--"/],
    [['run', '--colour'], /unknown option '--colour'/],
    [['judge'], /unknown command 'judge'/],
    [[], /Usage: cutcheck/],
  ];
  const ran = await manyCommands(table.map(([args]) => args), home);
  for (const [at, [args, sentence]] of table.entries()) {
    const { code, stdout = '', stderr = '' } = ran[at] ?? {};
    t.is(code, 2, args.join(' '));
    t.regex(stderr, sentence);
    t.is(stdout, '', args.join(' '));
    t.notRegex(stderr, /\n\s+at /, 'no stack');
  }
});

test.serial('help tells the exit codes, and the version is that of the package', async (t) => {
  for (const { code, stdout } of await manyCommands([['--help'], ['run', '--help']], home)) {
    t.is(code, 0);
    t.regex(stdout, /Exit codes:[\s\S]*could not be driven/);
  }
  const { code, stdout } = await cutcheck(['--version']);
  t.deepEqual([code, /^\d+\.\d+\.\d+/.test(stdout)], [0, true]);
});

test.serial('a run of the bundled reference ends with its verdict', async (t) => {
  const sound = await cutcheck(['run', '--out', join(home, 'cli-sound'), '--run', 'proposal-envelope/**', '--seed', 'AB']);
  t.is(sound.code, 0, sound.stderr);
  t.regex(sound.stdout, /^conformant: cutcheck reference \(profile repaired\), only a selection$/m);
  t.notRegex(sound.stdout, /\u001b/, 'no colour where it is piped');
  // On a busy machine, the adapter can start so slowly that the run rightly reports the wait.
  t.is(sound.stderr.replace(/^cutcheck: waiting for the adapter .*\n/gm, ''), '', 'and no progress');
  t.regex(sound.stdout, / \(seed ab, /);
});
