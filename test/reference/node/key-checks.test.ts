/** A node knows its own keys: "Key check values" in spec/repair/log-decides.md. */
import test from 'ava';
import { hex } from '../../../src/base/bytes.js';
import { checkValue, kekCheckValue } from '../../../src/base/check-value.js';
import { Refusal } from '../../../src/base/errors.js';
import { keyId } from '../../../src/base/ids.js';
import { Kek } from '../../../src/base/kek.js';
import { OPTIONAL_RULES_OFF } from '../../../src/base/optional-rules.js';
import { sidecarAtPath } from '../../../src/base/sidecar-file.js';
import type { Design } from '../../../src/node/design.js';
import type { ReplicaPorts } from '../../../src/node/replica.js';
import { nobleAead } from '../../../src/ports/aead-noble.js';
import {
  applied, bootstrap, dataKey, kek, logOf, machine, NEXT, opened, operations, RAFT, random, registration, request,
  rotation, sound, STORAGE, wrapped,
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
  t.is(await startOf(ports), 'starts');
  setKey(ports, RAFT, wrapped(99));
  t.is(await startOf(ports), 'key 8 of the sidecar: another key');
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
