/** Key entries and sidecars across versions: rollbacks to 0c71452, and the old logs of src/server/README.md. */
import { mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { sidecarAtPath } from '../../src/base/sidecar-file.js';
import { addressText } from '../../src/server/listen.js';
import { earlierReplica, earlierVersion, type OpenReplica } from '../support/earlier-version.js';
import { NEWEST_RELEASE } from '../support/releases.js';
import { applied, bootstrap, logOf, machine, NEXT, request, rotation, wrapped } from '../support/replica-logs.js';
import { withWrongKek } from '../support/wrong-kek.js';
import { ENTRIES, GROUP_KEK } from '../tools/key-entries/logs.js';
import { openToday, recordOf, resultsOf } from '../tools/key-entries/results.js';
import { LocalGroup } from '../tools/operate/local-group.js';
import { addMember, compact, done, doneSoon, valuesAt, write } from '../tools/operate/steps.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-upgrade-keys-'));
const released = await earlierReplica('0c71452', join(home, '0c71452'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const LONG_MS = 600_000;
const SIDECAR = '/n1/encryption/keys.json';

test.serial('0c71452 opens the directory after every kind of key entry, with its own results', async (t) => {
  t.timeout(LONG_MS);
  t.deepEqual(await resultsOf(openToday, released), recordOf('0c71452'));
});

test.serial('so does the newest release', async (t) => {
  t.timeout(LONG_MS);
  const newest = await earlierReplica(NEWEST_RELEASE, join(home, NEWEST_RELEASE));
  t.deepEqual(await resultsOf(openToday, newest), recordOf('0c71452'));
});

test.serial('f4d7b6f differs only in the entries that the upgrade table lists', async (t) => {
  t.timeout(LONG_MS);
  const record = recordOf('0c71452');
  const earlier = await resultsOf(await earlierReplica('f4d7b6f', join(home, 'f4d7b6f')));
  t.deepEqual(Object.keys(record).filter((name) => record[name] !== earlier[name]), [
    'empty log: bootstrap, another KEK',
    'retired key without a writer: rotation, id of the first key',
    ...Object.keys(ENTRIES).map((name) => `envelope before the cutover: ${name}`),
    'adopted sidecar: bootstrap, another KEK',
    'foreign key: rotation, id of a later key',
  ]);
});

test.serial('a key that was rotated in during a rollback is checked after the second upgrade', async (t) => {
  const { ports } = machine();
  const log = logOf([bootstrap(), request('a'), rotation(0x01, NEXT, 1), request('b')]);
  const versions: readonly OpenReplica[] = [released, openToday, released, openToday];
  for (const [at, open] of versions.entries()) {
    const replica = await open(ports, GROUP_KEK);
    t.is(await applied(replica, log.slice(0, at + 1)), `${at + 1} apply`);
    await replica.close();
  }
  const sidecar = sidecarAtPath(ports.files, SIDECAR);
  const own = sidecar.read()!;
  const foreign = { ...own.keys!.get(`${NEXT}`)!, wrapped: wrapped(99) };
  sidecar.write({ ...own, keys: new Map(own.keys).set(`${NEXT}`, foreign) });
  await t.throwsAsync(openToday(ports, GROUP_KEK), { message: /key 9 of the sidecar/ });
});

test.serial('0c71452 opens a directory whose sidecar was restored after a compaction', async (t) => {
  const { ports } = machine();
  const sidecar = sidecarAtPath(ports.files, SIDECAR);
  const replica = await openToday(ports, GROUP_KEK);
  await applied(replica, logOf([bootstrap(), request('a')]));
  const copy = sidecar.read()!;
  await replica.compact();
  await replica.close();
  sidecar.write(copy);
  await t.throwsAsync(released(ports, GROUP_KEK), { message: /^log-range/ });
  await (await openToday(ports, GROUP_KEK)).close();
  await t.notThrowsAsync(released(ports, GROUP_KEK));
});

test.serial('after a compaction, a member joins a log in which f4d7b6f has rejected a bootstrap', async (t) => {
  t.timeout(LONG_MS);
  const earlier = await earlierVersion('f4d7b6f', join(home, 'f4d7b6f-command'));
  const healthy = ['n2', 'n3'];
  const peers = ['n1', ...healthy];
  const group = await LocalGroup.in(join(home, 'group'), [...peers, 'n4']);
  t.teardown(() => group.close());
  await Promise.all(healthy.map((name) => group.start(name, { peers }, earlier)));
  await withWrongKek(group, async () => {
    await group.start('n1', { peers }, earlier);
    await doneSoon(group, ['transfer-leader', 'n1']);
    await done(group, ['bootstrap', '--kek', group.kek]);
  });
  await group.stop('n1');
  await doneSoon(group, ['remove-member', 'n1']);
  await doneSoon(group, ['bootstrap', '--kek', group.kek]);
  await write(group, 'key', 'acknowledged');
  await group.stop('n2');
  await group.start('n2');
  // The member of the earlier version reports no check value of its KEK, which refuses nothing.
  await doneSoon(group, ['transfer-leader', 'n2']);
  await doneSoon(group, ['enable-raft-envelope']);
  await group.stop('n3');
  await group.start('n3');
  await doneSoon(group, ['health']);

  const tooEarly = await group.start('n4', { joins: healthy });
  await done(group, ['add-member', '--learner', `n4=${addressText(group.addressOf('n4'))}`]);
  t.is(await tooEarly.ended, 1);
  t.regex(tooEarly.said(), /run "cutcheck admin compact" on each of them, and then replace this member/);

  for (const name of healthy) await compact(group, name);
  renameSync(group.dataOf('n4'), group.dataOf('n4.kept'));
  await doneSoon(group, ['remove-member', 'n4']);
  await group.start('n4');
  await addMember(group, 'n4');
  for (const name of [...healthy, 'n4']) t.deepEqual(await valuesAt(group, name, ['key']), ['acknowledged']);
});
