/** Each row and column of the table of races finds a planted mistake, and a search says how far it has come. */
import test from 'ava';
import { allRaceCells, isInSubset, pathOf, RACERS } from '../../conformance/suite/tables/races.js';
import { before } from '../support/go-races.js';
import { withGo } from '../support/go-store.js';
import { allTableMistakes, TABLE_MISTAKES } from '../support/go-table-mistakes.js';
import { judge } from '../support/judge.js';
import { preemptibleGoStore, type Edit } from '../support/stores.js';

const SUBSET = allRaceCells().filter(isInSubset).map(pathOf);
const checksOf = (pairs: readonly string[]) =>
  pairs.map((pair) => `preempt/pairs/${SUBSET.find((path) => path.startsWith(`${pair}/`))}/safe`);
const withMistake = (MISTAKE: string, run: string[], ...edits: Edit[]) =>
  judge(preemptibleGoStore, [...allTableMistakes(), ...edits], run, { env: { MISTAKE } });

const ALL_PAIRS = Object.values(TABLE_MISTAKES).flatMap(({ pairs }) => pairs);

test('each row and each column has a planted mistake', (t) => {
  for (const axis of [0, 1]) {
    t.deepEqual(Object.keys(RACERS).filter((racer) => ALL_PAIRS.every((pair) => pair.split('/')[axis] !== racer)), []);
  }
});

for (const [mistake, { pairs, says }] of Object.entries(TABLE_MISTAKES)) {
  withGo(`a store that ${mistake} fails ${pairs.join(', ')}`, async (t) => {
    const { failures } = await withMistake(mistake, checksOf(pairs));
    t.deepEqual(failures.map(({ check }) => check).sort(), checksOf(pairs).sort());
    for (const { got } of failures) t.regex(got, says);
  });
}

withGo('without a mistake, the same store passes those cells', async (t) => {
  t.like(await withMistake('none', checksOf(ALL_PAIRS)), { failures: [], summary: { passed: ALL_PAIRS.length } });
});

withGo('a store with one loop gets no step of Raft inside another, and is tested in full', async (t) => {
  const oneLoop: Edit = ['main.go', ', "apply.beside-loop", "compact.beside-loop")', ')'];
  for (const [mistake, { pairs }] of Object.entries(TABLE_MISTAKES)) {
    if (!/^(apply|compaction|install)\//.test(pairs[0] ?? '')) continue;
    const report = await withMistake(mistake, checksOf(pairs), oneLoop);
    t.deepEqual([report.failures, report.summary.passed], [[], pairs.length], mistake);
  }
});

withGo('the search goes on after a closed gate, and finds another problem', async (t) => {
  const { failures, schedules } = await judge(preemptibleGoStore, [
    ['6e2_barrier.go', 'if err != nil {\n\t\tl.unblock(call)', 'if err != nil {'],
    before('6e2_barrier.go', '// 6. Open.', 'n.wrap = n.wrap && ctx.Err() == nil'),
  ], ['preempt/cutover-x-cancel/safe'], { profile: 'proposal' });
  t.deepEqual(failures[0]?.problems, ['gate-left-closed', 'plaintext']);
  t.true((schedules?.played ?? 0) > 50);
});

withGo('a search that a hang or a panic ends counts its remaining points as not reached', async (t) => {
  for (const mistake of ['takes the id of an admin proposal in two steps',
    'drops its waiters before it stops leading']) {
    const { schedules } = await withMistake(mistake, checksOf(TABLE_MISTAKES[mistake]?.pairs.slice(0, 1) ?? []));
    t.true((schedules?.not_reached ?? 0) > 0, mistake);
  }
});
