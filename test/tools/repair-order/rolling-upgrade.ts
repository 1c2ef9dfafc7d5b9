/** Plays spec/repair/rolling-upgrade.md on three members, from stage 0 to stage 7. The numbers are its steps. */
import { isDeepStrictEqual } from 'node:util';
import { raftIndex } from '../../../src/base/ids.js';
import { Cluster, keysOf } from './cluster.js';
import { Harm, Member, type Release } from './member.js';
import { Migration, type MigrationMistake } from './migration.js';

export type Mistake = MigrationMistake
  | 'replace a member at stage 1' | 'ship without stage 4' | 'search the log' | 'rotate during a rollback'
  | 'keep a stale member' | 'let an old member lead' | 'roll back an unregistered member' | 'take no new snapshots';

export type History = readonly (keyof typeof EVENTS)[];

/**
 * Bootstraps a cluster, plays its history, compacts, and upgrades it.
 *
 * @returns the first harm of the upgrade, or null
 */
export async function playUpgrade(
  base: Release['base'], history: History, mistakes: readonly Mistake[] = [],
): Promise<string | null> {
  const create = (name: string) => Member.create(name, { base, stage: 0 });
  const members = [await create('n1'), await create('n2'), await create('n3')] as const;
  const cluster = new Cluster(...members);
  await cluster.bootstrap();
  for (const event of history) {
    await cluster.write();
    await EVENTS[event](cluster, members[2]);
  }
  await cluster.compact();
  try {
    await deployStages1To4(cluster, members, base, (mistake) => mistakes.includes(mistake));
    await deployStages5To7(cluster, base);
    return null;
  } catch (error) {
    if (error instanceof Harm) return error.message;
    throw error;
  }
}

async function deployStages1To4(
  cluster: Cluster, [n1, n2, n3]: readonly [Member, Member, Member], base: Release['base'],
  makes: (mistake: Mistake) => boolean,
): Promise<void> {
  const restart = async (member: Member, into: Release): Promise<void> => {
    await cluster.restart(member, into);
    await cluster.write();
  };
  if (makes('replace a member at stage 1')) {
    await cluster.replace(n3, { base, stage: 1 });
    await cluster.write();
  }

  // Steps 1 to 5: the release.
  const release: Release = {
    base,
    stage: makes('ship without stage 4') ? 3 : 4,
    migration: new Migration(makes),
    early: makes('search the log') ? [] : ['trustsKeyIndex'],
  };

  // Step 7. Only n3 misses anything in a history.
  const isStale = !isDeepStrictEqual(await keysOf(n3), await keysOf(n1)) && !makes('keep a stale member');
  if (isStale) await n3.stop();

  // Steps 8 to 10.
  await cluster.write();
  await restart(n2, release);
  if (makes('let an old member lead')) {
    await cluster.elect(n3);
    await cluster.write();
  }
  await cluster.elect(n2);
  if (!isStale) await restart(n3, release);
  await restart(n1, release);

  // A rollback, under the freeze of step 6. n1 has proposed every rotation, so it is registered under the
  // active storage key.
  const rolledBack = makes('roll back an unregistered member') ? n3 : n1;
  await restart(rolledBack, { base, stage: 0 });
  if (makes('rotate during a rollback')) await cluster.rotate('raft');
  await cluster.write();
  await restart(rolledBack, release);

  // Steps 11 and 12.
  if (!makes('take no new snapshots')) await cluster.compact();
  if (isStale) await cluster.replace(n3, release);
}

/** Steps 13 to 15. These releases have no migration: from stage 5, key entries are judged by the fields it wrote. */
async function deployStages5To7(cluster: Cluster, base: Release['base']): Promise<void> {
  const restartInto = (stage: number) => async (member: Member): Promise<Member> => {
    await cluster.restart(member, { base, stage, early: ['trustsKeyIndex'] });
    return member;
  };
  const replace = (member: Member) => cluster.replace(member, { base, stage: 7 });
  for (const change of [restartInto(5), restartInto(6), replace, restartInto(7)]) {
    await changeEachMember(cluster, change);
    await cluster.cutOver('raft');
    await cluster.write();
    await cluster.rotate('raft');
    await cluster.write();
    await cluster.compare();
  }
}

/** Each member leads after its change, so that none is changed while it leads. */
async function changeEachMember(cluster: Cluster, change: (member: Member) => Promise<Member>): Promise<void> {
  const { members, leader } = cluster;
  for (const member of [...members.filter((one) => one !== leader), leader]) {
    await cluster.elect(await change(member));
    await cluster.write();
  }
}

/** What can happen at stage 0, while n1 leads. A write precedes each event. */
const EVENTS = {
  'cutover': (cluster) => cluster.cutOver('raft'),
  'storage cutover': (cluster) => cluster.cutOver('storage'),
  'raft rotation': (cluster) => cluster.rotate('raft'),
  'storage rotation': (cluster) => cluster.rotate('storage'),
  'write': (cluster) => cluster.write(),
  // The others then compact, so n3 will get an old snapshot from an upgraded leader.
  'n3 lags': (_, n3) => {
    n3.isReachable = false;
  },
  'n3 crashes in a rotation': async (cluster, n3) => {
    await cluster.compact();
    await n3.ask('crash.arm', { point: 'sidecar.dir-synced', nth: 1 });
    await cluster.rotate('storage');
    await n3.stop();
  },
  "n3's index is raised too far": async (_, n3) => {
    await n3.stop();
    await n3.editSidecar({ raftAppliedIndex: raftIndex(1000n) });
  },
} satisfies Record<string, (cluster: Cluster, n3: Member) => Promise<void> | void>;
