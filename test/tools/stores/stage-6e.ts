/**
 * The published results of the three implementations of Stage 6E. The tests make a whole run of each anyway, and keep
 * its rows here. `npm run generate -- results` records them, at a release.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { report as reportSchema, type Report } from '../../../conformance/driver/report-schema.js';
import { loadSuite } from '../../../conformance/suite/scenarios/library.js';
import { InputError } from '../../../spec/common/errors.js';
import { packageRoot } from '../../../spec/common/package-root.js';
import { readChecked, STORES } from './manifest.js';

const NAMES = ['reference', 'Go store', 'TypeScript example'] as const;
/** The command that makes the three runs. */
export const WHOLE_RUNS = 'node dist/test/tools/test.js shown-runs go-store-whole tutorial';
const KEPT_RUNS = 'dist/whole-runs';
const RECORD = 'stage-6e/recorded.json';

const result = z.strictObject({
  name: z.string(),
  profile: reportSchema.shape.profile,
  verdict: reportSchema.shape.verdict,
  milestones: reportSchema.shape.milestones.unwrap(),
  cells: reportSchema.shape.cells,
});
export type Stage6EResult = z.infer<typeof result>;

const record = z.strictObject({
  date: z.iso.date(),
  cutcheck: z.string(),
  /** That of the suite, which changes with any scenario. */
  digest: z.string().optional(),
  results: z.array(result),
});
export type Stage6ERecord = z.infer<typeof record>;

const root = packageRoot();
const keptFile = (name: string): string => join(root, KEPT_RUNS, `${name}.json`);

/** Null: there is no record. @throws InputError */
export const readStage6E = (stores: string): Stage6ERecord | null =>
  existsSync(join(stores, RECORD)) ? readChecked(join(stores, RECORD), record) : null;

/**
 * Keeps the rows of a whole run. The record names its version and suite, so it is compared only with a run of those.
 *
 * @returns what is wrong with the record
 */
export function keepWholeRun(name: typeof NAMES[number], report: Report): string[] {
  const { started, suite: { version, digest }, profile, verdict, milestones = [], cells } = report;
  const rows = { name, profile, verdict, milestones, cells };
  const run: Stage6ERecord = { date: started.slice(0, 10), cutcheck: version, digest, results: [rows] };
  mkdirSync(join(root, KEPT_RUNS), { recursive: true });
  writeFileSync(keptFile(name), JSON.stringify(run));

  const recorded = readStage6E(join(root, STORES));
  if (recorded?.cutcheck !== version || recorded.digest !== digest) return [];
  if (recorded.results.some((one) => isDeepStrictEqual(one, result.parse(JSON.parse(JSON.stringify(rows)))))) return [];
  return [`${RECORD} has other rows for the ${name} in ${version}; run "npm run generate -- results pages"`];
}

/** The record of the kept runs, and the README with its totals: path from the root to text. @throws InputError */
export function resultFiles(): ReadonlyMap<string, string> {
  const { version } = z.object({ version: z.string() }).parse(JSON.parse(read('package.json')));
  const { digest } = loadSuite();
  const runs = NAMES.map((name) => {
    const run = existsSync(keptFile(name)) ? readChecked(keptFile(name), record) : null;
    if (run?.cutcheck === version && run.digest === digest) return run;
    throw new InputError(`expected a whole run of the ${name} with today's suite; "${WHOLE_RUNS}" makes it`);
  });
  const date = runs.map((run) => run.date).sort().at(-1) ?? '';
  const recorded: Stage6ERecord = { date, cutcheck: version, digest, results: runs.flatMap(({ results }) => results) };
  return new Map([
    [`${STORES}/${RECORD}`, `${JSON.stringify(recorded, null, 2)}\n`],
    ['README.md', withTotals(read('README.md'), recorded)],
  ]);
}

const read = (path: string): string => readFileSync(join(root, path), 'utf8');

/** The README with the reference's totals in its output of `npm start`, and the version after "totals of version". */
export function withTotals(readme: string, { cutcheck, results: [reference] }: Stage6ERecord): string {
  let text = readme.replace(/(?<=totals\sof\sversion\s)\d+\.\d+\.\d+/, cutcheck);
  for (const { name, passed, failed, not_run: notRun } of reference?.milestones ?? []) {
    text = text.replace(new RegExp(`(?<=^ +${name})( +\\d+)( +\\d+)( +\\d+)$`, 'm'), (_row, ...cells: string[]) =>
      [passed, failed, notRun].map((count, at) => `${count}`.padStart(cells[at]?.length ?? 0)).join(''));
  }
  const cells = reference?.cells;
  if (cells === undefined) return text;
  return text.replace(/(?<=^Generated scenarios: )\d+ of \d+/m, `${cells.played} of ${cells.total}`);
}
