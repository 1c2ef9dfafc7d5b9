/** The table of races: its cells, its default subset, its excuses, and what each kind of adapter gets of it. */
import test from 'ava';
import { selectIds } from '../../conformance/driver/patterns.js';
import { needsOfPair } from '../../conformance/protocol/preempt-operations.js';
import { checkIds } from '../../conformance/runner/plan/plan.js';
import { lintScenario } from '../../conformance/suite/scenarios/lint.js';
import { hasPairOfRepair, readRaceFlaws } from '../../conformance/suite/tables/race-excuses.js';
import { isRaceCell } from '../../conformance/suite/tables/race-scenarios.js';
import { allRaceCells, isInSubset, pathOf, type RaceCell } from '../../conformance/suite/tables/races.js';
import { idsOutside, suiteOfRun } from '../../conformance/suite/tables/subset.js';
import { runReference, suite } from '../support/reference-run.js';
import { suiteOf } from '../tools/races/find-flaws.js';

const cells = allRaceCells();
const subset = cells.filter(isInSubset);
const at = (...paths: string[]) => cells.filter((cell) => paths.includes(pathOf(cell)));

test('the subset has every pair of values of any two axes', (t) => {
  const pairsIn = (some: RaceCell[]) => new Set(some.flatMap((cell) => {
    const values = Object.entries(cell).filter(([, value]) => value !== undefined);
    return values.flatMap((one) => values.map((other) => `${one.join()} ${other.join()}`));
  }));
  const covered = pairsIn(subset);
  t.deepEqual([...pairsIn(cells)].filter((pair) => !covered.has(pair)), []);
  t.is(subset.length, 100);
});

test('both kinds of kit get the same valid steps, which are new, and which no released kit gets', (t) => {
  const { scenarios, scenarioChecks } = suiteOf(subset);
  const stepsIn = (folder: string) => scenarios.filter(({ scenario }) => scenario.id.startsWith(folder))
    .map(({ scenario }) => ({ ...scenario.steps.at(-1), at: undefined, checks: undefined }));
  t.deepEqual(stepsIn('race/'), stepsIn('preempt/'));
  t.deepEqual(scenarios.flatMap(({ scenario }) => lintScenario(scenario)), []);
  t.true(scenarios.every(({ scenario }) => scenario.since === '0.11.0'));
  t.true(scenarioChecks.every(({ needs }) => needs.includes('preempt.pairs')));
  const older = suite.scenarioChecks.filter(({ needs }) => !needs.includes('preempt.lease'));
  t.false(older.some(({ needs }) => needs.includes('preempt.pairs')));
});

test("a user's pair needs the new kit as soon as it has an event or a field that is new", (t) => {
  t.deepEqual(needsOfPair({ first: 'write', meanwhile: ['cutover', 'raft'] }), []);
  t.deepEqual(needsOfPair({ at: 'io', first: 'write', meanwhile: ['append'] }), []);
  t.deepEqual(needsOfPair({ first: 'write', meanwhile: ['append'] }), ['preempt.pairs']);
  t.deepEqual(needsOfPair({ first: 'write', meanwhile: ['raft'], pipelined: true }), ['preempt.pairs']);
  t.deepEqual(needsOfPair({ first: 'compaction', meanwhile: ['write'] }), ['preempt.pairs', 'compact']);
  t.deepEqual(needsOfPair({ first: 'lease', meanwhile: ['write'] }), ['preempt.lease']);
});

test('a cell restarts if it compacts or installs, in both profiles, and only with a kit that can', (t) => {
  const restartsIn = (path: string) => suiteOf(at(path)).scenarioChecks.filter(({ id }) => id.endsWith('/restarts'));
  t.deepEqual(restartsIn('write/cutover/plaintext/stepwise'), []);
  for (const path of ['compaction/write/plaintext/stepwise', 'cutover/install/plaintext/pipelined/call-first']) {
    const check = { profile: 'both', alsoNeeds: ['preempt.restart'], spec: { since: '0.13.0' } };
    t.like(restartsIn(path), [check, check]);
  }
});

test('a run plays the subset, and other races only if it names the table or asks for all', (t) => {
  const played = (choice: { cells?: 'all'; run?: string[] }) => {
    const { library, narrow } = suiteOfRun(suite, choice);
    const selected = selectIds(checkIds(library), choice.run ?? [], []);
    return narrow(selected).scenarios.filter(({ scenario: { id } }) => isRaceCell(id) && selected.has(`${id}/safe`)).length;
  };
  t.is(played({}), 2 * subset.length);
  t.is(played({ run: ['preempt/**'] }), subset.length);
  t.is(played({ run: ['race/**', 'race/pairs/write/write/**'] }), subset.length + 7);
  t.is(played({ run: ['race/**'], cells: 'all' }), cells.length);
  t.true(idsOutside(suiteOfRun(suite).library).includes('preempt/pairs/write/write/plaintext/stepwise/safe'));
});

test('proposal excuses a cell for a recorded failure or a released pair, and requires the others', (t) => {
  const profileOf = (path: string) => suiteOf(at(path)).scenarioChecks[0]?.profile;
  t.is(profileOf('write/cutover/plaintext/stepwise'), 'both');
  t.is(profileOf('write/registration/encrypted/stepwise'), 'both');
  t.is(profileOf('write/registration/gated/stepwise'), 'repaired');
  t.is(profileOf('write/cutover/gated/stepwise'), 'repaired');
  t.is(profileOf('cutover/install/plaintext/pipelined/call-first'), 'repaired');
  const recorded = Object.keys(readRaceFlaws());
  t.deepEqual(at(...recorded).filter((cell) => !hasPairOfRepair(cell)).map(pathOf), recorded);
});

test('the reference plays a compaction, an install and a cancellation', async (t) => {
  const library = suiteOf(at(
    'compaction/write/plaintext/stepwise', 'install/write/gated/pipelined/write-first',
    'write/cancel/encrypted/stepwise',
  ));
  const { report } = await runReference([], { library });
  t.like(report, { failures: [], summary: { passed: 5 }, schedules: { not_reached: 0 } });
  const { report: published } = await runReference(['--composition', 'proposal'], { library, profile: 'proposal' });
  t.like(published.failures, [{ check: 'race/pairs/install/write/gated/pipelined/write-first/safe', required: false }]);
});
