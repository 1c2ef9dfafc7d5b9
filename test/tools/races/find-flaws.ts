/** Finds the cells of the table of races that the published design fails, by playing them on two of its stores. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Report } from '../../../conformance/driver/report-schema.js';
import { run } from '../../../conformance/runner/run.js';
import { hasPairOfRepair, type RaceFlaws } from '../../../conformance/suite/tables/race-excuses.js';
import { withRaceCells } from '../../../conformance/suite/tables/race-scenarios.js';
import { pathOf, type RaceCell } from '../../../conformance/suite/tables/races.js';
import { packageRoot } from '../../../spec/common/package-root.js';
import { linkPackages } from '../../support/example-project.js';
import { runReference, suite } from '../../support/reference-run.js';

/** A suite of nothing but these cells. */
export const suiteOf = (cells: RaceCell[], flaws?: RaceFlaws) =>
  withRaceCells({ ...suite, checks: [], scenarios: [], scenarioChecks: [], invariantChecks: [] }, cells, flaws);

/** Leaves out the cells that a released pair excuses. */
export async function findRaceFlaws(cells: RaceCell[]): Promise<RaceFlaws> {
  const library = suiteOf(cells.filter((cell) => !hasPairOfRepair(cell)), {});
  const [{ report: reference }, example] = await Promise.all([
    runReference(['--composition', 'proposal'], { library, profile: 'proposal' }), runExample(library),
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

async function runExample(library: ReturnType<typeof suiteOf>): Promise<Report> {
  const home = mkdtempSync(join(tmpdir(), 'cutcheck-race-flaws-'));
  const project = join(home, 'example');
  try {
    const cutcheck = join(packageRoot(), 'dist/conformance/cli/main.js');
    execFileSync(process.execPath, [cutcheck, 'init', 'typescript', project, '--example']);
    linkPackages(project);
    execFileSync(join(project, 'node_modules/.bin/tsc'), ['--noCheck'], { cwd: project });
    const command = [process.execPath, join(project, 'dist/adapter.js')];
    return await run({ command, library, profile: 'proposal', run: [], skip: [], out: null, seed: '01', slow: 10 });
  } finally {
    rmSync(home, { recursive: true, force: true });
  }
}
