/** A group that is added to a running cluster is founded once, by voters that exist. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import test, { type ExecutionContext } from 'ava';
import { openLevelStore } from '../../../src/ports/store-level.js';
import { addressText } from '../../../src/server/listen.js';
import { addVoter, changeSoon, enter, kek, Members, put, until } from '../../support/running-members.js';
import { COMMAND } from '../../tools/kills/process.js';

const THREE = ['n1', 'n2', 'n3'];
const others = (name: string): string[] => THREE.filter((other) => other !== name);

/** The voters of a group, as a member sees them. */
function votersAt(members: Members, name: string, group = 'b'): string[] {
  const all = members.nodes.get(name)?.groups.get(group)?.members.members ?? [];
  return all.filter(({ learner }) => !learner).map(({ raftId }) => raftId).sort();
}

const settled = (members: Members, names: readonly string[]): Promise<void> =>
  until('all know the voters', () => names.every((name) => votersAt(members, name, 'a').join() === names.join()));

/** Three members, of which n1 began alone. */
async function grown(t: ExecutionContext, folder: string): Promise<Members> {
  const members = await Members.of(t, folder, THREE);
  await members.start('n1', []);
  for (const name of others('n1')) await enter(members, name, 'n1');
  await settled(members, THREE);
  return members;
}

/** n1, n2 and n3 found the cluster, and n4 and n5 replace the first two. */
async function replaced(t: ExecutionContext, folder: string): Promise<Members> {
  const members = await Members.of(t, folder, [...THREE, 'n4', 'n5']);
  await Promise.all(THREE.map((name) => members.start(name, others(name))));
  for (const name of ['n4', 'n5']) await enter(members, name, 'n3');
  const client = members.client('n3', 'n4', 'n5');
  for (const name of ['n1', 'n2']) await changeSoon(client, 'remove', name);
  client.close();
  await settled(members, ['n3', 'n4', 'n5']);
  await members.close('n1', 'n2');
  return members;
}

async function addGroup(members: Members, name: string, peers: readonly string[], joins = false): Promise<void> {
  await members.close(name);
  await members.start(name, peers, { groups: 2, joins });
}

async function write(members: Members, key: string, ...names: readonly string[]): Promise<void> {
  const client = members.clientOf('b', ...names);
  await put(client, key).finally(() => client.close());
}

const hasKey = async (members: Members, name: string, key: string): Promise<boolean> =>
  await members.nodes.get(name)?.groups.get('b')?.read(Buffer.from(key)) != null;

test.serial('after two members were replaced, the same commands add a group that takes writes', async (t) => {
  const members = await replaced(t, 'replaced');
  await addGroup(members, 'n3', others('n3'));
  t.deepEqual(votersAt(members, 'n3'), ['n3', 'n4', 'n5']);
  // The addresses outlast a restart, although no flag has them.
  await addGroup(members, 'n3', others('n3'));
  t.deepEqual(votersAt(members, 'n3'), ['n3', 'n4', 'n5']);
  for (const name of ['n4', 'n5']) await addGroup(members, name, ['n3'], true);
  await write(members, 'k', 'n3');
  for (const name of ['n3', 'n4', 'n5']) t.true(await hasKey(members, name, 'k'), name);
});

test.serial('a start that crashed while it created the group does not fall back on the flags', async (t) => {
  const members = await grown(t, 'crashed');
  await addGroup(members, 'n1', []);
  const directory = join(members.data('n2'), 'groups/b');
  mkdirSync(directory, { recursive: true });
  await (await openLevelStore(join(directory, 'log'))).close();
  await addGroup(members, 'n2', others('n2'));
  t.deepEqual(votersAt(members, 'n2'), ['n1']);
});

test.serial('a group that one member began alone is not founded again, and keeps its write', async (t) => {
  const members = await grown(t, 'split');
  await addGroup(members, 'n1', []);
  await write(members, 'first', 'n1');
  for (const name of others('n1')) await addGroup(members, name, others(name));
  t.deepEqual(THREE.map((name) => votersAt(members, name)), [['n1'], ['n1'], ['n1']]);
  t.true(members.logged.includes('group b exists already, without n2: "cutcheck admin add-member" adds it'));
  for (const name of others('n1')) await addVoter(members, name, members.clientOf('b', 'n1'));
  await write(members, 'second', 'n3');
  for (const name of THREE) t.true(await hasKey(members, name, 'first'), name);
});

test('while a member that may have the group is down, the start creates nothing and prints a command', async (t) => {
  const members = await grown(t, 'founder-down');
  await addGroup(members, 'n1', []);
  await members.close('n1', 'n2');
  const args = [
    'node', '--data', members.data('n2'), '--kek', kek, '--id', 'n2', '--listen', addressText(members.at('n2')),
    ...others('n2').flatMap((name) => ['--peer', `${name}=${addressText(members.at(name))}`]),
  ];
  const child = spawn(process.execPath, [COMMAND, ...args, '--groups', '2'], { stdio: ['ignore', 'pipe', 'pipe'] });
  child.stdout.once('data', () => child.kill());
  const [said, [code]] = await Promise.all([text(child.stderr), once(child, 'close') as Promise<[number]>]);
  t.is(code, 1);
  t.regex(said, /did not start: group b was not added: n1 at \S+ may have it already, and does not answer/);
  t.true(said.endsWith(`: cutcheck ${args.join(' ')}\n`), said);
  t.false(existsSync(join(members.data('n2'), 'groups')));
  t.deepEqual([...(await members.start('n2', others('n2'))).groups.keys()], ['a']);
});

test.serial('members that all restart at once add a group', async (t) => {
  const members = await grown(t, 'at-once');
  await members.close(...THREE);
  await Promise.all(THREE.map((name) => members.start(name, others(name), { groups: 2 })));
  t.deepEqual(THREE.map((name) => votersAt(members, name)), [THREE, THREE, THREE]);
  await write(members, 'k', 'n1');

  await members.close(...THREE);
  const joining = others('n1').map((name) => members.start(name, ['n1'], { groups: 3, joins: true }));
  await Promise.all([members.start('n1', [], { groups: 3 }), ...joining]);
  t.deepEqual(THREE.map((name) => votersAt(members, name, 'c')), [['n1'], ['n1'], ['n1']]);
});

for (const [how, peers] of [['alone', []], ['with all voters', others('n2')]] as const) {
  test(`if n1 begins a group alone while n2 begins it ${how}, it is not founded twice`, async (t) => {
    const members = await grown(t, `race-${peers.length}`);
    await members.close('n1', 'n2');
    await Promise.allSettled([members.start('n1', [], { groups: 2 }), members.start('n2', peers, { groups: 2 })]);
    const founded = new Set(['n1', 'n2'].map((name) => votersAt(members, name).join()));
    founded.delete('');
    t.true(founded.size <= 1, [...founded].join(' and '));
  });
}

test('a member that was removed while it was down founds no group', async (t) => {
  const members = await grown(t, 'removed');
  await members.close('n1');
  const client = members.client('n2', 'n3');
  await changeSoon(client, 'remove', 'n1');
  client.close();
  await t.throwsAsync(members.start('n1', [], { groups: 2 }), { message: /disagree on the members of group a/ });
  t.false(existsSync(join(members.data('n1'), 'groups')));
});

test.serial('if all restart at once and one has no --peer, each refusal says to go one by one', async (t) => {
  const members = await grown(t, 'at-once-alone');
  await members.close(...THREE);
  const starts = await Promise.allSettled(THREE.map((name) =>
    members.start(name, name === 'n1' ? [] : others(name), { groups: 2 })));
  const refusals = starts.flatMap((start) => start.status === 'rejected' ? [String(start.reason)] : []);
  t.true(refusals.length > 0);
  for (const refusal of refusals) t.regex(refusal, /group b was not added: .* one by one/);
});
