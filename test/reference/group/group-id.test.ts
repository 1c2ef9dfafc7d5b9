/** The group id: how members get it, and what it keeps out. */
import test from 'ava';
import { concat } from '../../../src/base/bytes.js';
import { messagePrefix, splitMessage } from '../../../src/group/group-id-formats.js';
import { senderOf } from '../../../src/ports/raft-core-message.js';
import type { DiskImage } from '../../tools/simulate/machine.js';
import { otherCluster } from '../../tools/simulate/other-cluster.js';
import { proposer, TestGroup, text } from '../../support/groups.js';

const NAMES = ['n1', 'n2', 'n3'];
const isFile = (path: string) => path.endsWith('/group.json');
const withoutFile = (disks: DiskImage): DiskImage => ({ ...disks, files: disks.files.filter(([path]) => !isFile(path)) });

/** Waits until all running members have an id, and returns the different ones. */
async function idsOf(group: TestGroup) {
  await group.until(() => group.up.every(({ groupId }) => groupId !== null));
  return [...new Set(group.up.map(({ groupId }) => groupId))];
}

test('a quorum agrees on an id, and members that come later adopt it, also without the entry', async (t) => {
  const group = await TestGroup.start();
  group.kill('n3');
  const ids = await idsOf(group);
  t.regex(ids.join(), /^[0-9a-f]{32}$/);
  const leader = await group.leader();
  await group.during(group.node(leader).compact());
  await group.open('n3');
  await group.join('n4', leader);
  await group.change(leader, 'add', 'n4');
  t.deepEqual(await idsOf(group), ids);
  await group.close();
  t.is((await group.open('n3')).groupId, ids[0] ?? '');
});

for (const terms of [1, 12]) {
  test(`a member with a longer log of another cluster in term ${terms} counts for nothing, and stops`, async (t) => {
    const group = await TestGroup.start();
    const [id] = await idsOf(group);
    const leader = await group.leader();
    const [wrong = '', other = ''] = NAMES.filter((name) => name !== leader);
    await group.put(leader, 'a', 'ours');
    await group.stop(wrong);
    await group.stop(other);
    group.restore(wrong, (await otherCluster(NAMES, terms)).get(wrong) as DiskImage);
    const foreign = await group.open(wrong);
    const answers: string[] = [];
    foreign.read(text('a')).then(() => answers.push('read'), () => {});
    group.node(leader).put({ key: text('b'), value: text('v') }).then(() => answers.push('write'), () => {});
    for (const node of group.up) void node.halted.then(() => answers.push(`${node.name} stops`));
    // One against one: nobody can tell who is wrong.
    await group.wait(15_000);
    t.deepEqual(answers, []);
    await group.open(other);
    const { message } = await group.during(foreign.halted);
    t.regex(message, new RegExp(`^state-differs: data directory: expected one of group ${id}, .* got that of ${wrong} in group ${foreign.groupId} `));
    t.deepEqual(answers.filter((answer) => answer !== 'write'), [`${wrong} stops`]);
    await group.put(await group.leader(), 'c', 'v');
    t.is(await group.read(other, 'a'), 'ours');
  });
}

test('a member with the directory of a single node stops too, although it leads', async (t) => {
  const group = await TestGroup.start();
  await idsOf(group);
  await group.stop('n3');
  await group.leader();
  group.restore('n3', (await otherCluster(['n3'], 2)).get('n3') as DiskImage);
  t.is((await group.during((await group.open('n3')).halted)).field, 'data directory');
});

for (const names of [NAMES, ['n1']]) {
  test(`heartbeats of another cluster do not stop a member of ${names.length} whose directory is right`, async (t) => {
    const [group, foreign] = [await TestGroup.start(names), await TestGroup.start(['n2', 'n1', 'n4'])];
    await idsOf(group);
    await group.close();
    await idsOf(foreign);
    // The other cluster has the address of this n1 for its own n1, and its messages carry its own id.
    const heard: Uint8Array[] = [];
    foreign.kill('n1');
    await foreign.leader();
    const prefix = messagePrefix('ab'.repeat(16));
    foreign.loses('n1', (message) => heard.push(concat(prefix, splitMessage(message).message)) > 0);
    await foreign.wait(500);
    t.true(heard.some((message) => senderOf(splitMessage(message).message).role === 'leader'));
    // Its peers are down, or were removed and are still in its command.
    const node = await group.open('n1', { voters: NAMES });
    let why: string | null = null;
    void node.halted.then(({ message }) => { why = message; });
    for (let tick = 0; tick < 80; tick += 1) {
      for (const message of heard) node.receive(message);
      await group.wait(100);
    }
    t.is(why, null);
    for (const name of names.slice(1)) await group.open(name);
    await group.put(await group.leader(), 'k', 'v');
    t.is(await group.read('n1', 'k'), 'v');
  });
}

test('a directory without an owner does not get one from a start under the id of a peer', async (t) => {
  const group = await TestGroup.start();
  await idsOf(group);
  await group.during(group.node('n2').compact());
  await group.close();
  group.restore('n1', withoutFile(group.disks('n2')));
  await group.open('n1');
  await group.stop('n1');
  group.restore('n2', group.disks('n1'));
  await t.notThrowsAsync(group.open('n2'));
});

test('a start under another id is refused, and so is a damaged file; one from an editor is read', async (t) => {
  const group = await TestGroup.start();
  const [id] = await idsOf(group);
  await group.close();
  const disks = group.disks('n1');
  group.restore('n3', disks);
  const message = new RegExp(`expected that of n3, got that of n1 in group ${id} .*--id n1$`);
  await t.throwsAsync(group.open('n3'), { message });
  const edited = (edit: (file: string) => string) => group.restore('n1', {
    ...disks, files: disks.files.map(([path, bytes]) => [path, isFile(path) ? text(edit(Buffer.from(bytes).toString())) : bytes]),
  });
  edited((file) => file.slice(0, 20));
  await t.throwsAsync(group.open('n1'), { message: /^log-unreadable: \/node\/group\.json: expected JSON/ });
  group.kill('n1');
  edited((file) => `\ufeff${file.replaceAll('\n', '\r\n').replace(id ?? '', id?.toUpperCase() ?? '')}`);
  t.is((await group.open('n1')).groupId, id ?? '');
});

test('members without the file find the id in their log, also in an encrypted entry', async (t) => {
  const group = await TestGroup.start();
  const leader = await group.leader();
  await group.bootstrap(leader);
  await group.wait(200);
  t.is((await group.ask(leader, 'EnableRaftEnvelope', proposer(leader))).code, 'OK');
  const forget = async () => {
    await group.close();
    for (const name of NAMES) group.restore(name, withoutFile(group.disks(name)));
  };
  // Without the first entry, the group is like one of an earlier version.
  const first = await idsOf(group);
  for (const node of group.up) await group.during(node.compact());
  await forget();
  for (const name of NAMES) await group.open(name);
  const second = await idsOf(group);
  t.is(second.length, 1);
  t.notDeepEqual(second, first);
  await group.wait(500);
  await forget();
  t.deepEqual([(await group.open('n2')).groupId], second);
});

test('no second id is made while a member that may have the first is down, or runs an earlier version', async (t) => {
  const group = await TestGroup.start();
  const ids = await idsOf(group);
  for (const node of group.up) await group.during(node.compact());
  await group.close();
  for (const name of ['n1', 'n2']) {
    group.restore(name, withoutFile(group.disks(name)));
    await group.open(name);
  }
  await group.put(await group.leader(), 'k', 'v');
  await group.wait(5_000);
  // An earlier version sends no id.
  for (const name of ['n1', 'n2']) {
    group.loses(name, (bytes) => {
      const { group: id, message } = splitMessage(bytes);
      if (id) group.after(1, () => group.node(name).receive(message));
      return Boolean(id);
    });
  }
  await group.open('n3');
  t.is(await group.read('n3', 'k'), 'v');
  await group.wait(5_000);
  t.deepEqual(group.up.map(({ groupId }) => groupId), [null, null, ...ids]);
  for (const name of ['n1', 'n2']) group.loses(name, () => false);
  t.deepEqual(await idsOf(group), ids);
});
