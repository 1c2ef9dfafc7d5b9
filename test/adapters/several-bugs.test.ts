/** A store with several bugs gets a cause for each, and an exception shows its line in every kit. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { report as reportSchema } from '../../conformance/driver/report-schema.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { cutcheck } from '../support/command.js';
import { editFile, linkPackages } from '../support/example-project.js';
import { buildGoStore, MISTAKES, withGo, type Edit } from '../support/go-store.js';
import { withStrace } from '../support/strace.js';
import { testNeeding } from '../support/with-program.js';

const home = realpathSync(mkdtempSync(join(tmpdir(), 'cutcheck-bugs-')));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

async function judge(cwd: string, scenarios: readonly string[], ...args: readonly string[]) {
  const out = mkdtempSync(join(home, 'out-'));
  const selection = scenarios.flatMap((scenario) => ['--run', `${scenario}/*`]);
  const ran = await cutcheck(['run', '--slow', '10', '--jobs', '1', '--out', out, ...selection, ...args], { cwd });
  const read = (file: string): string => readFileSync(join(out, file), 'utf8');
  const { causes = [], failures } = reportSchema.parse(JSON.parse(read('report.json')));
  const scenariosOf = (checks: readonly string[]): string => [...new Set(checks.map(scenarioOf))].sort().join(' ');
  const groups = causes.map(({ clause, name = clause, checks }) => `${name}: ${scenariosOf(checks)}`);
  return { ...ran, causes, failures, groups, html: read('report.html') };
}

const scenarioOf = (check: string): string => check.slice(0, check.lastIndexOf('/'));

async function project(name: string, language: string, ...options: readonly string[]): Promise<string> {
  await cutcheck(['init', language, name, ...options], { cwd: home });
  return join(home, name);
}

const lineOf = (path: string, text: string): number =>
  readFileSync(path, 'utf8').split('\n').findIndex((line) => line.includes(text)) + 1;

withGo('five independent mistakes in the Go store are five causes, and the panic comes first', async (t) => {
  const panics: Edit = ['base_log.go', 'return errCommitBeyondLog', 'panic("beyond the log")'];
  const mistakes = [MISTAKES[4], MISTAKES[5], MISTAKES[6], MISTAKES[7]];
  const store = buildGoStore(home, [panics, ...mistakes.flatMap<Edit>(({ edits }) => edits)]);
  const scenarios = ['disk/log', ...mistakes.map(({ fails }) => scenarioOf(fails[0]))];
  const { groups: [first = '', ...others] } = await judge(home, scenarios, '--', store);
  t.regex(first, /^exception at .*base_log\.go:\d+: disk\/log$/);
  t.deepEqual(others.sort(), [
    '6E-2/barrier-2-drain: barrier/waits-one-by-one',
    '6E-2/start-up-sets-switch: barrier/restart-when-applied invariants',
    '6E-2/unwrap-failure-halts: halt/what-does-not-open invariants',
    '6E-3/cutover-divergence: guards/order-of-the-sidecar',
  ]);
});

withStrace('missing fsyncs of the log and of the sidecar are two causes', async (t) => {
  const adapter = join(packageRoot(), 'dist/test/support/unsynced-adapter.js');
  const { groups } = await judge(home, ['cutover/recorded'], '--strace', '--', process.execPath, adapter);
  t.deepEqual(groups.sort(), ['base/log-append: syncs', 'base/sidecar-durable-write: syncs']);
});

test('each departure of upstream is a cause of its own', async (t) => {
  const groups = [
    '6E-2/admin-exempt: barrier/rotation-inside-the-call',
    '6E-2/barrier-6-open: barrier/caller-goes-behind-the-append gate/ends-with-the-term leader/during-the-hold',
    '6E-3/sidecar-behind-log: guards/order-of-the-registry',
    'base/applied-index: replay/from-below-the-cutover',
    'base/start: start/refused-starts',
  ];
  const scenarios = groups.flatMap((group) => group.split(' ').slice(1));
  const ran = await judge(home, scenarios, '--profile', 'proposal', '--composition', 'upstream');
  t.deepEqual(ran.groups.sort(), groups);
});

test('TypeScript: an exception shows its source line, and an unhandled rejection is another cause', async (t) => {
  const store = await project('example', 'typescript', '--example');
  linkPackages(store);
  const guards = join(store, '6E-3/guards.ts');
  editFile(guards, '?.lastSeen ?? 0;', '!.lastSeen;');
  editFile(join(store, '6E-1/cutover-entry.ts'), 'await proposal.applied();', 'proposal.applied();');
  execFileSync(join(store, 'node_modules/.bin/tsc'), ['--noCheck'], { cwd: store });
  const scenarios = ['replay/from-below-the-cutover', 'leader/entry-in-the-old-log-alone'];
  const ran = await judge(store, scenarios, '--profile', 'proposal', '--', process.execPath, 'dist/adapter.js');
  const name = `exception at 6E-3/guards.ts:${lineOf(guards, '!.lastSeen;')}`;
  for (const text of [ran.stdout, ran.html]) {
    for (const part of [name, 'TypeError', 'Unhandled rejection']) t.true(text.includes(part), ran.stdout);
  }
  const { story } = ran.causes.find((cause) => cause.name === name) ?? {};
  t.is(story?.at(-1), 'n1 gives no valid answer in the step "open".');
  t.true(ran.html.indexOf(name) < ran.html.indexOf('<section class="tested">'));
  t.regex(ran.failures.find(({ kind }) => kind === 'fault')?.clause ?? '', /^(base|6E-\d)\//);
});

const withPython = testNeeding('python3', spawnSync('python3', ['--version']).status === 0);

withPython('Python: an exception shows its line, and a needless refusal its message', async (t) => {
  const store = await project('python', 'python');
  const source = join(store, 'store.py');
  const anchor = '        self._kept = {';
  const judged = async (statement: string) => {
    const undo = editFile(source, anchor, `        ${statement}\n${anchor}`);
    // I2 forbids a refused start, and would give this refusal its rule.
    const args = ['--skip', 'invariants/i2-no-halt', '--', 'python3', '-B', 'adapter.py'];
    const ran = await judge(store, ['disk/log', 'start/applies-nothing'], ...args);
    undo();
    return ran;
  };
  t.deepEqual((await judged('1 / 0')).groups,
    [`exception at store.py:${lineOf(source, anchor)}: disk/log start/applies-nothing`]);
  const refused = await judged('from cutcheck import Refused; '
    + 'raise Refused("local-epoch-rollback") from ValueError("old epoch in " + place.directory)');
  t.deepEqual(refused.groups, ['unexpected refusal (local-epoch-rollback): disk/log start/applies-nothing']);
  t.regex(refused.stdout, /^ +message +old epoch in/m);
  t.notRegex(refused.stdout, /rule:/);
});
