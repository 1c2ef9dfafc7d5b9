/** A group is upgraded member by member: nodes of a release and of today work together, under a leader of either version. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { fill, keyOf } from '../tools/operate/data.js';
import { LocalGroup } from '../tools/operate/local-group.js';
import { addMember, compact, done, doneSoon, leaderOf, valuesAt, within } from '../tools/operate/steps.js';
import { CallFailed } from '../../src/server/client.js';
import { addressText } from '../../src/server/listen.js';
import { keyValueService } from '../../src/server/services.js';
import { earlierVersion } from '../support/earlier-version.js';
import { NEWEST_RELEASE } from '../support/releases.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-upgrade-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

/** The first release whose nodes run in groups. */
const RELEASE = '8273916';
let OLD = '';
test.before(async () => { OLD = await earlierVersion(RELEASE, join(home, 'old')); });

const LONG_MS = 120_000;
const NAMES = ['n1', 'n2', 'n3'];

/** A group whose members are stopped at the end, also when the test fails. */
async function groupOf(t: ExecutionContext, name: string): Promise<LocalGroup> {
  t.timeout(5 * LONG_MS);
  const group = await LocalGroup.in(join(home, name), NAMES);
  t.teardown(() => group.close());
  return group;
}

/** Writes one key after the other. */
class Writing {
  readonly confirmed: string[] = [];
  readonly #group: LocalGroup;
  readonly #ended: Promise<void>;
  #begun = 0;
  #stops = false;

  constructor(group: LocalGroup) {
    this.#group = group;
    this.#ended = this.#write();
  }

  /** Answers when a write is confirmed that has not begun yet. */
  async goesOn(): Promise<void> {
    const from = this.#begun + 1;
    while (!this.confirmed.some((key) => Number(key) >= from)) await after(20);
  }

  async stop(): Promise<readonly string[]> {
    this.#stops = true;
    await this.#ended;
    return this.confirmed;
  }

  async #write(): Promise<void> {
    const client = this.#group.client(5_000, NAMES);
    for (; !this.#stops; await after(10)) {
      const key = `${this.#begun += 1}`;
      await client.call(keyValueService, 'Put', { key: Buffer.from(key), value: Buffer.from(key) }).then(() => { this.confirmed.push(key); }, (error: unknown) => {
        if (!(error instanceof CallFailed)) throw error;
      });
    }
    client.close();
  }
}

/** Each of three members is upgraded while clients write, the leader too, and the cutover comes between. */
async function rollingUpgrade(t: ExecutionContext, release: string): Promise<void> {
  const version = release === RELEASE ? OLD : await earlierVersion(release, join(home, release));
  const group = await groupOf(t, `rolling-${release}`);
  await Promise.all(NAMES.map((name) => group.start(name, { peers: NAMES.filter((other) => other !== name) }, version)));
  await done(group, ['put', 'before', 'v'], { version });
  const writing = new Writing(group);
  t.teardown(() => writing.stop());
  const first = await leaderOf(group);
  const [second = '', last = ''] = NAMES.filter((name) => name !== first);
  const upgrade = async (name: string): Promise<void> => {
    await group.stop(name);
    await writing.goesOn();
    await group.start(name);
    t.deepEqual(await valuesAt(group, name, ['before']), ['v'], name);
  };
  await upgrade(second);
  await done(group, ['bootstrap', '--kek', group.kek], { version });
  await upgrade(first);
  // A cutover is refused while a member has not applied the last key change. A read waits for that.
  const caughtUp = () => Promise.all(NAMES.map((name) => valuesAt(group, name, ['before'])));
  await caughtUp();
  await done(group, ['enable-storage-envelope'], { version });
  await caughtUp();
  t.regex(await done(group, ['enable-raft-envelope'], { version }), /^enabled /);
  await writing.goesOn();
  await upgrade(last);
  await writing.goesOn();
  const confirmed = await writing.stop();
  for (const name of NAMES) t.deepEqual(await valuesAt(group, name, confirmed), confirmed, name);
}

for (const release of [RELEASE, NEWEST_RELEASE]) {
  test.serial(`a group of ${release} is upgraded member by member, around a cutover`, rollingUpgrade, release);
}

test.serial('a group of 67fc15a gets its id during an upgrade under writes, and keeps it through a rollback', async (t) => {
  const released = await earlierVersion('67fc15a', join(home, 'without-id'));
  const group = await groupOf(t, 'group-id');
  const idOf = (name: string): unknown => {
    const file = join(group.dataOf(name), 'group.json');
    return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as { group: unknown }).group : null;
  };
  const restart = async (name: string, version?: string): Promise<void> => {
    await group.stop(name);
    await group.start(name, undefined, version);
    await writing.goesOn();
    t.deepEqual(await valuesAt(group, name, ['before']), ['v'], name);
  };
  const lead = (name: string): Promise<unknown> => doneSoon(group, ['transfer-leader', name]);
  await Promise.all(NAMES.map((name) => group.start(name, { peers: NAMES.filter((other) => other !== name) }, released)));
  await done(group, ['put', 'before', 'v']);
  for (const call of [['bootstrap', '--kek', group.kek], ['enable-raft-envelope']]) await doneSoon(group, call);
  const writing = new Writing(group);
  t.teardown(() => writing.stop());

  // A new leader appends the id above the cutover, and two released members apply the entry.
  await restart('n1');
  await lead('n1');
  const id = await within(LONG_MS, 'an id', () => Promise.resolve(idOf('n1')));
  t.deepEqual(NAMES.map(idOf), [id, null, null]);
  // One of them finds it in its log, and the other one has compacted that.
  await valuesAt(group, 'n3', ['before']);
  await compact(group, 'n3');
  for (const name of ['n2', 'n3']) await restart(name);
  t.deepEqual(NAMES.map(idOf), [id, id, id]);

  // The rollback. A released member also takes a snapshot of a new leader.
  await group.stop('n3');
  await writing.goesOn();
  for (const name of ['n1', 'n2']) await compact(group, name);
  await group.start('n3', undefined, released);
  t.deepEqual(await valuesAt(group, 'n3', ['before']), ['v']);
  await lead('n3');
  for (const name of ['n1', 'n2']) await restart(name, released);
  await restart('n3');
  t.deepEqual(NAMES.map(idOf), [id, id, id]);
  const confirmed = await writing.stop();
  for (const name of NAMES) t.deepEqual(await valuesAt(group, name, confirmed), confirmed, name);
});

test.serial('an old leader sends its snapshot to a new member', async (t) => {
  const group = await groupOf(t, 'old-leads');
  await group.start('n1', { peers: [] }, OLD);
  const client = group.client(LONG_MS);
  await client.unreached();
  // More than its log keeps.
  await Promise.all(Array.from({ length: 2_500 }, (_, nth) => client.call(keyValueService, 'Put', { key: keyOf(nth), value: Buffer.from(`${nth}`) })));
  client.close();
  await group.start('n2', { joins: ['n1'] });
  await addMember(group, 'n2');
  t.deepEqual(await valuesAt(group, 'n2', [keyOf(0)]), ['0']);
});

test.serial('a new leader sends its snapshot to an old member, which has to become a new one where it cannot take so many keys', async (t) => {
  const group = await groupOf(t, 'new-leads');
  await fill(group, ['n1'], { keys: 30_000, bytes: 8 });
  await group.start('n1');
  await group.start('n2', { joins: ['n1'] }, OLD);
  await addMember(group, 'n2', { version: OLD, timeoutMs: LONG_MS });
  const some = [keyOf(0), keyOf(29_999)];
  t.deepEqual(await valuesAt(group, 'n2', some), await valuesAt(group, 'n1', some));
  const members = await done(group, ['members'], { version: OLD });
  t.deepEqual(members.match(/^id=\S+|role=\S+$/gm)?.sort(), ['id=n1', 'id=n2', 'role=leader', 'role=voter']);

  const larger = await groupOf(t, 'many-keys');
  await fill(larger, ['n1'], { keys: 40_000, bytes: 8 });
  await larger.start('n1');
  const old = await larger.start('n2', { joins: ['n1'] }, OLD);
  // The old one stops at the snapshot.
  await done(larger, ['add-member', '--learner', `n2=${addressText(larger.addressOf('n2'))}`]);
  t.is(await old.ended, 1);
  await larger.start('n2');
  await addMember(larger, 'n2', { timeoutMs: LONG_MS });
  const last = [keyOf(39_999)];
  t.deepEqual(await valuesAt(larger, 'n2', last), await valuesAt(larger, 'n1', last));
});

test.serial('members that have a second group work beside old ones, who never take its messages for those of the first', async (t) => {
  const group = await groupOf(t, 'second-group');
  const peersOf = (name: string): readonly string[] => NAMES.filter((other) => other !== name);
  await Promise.all(NAMES.map((name) => group.start(name, { peers: peersOf(name) }, OLD)));
  await done(group, ['put', 'k', 'of a']);
  const upgrade = async (name: string): Promise<void> => {
    await group.stop(name);
    await group.start(name, { peers: peersOf(name), groups: 2 });
    t.deepEqual(await valuesAt(group, name, ['k']), ['of a'], name);
  };
  await upgrade('n3');
  const alone = await group.admin(['n1', 'n2'], ['put', 'k', 'of b', '--group', 'b']);
  t.deepEqual([alone.code, alone.stderr], [1, 'cutcheck: Put: UNIMPLEMENTED: it has no group b: start its node with more --groups\n']);
  await upgrade('n1');
  // Two of three are enough, and the client finds them.
  await done(group, ['put', 'k', 'of b', '--group', 'b']);
  t.is(await done(group, ['get', 'k', '--group', 'b']), 'of b');
  t.regex((await group.admin(['n1'], ['health', '--group', 'b'])).stdout, /\nn2 at .* does not answer \(it has no group b: start its node with more --groups\)/);
  await upgrade('n2');
  t.is(await done(group, ['get', 'k']), 'of a');
});
