/** Sidecars from another log, on real nodes: the upgrade of src/server/README.md, and a refused snapshot. */
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { readSidecar } from '../../src/base/sidecar.js';
import { addressText } from '../../src/server/listen.js';
import { earlierVersion } from '../support/earlier-version.js';
import { LocalGroup } from '../tools/operate/local-group.js';
import { addMember, compact, done, doneSoon, valuesAt, within, write } from '../tools/operate/steps.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-adopted-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const LONG_MS = 120_000;
const MEMBERS = ['n1', 'n2'];
const sidecarPath = (group: LocalGroup, name: string): string => join(group.dataOf(name), 'encryption/keys.json');
const sidecarOf = (group: LocalGroup, name: string) => readSidecar(readFileSync(sidecarPath(group, name)));

/** A group whose `adopters` have nothing but the sidecar of another cluster, which has run these admin calls. */
async function groupWithForeignSidecar(t: ExecutionContext, adopters: readonly string[], calls: readonly string[]) {
  t.timeout(5 * LONG_MS);
  const group = await LocalGroup.in(mkdtempSync(join(home, 'group-')), ['other', ...MEMBERS, 'n3']);
  t.teardown(() => group.close());
  await group.start('other');
  await done(group, ['bootstrap', '--kek', group.kek]);
  for (const call of calls) await done(group, [call]);
  await group.stop('other');
  for (const name of adopters) {
    mkdirSync(dirname(sidecarPath(group, name)), { recursive: true, mode: 0o700 });
    copyFileSync(sidecarPath(group, 'other'), sidecarPath(group, name));
  }
  return group;
}

// Only the first of these releases applies key entries without a bootstrap.
for (const [release, hasCutOver] of [['0ccedc5', true], ['f4d7b6f', false]] as const) {
  test.serial(`a group whose sidecars ${release} has adopted keeps its values through the upgrade`, async (t) => {
    const released = await earlierVersion(release, join(home, release));
    const group = await groupWithForeignSidecar(t, MEMBERS, ['enable-storage-envelope']);
    const rotate = (purpose: string): string[] => ['rotate-dek', '--purpose', purpose, '--kek', group.kek];
    await Promise.all(MEMBERS.map((name) => group.start(name, { peers: MEMBERS }, released)));
    await write(group, 'first', 'under the adopted key');
    if (hasCutOver) {
      await doneSoon(group, rotate('raft'));
      await doneSoon(group, ['enable-raft-envelope']);
    }
    await write(group, 'second', 'before the upgrade');
    const expectValues = async (name: string): Promise<void> => {
      t.deepEqual(await valuesAt(group, name, ['first', 'second']), ['under the adopted key', 'before the upgrade']);
    };

    for (const name of MEMBERS) await expectValues(name);
    for (const name of MEMBERS) {
      await group.stop(name);
      await group.start(name);
      await expectValues(name);
    }

    await write(group, 'third', 'registers the leader');
    const bootstrap = ['bootstrap', '--adopted-keys', '--kek', group.kek];
    const refusal = await group.admin(MEMBERS, hasCutOver ? bootstrap : rotate('raft'), { timeoutMs: LONG_MS });
    t.regex(refusal.stderr, hasCutOver ? /apply-refused/ : /Keep the sidecar, .* --adopted-keys/);
    await doneSoon(group, hasCutOver ? rotate('storage') : bootstrap);
    await doneSoon(group, ['enable-storage-envelope']);
    for (const name of MEMBERS) await compact(group, name);

    // The group now works like any other: it cuts over, and a new member reads the old values and encrypts its own.
    await doneSoon(group, ['enable-raft-envelope']);
    await group.start('n3', { joins: MEMBERS });
    await addMember(group, 'n3');
    await group.stop('n1');
    await group.start('n1');
    for (const name of group.running) await expectValues(name);
    t.true(sidecarOf(group, 'n3').storageEnvelopeActive);
  });
}

test.serial('a node with the keys of another cluster refuses the snapshot that would skip the bootstrap', async (t) => {
  const group = await groupWithForeignSidecar(t, ['n2'], []);
  await group.start('n1');
  await done(group, ['bootstrap', '--kek', group.kek]);
  await done(group, ['enable-raft-envelope']);
  await compact(group, 'n1');
  await group.start('n2', { joins: ['n1'] });
  await done(group, ['add-member', '--learner', `n2=${addressText(group.addressOf('n2'))}`]);

  const refusal = await within(LONG_MS, 'n2 to refuse the snapshot', () =>
    Promise.resolve(group.said.find((line) => /^n2: .*key-id-rebound/.test(line)) ?? null));
  t.regex(refusal, /Replace this member/);
  t.is<bigint, bigint>(sidecarOf(group, 'n2').raftEnvelopeCutover, 0n);
  await write(group, 'key', 'value');
  t.deepEqual(await valuesAt(group, 'n1', ['key']), ['value']);
});
