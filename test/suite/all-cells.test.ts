/** Every cell of the tables, on the reference. */
import test from 'ava';
import { scenarioChecks } from '../../conformance/suite/scenarios/library.js';
import { checksOf, lintScenario } from '../../conformance/suite/scenarios/lint.js';
import { scenario as scenarioShape } from '../../conformance/suite/scenarios/schema.js';
import { allCells } from '../../conformance/suite/tables/cells.js';
import { readFlaws } from '../../conformance/suite/tables/flaws.js';
import { runReference, suite } from '../support/reference-run.js';
import { findFlaws, suiteOf } from '../tools/tables/find-flaws.js';
import { findWrittenFlaws } from '../tools/tables/written-flaws.js';

const library = suiteOf(allCells());

test.serial('every cell is a valid scenario with a title of its own, and ends with one of at most eight checks', (t) => {
  for (const { scenario } of library.scenarios) {
    t.deepEqual(lintScenario(scenarioShape.parse(scenario)), [], scenario.id);
    t.true(scenarioChecks(scenario).length <= 8, scenario.id);
    t.is(scenario.steps.slice(-1).flatMap(checksOf).length, 1, scenario.id);
  }
  t.is(new Set(library.scenarios.map(({ scenario }) => scenario.title)).size, library.scenarios.length);
});

test.serial('the reference passes every check of every cell', async (t) => {
  const { report } = await runReference([], { library });
  t.deepEqual(report.failures, []);
  t.deepEqual(report.not_run ?? [], []);
  t.is(report.verdict, 'conformant');
});

test.serial('the recorded flaws are fresh; "npm run tables" records them', async (t) => {
  t.deepEqual({ ...await findFlaws(allCells()), ...await findWrittenFlaws(suite.scenarios) }, readFlaws());
});
