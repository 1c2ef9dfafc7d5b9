/** The services of a node over gRPC: what stands on the wire, who is let in, what is refused, and what an answer must not contain. */
import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Client, credentials, status, type MethodDefinition, type ServiceDefinition, type ServiceError } from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';
import test from 'ava';
import { ADMIN_MESSAGES, ADMIN_RPCS } from '../../../src/6E-1/admin-messages.js';
import { deriveNodeId, type RaftIndex } from '../../../src/base/ids.js';
import { readKekFile } from '../../../src/base/kek-file.js';
import { nodeAead } from '../../../src/ports/aead-node.js';
import { posixFiles } from '../../../src/ports/files-posix.js';
import { CallFailed, NodeClient } from '../../../src/server/client.js';
import { addressOf, addressText, checkListen } from '../../../src/server/listen.js';
import { readLog } from '../../../src/server/log-reader.js';
import { newKey, Operator } from '../../../src/server/operator.js';
import { startNode, type NodeOptions, type RunningNode } from '../../../src/server/running-node.js';
import { judgeLogs } from '../../../conformance/rehearse/checks/logs.js';
import { MESSAGE_LIMIT } from '../../../src/server/server.js';
import { adminService, describedServices, GROUP_MESSAGES, KEY_VALUE_MESSAGES, keyValueService, loadedProto } from '../../../src/server/services.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-service-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const text = (value: string): Uint8Array => Buffer.from(value);

async function running(name: string, more: Partial<NodeOptions> = {}): Promise<RunningNode> {
  return await startNode({
    data: join(home, name), kek: null, raftId: 'n1', listen: { host: '127.0.0.1', port: 0 }, tls: null, tell: () => {}, ...more,
  });
}

// ── Start and stop ──────────────────────────────────────────────────────────────────────────────────────────────

test('a first start says what it makes, and a KEK file is made for an empty directory alone', async (t) => {
  const started = async (name: string, more: Partial<NodeOptions> = {}): Promise<readonly string[]> => {
    const said: string[] = [];
    await (await running(name, { ...more, tell: (line) => said.push(line) })).close();
    return said.map((line) => line.replaceAll(home, ''));
  };
  const madeKek = (name: string): string => `made a KEK file, /${name}.kek: whoever has it can read the data; keep it, and keep it elsewhere`;
  t.deepEqual(await started('new/below'), [madeKek('new/below'), 'made a new store in /new/below']);
  t.deepEqual([statSync(join(home, 'new')).mode & 0o777, statSync(join(home, 'new/below.kek')).mode & 0o777], [0o700, 0o600]);
  t.deepEqual(await started('new/below'), []);

  // The root of a disk of its own; and others can read it.
  mkdirSync(join(home, 'disk/lost+found'), { recursive: true, mode: 0o755 });
  const open = 'other users may read /disk (mode 0755), and not everything in it is encrypted: chmod 700 /disk';
  t.deepEqual(await started('disk'), [madeKek('disk'), 'made a new store in /disk', open]);
  t.deepEqual(await started('disk'), [open]);

  // The disk with the log is not mounted, and the one with the KEK neither.
  rmSync(join(home, 'disk.kek'));
  rmSync(join(home, 'disk/log'), { recursive: true });
  await t.throwsAsync(started('disk'), { message: /^open-failed: KEK file:.*\/disk\.kek: expected a readable file, got ENOENT .*\. Name a KEK file that this process may read$/ });

  // A KEK file that the user names has to exist and to be right. If a start is refused because of it, nothing of the start is left.
  const kek = join(home, 'named.kek');
  await t.throwsAsync(started('named', { kek }), { message: /^open-failed: / });
  writeFileSync(kek, 'short', { mode: 0o600 });
  await t.throwsAsync(started('named', { kek }), { message: /^kek-length: KEK file:.*\/named\.kek: expected 32 bytes, got 5 / });
  t.deepEqual(readdirSync(join(home, 'named')), []);
  writeFileSync(kek, Buffer.alloc(32, 1));
  t.deepEqual(await started('named', { kek }), ['made a new store in /named']);
  t.deepEqual(readdirSync(home).filter((name) => name.startsWith('.kek-')), []);
});

/** A client that connects, and neither speaks nor reads. */
const silent = ({ host, port }: { readonly host: string; readonly port: number }): Promise<Socket> => new Promise((resolve) => {
  const socket = connect(port, host, () => resolve(socket)).pause().on('error', () => {});
});

test('a node ends though a client keeps its connection, and its stores are closed', async (t) => {
  const node = await running('silent');
  const [mute, begun] = [await silent(node.address), await silent(node.address)];
  begun.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
  await node.close();
  // Another node can open the stores only after the first one has closed them.
  await t.notThrowsAsync(async () => { await (await running('silent')).close(); });
  mute.destroy();
  begun.destroy();
});

// ── On the wire ─────────────────────────────────────────────────────────────────────────────────────────────────

interface Field { readonly name: string; readonly number: number; readonly type: string; readonly label: string; readonly typeName: string }
interface Message { readonly field: readonly Field[]; readonly nestedType: readonly (Message & { readonly name: string })[] }

/** Type of a field as a proto file has it. */
function typeOf({ type, label, typeName }: Field, { nestedType }: Message): string {
  const plain = typeName === '' ? type.replace('TYPE_', '').toLowerCase() : typeName.replace(/^.*\./, '');
  const entry = nestedType.find(({ name }) => name === plain);
  if (entry !== undefined) return `map<${entry.field.map((field) => typeOf(field, entry)).join(', ')}>`;
  return label === 'LABEL_REPEATED' ? `repeated ${plain}` : plain;
}

test('the proto files say what the tables say', (t) => {
  for (const [file, prefix, table] of [['encryption_admin.proto', '', ADMIN_MESSAGES], ['key_value.proto', 'cutcheck.', KEY_VALUE_MESSAGES], ['group.proto', 'cutcheck.', GROUP_MESSAGES]] as const) {
    const loaded = loadedProto(file);
    const messages = Object.entries(loaded).flatMap(([name, { type }]) => type !== undefined && 'field' in (type as object) ? [[name.slice(prefix.length), type as unknown as Message] as const] : []);
    const said = Object.fromEntries(messages.map(([name, message]) =>
      [name, Object.fromEntries(message.field.map((field) => [field.name.replace(/_(\w)/g, (_all, letter: string) => letter.toUpperCase()), [field.number, typeOf(field, message)]]))]));
    t.deepEqual(said, table as unknown as typeof said, file);
  }
});

test('the admin service has the paths that an operator of the existing implementation calls', (t) => {
  t.deepEqual(Object.values(adminService.definition).map(({ path }) => path), Object.keys(ADMIN_RPCS).map((rpc) => `/EncryptionAdmin/${rpc}`));
  // Bytes by hand: field 2, a varint; field 5, length 3, of field 1 with the highest u64 that JavaScript's numbers lose.
  const { requestSerialize, requestDeserialize } = adminService.definition.RegisterEncryptionWriter;
  const request = { dekId: 7, writers: [{ fullNodeId: 0xffff_ffff_ffff_ffffn, localEpoch: 1 }] };
  const bytes = requestSerialize(request);
  t.is(bytes.toString('hex'), '0807120d08ffffffffffffffffff011001');
  t.deepEqual(requestDeserialize(bytes), request);
});

/** As the proto file of the health checks has it. */
const SERVING = 1;

for (const [groups, services] of [[1, ['EncryptionAdmin', 'cutcheck.KeyValue']], [2, ['EncryptionAdmin', 'cutcheck.KeyValue', 'b.EncryptionAdmin', 'b.cutcheck.KeyValue']]] as const) test(`tools find out whether a node serves, and what, in ${groups}`, async (t) => {
  const node = await running(`tools-${groups}`, { groups });
  const found = dirname(createRequire(import.meta.url).resolve('@grpc/reflection/package.json'));
  const loaded = loadSync(join(found, 'build/proto/grpc/reflection/v1/reflection.proto'), { keepCase: true, enums: String });
  /** What comes back for one message. */
  const asked = (service: string, name: string, request: object): Promise<unknown> => new Promise((resolve, reject) => {
    const { path, requestSerialize, responseDeserialize } = ({ ...loaded, ...describedServices }[service] as ServiceDefinition)[name] as MethodDefinition<object, object>;
    const client = new Client(addressText(node.address), credentials.createInsecure());
    const call = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
    call.on('data', resolve).on('error', reject).on('end', () => client.close());
    call.write(request);
    call.end();
  });
  const listed = await asked('grpc.reflection.v1.ServerReflection', 'ServerReflectionInfo', { list_services: '' }) as { readonly list_services_response: { readonly service: readonly { readonly name: string }[] } };
  t.deepEqual(listed.list_services_response.service.map(({ name }) => name).sort(), [...services, 'grpc.health.v1.Health'].sort());
  for (const service of [...services, 'grpc.health.v1.Health']) {
    const found = await asked('grpc.reflection.v1.ServerReflection', 'ServerReflectionInfo', { file_containing_symbol: service }) as { readonly file_descriptor_response?: { readonly file_descriptor_proto: readonly Buffer[] } };
    const files = Buffer.concat(found.file_descriptor_response?.file_descriptor_proto ?? []);
    t.true(files.includes(service.replace(/^.*\./, '')), service);
    // Tools read no file with a map whose entries are called otherwise.
    if (service.endsWith('EncryptionAdmin')) t.true(files.includes('WrappedDeksByIdEntry'));
    t.like(await asked('grpc.health.v1.Health', 'Check', { service }), { status: SERVING }, service);
  }
  t.like(await asked('grpc.health.v1.Health', 'Check', {}), { status: SERVING });
  await t.throwsAsync(asked('grpc.health.v1.Health', 'Check', { service: 'another' }), { message: /NOT_FOUND/ });

  // Bytes that are no message are the caller's mistake.
  const client = new Client(addressText(node.address), credentials.createInsecure());
  const { path } = keyValueService.definition.Put;
  const refused = await new Promise<ServiceError | null>((resolve) => { client.makeUnaryRequest(path, (bytes: Buffer) => bytes, (bytes) => bytes, Buffer.from('0a05', 'hex'), resolve); });
  t.like(refused, { code: status.INVALID_ARGUMENT, details: 'expected a message of this call, got 2 bytes that are not one' });
  t.deepEqual(refused?.metadata.get('cutcheck-outcome'), ['not-appended']);
  client.close();
  await node.close();
});

// ── Who is let in ───────────────────────────────────────────────────────────────────────────────────────────────

test('an address that others can reach is refused without TLS, unless somebody insists', (t) => {
  const refused = (text: string): boolean => {
    try {
      checkListen(addressOf('--listen', text), { tls: false, insecure: false });
      return false;
    } catch (error) {
      t.regex(String(error), /--insecure-listen/);
      return true;
    }
  };
  for (const inside of ['127.0.0.1:1', '127.9.9.9:1', 'localhost:1', '[::1]:1', '[::ffff:127.0.0.1]:1']) t.false(refused(inside), inside);
  for (const outside of ['0.0.0.0:1', '[::]:1', '10.0.0.1:1', 'example.org:1', '127.1:1', '[::ffff:10.0.0.1]:1', '2130706433:1']) t.true(refused(outside), outside);
  t.notThrows(() => checkListen({ host: '0.0.0.0', port: 1 }, { tls: true, insecure: false }));
  t.notThrows(() => checkListen({ host: '0.0.0.0', port: 1 }, { tls: false, insecure: true }));
  for (const none of ['', '127.0.0.1', ':1', '127.0.0.1:x', '127.0.0.1:65536', '::1:1']) t.throws(() => addressOf('--listen', none), { message: /expected HOST:PORT/ }, none);
  t.is(addressText(addressOf('--listen', '[::1]:80')), '[::1]:80');
});

// ── Put and get ─────────────────────────────────────────────────────────────────────────────────────────────────

test('a value is there when its put has answered, and after a restart', async (t) => {
  const first = await running('values');
  const client = new NodeClient(first.address, { timeoutMs: 10_000 });
  const big = Buffer.alloc(MESSAGE_LIMIT - 64, 7);
  const { response: { appliedIndex }, trailers } = await client.call(keyValueService, 'Put', { key: text('k'), value: text('v') });
  t.deepEqual([appliedIndex, trailers['cutcheck-outcome']], [2n, 'applied']);
  await client.call(keyValueService, 'Put', { key: text('big'), value: big });
  await client.call(keyValueService, 'Put', { key: text('empty'), value: text('') });
  const refusals = [
    [{ key: text('k'), value: Buffer.alloc(MESSAGE_LIMIT) }, status.RESOURCE_EXHAUSTED],
    [{ key: text(''), value: text('v') }, status.INVALID_ARGUMENT],
    [{ key: Buffer.alloc(1025), value: text('v') }, status.INVALID_ARGUMENT],
  ] as const;
  for (const [request, code] of refusals) t.is((await t.throwsAsync(client.call(keyValueService, 'Put', request), { instanceOf: CallFailed }))?.code, code);
  // The client itself says no to what is too long, and nothing was sent.
  t.is((await t.throwsAsync(client.call(keyValueService, 'Put', refusals[0][0]), { instanceOf: CallFailed }))?.outcome, 'not-appended');
  client.close();
  await first.close();

  const second = await running('values');
  const again = new NodeClient(second.address, { timeoutMs: 10_000 });
  const value = async (key: string): Promise<Uint8Array | null> => {
    const { response } = await again.call(keyValueService, 'Get', { key: text(key) });
    return response.found ? response.value : null;
  };
  t.deepEqual([await value('k'), await value('big'), await value('empty'), await value('none')].map((one) => one && Buffer.from(one)), [Buffer.from('v'), big, Buffer.alloc(0), null]);
  again.close();
  await second.close();
});

// ── The cutover under load, and callers that go ─────────────────────────────────────────────────────────────────

test('writers wait for the cutover and lose nothing; whoever asks for it and goes finds it done', async (t) => {
  const node = await running('cutover');
  const client = new NodeClient(node.address, { timeoutMs: 60_000 });
  const operator = new Operator(client);
  const kek = readKekFile(nodeAead, posixFiles, join(home, 'cutover.kek'));
  // Before there is a key the answer is a refusal, and says that nothing has happened.
  const early = await t.throwsAsync(operator.enableRaft(), { instanceOf: CallFailed });
  t.deepEqual([early?.code, early?.outcome], [status.FAILED_PRECONDITION, 'not-appended']);
  await operator.bootstrap(newKey(kek, 1), newKey(kek, 2));

  let left = 60;
  const writing = Promise.all(Array.from({ length: 6 }, async () => {
    for (; left > 0;) await client.call(keyValueService, 'Put', { key: text(`k${left -= 1}`), value: text('v') });
  }));
  // The first to ask has no patience at all; the steps are the node's, and go on without it.
  const hasty = new NodeClient(node.address, { timeoutMs: 60_000 });
  t.is(await hasty.unreached(), null);
  const asking = hasty.call(adminService, 'EnableRaftEnvelope', { proposerNodeId: deriveNodeId('n1'), proposerLocalEpoch: 0 }).catch((error: unknown) => error);
  hasty.close();
  const { appliedIndex } = await asked(operator);
  await Promise.all([writing, asking]);
  await client.call(keyValueService, 'Put', { key: text('last'), value: text('v') });
  for (let at = 0; at < 60; at += 1) t.true((await client.call(keyValueService, 'Get', { key: text(`k${at}`) })).response.found, `k${at}`);
  client.close();
  await node.close();

  const log = await readLog(join(home, 'cutover'));
  t.deepEqual(judgeLogs(new Map([['n1', log]])).filter(({ verdict }) => verdict !== 'passed'), []);
  t.is(log.filter(({ form }) => form === 'cutover').length, 1);
  t.is(log.find(({ form }) => form === 'cutover')?.index, appliedIndex as RaftIndex);
  t.is(log.at(-1)?.form, 'sealed');

  // After a restart the operator makes the first call, and no client has written yet.
  const again = await running('cutover');
  const second = new NodeClient(again.address, { timeoutMs: 60_000 });
  await t.notThrowsAsync(new Operator(second).rotate('raft', newKey(kek, 3)));
  await t.notThrowsAsync(new Operator(second).enableStorage());
  second.close();
  await again.close();
});

/** Asks again while another call is at it. */
async function asked(operator: Operator): Promise<{ readonly appliedIndex: bigint }> {
  for (;;) {
    try {
      return await operator.enableRaft();
    } catch (error) {
      if (!(error instanceof CallFailed && error.code === status.UNAVAILABLE)) throw error;
    }
  }
}
