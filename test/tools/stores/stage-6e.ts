/** Runs the suite of Stage 6E on the three implementations of this project, and keeps their rows by milestone. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { report as reportSchema } from '../../../conformance/driver/report-schema.js';
import { printText } from '../../../conformance/shared/print.js';
import { loadSuite } from '../../../conformance/suite/scenarios/library.js';
import { suiteOfRun } from '../../../conformance/suite/tables/subset.js';
import { packageRoot } from '../../../spec/common/package-root.js';
import { linkPackages } from '../../support/example-project.js';
import { BuildError, CUTCHECK, execute } from './go.js';
import { readChecked } from './manifest.js';

/** The folder of the record, beside those of the real stores. */
export const STAGE_6E = 'stage-6e';

const result = z.strictObject({
  name: z.string(),
  profile: reportSchema.shape.profile,
  verdict: reportSchema.shape.verdict,
  milestones: reportSchema.shape.milestones.unwrap(),
});
export type Stage6EResult = z.infer<typeof result>;

const record = z.strictObject({
  date: z.iso.date(),
  cutcheck: z.string(),
  /** `checkIdsDigest()` at the time of the runs. */
  check_ids: z.string().optional(),
  results: z.array(result),
});
export type Stage6ERecord = z.infer<typeof record>;

/** Changes when a check is added, removed or renamed. The suite's own digest also changes with a title or a step. */
export function checkIdsDigest(): string {
  const { checks, scenarioChecks, invariantChecks } = suiteOfRun(loadSuite()).library;
  const ids = [...checks, ...scenarioChecks, ...invariantChecks].map(({ id }) => id).sort();
  return `sha256:${createHash('sha256').update(ids.join('\n')).digest('hex')}`;
}

interface Implementation {
  readonly name: string;
  readonly profile: Stage6EResult['profile'];
  /** Builds in an empty folder, and returns the adapter's command: none for the reference. @throws BuildError */
  readonly build: (folder: string) => Promise<string[]>;
}

async function buildStep(cwd: string, command: string, ...args: string[]): Promise<void> {
  const { code, stdout, stderr } = await execute(cwd, command, args);
  if (code !== 0) throw new BuildError(`${command} has failed in ${cwd}:\n${`${stdout}${stderr}`.trimEnd()}`);
}

async function buildGoStore(folder: string): Promise<string[]> {
  const program = join(folder, 'adapter');
  const source = join(packageRoot(), 'conformance/adapters/go-store');
  await buildStep(source, 'sh', '-c', 'go build -overlay "$(go run ../go-kit/overlay.go .)" -o "$0"', program);
  return [program];
}

async function buildExample(folder: string): Promise<string[]> {
  const project = join(folder, 'example');
  await buildStep(folder, process.execPath, CUTCHECK, 'init', 'typescript', project, '--example');
  linkPackages(project);
  await buildStep(project, join(project, 'node_modules/.bin/tsc'));
  return [process.execPath, join(project, 'dist/adapter.js')];
}

const IMPLEMENTATIONS: Readonly<Record<string, Implementation>> = {
  'reference': { name: 'reference', profile: 'repaired', build: () => Promise.resolve([]) },
  'go-store': { name: 'Go store', profile: 'repaired', build: buildGoStore },
  'typescript-store': { name: 'TypeScript example', profile: 'proposal', build: buildExample },
};

const recordFile = (stores: string): string => join(stores, STAGE_6E, 'recorded.json');

export const hasStage6E = (stores: string): boolean => existsSync(join(stores, STAGE_6E));

/** Null: there is no record. @throws InputError */
export const readStage6E = (stores: string): Stage6ERecord | null =>
  existsSync(recordFile(stores)) ? readChecked(recordFile(stores), record) : null;

interface Options {
  readonly record?: true;
  readonly slow: number;
  readonly jobs: number;
  readonly stores: string;
  readonly out: string;
}

/** @throws BuildError also if the run ends without a verdict */
async function judge(id: string, { profile, build }: Implementation, { slow, jobs, out }: Options) {
  const folder = resolve(out, 'builds', id);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  printText(`${STAGE_6E}: running the suite on ${id}`);
  const adapter = await build(folder);
  const reports = resolve(out, 'reports', id);
  const flags = ['--json', '--profile', profile, '--slow', `${slow}`, '--jobs', `${jobs}`, '--out', reports];
  const command = adapter.length === 0 ? [] : ['--', ...adapter];
  const { code, stdout, stderr } = await execute(folder, process.execPath, [CUTCHECK, 'run', ...flags, ...command]);
  if (code !== 0 && code !== 1) throw new BuildError(`the run on ${id} has no verdict:\n${stderr.trimEnd()}`);
  const report = reportSchema.parse(JSON.parse(stdout));
  printText(`${STAGE_6E}: ${report.headline}`);
  // The example links to this clone, so a tool that follows links in dist/ would never end.
  rmSync(folder, { recursive: true });
  return report;
}

/** Returns 1 if an implementation does not conform, 3 if the rows differ from the record, and 4 for a failed build. */
export async function runStage6E(options: Options): Promise<number> {
  const results: Stage6EResult[] = [];
  const checkIds = checkIdsDigest();
  let cutcheck = '';
  try {
    for (const [id, implementation] of Object.entries(IMPLEMENTATIONS)) {
      const { profile, verdict, milestones = [], suite } = await judge(id, implementation, options);
      results.push({ name: implementation.name, profile, verdict, milestones });
      cutcheck = suite.version;
    }
  } catch (error) {
    if (!(error instanceof BuildError)) throw error;
    printText(`${STAGE_6E}: ${error.message}`);
    return 4;
  }
  if (options.record) {
    const date = new Date().toISOString().slice(0, 10);
    const recorded: Stage6ERecord = { date, cutcheck, check_ids: checkIds, results };
    writeFileSync(recordFile(options.stores), `${JSON.stringify(recorded, null, 2)}\n`);
  }
  if (results.some(({ verdict }) => verdict !== 'conformant')) return 1;
  if (isDeepStrictEqual(results, readStage6E(options.stores)?.results)) return 0;
  printText(`${STAGE_6E}: the rows differ from the record; "npm run stores -- ${STAGE_6E} --record" rewrites it`);
  return 3;
}
