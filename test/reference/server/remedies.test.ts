/** Follows printed remedies word for word, on real nodes. Each test ends with every acknowledged write. */
import { copyFileSync, existsSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { addressText } from '../../../src/server/listen.js';
import { withWrongKek } from '../../support/wrong-kek.js';
import { LocalGroup } from '../../tools/operate/local-group.js';
import { addMember, done, doneSoon, leaderOf, valuesAt, within, write } from '../../tools/operate/steps.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-remedies-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const ALL = ['n1', 'n2', 'n3'];
const SIDECAR = 'encryption/keys.json';
const REPLACE = 'this member: keep its directory, run "cutcheck admin remove-member", start it with --join on a new '
  + 'directory, and run "cutcheck admin add-member". If the other members have no quorum, empty nothing: start them';

async function newGroup(t: ExecutionContext): Promise<LocalGroup> {
  t.timeout(600_000);
  const group = await LocalGroup.in(mkdtempSync(join(home, 'group-')), ALL);
  t.teardown(() => group.close());
  return group;
}

async function encrypt(group: LocalGroup): Promise<void> {
  await doneSoon(group, ['bootstrap', '--kek', group.kek]);
  await doneSoon(group, ['enable-storage-envelope']);
  await doneSoon(group, ['enable-raft-envelope']);
}

test.serial('replacing a member keeps a write that only it and one other member had', async (t) => {
  const group = await newGroup(t);
  await Promise.all(ALL.map((name) => group.start(name, { peers: ALL })));
  await encrypt(group);
  // n3 leads after a restart, so the registry has a later epoch of it than a new directory does.
  await group.stop('n3');
  await group.start('n3');
  await doneSoon(group, ['transfer-leader', 'n3']);
  await write(group, 'key', 'before');
  await group.stop('n2');
  await write(group, 'key', 'acknowledged');
  await group.close();
  const directory = group.dataOf('n3');
  writeFileSync(join(directory, SIDECAR), 'damaged');
  await group.start('n2');
  await t.throwsAsync(group.start('n3'), { message: (text) => text.includes(REPLACE) });

  // Without the removal, n3 would help n2 to lead.
  renameSync(directory, `${directory}.kept`);
  const shortcut = await t.throwsAsync(group.start('n3', { joins: ['n2'] }), { message: /with 2 .* n3 is a voter/ });
  t.true(shortcut.message.includes(REPLACE));
  t.false(existsSync(join(directory, 'log')));

  await group.start('n1');
  await doneSoon(group, ['remove-member', 'n3']);
  await group.start('n3', { joins: ['n2'] });
  await addMember(group, 'n3');
  await doneSoon(group, ['transfer-leader', 'n3']);
  await write(group, 'later', 'by n3');
  for (const name of ALL) t.deepEqual(await valuesAt(group, name, ['key', 'later']), ['acknowledged', 'by n3']);
});

test.serial('a voter restarts with --join, and takes an added group that lists it as a voter', async (t) => {
  const group = await newGroup(t);
  await group.start('n1');
  await group.start('n2', { joins: ['n1'] });
  await addMember(group, 'n2');
  await write(group, 'key', 'value');
  await group.stop('n2');
  await group.start('n2');
  t.deepEqual(await valuesAt(group, 'n2', ['key']), ['value']);

  await group.stop('n1');
  await group.start('n1', { peers: ['n2'], groups: 2 });
  await group.stop('n2');
  await group.start('n2', { joins: ['n1'], groups: 2 });
  await doneSoon(group, ['put', 'key', 'value', '--group', 'b']);
  t.regex(await done(group, ['members', '--group', 'b']), /id=n2 .*role=(voter|leader)/);
});

test.serial('restoring a sidecar works after a compaction, at the path that the message names', async (t) => {
  const group = await newGroup(t);
  await group.start('n1', { peers: [], groups: 2 });
  await encrypt(group);
  const sidecar = join(group.dataOf('n1'), 'groups/b', SIDECAR);
  const copy = readFileSync(sidecar);
  await done(group, ['put', 'key', 'after the copy', '--group', 'b']);
  await done(group, ['compact', '--group', 'b']);
  await group.kill('n1');

  // The sidecar of group a has the same KEK, key ids and indices.
  copyFileSync(join(group.dataOf('n1'), SIDECAR), sidecar);
  const { message } = await t.throwsAsync(group.start('n1'), { message: /group b: key 1 .* got another key/ });
  t.is(/Put the newest copy of the sidecar, (.*), back/.exec(message)?.[1], sidecar);
  writeFileSync(sidecar, copy);
  await group.start('n1');
  t.is(await done(group, ['get', 'key', '--group', 'b']), 'after the copy');
});

test.serial('correcting a KEK works for a leader, a follower and a joining node', async (t) => {
  const group = await newGroup(t);
  const peers = ['n1', 'n2'];
  await group.start('n1', { peers });
  await withWrongKek(group, () => group.start('n2', { peers }));
  await write(group, 'first', 'plaintext');
  const expectRefusal = (call: readonly string[], leader: string, member: string): Promise<true> =>
    within(120_000, 'a refusal that names both members', async () => {
      if (await leaderOf(group) !== leader) await doneSoon(group, ['transfer-leader', leader]);
      const { code, stderr } = await group.admin(peers, call);
      t.not(code, 0);
      return stderr.includes(`Compare the KEK files of ${leader} and ${member}. Restart the member that has`) || null;
    });

  await expectRefusal(['bootstrap', '--kek', group.kek], 'n1', 'n2');
  await expectRefusal(['bootstrap', '--kek', group.kek], 'n2', 'n1');
  await group.stop('n2');
  await group.start('n2');
  t.regex(await doneSoon(group, ['bootstrap', '--kek', group.kek]), /^bootstrapped/);
  await doneSoon(group, ['enable-raft-envelope']);
  await write(group, 'second', 'encrypted');

  await withWrongKek(group, () => group.start('n3', { joins: peers }));
  await expectRefusal(['add-member', `n3=${addressText(group.addressOf('n3'))}`], 'n1', 'n3');
  t.notRegex(await done(group, ['members']), /n3/);
  await group.stop('n3');
  await group.start('n3');
  await addMember(group, 'n3');
  for (const name of ALL) t.deepEqual(await valuesAt(group, name, ['first', 'second']), ['plaintext', 'encrypted']);
});
