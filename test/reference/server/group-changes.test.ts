/** What an operator is told of a group that runs, and what is tried before it is taken. */
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { Client, credentials, type ServiceDefinition } from '@grpc/grpc-js';
import test, { type ExecutionContext } from 'ava';
import type { RaftIndex } from '../../../src/base/ids.js';
import type { AppliedDigest } from '../../../src/group/group-node.js';
import { CallFailed, NodeClient } from '../../../src/server/client.js';
import { healthOf } from '../../../src/server/group-health.js';
import { KnownMembers, othersOf } from '../../../src/server/known-members.js';
import { addressOf, addressText, type Address } from '../../../src/server/listen.js';
import { logLine } from '../../../src/server/node-log.js';
import { peerOf } from '../../../src/server/peers.js';
import { describedServices, groupService, keyValueService, type GroupView, type MemberLine } from '../../../src/server/services.js';
import { change, home, Members, put, until } from '../../support/running-members.js';

test('a --peer counts if the last start had another one, and a damaged file is no reason not to start', (t) => {
  const directory = mkdtempSync(join(home, 'known-'));
  const known = (...given: readonly string[]): KnownMembers => new KnownMembers(directory, given.map((text) => peerOf('--peer', text)));
  const found = ({ atStart }: KnownMembers): readonly string[] => atStart.map(({ name, address }) => `${name}=${addressText(address)}`);
  const learned = ['n2=10.0.0.9:1', 'n3=10.0.0.3:1'].map((text) => ({ ...peerOf('', text), told: null }));
  known('n2=10.0.0.2:1').store(learned);
  t.deepEqual(found(known('n2=10.0.0.2:1')), ['n2=10.0.0.9:1', 'n3=10.0.0.3:1']);
  t.deepEqual(found(known('n2=10.0.0.5:1')), ['n2=10.0.0.5:1', 'n3=10.0.0.3:1']);
  const file = join(directory, 'members.json');
  writeFileSync(file, `\ufeff${readFileSync(file, 'utf8').replaceAll('\n', '\r\n')}`);
  t.deepEqual(found(known('n2=10.0.0.2:1')), ['n2=10.0.0.9:1', 'n3=10.0.0.3:1'], 'an editor has changed line ends and encoding');
  for (const damaged of ['', '{"peers": []', '{"peers": [], "members": [{"id": "n2", "address": "nowhere", "told": null}]}']) {
    writeFileSync(file, damaged);
    const { damage } = known('n2=10.0.0.2:1');
    t.regex(damage ?? '', /members\.json: expected the addresses of the members, .* The node goes on with those in --peer$/);
    t.deepEqual(found(known('n2=10.0.0.2:1')), ['n2=10.0.0.2:1']);
  }
});

test('one list of members serves all of them, and shows a wrong id', (t) => {
  const list = ['n1=10.0.0.1:50051', 'n2=10.0.0.2:50051', 'n3=three.example:50051'].map((text) => peerOf('--peer', text));
  const others = (id: string, listen: string): readonly string[] => othersOf(id, addressOf('--listen', listen), list).map(({ name }) => name);
  t.deepEqual([others('n2', '10.0.0.2:50051'), others('n2', '0.0.0.0:50051'), others('n3', '10.0.0.3:50051'), others('n4', '10.0.0.4:1')], [['n1', 'n3'], ['n1', 'n3'], ['n1', 'n2'], ['n1', 'n2', 'n3']]);
  for (const listen of ['10.0.0.1:50051', '0.0.0.0:50052']) t.throws(() => others('n2', listen), { message: /^--peer: n2 is this node, which listens on .*, and got 10\.0\.0\.2:50051\. Expected/ });
});

test('an address is tried before it is taken', async (t) => {
  const members = await Members.of(t, 'wrong', ['n1', 'n2', 'dead']);
  await Promise.all([members.start('n1', ['n2']), members.start('n2', ['n1'])]);
  const client = members.client('n1', 'n2');
  await put(client, 'k');
  const listed = async (): Promise<readonly string[]> => (await client.call(groupService, 'Members', {})).response.members.map(({ id, address }) => `${id}=${address}`).sort();
  const before = await listed();
  const [dead, other] = [addressText(members.at('dead')), addressText(members.at('n1'))];
  for (const [id, address, why] of [
    ['n2', dead, `n2 does not answer at ${dead}: connection refused. Nothing has changed`],
    ['n2', other, `n2 does not answer at ${other}: this is n1, and the message is for n2: the addresses of the members are mixed up. Nothing has changed`],
    // Before the first keys, no other step asks a new member anything.
    ['n9', dead, `n9 does not answer at ${dead}: connection refused. Nothing has changed`],
    ['n9', '', 'the address of n9 is unknown: pass it as ID=HOST:PORT'],
  ] as const) {
    const refused = await t.throwsAsync(change(client, 'add', id, address), { instanceOf: CallFailed });
    t.deepEqual([refused?.message, refused?.outcome], [why, 'not-appended']);
  }
  t.deepEqual(await listed(), before);
  await put(client, 'both are still there');
  t.is(await change(client, 'add', 'n2', addressText(members.at('n2'))), 0n);
  client.close();
});

test('when a member says that another one has joined, it will find that one after a restart', async (t) => {
  const members = await Members.of(t, 'found', ['n1', 'n2', 'n3']);
  const found: string[] = [];
  members.hears = (name, line) => {
    const [, joined = name] = /^(\S+) has joined as a learner$/.exec(line) ?? [];
    const kept = existsSync(members.file(name)) ? readFileSync(members.file(name), 'utf8') : '';
    if (joined !== name) found.push(`${name}: ${kept.includes(`"${joined}"`) ? joined : 'nobody'}`);
  };
  await members.start('n1', []);
  const client = members.client('n1');
  for (const name of ['n2', 'n3']) {
    await members.start(name, ['n1'], { joins: true });
    await change(client, 'add', name, addressText(members.at(name)));
  }
  await until('n2 has heard of n3', () => found.length > 2);
  t.deepEqual(found.sort(), ['n1: n2', 'n1: n3', 'n2: n3']);
  client.close();
});

/** What the health service says of a service, one status after the other. */
function watched(t: ExecutionContext, at: Address, service: string): string[] {
  const { path, requestSerialize, responseDeserialize } = (describedServices['grpc.health.v1.Health'] as ServiceDefinition)['Watch'] ?? {};
  if (path === undefined || requestSerialize === undefined || responseDeserialize === undefined) throw new Error('the health service has no Watch');
  const client = new Client(addressText(at), credentials.createInsecure());
  t.teardown(() => client.close());
  const said: string[] = [];
  client.makeServerStreamRequest(path, requestSerialize, responseDeserialize, { service })
    .on('data', ({ status }: { readonly status: number }) => { said.push(status === 1 ? 'SERVING' : 'NOT_SERVING'); }).on('error', () => {});
  return said;
}

test('the health service says whether there is a leader, and that the node stops', async (t) => {
  const members = await Members.of(t, 'health', ['n1', 'n2']);
  await members.start('n1', ['n2']);
  const [values, whole] = [watched(t, members.at('n1'), 'cutcheck.KeyValue'), watched(t, members.at('n1'), '')];
  await until('both are told', () => values.length > 0 && whole.length > 0);
  await members.start('n2', ['n1']);
  await until('there is a leader', () => values.length > 1);
  await members.close('n2');
  await until('there is none any more', () => values.length > 2);
  t.deepEqual([values, whole], [['NOT_SERVING', 'SERVING', 'NOT_SERVING'], ['SERVING']]);
  await members.close('n1');
  t.deepEqual([values.length, whole], [3, ['SERVING', 'NOT_SERVING']]);
});

test('a leader tells its members what it has applied', async (t) => {
  const members = await Members.of(t, 'digest', ['n1', 'n2']);
  const nodes = await Promise.all([members.start('n1', ['n2']), members.start('n2', ['n1'])]);
  const heard: (readonly [string, AppliedDigest])[] = [];
  for (const { node } of nodes) {
    Object.defineProperty(node, 'digest', { get: () => node.standing.role === 'leader' ? { index: 7n as RaftIndex, digest: Buffer.from(node.name) } : null });
    Object.defineProperty(node, 'compare', { value: (from: string, digest: AppliedDigest) => { heard.push([from, digest]); } });
  }
  await until('a digest has arrived', () => heard.length > 0);
  const [from, { index, digest }] = heard[0] ?? ['', { index: 0n, digest: Buffer.alloc(0) }];
  t.deepEqual([index, Buffer.from(digest).toString()], [7n, from]);
});

/** A way on which nothing gets through for a while. As on a real network, connections from before stay silent long after. */
async function brokenWay(t: ExecutionContext, to: Address): Promise<{ readonly address: Address; readonly cut: () => void }> {
  const sockets = new Set<Socket>();
  const server = createServer((from) => {
    const beyond = connect(to.port, to.host);
    for (const socket of [from, beyond]) sockets.add(socket.on('error', () => {}));
    from.pipe(beyond).pipe(from);
  }).listen(0, '127.0.0.1');
  await new Promise((resolve) => { server.once('listening', resolve); });
  t.teardown(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  const bound = server.address();
  return {
    address: { host: '127.0.0.1', port: typeof bound === 'object' && bound !== null ? bound.port : 0 },
    cut: () => { for (const socket of sockets) socket.unpipe().pause(); },
  };
}

test('after a call without an answer the next one takes another connection', async (t) => {
  const members = await Members.of(t, 'cut', ['n1']);
  const way = await brokenWay(t, (await members.start('n1', [])).address);
  const client = new NodeClient(way.address, { timeoutMs: 2_000 });
  const get = (): Promise<boolean> => client.call(keyValueService, 'Get', { key: Buffer.from('k') }).then(() => true, () => false);
  await until('it answers', get);
  way.cut();
  t.false(await get());
  await until('it answers again', get);
  client.close();
});

const view = (self: string, leader: string, more: Partial<GroupView> = {}, lines: Readonly<Record<string, Partial<MemberLine>>> = {}): GroupView => ({
  self, index: 1n, kept: Buffer.alloc(0), applied: 9_000n, term: 2n, standing: 'member',
  members: ['n1', 'n2', 'n3'].map((id) => ({ id, address: `${id}:1`, role: 'voter', leads: id === leader, reach: '', has: 0n, installs: false, why: '', ...lines[id] })), ...more,
});

test('what members say of their group has one answer, with what to do', (t) => {
  const problems = (...views: readonly GroupView[]): string => healthOf(views.map((one) => ({ address: '', view: one }))).problems.join('\n');
  t.is(problems(view('n1', 'n1'), view('n2', 'n1'), view('n3', 'n1')), '');
  t.regex(problems(view('n1', 'n1'), view('n2', 'n1')), /^n3 at n3:1 does not answer\. Start its node again\. If it is lost/);
  // The leader reaches a member that the operator does not.
  t.is(problems(view('n1', 'n1', {}, { n2: { reach: 'reached' }, n3: { reach: 'reached' } })), '');
  t.regex(problems(view('n1', 'n1', {}, { n3: { has: 5_000n } }), view('n2', 'n1'), view('n3', 'n1')), /^n3 lacks 4000 entries\. Wait/);
  t.regex(problems(view('n1', 'n1', {}, { n3: { installs: true } }), view('n2', 'n1'), view('n3', 'n1')), /^n3 is getting a snapshot\. Wait/);
  t.regex(problems(view('n1', '')), /^there is no leader: 1 of 3 voters answer, and 2 are needed\./);
  t.regex(problems(view('n1', '', {}, { n2: { reach: 'unreached', why: 'connection refused' } }), view('n2', ''), view('n3', '')),
    /^there is no leader: n1 does not reach n2 at n2:1 \(connection refused\)\. .*add-member ID=HOST:PORT/);
  // One that was cut off still names itself, in an older term.
  t.is(healthOf([view('n1', 'n1', { term: 1n }), view('n2', 'n2'), view('n3', 'n2')].map((one) => ({ address: '', view: one }))).leader, 'n2');
  t.regex(problems(view('n1', 'n1'), view('n2', 'n1'), view('n3', 'n1'), view('n4', '', { standing: 'joining' })), /^n4 does not belong to the group yet\. Add it/);
  t.is(problems(view('n1', 'n1', { groups: ['a', 'b'] }), view('n2', 'n1'), view('n3', 'n1', { groups: ['a', 'b'] })), 'n2 has fewer groups than other members. Start its node again with --groups 2');
  t.deepEqual(healthOf([{ address: 'a:1', view: null, alone: 7n }]).problems, ['the node at a:1 answers, with 7 entries applied, and knows nothing of groups: it runs an earlier version, and is alone']);
  t.deepEqual(healthOf([{ address: 'a:1', view: null }]), { leader: null, members: [], problems: ['no node answers'] });
});

test('an event is one line of the log, whatever others have named themselves', (t) => {
  t.is(logLine(new Date(0), 'warning', 'n1', 'n2\nerror n1: forged\u2028 is gone'), '1970-01-01T00:00:00.000Z warning n1: n2\\x0aerror n1: forged\\x2028 is gone\n');
});
