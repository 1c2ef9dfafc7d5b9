/** Three members in one process: elections, writes and reads that go on without their leader, and a cutover among them. */
import test from 'ava';
import type { RaftIndex } from '../../../src/base/ids.js';
import { GroupReads } from '../../../src/group/group-reads.js';
import { proposer, TestGroup, text } from '../../support/groups.js';

test('three members elect a leader, and each of them reads what was written', async (t) => {
  const group = await TestGroup.start();
  const leader = await group.leader();
  await group.put(leader, 'k', 'v');
  for (const name of group.names) t.is(await group.read(name, 'k'), 'v', name);
  await group.close();
});

test('a read takes the answer to any question that was asked after it, however late, and none to another load', async (t) => {
  const asked: Uint8Array[] = [];
  const reads = new GroupReads((length) => new Uint8Array(length).fill(1), (context) => { asked.push(context); });
  const before = new GroupReads((length) => new Uint8Array(length).fill(2), (context) => { asked.push(context); });
  let [first, second] = [false, false];
  void before.upToDate();
  void reads.upToDate().then(() => { first = true; });
  const [old = new Uint8Array(), one = new Uint8Array()] = asked;
  void reads.upToDate().then(() => { second = true; });
  for (let tick = 0; tick < 7; tick += 1) reads.tick();
  t.is(asked.length, 4);
  const turn = async (): Promise<readonly boolean[]> => {
    await new Promise((resolve) => { setImmediate(resolve); });
    return [first, second];
  };
  reads.readable(old, 1n as RaftIndex, 9n as RaftIndex);
  t.deepEqual(await turn(), [false, false]);
  reads.readable(one, 1n as RaftIndex, 9n as RaftIndex);
  t.deepEqual(await turn(), [true, false]);
  reads.readable(asked[2] ?? old, 10n as RaftIndex, 9n as RaftIndex);
  t.deepEqual(await turn(), [true, false]);
  reads.applied(10n as RaftIndex);
  t.deepEqual(await turn(), [true, true]);
});

test('a group goes on without its leader, which has everything when it comes back', async (t) => {
  const group = await TestGroup.start();
  const first = await group.leader();
  await group.put(first, 'k', 'before');
  group.kill(first);
  const second = await group.leader();
  t.not(second, first);
  await group.put(second, 'k', 'after');
  await group.open(first);
  t.is(await group.read(first, 'k'), 'after');
  await group.close();
});

test('a group cuts over, and a new leader goes on with wrapped entries', async (t) => {
  const group = await TestGroup.start();
  const first = await group.leader();
  await group.bootstrap(first);
  const follower = group.names.find((name) => name !== first) ?? '';
  // Forwarded to the leader.
  const done = await group.ask(follower, 'EnableRaftEnvelope', proposer(first));
  t.is(done.code, 'OK');
  await group.put(first, 'k', 'wrapped');
  group.kill(first);
  const second = await group.leader();
  await group.put(second, 'k', 'by the next');
  await group.open(first);
  for (const name of group.names) t.is(await group.read(name, 'k'), 'by the next', name);
  await group.close();
});

test('a member that was away for longer than the log reaches takes a snapshot with all values', async (t) => {
  const group = await TestGroup.start(['n1', 'n2', 'n3'], { longestLog: 20 });
  const leader = await group.leader();
  await group.put(leader, 'old', 'overwritten');
  const away = group.names.find((name) => name !== leader) ?? '';
  await group.bootstrap(leader);
  t.is((await group.ask(leader, 'EnableRaftEnvelope', proposer(leader))).code, 'OK');
  group.kill(away);
  for (let at = 0; at < 60; at += 1) await group.put(leader, `k${at}`, `v${at}`);
  await group.put(leader, 'old', 'new');
  await group.open(away);
  t.is(await group.read(away, 'old'), 'new');
  t.is(await group.read(away, 'k0'), 'v0');
  // It can lead with what it has.
  group.kill(leader);
  const next = await group.leader();
  await group.put(next, 'old', 'newer');
  t.is(await group.read(away, 'old'), 'newer');
  await group.close();
});

test('a node that was alone stays so when it is started with others, who could outvote it, and they can join it', async (t) => {
  const group = await TestGroup.start(['n1'], { voters: ['n1'] });
  await group.put(await group.leader(), 'k', 'v');
  // A directory of before there were members has no row of them.
  await group.close();
  const log = await group.store('n1');
  await log.batch(['vote', 'members'].map((key) => ({ key: text(key), value: null })), { sync: false });
  await log.close();
  await group.open('n1', { voters: ['n1', 'n2', 'n3'] });
  t.is(await group.leader(), 'n1');
  t.is(await group.read('n1', 'k'), 'v');
  t.deepEqual(group.node('n1').members.members.map(({ raftId }) => raftId), ['n1']);
  await group.join('n2', 'n1');
  await group.change('n1', 'add', 'n2');
  await group.change('n1', 'promote', 'n2');
  t.is(await group.read('n2', 'k'), 'v');
  await group.close();
});

test('a node that joins after the cutover gets keys, cutover and values, and can lead; another one goes', async (t) => {
  const group = await TestGroup.start(['n1', 'n2', 'n3'], { longestLog: 20 });
  const first = await group.leader();
  await group.bootstrap(first);
  for (const rpc of ['EnableStorageEnvelope', 'EnableRaftEnvelope'] as const) t.is((await group.ask(first, rpc, proposer(first))).code, 'OK');
  for (let at = 0; at < 40; at += 1) await group.put(first, `k${at}`, `v${at}`);
  await group.join('n4', first);
  await group.change(first, 'add', 'n4');
  t.deepEqual(group.node(first).members.members.map(({ raftId, learner }) => [raftId, learner]).sort(), [['n1', false], ['n2', false], ['n3', false], ['n4', true]]);
  t.is(await group.read('n4', 'k0'), 'v0');
  await group.change(first, 'promote', 'n4');
  await group.change(first, 'transfer', 'n4');
  t.is(await group.leader(), 'n4');
  await group.put('n4', 'k0', 'by the new member');
  await group.change('n4', 'remove', first);
  const [other = ''] = ['n1', 'n2', 'n3'].filter((name) => name !== first);
  // After a read, this follower has applied the removal too.
  t.is(await group.read(other, 'k0'), 'by the new member');
  t.deepEqual(group.node(other).members.members.map(({ raftId }) => raftId).sort(), ['n1', 'n2', 'n3', 'n4'].filter((name) => name !== first));
  await group.close();
});

test('a node without a KEK does not come in beside the first keys, which it could not open', async (t) => {
  for (const keysFirst of [true, false]) {
    const group = await TestGroup.start();
    const leader = await group.leader();
    await group.join('n4', leader, { kek: null });
    const calls = [(): Promise<void> => group.bootstrap(leader), (): Promise<void> => group.change(leader, 'add', 'n4')];
    const done = await Promise.allSettled((keysFirst ? calls : calls.reverse()).map((call) => call()));
    t.deepEqual(done.map(({ status }) => status).sort(), ['fulfilled', 'rejected'], 'one of the two has to wait');
    await group.close();
  }
});
