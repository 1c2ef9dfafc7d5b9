/** The tables of scenarios: what they cover, which cells a run plays, and what each profile requires of them. */
import test from 'ava';
import { selectIds } from '../../conformance/driver/patterns.js';
import { ADMIN_RPCS } from '../../conformance/protocol/admin-operations.js';
import type { Profile } from '../../conformance/protocol/messages.js';
import { checkIds } from '../../conformance/runner/plan/plan.js';
import { isAddedField, withZeroValues } from '../../conformance/runner/scenarios/response-fields.js';
import { isCell, scenarioChecks } from '../../conformance/suite/scenarios/library.js';
import { checksOf, lintScenario } from '../../conformance/suite/scenarios/lint.js';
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

test('each wait has a default cell that proposal requires to its end, if the published design survives any', (t) => {
  const flaws = readFlaws();
  const isRequired = (cell: Cell): boolean => {
    const scenario = scenarioOf(cell, flaws);
    // Under `proposal`, a store may have no resync.
    return scenario.requires_through === scenario.steps.length
      && scenario.steps.every((step) => !('op' in step) || step.op !== 'sidecar.resync')
      && scenarioChecks(scenario).every(({ profile }) => profile === 'both');
  };
  const waitsOf = (some: Cell[]) =>
    [...new Set(some.filter((cell) => cell.path[0] === 'waits' && isRequired(cell)).map(({ path }) => path[1]))];
  t.true(waitsOf(cells).includes('call-behind-a-write'));
  t.deepEqual(waitsOf(subset), waitsOf(cells));
});

/** No clause requires another value than zero for these. */
const OPTIONAL_FIELDS = [
  'GetCapability build_sha',
  'BootstrapEncryption was_already_active',
  'EnableStorageEnvelope capability_summary',
  // Only a sidecar from before the storage cutover had an index gives `true`.
  'EnableStorageEnvelope cutover_index_unknown',
];

/** Does this pattern fail on an omitted field? */
function excludesZero(pattern: unknown): boolean {
  if (typeof pattern !== 'object' || pattern === null) return ![0, '0', '', false].includes(pattern as string);
  return Object.entries(pattern).some(([name, inner]) => {
    if (name === '$oneOf') return (inner as unknown[]).every(excludesZero);
    if (name === '$absent') return inner === false;
    return name === '$above' || (name !== '$not' && excludesZero(inner));
  });
}

/** As `RPC FIELD`, the fields that the checks of this profile expect with a value other than zero. */
function fieldsExpectedIn(scenario: Scenario, profile: Profile): string[] {
  const required = scenarioChecks(scenario).filter((check) => ['both', profile].includes(check.profile));
  return scenario.steps.flatMap((step) => checksOf(step).flatMap((spec) => {
    if (!('call' in step) || !required.some((check) => check.spec.check === spec.check)) return [];
    const [rpc] = scenario.steps.flatMap((one) => 'rpc' in one && one.call === step.call ? one.rpc : []);
    const expected = (profile === 'proposal' ? spec.under_proposal : undefined) ?? spec.expect;
    const { response = {} } = (expected as { ok?: { next?: { response?: object } } } | undefined)?.ok?.next ?? {};
    return Object.entries(response).filter(([, value]) => excludesZero(value)).map(([name]) => `${rpc} ${name}`);
  }));
}

test('each profile expects each required field of a response once with a value other than zero', (t) => {
  const scenarios = suiteOfRun(suite).library.scenarios.map(({ scenario }) => scenario);
  for (const profile of ['proposal', 'repaired'] as const) {
    const expected = new Set([...OPTIONAL_FIELDS, ...scenarios.flatMap((one) => fieldsExpectedIn(one, profile))]);
    const fields = ADMIN_RPCS.flatMap((rpc) => {
      const zeros = withZeroValues({ is: 'answer', code: 'OK', outcome: 'applied', response: {} }, rpc);
      return Object.keys('response' in zeros ? zeros.response ?? {} : {})
        .filter((field) => profile === 'repaired' || !isAddedField(rpc, field)).map((field) => `${rpc} ${field}`);
    });
    t.true(fields.includes('GetSidecarState storage_envelope_active'));
    t.deepEqual(fields.filter((field) => !expected.has(field)), [], profile);
  }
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
