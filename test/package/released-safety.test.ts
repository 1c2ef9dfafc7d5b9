/** The files that 25f217b wrote under the profile `safety` keep working (test/released/README.md). */
import { join } from 'node:path';
import { Ajv2020 } from 'ajv/dist/2020.js';
import test, { type ExecutionContext } from 'ava';
import { safetyReport } from '../../conformance/safety/report/report.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { cutcheck, json } from '../support/released-files.js';
import { withStrace } from '../support/strace.js';

const FOLDER = '25f217b/safety';
const STORE = ['--slow', '10', '--', process.execPath, join(packageRoot(), 'test/released/program/safety-store.mjs')];

/** Each counterexample of the released report fails with the message that it had. */
async function failAsBefore(t: ExecutionContext, cases: string, expected: number): Promise<void> {
  const { failures } = safetyReport.parse(json(`${FOLDER}/report/report.json`));
  const saved = failures.filter((failure) => failure.case.startsWith(cases) && failure.scenario !== undefined);
  t.is(saved.length, expected);
  for (const { scenario, got } of saved) {
    const { code, stdout, stderr } = await cutcheck('replay', `${FOLDER}/${scenario}`, ...STORE);
    t.is(code, 1, `${scenario}\n${stdout}${stderr}`);
    t.true(stdout.includes(got), `${scenario}: expected "${got}" in\n${stdout}`);
  }
}

test.serial('a counterexample with generations fails as before', (t) => failAsBefore(t, 'safety/upgrade-0/', 1));

withStrace('counterexamples with crash states fail as before', (t) => failAsBefore(t, 'safety/power-loss/', 2));

test.serial('the list of known failures is met, and a report has the fields that it had', async (t) => {
  const cases = ['--run', 'safety/upgrade-0/rolling', '--run', 'safety/snapshot/own'];
  const { code, stdout, stderr } =
    await cutcheck('run', ...cases, '--baseline', `${FOLDER}/known.txt`, '--jobs', '1', '--out', 'today', ...STORE);
  t.is(code, 0, stdout + stderr);
  const report = json('today/report.json');
  t.deepEqual(safetyReport.parse(report).failures.map(({ check }) => check), ['safety/upgrade-0/rolling/no-halt']);

  // Fields that were added later are passed over.
  const schema = json(`${FOLDER}/safety-report.schema.json`) as object;
  const asReleased = new Ajv2020({ removeAdditional: true, strict: false }).compile(schema);
  t.true(asReleased(report), JSON.stringify(asReleased.errors));
});
