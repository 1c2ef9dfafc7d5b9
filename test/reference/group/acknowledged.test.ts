/** What a group acknowledges is true: writes, membership changes, reads and compactions, each under the fault that broke it. */
import test from 'ava';
import type { Refusal } from '../../../src/base/errors.js';
import { deriveNodeId } from '../../../src/base/ids.js';
import { fieldsOf } from '../../../src/ports/protobuf.js';
import { isMisplacedAppend } from '../../../src/ports/raft-core-message.js';
import { wrapped } from '../../support/replica-logs.js';
import { proposer, TestGroup, text } from '../../support/groups.js';

const never = new AbortController().signal;
const field = (message: Uint8Array, wanted: number) => [...fieldsOf(message)].find(({ number }) => number === wanted)?.value ?? 0n;
const [FROM, COMMIT] = [3, 8];

/** A group with one write that all have. The first name is that of the leader. */
async function started(...args: Parameters<typeof TestGroup.start>) {
  const group = await TestGroup.start(...args);
  const leader = await group.leader();
  await group.wait(200);
  const last = await group.put(leader, 'k', 'old');
  await group.wait(200);
  const [second = '', third = ''] = group.names.filter((name) => name !== leader);
  return { group, leader, second, third, last };
}

test('a leader sends no append with a wrong previous index, and acknowledges nothing in a partition', async (t) => {
  const { group, leader, second, third } = await started();
  const node = group.node(leader);
  const put = (key: string) => node.put({ key: text(key), value: text('v') });
  const held: Uint8Array[] = [];
  let misplaced = 0;
  group.loses(third, (message) => (misplaced += Number(isMisplacedAppend(message))) < 0);
  group.loses(leader, (message) => held.push(message) > 0);
  const early = ['a', 'b', 'c'].map(put);
  await group.wait(30);
  group.loses(leader, () => false);
  // In one turn: a client writes, one follower's response commits, and a call to the other one fails.
  early.push(put('d'));
  for (const message of held) if (field(message, FROM) === deriveNodeId(second)) node.receive(message);
  node.unreached(deriveNodeId(third));
  const last = (await group.during(Promise.all(early))).at(-1);
  await group.wait(300);
  t.is(misplaced, 0);
  t.is(node.progress.find(({ raftId }) => raftId === third)?.has as bigint | undefined, last);
  group.cut(leader, true);
  let acknowledged = false;
  put('only here').then(() => { acknowledged = true; }, () => {});
  await group.wait(500);
  t.false(acknowledged);
});

test('a follower drops such an append of an earlier version, and a leader a response beyond its log', async (t) => {
  const { group, leader, second, last } = await started();
  const { term } = group.node(leader).standing;
  const varint = (value: bigint): number[] => value < 128n ? [Number(value)] : [Number(value & 127n) | 128, ...varint(value >> 7n)];
  const head = (type: bigint, to: string, from: string) =>
    [type, deriveNodeId(to), deriveNodeId(from), term].flatMap((value, at) => [at + 1 << 3, ...varint(value)]);
  const responses: unknown[] = [];
  group.loses(leader, (message) => field(message, 1) === 4n && responses.push(field(message, 6)) > 0);
  // The entry `last`, as the one after `last`.
  const entry = [0x3a, 4, 0x10, Number(term), 0x18, Number(last)];
  group.node(second).receive(Uint8Array.from([...head(3n, second, leader), 0x28, Number(term), 0x30, Number(last), ...entry]));
  await group.wait(50);
  t.deepEqual(responses, []);
  group.node(leader).receive(Uint8Array.from([...head(4n, leader, second), 0x30, Number(last) + 3]));
  t.is(group.node(leader).progress.find(({ raftId }) => raftId === second)?.has as bigint | undefined, last);
});

for (const [what, longestLog, told] of [['entry', 2_000, /^not-leader: .*another leader/], ['snapshot', 4, /a snapshot in its place/]] as const) {
  test(`a membership change fails if a new leader puts its own ${what} there`, async (t) => {
    const { group, leader, second } = await started(undefined, { longestLog });
    group.cut(leader, true);
    const change = group.node(leader).changeMember('remove', second, never).then(() => null, (error: Error) => error);
    await group.until(() => group.up.some(({ name, standing }) => name !== leader && standing.role === 'leader'));
    await group.wait(2_500);
    for (let nth = 0; nth < 40; nth += 1) await group.put(await group.leader(), 'k', 'new');
    group.cut(leader, false);
    const error = await group.during(change);
    t.regex(error?.message ?? 'it reports success', told);
    t.is(error?.name, what === 'entry' ? 'Refusal' : 'FateUnknown');
    for (const { members } of group.up) t.is(members.members.length, 3);
  });
}

test('a partitioned leader does not report that there is nothing to change', async (t) => {
  const { group, leader, second } = await started();
  group.cut(leader, true);
  let done = false;
  group.node(leader).changeMember('promote', second, never).then(() => { done = true; }, () => {});
  await group.wait(3_000);
  t.false(done);
});

test('a follower that has just become the only member returns no stale value', async (t) => {
  const { group, leader, second, last } = await started(['n1', 'n2']);
  await group.wait(1_500);
  // It hears that the removal is committed, and of no later entry.
  group.loses(second, (message) => (field(message, COMMIT) as bigint) > last + 1n);
  const held: Uint8Array[] = [];
  group.loses(leader, (message) => held.push(message) > 0);
  group.node(leader).changeMember('remove', leader, never).catch(() => {});
  await group.wait(20);
  const put = group.node(leader).put({ key: text('k'), value: text('new') });
  await group.wait(20);
  for (const message of held) group.node(leader).receive(message);
  await group.during(put);
  await group.until(() => group.node(second).alone);
  t.deepEqual(group.node(second).get(text('k')), text('old'));
  t.is(await group.read(second, 'k'), 'new');
});

test('a killed leader that alone has acknowledged writes stops when it returns', async (t) => {
  const { group, leader, second, third } = await started();
  await group.stop(third);
  await group.stop(second);
  const older = group.disks(second);
  await group.open(second);
  await group.put(leader, 'k', 'acknowledged');
  group.kill(leader);
  group.kill(second);
  group.restore(second, older);
  for (const name of [second, third]) await group.open(name);
  await group.put(await group.leader(), 'other', 'v');
  const why = await Promise.race([(await group.open(leader)).halted, group.wait(5_000)]);
  t.regex(why?.message ?? 'it follows', /^state-differs: term of the entry/);
});

for (const when of ['snapshot', 'compaction']) {
  test(`a member halts if its store fails during a ${when}`, async (t) => {
    const { group, leader, second } = await started();
    if (when === 'snapshot') {
      group.cut(second, true);
      await group.put(leader, 'k', 'new');
    }
    // After this, a second compaction has no log to cut, and only writes the files.
    await group.during(group.node(when === 'snapshot' ? leader : second).compact());
    group.fillDisk(second);
    if (when === 'snapshot') group.cut(second, false);
    else await t.throwsAsync(group.during(group.node(second).compact()));
    const why = await Promise.race([group.node(second).halted, group.wait(5_000)]);
    t.like(why ?? {}, { reason: 'store-failure', got: 'ENOSPC' });
  });
}

test('a leader reports a member that answers, lacks entries, and takes none', async (t) => {
  const { group, leader, second } = await started();
  const stalled = () => group.node(leader).progress.filter((one) => one.stalled).map(({ raftId, reached }) => [raftId, reached]);
  await group.wait(6_000);
  group.loses(second, (message) => field(message, 1) === 3n);
  await group.put(leader, 'k', 'new');
  await group.wait(2_000);
  t.deepEqual(stalled(), []);
  await group.wait(4_000);
  t.deepEqual(stalled(), [[second, true]]);
  group.loses(second, () => false);
  await group.wait(500);
  t.deepEqual(stalled(), []);
});

test('put ends with its signal, also while the writer registers', async (t) => {
  const { group, leader, second } = await started();
  await group.bootstrap(leader);
  await group.wait(200);
  t.is((await group.ask(leader, 'EnableRaftEnvelope', proposer(leader))).code, 'OK');
  await group.change(leader, 'transfer', second);
  await group.wait(500);
  group.cut(second, true);
  const gone = new AbortController();
  const put = group.node(second).put({ key: text('k'), value: text('v') }, gone.signal).catch((error: unknown) => error);
  await group.wait(200);
  gone.abort('the caller has left');
  t.is(await Promise.race([put, group.wait(100)]), 'the caller has left');
});

test('compact waits until the member has applied an overwrite, and is refused if it cannot', async (t) => {
  const { group, leader, second } = await started();
  group.cut(second, true);
  await group.put(leader, 'k', 'new');
  const refused = await t.throwsAsync<Refusal>(group.during(group.node(second).compact()));
  t.regex(refused?.message ?? '', /has not caught up .* Nothing was compacted/);
  group.cut(second, false);
  await group.during(group.node(second).compact());
  t.deepEqual(group.node(second).get(text('k')), text('new'));
});

test('a refused cutover says that a member lags, or that it has no KEK', async (t) => {
  const { group, leader, second } = await started();
  await group.stop(second);
  await group.open(second, { kek: null });
  await t.throwsAsync(group.bootstrap(leader), { message: new RegExp(`member ${second}: .* got one without a KEK`) });
  await group.stop(second);
  await group.open(second);
  group.loses(second, (message) => field(message, 1) === 3n);
  await group.bootstrap(leader);
  const answer = await group.ask(leader, 'EnableRaftEnvelope', proposer(leader));
  t.regex(answer.is === 'refusal' ? answer.message : '', new RegExp(`member ${second}: .* got one that lags: .* up to \\d+`));
});

test('a member that installs a snapshot has a key that was active only while it was away', async (t) => {
  const { group, leader, second } = await started();
  await group.bootstrap(leader);
  await group.wait(200);
  t.is((await group.ask(leader, 'EnableStorageEnvelope', proposer(leader))).code, 'OK');
  await group.wait(200);
  await group.stop(second);
  for (const id of [9, 7]) {
    const rotation = { purpose: 1, newDekId: id, wrappedNewDek: wrapped(id), ...proposer(leader) } as const;
    const answer = await group.ask(leader, 'RotateDEK', rotation);
    t.is(answer.is === 'refusal' ? answer.message : answer.code, 'OK');
    await group.put(leader, `under ${id}`, 'v');
  }
  await group.during(group.node(leader).compact());
  await group.open(second);
  t.is(await group.read(second, 'under 9'), 'v');
});

test('a new leader whose quorum needs a member that lacks a snapshot and a key commits again', async (t) => {
  const { group, leader, second, third } = await started();
  await group.bootstrap(leader);
  await group.wait(200);
  await group.stop(second);
  const rotation = { purpose: 1, newDekId: 9, wrappedNewDek: wrapped(9), ...proposer(leader) } as const;
  t.is((await group.ask(leader, 'RotateDEK', rotation)).code, 'OK');
  await group.put(leader, 'k', 'new');
  await group.wait(200);
  await group.during(group.node(third).compact());
  group.kill(leader);
  await group.open(second);
  await group.wait(8_000);
  t.deepEqual(group.node(second).get(text('k')), text('new'));
  await group.put(third, 'k', 'later');
  t.is(await group.read(second, 'k'), 'later');
});
