/** The second implementation of Stage 6E passes the whole suite, with the commands of its README. */
import { execFileSync, spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { report as reportSchema } from '../../conformance/driver/report-schema.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { GO_ENV, GO_STORE, withGo } from '../support/go-store.js';
import { blocksOf, isRun } from '../support/page-blocks.js';
import { built, goStore } from '../support/stores.js';
import { withTlc } from '../support/with-tlc.js';
import { keepWholeRun } from '../tools/stores/stage-6e.js';

const root = packageRoot();
const home = mkdtempSync(join(tmpdir(), 'cutcheck-go-store-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

/** The commands run in a copy, so that they leave nothing in the repository. */
for (const part of ['go.mod', 'go-kit', 'go-store']) {
  cpSync(join(root, 'conformance/adapters', part), join(home, 'conformance/adapters', part), { recursive: true });
}
const env = { ...GO_ENV, CLI: join(root, 'dist/conformance/cli/main.js') };
const commands = blocksOf('conformance/adapters/go-store/README.md').filter(isRun).map(({ text }) => text);

withGo('the Go store is formatted, and passes go vet', (t) => {
  t.is(execFileSync('gofmt', ['-l', '.'], { cwd: GO_STORE, encoding: 'utf8' }), '');
  t.is(execFileSync('go', ['vet', '.'], { cwd: GO_STORE, env, encoding: 'utf8' }), '');
});

test('the README has one command for each profile', (t) => {
  t.is(commands.length, 2);
});

const PROFILES = ['repaired', 'proposal'] as const;
const runs = new Map<string, SpawnSyncReturns<string>>();

/** Runs the README's command for a profile once. The report is in the folder of that name. */
function runUnder(profile: (typeof PROFILES)[number]): SpawnSyncReturns<string> {
  const command = (commands[PROFILES.indexOf(profile)] ?? '')
    .replace(/(npx )?cutcheck run/, () => `node "$CLI" run --slow 10 --out ${profile}`);
  const run = runs.get(profile) ?? spawnSync('bash', ['-ec', command], { cwd: home, env, encoding: 'utf8' });
  runs.set(profile, run);
  return run;
}

// Without Go, the other tests of this file say that they did not run.
if (spawnSync('go', ['version']).status === 0) {
  withTlc('the model allows the trace of the Go store', async (t) => {
    runUnder('repaired');
    const verify = [env.CLI, 'trace', 'verify', 'repaired/events.ndjson'];
    const { status, stdout, stderr } = spawnSync(process.execPath, verify, { cwd: home, encoding: 'utf8' });
    t.is(status, 0, stdout + stderr);
    t.true(Number(/(\d+) allowed/.exec(stdout)?.[1]) > 70, stdout);
  });
}

for (const profile of PROFILES) {
  withGo(`the Go store conforms under the profile ${profile}`, (t) => {
    const { status, stdout, stderr } = runUnder(profile);
    t.is(status, 0, stdout + stderr);
    const report = reportSchema.parse(JSON.parse(readFileSync(join(home, profile, 'report.json'), 'utf8')));
    t.like(report, { verdict: 'conformant', profile, implementation: { name: 'go-store' } });
    if (profile === 'repaired') t.deepEqual(keepWholeRun('Go store', report), []);
    t.is(report.partial, null);
    t.is(report.milestones?.length, 5);
    t.true(report.milestones?.slice(0, 4).every(({ passed, failed }) => passed > 20 && failed === 0));
    t.false(report.clauses.missing.includes('6E-1/capability-check'));
  });
}

/** Random histories in which a correct store is easily wrong, or easily accused. */
const HISTORIES = {
  24: 'a leader raises its epoch in a later term, where the reference keeps it',
  55: 'a follower is asked to append a proposal that had timed out',
  62: 'the capability check asks a halted member',
  65: 'the term ends after the cutover entry is applied, and before the call returns',
  128: 'a member has applied the last key change, and not the leader\'s last compaction',
};

withGo('explore finds no difference in histories with rare events', (t) => {
  const store = built(goStore).command;
  for (const [seed, event] of Object.entries(HISTORIES)) {
    const explore = [env.CLI, 'explore', '--seed', seed, '--histories', '1', '--slow', '10', '--', ...store];
    const { status, stdout } = spawnSync(process.execPath, explore, { cwd: home, encoding: 'utf8' });
    t.deepEqual([status, stdout.includes('Found in')], [0, false], `${event}\n${stdout}`);
  }
});
