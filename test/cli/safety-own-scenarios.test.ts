/** Under the profile `safety`, a user's scenario is played or named, and saved counterexamples can be run together. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { runSuite, testSafety, type NodeAdapter } from '../../conformance/index.js';
import { safetyScenarioText } from '../../conformance/safety/suite/files.js';
import { stepsOf } from '../../conformance/safety/suite/notation.js';
import { stateFile } from '../safety/crash-states/stores.js';
import { byTag } from '../support/safety-designs.js';
import { withStrace } from '../support/strace.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-own-scenarios-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const built = (file: string): string => join(packageRoot(), 'dist', file);
const store = (variant: string): string[] =>
  ['--', process.execPath, built('test/safety/crash-states/serve.js'), 'stateFile', variant];
const run = (args: readonly string[], env = process.env) => spawnSync(process.execPath,
  [built('conformance/cli/main.js'), 'run', '--slow', '10', '--jobs', '1', ...args],
  { cwd: home, env, encoding: 'utf8' });

const KEPT = join(home, 'kept');
mkdirSync(KEPT);
writeFileSync(join(KEPT, 'torn.json'), safetyScenarioText({
  title: 'A power loss', steps: stepsOf('n1 elect, n1 write!'), crash: { on: 'n1', kind: 'names-kept', during: 'apply' },
}));
writeFileSync(join(KEPT, 'rotates.json'), safetyScenarioText({ title: 'A rotation', steps: stepsOf('n1 rotate') }));
const WITH_KEPT = ['--scenarios', KEPT, '--run', 'extra/**', '--run', 'safety/leader/change'];

withStrace('a scenario with a crash needs no --crash all, and neither does the folder of a report', (t) => {
  const first = run([...WITH_KEPT, '--out', 'first', ...store('no-fsync')]);
  t.is(first.status, 1, first.stdout + first.stderr);
  t.regex(first.stdout, /^FAIL extra\/torn$[^]*^Not tested: extra\/rotates: it needs rotation\.$/m);

  writeFileSync(join(home, 'first/safety/extra-torn.crashed/n1/meta.json'), '{"of": "the store"}');
  const again = (variant: string) =>
    run(['--scenarios', 'first/safety', '--run', 'extra/**', '--out', 'second', ...store(variant)]).status;
  t.deepEqual([again('no-fsync'), again('correct')], [1, 0]);
});

test.serial('a scenario with a crash that cannot be played is named, with what it needs', async (t) => {
  const { status, stdout } = run([...WITH_KEPT, ...store('no-fsync')], { ...process.env, PATH: KEPT });
  t.is(status, 0, stdout);
  t.regex(stdout, /^Not tested: extra\/torn: it needs strace: /m);

  const notesOf = async (pattern: string) =>
    (await runSuite({ adapter: stateFile('no-fsync'), scenarios: KEPT, run: [pattern] })).notes.join();
  t.regex(await notesOf('extra/torn'), /^Not tested: extra\/torn: it needs an adapter in a process of its own/);
  t.is(await notesOf('safety/leader/change'), '');
});

withStrace('a filtered run says which crash states it lacks', (t) => {
  const { stdout } = run(['--profile', 'safety', '--run', 'safety/leader/change', '--crash', 'all', '--crash-time', '1s',
    '--out', 'part', '--', process.execPath, built('test/safety/crash-states/serve.js'), 'ownFiles', 'own']);
  t.regex(stdout, /crash states: in part[^]*^ {2}a crash in the operation compaction: no state of it was checked$/m);
});

/** Of the selected cases, none writes a long constant value. A control run does. */
const haltingInAControlRun = (): NodeAdapter => ({
  ...byTag(),
  async open(context) {
    const node = await byTag().open(context);
    const isConstant = (value: unknown): boolean => typeof value === 'string' && /^(.)\1{4095}$/.test(value);
    return {
      ...node,
      async read(key) {
        const value = await node.read(key);
        if (isConstant(value)) throw new Error('the value is too regular');
        return value;
      },
    };
  },
});

test.serial('a halt in a control run has steps that repeat it, fails testSafety, and can be skipped', async (t) => {
  const options = { adapter: haltingInAControlRun(), run: ['safety/leader/change'], slow: 10 };
  const { verdict, failures: [failure] } = await runSuite(options);
  t.is(verdict, 'nonconformant');
  t.like(failure, { check: 'safety/control/runs/no-halt', repeats: undefined });
  t.true((failure?.steps.length ?? 99) < 5, failure?.steps.join('\n'));
  t.like(await runSuite({ ...options, skip: ['safety/control/runs'] }),
    { verdict: 'conformant', excused: [{ excuse: 'skip', case: 'safety/control/runs' }] });

  const declared = new Map<string, (context: unknown) => Promise<void>>();
  const declare = (name: string, body: unknown) => declared.set(name.split(':')[0] ?? '', body as never);
  await testSafety(Object.assign(declare, { skip() {} }), options.adapter);
  await t.throwsAsync(async () => declared.get('safety/control/runs')?.({}), { message: /too regular/ });
});
