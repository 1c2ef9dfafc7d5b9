/**
 * The stores of docs/results.md: each builds, each finding fails with its message and has its witness, and a few cases
 * of each run agree with its list of known failures. Then `npm run stores` itself, on a small store.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { comparedLines } from '../../conformance/driver/known-failures.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { withStrace } from '../support/strace.js';
import { SQLITE3MC } from '../tools/stores/bugs.js';
import { readDigest } from '../tools/stores/digest.js';
import { replay, runReplay, runWitness } from '../tools/stores/findings.js';
import { CUTCHECK, execute, goVersion, isRecentGo, Workspace, type Ended } from '../tools/stores/go.js';
import { readStores } from '../tools/stores/manifest.js';
import { resultsPage } from '../tools/stores/page.js';
import { play } from '../tools/stores/run.js';
import { runsPage } from '../tools/stores/runs-page.js';
import { testNeeding } from '../support/with-program.js';

const hasGo = isRecentGo(await goVersion());
const home = mkdtempSync(join(tmpdir(), 'cutcheck-real-stores-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const SLOW = 10;

const withGo = testNeeding('Go 1.26', hasGo);

for (const store of readStores()) {
  let made: Workspace | undefined;
  const workspace = (): Workspace => made ??= new Workspace(store, home);

  for (const run of store.runs) {
    withGo(`${run.id} builds, and its subset fails exactly as recorded`, async (t) => {
      const options = { only: run.ci, record: false, slow: SLOW, jobs: 1 };
      const { code, report, failures } = await play(store, run, await workspace().adapter(run), options);
      const compared = report.baseline === undefined ? ['no list of known failures'] : comparedLines(report.baseline);
      t.is(code, 0, [report.problem ?? report.headline, ...compared, JSON.stringify(failures, null, 2)].join('\n'));
    });
  }

  for (const finding of store.findings) {
    const title = `${finding.id} fails with its message${finding.witness ? ', and its witness passes' : ''}`;
    const confirm = async (t: ExecutionContext): Promise<void> => {
      const { steps } = await replay(store, finding, await workspace().adapter(finding.run), SLOW);
      t.true(steps.length > 0);
      await runWitness(workspace(), finding);
    };
    if (finding.needs !== 'nothing' && hasGo) withStrace(title, confirm);
    else withGo(title, confirm);
  }

  const [first] = store.runs;
  if (first !== undefined && readdirSync(store.folder).some((name) => name.endsWith('_test.go'))) {
    withGo(`the tests of the adapter for ${store.name} pass`, async (t) => {
      const { code, stdout, stderr } = await workspace().test(first, '.', '.');
      t.is(code, 0, stdout + stderr);
      t.regex(stdout, /--- PASS/);
    });
  }

  if (store.name !== 'badger') continue;
  withGo('Badger v2.2007.4 has neither bug of v2.0.0', async (t) => {
    t.regex(readFileSync(join(store.folder, 'go.mod'), 'utf8'), /badger\/v2 v2\.2007\.4$/m);
    for (const finding of store.findings.filter(({ id }) => id === 'B1' || id === 'B2')) {
      const repaired = { ...finding.run, id: 'repaired', goFlags: ['-tags', 'v2'] };
      const { code, stdout, stderr } = await runReplay(store, finding, await workspace().adapter(repaired), SLOW);
      t.is(code, 0, stdout + stderr);
    }
    t.true(existsSync(join(home, 'badger/bin/repaired')));
  });
}

withStrace('Q1 fails with its message, and its witness passes', async (t) => {
  const { code, stdout, stderr } = await execute(home, join(packageRoot(), SQLITE3MC, 'confirm.sh'), ['sqlite3mc']);
  t.is(code, 0, stdout + stderr);
  t.regex(stdout, /no key opens the database[^]*SQLITE_NOTADB[^]*Q1 is confirmed/);
}, spawnSync('g++', ['--version']).status === 0);

const SMALL = join(home, 'small');
const FOLDER = join(SMALL, 'store');
const RUN = { id: 'no-barrier', title: 'a store', module: 'go', args: [], crash: false, ci: ['safety/leader/*'] };
const FINDING = {
  id: 'P1', title: 'No barrier', run: RUN.id, scenario: 'P1.json', kind: 'planted', message: 'in plaintext',
  cause: 'Ours.',
};
const declare = (...findings: readonly object[]): void => writeFileSync(join(FOLDER, 'store.json'),
  JSON.stringify({ title: 'Small', real: 'Nothing.', imitated: 'All.', runs: [RUN], findings }));

const pages = (): string =>
  [resultsPage(readStores(SMALL), null), ...readStores(SMALL).map(runsPage)].join('');

async function stores(t: ExecutionContext, code: number, ...args: string[]): Promise<Ended> {
  const main = join(packageRoot(), 'dist/test/tools/stores/main.js');
  const options = ['--stores', SMALL, '--out', 'out', '--slow', `${SLOW}`];
  const ended = await execute(home, process.execPath, [main, ...options, ...args]);
  t.is(ended.code, code, `${args.join(' ')}\n${ended.stdout}${ended.stderr}`);
  return ended;
}

/** The example of the Go kit, without its barrier. */
async function writeSmallStore(): Promise<void> {
  mkdirSync(SMALL);
  await execute(home, process.execPath, [CUTCHECK, 'init', 'go', FOLDER, '--profile', 'safety']);
  const source = readFileSync(join(FOLDER, 'store.go'), 'utf8');
  writeFileSync(join(FOLDER, 'store.go'), source.replace('s.raft.Barrier(ctx)', 'ctx.Err()'));
  const steps = [
    { on: 'n1', op: 'elect' }, { on: 'n2', op: 'pause' }, { on: 'n1', op: 'cutover', retry: true },
    { on: 'n2', op: 'elect' }, { on: 'n2', op: 'write' }, { on: 'n2', op: 'sync' },
  ];
  const scenario = { $schema: 'urn:cutcheck:schema:safety-scenario:1', title: 'A write at a new leader', steps };
  writeFileSync(join(FOLDER, 'P1.json'), JSON.stringify(scenario));
  declare();
}

withGo('npm run stores records a failure without a finding, and fails until a finding explains it', async (t) => {
  await writeSmallStore();
  t.regex((await stores(t, 1, '--record')).stdout, /NO FINDING EXPLAINS \d+ failures?, such as safety\//);
  t.regex(pages(), /## Unexplained failures[^]*in plaintext[^]*fails: \*\*\d+ unexplained\*\*/);
  await stores(t, 1, '--run', 'safety/leader/unapplied');

  declare(FINDING);
  await stores(t, 0, 'no-barrier', '--findings', '--record');
  const [store] = readStores(SMALL);
  const digest = store?.runs[0] && readDigest(store, store.runs[0]);
  t.true(digest !== null && digest !== undefined && digest.seconds.runner + (digest.seconds.adapter ?? 0) > 0);
  t.is(digest?.failures.reduce((sum, { cases }) => sum + cases, 0), digest?.played.failed);
  t.regex(pages(), /## Failures that are not bugs[^]*1\. n1 is elected/);
  t.regex(pages(), /fails: P1 \|/);
  await stores(t, 0, 'store', '--run', 'safety/leader/unapplied');
});

withGo('npm run stores tells a changed list, a wrong finding and a broken build by their exit codes', async (t) => {
  const list = join(FOLDER, 'recorded/no-barrier.txt');
  writeFileSync(list, 'safety/leader/change/no-halt answer\n');
  t.regex((await stores(t, 1, '--run', 'safety/leader/unapplied')).stdout, /new failure: safety\/leader\/unapplied/);
  t.regex((await stores(t, 3, '--run', 'safety/leader/change')).stdout, /passes now: safety\/leader\/change/);

  rmSync(join(FOLDER, 'recorded'), { recursive: true });
  declare({ ...FINDING, message: 'another message' }, { ...FINDING, id: 'P2', witness: 'TestThatIsMissing' });
  mkdirSync(join(FOLDER, 'witness'));
  writeFileSync(join(FOLDER, 'witness/empty_test.go'), 'package witness\n');
  t.regex((await stores(t, 1, '--findings')).stdout,
    /NOT CONFIRMED: P1: .*"another message", got[^]*NOT CONFIRMED: P2: expected its witness TestThatIsMissing to pass/);

  writeFileSync(join(FOLDER, 'broken.go'), 'package main\nvar _ = missing\n');
  t.regex((await stores(t, 4)).stdout, /go build has failed[^]*undefined: missing/);
  t.regex((await stores(t, 2, 'other')).stderr, /expected a store or a run \(store, no-barrier\), got "other"/);
  t.regex((await stores(t, 2, '--record', '--run', 'safety/leader/*')).stderr, /--run: leave out --record/);
});
