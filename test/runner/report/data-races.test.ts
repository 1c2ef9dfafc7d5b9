/** A data race is a fact about the process: one failure, listed by its two functions, wherever it shows. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { parseBaseline } from '../../../conformance/driver/baseline-file.js';
import type { RunEvent } from '../../../conformance/driver/events.js';
import { DataRaces } from '../../../conformance/driver/process/data-races.js';
import { report as reportSchema, type Report } from '../../../conformance/driver/report-schema.js';
import { listForRun } from '../../../conformance/runner/report/baseline-run.js';
import { comparedWith } from '../../../conformance/runner/report/baseline.js';
import { tally } from '../../../conformance/runner/report/tally.js';
import { packageRoot } from '../../../spec/common/package-root.js';
import { cutcheck } from '../../support/command.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-data-races-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const frames = (...names: string[]): string =>
  names.map((name) => `  ${name}()\n      /store/${name.startsWith('sync.') ? 'sync' : 'node'}.go:7 +0x1\n`).join('');

function functionsOf(first: string, second: string, creator = frames('sync.Go')): string[] | undefined {
  const report = [
    `Write at 0x01 by goroutine 7:\n${first}`, `Previous read at 0x01 by main goroutine:\n${second}`,
    `Goroutine 71 (running) created at:\n${frames('main.other')}`, `Goroutine 7 (finished) created at:\n${creator}`,
  ].join('\n');
  return new DataRaces().push(Buffer.from(`WARNING: DATA RACE\n${report}==================\n`), '/store')[0]?.functions;
}

test('a data race is named by the innermost functions of the store, or by the creator of a goroutine', (t) => {
  const names: Readonly<Record<string, string>> = {
    'main.(*node).put.func2.1': 'main.(*node).put', 'main.put.gowrap1': 'main.put', 'main.put-range1': 'main.put',
    'main.(*node).put-fm': 'main.(*node).put', 'main.open.(*node).put.func3': 'main.(*node).put',
    'main.(*queue[go.shape.struct { a int }]).push': 'main.(*queue).push', 'main.sha256': 'main.sha256',
    'example.com/kv/wal.Log.Sync': 'example.com/kv/wal.Log.Sync',
    'example.com/kv/wal.open.func1': 'example.com/kv/wal.open',
  };
  for (const [symbol, name] of Object.entries(names)) {
    t.deepEqual(functionsOf(frames('sync.Add', symbol, 'main.outer'), frames('a.get')), ['a.get', name]);
  }
  const lost = '  [failed to restore the stack]\n';
  t.deepEqual(functionsOf(frames('sync.Wait'), frames('a.get'), frames('main.drain')), ['a.get', 'main.drain']);
  t.deepEqual(functionsOf(lost, frames('a.get')), ['a.get', 'outside-the-store']);
  t.deepEqual(functionsOf(lost, frames('a.get'), frames('main.main')), ['a.get', 'main.main']);
  t.deepEqual(functionsOf(frames('sync.Wait'), lost, frames('sync.Serve', 'main.main')), []);
});

const out = join(home, 'report');
const list = join(home, 'known.txt');
const SELECTION = ['--run', 'disk/log/*', '--run', 'cutover/first-wins/*', '--slow', '30', '--jobs', '1'];
const LISTED = [...SELECTION, '--baseline', list];
const RACE = 'main.put.func1:main.get';

const run = (options: string[], ...habits: string[]) => cutcheck([
  'run', '--out', out, ...options,
  '--', process.execPath, join(packageRoot(), 'dist/test/support/wrapped-reference.js'), ...habits,
]);
const report = (): Report => reportSchema.parse(JSON.parse(readFileSync(join(out, 'report.json'), 'utf8')));

test.serial('a data race is one failure, and its exit status is planned only after a report', async (t) => {
  t.is((await run(SELECTION, `race=1:${RACE}`, 'race=2:main.get:main.put.func2', 'exit=66')).code, 1);
  const { failures, causes = [] } = report();
  t.deepEqual(failures.map((one) => `${one.check}: ${one.data_race}`), ['adapter/keeps-running: main.get main.put']);
  t.is(causes.length, 1);
  const start = `cutcheck run --run '${failures[0]?.case}/*' --slow`;
  for (const { again } of [...failures, ...causes]) t.true(again.startsWith(start), again);

  await run(SELECTION, 'exit=66');
  t.true(report().failures.some(({ kind }) => kind === 'exited'));
  await run(SELECTION, `race=1:${RACE}`, 'exit=3');
  t.true(report().failures.some(({ kind }) => kind === 'exited'));
});

test.serial('a listed data race is known wherever it shows, and hides neither a panic nor another race', async (t) => {
  await run([...LISTED, '--record'], `race=1:${RACE}`);
  const recorded = readFileSync(list, 'utf8');
  t.regex(recorded, /\n# Cause \(1 check\): data race between .*\n#data-race main\.get main\.put\n$/);
  t.is((await run(LISTED, 'race=2:main.get:main.put.func2', 'exit=66')).code, 0);
  t.is((await run([...LISTED, '--record'])).code, 0);
  t.is(readFileSync(list, 'utf8'), recorded);

  t.is((await run(LISTED, `race=1:${RACE}`, 'panic=1')).code, 1);
  t.deepEqual(report().causes?.map(({ got }) => got), ['nil map']);
  const other = await run(LISTED, `race=1:${RACE}`, 'race=1:main.put:main.put');
  t.deepEqual(other.stdout.match(/^new failure.*/gm),
    ['new failure: adapter/keeps-running: #data-race main.put main.put']);
  t.is(report().causes?.length, 1);
});

/** How a whole run with these faults, none of which a scenario's check reports, differs from the list. */
function differences(text: string, faults: readonly (readonly [id: string, ...functions: string[]])[]): string[] {
  const events: RunEvent[] = [
    {
      type: 'run', schema: 1, suite: '0.12.0', digest: '', profile: 'repaired', seed: '', slow: 1, at: '', command: [],
      again: { options: [], command: null }, selection: { run: [], skip: [], fail_fast: false },
      baseline: listForRun(parseBaseline('list', text, []), false),
    },
    ...faults.map(([id, ...functions]): RunEvent => ({
      type: 'fault', case: id, exception: { message: '', stack: [], stderr: [] }, panic: true,
      ...functions.length > 0 && { data_race: functions.filter((name) => name !== '') },
    })),
    { type: 'end', ms: 0, problem: null, stopped: null },
  ];
  return (comparedWith(tally(events))?.differing ?? [])
    .map((one) => `${one.is} ${one.data_race ?? one.cases ?? one.check}`);
}

const withCase = (version: string, id = 's/a'): string =>
  `# Recorded with cutcheck ${version}\nadapter/keeps-running fault\n#case adapter/keeps-running ${id} fault\n`;

test('an older line of its case accepts a data race, and a listed panic does not', (t) => {
  t.deepEqual(differences(withCase('0.11.0'), [['s/b', 'f', 'g'], ['s/a', 'f', 'g']]), []);
  t.deepEqual(differences(withCase('0.11.0'), [['s/a'], ['s/a', 'f', 'g']]), []);
  t.deepEqual(differences(withCase('0.11.0'), [['s/b', 'f', 'g']]), ['new f g']);
  t.deepEqual(differences(withCase('0.12.0'), [['s/a'], ['s/a', 'f', 'g']]), ['new f g']);
});

test('the line of a data race may come in any order and case, and names the case if there is no function', (t) => {
  t.deepEqual(differences(' #Data-Race  main.G\tMAIN.F  # soon\r\n', [['s/a', 'main.F', 'main.G']]), []);
  t.deepEqual(differences('#data-race s/a', [['s/a', ''], ['s/b', ''], ['s/a']]),
    ['new s/b', 'new adapter/keeps-running']);
});

test('a whole run says nothing of a listed panic in a cell or a crash that it has not played', (t) => {
  t.deepEqual(differences(withCase('0.11.0'), []), ['passes adapter/keeps-running']);
  for (const id of ['tables/a/b', 'preempt/pairs/a/b', 's/a@point']) {
    t.deepEqual(differences(withCase('0.11.0', id), []), []);
  }
});

test.serial('--last-failed cannot repeat a data race without the detector, and tries again with it', async (t) => {
  await run(SELECTION, `race=1:${RACE}`);
  const blind = await run(['--last-failed'], 'no-detector');
  t.is(blind.code, 5);
  t.regex(blind.stdout, /^not repeated: adapter\/keeps-running in \S+: it is a data race, and this build has no race/m);
  t.is((await run(['--last-failed'], `race=1:${RACE}`)).code, 1);
  t.is((await run(['--last-failed'])).code, 0);
});
