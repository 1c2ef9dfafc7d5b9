/** Finds the cells of the table of races that the published design fails, by playing them on two of its stores. */
import { join } from 'node:path';
import type { Report } from '../../../conformance/driver/report-schema.js';
import { run } from '../../../conformance/runner/run.js';
import { hasPairOfRepair, type RaceFlaws } from '../../../conformance/suite/tables/race-excuses.js';
import { withRaceCells } from '../../../conformance/suite/tables/race-scenarios.js';
import { pathOf, type RaceCell } from '../../../conformance/suite/tables/races.js';
import { runReference, suite } from '../../support/reference-run.js';
import { built, example as exampleStore } from '../../support/stores.js';

/** A suite of nothing but these cells. */
export const suiteOf = (cells: RaceCell[], flaws?: RaceFlaws) =>
  withRaceCells({ ...suite, checks: [], scenarios: [], scenarioChecks: [], invariantChecks: [] }, cells, flaws);

/** Leaves out the cells that a released pair excuses. @param onExample the cells that the example plays too */
export async function findRaceFlaws(cells: RaceCell[], onExample = cells): Promise<RaceFlaws> {
  const libraryOf = (some: RaceCell[]) => suiteOf(some.filter((cell) => !hasPairOfRepair(cell)), {});
  const [{ report: reference }, example] = await Promise.all([
    runReference(['--composition', 'proposal'], { library: libraryOf(cells), profile: 'proposal' }),
    runExample(libraryOf(onExample)),
  ]);
  return Object.fromEntries(cells.map(pathOf).flatMap((path) => {
    const flaws = Object.entries({ reference, example }).flatMap(([name, report]) => flawOf(name, report, path));
    return flaws.length === 0 ? [] : [[path, flaws.join('; ')]];
  }));
}

function flawOf(name: string, { failures }: Report, path: string): string[] {
  return failures.filter(({ check }) => check === `race/pairs/${path}/safe`).map(({ problems, got }) => {
    if (problems === undefined) throw new Error(`${path}: expected a problem of a race on the ${name}, got: ${got}`);
    return `${name}: ${problems.join(', ')}`;
  });
}

function runExample(library: ReturnType<typeof suiteOf>): Promise<Report> {
  const command = [process.execPath, join(built(exampleStore).folder, 'dist/adapter.js')];
  return run({ command, library, profile: 'proposal', run: [], skip: [], out: null, seed: '01', slow: 10 });
}
