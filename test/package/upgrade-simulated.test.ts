/** Upgrades and rollbacks in the simulator, where the code of a release runs beside that of today. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { GroupNode } from '../../src/group/group-node.js';
import { earlierGroupNode } from '../support/earlier-version.js';
import { proposer, TestGroup, text } from '../support/groups.js';
import { NEWEST_RELEASE } from '../support/releases.js';
import { wrapped } from '../support/replica-logs.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-upgrade-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const NAMES = ['n1', 'n2', 'n3'];
/** The bytes of the KEK that a `TestGroup` has. */
const KEK = Buffer.alloc(32, 0x42);
const RELEASES = new Map([NEWEST_RELEASE, '25f217b', '9314957', '67fc15a']
  .map((commit) => [commit, earlierGroupNode(commit, join(home, commit), KEK)]));

/** A group of a release, with keys. A member in `upgraded` runs today's code from its next start on. */
async function groupOf(commit: string) {
  const [released, upgraded] = [await RELEASES.get(commit), new Set<string>()];
  if (released === undefined) throw new Error(`${commit} is not among the releases`);
  const group = await TestGroup.start(NAMES, {}, undefined, (design, ports, options) =>
    upgraded.has(options.raftId) ? GroupNode.open(design, ports, options) : released(design, ports, options));
  const leader = await group.leader();
  await group.bootstrap(leader);
  await group.wait(200);
  return { group, upgraded, leader };
}

/** Three clients write to whoever leads, until the function is called. It returns the acknowledged keys. */
function writing(group: TestGroup): () => readonly string[] {
  const acknowledged: string[] = [];
  let [count, stops] = [0, false];
  const write = (): void => {
    for (const key of [1, 2, 3].map((client) => `${count}.${client}`)) {
      const leader = group.up.find(({ standing }) => standing.role === 'leader');
      leader?.put({ key: text(key), value: text(key) }).then(() => acknowledged.push(key), () => {}); // It may fail.
    }
    count += 1;
    if (!stops) group.after(100, write);
  };
  write();
  return () => {
    stops = true;
    return acknowledged;
  };
}

for (const commit of RELEASES.keys()) {
  test(`a group of ${commit} is upgraded and rolled back under writes, with snapshots both ways`, async (t) => {
    const { group, upgraded, leader: first } = await groupOf(commit);
    for (const rpc of ['EnableStorageEnvelope', 'EnableRaftEnvelope'] as const) {
      t.is((await group.ask(first, rpc, proposer(first))).code, 'OK');
      await group.wait(200);
    }
    const stop = writing(group);
    let keyId = 8;
    for (const isUpgrade of [true, false]) {
      const last = await group.leader();
      for (const [nth, name] of [...NAMES.filter((one) => one !== last), last].entries()) {
        await group.stop(name);
        const leader = await group.leader();
        await group.wait(500);
        // The first member misses a key, and both it and the second need a snapshot of the other version.
        if (nth === 0) {
          keyId += 1;
          const rotation = { purpose: 1, newDekId: keyId, wrappedNewDek: wrapped(keyId), ...proposer(leader) } as const;
          t.is((await group.ask(leader, 'RotateDEK', rotation)).code, 'OK');
          await group.wait(300);
        }
        if (nth < 2) for (const node of group.up) await group.during(node.compact());
        if (isUpgrade) upgraded.add(name);
        else upgraded.delete(name);
        const node = await group.open(name);
        t.is(node instanceof GroupNode, isUpgrade);
        await group.put(leader, 'restarted', name);
        t.is(await group.read(name, 'restarted'), name);
      }
    }
    const acknowledged = stop();
    await group.wait(500);
    t.true(acknowledged.length > 60, `${acknowledged.length} writes`);
    for (const node of group.up) {
      const lost = acknowledged.filter((key) => Buffer.from(node.get(text(key)) ?? []).toString() !== key);
      t.deepEqual(lost, [], node.name);
    }
  });
}

test('a new leader of 67fc15a commits with an upgraded member that needs a snapshot, and lacks no key', async (t) => {
  const { group, upgraded, leader } = await groupOf('67fc15a');
  const [stays = '', lags = ''] = NAMES.filter((name) => name !== leader);
  await group.stop(lags);
  await group.put(leader, 'k', 'new');
  await group.wait(200);
  await group.during(group.node(stays).compact());
  group.kill(leader);
  upgraded.add(lags);
  await group.open(lags);
  await group.wait(8_000);
  t.deepEqual(group.node(lags).get(text('k')), text('new'));
  await group.put(stays, 'k', 'later');
  t.is(await group.read(lags, 'k'), 'later');
});
