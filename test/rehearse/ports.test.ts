/** Ports stay reserved while their node is down, and a store is not blamed for a port that another program took. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import { promisify } from 'node:util';
import test from 'ava';
import { Cluster } from '../../conformance/rehearse/cluster/cluster.js';
import { Processes } from '../../conformance/rehearse/cluster/processes.js';
import { freePorts, isFree, releasePorts } from '../../src/server/free-ports.js';
import { home, start, TOY } from '../support/toy-cluster.js';

const GUARD_OFFSET = 6_384;

test.serial('no caller gets a reserved port, in this process or in another one', async (t) => {
  // Without reservations, two draws of 300 would have about 14 ports in common.
  const ours = (await Promise.all([freePorts(150), freePorts(150)])).flat();
  t.teardown(() => releasePorts(ours));
  const module = JSON.stringify(new URL('../../src/server/free-ports.js', import.meta.url));
  const script = `import(${module}).then(({ freePorts }) => freePorts(300)).then((all) => console.log(all.join()))`;
  const { stdout } = await promisify(execFile)(process.execPath, ['-e', script]);
  t.is(new Set([...ours, ...stdout.split(',').map(Number)]).size, 600);
});

test.serial('a cluster holds its ports until it ends, and its own daemon may listen on one', async (t) => {
  const directory = mkdtempSync(join(home, 'cluster-'));
  const processes = new Processes(directory);
  t.teardown(() => processes.end());
  writeFileSync(join(directory, 'daemon.cjs'), `require('net').createServer()
    .listen(+process.argv[2].split(':')[1], '127.0.0.1', () => require('fs').writeFileSync('listens', ''))`);
  const before = `'${process.execPath}' daemon.cjs {addresses} & until test -e listens; do sleep 0.1; done`;
  const cluster = await Cluster.start({ ...TOY, before }, directory, processes, null);
  const port = cluster.members[0]?.ports[0] ?? 0;
  t.deepEqual([await isFree(port), await isFree(port + GUARD_OFFSET)], [false, false]);
  const listening = () => process.report.getReport() as { libuv: { localEndpoint?: { port: number } }[] };
  const holdsGuard = () => listening().libuv.some(({ localEndpoint }) => localEndpoint?.port === port + GUARD_OFFSET);
  t.true(holdsGuard());
  cluster.close();
  t.false(holdsGuard());
});

test('if another program has the port of a node at its restart, the store gets no verdict', async (t) => {
  const portFile = join(home, 'port');
  const taken = join(home, 'taken');
  const { ran } = start('taken', {
    ...TOY,
    start: `echo {port} > '${portFile}.new'; mv '${portFile}.new' '${portFile}'; `
      + `until test -e '${taken}'; do sleep 0.1; done; ${TOY.start}`,
  }, 'all-restarted', ['--no-repeat', '--cutover-takes', '100']);
  while (!existsSync(portFile)) await after(50);
  const port = Number(readFileSync(portFile, 'utf8'));
  const stranger = createServer((socket) => socket.destroy()).listen(port, '127.0.0.1');
  t.teardown(() => stranger.close());
  await once(stranger, 'listening');
  writeFileSync(taken, '');
  const { code, output, report } = await ran;
  t.like(report, { verdict: 'not-driven', rounds: [] }, output);
  t.regex(output, new RegExp(`port ${port} of n1 was in use just before the node's start, so the store is not judged`));
  t.not(code, 0);
  t.not(code, 1);
});

test('a failure that does not repeat is not blamed on the cutover', async (t) => {
  const crashed = join(home, 'crashed');
  const { ran, out } = start('once', {
    ...TOY,
    start: `if test -e {dir}/log && ! test -e '${crashed}'; then touch '${crashed}'; exit 1; fi; ${TOY.start}`,
  }, 'all-restarted', ['--cutover-takes', '100']);
  const { output, report } = await ran;
  t.like(report.rounds[0], { verdict: 'nonconformant', repeats: false, without_cutover: undefined }, output);
  t.regex(output, /It did not fail again, so the cause is unknown/);
  t.notRegex(output, /the cutover is probably the cause/);
  t.regex(readFileSync(join(out, 'report.html'), 'utf8'), /<h1[^>]*>toy failed, but the failure did not repeat</);
});
