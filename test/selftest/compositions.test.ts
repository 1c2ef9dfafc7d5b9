/**
 * What the proposal argues about its milestones in prose, shown on the reference: the first one alone is inert while it runs, and
 * either half of the second one breaks. And the record of the whole without one rule.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import type { Composition } from '../../spec/rules.js';
import { runsOf, type Run } from '../../docs/book/player/play.js';
import { packageRoot } from '../../spec/common/package-root.js';
import type { StateMessage } from '../../conformance/protocol/operations.js';
import { elastickvAdapter } from '../../conformance/adapters/reference/elastickv.js';
import { serve } from '../../conformance/adapters/serve.js';
import { loadSuite, type Suite } from '../../conformance/suite/scenarios/library.js';
import { drive } from '../../conformance/selftest/drive.js';
import { startsInProcess, startsServed } from '../../conformance/driver/process/in-process.js';
import { scenariosOf, trialsOf } from '../../conformance/selftest/judged.js';
import { parseRecord } from '../../conformance/selftest/kills.js';
import { listMutants, mutantCommand } from '../../conformance/selftest/listed-mutants.js';
import { servedInProcess } from '../../conformance/driver/process/bundled.js';
import { judgeWhole, parseWhole, wholeMinusEach, wholeText, WITHOUT, type WholeMinusOne } from '../../conformance/selftest/whole.js';
import { compositions } from '../../conformance/adapters/reference/designs/compositions.js';
import type { Rules } from '../../src/node/rules.js';
import { aeadProvider } from '../../src/ports/aead-provider.js';

const suite = loadSuite();
const dropped = (await listMutants()).filter(({ id }) => id.startsWith(WITHOUT));
const whole = 'milestones/whole-cutover';
const flipless = 'milestones/no-cutover-without-the-flip';

const play = async (composition: Composition, id: string): Promise<Run> => {
  const run = (await runsOf(composition, suite.scenarios.filter(({ scenario }) => scenario.id === id), startsInProcess(servedInProcess))).get(id);
  if (run === undefined) throw new Error(`no scenario ${id}`);
  if (run.stopped !== null) throw new Error(`${id} on ${composition} was not played to its end: ${JSON.stringify(run.stopped)}`);
  return run;
};
/** The forms in which entries were appended, in their order. */
const forms = (run: Run): string[] => run.steps.flatMap(({ moments }) => moments).flatMap(({ made }) => made === null ? [] : [made.form]);
const outcomes = (run: Run): string[] => run.steps.flatMap(({ moments }) => moments).map(({ outcome }) => Object.keys(outcome)[0] ?? '');
/** The cutovers that sidecars have, as they come. */
const cutovers = (run: Run): string[] => [...new Set(states(run).flatMap(({ sidecar }) => sidecar?.cutover ?? []))];
const states = (run: Run): StateMessage[] => run.steps.flatMap(({ moments }) => moments).flatMap((moment) => moment.states);

test('6E-1 alone records the cutover, and changes nothing of what is proposed and applied', async (t) => {
  const [alone, refusing] = [await play('6e-1', flipless), await play('6e-1-repaired', flipless)];
  t.deepEqual(cutovers(alone), ['0', '3']);
  t.deepEqual(states(alone).filter(({ wrap }) => wrap === true), []);
  t.deepEqual([...new Set(forms(alone))], ['empty', 'plain', 'cutover']);
  t.deepEqual(outcomes(alone).filter((outcome) => outcome === 'halted'), []);
  // Beside one that refuses the call, the only other entry is that of the cutover.
  t.deepEqual(forms(alone).filter((form) => form !== 'cutover'), forms(refusing));
  t.false(outcomes(refusing).includes('halted'));
});

test('what 6E-1 alone has left is opened by the whole as proposed, and refused by the repaired one', async (t) => {
  const left = await play('proposal', 'holes/h25');
  t.deepEqual(left.failed, ['refused']);
  t.deepEqual((await play('repaired', 'holes/h25')).failed, []);
});

test('unwrapping without wrapping halts every replica', async (t) => {
  const run = await play('6e-2-unwrap', whole);
  t.deepEqual([...run.broken.keys()].sort(), ['I1', 'I2', 'I8']);
  const halted = run.steps.filter(({ moments }) => moments.some(({ outcome }) => 'halted' in outcome)).map(({ followed }) => followed.step.on);
  t.deepEqual([...new Set(halted)].sort(), [...new Set(run.steps.map(({ followed }) => followed.step.on))].sort());
});

test('wrapping without unwrapping halts nobody, and feeds wrapped bytes to the state machine', async (t) => {
  const run = await play('6e-2-wrap', whole);
  t.deepEqual(outcomes(run).filter((outcome) => outcome === 'halted'), []);
  t.deepEqual([...run.broken.keys()].sort(), ['I13', 'I8']);
});

// ── The Go implementation ───────────────────────────────────────────────────────────────────────────────────────

/** The checks that these decisions, and the habits that are left, fail of what the proposal demands, in these scenarios. */
async function failing(rules: Rules, scenarios: Suite['scenarios'], without: readonly string[] = []): Promise<readonly string[]> {
  const aead = await aeadProvider('node');
  const start = startsServed({ serveCommand: (_args, streams) => serve(elastickvAdapter(aead, rules, { virtual: true, profile: 'proposal' }, without), streams) });
  const ids = new Set(scenarios.map(({ scenario }) => scenario.id));
  const scenarioChecks = suite.scenarioChecks.filter(({ scenario, profile }) => ids.has(scenario) && profile !== 'repaired');
  const { failures, unreached, troubles } = await drive(['-', '-'], { suite: { checks: [], scenarios, scenarioChecks, invariantChecks: [] }, crash: null }, 'proposal', { start });
  return [...failures.map(({ check }) => check), ...unreached, ...troubles].sort();
}

test('each check of the proposal that the Go implementation fails, it fails by the decision that the guide names', async (t) => {
  const [, section = ''] = /^## Where elastickv departs from the design document$([^]*)/m.exec(readFileSync(join(packageRoot(), 'conformance/README.md'), 'utf8')) ?? [];
  const rows = section.split(/^### /m).slice(1).map((part) => ({ decisions: [...(/^.*$/m.exec(part)?.[0] ?? '').matchAll(/`(\w+)`/g)].map(([, name = '']) => name), checks: [...part.matchAll(/^- `(.+)`$/gm)].map(([, check = '']) => check).sort() }));
  t.deepEqual(await failing(compositions.upstream, suite.scenarios), rows.flatMap(({ checks }) => checks).sort());
  for (const { decisions, checks } of rows) {
    const asProposed = { ...compositions.upstream, ...Object.fromEntries(decisions.filter((name) => name in compositions.proposal).map((name) => [name, Reflect.get(compositions.proposal, name) as unknown])) };
    const theirs = suite.scenarios.filter(({ scenario: { id } }) => checks.some((check) => check.startsWith(`${id}/`)));
    t.deepEqual(await failing(asProposed, theirs, decisions), [], decisions.join());
  }
});

// ── The whole without one rule ──────────────────────────────────────────────────────────────────────────────────

const read = (name: string): string => readFileSync(join(packageRoot(), 'conformance/selftest/mutants', name), 'utf8');

const recorded = parseWhole(read('whole-minus-one.json'));

test('the record has every rule, and the rows that follow from kills.json agree with it', async (t) => {
  t.deepEqual(recorded.map(({ without }) => WITHOUT + without), dropped.map(({ id }) => id));
  const mutants = dropped.filter(({ base }) => base === 'repaired');
  const { rows } = await wholeMinusEach({ mutants, suite, recorded, kills: parseRecord(read('kills.json')), drive });
  t.deepEqual(judgeWhole(recorded.filter(({ without }) => rows.some((row) => row.without === without)), rows), []);
});

// Only `selftest --only rules` shows that a masked rule breaks no invariant in any scenario.
test.serial('without each rule, the whole design fails the recorded witness', async (t) => {
  const start = startsInProcess(servedInProcess);
  for (const mutant of dropped) {
    const { comes_to: to, breaks = [], witness } =
      recorded.find(({ without }) => WITHOUT + without === mutant.id) ?? {};
    const invariant = suite.invariantChecks.find(({ id }) => id === witness?.check)?.invariant;
    t.is(to, breaks.some((name) => name === invariant) ? 'fails' : 'masked', mutant.id);
    if (witness === undefined) continue;

    const [scenario, crash] = witness.case.split('@');
    const failing: string[] = [];
    for (const whole of trialsOf(mutant, suite).filter((trial) => (trial.crash === null) === (crash === undefined))) {
      const checks = whole.suite.checks.filter(({ id }) => id === witness.check);
      const trial = scenariosOf({ ...whole, suite: { ...whole.suite, checks } }, (id) => id === scenario);
      if (trial.checks === 0) continue;
      const { failures } = await drive(mutantCommand(mutant.id, 'repaired'), trial, 'repaired', { start });
      failing.push(...Object.values(failures.find(({ check }) => check === witness.check)?.answers ?? {}).flat());
    }
    t.true(failing.includes(witness.case), `${mutant.id}: ${witness.check} passes in ${witness.case}`);
  }
});

test('a changed outcome and a lost witness are findings, and a further failure is none', (t) => {
  t.is(wholeText(parseWhole(read('whole-minus-one.json'))), read('whole-minus-one.json'));
  const row = (without: string, more: Partial<WholeMinusOne> = {}): WholeMinusOne => ({ without, comes_to: 'masked', breaks: [], checks: [], ...more });
  const says = (recorded: readonly WholeMinusOne[], rows: readonly WholeMinusOne[]): string[] => judgeWhole(recorded, rows).map(({ subject, says: what }) => `${subject}: ${what}`);
  t.deepEqual(says([row('a')], [row('a')]), []);
  const fails = row('a', { comes_to: 'fails', breaks: ['I1'], witness: { check: 'x', case: 's' } });
  t.deepEqual(says([fails], [{ ...fails, breaks: ['I1', 'I2'], checks: ['x', 'y'] }]), []);
  t.regex(says([row('a')], [fails]).join(), /^a: .* breaks I1, and fails x in s; in the record it breaks no invariant/);
  t.regex(says([fails], [{ ...fails, witness: { check: 'x', case: 't' } }]).join(), /x in t; in the record .* x in s/);
  t.regex(says([{ ...fails, breaks: ['I1', 'I2'] }], [fails]).join(),
    /breaks I1, and .* in the record it breaks I1, I2/);
  t.regex(says([row('a')], []).join(), /^a: is in the record, and is no rule/);
  t.regex(says([], [row('a')]).join(), /^a: without this rule, the whole design breaks no invariant, .* has no result/);
});
