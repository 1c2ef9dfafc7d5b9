/** The kits and files that 0ccedc5 and f4d7b6f wrote for Stage 6E keep working (test/released/README.md). */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv2020 } from 'ajv/dist/2020.js';
import test, { type ExecutionContext } from 'ava';
import { buildSync } from 'esbuild';
import { events, report } from '../../conformance/runner/report/schema.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { linkPackages } from '../support/example-project.js';
import { cutcheck, home, json, lines, node } from '../support/released-files.js';

const FOLDER = '0ccedc5/stage-6e';
const CHECKS = ['dispatch/around-the-cutover/*', 'disk/log/*', 'extra/**'].flatMap((pattern) => ['--run', pattern]);

test('the report and the events of the release are read', (t) => {
  t.is(report.parse(json(`${FOLDER}/report/report.json`)).failures.length, 2);
  t.notThrows(() => lines(`${FOLDER}/report/events.ndjson`).map((event) => events.parse(event)));
});

/** The example store of a kit fails exactly the checks of the released list, and the report keeps its fields. */
async function meetsItsList(t: ExecutionContext, kit: string, ...command: string[]): Promise<void> {
  const { code, stdout, stderr } = await cutcheck(
    'run', ...CHECKS, '--scenarios', `${FOLDER}/scenarios`, '--baseline', `${FOLDER}/known.txt`,
    '--jobs', '1', '--slow', '10', '--out', kit, '--', ...command,
  );
  t.is(code, 0, stdout + stderr);
  const today = json(`${kit}/report.json`);
  t.like(report.parse(today).summary, { passed: 15, failed: 1, unsupported: 1 });

  // The validator ignores fields that were added later.
  const schema = json(`${FOLDER}/report.schema.json`) as object;
  const asReleased = new Ajv2020({ removeAdditional: true, strict: false }).compile(schema);
  t.true(asReleased(today), JSON.stringify(asReleased.errors));
}

test.serial('the released kit in TypeScript meets its list of known failures', async (t) => {
  const outfile = join(home, 'adapter.mjs');
  const entryPoints = [join(home, FOLDER, 'typescript/adapter.ts')];
  buildSync({ entryPoints, outfile, bundle: true, platform: 'node', format: 'esm' });
  await meetsItsList(t, 'typescript', process.execPath, outfile);
});

const withProgram = (name: string) => spawnSync(name, ['--help']).error === undefined ? test.serial : test.serial.skip;

withProgram('python3')('the released kit in Python meets its list of known failures', async (t) => {
  await meetsItsList(t, 'python', 'python3', join(home, FOLDER, 'python/adapter.py'));
});

withProgram('go')('the released kit in Go meets its list of known failures', async (t) => {
  const adapter = join(home, 'go-adapter');
  execFileSync('go', ['build', '-o', adapter, '.'], { cwd: join(home, FOLDER, 'go') });
  await meetsItsList(t, 'go', adapter);
});

const EXAMPLE = 'f4d7b6f/stage-6e';
const EXAMPLE_CHECKS = ['barrier/six-steps', 'admin/whole-cutover', 'holes/h1', 'guards/other-kek']
  .flatMap((scenario) => ['--run', `${scenario}/*`]);

test('the report with milestones, and its events, are read', (t) => {
  t.like(report.parse(json(`${EXAMPLE}/report/report.json`)).summary, { passed: 29, failed: 2 });
  t.notThrows(() => lines(`${EXAMPLE}/report/events.ndjson`).map((event) => events.parse(event)));
});

for (const kit of ['released', 'current']) {
  test.serial(`the example of f4d7b6f compiles with the ${kit} kit, and meets its list`, async (t) => {
    const project = join(home, `example-${kit}`);
    cpSync(join(home, EXAMPLE, 'typescript'), project, { recursive: true });
    linkPackages(project);
    if (kit === 'current') {
      const currentKit = join(packageRoot(), 'conformance/adapters/templates/typescript/cutcheck');
      rmSync(join(project, 'cutcheck'), { recursive: true });
      cpSync(currentKit, join(project, 'cutcheck'), { recursive: true });
    }
    t.like(await node(join(project, 'node_modules/.bin/tsc'), '--project', project), { code: 0, stdout: '' });

    const { code, stdout, stderr } = await cutcheck(
      'run', ...EXAMPLE_CHECKS, '--baseline', `${EXAMPLE}/known.txt`, '--jobs', '1', '--slow', '10', '--out', kit,
      '--', process.execPath, join(project, 'dist/adapter.js'),
    );
    t.is(code, 0, stdout + stderr);
    const today = json(`${kit}/report.json`);
    const { summary } = report.parse(today);
    t.like(summary, { failed: 2, unsupported: 0 });
    t.true(summary.passed >= 29, 'a scenario may gain checks, and loses none');

    const schema = json(`${EXAMPLE}/report.schema.json`) as object;
    const asReleased = new Ajv2020({ removeAdditional: true, strict: false }).compile(schema);
    t.true(asReleased(today), JSON.stringify(asReleased.errors));
  });
}
