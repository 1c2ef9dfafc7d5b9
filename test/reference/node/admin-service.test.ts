/** The admin calls on a group of one voter: from the first key to the cutover, refused in their order, and never to a halt. */
import test from 'ava';
import fc from 'fast-check';
import { adminMessage, ADMIN_PURPOSE, type AdminRequest, type AdminRpc } from '../../../src/6E-1/admin-messages.js';
import { Refusal } from '../../../src/base/errors.js';
import type { Design } from '../../../src/node/design.js';
import { proposalRules } from '../../../conformance/adapters/reference/designs/proposal.js';
import { bootstrapRequest, proposer, told, Voter, writer } from '../../support/admin-voter.js';
import { machine, n1, n2, NEXT, operations, RAFT, request, sound, STORAGE, wrapped } from '../../support/replica-logs.js';

test('a whole cutover by the calls of an operator', async (t) => {
  const voter = await Voter.open();
  t.is(told(await voter.call('GetCapability', {})), 'OK not-appended');
  t.is(told(await voter.call('EnableRaftEnvelope', proposer())), 'FAILED_PRECONDITION not-appended not-bootstrapped');
  t.is(told(await voter.call('BootstrapEncryption', bootstrapRequest())), 'OK applied at 2');
  const again = await voter.call('BootstrapEncryption', bootstrapRequest({ wrappedRaftDek: wrapped(NEXT) }));
  t.is(told(again), 'OK applied at 2', 'its keys were made anew, and it was done before');
  t.like(again, { response: { wasAlreadyActive: true } });
  t.is(told(await voter.call('BootstrapEncryption', bootstrapRequest({ writerBatch: [writer(n1), writer(n2)] }))),
    'FAILED_PRECONDITION not-appended apply-refused', 'a bootstrap is not repeated, not even for another writer');
  t.is(told(await voter.call('RegisterEncryptionWriter', { dekId: RAFT, writers: [writer(n2)] })), 'OK applied at 3');
  const rotate = adminMessage('RotateDEKRequest', { purpose: ADMIN_PURPOSE.PURPOSE_RAFT, newDekId: NEXT, wrappedNewDek: wrapped(NEXT), proposerNodeId: n1 });
  t.is(told(await voter.call('RotateDEK', rotate)), 'OK applied at 4');
  t.is(told(await voter.call('RegisterEncryptionWriter', { dekId: NEXT, writers: [writer(n2)] })), 'OK applied at 5');
  t.is(told(await voter.call('EnableStorageEnvelope', proposer())), 'OK applied at 6');
  t.is((await voter.write(request('plain')))[9], 0);
  t.is(told(await voter.call('EnableRaftEnvelope', proposer())), 'OK applied at 8');
  t.is(told(await voter.call('EnableRaftEnvelope', proposer())), 'OK applied at 8');
  t.is((await voter.write(request('sealed')))[9], 1, 'an envelope');
  const state = await voter.call('GetSidecarState', {});
  t.like(state, { is: 'response', response: { activeStorageId: STORAGE, activeRaftId: NEXT, storageEnvelopeActive: true, raftEnvelopeCutoverIndex: 8n, latestAppliedIndex: 9n } });
});

test('a call is remembered until its caller has the answer, and a while longer', async (t) => {
  const { service } = await Voter.open();
  const asked = async (): Promise<string> => (await service.call('GetCapability', adminMessage('Empty'))).call;
  // This one waits for its append, and its caller goes; the answer is there, and has not been polled.
  const waits = (await service.call('BootstrapEncryption', bootstrapRequest())).call;
  await service.expire(waits);
  const first = await asked();
  for (let more = 0; more < 99; more += 1) await asked();
  t.is((await service.poll(first)).is, 'answer');
  await asked();
  await t.throwsAsync(service.poll(first), { message: /has given no call "a2", or has forgotten its answer/ });
  t.is((await service.poll(waits)).is, 'answer');
});

test('behind a restart the first to come may be an operator', async (t) => {
  const { ports } = machine();
  const first = await Voter.open(sound, { ports });
  t.is(told(await first.call('BootstrapEncryption', bootstrapRequest())), 'OK applied at 2');
  t.is(told(await first.call('EnableRaftEnvelope', proposer())), 'OK applied at 3');
  await first.replica.close();
  const rotate = adminMessage('RotateDEKRequest', { purpose: ADMIN_PURPOSE.PURPOSE_STORAGE, newDekId: NEXT, wrappedNewDek: wrapped(NEXT), proposerNodeId: n1 });
  const calls = [['RotateDEK', rotate], ['RegisterEncryptionWriter', { dekId: STORAGE, writers: [writer(n2)] }], ['EnableStorageEnvelope', proposer()]] as const;
  let index = 3;
  for (const [rpc, message] of calls) {
    const voter = await Voter.open(sound, { ports });
    // The term begins, the leader registers itself, and then comes the entry of the call.
    t.is(told(await voter.call<AdminRpc>(rpc, message)), `OK applied at ${index += 3}`, rpc);
    await voter.replica.close();
  }
});

// ── No input of an operator halts a replica ─────────────────────────────────────────────────────────────────

const edge = <T>(...values: readonly T[]): fc.Arbitrary<T> => fc.constantFrom(...values);
const id = fc.oneof(edge(0, 1, STORAGE as number, RAFT, NEXT, 0xffff_ffff), fc.integer({ min: 0, max: 0xffff_ffff }));
/** An epoch a few below the last one would be lawful, and used up by as many restarts as there may be here: a test of its own is below. */
const epoch = fc.oneof(edge(0, 1, 5, 0xffe0, 0xffff, 0x10000, 0xffff_ffff), fc.integer({ min: 0, max: 0xffff_ffff }));
/** Ids of members, one that shares its 16 bits with n1, and any. */
const node = fc.oneof(edge<bigint>(0n, n1, n2, n1 ^ (1n << 40n), 0xffff_ffff_ffff_ffffn), fc.bigInt({ min: 0n, max: 0xffff_ffff_ffff_ffffn }));
const blob = fc.oneof(edge(wrapped(STORAGE), wrapped(RAFT), wrapped(NEXT), new Uint8Array(), new Uint8Array(60), new Uint8Array(4097)), fc.uint8Array({ maxLength: 80 }));
const writers = fc.array(fc.record({ fullNodeId: node, localEpoch: epoch }), { maxLength: 3 });
const calls = fc.oneof(
  fc.tuple(fc.constant('BootstrapEncryption' as const), fc.record({ storageDekId: id, raftDekId: id, wrappedStorageDek: blob, wrappedRaftDek: blob, writerBatch: writers })),
  fc.tuple(fc.constant('BootstrapEncryption' as const), writers.map((batch) => bootstrapRequest({ writerBatch: [writer(n1), ...batch] }))),
  fc.tuple(fc.constant('RotateDEK' as const), fc.record({ purpose: fc.integer({ min: 0, max: 3 }), newDekId: id, wrappedNewDek: blob, proposerNodeId: node, proposerLocalEpoch: epoch })),
  fc.tuple(fc.constant('RegisterEncryptionWriter' as const), fc.record({ dekId: id, writers })),
  fc.tuple(edge('EnableStorageEnvelope' as const, 'EnableRaftEnvelope' as const), fc.record({ proposerNodeId: node, proposerLocalEpoch: epoch })),
  fc.constant(['restart', {}] as const),
) as fc.Arbitrary<readonly [AdminRpc | 'restart', AdminRequest]>;

const proposed = operations(proposalRules);

/** What goes wrong when all of it is asked, one after the other; null: nothing. */
async function trouble(design: Design, asked: readonly (readonly [AdminRpc | 'restart', AdminRequest])[]): Promise<string | null> {
  const { ports } = machine();
  let voter = await Voter.open(design, { ports });
  try {
    for (const [rpc, message] of asked) {
      if (rpc === 'restart') {
        await voter.replica.close();
        voter = await Voter.open(design, { ports });
      } else {
        const { code } = await voter.call(rpc, message);
        if (code === 'UNKNOWN' || code === 'INTERNAL') return `${rpc} was answered with ${code}`;
      }
    }
    // After a start behind the cutover it registers itself first, as a server does.
    if (voter.replica.sealing.on) await voter.register();
    await voter.write(request('still here'));
    return null;
  } catch (error) {
    if (error instanceof Refusal) return error.message;
    throw error;
  } finally {
    await voter.replica.close();
  }
}

test('whatever an operator asks, in whatever order, is refused or done, and the leader takes writes', async (t) => {
  await fc.assert(fc.asyncProperty(fc.array(calls, { minLength: 1, maxLength: 12 }), async (asked) => { t.is(await trouble(sound, asked), null); }), { numRuns: 400 });
});

test('an operator who names the last epoch but one keeps no member from starting', async (t) => {
  const asked = [['BootstrapEncryption', bootstrapRequest()], ['RegisterEncryptionWriter', { dekId: RAFT, writers: [writer(n1, 0xfffe)] }]] as const;
  const restart = ['restart', {}] as const;
  t.is(await trouble(sound, [...asked, restart, restart]), null);
  const unguarded = operations(undefined, { checkRequestedEpoch: () => {} });
  t.regex(await trouble(unguarded, [...asked, restart, restart]) ?? '', /^local-epoch-exhausted: .* on a new directory under another raft id/);
});

test('no call puts a writer in the place of a member that has no row yet: its next start would be refused', async (t) => {
  const twin = writer(n1 ^ (1n << 40n));
  const voter = await Voter.open();
  t.is(told(await voter.call('BootstrapEncryption', bootstrapRequest({ writerBatch: [twin] }))), 'FAILED_PRECONDITION not-appended node-id16-taken');
  t.is(told(await voter.call('BootstrapEncryption', bootstrapRequest({ writerBatch: [writer(n2)] }))), 'OK applied at 2');
  t.is(told(await voter.call('RegisterEncryptionWriter', { dekId: STORAGE, writers: [twin] })), 'FAILED_PRECONDITION not-appended node-id16-taken');
  t.is(told(await voter.call('RegisterEncryptionWriter', { dekId: STORAGE, writers: [writer(n1)] })), 'OK applied at 3', 'the member itself');
});

test('as proposed, the same calls end a replica for good', async (t) => {
  const { failed, numRuns } = await fc.check(
    fc.asyncProperty(fc.array(calls, { minLength: 1, maxLength: 12 }), async (asked) => await trouble(proposed, asked) === null), { numRuns: 150, endOnFailure: true },
  );
  t.true(failed, `${numRuns} runs`);
  const lower = [5, 4].map((epoch) => ['RegisterEncryptionWriter', { dekId: RAFT, writers: [writer(n2, epoch)] }] as const);
  const asked = [['BootstrapEncryption', bootstrapRequest()] as const, ...lower];
  t.regex(await trouble(proposed, asked) ?? '', /^apply-refused: /);
  t.is(await trouble(sound, asked), null);
});
