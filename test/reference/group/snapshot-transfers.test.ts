/** Snapshots whose parts are read or arrive late, or whose sender freezes. */
import test from 'ava';
import { proposalId, raftIndex } from '../../../src/base/ids.js';
import { encodeProposal } from '../../../src/base/proposal-envelope.js';
import type { SnapshotPart } from '../../../src/group/arriving-snapshot.js';
import { encodePut, KeyValues } from '../../../src/node/key-values.js';
import { Replica } from '../../../src/node/replica.js';
import type { RequestParts } from '../../../src/node/requests.js';
import { TestGroup, text } from '../../support/groups.js';
import { machine, sound } from '../../support/replica-logs.js';

/** An encrypted group with a member that is down, has `k=old`, and needs a snapshot for `k=new`. */
async function withLaggingMember() {
  const group = await TestGroup.start();
  const leader = await group.leader();
  const [other = '', lags = ''] = group.names.filter((name) => name !== leader);
  await group.bootstrap(leader);
  await group.put(leader, 'k', 'old');
  await group.wait(200);
  await group.stop(lags);
  await group.put(leader, 'k', 'new');
  for (const name of [leader, other]) await group.during(group.node(name).compact());
  return { group, leader, other, lags };
}

test('the first part of a deposed leader comes just after the last part of the next one', async (t) => {
  const { group, leader, lags } = await withLaggingMember();
  const node = await group.open(lags);
  const receive = node.receivePart.bind(node);
  const delayed: SnapshotPart[] = [];
  node.receivePart = async (part, message) => {
    if (part.from === leader) {
      delayed.push(part);
      group.kill(leader);
      return false;
    }
    const taken = receive(part, message);
    if (message !== null) for (const late of delayed.splice(0)) void receive(late, null);
    return await taken;
  };
  await group.until(() => delayed.length > 0);
  await group.until(() => delayed.length === 0);
  await group.wait(3_000);
  t.deepEqual(node.get(text('k')), text('new'));
});

test('the first part of an earlier snapshot comes just after that of a later one, from the same leader', async (t) => {
  const { group, leader, lags } = await withLaggingMember();
  const node = await group.open(lags);
  const receive = node.receivePart.bind(node);
  const answers: boolean[] = [];
  let delayed: SnapshotPart | null = null;
  node.receivePart = async (part, message) => {
    if (delayed === null) {
      delayed = part;
      await group.node(leader).put({ key: text('k'), value: text('newer') });
      return false;
    }
    const taken = await receive(part, message);
    if (part.offset === 0n && answers.length === 0) await receive(delayed, null);
    if (message !== null) answers.push(taken);
    return taken;
  };
  await group.wait(3_000);
  t.deepEqual(answers, [false, true]);
  t.deepEqual(node.get(text('k')), text('newer'));
});

test('a leader that freezes during the key fetch does not block the snapshot of the next one', async (t) => {
  const { group, leader, other, lags } = await withLaggingMember();
  group.freezeInCall(leader, 30_000);
  const node = await group.open(lags);
  await group.wait(8_000);
  t.deepEqual(group.up.map(({ name }) => name).sort(), [other, lags].sort());
  t.deepEqual(node.get(text('k')), text('new'));
  await group.put(await group.leader(), 'k', 'later');
  await group.until(() => group.up.length === 3);
  await group.wait(1_000);
  for (const name of group.names) t.is(await group.read(name, 'k'), 'later');
});

test('a snapshot has the values of its index, also from a store without `scan`', async (t) => {
  const requests = (parts: RequestParts) => new KeyValues(sound, parts);
  const replica = await Replica.open(sound, machine().ports, { directory: '/n1', kek: null, requests });
  const put = async (value: string) => {
    const index = raftIndex(replica.last + 1n);
    const payload = encodePut({ key: text('k'), value: text(value) });
    const data = encodeProposal({ id: proposalId(index), payload });
    await replica.append([{ index, term: 1n, type: 'normal', data }]);
    replica.commit(index);
    await replica.apply();
  };
  await put('at the snapshot');
  const { values } = await replica.takeInParts();
  await put('later');
  const stored: Uint8Array[] = [];
  for await (const page of values?.pages ?? []) stored.push(...page.map(([, value]) => value));
  t.regex(Buffer.concat(stored).toString(), /at the snapshot$/);
});
