/**
 * The runner and real processes: what a broken one costs the others, and the files of a report. misbehaving.test.ts has each
 * way to misbehave.
 */
import { spawnSync } from 'node:child_process';
import { getEventListeners } from 'node:events';
import { existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { InputError } from '../../spec/common/errors.js';
import { events as eventSchema } from '../../conformance/driver/events.js';
import { junitOf } from '../../conformance/runner/output/junit.js';
import { reportOf } from '../../conformance/runner/report/report-json.js';
import { tally } from '../../conformance/runner/report/tally.js';
import { STDERR_LIMIT } from '../../conformance/driver/process/limits.js';
import { Interrupted } from '../../conformance/shared/processes.js';
import { StderrLog } from '../../conformance/driver/process/stderr.js';
import { puppetCase, puppetCheck } from '../../conformance/selftest/puppet/trial-suites.js';
import { alive, home, judged, kinds, libraryOf, marker, puppet, troubled } from '../support/puppet-run.js';

test.serial('an exit between two requests is laid to the next case, behind the last one to that', async (t) => {
  const { report } = await judged(puppet('exits-after'), libraryOf(
    puppetCheck('mid', [puppetCase('mid/at', { act: true }), puppetCase('mid/next', {}), puppetCase('mid/after', {})]),
    puppetCheck('end', [puppetCase('end/before', {}), puppetCase('end/at', { act: true })]),
    puppetCheck('more', [puppetCase('more/one', {})]),
  ));
  t.deepEqual(kinds(report), ['mid/next exited', 'end/at exited']);
  t.deepEqual(report.failures.map((failure) => failure.order_dependent), [true, undefined]);
});

test.serial('a case that passes in a fresh process has failed all the same, and says so', async (t) => {
  const { report } = await judged(puppet('exits-unless-first'), troubled());
  t.like(report.failures[0], { case: 'bad/at', kind: 'exited', order_dependent: true });
  const { report: always } = await judged(puppet('says-boom'), troubled());
  t.is(always.failures[0]?.order_dependent, undefined);
});

test.serial('a second answer turns the verdict even when its group is long over', async (t) => {
  const slowly = puppetCheck('later', Array.from({ length: 3 }, (_, n) => puppetCase(`later/${n}`, {})));
  const { report, events } = await judged(puppet('answers-much-later-again'), libraryOf(...troubled().checks, slowly));
  t.deepEqual(kinds(report), ['bad/at answered-twice']);
  t.deepEqual(events.flatMap((event) => event.type === 'verdict' && event.case === 'bad/at' ? [event.verdict] : []).at(-1), 'failed');
});

test.serial('three broken processes in a row cost the rest of the group, and no more', async (t) => {
  const { report, events } = await judged(puppet('says-boom'), libraryOf(
    puppetCheck('bad', Array.from({ length: 6 }, (_, n) => puppetCase(`bad/${n}`, { act: true }))),
    puppetCheck('good', [puppetCase('good/one', {})]),
  ));
  t.deepEqual(kinds(report), ['bad/0 exited', 'bad/1 exited', 'bad/2 exited', 'bad/3 not-run', 'bad/4 not-run', 'bad/5 not-run']);
  t.deepEqual(events.flatMap((event) => event.type === 'group-lost' ? [event.group] : []), ['puppet/bad']);
});

test.serial('a request that the adapter does not take is not sent, and one that is not of the protocol is our fault', async (t) => {
  const declared = { format: 'proposal-envelope', group: 'decode', id: 'proposal-envelope/decode/proposal-decode' } as const;
  const { report } = await judged(puppet('well', { limits: { maxLine: 65536 } }), libraryOf(
    puppetCheck('big', [puppetCase('big/one', { text: { repeat: 'x', count: 70_000 } }), puppetCase('big/two', {})]),
    puppetCheck('bad', [puppetCase('bad/run', { text: { repeat: 'x', count: -1 } })]),
  ));
  t.deepEqual(kinds(report), ['big/one not-sent', 'bad/run suite-fault']);
  t.regex(report.failures[0]?.got ?? '', /needs a line of 7\d{4} bytes, and the adapter accepts only 65536/);
  t.regex(report.failures[1]?.got ?? '', /because of an error in the suite, not in the adapter/);
  const { report: ours } = await judged(puppet('well'), libraryOf(puppetCheck('g', [puppetCase('g/one', {})]), puppetCheck('decode', [puppetCase('decode/one', { strange: 1 })], { ...declared })));
  t.is(ours.verdict, 'conformant', 'an undeclared format is not sent at all');
});

test.serial('--fail-fast stops behind the group that failed', async (t) => {
  const { report } = await judged(puppet('wrong'), libraryOf(...troubled().checks, puppetCheck('third', [puppetCase('third/one', {})])), { failFast: true });
  t.like(report, { verdict: 'nonconformant', summary: { total: 3, passed: 0, failed: 1, unsupported: 0, deselected: 2 }, partial: { fail_fast: true } });
});

test.serial('an adapter that declares nothing has passed nothing', async (t) => {
  const { report } = await judged(puppet('well', { formats: {} }), troubled());
  t.like(report, { verdict: 'nothing-ran', notRequired: { held: 0, exposed: 0, unsupported: 2 } });
  const { report: notes } = await judged(puppet('well', { choices: { 'base/sidecar-json': 'sideways', 'base/nothing': 'x' } }), troubled());
  // A busy machine adds a note on slow answers.
  t.is(notes.notes.filter((note) => !note.includes('took longer than')).length, 3, 'a format and two choices that mean nothing here');
  const { report: files } = await judged(puppet('well', { level: 'L1', caps: [], files: { log: 'log/**' } }), troubled());
  t.true(files.notes.some((note) => note.includes('"files" without the capability "disk.dir"')));
});

test.serial('the files of a report are made from the log, and replace those of the run before', async (t) => {
  const out = join(home, 'report', 'deep');
  mkdirSync(join(out, 'stderr'), { recursive: true });
  for (const name of ['report.json', 'junit.xml', 'report.html', 'stderr/0042.log', 'mine.txt']) writeFileSync(join(out, name), 'old');
  const { report } = await judged(puppet('says-boom'), troubled(), { out });
  t.deepEqual(readdirSync(out).sort(), ['events.ndjson', 'junit.xml', 'mine.txt', 'report.html', 'report.json', 'stderr']);
  t.deepEqual(JSON.parse(readFileSync(join(out, 'report.json'), 'utf8')), report);
  const lines = readFileSync(join(out, 'events.ndjson'), 'utf8').trimEnd().split('\n').map((line) => eventSchema.parse(JSON.parse(line)));
  t.like(lines[0], { type: 'run', schema: 1, digest: 'sha256:puppet' });
  t.deepEqual(reportOf(tally(lines)), report);
  t.is(readFileSync(join(out, 'junit.xml'), 'utf8'), junitOf(tally(lines)));
  const types = new Set(lines.map(({ type }) => type));
  for (const type of ['hello', 'plan', 'start', 'request', 'reply', 'breakdown', 'stop', 'verdict', 'end'] as const) t.true(types.has(type), type);
  const logs = readdirSync(join(out, 'stderr'));
  t.false(logs.includes('0042.log'));
  t.regex(readFileSync(join(out, 'stderr', logs[0] ?? ''), 'utf8'), /^boom/);

  // Cut off, it leaves nothing that reads as a result.
  const interrupt = new AbortController();
  const mark = marker();
  const cut = judged(puppet('hangs', {}, mark), troubled(), { out, signal: interrupt.signal });
  setTimeout(() => interrupt.abort(), 700);
  await t.throwsAsync(cut, { instanceOf: Interrupted });
  t.deepEqual(readdirSync(out).sort(), ['events.ndjson', 'mine.txt', 'stderr']);
  t.regex(readFileSync(join(out, 'events.ndjson'), 'utf8'), /"stopped":"interrupted"\}\n$/);
  t.deepEqual(alive(mark), []);
});

test.serial('a report that cannot be written is told before the adapter is started', async (t) => {
  const file = join(home, 'a-file');
  writeFileSync(file, 'x');
  const begun = join(home, 'begun');
  const command = [process.execPath, '-e', `require('fs').writeFileSync(${JSON.stringify(begun)}, '')`];
  for (const out of [file, join(file, 'below')]) {
    const error = await t.throwsAsync(judged(command, troubled(), { out }), { instanceOf: InputError });
    t.regex(error?.message ?? '', /^--out: expected a writable directory at/);
  }
  t.false(existsSync(begun));
});

test.serial('a run that can be driven no further names the case that it ended with', async (t) => {
  const { report } = await judged(puppet('declares-its-pid'), troubled());
  t.is(report.verdict, 'not-driven');
  t.deepEqual(kinds(report), ['bad/at exited', 'bad/after not-run']);
  t.is(report.vectors.failed, 2);
});

test.serial('a data directory that cannot be removed costs nothing', async (t) => {
  const { report, events } = await judged(puppet('digs-deep'), troubled());
  t.is(report.verdict, 'conformant');
  const [hello] = events.flatMap((event) => event.type === 'request' && event.op === 'hello' ? [String(event.args['dataRoot'])] : []);
  t.not(hello, undefined);
  // Node 20 cannot remove it, and a path at a time can; Node 24 has removed it.
  if (hello !== undefined) spawnSync('rm', ['-rf', '--', hello]);
});

test.serial('of two runs into one directory the one that was displaced leaves no result', async (t) => {
  const out = join(home, 'shared');
  const runs = await Promise.allSettled([judged(puppet('well'), troubled(), { out, seed: '01' }), judged(puppet('well'), troubled(), { out, seed: '02' })]);
  t.deepEqual(runs.map(({ status }) => status), ['rejected', 'fulfilled']);
  const [displaced] = runs;
  t.true(displaced.status === 'rejected' && displaced.reason instanceof InputError && /events\.ndjson in .* was removed or replaced/.test(displaced.reason.message));
  const lines = readFileSync(join(out, 'events.ndjson'), 'utf8').trimEnd().split('\n').map((line) => eventSchema.parse(JSON.parse(line)));
  t.deepEqual(reportOf(tally(lines)), JSON.parse(readFileSync(join(out, 'report.json'), 'utf8')));
  t.like(lines[0], { type: 'run', seed: '02' });
});

test.serial('ending one run leaves another alone, and nothing listens any more', async (t) => {
  const interrupt = new AbortController();
  const slowly = libraryOf(puppetCheck('later', Array.from({ length: 6 }, (_, n) => puppetCase(`later/${n}`, {}))));
  const [cut, other] = [judged(puppet('hangs'), troubled(), { signal: interrupt.signal }), judged(puppet('slow'), slowly)];
  setTimeout(() => interrupt.abort(), 600);
  await t.throwsAsync(cut, { instanceOf: Interrupted });
  t.is((await other).report.verdict, 'conformant');
  const kept = new AbortController();
  await judged(puppet('says-boom'), troubled(), { signal: kept.signal });
  t.deepEqual(getEventListeners(kept.signal, 'abort'), []);
});

test('of what an adapter writes to stderr the first MiB is kept, and all of it is counted', (t) => {
  const out = join(home, 'stderr-cap');
  const log = new StderrLog(out, 7);
  for (let chunk = 0; chunk < 5; chunk += 1) log.push(Buffer.alloc(STDERR_LIMIT / 4 + 1, 0x61 + chunk));
  log.close();
  t.is(readFileSync(join(out, log.file ?? '')).length, STDERR_LIMIT);
  t.is(log.bytes, 5 * (STDERR_LIMIT / 4 + 1));
});
