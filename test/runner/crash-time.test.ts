/** Crash runs that end before their end: the report says what was done, whether a budget or a signal ended them. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import type { Report } from '../../conformance/driver/report-schema.js';
import type { CrashProgress } from '../../conformance/runner/crashes/clock.js';
import { CrashClock } from '../../conformance/runner/crashes/clock.js';
import type { ScenarioBatch } from '../../conformance/runner/plan/plan.js';
import { run, type RunOptions } from '../../conformance/runner/run.js';
import { Interrupted } from '../../conformance/shared/processes.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';
import { packageRoot } from '../../spec/common/package-root.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-crash-time-'));
process.on('exit', () => rmSync(home, { recursive: true, force: true }));
const library = loadSuite();
const command = [process.execPath, join(packageRoot(), 'dist/conformance/adapters/reference/main.js'), '--virtual'];
const options = (more: Partial<RunOptions>): RunOptions =>
  ({ command, library, profile: 'repaired', run: ['cutover/recorded/**', 'crashes/**'], skip: [], crash: 'all', out: null, seed: '5eed', slow: 10, ...more });

test('when the time for crashes is over, the report says what is left', async (t) => {
  const report = await run(options({ crashMs: 1 }));
  t.regex(report.headline, /with a part of the crashes$/);
  t.regex(report.notes.join('\n'), /^--crash-time ran out, leaving crash points untested in \d+ scenarios$/);
});

test('a run that is interrupted among its crashes leaves a report of what was judged', async (t) => {
  const ends = new AbortController();
  const out = join(home, 'interrupted');
  const error = await t.throwsAsync(run(options({ out, signal: ends.signal, onEvent: ({ type }) => { if (type === 'crash') ends.abort(); } })), { instanceOf: Interrupted });
  t.is(error.report, join(out, 'report.json'));
  const report = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8')) as Report;
  t.regex(report.headline, /interrupted$/);
  t.true(report.crashes.run > 0 && existsSync(join(out, 'junit.xml')));
});

test('the estimate follows from the scenarios that are done', (t) => {
  const batch = (steps: number): ScenarioBatch => ({ loaded: { scenario: { steps: Array.from({ length: steps }), entries: {} } } }) as unknown as ScenarioBatch;
  const told: CrashProgress[] = [];
  const [short, long] = [batch(1), batch(3)];
  const clock = new CrashClock([short, long], Infinity, (progress) => { told.push(progress); }, 0);
  clock.tell();
  clock.done(short);
  clock.tell();
  t.like(told, [{ done: 0, of: 2, crashes: 1, leftMs: null }, { done: 1, of: 2, crashes: 2 }]);
  t.true((told[1]?.leftMs ?? 0) > 0);
});
