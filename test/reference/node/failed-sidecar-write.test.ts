/** Failures that the adapter protocol cannot cause: the file is replaced, and then the fsync of its directory fails. */
import test from 'ava';
import { adminMessage } from '../../../src/6E-1/admin-messages.js';
import type { KeyId } from '../../../src/base/ids.js';
import { FaultyDisk } from '../../../src/ports/files-faulty.js';
import { bootstrapRequest, proposer, Voter, writer } from '../../support/admin-voter.js';
import { machine, n1, NEXT, RAFT, sound, wrapped } from '../../support/replica-logs.js';

async function openVoter() {
  const files = new FaultyDisk();
  const voter = await Voter.open(sound, { ports: machine({ files }).ports });
  const resync = (...keys: [KeyId, Uint8Array][]) =>
    voter.admin.resync(adminMessage('ResyncSidecarResponse', { wrappedDeksById: new Map(keys) }));
  return { files, voter, resync, hasNextKey: () => voter.replica.applier.keys?.ids().includes(NEXT) };
}

test('a resync loads no key until the fsync of the directory has succeeded', async (t) => {
  const { files, voter, resync, hasNextKey } = await openVoter();
  await voter.call('BootstrapEncryption', bootstrapRequest());
  for (const attempt of ['first', 'retry']) {
    files.fail('syncDirectory', 1, 'EIO');
    t.throws(() => resync([NEXT, wrapped(NEXT)]), undefined, attempt);
    t.false(hasNextKey(), attempt);
  }
  resync([NEXT, wrapped(NEXT)]);
  t.true(hasNextKey());
});

test('a resync that is abandoned at its second key does not load the first', async (t) => {
  const { voter, resync, hasNextKey } = await openVoter();
  await voter.call('BootstrapEncryption', bootstrapRequest());
  t.like(t.throws(() => resync([NEXT, wrapped(NEXT)], [RAFT, wrapped(NEXT)])), { reason: 'key-id-rebound' });
  t.false(hasNextKey());
});

test('a node gives no capability report until its first sidecar is durable', async (t) => {
  const { files, voter } = await openVoter();
  for (const attempt of ['first', 'retry']) {
    files.fail('syncDirectory', 1, 'EIO');
    t.not((await voter.call('GetCapability', {})).is, 'response', attempt);
  }
  t.is((await voter.call('GetCapability', {})).is, 'response');
});

test('a leader halts if it cannot write the epoch that a higher row demands within its term', async (t) => {
  const { files, voter } = await openVoter();
  await voter.call('BootstrapEncryption', bootstrapRequest({ writerBatch: [writer(n1, 5)] }));
  files.fail('syncDirectory', 1, 'EIO');
  await t.throwsAsync(voter.call('EnableRaftEnvelope', proposer()), { message: /^replica-halted/ });
  t.like(voter.replica.state(), { halted: ['unsupported-filesystem'], epochs: { raft: 0 }, cutover: 0n });
  t.like(voter.leader.state(), { role: 'follower', hold: null });
});
