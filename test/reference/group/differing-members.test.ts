/** A member that differs from its leader: it stops at the first contact, and no write is confirmed that only the leader has. */
import test, { type ExecutionContext } from 'ava';
import type { RaftIndex } from '../../../src/base/ids.js';
import { LogTerms } from '../../../src/group/log-terms.js';
import { leaderMessage, type LogPoint } from '../../../src/ports/raft-core-message.js';
import type { StoreChange } from '../../../src/ports/store.js';
import { TestGroup } from '../../support/groups.js';

/** Some writes of n1 and n2 are lost: n2 gets its older disk back, and leads n3 without them. n1, which alone has them, is down. */
async function withLostWrites(t: ExecutionContext, compacts = false): Promise<TestGroup> {
  const group = await TestGroup.start();
  const leader = await group.leader();
  if (leader !== 'n1') await group.change(leader, 'transfer', 'n1');
  await group.put('n1', 'all', 'have it');
  for (const name of ['n2', 'n3']) t.is(await group.read(name, 'all'), 'have it');
  await group.stop('n3');
  await group.stop('n2');
  const older = group.disks('n2');
  await group.open('n2');
  for (let nth = 0; nth < 6; nth += 1) await group.put('n1', `lost ${nth}`, 'v');
  t.is(await group.read('n2', 'lost 5'), 'v');
  if (compacts) await group.during(group.node('n1').compact());
  await group.stop('n1');
  await group.stop('n2');
  group.restore('n2', older);
  await group.open('n2');
  await group.open('n3');
  return group;
}

/** n1 comes back, and the only other member that could confirm a write is away. */
async function comesBack(t: ExecutionContext, group: TestGroup): Promise<void> {
  const leader = await group.leader();
  const other = leader === 'n2' ? 'n3' : 'n2';
  await group.put(leader, 'new', 'v');
  t.is(await group.read(other, 'new'), 'v');
  group.kill(other);
  const back = await group.open('n1');
  const confirmed: string[] = [];
  for (const key of ['a', 'b', 'c']) void group.node(leader).put({ key: Buffer.from(key), value: Buffer.from('v') }).then(() => { confirmed.push(key); }, () => {});
  const why = await Promise.race([group.during(back.halted), group.until(() => confirmed.length > 0).then(() => null)]);
  t.deepEqual(confirmed, [], 'only the leader has these');
  t.regex(why?.message ?? '', /^state-differs: term of the entry at \d+: expected \d+, as on the leader n[23], got \d+ .*Replace this member/);
}

for (const [title, compacts] of [['', false], [', also when it has cut them off', true]] as const) {
  test(`a member with entries that the others have lost stops before it answers for new ones${title}`, async (t) => {
    const group = await withLostWrites(t, compacts);
    await comesBack(t, group);
    await group.close();
  });
}

test('a member with an older disk stops when its leader knows of more that it has confirmed', async (t) => {
  const group = await TestGroup.start();
  const leader = await group.leader();
  const other = group.names.find((name) => name !== leader) ?? '';
  await group.put(leader, 'k', 'v');
  await group.stop(other);
  const older = group.disks(other);
  await group.open(other);
  await group.put(leader, 'k', 'newer');
  t.is(await group.read(other, 'k'), 'newer');
  await group.stop(other);
  group.restore(other, older);
  const { message } = await group.during((await group.open(other)).halted);
  t.regex(message, /^state-differs: log: expected all that this member has confirmed, got less .*Replace this member/);
  await group.close();
});

test('a member that differs answers no read, also while no entries of its leader reach it', async (t) => {
  const group = await withLostWrites(t);
  await group.put(await group.leader(), 'all', 'newer');
  group.loses('n1', (message) => (leaderMessage(message)?.entries().length ?? 0) > 0);
  const back = await group.open('n1');
  const why = await t.throwsAsync(group.read('n1', 'all'));
  t.regex(why?.message ?? '', /^state-differs: term of the entry at \d+/);
  t.is((await back.halted).message, why?.message ?? '');
  await group.close();
});

test('a member with an older disk applies none of its entries that the leader has replaced', async (t) => {
  const group = await TestGroup.start();
  const first = await group.leader();
  await group.put(first, 'k', 'confirmed');
  group.cut(first, true);
  for (let nth = 0; nth < 6; nth += 1) group.node(first).put({ key: Buffer.from('k'), value: Buffer.from('never confirmed') }).catch(() => {});
  await group.until(() => group.node(first).standing.role !== 'leader');
  await group.stop(first);
  const older = group.disks(first);
  group.cut(first, false);
  await group.open(first);
  await group.put(await group.leader(), 'other', 'v');
  t.is(await group.read(first, 'k'), 'confirmed');
  await group.stop(first);
  group.restore(first, older);
  const back = await group.open(first);
  const before = back.standing.applied;
  const why = await Promise.race([back.halted, group.until(() => back.standing.applied > before).then(() => null)]);
  t.regex(why?.message ?? 'it has applied them', /^state-differs: log: expected all that this member has confirmed, got less/);
  await group.close();
});

const at = (index: bigint, term: bigint): LogPoint => ({ index, term });
/** A log that begins after an entry, and what is kept beside it. */
const log = (base: bigint, baseTerm: bigint, row: StoreChange | null = null): ConstructorParameters<typeof LogTerms>[0] =>
  ({ base: base as RaftIndex, baseTerm, beside: (key) => row !== null && Buffer.compare(key, row.key) === 0 ? row.value : null });
/** The first entry of a message that differs; null: none does. */
const differs = (terms: LogTerms, commit: bigint, after: LogPoint, ...entries: readonly LogPoint[]): string | null =>
  terms.differing({ from: 1n, term: 9n, after, entries: () => entries }, commit, 'n1')?.field.replace('term of the entry at ', '') ?? null;

test('committed entries are compared by their terms, and later ones may differ', (t) => {
  const terms = new LogTerms(log(0n, 0n), [at(1n, 1n), at(4n, 2n), at(8n, 5n)]);
  t.is(differs(terms, 9n, at(3n, 1n), at(4n, 2n), at(5n, 2n), at(8n, 5n)), null);
  t.is(differs(terms, 9n, at(0n, 0n), at(1n, 1n)), null);
  t.is(differs(terms, 9n, at(3n, 2n)), '3');
  t.is(differs(terms, 9n, at(3n, 1n), at(4n, 3n)), '4');
  t.is(differs(terms, 3n, at(3n, 1n), at(4n, 3n)), null);
  // Entries of another leader take the place of those from 5 on.
  terms.appended([at(5n, 6n), at(6n, 6n)]);
  t.is(differs(terms, 6n, at(4n, 2n), at(5n, 6n), at(6n, 6n)), null);
  t.is(differs(terms, 6n, at(4n, 2n), at(5n, 2n)), '5');
  // A snapshot does not say where earlier terms began.
  terms.installed(at(20n, 7n));
  t.is(differs(terms, 20n, at(19n, 3n), at(20n, 7n)), null);
  t.is(differs(terms, 20n, at(20n, 8n)), '20');
});

test('the terms of entries that were cut off stay known, as far as the kept row goes', (t) => {
  const row = new LogTerms(log(0n, 0n), [at(1n, 1n), at(4n, 2n), at(8n, 5n)]).row(9n);
  const cut = new LogTerms(log(6n, 2n, row), [at(7n, 2n), at(8n, 5n)]);
  t.is(differs(cut, 9n, at(2n, 1n), at(5n, 2n), at(7n, 2n), at(8n, 5n)), null);
  t.is(differs(cut, 9n, at(2n, 2n)), '2');
  t.is(differs(cut, 9n, at(7n, 1n)), '7');
  // The process died between the two steps of a cut: the row is there, and so are the entries. They were replaced since.
  t.is(differs(new LogTerms(log(0n, 0n, row), [at(1n, 1n), at(4n, 3n)]), 9n, at(4n, 3n), at(8n, 3n)), null);
  // A released version has cut off more, or taken a snapshot, and knows nothing of the row.
  t.is(differs(new LogTerms(log(12n, 6n, row), []), 12n, at(4n, 3n), at(12n, 6n)), null);
  t.is(differs(new LogTerms(log(8n, 6n, row), []), 8n, at(4n, 3n), at(8n, 6n)), null);
  t.is(differs(new LogTerms(log(8n, 5n), []), 8n, at(4n, 3n), at(8n, 7n)), '8');
});
