/** Every way in which the process of an adapter can misbehave: what it costs, how long it takes, and that nothing of it stays. */
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { report as reportSchema } from '../../conformance/driver/report-schema.js';
import { puppetCase, puppetCheck } from '../../conformance/selftest/puppet/trial-suites.js';
import { alive, home, judged, kinds, libraryOf, marker, puppet, troubled } from '../support/puppet-run.js';

/** What the run must say of a mode; `at` unless said otherwise is the case that fails, and no other. */
const modes: [mode: string, failures: string[], pattern?: RegExp][] = [
  ['well', []],
  ['lingers', []],
  ['says-boom', ['bad/at exited'], /exited with code 3/],
  ['killed', ['bad/at exited'], /was killed by SIGKILL/],
  ['leaves-a-child', ['bad/at exited']],
  ['garbage', ['bad/at garbage'], /INFO vector done/],
  ['wrong-id', ['bad/at wrong-id']],
  ['answers-ahead', ['bad/after wrong-id']],
  ['unterminated', ['bad/at exited'], /in the middle of a line/],
  ['closes-stdin', ['bad/after closed-stdin']],
  ['no-id', ['bad/at garbage'], /without the id/],
  ['answers-twice', ['bad/at answered-twice']],
  ['refused', ['bad/at refused'], /result "invalid"/],
  ['halted', ['bad/at halted']],
  ['unknown', ['bad/at unknown']],
  ['bad-shape', ['bad/at malformed']],
  ['wrong', ['bad/at answer'], /invalid \(too-short\)/],
];

for (const [mode, failures, pattern] of modes) {
  // Where a grace is waited for, others may run meanwhile.
  (mode === 'leaves-a-child' ? test : test.serial)(`an adapter that misbehaves (${mode}) costs what it broke, and nothing stays behind`, async (t) => {
    const mark = marker();
    const { report } = await judged(puppet(mode, {}, mark), troubled());
    t.deepEqual(kinds(report), failures);
    t.is(report.verdict, failures.length === 0 ? 'conformant' : 'nonconformant');
    if (pattern !== undefined) t.regex(report.failures[0]?.got ?? '', pattern);
    t.deepEqual(alive(mark), []);
  });
}

test('a hang costs its case, and the fresh process that follows answers the rest', async (t) => {
  const mark = marker();
  const { report } = await judged(puppet('hangs', {}, mark), troubled(), { slow: 0.3 });
  t.deepEqual(kinds(report), ['bad/at timed-out']);
  t.regex(report.failures[0]?.got ?? '', /did not answer "vec" within 3 s/);
  t.deepEqual(alive(mark), []);
});

test('an adapter that died of time-outs is on probation, so that a dead one costs little', async (t) => {
  const groups = Array.from({ length: 6 }, (_, n) => puppetCheck(`g${n}`, Array.from({ length: 9 }, (_unused, at) => puppetCase(`g${n}/${at}`, {}))));
  const mark = marker();
  const { report, events } = await judged(puppet('never-answers', {}, mark), libraryOf(...groups), { slow: 0.3 });
  t.is(report.failures.length, 54);
  t.is(report.failures.filter(({ kind }) => kind === 'timed-out').length, 3 + 5);
  t.is(events.filter(({ type }) => type === 'group-lost').length, 6);
  t.deepEqual(alive(mark), []);
});

test('probation ends with the first answer', async (t) => {
  const { report } = await judged(puppet('hangs'), libraryOf(
    puppetCheck('lost', Array.from({ length: 4 }, (_, n) => puppetCase(`lost/${n}`, { act: true }))),
    puppetCheck('back', [puppetCase('back/0', {}), puppetCase('back/1', { act: true }), puppetCase('back/2', {})]),
  ), { slow: 0.3 });
  t.deepEqual(kinds(report), ['lost/0 timed-out', 'lost/1 timed-out', 'lost/2 timed-out', 'lost/3 not-run', 'back/1 timed-out']);
});

test.serial('what cannot be driven is told in a sentence, in time, and with the page that helps', async (t) => {
  const plain = join(home, 'plain-file');
  writeFileSync(plain, 'x');
  chmodSync(plain, 0o644);
  const orphaned = join(home, 'orphaned');
  writeFileSync(orphaned, '#!/no/such/interpreter\n');
  chmodSync(orphaned, 0o755);
  const node = (script: string): string[] => [process.execPath, '-e', script];
  const table: [readonly string[], RegExp][] = [
    [[join(home, 'no-such-command')], /could not be started: there is no such command \(ENOENT\)\.$/],
    [[orphaned], /could not be started: the file exists, but not the interpreter in its first line \(ENOENT\)\.$/],
    [[join(plain, 'below')], /could not be started: part of its path is not a directory \(ENOTDIR\)\.$/],
    [[plain], /could not be started: it is not executable \(EACCES\)\.$/],
    [node("console.error('no config'); process.exit(3)"), /exited with code 3, before it answered hello; last on stderr: no config; gave up after 3 failed starts; see \/.+\/docs\/adapter-guide\.md/],
    [node("console.log('Listening on 80'); setInterval(() => {}, 1e5)"), /printed this line, which is not JSON: Listening on 80.*only the protocol may write to stdout/],
    [node('process.exit(0)'), /exited with code 0, before it answered hello; nothing was written to stderr/],
    [['/bin/cat'], /printed a reply|printed a line|answered hello/],
    [puppet('hello-twice'), /answered id 0 a second time/],
    [puppet('hello-refused'), /answered hello with "refused"/],
    [puppet('declares-its-pid'), /changed its reply to hello after a restart/],
  ];
  for (const [command, sentence] of table) {
    const { report } = await judged(command, troubled());
    t.is(report.verdict, 'not-driven', command.join(' '));
    t.regex(report.problem ?? '', sentence);
    t.deepEqual(reportSchema.parse(report), report);
  }
});

test('an adapter that never answers ends the run after three starts', async (t) => {
  const mark = marker();
  const { report } = await judged([process.execPath, '-e', "process.on('SIGTERM', () => {}); setInterval(() => {}, 1e5)", mark], troubled());
  t.is(report.verdict, 'not-driven');
  t.regex(report.problem ?? '', /did not answer hello within \d+(\.\d)? s; .*gave up after 3 failed starts; see \/.+\/docs\/adapter-guide\.md/);
  t.deepEqual(alive(mark), []);
});

test('short limits are none for the start of a process', async (t) => {
  const { report } = await judged(puppet('starts-late'), libraryOf(puppetCheck('good', [puppetCase('good/one', {})])), { slow: 0.3 });
  t.is(report.verdict, 'conformant', report.problem ?? '');
});

test.serial('what comes behind the last answer is laid to the last case, and a plain end is none', async (t) => {
  const table: [faults: string, failures: string[]][] = [
    ['bye-garbage', ['good/two garbage']],
    ['bye-half-line', ['good/two exited']],
    ['bye-crash', ['good/two exited']],
    ['bye-unanswered-crash', ['good/two exited']],
    ['bye-unanswered', []],
    ['bye-closes', []],
    ['unknown-twice', ['good/one wrong-id', 'good/two wrong-id']],
  ];
  for (const [faults, failures] of table) {
    const { report } = await judged(puppet(faults), troubled());
    t.deepEqual(kinds(report), failures, faults);
  }
});

test.serial('an adapter that hangs on what it does not know costs the soft limit a group', async (t) => {
  const { report } = await judged(puppet('unknown-hangs'), troubled(), { slow: 0.3 });
  t.deepEqual(kinds(report), ['bad/after timed-out', 'good/two timed-out']);
  t.regex(report.failures[0]?.got ?? '', /within 0\.6 s \(after it had answered this case\)/);
});
