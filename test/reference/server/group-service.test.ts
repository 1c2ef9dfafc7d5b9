/** A group over gRPC: a client that finds the leader from any member, members that come and go by the operator's commands, and `cutcheck group`. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { nodeAead } from '../../../src/ports/aead-node.js';
import { posixFiles } from '../../../src/ports/files-posix.js';
import { CallFailed, NodeClient } from '../../../src/server/client.js';
import { freePorts } from '../../../src/server/free-ports.js';
import { GroupClient } from '../../../src/server/group-client.js';
import type { Address } from '../../../src/server/listen.js';
import { newKey, Operator } from '../../../src/server/operator.js';
import { startNode, type NodeOptions, type RunningNode } from '../../../src/server/running-node.js';
import { MESSAGE_LIMIT } from '../../../src/server/server.js';
import { adminService, CHANGE, groupService, keyValueService } from '../../../src/server/services.js';
import { deriveNodeId } from '../../../src/base/ids.js';
import { readKekFile } from '../../../src/base/kek-file.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-group-'));
const kek = join(home, 'kek');
writeFileSync(kek, Buffer.alloc(32, 1), { mode: 0o600 });
test.after.always(() => rmSync(home, { recursive: true, force: true }));


const text = (value: string): Uint8Array => Buffer.from(value);

test('a node that is down keeps its port: no connection gets it', async (t) => {
  const ports = await freePorts(50);
  t.deepEqual([new Set(ports).size, ports.filter((port) => port >= 32_768)], [50, []]);
});

test('a client finds the leader from any member, also after its death, and a new member takes its place', async (t) => {
  t.timeout(300_000);
  const at = new Map((await freePorts(4)).map((port, number): [string, Address] => [`n${number + 1}`, { host: '127.0.0.1', port }]));
  const peersOf = (name: string, names: readonly string[]): NonNullable<NodeOptions['peers']> =>
    names.filter((other) => other !== name).flatMap((other) => ({ name: other, address: at.get(other) ?? { host: '', port: 0 } }));
  const start = (name: string, more: Partial<NodeOptions> = {}): Promise<RunningNode> => startNode({
    data: join(home, name), kek, raftId: name, listen: at.get(name) ?? { host: '', port: 0 }, tls: null, tell: () => {}, peers: peersOf(name, ['n1', 'n2', 'n3']), ...more,
  });
  const nodes = new Map(await Promise.all(['n1', 'n2', 'n3'].map(async (name) => [name, await start(name)] as const)));
  const addressAt = (name: string): Address => at.get(name) ?? { host: '', port: 0 };
  const client = new GroupClient([addressAt('n1'), addressAt('n2'), addressAt('n3')], { timeoutMs: 120_000 });
  t.is(await client.unreached(), null);
  // As long as a value may be, so that the message to the others takes several calls.
  const long = Buffer.alloc(MESSAGE_LIMIT - 64, 7);
  await client.call(keyValueService, 'Put', { key: text('long'), value: long });

  const leader = [...nodes].find(([, { node }]) => node.standing.role === 'leader')?.[0] ?? '';
  const follower = [...nodes.keys()].find((name) => name !== leader) ?? '';
  const direct = new NodeClient(addressAt(follower), { timeoutMs: 120_000 });
  t.deepEqual((await direct.call(keyValueService, 'Get', { key: text('long') })).response.value, long);
  const refused = await t.throwsAsync(direct.call(keyValueService, 'Put', { key: text('k'), value: text('v') }), { instanceOf: CallFailed });
  t.deepEqual([refused?.outcome, refused?.leader], ['not-appended', `127.0.0.1:${addressAt(leader).port}`]);
  direct.close();

  await nodes.get(leader)?.close();
  nodes.delete(leader);
  await client.call(keyValueService, 'Put', { key: text('k'), value: text('after') });
  nodes.set('n4', await start('n4', { joins: true, peers: peersOf('n4', [follower]) }));
  const change = async (what: keyof typeof CHANGE, id: string, address = ''): Promise<void> => { await client.call(groupService, 'ChangeMembers', { change: CHANGE[what], id, address }); };
  await change('add', 'n4', `127.0.0.1:${addressAt('n4').port}`);
  // A learner is promoted only when it has caught up, which a read waits for.
  await nodes.get('n4')?.node.read(text('k'));
  await change('promote', 'n4');
  await change('remove', leader);
  const { response: { members } } = await client.call(groupService, 'Members', {});
  t.deepEqual(members.map(({ id, role }) => [id, role]).sort(), ['n1', 'n2', 'n3', 'n4'].filter((name) => name !== leader).map((name) => [name, 'voter']));
  const joined = new NodeClient(addressAt('n4'), { timeoutMs: 120_000 });
  t.deepEqual((await joined.call(keyValueService, 'Get', { key: text('k') })).response.value, Buffer.from('after'));
  joined.close();

  // Each member has its rows from the first keys on.
  const operator = new Operator(client);
  const kekOfAll = readKekFile(nodeAead, posixFiles, kek);
  await operator.bootstrap(newKey(kekOfAll, 1), newKey(kekOfAll, 2));
  for (const name of nodes.keys()) {
    const { response } = await client.call(adminService, 'ResyncSidecar', { callerFullNodeId: deriveNodeId(name) });
    t.deepEqual(response.writerRegistryForCaller, new Map([[1, 0], [2, 0]]), name);
  }
  client.close();
  await Promise.all([...nodes.values()].map((node) => node.close()));
});

// Alone: beside the other tests, a busy machine lets the member that answers miss the short timeout.
test.serial('a client asks another member when one is silent', async (t) => {
  const silent = createServer((socket) => { socket.unref(); }).unref().listen(0, '127.0.0.1');
  await new Promise((resolve) => { silent.once('listening', resolve); });
  const bound = silent.address();
  const node = await startNode({ data: join(home, 'answers'), kek: null, raftId: 'n1', listen: { host: '127.0.0.1', port: 0 }, tls: null, tell: () => {} });
  const client = new GroupClient([{ host: '127.0.0.1', port: typeof bound === 'object' && bound !== null ? bound.port : 0 }, node.address], { timeoutMs: 2_000 });
  t.teardown(async () => {
    client.close();
    silent.close();
    await node.close();
  });
  const get = (): Promise<unknown> => client.call(keyValueService, 'Get', { key: text('k') });
  await t.throwsAsync(get, { instanceOf: CallFailed });
  // On a busy machine the other one may be too late as well. A client that did not change would fail each time.
  let answered = false;
  for (let tries = 0; !answered && tries < 60; tries += 1) answered = await get().then(() => true, () => false);
  t.true(answered);
});
