/** A node knows its own keys: "Key check values" in spec/repair/log-decides.md. */
import test from 'ava';
import { hex, u32be } from '../../../src/base/bytes.js';
import { checkValue, kekCheckValue } from '../../../src/base/check-value.js';
import { Refusal } from '../../../src/base/errors.js';
import { keyId } from '../../../src/base/ids.js';
import { Kek } from '../../../src/base/kek.js';
import { OPTIONAL_RULES_OFF } from '../../../src/base/optional-rules.js';
import { sidecarAtPath } from '../../../src/base/sidecar-file.js';
import type { Design } from '../../../src/node/design.js';
import { keyChecksRow, readKeyChecks } from '../../../src/node/kept-state.js';
import { encodePut, KeyValues } from '../../../src/node/key-values.js';
import { Replica, type ReplicaPorts } from '../../../src/node/replica.js';
import type { RequestParts } from '../../../src/node/requests.js';
import { nobleAead } from '../../../src/ports/aead-noble.js';
import {
  applied, bootstrap, cutover, dataKey, kek, logOf, machine, NEXT, opened, operations, RAFT, random, registration,
  request, rotation, sound, STORAGE, wrapped,
} from '../../support/replica-logs.js';

const LOG = logOf([bootstrap(), rotation(0x01, NEXT, 1), request('a')]);
const EXTRA = keyId(20);
/** A user's design without the optional rules. Like an earlier version, it keeps no check values. */
const earlier = Object.fromEntries(Object.entries(sound).filter(([name]) => !(name in OPTIONAL_RULES_OFF))) as Design;

const sidecarOf = ({ files }: ReplicaPorts) => sidecarAtPath(files, '/n1/encryption/keys.json');

/** Sets a wrapped key of the sidecar, or removes it. */
function setKey(ports: ReplicaPorts, id: number, bytes: Uint8Array | null): void {
  const state = sidecarOf(ports).read()!;
  const keys = new Map(state.keys);
  if (bytes === null) keys.delete(`${id}`);
  else keys.set(`${id}`, { ...keys.get(`${id}`) ?? keys.get(`${NEXT}`)!, wrapped: bytes });
  sidecarOf(ports).write({ ...state, keys });
}

/** A node that has applied the log, and then lost power. */
async function afterLog(design = sound): Promise<ReplicaPorts> {
  const { ports, stores } = machine();
  await applied(await opened(ports, design), LOG);
  stores.losePower(0);
  return ports;
}

const startOf = (ports: ReplicaPorts, design = sound): Promise<string> => opened(ports, design).then(
  (replica) => replica.close().then(() => 'starts'), ({ field, got }: Refusal) => `${field}: ${got}`);

/** Starts the node, and replays its whole log. */
async function runOf(ports: ReplicaPorts): Promise<string> {
  const replica = await opened(ports);
  replica.commit(replica.last);
  const { halted } = await replica.apply();
  await replica.close();
  return halted?.refusal.reason ?? 'runs';
}

test('a start refuses another key under any id of the log, and takes its own key back in any wrapping', async (t) => {
  for (const id of [STORAGE, RAFT, NEXT]) {
    const ports = await afterLog();
    setKey(ports, id, wrapped(99));
    t.is(await startOf(ports), `key ${id} of the sidecar: another key`);
    setKey(ports, id, kek.wrap(dataKey(id), random));
    t.is(await startOf(ports), 'starts');
  }
});

test('a start refuses a sidecar without a retired key, while extra keys may come, change and go', async (t) => {
  const ports = await afterLog();
  for (const extra of [wrapped(20), wrapped(21), null]) {
    setKey(ports, EXTRA, extra);
    t.is(await startOf(ports), 'starts');
  }
  setKey(ports, STORAGE, null);
  t.is(await startOf(ports), 'key 7 of the sidecar: none');
});

test('only a start that passes all guards fills in missing check values', async (t) => {
  const ports = await afterLog(earlier);
  const lateRefusal = new Refusal('log-range', { clause: 'base/start', field: 'guard', expected: '', got: 'late' });
  setKey(ports, RAFT, wrapped(99));
  const refusesLate = operations(undefined, { checkSidecarLag: () => Promise.reject(lateRefusal) });
  t.is(await startOf(ports, refusesLate), 'guard: late');
  setKey(ports, RAFT, wrapped(RAFT));
  t.is(await runOf(ports), 'runs');
  setKey(ports, RAFT, wrapped(99));
  t.is(await startOf(ports), 'key 8 of the sidecar: another key');
});

const WRAPPED_LOG = logOf([bootstrap(), cutover(), { sealed: request('a') }]);
const recorded = async (ports: ReplicaPorts): Promise<string> => {
  const store = await ports.openStore('/n1/fsm');
  const row = hex(readKeyChecks(store));
  await store.close();
  return row;
};
const rowOf = (...keys: [id: number, key: number][]) =>
  keys.map(([id, key]) => hex(u32be(id)) + hex(checkValue(dataKey(key)))).join('');

test('a start whose replay fails records nothing, also at the key entries that it replays', async (t) => {
  for (const losesState of [false, true]) {
    const { ports, stores } = machine();
    const replica = await opened(ports, earlier);
    await applied(replica, WRAPPED_LOG);
    await replica.close();
    if (losesState) stores.remove('/n1/fsm');
    setKey(ports, RAFT, wrapped(99));
    t.not(await runOf(ports), 'runs');
    t.is(await recorded(ports), '');
    setKey(ports, RAFT, wrapped(RAFT));
    t.is(await runOf(ports), 'runs');
    t.is(await recorded(ports), rowOf([STORAGE, STORAGE], [RAFT, RAFT]));
    setKey(ports, RAFT, wrapped(99));
    t.is(await startOf(ports), 'key 8 of the sidecar: another key');
  }
});

test('the replay ends where a new leader has truncated the log, and later key entries are recorded', async (t) => {
  const ports = await afterLog(earlier);
  const before = await opened(ports, earlier);
  await before.append(logOf([bootstrap(), rotation(0x01, NEXT, 1), request('a'), 'empty', 'empty', 'empty']));
  await before.close();
  const replica = await opened(ports);
  const next = logOf([bootstrap(), rotation(0x01, NEXT, 1), request('a'), request('b'), rotation(0x01, EXTRA, 1)]);
  await applied(replica, next.slice(0, 4));
  await applied(replica, next);
  await replica.close();
  t.is(await recorded(ports), rowOf([STORAGE, STORAGE], [RAFT, RAFT], [NEXT, NEXT], [EXTRA, EXTRA]));
});

/** A node whose store has the check value of key 99 under this id, as version 0.9.0 could leave it. */
async function withWrongValue(id: number, log: Parameters<typeof logOf>[0], compacts: boolean): Promise<ReplicaPorts> {
  const { ports } = machine();
  const requests = (parts: RequestParts) => new KeyValues(sound, parts);
  const replica = await Replica.open(sound, ports, { directory: '/n1', kek, requests });
  const entries = logOf(log);
  await applied(replica, entries.slice(0, -1));
  if (compacts) await replica.compact();
  await applied(replica, entries);
  await replica.close();
  const row = (await recorded(ports)).replace(rowOf([id, id]), rowOf([id, 99]));
  const store = await ports.openStore('/n1/fsm');
  await store.batch([keyChecksRow(Buffer.from(row, 'hex'))], { sync: true });
  await store.close();
  return ports;
}

const put = encodePut({ key: Buffer.from('key'), value: Buffer.from('value') });
const storageCutover = rotation(0x04, STORAGE, 1, 0, false);
const PROOFS: [by: string, id: number, log: Parameters<typeof logOf>[0], compacts: boolean][] = [
  ['the bootstrap entry', RAFT, [bootstrap(), 'empty'], false],
  ['a wrapped rotation entry', NEXT, [bootstrap(), cutover(), { sealed: rotation(0x01, NEXT, 1) }], true],
  ['a wrapped entry', RAFT, [bootstrap(), cutover(), { sealed: put }], true],
  ['a stored value', STORAGE, [bootstrap(), storageCutover, put, 'empty'], true],
];
for (const [by, id, log, compacts] of PROOFS) {
  test(`${by} proves the node's own key against a wrong check value, and no other key`, async (t) => {
    const ports = await withWrongValue(id, log, compacts);
    setKey(ports, id, wrapped(98));
    t.is(await startOf(ports), `key ${id} of the sidecar: another key`);
    setKey(ports, id, wrapped(id));
    t.is(await startOf(ports), 'starts');
    setKey(ports, id, wrapped(99));
    t.is(await startOf(ports), `key ${id} of the sidecar: another key`);
  });
}

test('without its key entry and without ciphertext, nothing proves a key', async (t) => {
  const ports = await withWrongValue(STORAGE, [bootstrap(), cutover(), { sealed: put }], true);
  t.is(await startOf(ports), 'key 7 of the sidecar: another key');
});

test('a key entry that is not applied proves nothing', async (t) => {
  const ports = await withWrongValue(NEXT, [bootstrap(), rotation(0x01, NEXT, 1), 'empty'], true);
  setKey(ports, NEXT, wrapped(99));
  const replica = await opened(ports);
  await replica.append(logOf(['empty', 'empty', 'empty', rotation(0x01, NEXT, 1)]).slice(3));
  await replica.close();
  setKey(ports, NEXT, wrapped(NEXT));
  t.is(await startOf(ports), 'key 9 of the sidecar: another key');
});

test('ciphertext under two keys proves neither', async (t) => {
  const ports = await withWrongValue(STORAGE, [bootstrap(), storageCutover, put, 'empty'], true);
  setKey(ports, STORAGE, wrapped(99));
  const requests = (parts: RequestParts) => new KeyValues(sound, parts);
  const replica = await Replica.open(sound, ports, { directory: '/n1', kek, requests });
  const other = encodePut({ key: Buffer.from('other'), value: Buffer.from('value') });
  await applied(replica, logOf([bootstrap(), storageCutover, put, 'empty', other]));
  await replica.close();
  setKey(ports, STORAGE, wrapped(STORAGE));
  t.is(await startOf(ports), 'key 7 of the sidecar: another key');
});

test('an install stores the check values of the keys that the snapshot names', async (t) => {
  const source = await afterLog();
  const { ports } = machine();
  ports.files.makeDirectory('/n1/encryption');
  sidecarOf(ports).write(sidecarOf(source).read()!);
  const replica = await opened(ports);
  await replica.installSnapshot((await opened(source)).takeSnapshot());
  await replica.close();
  setKey(ports, STORAGE, null);
  t.is(await startOf(ports), 'key 7 of the sidecar: none');
});

test('a loaded key that never reached the sidecar gets no check value', async (t) => {
  const { ports } = machine();
  const replica = await opened(ports);
  replica.applier.keys?.set(EXTRA, dataKey(EXTRA));
  await applied(replica, logOf([bootstrap(), registration(0, EXTRA), rotation(0x01, NEXT, 1)]));
  await replica.close();
  t.is(await startOf(ports), 'starts');
});

test('one damaged wrapped key blames the sidecar, and not the KEK', async (t) => {
  const ports = await afterLog();
  setKey(ports, STORAGE, new Uint8Array(60));
  await t.throwsAsync(opened(ports), { message: /^kek-mismatch: .* Put the newest copy of the sidecar/ });
});

test('check values are stored and sent, so they never change, and do not depend on the provider', (t) => {
  t.is(hex(checkValue(dataKey(7))), '75dc8b23b93ec31164b229165aacc8ee');
  for (const same of [kek, new Kek(nobleAead, 'other name', Buffer.alloc(32, 0x42))]) {
    t.is(hex(kekCheckValue(same)), '0917c79ab942555f7449f39859d4b995');
  }
});
