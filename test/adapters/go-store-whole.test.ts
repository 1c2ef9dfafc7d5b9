/** The second implementation of Stage 6E passes the whole suite, with the commands of its README. */
import { execFileSync, spawnSync } from 'node:child_process';
import test from 'ava';
import { commands, env, home, runUnder, testWholeRun } from '../support/go-store-run.js';
import { GO_STORE, withGo } from '../support/go-store.js';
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
