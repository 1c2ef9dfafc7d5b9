/** `runSuite`, as a program uses it. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test, { type ExecutionContext } from 'ava';
import { runSuite, type Progress } from '../../conformance/index.js';
import { mutantCommand } from '../../conformance/selftest/listed-mutants.js';
import { alive } from '../support/puppet-run.js';

const run = ['proposal-envelope/**'];

function folder(t: ExecutionContext) {
  const path = mkdtempSync(join(tmpdir(), 'cutcheck-api-'));
  t.teardown(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

test('it prints nothing, leaves no file and no handler, and does not set the exit code', async (t) => {
  const cwd = folder(t);
  const program = `
    import { runSuite } from ${JSON.stringify(import.meta.resolve('../../conformance/index.js'))};
    const [added, before] = [[], process.listenerCount('exit')];
    process.on('newListener', (name) => added.push(name));
    const { verdict } = await runSuite(${JSON.stringify({ run, command: mutantCommand('proposal-version-ignored') })});
    console.log(verdict, added.filter((name) => name.startsWith('SIG')).length, process.listenerCount('exit') - before);`;
  const env = { ...process.env, TMPDIR: cwd };
  const ran = await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', program], { cwd, env });
  t.deepEqual([ran.stdout, ran.stderr, readdirSync(cwd)], ['nonconformant 0 0\n', '', []]);
});

test('it reports progress up to the total, and writes the reports where it is asked to', async (t) => {
  const [out, seen] = [folder(t), [] as Progress[]];
  const report = await runSuite({ run: [...run, 'cutover/first-wins/*'], out, onProgress: (one) => seen.push(one) });
  t.is(report.verdict, 'conformant');
  t.deepEqual(seen.map(({ done }) => done), Array.from({ length: report.vectors.cases + 2 }, (_, at) => at));
  t.is(seen.at(-1)?.total, report.vectors.cases + 1);
  t.true(['report.json', 'report.html', 'junit.xml'].every((name) => readdirSync(out).includes(name)));
});

test('an abort, or a callback that throws, stops the adapter and rejects with its reason', async (t) => {
  const [reason, stop, mark] = [new Error('enough'), new AbortController(), folder(t)];
  await t.throwsAsync(runSuite({ signal: AbortSignal.abort(reason) }), { is: reason });
  await t.throwsAsync(runSuite({ onProgress: ({ done }) => { if (done > 2) throw reason; } }), { is: reason });
  const command = [process.execPath, '-e', 'setInterval(() => {}, 1000)', mark];
  const hanging = runSuite({ command, slow: 100, signal: stop.signal });
  while (alive(mark).length === 0) await new Promise((resolve) => { setTimeout(resolve, 50); });
  stop.abort(reason);
  await t.throwsAsync(hanging, { is: reason });
  t.deepEqual(alive(mark), []);
});

test('an adapter that cannot start is a verdict, and known failures are compared', async (t) => {
  t.like(await runSuite({ command: [join(folder(t), 'missing')], run }), { verdict: 'not-driven' });
  const baseline = join(folder(t), 'known.txt');
  writeFileSync(baseline, '');
  const report = await runSuite({ command: mutantCommand('proposal-version-ignored'), run, baseline });
  t.is(report.baseline?.differing[0]?.is, 'new');
});

test('a wrong option is named', async (t) => {
  for (const [options, message] of [
    [{ jobs: 0 }, 'jobs: expected a number from 1 to 64, got 0'],
    [{ command: './adapter' }, 'command: expected an array with a program and its arguments, got "./adapter"'],
    [{ comand: [] }, /^there is no option "comand".*command/],
    [['./adapter'], /^options: expected an object/],
  ] as const) await t.throwsAsync(runSuite(options as never), { name: 'UsageError', message });
});
