/** The profile `safety` on the command line: the TypeScript project of `init`, and the reference. */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { safetyReport } from '../../conformance/safety/report/report.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { cutcheck as inProcess } from '../support/command.js';

const root = packageRoot();
const home = mkdtempSync(join(tmpdir(), 'cutcheck-safety-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const node = (...args: string[]) => new Promise<{ code: unknown; text: string }>((resolve) => {
  execFile(process.execPath, args, { cwd: home }, (error, out, err) =>
    resolve({ code: error?.code ?? 0, text: out + err }));
});
async function cutcheck(...args: string[]) {
  const { code, stdout, stderr } = await inProcess(args, { cwd: home });
  return { code, text: stdout + stderr };
}
const read = (file: string) => readFileSync(join(home, file), 'utf8');
const guide = ['test-your-store.md', 'walk-through.md']
  .map((page) => readFileSync(join(root, 'docs', page), 'utf8')).join('');
const shownInGuide = (beginning: string) => guide.slice(guide.indexOf(`\n${beginning}`) + 1).split('```')[0]!;
const [GOOD, BAD] = [['--', 'node', 'good/dist/adapter.js'], ['--', 'node', 'bad/dist/adapter.js']];

test.before('init writes a project that compiles', async (t) => {
  mkdirSync(join(home, 'node_modules'));
  symlinkSync(root, join(home, 'node_modules/cutcheck'));
  symlinkSync(join(root, 'node_modules/@types'), join(home, 'node_modules/@types'));
  for (const name of ['good', 'bad']) {
    t.like(await cutcheck('init', 'typescript', name, '--profile', 'safety'), { code: 0 });
    const store = join(name, 'store.ts');
    if (name === 'bad') writeFileSync(join(home, store), read(store).replace('await raft.barrier();', ''));
    t.deepEqual(await node(join(root, 'node_modules/typescript-7/bin/tsc'), '-p', name), { code: 0, text: '' });
  }
  t.is(JSON.parse(read('good/package.json')).devDependencies.cutcheck, `file:${root}`);
});

test.serial('the example passes without the option, and prints what the guide shows', async (t) => {
  const { code, text } = await cutcheck('run', ...GOOD);
  t.is(code, 0, text);
  for (const line of shownInGuide('conformant: my-store').split('\n')) {
    t.true(text.includes(line.replace('…', '')), line);
  }
  const report = safetyReport.parse(JSON.parse(read('cutcheck-report/report.json')));
  t.is(report.summary.passed, 209);
  t.is(report.case_notes, undefined);
  t.regex((await cutcheck('explore', '--histories', '3', ...GOOD)).text, /3 schedules[^]*Seeds 101 to 103/);
});

test.serial('a failure is shrunk, saved, replayed, and can be listed as known', async (t) => {
  const only = ['--run', 'safety/leader/unapplied'];
  const { code, text } = await cutcheck('run', ...only, ...BAD);
  t.is(code, 1);
  t.true(text.includes(shownInGuide('FAIL safety/').replace(/ +again: .*\n/, '')), text);
  t.regex(text, /^Coverage: 1 of \d+ cases\. The report lists \d+ things that this run has not tested\.$/m);
  t.notRegex(text, /^(Reached|Not tested|Never tested)/m);
  t.regex(read('cutcheck-report/report.html'), /k01 in plaintext<\/span>/);
  t.regex(read('cutcheck-report/junit.xml'), /<failure/);
  const file = 'cutcheck-report/safety/leader-unapplied.json';
  t.true(text.includes(`again: cutcheck replay ${file} ${BAD.join(' ')}`));
  t.like(await cutcheck('replay', file, ...BAD), { code: 1 });
  t.like(await cutcheck('replay', file, ...GOOD), { code: 0 });
  t.like(await cutcheck('run', '--scenarios', 'cutcheck-report/safety', '--run', 'extra/*', ...BAD), { code: 1 });

  const known = ['--baseline', 'known.txt'];
  t.like(await cutcheck('run', ...only, ...known, '--record', ...BAD), { code: 0 });
  t.like(await cutcheck('run', ...only, ...known, ...BAD), { code: 0 });
  t.like(await cutcheck('run', ...only, ...known, ...GOOD), { code: 3 });
  t.like(await cutcheck('run', '--run', 'safety/restart/unapplied', ...known, ...BAD), { code: 1 });
});

test.serial('node:test gets a named test for each case, and skips what does not apply', async (t) => {
  const run = (name: string) =>
    node('--test-reporter=tap', '--test-name-pattern=leader/unapplied:', `${name}/dist/store.test.js`);
  const [good, bad] = [await run('good'), await run('bad')];
  t.regex(good.text, /^ok \d+ - safety\/leader\/unapplied: A new leader has not applied the cutover$[^]*^# pass 1$/m);
  t.regex(good.text, /\(needs rotation\) # SKIP/);
  t.regex(bad.text, /^not ok \d+ - safety\/leader\/unapplied[^]*Violated "no plaintext"/m);
});

test.serial('the profile and the adapter must fit', async (t) => {
  const reference = ['--', 'node', join(root, 'dist/conformance/adapters/reference/main.js')];
  for (const [args, message] of [
    [['run', '--profile', 'safety', ...reference], /expected an adapter with the field "safety"/],
    [['run', '--profile', 'repaired', ...GOOD], /declares only the profile safety/],
    [['run', '--profile', 'safety', '--crash', 'apply', ...GOOD], /--crash: expected "all" or "none"/],
    [['run', '--profile', 'repaired', '--strict'], /--strict is no option of the profile repaired/],
    [['init', 'rust', 'other'], /add --profile safety/],
  ] as const) {
    const { code, text } = await cutcheck(...args);
    t.is(code, 2, text);
    t.regex(text, message);
  }
});

test.serial('the reference passes, and the published design and elastickv do not', async (t) => {
  const some =
    ['run', '--profile', 'safety', '--run', 'safety/{appended,rotation,keys}/*', '--run', 'safety/random/seed-1'];
  t.regex((await cutcheck(...some)).text, /^conformant: in part, cutcheck reference, profile safety, 34 scenarios/m);
  for (const [composition, id] of [['proposal', 'cutover/no-faults'], ['upstream', 'snapshot/at-the-cutover']]) {
    const args = ['--profile', 'safety', '--composition', composition!];
    t.regex((await cutcheck('replay', `safety/${id}`, ...args)).text, /^Violated "no (halt|plaintext)"/m);
  }
});

test.serial('finding N8: the reference loses no write to a flipped version byte', async (t) => {
  const scenario =
    { $schema: 'urn:cutcheck:schema:safety-scenario:1', title: 'N8', steps: [], ends: 'bit-flip', offset: 0 };
  writeFileSync(join(home, 'n8.json'), JSON.stringify(scenario));
  t.regex((await cutcheck('replay', 'n8.json')).text, /^nothing failed/m);
});
