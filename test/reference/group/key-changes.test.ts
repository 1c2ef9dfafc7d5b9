/** What a running node answers around key entries: to a write, to the operator, and when it halts. */
import test, { type ExecutionContext } from 'ava';
import { ADMIN_PURPOSE } from '../../../src/6E-1/admin-messages.js';
import { Refusal } from '../../../src/base/errors.js';
import { raftIndex } from '../../../src/base/ids.js';
import { Kek } from '../../../src/base/kek.js';
import { sidecarAtPath } from '../../../src/base/sidecar-file.js';
import { SoloNode } from '../../../src/group/solo.js';
import type { ReplicaPorts } from '../../../src/node/replica.js';
import { nodeAead } from '../../../src/ports/aead-node.js';
import { TestGroup } from '../../support/groups.js';
import {
  applied, bootstrap, cutover, kek, logOf, machine, n1, n2, NEXT, opened, RAFT, registration, request, sound, STORAGE,
  wrapped,
} from '../../support/replica-logs.js';

const SIDECAR = '/n1/encryption/keys.json';
const { signal } = new AbortController();
const proposer = { proposerNodeId: n1, proposerLocalEpoch: 0 };
const firstKeys = {
  storageDekId: STORAGE, wrappedStorageDek: wrapped(STORAGE), raftDekId: RAFT, wrappedRaftDek: wrapped(RAFT),
  writerBatch: [{ fullNodeId: n2, localEpoch: 0 }],
};

async function machineAfter(payloads: Parameters<typeof logOf>[0]): Promise<ReplicaPorts> {
  const { ports } = machine();
  const replica = await opened(ports);
  await applied(replica, logOf(payloads));
  await replica.close();
  return ports;
}

async function nodeOn(t: ExecutionContext, ports: ReplicaPorts): Promise<SoloNode> {
  const node = await SoloNode.open(sound, ports, { directory: '/n1', raftId: 'n1', kek });
  t.teardown(() => node.close());
  return node;
}

test('the first write after a start waits for a rotation', async (t) => {
  const node = await nodeOn(t, await machineAfter([bootstrap(), cutover()]));
  const key = Buffer.from('k');
  const newKey = { purpose: ADMIN_PURPOSE.PURPOSE_STORAGE, newDekId: NEXT, wrappedNewDek: wrapped(NEXT), ...proposer };
  const [, rotation] = await Promise.all([node.put({ key, value: key }), node.admin('RotateDEK', newKey, signal)]);
  t.is(rotation.code, 'OK');
  t.deepEqual(Buffer.from(node.get(key) ?? []), key);
});

test('the log, and not an adopted sidecar, says whether a call is done already, and at which index', async (t) => {
  // A join has registered n2 under the adopted keys.
  const ports = await machineAfter([registration(0, STORAGE), registration(0, RAFT)]);
  const foreign = sidecarAtPath((await machineAfter([bootstrap()])).files, SIDECAR).read()!;
  sidecarAtPath(ports.files, SIDECAR)
    .write({ ...foreign, storageEnvelopeActive: true, storageEnvelopeCutover: raftIndex(1n) });
  const node = await nodeOn(t, ports);

  const tooEarly = await node.admin('EnableStorageEnvelope', proposer, signal);
  t.regex(tooEarly.is === 'refusal' ? tooEarly.message : '', /got adopted ones .* --adopted-keys/);
  for (const wasAlreadyActive of [false, true]) {
    const answer = await node.admin('BootstrapEncryption', firstKeys, signal);
    t.like(answer, { response: { wasAlreadyActive, appliedIndex: 4n } });
  }
  for (const wasAlreadyActive of [false, true]) {
    const answer = await node.admin('EnableStorageEnvelope', proposer, signal);
    t.like(answer, { response: { wasAlreadyActive, appliedIndex: 5n } });
  }
});

test('a halt has the remedy of its reason, with the path of the sidecar', async (t) => {
  const ports = await machineAfter([bootstrap(), cutover(), { sealed: request('a'), under: NEXT }]);
  await t.throwsAsync(nodeOn(t, ports), {
    message: /^key-not-loaded: .* the sidecar, \/n1\/encryption\/keys\.json, back/,
  });
});

test('a bootstrap appends nothing while any one member has another KEK', async (t) => {
  for (const wrong of ['n1', 'n2', 'n3']) {
    const group = await TestGroup.start();
    group.kill(wrong);
    await group.open(wrong, { kek: new Kek(nodeAead, 'other', Buffer.alloc(32, 1)) });
    const leader = group.node(await group.leader());
    const answer = await group.during(leader.admin('BootstrapEncryption', firstKeys, signal));
    t.like(answer, { refusal: { reason: 'kek-mismatch' }, trailers: { 'cutcheck-outcome': 'not-appended' } });
    for (const name of [wrong, leader.name]) t.true(answer.is === 'refusal' && answer.message.includes(name));
  }
});

test('a member that halts while it runs has the remedy too', async (t) => {
  const refusal = new Refusal('authentication-failed', { clause: 'base/start', field: 'tag', expected: 'a', got: 'b' });
  const halting = { ...sound, openEntry: () => ({ opened: 'halt', refusal } as const) };
  const group = await TestGroup.start(undefined, {}, (name) => name === 'n3' ? halting : sound);
  t.regex((await group.during(group.node('n3').halted)).message, /If only this replica halts, replace this member/);
});
