/**
 * The examples for stores that many know, as their readers use them: written into a directory, and rehearsed without a fault.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { follow, terminal } from '../support/terminal.js';
import type { CheckVerdict } from '../../conformance/rehearse/checks/check.js';
import type { Rehearsal } from '../../conformance/rehearse/report/schema.js';
import { testNeeding } from '../support/with-program.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-test-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

// Nothing is downloaded, and each of the many client processes would read these certificates.
const env = { ...terminal(join(home, 'npm')), NODE_EXTRA_CA_CERTS: undefined };

/** @param program what has to be installed: a command that ends with 0 then @param shown what the check says that sees the new configuration @param leads whether each node has led */
function example(name: string, program: string, shown: string, leads: CheckVerdict = 'passed'): void {
  const there = spawnSync('sh', ['-c', program], { env }).status === 0;
  const title = `the example ${name} survives its rolling restart`;
  // One cluster at a time: a real store that waits too long for a processor loses its quorum.
  testNeeding(name, there)(title, async (t) => {
    const directory = join(home, name);
    const written = spawnSync('cutcheck', ['rehearse', '--example', name, directory], { env, encoding: 'utf8' });
    t.is(written.status, 0, written.stderr);
    await follow(t, `conformance/rehearse/examples/${name}/README.md`, directory, env);
    const { rounds: [round] } = JSON.parse(readFileSync(join(directory, 'cutcheck-rehearsal/report.json'), 'utf8')) as Rehearsal;
    t.is(round?.checks.find(({ check }) => check === 'cutover-effect')?.what, shown);
    t.is(round?.checks.find(({ check }) => check === 'each-node-leads')?.verdict, leads);
    t.is(round?.checks.find(({ check }) => check === 'each-node-answers')?.verdict, 'passed');
  });
}

example('nats', 'nats-server --version', 'no-plaintext shows it');
example('etcd', 'etcd --version', 'the change took effect on all nodes');
// It cannot hand the leadership over.
example('zookeeper', 'test -e /usr/share/java/zookeeper.jar && /usr/bin/python3 -c "import kazoo"', 'the change took effect on all nodes', 'not-tested');
