/** A group that lasts: changes that would end it, members that differ, callers that leave, and a log that others still need. */
import test from 'ava';
import { Refusal } from '../../../src/base/errors.js';
import type { RaftIndex } from '../../../src/base/ids.js';
import type { LogEntry } from '../../../src/base/log-entry.js';
import { LogSize } from '../../../src/group/log-size.js';
import { TestGroup, text } from '../../support/groups.js';

const refusedAs = (reason: string) => (error: unknown): boolean => error instanceof Refusal && error.reason === reason;

test('the last voter stays, and so does one without whom no majority would be there', async (t) => {
  const group = await TestGroup.start();
  const leader = await group.leader();
  const [one = '', other = ''] = group.names.filter((name) => name !== leader);
  await group.put(leader, 'k', 'v');
  group.kill(one);
  // As long as the leader may take it for one that answers late.
  await group.until(() => group.node(leader).progress.some(({ raftId, reached }) => raftId === one && !reached));
  const refused = await t.throwsAsync(group.change(leader, 'remove', other), { instanceOf: Refusal });
  t.regex(refused?.message ?? '', new RegExp(`^no-majority: .*${one} cannot be reached`));
  await group.change(leader, 'remove', one);
  await group.change(leader, 'remove', other);
  t.deepEqual(group.node(leader).members.members.map(({ raftId }) => raftId), [leader]);
  t.true(refusedAs('no-majority')(await t.throwsAsync(group.change(leader, 'remove', leader))));
  t.is(await group.read(leader, 'k'), 'v');
  await group.close();
});

test('a new leader removes no member until it knows who answers', async (t) => {
  const group = await TestGroup.start();
  const gone = await group.leader();
  group.kill(gone);
  const leader = await group.leader();
  const other = group.names.find((name) => name !== leader && name !== gone) ?? '';
  const refused = await t.throwsAsync(group.change(leader, 'remove', other), { instanceOf: Refusal });
  t.regex(refused?.message ?? '', new RegExp(`^no-majority: .*${gone} cannot be reached`));
  await group.put(leader, 'k', 'v');
  await group.close();
});

test('a transfer to a member that does not answer ends, and the leader goes on', async (t) => {
  const group = await TestGroup.start();
  const leader = await group.leader();
  const silent = group.names.find((name) => name !== leader) ?? '';
  group.cut(silent, true);
  t.true(refusedAs('member-unreachable')(await t.throwsAsync(group.change(leader, 'transfer', silent))));
  t.is(group.node(leader).standing.role, 'leader');
  await group.put(leader, 'k', 'v');
  await group.close();
});

test('a write waits for its own entry, also where another one got its place meanwhile', async (t) => {
  const group = await TestGroup.start();
  const first = await group.leader();
  await group.put(first, 'k', 'v');
  // Four writes have their places at a leader whose messages reach no other member.
  group.cut(first, true);
  const told: string[] = [];
  const leaves = new AbortController();
  const write = (name: string, gone?: AbortSignal): Promise<void> => group.node(first).put({ key: text(name), value: text(name) }, gone)
    .then(() => { told.push(`${name} is stored`); }, (error: unknown) => { told.push(`${name}: ${error instanceof Refusal ? error.reason : String(error)}`); });
  const old = ['old1', 'old2', 'old3'].map((name) => write(name));
  const left = write('old4', leaves.signal);
  const others = group.names.filter((name) => name !== first);
  await group.until(() => others.some((name) => group.node(name).standing.role === 'leader') && group.node(first).standing.role === 'follower');
  const second = others.find((name) => group.node(name).standing.role === 'leader') ?? '';
  // The first one comes back, and leads again when two of the places have other entries. The new writes get the next ones.
  group.cut(first, false);
  await group.until(() => group.node(first).standing.leader === second);
  await group.change(second, 'transfer', first);
  const next = ['new1', 'new2', 'new3'].map((name) => write(name));
  // They have their places when the queue has come to them.
  await new Promise((resolve) => { setImmediate(resolve); });
  leaves.abort(new Error('its caller has left'));
  await group.during(Promise.all([...old, left, ...next]));
  t.deepEqual(told.sort(), ['new1 is stored', 'new2 is stored', 'new3 is stored', 'old1: not-leader', 'old2: not-leader', 'old3: not-leader', 'old4: Error: its caller has left']);
  await group.close();
});

test('a member that has applied something else than its leader stops, and says what to do', async (t) => {
  const group = await TestGroup.start();
  const leader = await group.leader();
  const [one = '', other = ''] = group.names.filter((name) => name !== leader);
  await group.put(leader, 'k', 'v');
  t.is(await group.read(one, 'k'), 'v');
  const { digest } = group.node(leader);
  if (digest === null) return t.fail('a leader has a digest');
  t.is(group.node(one).digest, null);
  const wrong = { index: digest.index, digest: Uint8Array.from(digest.digest, (byte) => byte ^ 1) };
  group.node(one).compare(leader, digest);
  group.node(one).compare(other, wrong);
  await group.put(leader, 'k', 'all go on');
  t.is(await group.read(one, 'k'), 'all go on');
  // Also of an entry that comes later.
  group.node(one).compare(leader, { ...wrong, index: digest.index + 2n as RaftIndex });
  await group.put(leader, 'k', 'one stops here');
  const halted = await group.during(group.node(one).halted);
  t.regex(halted.message, /^state-differs: .*Replace this member/);
  await group.put(leader, 'k', 'the others go on');
  t.is(await group.read(other, 'k'), 'the others go on');
  await group.close();
});

test('a log is cut off by its bytes, and no further than a member needs that takes entries', (t) => {
  const at = (index: number): RaftIndex => BigInt(index) as RaftIndex;
  const entry = (index: number, bytes: number): LogEntry => ({ index: at(index), term: 1n, type: 'normal', data: new Uint8Array(bytes) });
  const size = new LogSize(at(0), null);
  const big = 1 << 20;
  for (let index = 1; index <= 64; index += 1) size.add([entry(index, big - 1_000)]);
  t.is(size.due(at(64), []), null);
  size.add([entry(65, big)]);
  t.is(size.due(at(65), []), at(34));
  t.is(size.due(at(65), [{ has: 65n }, { has: 12n }]), at(12));
  t.is(size.due(at(20), []), at(20));
  t.true(size.near(at(60)));
  t.false(size.near(at(50)));
  // What stood at a place and above is gone.
  size.add([entry(30, 10)]);
  t.is(size.due(at(30), []), null);
  size.cut(at(20), at(30));
  t.false(size.near(at(19)));
  // A member that never comes to the end does not hold the log for ever.
  for (let index = 31; index < 1_000; index += 1) size.add([entry(index, big)]);
  t.true((size.due(at(999), [{ has: 20n }]) ?? 0n) > 400n);
});
