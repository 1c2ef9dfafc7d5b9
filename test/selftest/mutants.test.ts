/** The self-test itself: every mutant is found out, and the runner survives every misbehaviour. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import test from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { allKinds } from '../../conformance/selftest/puppet/misbehaviours.js';

test('every mutant is found out as recorded, and the runner survives every misbehaviour of the puppet', async (t) => {
  const { code, stdout, stderr } = await new Promise<{ code: unknown; stdout: string; stderr: string }>((resolve) => {
    execFile(process.execPath, [join(packageRoot(), 'dist/conformance/cli/main.js'), 'selftest', '--json'], { maxBuffer: 1 << 26 },
      (error, stdout, stderr) => { resolve({ code: error === null ? 0 : error.code, stdout, stderr }); });
  });
  const document = JSON.parse(stdout) as { ok: boolean; findings: unknown[]; mutants: { run: number; kills: unknown[] }; puppet: { run: number } };
  t.deepEqual(document.findings, [], stderr);
  t.is(code, 0);
  t.true(document.ok && document.mutants.run > 30 && document.mutants.kills.length >= document.mutants.run);
  t.is(document.puppet.run, allKinds.length);
});
