/** Several groups in one node: their files, their names on the wire, and what an operator is told of each. */
import { mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import test from 'ava';
import { CallFailed, NodeClient } from '../../../src/server/client.js';
import { freePorts } from '../../../src/server/free-ports.js';
import { GroupClient } from '../../../src/server/group-client.js';
import { groupCountOf, groupOf, groupsToStart } from '../../../src/server/groups.js';
import { makeKekFile } from '../../../src/server/kek-file.js';
import { addressText, type Address } from '../../../src/server/listen.js';
import { startNode, type NodeOptions, type RunningNode } from '../../../src/server/running-node.js';
import { keyValueService } from '../../../src/server/services.js';
import { manyCommands } from '../../support/many-commands.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-groups-'));
const kek = join(home, 'kek');
makeKekFile(kek);
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const start = (name: string, more: Partial<NodeOptions> = {}): Promise<RunningNode> =>
  startNode({ data: join(home, name), kek, raftId: name, listen: { host: '127.0.0.1', port: 0 }, tls: null, tell: () => {}, ...more });
const bytes = (text: string): Uint8Array => Buffer.from(text);
/** What an operator's calls come to, one after the other: exit code, and what is printed. */
const admin = async (at: readonly Address[], ...calls: readonly (readonly string[])[]): Promise<readonly (readonly [code: number, said: string])[]> =>
  (await manyCommands(calls.map((args) => ['admin', ...args, '--endpoint', at.map(addressText).join()]), home)).map(({ code, stdout, stderr }) => [code, stdout + stderr]);

test('a node gets more groups when it is started with them, each empty, and never fewer', async (t) => {
  const one = await start('n1');
  await one.node.put({ key: bytes('k'), value: bytes('of a') });
  t.deepEqual([...one.groups.keys()], ['a']);
  await one.close();

  const three = await start('n1', { groups: 3 });
  const valueIn = (group: string): string | null => {
    const value = three.groups.get(group)?.get(bytes('k')) ?? null;
    return value && Buffer.from(value).toString();
  };
  await three.groups.get('b')?.put({ key: bytes('k'), value: bytes('of b') });
  t.deepEqual(['a', 'b', 'c'].map(valueIn), ['of a', 'of b', null]);
  // A node never takes a call for another group than the one it names, also when no node has that group.
  const stranger = new NodeClient(three.address, { timeoutMs: 60_000, group: 'd' });
  const refused = await t.throwsAsync(stranger.call(keyValueService, 'Put', { key: bytes('k'), value: bytes('of d') }), { instanceOf: CallFailed });
  t.deepEqual([refused?.outcome, refused?.message], ['not-appended', 'it has no group d: start its node with more --groups']);
  stranger.close();
  t.deepEqual(['a', 'b', 'c'].map(valueIn), ['of a', 'of b', null]);
  await three.close();

  await t.throwsAsync(start('n1', { groups: 2 }), { message: `--groups: expected at least 3, since ${join(home, 'n1/groups/c')} has the data of group c, got 2` });
  const again = await start('n1');
  t.deepEqual([...again.groups.keys()], ['a', 'b', 'c']);
  await again.close();
  renameSync(join(home, 'n1/groups/b'), join(home, 'kept'));
  await t.throwsAsync(start('n1'), { message: /groups\/b: expected the data of group b, as .*groups\/c has that of a later one, got none/ });
  renameSync(join(home, 'kept'), join(home, 'n1/groups/b'));
});

test('an operator calls for all groups, or for one, and is told which are left', async (t) => {
  const node = await start('store', { groups: 2 });
  t.teardown(() => node.close());
  const said = await admin([node.address],
    ['put', 'k', 'v', '--group', 'b'], ['get', 'k', '--group', 'b', '--json'], ['get', 'k'], ['bootstrap', '--kek', kek, '--group', 'b'],
    ['enable-raft-envelope'], ['enable-raft-envelope', '--group', 'b'], ['bootstrap', '--kek', kek], ['enable-raft-envelope', '--json'], ['health'], ['health', '--group', 'c'], ['put', 'k', 'v', '--group', 'B']);
  const address = addressText(node.address);
  t.deepEqual(said, [
    [0, 'stored applied_index=2\n'],
    [0, '{\n  "found": true,\n  "value": "v"\n}\n'],
    [1, 'cutcheck: there is no key "k"\n'],
    [0, 'bootstrapped storage_dek_id=1 raft_dek_id=2 writers=1 applied_index=3\n'],
    [6, 'group=b enabled applied_index=4\n'
      + 'cutcheck: group a: EnableRaftEnvelope: FAILED_PRECONDITION: not-bootstrapped: active.raft: expected a key, got none (6E-1/not-bootstrapped)\n'
      + 'cutcheck: succeeded for b; failed for a. Repeat the command to retry the failed groups\n'],
    [0, 'already-active applied_index=4\n'],
    [0, 'group=a bootstrapped storage_dek_id=1 raft_dek_id=2 writers=1 applied_index=2\ngroup=b already-bootstrapped storage_dek_id=1 raft_dek_id=2 writers=1 applied_index=4\n'],
    [0, said[7]?.[1] ?? ''],
    [0, ['a', 'b'].map((group) => `group=${group} healthy leader=store\ngroup=${group} id=store address=${address} role=leader reached=true behind=0\n`).join('')],
    [1, `unhealthy leader=none\nthe node at ${address} has no such group: start it with more --groups\n`],
    [2, 'cutcheck: --group: expected the letter of a group, from a to z, got "B"\n'],
  ]);
  t.like(JSON.parse(said[7]?.[1] ?? ''), { groups: [{ group: 'a', outcome: 'enabled', applied_index: '3' }, { group: 'b', outcome: 'already-active', applied_index: '4' }] });
});

test('a node joins all groups of a store, and a call finds a member that has its group', async (t) => {
  const [first, alone] = [await start('m1', { groups: 2 }), await start('m3')];
  const peers = [{ name: 'm1', address: first.address }];
  // No member has a third group yet: the start fails, and nothing of that group is left.
  const early = await t.throwsAsync(start('m2', { peers, joins: true, groups: 3 }), { instanceOf: CallFailed });
  t.regex(early?.message ?? '', /^it has no group c/);
  const second = await start('m2', { peers, joins: true, groups: 2 });
  t.teardown(() => Promise.all([first.close(), second.close(), alone.close()]));
  // Without a log to read, it needs a snapshot of each group.
  for (const [group, node] of first.groups) await node.put({ key: bytes('early'), value: bytes(`of ${group}`) });
  const [compacted, added] = await admin([first.address], ['compact'], ['add-member', `m2=${addressText(second.address)}`]);
  // Until the leader hears that a snapshot is installed, the group is not healthy. With two voters, a write waits for that.
  for (const node of first.groups.values()) await node.put({ key: bytes('late'), value: bytes('v') });
  const [members, health, removed] = await admin([first.address], ['members'], ['health'], ['remove-member', 'm2']);
  t.is(health?.[0], 0);
  t.is(compacted?.[1], 'group=a compacted\ngroup=b compacted\n');
  for (const [group, node] of second.groups) t.is(Buffer.from(node.get(bytes('early')) ?? []).toString(), `of ${group}`);
  // A slow change also prints its progress.
  t.regex(added?.[1].replace(/^cutcheck: after \d+ s .*\n/gm, '') ?? '',
    /^group=a added id=m2 role=voter applied_index=\d+\ngroup=b added id=m2 role=voter applied_index=\d+\n$/);
  t.is(members?.[1].match(/^group=[ab] id=m2 .* role=voter$/gm)?.length, 2);
  t.regex(removed?.[1] ?? '', /^group=a removed id=m2 applied_index=\d+\ngroup=b removed id=m2 applied_index=\d+\n$/);

  const client = new GroupClient([alone.address, first.address], { timeoutMs: 60_000, group: 'b' });
  await client.call(keyValueService, 'Put', { key: bytes('k'), value: bytes('v') });
  t.is(Buffer.from(first.groups.get('b')?.get(bytes('k')) ?? []).toString(), 'v');
  client.close();
});

test('a cutover is not done as long as a group is left that only another member has', async (t) => {
  const [one = 0, two = 0] = await freePorts(2);
  const at = (port: number): Address => ({ host: '127.0.0.1', port });
  const [first, second] = await Promise.all([
    start('p1', { listen: at(one), peers: [{ name: 'p2', address: at(two) }] }), start('p2', { listen: at(two), peers: [{ name: 'p1', address: at(one) }], groups: 2 }),
  ]);
  t.teardown(() => Promise.all([first.close(), second.close()]));
  while ([...first.groups.values()].some(({ standing }) => standing.leader === null)) await after(20);
  const [keys] = await admin([first.address], ['bootstrap', '--kek', kek]);
  // A cutover is refused while a member has not applied the keys. A read waits for that.
  for (const { node } of [first, second]) await node.read(bytes('k'));
  // Group b never answers, so the second call needs a short timeout. On a busy machine group a may need longer.
  const [, cutover, health] = await admin([first.address],
    ['enable-raft-envelope', '--group', 'a', '--timeout', '60000'], ['enable-raft-envelope', '--timeout', '4000'],
    ['health']);
  t.regex(keys?.[1] ?? '', /^bootstrapped /);
  t.is(cutover?.[0], 6);
  t.regex(cutover?.[1] ?? '', /^group=a already-active applied_index=\d+\ncutcheck: group b: .*\ncutcheck: succeeded for a; failed for b\. /);
  t.is(health?.[0], 1);
  t.regex(health?.[1] ?? '', /\np1 has fewer groups than other members\. Start its node again with --groups 2\n/);
});

test('what names no group is refused', (t) => {
  for (const text of ['', 'A', 'ab', '1', ' a']) t.throws(() => groupOf(text), { message: /^--group: expected the letter of a group/ }, text);
  for (const text of ['', '0', '27', '-1', '1.5', 'b']) t.throws(() => groupCountOf(text), { message: /^--groups: expected a number from 1 to 26/ }, text);
  mkdirSync(join(home, 'new'));
  t.deepEqual([groupsToStart(join(home, 'new'), null), groupsToStart(join(home, 'new'), 2)], [['a'], ['a', 'b']]);
});
