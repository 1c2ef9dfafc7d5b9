/** What scenarios cannot show of spec/repair/log-decides.md: remedies, free choices, and data of earlier versions. */
import test from 'ava';
import { withoutUnmodelledRules } from '../../../conformance/adapters/reference/designs/unmodelled-rules.js';
import { Kek } from '../../../src/base/kek.js';
import { sidecarAtPath } from '../../../src/base/sidecar-file.js';
import { Leader } from '../../../src/node/leader.js';
import { RegistryTable } from '../../../src/node/registry-table.js';
import { repairedRules } from '../../../src/node/rules.js';
import { nodeAead } from '../../../src/ports/aead-node.js';
import {
  applied, bootstrap, cutover, logOf, machine, NEXT, opened, operations, refused, request, rotation, sound, wrapped,
} from '../../support/replica-logs.js';

const SIDECAR = '/n1/encryption/keys.json';

test('a member with the KEK of another cluster halts at the bootstrap, and names the remedy', async (t) => {
  const replica = await opened(machine().ports, sound, new Kek(nodeAead, 'other', Buffer.alloc(32, 1)));
  t.is(await applied(replica, logOf([bootstrap(), request('a')])), '1 halt apply-refused');
  t.regex(replica.halted?.refusal.message ?? '', /Start this node with the KEK of its cluster\. /);
});

test('a halt at a foreign key names the remedy, and keeps that key', async (t) => {
  const { ports } = machine();
  const log = logOf([bootstrap(), rotation(0x01, NEXT, 2)]);
  const first = await opened(ports);
  await applied(first, log.slice(0, 1));
  await first.close();
  const sidecar = sidecarAtPath(ports.files, SIDECAR);
  const state = sidecar.read()!;
  const foreign = { ...state.keys!.get('8')!, wrapped: wrapped(99) };
  sidecar.write({ ...state, keys: new Map(state.keys).set(`${NEXT}`, foreign) });

  const replica = await opened(ports);
  t.is(await applied(replica, log), '2 halt key-id-rebound+apply-refused');
  t.regex(replica.halted?.refusal.message ?? '', /a key of another log\. Replace this member: keep its directory/);
  t.deepEqual([...sidecar.read()!.keys!.get(`${NEXT}`)!.wrapped!], [...foreign.wrapped]);
});

test.serial('a rotation scans the registry no more often when there are many keys', async (t) => {
  const rotations = Array.from({ length: 20 }, (_, at) => rotation(0x01, NEXT + at, 2));
  const log = logOf([bootstrap(), ...rotations]);
  const replica = await opened(machine().ports);
  await replica.append(log);

  let scans = 0;
  const read = Reflect.get(RegistryTable.prototype, 'read');
  t.teardown(() => { RegistryTable.prototype.read = read; });
  RegistryTable.prototype.read = function () {
    scans += 1;
    return read.call(this);
  };
  const scansPerEntry = [];
  for (const { index } of log) {
    scans = 0;
    replica.commit(index);
    await replica.apply();
    scansPerEntry.push(scans);
  }
  t.is<number, number>(replica.sealing.raftKey, NEXT + rotations.length - 1);
  t.is(Math.max(...scansPerEntry), 1);
});

test('a stray envelope that an earlier version has applied does not halt the replica', async (t) => {
  const { ports } = machine();
  // The membership entry makes the replay pass all later entries through the apply hook.
  const log = logOf([bootstrap(), 'membership', { sealed: request('stray') }, cutover()]);
  const earlier = await opened(ports, operations({ ...repairedRules, ...withoutUnmodelledRules }));
  await applied(earlier, log.slice(0, 3));
  await earlier.close();
  t.is(await applied(await opened(ports), log), '2 drop, 3 drop, 4 apply');
});

test('a leader refuses a repeated bootstrap and a reserved opcode, and appends neither', async (t) => {
  const replica = await opened(machine().ports);
  await applied(replica, logOf([bootstrap()]));
  const leader = await Leader.open(sound, replica);
  const { index } = await leader.lead(2n);
  replica.commit(index);
  await replica.apply();
  await refused(t, () => leader.place('bootstrap', bootstrap()), 'apply-refused');
  await refused(t, () => leader.place('client-write', Uint8Array.of(0x06, 0x00)), 'request-invalid');
  t.is<bigint, bigint>(leader.place('client-write', request('a')).index, index + 1n);
});

test('a log that an earlier version has cut over with adopted keys still opens after a replay', async (t) => {
  const other = machine().ports;
  await applied(await opened(other), logOf([bootstrap(), cutover()]));
  // This log has no bootstrap, so a replay rejects its cutover entry, and the store records no cutover.
  const log = logOf([request('plain'), cutover(), { sealed: request('encrypted') }]);
  const { ports } = machine();
  const unapplied = await opened(ports);
  await unapplied.append(log);
  await unapplied.close();
  sidecarAtPath(ports.files, SIDECAR).write(sidecarAtPath(other.files, SIDECAR).read()!);

  const replayed = await opened(ports);
  t.is(await applied(replayed, log), '1 apply, 2 apply, 3 apply');
  await replayed.close();
  t.like((await opened(ports)).state(), { cutover: 2n, applied: 3n });
});
