/** The command and an adapter as two real processes, so that `npm test` shows a break anywhere between them. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { baseCommand } from '../../conformance/driver/process/bundled.js';
import { cutcheckProcess } from '../support/command.js';

for (const [design, code, verdict] of [['repaired', 0, 'conformant'], ['proposal', 1, 'nonconformant']] as const) {
  test.serial(`an adapter of the design ${design} is ${verdict} in the scenario of H1`, async (t) => {
    const cwd = mkdtempSync(join(tmpdir(), 'cutcheck-end-to-end-'));
    t.teardown(() => rmSync(cwd, { recursive: true }));
    const options = ['--profile', 'repaired', '--run', 'holes/h1/*', '--jobs', '1', '--slow', '10'];
    const result = await cutcheckProcess(['run', ...options, '--', ...baseCommand(design)], { cwd });
    t.is(result.code, code, result.stdout + result.stderr);
    t.regex(result.stdout, new RegExp(`^${verdict}\\b`, 'm'));
  });
}
