/** Every cell of the table of races, on the reference and on the published design. */
import test from 'ava';
import { readRaceFlaws } from '../../conformance/suite/tables/race-excuses.js';
import { allRaceCells, pathOf } from '../../conformance/suite/tables/races.js';
import { runReference } from '../support/reference-run.js';
import { findRaceFlaws, suiteOf } from '../tools/races/find-flaws.js';

const cells = allRaceCells();

test.serial('the reference passes every race', async (t) => {
  const library = suiteOf(cells);
  const { report } = await runReference([], { library });
  const passed = library.scenarioChecks.filter(({ id }) => id.startsWith('race/')).length;
  t.true(passed >= cells.length);
  t.like(report, { failures: [], summary: { passed }, schedules: { not_reached: 0 } });
});

test.serial('race-flaws.json has the races that the published design fails (npm run races)', async (t) => {
  // `example-cells` shows that the example passes every race that has no record.
  const recorded = readRaceFlaws();
  t.deepEqual(await findRaceFlaws(cells, cells.filter((cell) => pathOf(cell) in recorded)), recorded);
});
