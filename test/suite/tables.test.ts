/** The tables of scenarios: what they cover, which cells a run plays, and what each profile requires of them. */
import test from 'ava';
import { selectIds } from '../../conformance/driver/patterns.js';
import { checkIds } from '../../conformance/runner/plan/plan.js';
import { isCell, scenarioChecks } from '../../conformance/suite/scenarios/library.js';
import { lintScenario } from '../../conformance/suite/scenarios/lint.js';
import { stepShapes, type Scenario } from '../../conformance/suite/scenarios/schema.js';
import { allCells, idOf, scenarioOf } from '../../conformance/suite/tables/cells.js';
import { allRaceCells, isInSubset } from '../../conformance/suite/tables/races.js';
import { readFlaws } from '../../conformance/suite/tables/flaws.js';
import type { Cell } from '../../conformance/suite/tables/script.js';
import { idsOutside, suiteOfRun } from '../../conformance/suite/tables/subset.js';
import { cutcheck } from '../support/command.js';
import { runReference, suite } from '../support/reference-run.js';
import { findFlaws, suiteOf } from '../tools/tables/find-flaws.js';

const cells = allCells();
const subset = cells.filter(({ isDefault }) => isDefault);
const OUTSIDE = 'tables/waits/call-gated/retry';
/** The published design accepts a plaintext write after the cutover entry here, and halts (finding H6). */
const FLAWED = 'tables/waits/call-proposed/cancel';

function cellOf(id: string): Cell {
  const cell = cells.find((one) => idOf(one) === id);
  if (cell === undefined) throw new Error(`there is no cell ${id}`);
  return cell;
}

test('the default subset has every row and column of every table but the pairs', (t) => {
  const namesIn = (some: Cell[]) => new Set(some.filter(({ path }) => path[0] !== 'pairs')
    .flatMap(({ path }) => path.map((name, at) => `${path[0]} ${at} ${name}`))
    // Few stores make so many writes in one operation.
    .filter((name) => !/^writes 2 (log-[23]|fsm-3)$/.test(name)));
  t.deepEqual([...namesIn(subset)].sort(), [...namesIn(cells)].sort());
  const played = (table: string): number => subset.filter(({ path }) => path[0] === table).length;
  t.deepEqual(['pairs', 'key-pairs', 'epochs'].map(played), [60, 12, 13]);
});

test('the default subset has the cells in which elastickv has failed', (t) => {
  const found = cells.filter((cell) => /membership\/\w+\/restart$|waits\/call-drained\/retry$/.test(idOf(cell)));
  t.deepEqual(found.map(({ isDefault }) => isDefault), [true, true, true, true]);
});

test('the texts of a cell all differ, and are longer than the shortest envelope', (t) => {
  for (const cell of subset) {
    const texts = JSON.stringify(scenarioOf(cell, {})).match(/(?<="text":")[^"]*/g) ?? [];
    t.deepEqual(texts, [...new Set(texts)].filter(({ length }) => length > 34), idOf(cell));
  }
});

test('under proposal, a failed check of the audit excuses no later one', (t) => {
  const id = 'tables/pairs/elect/storage-cutover';
  t.deepEqual(readFlaws()[id], { checks: ['peer'] });
  const excused = scenarioChecks(scenarioOf(cellOf(id), readFlaws())).filter(({ profile }) => profile !== 'both');
  t.deepEqual(excused.map(({ spec }) => spec.check), ['peer', 'evidence']);
});

test('the table of waits uses every operation that can reach a leader', (t) => {
  const steps = cells.filter(({ path }) => path[0] === 'waits').flatMap((cell) => scenarioOf(cell, {}).steps);
  const used = new Set<string>(steps.flatMap((step) => 'op' in step ? step.op : []));
  // Files are edited while a node is closed, and a race brings its own callers.
  t.deepEqual(Object.keys(stepShapes).filter((op) => !used.has(op)).sort(), ['file', 'find', 'preempt', 'race']);
});

test('a run plays the subset, and other cells only if it names them or asks for all', (t) => {
  const planned = (choice: { cells?: 'all'; run?: string[]; skip?: string[] }) => {
    const { library, narrow } = suiteOfRun(suite, choice);
    const clauses = new Map(library.scenarioChecks.map(({ id, clause }) => [id, clause]));
    const narrowed = narrow(selectIds(checkIds(library), choice.run ?? [], choice.skip ?? [], clauses));
    const watched = new Set(narrowed.invariantChecks.flatMap(({ scenarios }) => scenarios.filter(isCell)));
    return [watched.size, narrowed.cells];
  };
  const races = allRaceCells();
  const notice = { played: subset.length + races.filter(isInSubset).length, total: cells.length + races.length };
  t.deepEqual(planned({}), [subset.length, notice]);
  t.deepEqual(planned({ cells: 'all' }), [cells.length, undefined]);
  t.deepEqual(planned({ run: [`${OUTSIDE}/*`] }), [subset.length + 1, undefined]);
  t.deepEqual(planned({ run: ['**/call-gated/retry/writes'] }), [subset.length + 1, undefined]);
  t.deepEqual(planned({ run: ['clause:6E-2/intake'] }), [subset.length, notice]);
  t.deepEqual(planned({ skip: [`${OUTSIDE}/*`] }), [subset.length, notice]);
  t.is(planned({ skip: ['tables/**'] })[0], 0);
  t.true(idsOutside(suiteOfRun(suite).library).includes(`${OUTSIDE}/writes`));
});

test('under proposal, a halt fails a cell only before the recorded step', async (t) => {
  const cell = cellOf(FLAWED);
  const { step = 0 } = readFlaws()[FLAWED] ?? {};
  t.is((await findFlaws([cell]))[FLAWED]?.step, step);
  const failedWith = async (recorded: number): Promise<string[]> => {
    const library = suiteOf([cell], { [FLAWED]: { ...readFlaws()[FLAWED], step: recorded } });
    const { tallied } = await runReference(['--composition', 'proposal'], { library, profile: 'proposal' });
    return tallied.checks.filter(({ check, cases }) => check.required && cases.some(({ failure }) => failure))
      .map(({ check }) => check.id);
  };
  t.deepEqual(await failedWith(step), []);
  t.deepEqual(await failedWith(step + 1), ['invariants/required-no-halt']);
});

test('proposal requires nothing after a timeout during a call, although the reference passes there', (t) => {
  const profilesOf = (id: string) =>
    [...new Set(scenarioChecks(scenarioOf(cellOf(id), {})).map(({ profile }) => profile))];
  t.deepEqual(profilesOf('tables/waits/call-proposed/timeout'), ['repaired']);
  t.deepEqual(profilesOf(OUTSIDE), ['both']);
});

test('a misspelt choice and a contradictory requirement are refused', (t) => {
  const lint = (fields: Partial<Scenario>) => lintScenario({ ...scenarioOf(cellOf(OUTSIDE), {}), ...fields }).join();
  t.is(lint({ choices: { '6E-1/follower-call': 'refuse' } }), '');
  t.is(lint({ choices: { '6E-1/follower-call': 'refuses' } }),
    'choices.6E-1/follower-call: expected "forward" or "refuse", got "refuses"');
  t.regex(lint({ choices: { '6E-1/follower': 'refuse' } }), /a clause with a choice \(.*6E-1\/follower-call.*\), got/);
  t.regex(lint({ suspends: ['I2'] }), /^requires: .* got I2$/);
  const { steps } = scenarioOf(cellOf(OUTSIDE), {});
  t.regex(lint({ steps: [...steps, { on: 'n7', op: 'open' }] }), /on: expected none of n7, n8, n9, which the audit/);
  t.regex(lint({ steps: [...steps, { on: 'n1', op: 'compare' }] }), /checks: expected one, got none/);
  const withoutFirstRelay = steps.toSpliced(steps.findIndex((step) => 'op' in step && step.op === 'relay'), 1);
  t.regex(lint({ steps: withoutFirstRelay }), /continues: expected an earlier check "peer", got none/);
  t.regex(lint({ requires: undefined }), /^requires_through: /);
});

test.serial('replay finds a cell outside the subset, and --cells is refused where it means nothing', async (t) => {
  const replayed = await cutcheck(['replay', `${OUTSIDE}/answered`, '--slow', '10']);
  t.is(replayed.code, 0, replayed.stderr);
  t.regex(replayed.stdout, /the caller cancels and retries/);
  t.is((await cutcheck(['run', '--cells', 'some'])).code, 2);
  t.regex((await cutcheck(['run', '--cells', 'all', '--profile', 'safety'])).stderr, /--cells is no option/);
});
