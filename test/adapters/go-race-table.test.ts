/** Each row and column of the table of races finds a planted mistake, and a search says how far it has come. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { runSuite } from '../../conformance/index.js';
import { allRaceCells, isInSubset, pathOf, RACERS } from '../../conformance/suite/tables/races.js';
import { before } from '../support/go-races.js';
import { buildPreemptible, withGo, type Edit } from '../support/go-store.js';
import { allTableMistakes, TABLE_MISTAKES } from '../support/go-table-mistakes.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-go-race-table-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

let built: string | undefined;
function storeWith(mistake: string): string[] {
  built ??= buildPreemptible(home, allTableMistakes());
  return ['env', `MISTAKE=${mistake}`, built];
}

const SUBSET = allRaceCells().filter(isInSubset).map(pathOf);
const checksOf = (pairs: readonly string[]) =>
  pairs.map((pair) => `preempt/pairs/${SUBSET.find((path) => path.startsWith(`${pair}/`))}/safe`);
const judge = (command: string[], run: string[], profile: 'proposal' | 'repaired' = 'repaired') =>
  runSuite({ command, run, profile, slow: 10, jobs: 1 });

const ALL_PAIRS = Object.values(TABLE_MISTAKES).flatMap(({ pairs }) => pairs);

test('each row and each column has a planted mistake', (t) => {
  for (const axis of [0, 1]) {
    t.deepEqual(Object.keys(RACERS).filter((racer) => ALL_PAIRS.every((pair) => pair.split('/')[axis] !== racer)), []);
  }
});

for (const [mistake, { pairs, says }] of Object.entries(TABLE_MISTAKES)) {
  withGo(`a store that ${mistake} fails ${pairs.join(', ')}`, async (t) => {
    const { failures } = await judge(storeWith(mistake), checksOf(pairs));
    t.deepEqual(failures.map(({ check }) => check).sort(), checksOf(pairs).sort());
    for (const { got } of failures) t.regex(got, says);
  });
}

withGo('without a mistake, the same store passes those cells', async (t) => {
  t.like(await judge(storeWith('none'), checksOf(ALL_PAIRS)), { failures: [], summary: { passed: ALL_PAIRS.length } });
});

withGo('a store with one loop gets no step of Raft inside another, and is tested in full', async (t) => {
  const oneLoop: Edit = ['main.go', ', "apply.beside-loop", "compact.beside-loop")', ')'];
  const store = buildPreemptible(home, [...allTableMistakes(), oneLoop]);
  for (const [mistake, { pairs }] of Object.entries(TABLE_MISTAKES)) {
    if (!/^(apply|compaction|install)\//.test(pairs[0] ?? '')) continue;
    const report = await judge(['env', `MISTAKE=${mistake}`, store], checksOf(pairs));
    t.deepEqual([report.failures, report.summary.passed], [[], pairs.length], mistake);
  }
});

withGo('the search goes on after a closed gate, and finds another problem', async (t) => {
  const store = buildPreemptible(home, [
    ['6e2_barrier.go', 'if err != nil {\n\t\tl.unblock(call)', 'if err != nil {'],
    before('6e2_barrier.go', '// 6. Open.', 'n.wrap = n.wrap && ctx.Err() == nil'),
  ]);
  const { failures, schedules } = await judge([store], ['preempt/cutover-x-cancel/safe'], 'proposal');
  t.deepEqual(failures[0]?.problems, ['gate-left-closed', 'plaintext']);
  t.true((schedules?.played ?? 0) > 50);
});

withGo('a search that a hang or a panic ends counts its remaining points as not reached', async (t) => {
  for (const mistake of ['takes the id of an admin proposal in two steps',
    'drops its waiters before it stops leading']) {
    const { schedules } = await judge(storeWith(mistake), checksOf(TABLE_MISTAKES[mistake]?.pairs.slice(0, 1) ?? []));
    t.true((schedules?.not_reached ?? 0) > 0, mistake);
  }
});
