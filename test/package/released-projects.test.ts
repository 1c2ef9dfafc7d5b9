/** The projects of the releases that `released-stage-6e` leaves out keep working, also after an update of the kit. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { editFile } from '../support/example-project.js';
import { failuresOf, judge } from '../support/judge.js';
import { home } from '../support/released-files.js';
import { exampleOf, goStoreOf } from '../support/released-kits.js';
import { buildGo, cutcheck, KITS, projectWith, racesOf, testProjectsOf } from '../support/released-projects.js';
import { PRESUBMIT_KITS, RELEASES } from '../support/releases.js';
import { program } from '../support/stores.js';
import { withProgram } from '../support/with-program.js';

testProjectsOf(RELEASES.filter((release) => !PRESUBMIT_KITS.includes(release)));

async function passes(t: ExecutionContext, selection: readonly string[], ...command: string[]): Promise<void> {
  const { code, stdout, stderr } = await cutcheck('run', ...selection, '--jobs', '1', '--slow', '10', '--', ...command);
  t.is(code, 0, stdout + stderr);
}

const SAFETY_CHECKS = ['--run', 'safety/keys/*'];

for (const kit of KITS) {
  withProgram('go', `the Go store of 0c71452 passes with the ${kit} kit`, async (t) => {
    await passes(t, ['--run', 'barrier/**', '--run', 'gate/**'], ...goStoreOf('0c71452').build(kit === 'updated'));
  });

  withProgram('go', `the Go template for safety passes with the ${kit} kit`, async (t) => {
    await passes(t, SAFETY_CHECKS, buildGo(await projectWith(t, kit, '0c71452/safety/go')));
  });

  test.serial(`the example of 17c0591 gets only the races that the ${kit} kit knows`, async (t) => {
    const known = kit === 'released' ? ['race'] : ['race', 'preempt'];
    t.deepEqual(await racesOf(t, ...exampleOf('17c0591').build(kit === 'updated')), known);
  });

  withProgram('go', `the Go projects of 17c0591 build as before with the ${kit} kit, and are raced`, async (t) => {
    buildGo(await projectWith(t, kit, '17c0591/stage-6e/go-template'));
    t.deepEqual(await racesOf(t, ...goStoreOf('17c0591').build(kit === 'updated')), ['race']);
  });
}

for (const release of ['f4d7b6f', 'ef697f3', '79508d9'] as const) {
  test.serial(`a key change may outlive its caller on the TypeScript kit of ${release}`, async (t) => {
    const [node = '', adapter = ''] = exampleOf(release).build(false);
    const copy = join(home, `outlives-caller-${release}`);
    cpSync(join(adapter, '../..'), copy, { recursive: true });
    editFile(join(copy, 'dist/6E-2/wrap-on-propose.js'), 'proposal.applied(signal)',
      "proposal.applied(sourceTagOf(caller) === 'user' ? signal : undefined)");
    const run = ['intake/appended-proposals/*', 'tables/waits/rotation-appended/cancel/*'];
    const report = await judge(program(node, join(copy, 'dist/adapter.js')), [], run, { profile: 'proposal' });
    t.deepEqual(failuresOf(report), []);
    t.is(report.verdict, 'conformant');
  });
}
