/** The design's guard on reported epochs: no RPC reports one above 65535, and no member takes one. */
import test from 'ava';
import { adminMessage, ADMIN_PURPOSE } from '../../../src/6E-1/admin-messages.js';
import { FaultyDisk } from '../../../src/ports/files-faulty.js';
import { bootstrapRequest, told, Voter, writer } from '../../support/admin-voter.js';
import { machine, n1, NEXT, opened, RAFT, sound, wrapped } from '../../support/replica-logs.js';

async function bootstrapped() {
  const files = new FaultyDisk();
  const { ports } = machine({ files });
  const voter = await Voter.open(sound, { ports });
  await voter.call('BootstrapEncryption', bootstrapRequest());
  const path = files.paths().find((one) => one.endsWith('keys.json')) ?? '';
  return { voter, ports, files, path, text: () => new TextDecoder().decode(files.contents(path) ?? undefined) };
}

test('an epoch above 65535 does not reach the registry, from which GetSidecarState reports', async (t) => {
  const { voter } = await bootstrapped();
  const answer = await voter.call('RegisterEncryptionWriter', { dekId: RAFT, writers: [writer(n1, 65_536)] });
  t.is(told(answer), 'INVALID_ARGUMENT not-appended local-epoch-out-of-range');
  const state = await voter.call('GetSidecarState', {});
  t.is(state.is === 'response' && state.response.writerRegistryForCaller.get(RAFT), 0);
});

test('a node whose sidecar has an epoch above 65535 does not start, so it answers no RPC', async (t) => {
  const { voter, ports, files, path, text } = await bootstrapped();
  await voter.replica.close();
  const written = text();
  const startWith = (epoch: number) => {
    files.put(path, new TextEncoder().encode(written.replace(/"local_epoch": \d+/, `"local_epoch": ${epoch}`)));
    return opened(ports);
  };
  await t.throwsAsync(startWith(65_536), { message: /local_epoch/ });
  await t.notThrowsAsync(startWith(60_000));
});

test('a member takes no key from an answer of ResyncSidecar with an epoch above 65535', async (t) => {
  const { voter, text } = await bootstrapped();
  const resync = (epoch: number) => voter.admin.resync(adminMessage('ResyncSidecarResponse', {
    wrappedDeksById: new Map([[NEXT, wrapped(NEXT)]]), purposesById: new Map([[NEXT, ADMIN_PURPOSE.PURPOSE_RAFT]]),
    writerRegistryForCaller: new Map([[NEXT, epoch]]),
  }));
  const before = text();
  t.like(t.throws(() => resync(65_536)), { reason: 'local-epoch-out-of-range' });
  t.is(text(), before);
  resync(65_535);
  t.regex(text(), /"local_epoch": 65535/);
});
