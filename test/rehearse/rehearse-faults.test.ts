/** What a rehearsal does, and what it makes of a failure: the table of faults, and the reduction to the fewest steps. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import test from 'ava';
import { Draws } from '../../conformance/shared/faults/draws.js';
import { packageRoot } from '../../spec/common/package-root.js';
import type { ClusterFile } from '../../conformance/rehearse/config/schema.js';
import type { Cluster } from '../../conformance/rehearse/cluster/cluster.js';
import { Clients } from '../../conformance/rehearse/clients/clients.js';
import { FAULTS, faultNames, inOrder, stepsFor, stepsOf, withinOf } from '../../conformance/rehearse/faults/faults.js';
import { Printed } from '../../conformance/rehearse/cluster/printed.js';
import { reduce } from '../../conformance/rehearse/faults/reduce.js';
import { Restarts } from '../../conformance/rehearse/faults/restarts.js';
import { lacks, stepsText, type Step } from '../../conformance/rehearse/faults/steps.js';
import type { Store } from '../../conformance/rehearse/clients/store-calls.js';
import { Steps } from '../../conformance/rehearse/faults/take-steps.js';

test('each fault requests the cutover, comes in the order of its times, is the same for the same seed and time, and names a page that exists', (t) => {
  for (const name of faultNames) {
    const steps = stepsOf(name, 7);
    t.true(steps.some(({ does }) => does === 'cutover'), name);
    t.deepEqual(steps, inOrder(steps), name);
    t.deepEqual(steps, stepsOf(name, 7), name);
    t.true(steps.every(({ at }) => at >= 0), name);
    const { finding } = FAULTS[name];
    t.true(finding === null || existsSync(join(packageRoot(), 'spec', 'findings', `${finding}.md`)), name);
    t.is(JSON.stringify(stepsOf(name, 7, 9_000)) !== JSON.stringify(stepsOf(name, 7, 90)), withinOf(name) !== null, name);
  }
});

test('a fault during the cutover may come at any part of it, however long it takes', (t) => {
  for (const took of [80, 20_000]) {
    const shares = Array.from({ length: 300 }, (_, seed) => stepsOf('leader-killed-slow-links', seed, took)).map((steps) => {
      const at = (does: string): number => steps.find((step) => step.does === does)?.at ?? NaN;
      return (at('kill') - at('cutover')) / took;
    });
    const tenths = new Set(shares.map((share) => Math.floor(share * 10)));
    t.deepEqual([...tenths].sort(), [0, 1, 2, 3, 4, 5, 6, 7, 8, 9], `${took} ms`);
  }
});

test('a timetable says what a person has to do, and a step that the cluster file does not declare is named', (t) => {
  const steps: readonly Step[] = [{ at: 500, does: 'slow', to: 'all', lasts: 2_000, by: 600 }, { at: 2_000, does: 'cutover', to: '', lasts: 300 }, { at: 2_100, does: 'kill', to: 'leader', lasts: 1_000 }];
  t.deepEqual(stepsText(steps), [
    '   0.500 s  delay all messages between nodes by 300 ms, for 2000 ms at most',
    '   2.000 s  request the cutover, and kill the client 300 ms later',
    '   2.100 s  kill the leader, and start it again 1000 ms later, once another node leads',
  ]);
  const file: ClusterFile = { name: 'toy', start: '', cutover: '', leader: 'echo n1' };
  t.is(lacks(file, steps), null);
  t.is(lacks({ ...file, leader: undefined }, steps), 'leader');
  t.is(lacks(file, stepsOf('key-rotated-around', 1)), 'rotate');
  // A new node tells something without a compaction too.
  const does = (more: Partial<ClusterFile>): readonly string[] => stepsFor({ ...file, ...more }, 'member-joins-after', 1).map((step) => step.does);
  t.deepEqual([does({ compact: 'x' }), does({})], [['cutover', 'compact', 'join'], ['cutover', 'join']]);
});

test('a failure is run again, and reduced to the steps that it takes; one that does not fail again is named', async (t) => {
  const steps = (['slow', 'cutover', 'kill', 'freeze', 'isolate'] as const).map((does, at): Step => ({ at, does, to: 'leader', lasts: 1 }));
  const runs: (readonly Step[])[] = [];
  const reduced = await reduce(steps, ['nodes-run'], (fewer) => {
    runs.push(fewer);
    const does = new Set(fewer.map((step) => step.does));
    return Promise.resolve(does.has('slow') && does.has('kill') ? ['nodes-run', 'log'] : ['log']);
  });
  t.deepEqual([reduced.repeats, reduced.steps.map(({ does }) => does)], [true, ['slow', 'cutover', 'kill']]);
  t.true(runs.every((fewer) => fewer.some(({ does }) => does === 'cutover')));
  t.deepEqual(await reduce(steps, ['nodes-run'], () => Promise.resolve(['log'])), { repeats: false, steps });
});

test('two faults at once start no node twice: who is down is passed over, and the follower is one that runs', async (t) => {
  const members = ['n1', 'n2', 'n3'].map((id) => ({ id, running: {} as object | null }));
  const did: string[] = [];
  const cluster = {
    members, leader: members[0], member: (id: string) => members.find((member) => member.id === id) ?? null,
    kill: (member: { id: string; running: object | null }) => { did.push(`kill ${member.id}`); member.running = null; },
    startNode: (member: { id: string; running: object | null }) => { did.push(`start ${member.id}`); member.running = {}; return Promise.resolve(true); },
  };
  const events: string[] = [];
  // The store names no leader, so the last one that was named counts.
  const store = { leader: () => Promise.resolve(null), witness: () => ({ ask: () => Promise.resolve('n2'), end: () => {} }) } as unknown as Store;
  const steps = new Steps({ cluster: cluster as unknown as Cluster, clients: new Clients(store, new Draws(1, 'clients')), store, answers: [], faults: [], happened: (what) => events.push(what), instead: null });
  const kill = (to: string, lasts: number): Step => ({ at: 0, does: 'kill', to, lasts });
  const first = steps.take(kill('leader', 300));
  while (did.length === 0) await after(1);
  cluster.leader = members[2];
  await Promise.all([first, steps.take(kill('follower', 20)), steps.take(kill('n1', 20))]);
  t.deepEqual([did.slice(0, 2), did.slice(2).sort()], [['kill n1', 'kill n2'], ['start n1', 'start n2']]);
  t.true(events.includes('skipped, since n1 is down: kill n1, and start it again 20 ms later'), events.join('\n'));
  t.deepEqual(steps.missed, ['skipped, since n1 is down: kill n1, and start it again 20 ms later']);
});

test('the directory of a node is copied without its sockets and pipes', async (t) => {
  const dir = mkdtempSync(join(tmpdir(), 'cutcheck-test-'));
  const data = join(dir, 'n1');
  execFileSync('mkdir', [data]);
  execFileSync('mkfifo', [join(data, 'pipe')]);
  writeFileSync(join(data, 'log'), 'entries');
  const server = createServer();
  await new Promise<void>((resolve) => { server.listen(join(data, 'socket'), resolve); });
  t.teardown(() => { server.close(); rmSync(dir, { recursive: true }); });
  const member = { id: 'n1', dir: data, running: {} };
  const cluster = { members: [member], member: () => member, freeze: () => {} } as unknown as Cluster;
  const store = {} as unknown as Store;
  const steps = new Steps({ cluster, clients: new Clients(store, new Draws(1, 'clients')), store, answers: [], faults: [], happened: () => {}, instead: null });
  await steps.take({ at: 0, does: 'copy', to: 'n1', lasts: 0 });
  t.deepEqual(readdirSync(`${data}.copy`), ['log']);
});

test('who is cut off stays so until the others have another leader, and others that elect nobody have failed', async (t) => {
  const members = ['n1', 'n2', 'n3'].map((id) => ({ id, running: {}, frozen: false }));
  const run = async (leaderAfter: number, writes: number): Promise<{ readonly asks: number; readonly steps: Steps }> => {
    const cluster = { members, file: {}, leader: members[0], member: (id: string) => members.find((member) => member.id === id) ?? null, freeze: () => {} } as unknown as Cluster;
    const asked: unknown[] = [];
    const store = {
      leader: () => Promise.resolve('n1'),
      witness: (others: readonly object[]) => ({ ask: () => { asked.push(others); return Promise.resolve(asked.length > leaderAfter ? 'n3' : 'n1'); }, end: () => {} }),
    } as unknown as Store;
    // The clock of the clients moves by five seconds with each question.
    const clients = { get now() { return 5_000 * asked.length; }, since: () => Array.from({ length: writes }) } as unknown as Clients;
    const steps = new Steps({ cluster, clients, store, answers: [], faults: [], happened: () => {}, instead: null });
    await steps.take({ at: 0, does: 'freeze', to: 'leader', lasts: 10 });
    t.deepEqual(asked[0], members.slice(1));
    return { asks: asked.length, steps };
  };
  const replaced = await run(3, 0);
  t.is(replaced.asks, 4);
  t.deepEqual([replaced.steps.missed, replaced.steps.unled], [[], []]);
  const unled = (await run(Infinity, 0)).steps;
  // A busy machine is an excuse.
  t.regex([...unled.unled, ...unled.missed].join(), /^n1 frozen: n2 and n3 elected no other leader within \d+ s, and acknowledged no write$/);
  // A confirmed write needs a leader, also when the nodes name none.
  const silent = (await run(Infinity, 1)).steps;
  t.deepEqual([silent.missed, silent.unled], [[], []]);
});

test('a rolling restart waits for a healthy cluster before each node, and for faults; a fault waits for the node', async (t) => {
  const did: string[] = [];
  const members = ['n1', 'n2', 'n3'].map((id) => ({ id, round: 0, running: null }));
  const cluster = {
    file: { restart: 'new' }, members, member: (id: string) => members.find((member) => member.id === id) ?? null,
    printed: new Printed(), named: (text: string) => text, exited: () => null,
    healthy: () => { did.push('healthy'); return Promise.resolve(null); },
    stop: (member: { id: string }) => { did.push(`restart ${member.id}`); return Promise.resolve(); },
    ready: async (member: { id: string }) => { await after(50); did.push(`${member.id} is back`); return null; },
  } as unknown as Cluster;
  const restarts = new Restarts({ cluster, happened: () => {} });
  const all = restarts.all();
  while (!did.includes('restart n1')) await after(1);
  await restarts.between(async () => { did.push('fault'); await after(100); did.push('over'); });
  t.is(await all, null);
  t.deepEqual(did.filter((one) => one !== 'healthy'), ['restart n1', 'n1 is back', 'fault', 'over', 'restart n2', 'n2 is back', 'restart n3', 'n3 is back']);
  t.is(did[did.indexOf('restart n3') - 1], 'healthy');
  // Who asks again hears how it went, and nothing is restarted once more.
  t.is(await restarts.all(), null);
  const unwell = new Restarts({ cluster: { ...cluster, healthy: () => Promise.resolve({ why: '"healthy" did not succeed', broken: false }) } as unknown as Cluster, happened: () => {} });
  t.is(await unwell.all(), '"healthy" did not succeed');
  t.like(unwell.halt, { nodes: [], round: 1, certain: false });
});

test('a run in which most key rotations fail has not tested them', async (t) => {
  const missed = async (failures: number): Promise<readonly string[]> => {
    let left = failures;
    const cluster = { members: [], member: () => null, file: { rotate: 'x' }, run: () => Promise.resolve({ code: (left -= 1) >= 0 ? 1 : 0, output: 'busy' }) } as unknown as Cluster;
    const steps = new Steps({ cluster, clients: new Clients({} as Store, new Draws(1)), store: {} as Store, answers: [], faults: [], happened: () => {}, instead: null });
    for (let nth = 0; nth < 5; nth += 1) await steps.take({ at: 0, does: 'rotate', to: '', lasts: 0 });
    return steps.missed;
  };
  t.deepEqual([await missed(1), await missed(3), await missed(5)], [[], ['3 of 5 times: "rotate" has failed: busy'], ['5 of 5 times: "rotate" has failed: busy']]);
});

test('a repeated error ends the wait for a restarted node, unless the machine is overloaded', async (t) => {
  const restart = (lostShare: number, exit: string | null = null) => {
    const member = { id: 'n1', round: 0, running: null };
    const cluster = {
      file: { restart: 'new' },
      members: [member],
      member: () => member,
      printed: Object.assign(new Printed(), { repeated: () => 'i/o timeout' }),
      named: (text: string) => text,
      exited: () => exit,
      lostOfLast: (ms: number) => ms * lostShare,
      healthy: () => Promise.resolve(null),
      stop: () => after(1),
      ready: (_: unknown, { broken }: { broken: () => string | null }) => {
        const why = broken();
        return Promise.resolve(why === null ? null : { why, broken: true });
      },
    } as unknown as Cluster;
    return new Restarts({ cluster, happened: () => {} }).all();
  };
  t.is(await restart(0.4), 'n1 repeats the same error for half a minute: i/o timeout');
  t.is(await restart(0.6), null);
  t.is(await restart(0.6, 'n1 exited with 1'), 'n1 exited with 1');
});
