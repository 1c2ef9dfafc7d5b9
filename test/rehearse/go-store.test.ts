/**
 * The example store in Go, rehearsed as its readers do it: it survives its cutover, and a copy with one wrong line does not.
 */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import type { Rehearsal } from '../../conformance/rehearse/report/schema.js';
import { withGoModules } from '../support/with-go.js';

const source = join(packageRoot(), 'conformance/rehearse/examples/go-store');
const cli = fileURLToPath(new URL('../../conformance/cli/main.js', import.meta.url));
const home = mkdtempSync(join(tmpdir(), 'cutcheck-test-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const run = (command: string, args: readonly string[], cwd: string): SpawnSyncReturns<string> =>
  spawnSync(command, args, { cwd, encoding: 'utf8' });
const withGo = withGoModules(source);

/** Builds a copy, with a line changed, and rehearses it. */
function rehearsed(name: string, fault: string, [file, right, wrong]: readonly [string, string, string]): { readonly code: number | null; readonly report: Rehearsal; readonly said: string } {
  const copy = join(home, name);
  cpSync(source, copy, { recursive: true });
  const text = readFileSync(join(copy, file), 'utf8');
  if (text.split(right).length !== 2) throw new Error(`${file}: expected "${right}" once`);
  writeFileSync(join(copy, file), text.replace(right, wrong));
  const built = run('go', ['build'], copy);
  if (built.status !== 0) throw new Error(built.error?.message ?? built.stderr);
  const { status, stdout, stderr } = run(process.execPath, [cli, 'rehearse', '--faults', fault, '--seed', '1', '--no-repeat'], copy);
  return { code: status, said: stdout + stderr, report: JSON.parse(readFileSync(join(copy, 'cutcheck-rehearsal/report.json'), 'utf8')) as Rehearsal };
}

const RULE = 'return l.cutover != 0 && index > l.cutover';

withGo('the example store survives its cutover and a restart of all nodes', (t) => {
  const { code, report, said } = rehearsed('right', 'all-restarted', ['log.go', RULE, RULE]);
  t.is(code, 0, said);
  t.deepEqual(report.rounds[0]?.checks.filter(({ verdict }) => verdict !== 'passed').map(({ check }) => check), ['log'], 'it does not print its log');
});

withGo('a copy that asks whether the cutover has been, and not for the index, fails', (t) => {
  const { code, report, said } = rehearsed('wrong', 'all-restarted', ['log.go', RULE, 'return l.cutover != 0 && index != l.cutover']);
  t.is(code, 1, said);
  t.regex(report.rounds[0]?.checks.find(({ check }) => check === 'nodes-run')?.what ?? '', /expected an encrypted entry/);
});
