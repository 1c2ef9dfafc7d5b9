/** The loop of fixing a store: failures that are named as they happen, and `run --last-failed`. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { report as reportSchema, type Report } from '../../conformance/driver/report-schema.js';
import { playOrder } from '../../conformance/runner/plan/play-order.js';
import { plannedRerun } from '../../conformance/runner/plan/rerun.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { cutcheck, cutcheckProcess } from '../support/command.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-last-failed-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const built = (path: string): string => join(packageRoot(), 'dist/conformance', path);
const FAULTY = ['--', process.execPath, built('selftest/mutants/main.js'), '--virtual', '--mutant',
  'without-strict-greater'];
const FIXED = ['--', process.execPath, built('adapters/reference/main.js'), '--virtual'];
const WRAPPER = join(packageRoot(), 'dist/test/support/wrapped-reference.js');
const SAFETY_CASE = 'safety/leader/unapplied';
const SELECTION = ['--run', 'dispatch/nothing-recorded/*', '--run', 'halt/**', '--slow', '30', '--jobs', '1'];

/** Runs with a report directory of their own. */
function runsIn(name: string) {
  const out = join(home, name);
  const file = join(out, 'report.json');
  const report = (): Report => reportSchema.parse(JSON.parse(readFileSync(file, 'utf8')));
  return {
    out, report,
    run: (...args: string[]) => cutcheck(['run', '--out', out, ...args]),
    edit: (changes: object): void => writeFileSync(file, JSON.stringify({ ...report(), ...changes })),
  };
}

const failuresOf = ({ failures }: Report): string[] =>
  failures.filter(({ required }) => required).map((one) => `${one.check} ${one.case}`).sort();

test.serial('three failures are named at once, and a rerun repeats all with their seed until they pass', async (t) => {
  const { run, report } = runsIn('loop');
  const first = await run(...SELECTION, ...FAULTY);
  const whole = report();
  t.is(first.stderr.match(/^cutcheck: failed: /gm)?.length, 3, first.stderr);

  const again = await run('--last-failed', ...FAULTY);
  t.is(again.code, 1, again.stderr);
  t.is(report().seed, whole.seed);
  t.deepEqual(failuresOf(report()), failuresOf(whole));
  t.true(report().scenarios.run < whole.scenarios.run);

  const fixed = await run('--last-failed', ...FIXED);
  t.is(fixed.code, 0, fixed.stdout);
  t.regex(fixed.stdout, /^conformant: .*only a selection\n.*--last-failed repeated \d+ failed checks/);
  const nothing = await run('--last-failed', ...FIXED);
  t.like(nothing, { code: 2, stdout: '' });
  t.regex(nothing.stderr, /nothing to repeat/);
});

test('a rerun selects as much of a failed scenario as the earlier run did', (t) => {
  const library = loadSuite();
  const checks = library.scenarioChecks.filter(({ scenario }) => scenario === 'holes/h3').map(({ id }) => id);
  const [first = ''] = checks;
  const failures = [{ check: first, case: 'holes/h3' }];
  const after = (...run: string[]) => plannedRerun({ failures, run }, library).run;
  t.true(checks.length > 1);
  for (const run of [[], ['holes/**'], ['holes/h3/**', 'extra/gone']]) t.deepEqual(after(...run), ['holes/h3/**']);
  t.deepEqual(after('holes/*/*'), checks);
  t.deepEqual(after(first, 'holes/h2/**'), [first]);
});

test.serial('a known failure is neither named nor repeated', async (t) => {
  const { run, report } = runsIn('known');
  const list = join(home, 'known.txt');
  await run(...SELECTION, '--baseline', list, '--record', ...FAULTY);
  t.like(await run(...SELECTION, '--baseline', list, ...FAULTY), { code: 0, stderr: '' });
  t.regex((await run('--last-failed', ...FAULTY)).stderr, /no failure, other than known ones/);

  const check = report().failures.find((one) => one.required && one.check.startsWith('halt/'))?.check ?? '';
  writeFileSync(list, readFileSync(list, 'utf8').split('\n').filter((line) =>
    !line.startsWith(`${check} `)).join('\n'));
  t.like(await run(...SELECTION, '--baseline', list, ...FAULTY), { code: 1, stderr: `cutcheck: failed: ${check}\n` });
  t.is((await run('--last-failed', ...FAULTY)).code, 1);
  t.like(report(), { partial: { run: [check.replace(/[^/]+$/, '**')] }, baseline: { file: list } });
});

test.serial('a rerun that ends early keeps the failures that it did not reach', async (t) => {
  const { run, report, out } = runsIn('early');
  await run(...SELECTION, ...FAULTY);
  const failures = failuresOf(report());

  t.is((await run('--last-failed', '--fail-fast', ...FAULTY)).code, 1);
  t.true((report().not_repeated?.length ?? 0) > 0);
  t.is((await run('--last-failed', '--', join(home, 'no-such-adapter'))).code, 4);
  // This adapter kills its runner, which leaves no report.
  await cutcheckProcess(['run', '--out', out, '--last-failed', '--', process.execPath, '-e',
    'process.kill(process.ppid, 9)']);
  t.false(existsSync(join(out, 'report.json')));

  await run('--last-failed', ...FAULTY);
  t.deepEqual(failuresOf(report()), failures);
});

test.serial('a random history is repeated alone', async (t) => {
  const { run, report, edit } = runsIn('history');
  await run(...SELECTION, ...FAULTY);
  const failure = { ...report().failures[0], required: true, check: 'invariants/i2-no-halt', case: 'explored/seed-2' };
  edit({ failures: [failure], causes: undefined });
  t.is((await run('--last-failed', ...FAULTY)).code, 1);
  t.deepEqual([report().scenarios.run, [...new Set(report().failures.map((one) => one.case))]], [0, [failure.case]]);
  t.is((await run('--last-failed', ...FIXED)).code, 0);
});

test.serial('what cannot be repeated is named, and the rerun does not exit with 0', async (t) => {
  const { run, report, edit } = runsIn('gone');
  await run(...SELECTION, ...FAULTY);
  const { failures } = report();
  const deleted = { ...failures[0], required: true, check: 'extra/deleted/check', case: 'extra/deleted' };
  edit({ failures: [...failures, deleted], causes: undefined });
  const partly = await run('--last-failed', ...FIXED);
  t.is(partly.code, 5, partly.stdout);
  t.regex(partly.stdout, /^not repeated: extra\/deleted\/check: the suite no longer has it$/m);
  const none = await run('--last-failed', ...FIXED);
  t.is(none.code, 2);
  t.regex(none.stderr, /can repeat none .*extra\/deleted\/check/);
});

test.serial('a check that the fix keeps from running is not repeated, until a rerun judges it', async (t) => {
  const { run, report } = runsIn('not-run');
  const check = 'guards/flag-and-kek/off-beside-a-sidecar';
  const store = (habit: string): string[] => ['--', process.execPath, WRAPPER, habit];
  t.is((await run('--run', check, '--slow', '30', ...store('wrong-reason'))).code, 1);
  const refusing = await run('--last-failed', ...store('never-restarts'));
  t.is(refusing.code, 5, refusing.stdout);
  t.regex(refusing.stdout, new RegExp(`^not repeated: ${check}: the check was not run: `, 'm'));
  t.is((await run('--last-failed', ...FIXED)).code, 0);
  t.is(report().not_repeated, undefined);
});

test.serial('a rerun and "again:" keep --jobs and --data, and a rerun is not told to add --record', async (t) => {
  const { run, report } = runsIn('options');
  const [data, list] = [join(home, 'data'), join(home, 'empty.txt')];
  writeFileSync(list, '');
  await run(...SELECTION, '--data', data, '--baseline', list, ...FAULTY);
  const { stdout } = await run('--last-failed', ...FAULTY);
  t.true(stdout.includes(` --jobs 1 --data ${data} --out `), stdout);
  t.regex(stdout, /^A run with --record in place of --last-failed /m);
  await run('--last-failed', '--jobs', '2', ...FAULTY);
  t.false(report().invocation?.options.includes('--jobs'));
  rmSync(list);
  t.regex((await run('--last-failed', ...FAULTY)).stderr, /no file .* in place of --last-failed/);
});

test.serial('under safety, the refusal has the command that repeats the saved counterexamples', async (t) => {
  const { run, out } = runsIn('safety');
  const first = await run('--profile', 'safety', '--composition', 'proposal', '--run', SAFETY_CASE, '--slow', '30');
  t.is(first.code, 1, first.stdout + first.stderr);
  const { code, stderr } = await run('--last-failed', '--slow', '30');
  t.is(code, 2);
  const [, command = ''] = /counterexamples: cutcheck (.*)/.exec(stderr) ?? [];
  t.true(command.startsWith(`run --scenarios ${out}/safety --run 'extra/**' --out ${out} `), stderr);
  const words = ['-c', `"$0" "$1" ${command}`, process.execPath, built('cli/main.js')];
  const again = spawnSync('sh', words, { encoding: 'utf8' });
  t.is(again.status, 1, again.stdout + again.stderr);
});

test.serial('a missing report, a conflict and the profile safety get a message, and the report stays', async (t) => {
  const { run, report, edit } = runsIn('refused');
  const refusal = async (...args: string[]): Promise<string> => {
    const { code, stderr } = await run('--last-failed', ...args);
    t.is(code, 2, stderr);
    return stderr;
  };
  t.regex(await refusal(), /there is no report\.json in /);
  await run(...SELECTION, '--seed', '01', ...FAULTY);
  const before = report();
  t.regex(await refusal(), /expected the adapter after "--".*without-strict-greater/);
  t.regex(await refusal('--seed', '02', ...FAULTY), /--seed conflicts with --last-failed.*"01"/);
  t.regex(await refusal('--profile', 'proposal', ...FAULTY), /--profile conflicts/);
  t.regex(await refusal('--run', 'dispatch/**', ...FAULTY), /cannot be used with/);
  t.regex(await refusal('--profile', 'safety', ...FAULTY), /not available under the profile safety/);
  t.deepEqual(report(), before);

  // A report of 0.10.0 has its options only in the log.
  edit({ invocation: undefined });
  t.is((await run('--last-failed', '--seed', '01', ...FAULTY)).code, 1);
  t.true(report().invocation?.options.includes('--slow'));
  edit({ failures: 'many' });
  t.regex(await refusal(...FAULTY), /is no report of "cutcheck run" \(failures: /);
});

test.serial('the scenarios of the best-known flaws are played first, and the order names only scenarios', async (t) => {
  const { run, out } = runsIn('order');
  await run('--run', 'admin/codes/*', '--run', 'holes/h2/*', '--slow', '30');
  const played = readFileSync(join(out, 'events.ndjson'), 'utf8').match(/(?<="type":"scenario","scenario":")[^"]+/g);
  t.deepEqual([...played ?? []], ['holes/h2', 'admin/codes']);
  const ids = new Set(loadSuite().scenarios.map(({ scenario }) => scenario.id));
  t.deepEqual(playOrder().filter((id) => !ids.has(id)), []);
});

test.serial('a rerun repeats the whole scenario if the earlier file of patterns has changed, or is gone', async (t) => {
  const { run, report } = runsIn('pattern-file');
  const file = join(home, 'patterns.txt');
  writeFileSync(file, 'halt/again-after-restart/*\n');
  await run('--run', `@${file}`, '--slow', '30', '--jobs', '1', ...FAULTY);
  const { failed, passed } = report().summary;
  t.true(failed > 0 && passed > 0);

  for (const change of [() => writeFileSync(file, 'holes/h2/*\n'), () => rmSync(file)]) {
    change();
    t.is((await run('--last-failed', ...FAULTY)).code, 1);
    t.like(report().summary, { failed, passed });
  }
});
