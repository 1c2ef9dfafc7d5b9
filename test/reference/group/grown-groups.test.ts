/** Groups that grew from one node: their first members begin with a membership that is out of date. */
import test from 'ava';
import { commitRow } from '../../../src/group/core-start.js';
import { TestGroup, text } from '../../support/groups.js';

for (const [keepsCommit, what] of [[true, 'its state'], [false, 'its state without a stored commit index']] as const) {
  test(`the first member rebuilds ${what}, and does not elect itself`, async (t) => {
    const group = await TestGroup.grown();
    await group.put('n1', 'k', 'old');
    await group.wait(200);
    await group.stop('n1');
    const leader = await group.leader();
    await group.put(leader, 'k', 'new');
    await group.loseState('n1', keepsCommit);
    // Without a word of the others, it has only its own log to go by.
    group.cut('n1', true);
    const founder = await group.open('n1');
    for (let looks = 0; looks < 30; looks += 1) {
      await group.wait(100);
      t.is(founder.standing.role, 'follower');
    }
    group.cut('n1', false);
    t.is(await group.read('n1', 'k'), 'new');
    t.is(founder.members.members.length, 3);
  });
}

/** n1, which has just removed the others. They have stopped. */
async function shrunk() {
  const group = await TestGroup.grown();
  await group.put('n1', 'k', 'v');
  for (const name of ['n3', 'n2']) {
    await group.change('n1', 'remove', name);
    await group.stop(name);
  }
  return group;
}

test('the last member of a group that shrank leads after a power loss and a rebuild of its state', async (t) => {
  const group = await shrunk();
  group.kill('n1', 'power');
  await group.loseState('n1', true);
  const node = await group.open('n1');
  await group.wait(4_000);
  t.deepEqual([node.standing.role, node.get(text('k'))], ['leader', text('v')]);
});

test('one start gives such a member of an earlier version the commit index that a rebuild needs', async (t) => {
  const group = await shrunk();
  await group.stop('n1');
  const log = await group.store('n1');
  await log.batch([{ key: commitRow(0n).key, value: null }], { sync: false });
  await log.close();
  await group.open('n1');
  await group.stop('n1');
  await group.loseState('n1', true);
  const node = await group.open('n1');
  await group.wait(4_000);
  t.deepEqual([node.standing.role, node.get(text('k'))], ['leader', text('v')]);
});

test('a killed first member that alone has acknowledged writes stops when it returns', async (t) => {
  const group = await TestGroup.grown();
  for (const name of ['n3', 'n2']) await group.stop(name);
  const older = group.disks('n2');
  await group.open('n2');
  await group.put('n1', 'k', 'acknowledged');
  for (const name of ['n1', 'n2']) group.kill(name);
  await group.wait(100);
  group.restore('n2', older);
  for (const name of ['n2', 'n3']) await group.open(name);
  await group.put(await group.leader(), 'other', 'v');
  const why = await Promise.race([(await group.open('n1')).halted, group.wait(5_000)]);
  t.regex(why?.message ?? 'it follows', /^state-differs: term of the entry/);
});
