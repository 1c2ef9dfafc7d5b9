/** The second implementation of Stage 6E passes the whole suite, with the commands of its README. */
import { execFileSync, spawnSync } from 'node:child_process';
import test from 'ava';
import { WITHOUT_KEY_ADMIN } from '../support/go-kit-defaults.js';
import { commands, env, home, runUnder, testWholeRun } from '../support/go-store-run.js';
import { GO_STORE, withGo } from '../support/go-store.js';
import { built, goStore } from '../support/stores.js';
import { withTlc } from '../support/with-tlc.js';

withGo('the Go store is formatted, and passes go vet', (t) => {
  t.is(execFileSync('gofmt', ['-l', '.'], { cwd: GO_STORE, encoding: 'utf8' }), '');
  t.is(execFileSync('go', ['vet', '.'], { cwd: GO_STORE, env, encoding: 'utf8' }), '');
});

test('the README has one command for each profile', (t) => {
  t.is(commands.length, 2);
});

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

testWholeRun('repaired');

/** Random histories in which a correct store is easily wrong, or easily accused. Other capabilities draw others. */
const HISTORIES = {
  24: 'a leader raises its epoch in a later term, where the reference keeps it',
  55: 'a follower is asked to append a proposal that had timed out',
  62: 'the capability check asks a halted member',
  65: 'the term ends after the cutover entry is applied, and before the call returns',
  128: 'a member has applied the last key change, and not the leader\'s last compaction',
};

withGo('explore finds no difference in histories with rare events', (t) => {
  const store = built(goStore, WITHOUT_KEY_ADMIN).command;
  for (const [seed, event] of Object.entries(HISTORIES)) {
    const explore = [env.CLI, 'explore', '--seed', seed, '--histories', '1', '--slow', '10', '--', ...store];
    const { status, stdout } = spawnSync(process.execPath, explore, { cwd: home, encoding: 'utf8' });
    t.deepEqual([status, stdout.includes('Found in')], [0, false], `${event}\n${stdout}`);
  }
});
