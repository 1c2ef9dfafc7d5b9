/**
 * Counterexamples of the models that are kept in the repository: as scenarios they fail where the rule is missing, and nowhere else.
 */
import test from 'ava';
import { configurations, keepsTrace } from '../../conformance/models/configurations.js';
import { movesOf } from '../../conformance/models/moves.js';
import { sequenceDiagram, story } from '../../conformance/models/story.js';
import { FROM_MODELS, scenariosOfRules } from '../../conformance/models/to-scenario.js';
import { keptTraces } from '../../conformance/models/traces.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';
import { verdictsOf } from '../../conformance/selftest/drive.js';
import { startsInProcess } from '../../conformance/driver/process/in-process.js';
import type { JudgedSuite } from '../../conformance/selftest/judged.js';
import { listMutants, mutantCommand } from '../../conformance/selftest/listed-mutants.js';
import { baseCommand, servedInProcess } from '../../conformance/driver/process/bundled.js';
import { rules, type RuleId } from '../../spec/rules.js';

const suite = loadSuite();
const made = suite.scenarios.filter(({ scenario }) => scenario.id.startsWith(`${FROM_MODELS}/`));
const ruleOf = (id: string): RuleId => id.slice(FROM_MODELS.length + 1) as RuleId;

const alone = (id: string): JudgedSuite => ({
  checks: [], scenarios: made.filter(({ scenario }) => scenario.id === id), scenarioChecks: suite.scenarioChecks.filter(({ scenario }) => scenario === id),
  invariantChecks: suite.invariantChecks.filter(({ scenarios }) => scenarios.includes(id)).map((check) => ({ ...check, scenarios: [id] })),
});

/** What fails of a scenario, by the answers of the adapter alone. */
async function failing(command: readonly string[], id: string): Promise<string[]> {
  const { verdicts, problem } = await verdictsOf(command, alone(id), { start: startsInProcess(servedInProcess) });
  if (problem !== null) throw new Error(`${id}: ${problem}`);
  return verdicts.flatMap(({ check, failure }) => failure === undefined ? [] : [`${check} (${failure.kind})`]);
}

test('each fails on its base without the rule, and passes on the base and on the reference as shipped', async (t) => {
  t.true(made.length > 0);
  for (const { scenario: { id } } of made) {
    const rule = ruleOf(id);
    t.true((await failing(mutantCommand(`without-${rule}`), id)).includes(`${id}/as-designed (answer)`), `${id}: nothing shows without the rule`);
    // The bases A and B are safe without repair/gate, which I30 demands.
    const ofBase = await failing(baseCommand(rules[rule].base), id);
    t.deepEqual(ofBase.filter((one) => one !== 'invariants/i30-gate (answer)'), [], `${id}, ${rules[rule].base}`);
    t.deepEqual(await failing(baseCommand('repaired'), id), [], `${id}, as shipped`);
  }
});

test('every counterexample of a rule has its scenario, or it is known why not', async (t) => {
  const { files, without } = scenariosOfRules();
  t.deepEqual([...files.keys()].sort(), made.map(({ scenario: { id } }) => `conformance/scenarios/${id}.json`).sort());
  t.deepEqual([...without.keys()].sort(), ['no-early-index', 'sidecar-before-store', 'snap-waits-for-cutover']);
  const claimed = (await listMutants()).flatMap(({ claims }) => claims.flatMap(({ check }) => check.startsWith(`${FROM_MODELS}/`) ? [check] : []));
  t.deepEqual(claimed.sort(), made.map(({ scenario: { id } }) => `${id}/as-designed`).sort());
});

test('what is kept is of a configuration that is expected to break so', (t) => {
  const expected = configurations.filter(keepsTrace);
  t.deepEqual(keptTraces().map(({ configuration }) => configuration).sort(), expected.map(({ name }) => name).sort());
  for (const { configuration, breaks, design, dropped } of keptTraces()) t.like(expected.find(({ name }) => name === configuration), { expects: { breaks }, design, dropped });
});

test('every step of a counterexample is told in sentences, and drawn', (t) => {
  for (const trace of keptTraces()) {
    const told = story(trace);
    t.is(told.length, trace.states.length - 1);
    for (const says of told) t.regex(says, /^[A-Zn][^{}]+[.]$/, trace.configuration);
    t.notRegex(told.join(' '), /undefined|unknown| {2}|\b0 as/, trace.configuration);
    t.is(sequenceDiagram(trace).split('\n').length, 1 + Object.keys(trace.states[0]?.variables.node ?? {}).length + movesOf(trace).length);
  }
});
