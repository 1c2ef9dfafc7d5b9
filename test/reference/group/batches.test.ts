/** The writes of one turn share a Raft message, and each entry still has the form that its own index asks for. */
import test from 'ava';
import { decodeProposal } from '../../../src/base/proposal-envelope.js';
import { ReplicaLog } from '../../../src/base/replica-log.js';
import { splitMessage } from '../../../src/group/group-id-formats.js';
import { leaderMessage } from '../../../src/ports/raft-core-message.js';
import { proposer, TestGroup, text } from '../../support/groups.js';

const ENCRYPTED = 1;

/** A group with keys, and the indexes of the entries in each append that one follower gets from now on. */
async function watched() {
  const group = await TestGroup.start();
  const leader = await group.leader();
  await group.bootstrap(leader);
  await group.wait(200);
  const [follower = '', other = ''] = group.names.filter((name) => name !== leader);
  const appends: bigint[][] = [];
  group.loses(follower, (bytes) => {
    const entries = leaderMessage(splitMessage(bytes).message)?.entries() ?? [];
    if (entries.length > 0) appends.push(entries.map(({ index }) => index));
    return false;
  });
  const put = (key: string, bytes = 1) => group.node(leader).put({ key: text(key), value: new Uint8Array(bytes) });
  return { group, leader, follower, other, appends, put };
}

test('the writes of one turn reach a follower in one message, or in as few as their size allows', async (t) => {
  const { group, appends, put } = await watched();
  const small = await group.during(Promise.all(Array.from({ length: 16 }, (_, nth) => put(`k${nth}`))));
  t.deepEqual(appends.splice(0), [small]);
  const large = await group.during(Promise.all(Array.from({ length: 4 }, (_, nth) => put(`k${nth}`, 200_000))));
  t.deepEqual(appends, [large.slice(0, 2), large.slice(2)]);
});

test('in a batch with the cutover entry, writes before it are plaintext, and none follows it', async (t) => {
  const { group, leader, follower, other, appends, put } = await watched();
  // The follower gets no entries until the cutover entry is appended, and then all of them in one message.
  const [early, late] = [['a', 'b', 'c'], ['d', 'e', 'f']];
  const node = group.node(follower);
  const receive = node.receive.bind(node);
  const hasEntries = (bytes: Uint8Array) => (leaderMessage(splitMessage(bytes).message)?.entries().length ?? 0) > 0;
  node.receive = (bytes) => { if (!hasEntries(bytes)) receive(bytes); };
  const before = await group.during(Promise.all(early.map((key) => put(key))));
  group.loses(other, hasEntries);
  const call = group.node(leader).admin('EnableRaftEnvelope', proposer(leader), new AbortController().signal);
  await group.wait(300);
  const waiting = Promise.all(late.map((key) => put(key)));
  await group.wait(300);
  appends.length = 0;
  node.receive = receive;
  const [answer, after] = await group.during(Promise.all([call, waiting]));
  const cutover = answer.is === 'response' ? answer.response.appliedIndex : t.fail(answer.message);
  t.deepEqual(appends.find((indexes) => indexes.includes(cutover)), [...before, cutover]);
  t.deepEqual(appends.at(-1), after);

  for (const key of [...early, ...late]) t.is(await group.read(follower, key), '\0');
  await group.stop(follower);
  const log = await ReplicaLog.open(await group.store(follower));
  const encrypted: bigint[] = [];
  for await (const entries of log.entries(log.first, log.last)) {
    for (const { index, data } of entries) {
      if (data.length > 0 && decodeProposal(data).payload[0] === ENCRYPTED) encrypted.push(index);
    }
  }
  t.deepEqual(encrypted, Array.from({ length: Number(log.last - cutover) }, (_, nth) => cutover + 1n + BigInt(nth)));
  t.true(after.every((index) => encrypted.includes(index)));
});
