/** Tests of the projects that a release wrote, on their own kit and after `init --update`. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv2020 } from 'ajv/dist/2020.js';
import test, { type ExecutionContext } from 'ava';
import { events, report } from '../../conformance/driver/report-schema.js';
import { cutcheck as inProcess } from './command.js';
import { linkPackages } from './example-project.js';
import { home, json, lines, node } from './released-files.js';
import { exampleOf, goStoreOf } from './released-kits.js';
import { releasesFrom, type Release } from './releases.js';
import { withProgram } from './with-program.js';

/** Declares the tests of those of these releases that have an example store. */
export function testProjectsOf(releases: readonly Release[]): void {
  for (const example of EXAMPLES.filter(({ release }) => releases.includes(release))) {
    const hasOverlay = releasesFrom('20c93b2').includes(example.release);
    for (const kit of KITS) {
      testList(example, kit);
      if (hasOverlay) testRaces(example.release, kit);
    }
  }
}

/** With the numbers of checks that passed and failed in that release. */
export const EXAMPLES = [
  { release: 'f4d7b6f', passed: 29, failed: 2 }, { release: '0c71452', passed: 31, failed: 2 },
  ...releasesFrom('17c0591').map((release) => ({ release, passed: 31, failed: 5 })),
] as const;
const EXAMPLE_CHECKS = ['barrier/six-steps', 'admin/whole-cutover', 'holes/h1', 'guards/other-kek']
  .flatMap((scenario) => ['--run', `${scenario}/*`]);

function testList({ release, passed, failed }: typeof EXAMPLES[number], kit: Kit): void {
  test.serial(`the example of ${release} compiles with the ${kit} kit, and meets its list`, async (t) => {
    const example = `${release}/stage-6e`;
    const project = await projectWith(t, kit, `${example}/typescript`);
    linkPackages(project);
    t.like(await node(join(project, 'node_modules/.bin/tsc'), '--project', project), { code: 0, stdout: '' });

    const { code, stdout, stderr } = await cutcheck(
      'run', ...EXAMPLE_CHECKS, '--baseline', `${example}/known.txt`, '--jobs', '1', '--slow', '10', '--out', kit,
      '--', process.execPath, join(project, 'dist/adapter.js'),
    );
    t.is(code, 0, stdout + stderr);
    const today = json(`${kit}/report.json`);
    const { summary } = report.parse(today);
    t.like(summary, { failed, unsupported: 0 });
    t.true(summary.passed >= passed, 'a scenario may gain checks, and loses none');

    const schema = json(`${example}/report.schema.json`) as object;
    const asReleased = new Ajv2020({ removeAdditional: true, strict: false }).compile(schema);
    t.true(asReleased(today), JSON.stringify(asReleased.errors));
  });
}

function testRaces(release: Release, kit: Kit): void {
  test.serial(`the example of ${release} is raced with the ${kit} kit`, async (t) => {
    t.deepEqual(await racesOf(t, ...exampleOf(release).build(kit === 'updated')), ['race', 'preempt']);
  });

  withProgram('go', `the Go projects of ${release} build with the ${kit} kit's overlay, and are raced`, async (t) => {
    buildGo(await projectWith(t, kit, `${release}/stage-6e/go-template`), 'cutcheck/overlay.go');
    t.deepEqual(await racesOf(t, ...goStoreOf(release).build(kit === 'updated')), ['race', 'preempt']);
  });
}

const RACES = ['race/write-first-0', 'race/write-x-cutover', 'preempt/write-x-cutover']
  .flatMap((scenario) => ['--run', `${scenario}/*`]);

/** Runs some races of each kind, and returns the operations with which they were played. */
export async function racesOf(t: ExecutionContext, ...command: string[]): Promise<string[]> {
  const options = ['--profile', 'proposal', '--jobs', '1', '--slow', '10', '--out', 'races'];
  const { code, stdout, stderr } = await cutcheck('run', ...RACES, ...options, '--', ...command);
  t.is(code, 0, stdout + stderr);
  const sent = lines('races/events.ndjson').map((line) => events.parse(line)).filter((one) => one.type === 'request');
  return ['race', 'preempt'].filter((op) => sent.some((request) => request.op === op));
}

/** `released-commands` starts the command as a process. */
export const cutcheck = (...args: readonly string[]) => inProcess(args, { cwd: home });

export const KITS = ['released', 'updated'] as const;
type Kit = typeof KITS[number];

/** A copy of a released project. */
export async function projectWith(t: ExecutionContext, kit: Kit, source: string) {
  const project = mkdtempSync(join(home, 'project-'));
  cpSync(join(home, source), project, { recursive: true });
  if (kit === 'updated') t.like(await cutcheck('init', '--update', project), { code: 0, stderr: '' });
  return project;
}

/** @param rewriter the path of overlay.go, for a build with yield points */
export function buildGo(cwd: string, rewriter?: string): string {
  const overlay = rewriter === undefined ? '' : execFileSync('go', ['run', rewriter, '.'], { cwd, encoding: 'utf8' });
  execFileSync('go', ['build', '-overlay', overlay.trim(), '-o', 'adapter', '.'], { cwd });
  return join(cwd, 'adapter');
}
