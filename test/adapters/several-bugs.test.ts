/** A store with several bugs gets a cause for each, and an exception shows its line in every kit. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { report as reportSchema } from '../../conformance/driver/report-schema.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { MAIN } from '../support/command.js';
import { editFile, linkPackages } from '../support/example-project.js';
import { MISTAKES, withGo } from '../support/go-store.js';
import { withStrace } from '../support/strace.js';
import { runCommand } from '../support/judge.js';
import { EXAMPLE_ADAPTER, goStore, program, type Edit, type Store } from '../support/stores.js';
import { testNeeding } from '../support/with-program.js';

/** The causes of some scenarios, and how the console and the page show them. */
async function causesOf(store: Store, edits: readonly Edit[], scenarios: readonly string[], ...flags: string[]) {
  const ran = await runCommand(store, edits, scenarios.map((scenario) => `${scenario}/*`), '--out', 'out', ...flags);
  const read = (file: string): string => readFileSync(join(ran.folder, 'out', file), 'utf8');
  const { causes = [], failures } = reportSchema.parse(JSON.parse(read('report.json')));
  const scenariosOf = (checks: readonly string[]): string => [...new Set(checks.map(scenarioOf))].sort().join(' ');
  const groups = causes.map(({ clause, name = clause, checks }) => `${name}: ${scenariosOf(checks)}`);
  return { ...ran, causes, failures, groups, html: read('report.html') };
}

const scenarioOf = (check: string): string => check.slice(0, check.lastIndexOf('/'));

/** A project of `cutcheck init`. Its exceptions name their sources, so edits apply to those. */
const project = (init: readonly string[], command: readonly string[]): Store => ({
  profile: 'repaired',
  build(folder, edits) {
    execFileSync(process.execPath, [MAIN, 'init', ...init, folder]);
    for (const [file, before, after] of edits) editFile(join(folder, file), before, after);
    if (init[0] === 'typescript') {
      linkPackages(folder);
      execFileSync(join(folder, 'node_modules/.bin/tsc'), ['--noCheck'], { cwd: folder });
    }
    return command;
  },
});

const lineOf = (path: string, text: string): number =>
  readFileSync(path, 'utf8').split('\n').findIndex((line) => line.includes(text)) + 1;

withGo('five independent mistakes in the Go store are five causes, and the panic comes first', async (t) => {
  const panics: Edit = ['base_log.go', 'return errCommitBeyondLog', 'panic("beyond the log")'];
  const mistakes = [MISTAKES[4], MISTAKES[5], MISTAKES[6], MISTAKES[7]];
  const all = [panics, ...mistakes.flatMap<Edit>(({ edits }) => edits)];
  // A play has one cause, so each mistake needs a scenario in which it is the first fault.
  const scenarios = [
    'disk/log', 'barrier/{restart-when-applied,waits-one-by-one}', 'halt/again-after-restart',
    'guards/order-of-the-sidecar',
  ];
  const { groups: [first = '', ...others] } = await causesOf(goStore, all, scenarios);
  t.regex(first, /^exception at .*base_log\.go:\d+: disk\/log$/);
  t.deepEqual(others.sort(), [
    '6E-2/barrier-2-drain: barrier/waits-one-by-one',
    '6E-2/start-up-sets-switch: barrier/restart-when-applied invariants',
    '6E-2/unwrap-failure-halts: halt/again-after-restart invariants',
    '6E-3/cutover-divergence: guards/order-of-the-sidecar',
  ]);
});

withStrace('missing fsyncs of the log and of the sidecar are two causes', async (t) => {
  const adapter = join(packageRoot(), 'dist/test/support/unsynced-adapter.js');
  const { groups } = await causesOf(program(process.execPath, adapter), [], ['cutover/recorded'], '--strace');
  t.deepEqual(groups.sort(), ['base/log-append: syncs', 'base/sidecar-durable-write: syncs']);
});

test.serial('each departure of upstream is a cause of its own', async (t) => {
  const groups = [
    '6E-2/admin-exempt: barrier/rotation-inside-the-call',
    '6E-2/barrier-6-open: barrier/caller-goes-behind-the-append gate/ends-with-the-term leader/during-the-hold',
    '6E-3/sidecar-behind-log: guards/order-of-the-registry',
    'base/applied-index: invariants replay/from-below-the-cutover',
    'base/start: start/refused-starts',
  ];
  const scenarios = groups.flatMap((group) => group.split(' ').slice(1)).filter((id) => id !== 'invariants');
  const ran = await causesOf(program(), [], scenarios, '--profile', 'proposal', '--composition', 'upstream');
  t.deepEqual(ran.groups.sort(), groups);
});

test.serial('TypeScript: an exception shows its line, and an unhandled rejection is another cause', async (t) => {
  const ran = await causesOf(project(['typescript', '--example'], EXAMPLE_ADAPTER), [
    ['6E-3/guards.ts', '?.lastSeen ?? 0;', '!.lastSeen;'],
    ['6E-1/cutover-entry.ts', 'await proposal.applied();', 'proposal.applied();'],
  ], ['replay/from-below-the-cutover', 'leader/entry-in-the-old-log-alone'], '--profile', 'proposal');
  const name = `exception at 6E-3/guards.ts:${lineOf(join(ran.folder, '6E-3/guards.ts'), '!.lastSeen;')}`;
  for (const text of [ran.stdout, ran.html]) {
    for (const part of [name, 'TypeError', 'Unhandled rejection']) t.true(text.includes(part), ran.stdout);
  }
  const { story } = ran.causes.find((cause) => cause.name === name) ?? {};
  t.is(story?.at(-1), 'n1 starts: the adapter gives no valid answer.');
  t.true(ran.html.indexOf(name) < ran.html.indexOf('<section class="tested">'));
  t.regex(ran.failures.find(({ kind }) => kind === 'fault')?.clause ?? '', /^(base|6E-\d)\//);
});

const withPython = testNeeding('python3', spawnSync('python3', ['--version']).status === 0);

withPython('Python: an exception shows its line, and a needless refusal its message', async (t) => {
  const store = project(['python'], ['python3', '-B', 'adapter.py']);
  const anchor = '        self._kept = {';
  // I2 forbids a refused start, and would give this refusal its rule.
  const openedWith = (statement: string) => causesOf(store, [['store.py', anchor, `        ${statement}\n${anchor}`]],
    ['disk/log', 'start/applies-nothing'], '--skip', 'invariants/i2-no-halt');
  const { groups, folder } = await openedWith('1 / 0');
  t.deepEqual(groups,
    [`exception at store.py:${lineOf(join(folder, 'store.py'), '1 / 0')}: disk/log start/applies-nothing`]);
  const refused = await openedWith('from cutcheck import Refused; '
    + 'raise Refused("local-epoch-rollback") from ValueError("old epoch in " + place.directory)');
  t.deepEqual(refused.groups, ['unexpected refusal (local-epoch-rollback): disk/log start/applies-nothing']);
  t.regex(refused.stdout, /^ +message +old epoch in/m);
  t.notRegex(refused.stdout, /(rule|check):/);
});
